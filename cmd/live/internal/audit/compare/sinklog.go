package compare

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/hops"
)

// Visible returns the names of the files that readers of a folder read: those of the sink log, if there is one.
func Visible(ctx context.Context, files Files) ([]string, error) {
	x, err := survey(ctx, files)
	return x.Files, err
}

func survey(ctx context.Context, files Files) (Extent, error) {
	all, err := files.List(ctx, "")
	if err = cmp.Or(err, refuseTables(all)); err != nil {
		return Extent{}, err
	}
	logged := slices.ContainsFunc(all, func(name string) bool { return strings.HasPrefix(name, hops.SinkLogDir+"/") })
	all = slices.DeleteFunc(all, func(name string) bool {
		return hidden(name) || strings.HasPrefix(name, "checkpoint/") && logged
	})
	if !logged {
		if len(all) == 0 {
			return Extent{}, errors.New("no file is there")
		}
		return Extent{Files: all}, nil
	}
	const looks = 5 // Spark may remove a file that it has just compacted
	for look := 1; ; look++ {
		x, err := readSinkLog(ctx, files, all)
		if !errors.Is(err, fs.ErrNotExist) || look == looks {
			return x, err
		}
	}
}

// logFile is a file of a sink log. A compact one stands for all batches up to its own. See decision 0010.
type logFile struct {
	batch   int
	compact bool
	name    string
}

// logFiles returns the last compact file and those after it.
func logFiles(ctx context.Context, files Files) (log []logFile, err error) {
	all, err := files.List(ctx, hops.SinkLogDir)
	if err != nil {
		return nil, err
	}
	compacted := -1
	for _, name := range all {
		number, compact := strings.CutSuffix(strings.TrimPrefix(name, hops.SinkLogDir+"/"), ".compact")
		if batch, err := strconv.Atoi(number); err == nil { // others are temporary
			if log = append(log, logFile{batch, compact, name}); compact {
				compacted = max(compacted, batch)
			}
		}
	}
	log = slices.DeleteFunc(log, func(f logFile) bool { return f.batch < compacted || f.batch == compacted && !f.compact })
	slices.SortFunc(log, func(a, b logFile) int { return cmp.Compare(a.batch, b.batch) })
	for i, f := range log {
		if want := max(compacted, 0) + i; f.batch != want {
			return nil, fmt.Errorf("%s: batch %d is missing", hops.SinkLogDir, want)
		}
	}
	return log, nil
}

// readSinkLog returns the files that the log has added and not deleted. listed has the sorted files of the folder.
func readSinkLog(ctx context.Context, files Files, listed []string) (Extent, error) {
	x := Extent{Logged: true}
	log, err := logFiles(ctx, files)
	deleted := make(map[string]bool)
	for _, f := range log {
		var entries []hops.SinkFile
		body, err := files.Read(ctx, f.name)
		if err == nil {
			entries, err = hops.ParseSinkLog(body)
		}
		if err != nil {
			return x, fmt.Errorf("reading %s: %w", f.name, err)
		}
		// With the option retention, Spark leaves old files out of a compact log. It records that nowhere, but a
		// batch usually adds a file.
		if x.Expiring = x.Expiring || f.compact; f.compact && len(entries) <= f.batch {
			x.Removed = anyNumber
		}
		for _, e := range entries {
			path, err := url.PathUnescape(e.Path)
			if err != nil {
				return x, fmt.Errorf("reading %s: path %q: %w", f.name, e.Path, err)
			}
			if e.Action == "delete" {
				deleted[path] = true
			}
			written := second(time.UnixMilli(e.ModificationTime))
			x.Files, x.Expires = append(x.Files, path), min(cmp.Or(x.Expires, written), written)
		}
	}
	x.Files = relative(slices.DeleteFunc(x.Files, func(path string) bool { return deleted[path] }), listed)
	return x, err
}

// relative turns the paths of a log into names in the folder, which may have moved since. A file that is there shows
// how many folders stand for columns.
func relative(paths, listed []string) []string {
	depth := math.MaxInt
	for i, path := range paths {
		paths[i] = below.FindString(path)
		for name := paths[i]; name != "" && depth == math.MaxInt; _, name, _ = strings.Cut(name, "/") {
			if _, there := slices.BinarySearch(listed, name); there {
				depth = strings.Count(name, "/")
			}
		}
	}
	for i := range paths {
		for strings.Count(paths[i], "/") > depth {
			if _, there := slices.BinarySearch(listed, paths[i]); there {
				break
			}
			_, paths[i], _ = strings.Cut(paths[i], "/")
		}
	}
	return paths
}

// below matches the end of a path in the log: the file, after the folders that may stand for columns.
var below = regexp.MustCompile(`(?:[^/=]+=[^/]*/)*[^/]+$`)
