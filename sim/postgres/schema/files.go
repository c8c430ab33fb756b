package schema

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/sim/support/bounded"
)

// Read returns the statements in some files and folders. Of a folder, it takes all *.sql files that do not undo a
// migration, in the order of their versions.
func Read(paths ...string) (all Schema, err error) {
	if len(paths) == 0 {
		return nil, errors.New("no file or folder is named for the schema")
	}
	for _, name := range paths {
		found, err := read(name)
		if err != nil {
			return nil, err
		}
		all = append(all, found...)
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("%s: no statement creates anything in a database", strings.Join(paths, ", "))
	}
	return all, nil
}

func read(name string) (all Schema, err error) {
	if info, err := os.Stat(name); err != nil || !info.IsDir() {
		text, err := bounded.ReadFile(name, bounded.Data)
		if err != nil {
			return nil, err
		}
		return Text(name, string(text))
	}
	files, err := migrations(os.DirFS(name))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	for i := range files {
		files[i] = filepath.Join(name, files[i])
	}
	return Read(files...)
}

var (
	undo    = regexp.MustCompile(`(?i)(^|\.)(down|undo|rollback)\.sql$|^U\d[\d._]*__`)
	program = regexp.MustCompile(`^V?\d+[\d._]*[_-].*\.(go|java|js|ts|py|rb|xml|ya?ml)$`)
	flyway  = regexp.MustCompile(`^V(\d+([._]\d+)*)__`)
	number  = regexp.MustCompile(`\d+`)
)

func migrations(folder fs.FS) (files []string, err error) {
	err = fs.WalkDir(folder, ".", func(file string, e fs.DirEntry, err error) error {
		switch name := path.Base(file); {
		case err != nil, file == ".":
			return err
		case name[0] == '.' && e.IsDir():
			return fs.SkipDir
		case name[0] == '.', e.IsDir():
		case program.MatchString(name):
			return fmt.Errorf("the migration %s is not SQL. Let the program run its migrations, or use the output of pg_dump", file)
		case strings.EqualFold(path.Ext(name), ".sql") && !undoes(folder, file):
			files = append(files, file)
		}
		return nil
	})
	if err == nil && len(files) == 0 {
		err = errors.New("this folder has no *.sql file")
	}
	slices.SortStableFunc(files, func(a, b string) int { return cmp.Compare(position(a), position(b)) })
	return files, err
}

// undoes reports whether a file undoes a migration. One that only ends in "down" must have a twin that goes up.
func undoes(folder fs.FS, file string) bool {
	stem, down := strings.CutSuffix(file, "down.sql")
	_, err := fs.Stat(folder, stem+"up.sql")
	return undo.MatchString(path.Base(file)) || down && err == nil
}

// position returns a text that sorts as migrations run: 2 before 10, V1 before V1.1, and Flyway's repeatable ones last.
func position(file string) string {
	if strings.HasPrefix(path.Base(file), "R__") {
		return "\xff" + path.Base(file)
	}
	if version := flyway.FindStringSubmatch(path.Base(file)); version != nil {
		file = strings.ReplaceAll(version[1], "_", ".")
	}
	return number.ReplaceAllStringFunc(file, func(n string) string { return fmt.Sprintf("%030s", n) })
}
