// Package docs carries the manual for the commands, and lets tests read the documentation.
//
// This package is not for users of Hopcheck.
package docs

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// block is a block of code, after its language.
var block = regexp.MustCompile("(?ms)^ *```(\\w*)\n(.*?)^ *```$")

// Pages returns the paths of README.md and of the manual's pages, without those that are generated.
func Pages(root string) ([]string, error) {
	all := []string{filepath.Join(root, "README.md")}
	for _, folder := range []string{"tutorials", "guides", "reference", "explanations"} {
		found, err := filepath.Glob(filepath.Join(root, "docs", folder, "*.md"))
		if err != nil {
			return nil, err
		}
		all = append(all, slices.DeleteFunc(found, func(path string) bool {
			text, _ := os.ReadFile(path) // the caller gets that error
			return strings.Contains(string(text), "<!-- Generated")
		})...)
	}
	return all, nil
}

// Commands returns what asks for the help of each command in the [Pages] that calls one of the
// programs, with the flags that it has there. Root is the folder of the repository.
func Commands(root string, programs ...string) (all [][]string, err error) {
	pages, err := Pages(root)
	if err != nil {
		return nil, err
	}
	call := regexp.MustCompile(`(?m)(?:^|[ /(])(?:` + strings.Join(programs, "|") + `)((?: (?:'[^'\n]*'|[^\s#)"'])+)*)`)
	word := regexp.MustCompile(`(?:'[^']*'|[^\s'])+`)
	for _, path := range pages {
		text, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		var code []string
		for _, m := range block.FindAllStringSubmatch(string(text), -1) {
			if m[1] == "" {
				code = append(code, m[2])
			}
		}
		rest := block.ReplaceAllString(string(text), "")
		for _, m := range regexp.MustCompile("`([^`]+)`").FindAllStringSubmatch(rest, -1) {
			code = append(code, m[1])
		}
		for _, c := range code {
			for _, m := range call.FindAllStringSubmatch(c, -1) {
				args := word.FindAllString(m[1], -1)
				if len(args) > 0 && args[0][0] != '.' { // not the path after "go build -o simrun"
					all = append(all, slices.Insert(args, 1, "--help"))
				}
			}
		}
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("%s: no page calls %v", root, programs)
	}
	return all, nil
}
