// Package disk handles the state that a program keeps in local files. [Volumes] gives each process of a run its own
// folders, and a [Watch] finds files that one run has changed and a later one reads.
package disk

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/hopcheck/hopcheck/cmd/live/internal/seal"
)

// Volumes are the folders of --state in one run. Each replica sees a folder of its own at each path. That folder begins
// empty, and outlives a restart. The files that the user has at the path are neither read nor changed.
type Volumes struct {
	// Paths are absolute. Dir has the folders of all replicas.
	Paths []string `json:"paths,omitempty"`
	Dir   string   `json:"dir,omitempty"`
}

func (v Volumes) of(replica string) string { return filepath.Join(v.Dir, replica) }

// Mounts creates the folders of a replica, such as "program/0", unless they exist.
func (v Volumes) Mounts(replica string) (all []seal.Mount, err error) {
	for i, path := range v.Paths {
		own := filepath.Join(v.of(replica), strconv.Itoa(i)+"-"+filepath.Base(path))
		if err := os.MkdirAll(own, 0o700); err != nil {
			return nil, fmt.Errorf("making a folder for --state: %w", err)
		}
		all = append(all, seal.Mount{From: own, At: path})
	}
	return all, nil
}

// Wipe takes the folders away from a replica whose life has ended. They are renamed, because a killed process may still write.
func (v Volumes) Wipe(replica string, life int) error {
	if err := os.Rename(v.of(replica), fmt.Sprintf("%s-wiped-%d", v.of(replica), life)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// Prepare checks the paths of --state, and returns them as absolute ones. A relative path begins at each of dirs, where
// the programs run. No path may hide one of these, or one of needed.
//
// A mount needs a folder, so Prepare creates those that are missing. remove deletes them again if they are empty. Call
// it also after an error.
func Prepare(stated, dirs, needed []string) (paths []string, remove func(), err error) {
	var made []string
	remove = func() {
		for _, dir := range slices.Backward(made) {
			_ = os.Remove(dir) // it stays if it has files
		}
	}
	for _, name := range stated {
		for _, dir := range dirs {
			path := name
			if !filepath.IsAbs(name) {
				path = filepath.Join(dir, name)
			}
			path = resolved(path)
			if err := check(path, slices.Concat(dirs, needed)); err != nil {
				return nil, remove, fmt.Errorf("--state %s: %w", name, err)
			}
			if made, err = makeAll(made, path); err != nil {
				return nil, remove, fmt.Errorf("--state %s: %w. Create this folder, or let the program use $HOPCHECK_DIR", name, err)
			}
			paths = append(paths, path)
		}
	}
	return outermost(paths), remove, nil
}

func check(path string, needed []string) error {
	if info, err := os.Stat(path); err == nil && !info.IsDir() {
		return errors.New("this is a file. Name a folder that has only state, or let the program keep the file in $HOPCHECK_DIR")
	}
	for _, other := range needed {
		if within(resolved(other), path) {
			return fmt.Errorf("the program would find this folder empty, but the test needs %s. Name a folder that has only state", other)
		}
	}
	return nil
}

// makeAll creates a folder and its parents, and appends those that are new to made.
func makeAll(made []string, path string) (_ []string, err error) {
	if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) {
		return made, err
	}
	if made, err = makeAll(made, filepath.Dir(path)); err != nil {
		return made, err
	}
	if err := os.Mkdir(path, 0o755); err != nil {
		return made, err
	}
	return append(made, path), nil
}

// resolved returns an absolute path without symbolic links, as far as it exists.
func resolved(path string) string {
	path, _ = filepath.Abs(path) // it fails only without a working directory
	if target, err := filepath.EvalSymlinks(path); err == nil {
		return target
	}
	if parent := filepath.Dir(path); parent != path {
		return filepath.Join(resolved(parent), filepath.Base(path))
	}
	return path
}

// within reports whether a path is dir, or below it.
func within(path, dir string) bool {
	return path == dir || strings.HasPrefix(path, strings.TrimSuffix(dir, "/")+"/")
}

func withinAny(path string, dirs []string) bool {
	return slices.ContainsFunc(dirs, func(dir string) bool { return within(path, dir) })
}

// outermost sorts paths, and leaves out those that are within another one.
func outermost(paths []string) (outer []string) {
	for _, path := range slices.Sorted(slices.Values(paths)) {
		if !withinAny(path, outer) {
			outer = append(outer, path)
		}
	}
	return outer
}
