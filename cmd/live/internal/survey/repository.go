package survey

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/hopcheck/hopcheck/cmd/live/internal/yamlfile"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/support/bounded"
)

// repository is what was found so far. Its paths have slashes, and begin at root.
type repository struct {
	root     string
	files    []string // those near the root first
	services types.Services
	programs []*program
	notes    []string
	ask      func(question string) string
	stop     func(why error) // ends Propose
}

const largestFile = 1 << 20

var (
	re = regexp.MustCompile
	// skipped fits folders with libraries, tests and the results of builds.
	skipped = re(`^(\..+|node_modules|vendor|site-packages|target|build|dist|obj|tests?|testdata|__\w+__)$`)
)

func (r *repository) list() error {
	err := fs.WalkDir(os.DirFS(r.root), ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case name == ".":
			return err
		case err != nil:
			r.note("%s cannot be read.", name)
		case !d.IsDir():
			r.files = append(r.files, name)
		case skipped.MatchString(d.Name()) || r.has(name, "pyvenv.cfg"):
			return fs.SkipDir
		}
		return nil
	})
	slices.SortStableFunc(r.files, func(a, b string) int { return strings.Count(a, "/") - strings.Count(b, "/") })
	return err
}

// note adds one line. It may have any text of a file, and goes to a terminal and into a comment.
func (r *repository) note(format string, args ...any) {
	if text := model.Printable(fmt.Sprintf(format, args...)); !slices.Contains(r.notes, text) {
		r.notes = append(r.notes, text)
	}
}

// placeOfError is all that we repeat of a parser's error. The rest may quote a secret.
var placeOfError = re(`\bline \d+|\bservices[.\[][\w.\]-]+`)

// invalid notes why a file is left out.
func (r *repository) invalid(file string, err error) {
	for _, limit := range []error{yamlfile.ErrTooLarge, errGrows, errCrowded, errExtendsLarge} {
		if errors.Is(err, limit) {
			r.note("%s is left out, because %v.", file, limit)
			return
		}
	}
	r.note("%s is left out, because it has a mistake%s.", file, strings.TrimSuffix(" near "+placeOfError.FindString(err.Error()), " near "))
}

func (r *repository) has(dir, name string) bool {
	_, err := os.Stat(filepath.Join(r.root, dir, name))
	return err == nil
}

// text returns the lines of those files that exist.
func (r *repository) text(names ...string) string {
	var all []string
	for _, name := range names {
		file := filepath.Join(r.root, name)
		if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() {
			continue
		} else if info.Size() > largestFile {
			r.note("%s is left out, because it is larger than 1 MiB.", name)
			continue
		}
		text, err := bounded.ReadText(file)
		if err != nil {
			r.note("%s cannot be read.", name)
		}
		all = append(all, strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(string(text)))
	}
	return strings.Join(all, "\n")
}

// containing returns the files whose text fits.
func (r *repository) containing(files []string, text *regexp.Regexp) []string {
	return where(files, func(f string) bool { return text.MatchString(r.text(f)) })
}

// named returns the files whose last part fits.
func named(files []string, name *regexp.Regexp) []string {
	return where(files, func(f string) bool { return name.MatchString(path.Base(f)) })
}

func where[T any](all []T, fits func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(all), func(v T) bool { return !fits(v) })
}

func relative(dir, name string) string {
	if short, err := filepath.Rel(dir, name); err == nil {
		return filepath.ToSlash(short)
	}
	return name
}

// last returns the first group of the last match, or "".
func last(form *regexp.Regexp, text string) (group string) {
	for _, found := range form.FindAllStringSubmatch(text, -1) {
		group = found[1]
	}
	return group
}

func unique(all []string) []string { return slices.Compact(slices.Sorted(slices.Values(all))) }
