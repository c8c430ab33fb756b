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
// A mount needs a folder, so Prepare creates those that are missing. They stay, because another test may use them.
func Prepare(stated, dirs, needed []string) (paths []string, err error) {
	for _, name := range stated {
		for _, dir := range dirs {
			path := name
			if !filepath.IsAbs(name) {
				path = filepath.Join(dir, name)
			}
			path = resolved(path)
			if err := check(path, slices.Concat(dirs, needed)); err != nil {
				return nil, fmt.Errorf("--state %s: %w", name, err)
			}
			if err := os.MkdirAll(path, 0o755); err != nil {
				return nil, fmt.Errorf("--state %s: %w. Create this folder, or let the program use $HOPCHECK_DIR", name, err)
			}
			paths = append(paths, path)
		}
	}
	return outermost(paths), nil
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
