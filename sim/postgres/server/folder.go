package server

import (
	"cmp"
	_ "embed"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"

	"github.com/hopcheck/hopcheck/sim/support/scratch"
)

const (
	folderPrefix = "hopcheck-postgres-"
	dataFolder   = "data"
	logFile      = "log"

	memory     = scratch.Memory
	memoryRoom = 1 << 30 // in bytes. A container has 64 MB by default

	// longestParent leaves room for a socket, whose path has at most 103 bytes on macOS.
	longestParent = 103 - len("/"+folderPrefix+"4294967295/.s.PGSQL."+port)
)

//go:embed keeper.sh
var keeperScript string

// inUse has every folder as a key, because the garbage collector would close its files.
var inUse sync.Map

// folder is a private temporary folder with a keeper: a shell that reads a pipe from this process. The system closes
// the pipe however this process ends, and the keeper then cleans up. If both are killed, the next start removes the
// folder. A server that still runs in it ends within a minute, when it misses its files.
type folder struct {
	path    string
	owner   owner
	log     *os.File
	keeper  *exec.Cmd
	pipe    io.WriteCloser
	removed sync.Once
}

// newFolder creates a folder. command returns what run starts in it.
func newFolder(o owner, command func(dir string) []string) (*folder, error) {
	f := &folder{owner: o}
	inUse.Store(f, nil)
	err := f.create()
	if err == nil {
		err = f.keep(command(f.path))
	}
	if err != nil {
		f.remove()
		return nil, err
	}
	return f, nil
}

// parents returns the places for folders, the best first.
func parents() []string { return []string{memory, os.TempDir(), "/tmp"} }

func suitable(parent string) bool {
	return filepath.IsAbs(parent) && len(parent) <= longestParent && reachable(parent) &&
		(parent != memory || room(parent) >= memoryRoom)
}

func (f *folder) create() (err error) {
	for _, parent := range parents() {
		if f.path == "" && suitable(parent) {
			f.path, err = scratch.Make(parent, folderPrefix)
		}
	}
	if f.path == "" {
		return cmp.Or(err, errors.New("no place for temporary files: set TMPDIR to a short path that every user can reach"))
	}
	if f.log, err = os.Create(filepath.Join(f.path, logFile)); err != nil {
		return err
	}
	return f.owner.take(f.path)
}

// keep starts the keeper.
func (f *folder) keep(command []string) (err error) {
	f.keeper = f.command("/bin/sh", append([]string{"-c", keeperScript, "hopcheck", f.path}, command...)...)
	if f.pipe, err = f.keeper.StdinPipe(); err != nil {
		return err
	}
	return f.keeper.Start()
}

// command returns a command that runs in the folder as its owner, and prints to the log.
func (f *folder) command(program string, args ...string) *exec.Cmd {
	c := exec.Command(program, args...)
	c.Dir, c.Stdout, c.Stderr, c.SysProcAttr = f.path, f.log, f.log, f.owner.detached()
	c.Env = []string{"LC_ALL=C", "TZ=UTC", "PATH=/usr/bin:/bin:" + os.Getenv("PATH")}
	if libraries := os.Getenv("LD_LIBRARY_PATH"); libraries != "" {
		c.Env = append(c.Env, "LD_LIBRARY_PATH="+libraries)
	}
	return c
}

// run lets the keeper start its command. The folder disappears when the command ends.
func (f *folder) run() error {
	if err := f.owner.take(f.path); err != nil {
		return err
	}
	_, err := io.WriteString(f.pipe, "\n")
	return err
}

// printed returns the beginning of the log, also after the keeper has removed it.
func (f *folder) printed() string {
	text, _ := io.ReadAll(io.NewSectionReader(f.log, 0, 4096))
	return strings.TrimSpace(string(text))
}

// remove ends the command and removes the folder. What it cannot remove is stale for the next start.
func (f *folder) remove() {
	f.removed.Do(func() {
		if f.pipe != nil {
			_ = f.pipe.Close()
			_ = f.keeper.Wait()
		}
		scratch.Remove(f.path)
		_ = f.log.Close()
		inUse.Delete(f)
	})
}
