package engine

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/hopcheck/hopcheck/sim/internal/servers/s3"
	"github.com/hopcheck/hopcheck/sim/internal/util/bounded"
)

const layout = "The object s3://lake/rates.json is the file FOLDER/lake/rates.json"

var bucketName = regexp.MustCompile(`^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$`)

// FirstObjects reads a folder whose subfolders are buckets. It follows links, and leaves out hidden names beside the buckets.
// For "" it returns nil.
func FirstObjects(folder string) (*First, error) {
	if folder == "" {
		return nil, nil
	}
	r := folderReader{root: folder}
	if err := r.read("", nil); err != nil {
		return nil, err
	}
	if r.objects == nil {
		return nil, fmt.Errorf("%s has no objects. %s", folder, layout)
	}
	slices.SortFunc(r.objects, byKey)
	return &First{Objects: r.objects}, nil
}

type folderReader struct {
	root    string
	objects []s3.Object
	bytes   int64
}

// read reads the file or the folder with a key. above are the folders that it is in.
func (r *folderReader) read(key string, above []os.FileInfo) error {
	file := filepath.Join(r.root, key)
	info, err := os.Stat(file)
	switch {
	case err != nil:
		return err
	case len(above) < 2 && !info.IsDir():
		return fmt.Errorf("%s is not a folder. %s", file, layout)
	case len(above) == 1 && !bucketName.MatchString(key):
		return fmt.Errorf("%q cannot be a bucket, whose name has 3 to 63 small letters, digits, dots and hyphens. %s", file, layout)
	case !utf8.ValidString(key):
		return fmt.Errorf("the name %q is not UTF-8: rename it", file)
	case !info.IsDir():
		return r.readFile(key, file, info)
	case slices.ContainsFunc(above, func(folder os.FileInfo) bool { return os.SameFile(folder, info) }):
		return fmt.Errorf("%s is a link to a folder that it is in: remove it", file)
	}
	entries, err := os.ReadDir(file)
	for _, e := range entries {
		if hidden := key == "" && strings.HasPrefix(e.Name(), "."); err == nil && !hidden {
			err = r.read(path.Join(key, e.Name()), append(above, info))
		}
	}
	return err
}

func (r *folderReader) readFile(key, file string, info os.FileInfo) error {
	if !info.Mode().IsRegular() {
		return fmt.Errorf("%s is not a regular file: remove it", file)
	}
	if r.bytes += info.Size(); r.bytes > bounded.Settings {
		return fmt.Errorf("%s has more than %d MiB, and each run gets a copy: name a smaller folder", r.root, bounded.Settings>>20)
	}
	if hasMark(key) && info.Size() > mostForEachID {
		return fmt.Errorf("%s has more than %d KiB, and each record gets a copy: use a smaller file", file, mostForEachID>>10)
	}
	body, err := bounded.ReadFile(file, bounded.Settings)
	r.objects = append(r.objects, s3.Object{Key: key, Body: body})
	return err
}
