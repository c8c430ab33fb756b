package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck"
	"github.com/hopcheck/hopcheck/cmd/simrun/internal/source"
	"github.com/hopcheck/hopcheck/docs"
)

// copied is where a user's module has Hopcheck, which is not published. A path inside the module works on every
// machine that checks the module out.
const copied = "./third_party/hopcheck"

// goMod is a part of what `go mod edit -json` prints.
type goMod struct {
	Go      string
	Require []requirement
	Replace []struct{ Old, New requirement }
}

type requirement struct{ Path, Version string }

func readGoMod() (m goMod, err error) {
	text, err := goSays("mod", "edit", "-json")
	if err == nil {
		err = json.Unmarshal([]byte(text), &m)
	}
	return m, err
}

// version returns the version of a module that m requires, or "".
func (m goMod) version(path string) string {
	if i := slices.IndexFunc(m.Require, func(r requirement) bool { return r.Path == path }); i >= 0 {
		return m.Require[i].Version
	}
	return ""
}

// setUpModule makes the module of the working directory require Hopcheck, and reports whether anything changed. If
// it fails, go.mod and go.sum are as they were, so that the user's program still builds.
func setUpModule() (changed bool, err error) {
	if inClone() {
		return false, nil
	}
	root, err := moduleRoot()
	if err != nil {
		return false, err
	}
	before, err := readGoMod()
	if err != nil {
		return false, err
	}
	old := make(map[string][]byte)
	for _, path := range []string{filepath.Join(root, "go.mod"), filepath.Join(root, "go.sum")} {
		if text, err := os.ReadFile(path); err == nil {
			old[path] = text
		}
	}
	if changed, err = provide(root, before); err == nil {
		err = resolve(root, before)
	}
	for path, text := range old {
		now, _ := os.ReadFile(path) // a file that is gone has changed
		changed = changed || !bytes.Equal(now, text)
		if err != nil {
			err = errors.Join(err, os.WriteFile(path, text, 0o666))
		}
	}
	return changed, err
}

// moduleRoot returns the folder of go.mod. Without one, it starts a module that is named after the working directory.
func moduleRoot() (string, error) {
	path, err := goSays("env", "GOMOD")
	if err != nil || path != "" && path != os.DevNull {
		return filepath.Dir(path), err
	}
	dir, err := os.Getwd()
	if err != nil {
		return "", err
	}
	// The domain keeps a folder such as "log" apart from the standard library.
	words := regexp.MustCompile(`\w+`).FindAllString(filepath.Base(dir), -1)
	name := "example.com/" + strings.Join(words, "-")
	if regexp.MustCompile(`/(v\d+)?$`).MatchString(name) { // no name, or one that Go takes for a version
		name = "example.com/consumer"
	}
	if _, err := goSays("mod", "init", name); err != nil {
		return "", err
	}
	fmt.Printf("go.mod is written, for the module %s.\n", name)
	return dir, nil
}

// provide copies Hopcheck into the module, unless the user has chosen another place for it.
func provide(root string, m goMod) (changed bool, err error) {
	replaced := false
	for _, r := range m.Replace {
		if r.Old.Path == module && r.New.Path != copied {
			fmt.Printf("go.mod takes Hopcheck from %s. That stays.\n", r.New.Path)
			return false, nil
		}
		replaced = replaced || r.Old.Path == module
	}
	if version := m.version(module); version != "" && !replaced {
		if _, err := goSays("mod", "download", module); err == nil {
			fmt.Printf("go.mod requires Hopcheck %s. That stays.\n", version)
			return false, nil
		}
	}
	if changed, err = copySource(root); err == nil {
		_, err = goSays("mod", "edit", "-replace", module+"="+copied)
	}
	return changed, err
}

// sourceWithManual returns the files of the copy.
func sourceWithManual() (source.Tree, error) {
	tree, err := source.Of(hopcheck.Source)
	if err != nil {
		return nil, err
	}
	return tree, tree.Add(docs.Folder, docs.Manual)
}

func copySource(root string) (changed bool, err error) {
	tree, err := sourceWithManual()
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

// resolve adds Hopcheck and what it needs to go.mod, and names the user's versions that this has raised.
func resolve(root string, before goMod) error {
	var steps [][]string
	if before.version(module) == "" {
		steps = append(steps, []string{"mod", "edit", "-require", module + "@v0.0.0"})
	}
	steps = append(steps, []string{"mod", "tidy"})
	kind := "mod"
	if work, _ := goSays("env", "GOWORK"); work != "" && work != "off" {
		kind, root = "work", filepath.Dir(work)
		steps = append(steps, []string{"work", "use"}) // its go line must not be below the module's
	}
	if _, err := os.Stat(filepath.Join(root, "vendor", "modules.txt")); err == nil {
		steps = append(steps, []string{kind, "vendor"})
	}
	for _, args := range steps {
		fmt.Println("running: go", strings.Join(args, " "))
		if _, err := goSays(args...); err != nil {
			return err
		}
	}
	after, err := readGoMod()
	if err != nil {
		return err
	}
	raised := after.Go != before.Go
	if raised {
		fmt.Printf("go.mod now has go %s; it had %s.\n", after.Go, before.Go)
	}
	for _, r := range before.Require {
		if now := after.version(r.Path); now != "" && now != r.Version {
			fmt.Printf("go.mod now has %s %s; it had %s.\n", r.Path, now, r.Version)
			raised = true
		}
	}
	if raised {
		fmt.Println("Your service is now built with these versions too. To keep yours, undo these changes by version control, and run:\n" +
			"  simrun init --separate")
	}
	return nil
}
