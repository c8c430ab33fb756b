//go:build linux || darwin

package server

import (
	"os"
	"os/user"
	"path/filepath"
	"strconv"
	"syscall"
	"testing"
)

func emptyFolder(t *testing.T) *folder {
	f, err := newFolder(serverOwner(), func(string) []string { return nil })
	check(t, err)
	t.Cleanup(f.remove)
	return f
}

func TestFolderIsPrivate(t *testing.T) {
	info, err := os.Stat(emptyFolder(t).path)
	check(t, err)
	if info.Mode().Perm() != 0o700 {
		t.Errorf("the mode is %v", info.Mode())
	}
	if account, err := user.LookupId(strconv.Itoa(int(info.Sys().(*syscall.Stat_t).Uid))); root() && err == nil {
		t.Errorf("%s can connect to a server of root", account.Username)
	}
}

func TestRemovesOnlyStaleFolders(t *testing.T) {
	used := emptyFolder(t)
	marks, _ := filepath.Glob(filepath.Join(used.path, ".hopcheck-*"))
	if len(marks) != 1 {
		t.Fatalf("the folder has the marks %q", marks)
	}
	// A copy of the mark is not locked, as after a kill of the process and its keeper.
	left := used.path + "-left"
	mark := filepath.Join(left, filepath.Base(marks[0]))
	check(t, os.Mkdir(left, 0o700), serverOwner().take(left), os.WriteFile(mark, nil, 0o600))
	emptyFolder(t)
	if held, err := lock(mark); err == nil { // it is locked while another test binary removes the folder
		t.Errorf("%s is still there", held.Name())
	}
	_, err := os.Stat(used.path)
	check(t, err)
}
