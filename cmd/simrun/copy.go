package main

import (
	"bytes"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"

	"github.com/hopcheck/hopcheck"
	"github.com/hopcheck/hopcheck/cmd/simrun/internal/source"
	"github.com/hopcheck/hopcheck/docs"
)

// liveFolder has a third of our files. No test needs them, and neither does simrun.
const liveFolder = "cmd/live"

// sourceFor returns the files of the copy in a module.
func sourceFor(root string) (source.Tree, error) {
	tree, err := source.Of(hopcheck.Source)
	if err != nil {
		return nil, err
	}
	if !mayNeedLive(root) {
		maps.DeleteFunc(tree, func(path string, _ []byte) bool { return strings.HasPrefix(path, liveFolder+"/") })
	}
	return tree, tree.Add(docs.Folder, docs.Manual)
}

// mayNeedLive reports whether a module imports a package of the command live, or has it as a tool. An earlier copy keeps that source,
// because a script may build the command from there.
func mayNeedLive(root string) (needs bool) {
	copyFolder := filepath.Join(root, copied)
	if exists(filepath.Join(copyFolder, liveFolder)) {
		return true
	}
	// The go command reports what cannot be read.
	_ = filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
		case entry.IsDir():
			isHidden := path != root && strings.HasPrefix(entry.Name(), ".")
			if isHidden || path == copyFolder || entry.Name() == "vendor" || entry.Name() == "node_modules" {
				return fs.SkipDir
			}
		case filepath.Ext(path) == ".go" || entry.Name() == "go.mod":
			text, _ := os.ReadFile(path)
			if needs = bytes.Contains(text, []byte(module+"/"+liveFolder)); needs {
				return fs.SkipAll
			}
		}
		return nil
	})
	return needs
}

func copySource(root string) (changed bool, err error) {
	tree, err := sourceFor(root)
	if err != nil {
		return false, err
	}
	dir := filepath.Join(root, copied)
	if changed, err = tree.Copy(dir); err != nil {
		return false, err
	}
	if changed {
		fmt.Printf("Hopcheck is copied to %s. Commit that folder.\n", dir)
	}
	return changed, nil
}
