// Package place turns a path that a user has typed into the place that it means. No shell has seen a path in a file of options,
// nor the ~ in --state=~/data. What can mean two places is refused, because the wrong one may have the user's files.
package place

import (
	"errors"
	"fmt"
	"os"
	"os/user"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/sim/internal/util/environ"
)

// From is where a path begins. The zero value is the working directory, with the variables of this process.
type From struct {
	Dir string
	// Env are further variables, as NAME=value.
	Env []string
}

// Of returns the place of a path. It replaces ~, ~user and variables, and follows .. as the operating system does, so that the
// result can be joined and cleaned. Without a Dir, any other path stays as it is.
func Of(typed string, from From) (string, error) {
	path, err := from.expanded(typed)
	switch {
	case err != nil && from.hasName(typed):
		path = typed
	case err != nil:
		return "", err
	case path != typed && exists(from.join(typed)):
		return "", fmt.Errorf("this can mean %s, or the existing file or folder whose name has that ~ or $. Rename that one, or write %s for it",
			path, strings.ReplaceAll(From{Dir: "."}.join(typed), "$", "$$"))
	}
	path = from.join(path)
	if slices.Contains(strings.Split(path, "/"), "..") {
		if cleaned, _ := filepath.Abs(path); Real(cleaned) != Real(path) {
			return Real(path), nil
		}
	}
	return path, nil
}

// join does not clean the path, because link/.. is not the folder that has the link.
func (f From) join(path string) string {
	if f.Dir == "" || filepath.IsAbs(path) {
		return path
	}
	return f.Dir + "/" + path
}

// upToSign fits a path up to the end of the last name with a sign that may have a meaning.
var upToSign = regexp.MustCompile("(?s)^(.*[$%`]|~)[^/]*")

// hasName reports whether those signs are in the names of files or folders that exist, as in Outer$Inner/new.
func (f From) hasName(path string) bool { return exists(f.join(upToSign.FindString(path))) }

// otherForm fits a command, and a variable of Windows or make.
var otherForm = regexp.MustCompile("\\$\\(|`.*`|%[A-Z_]{3,}%")

func (f From) expanded(typed string) (string, error) {
	if otherForm.MatchString(typed) {
		return "", errors.New("a path can have only ~, $NAME and ${NAME:-default}. The working directory is $PWD")
	}
	path, err := Expand("the path", typed, f.variable)
	if err != nil {
		return "", err
	}
	if !strings.Contains(typed, "$$") && reference.MatchString(path) && !f.hasName(path) {
		return "", fmt.Errorf("this gives %s, which has a variable again. If that is a value of env, add `expand: true`", path)
	}
	first, _, _ := strings.Cut(path, "/")
	switch home, set := f.variable("HOME"); {
	case !strings.HasPrefix(first, "~"):
		return path, nil
	case first == "~" && (!set || !filepath.IsAbs(home)):
		return "", errors.New("~ needs an absolute path in the variable HOME")
	case first == "~":
		return home + path[1:], nil
	}
	owner, err := user.Lookup(first[1:])
	if err != nil {
		return "", fmt.Errorf("there is no user %s. Write ~/%s for your home folder, or ./%s for this name", first[1:], path[1:], path)
	}
	return owner.HomeDir + path[len(first):], nil
}

// variable takes an empty variable as not set: $DATA/orders never means /orders.
func (f From) variable(name string) (value string, set bool) {
	if value = os.Getenv(name); name == "PWD" {
		value, _ = os.Getwd() // only shells keep that variable right
	}
	if own, found := environ.Lookup(f.Env, name); found {
		value = own
	}
	return value, value != ""
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// Real returns an absolute path without symbolic links, as far as it exists.
func Real(path string) string {
	here, _ := os.Getwd() // without one, no relative path can be opened either
	reached := "/"
	for name := range strings.SplitSeq(From{Dir: here}.join(path), "/") {
		reached = filepath.Join(reached, name)
		if target, err := filepath.EvalSymlinks(reached); err == nil {
			reached = target
		}
	}
	return reached
}

// Within reports whether a path is dir, or below it. Both must be clean.
func Within(path, dir string) bool {
	return path == dir || strings.HasPrefix(path, strings.TrimSuffix(dir, "/")+"/")
}
