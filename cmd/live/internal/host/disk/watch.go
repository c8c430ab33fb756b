package disk

import (
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/host/place"
	"github.com/hopcheck/hopcheck/sim/support/scratch"
)

// The limits of a watch: entries of one search, and files whose reads it follows.
const mostEntries, mostFiles = 20_000, 500

// noState are names of folders and files that have code, caches of tools, or settings of the user.
var noState = regexp.MustCompile(`^(\.(git|cache|npm|m2|gradle|idea|venv)|node_modules|site-packages|__pycache__|hsperfdata_.*|go-build.*|` +
	`target|build|.*\.(pyc|class|jar|jsa|so|log))$`)

// Watch finds files that one run has changed and a later one reads. It sees changes in the working directories, and in files
// that a process keeps open for writing. It needs Linux, and runs that go on one at a time. It is safe for concurrent use.
type Watch struct {
	dirs, skipped []string

	mu      sync.Mutex
	before  map[string]stamp // the files in dirs when the run began
	open    map[string]bool  // for writing, in this run
	changed map[string]bool  // by earlier runs
	reads   *reads           // of these; nil between runs
	leaked  map[string]bool
}

type stamp struct {
	size     int64
	modified time.Time
}

// NewWatch returns a watch for programs that run in dirs. It ignores all files below the paths of skipped.
func NewWatch(dirs, skipped []string) *Watch {
	w := &Watch{changed: make(map[string]bool), leaked: make(map[string]bool)}
	for _, dir := range dirs {
		w.dirs = append(w.dirs, place.Real(dir))
	}
	for _, path := range append(skipped, "/dev", "/proc", "/sys") {
		w.skipped = append(w.skipped, place.Real(path))
	}
	return w
}

// Begin is called before the program of a run starts.
func (w *Watch) Begin() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.before, w.open = w.search(), make(map[string]bool)
	files := slices.Sorted(maps.Keys(w.changed))
	w.reads = followReads(files[:min(len(files), mostFiles)])
}

// See notes which files some processes of the run have open for writing.
func (w *Watch) See(pids []string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, pid := range pids {
		links, _ := filepath.Glob("/proc/" + pid + "/fd/*") // it may have ended
		for _, link := range links {
			path, _ := os.Readlink(link)
			if !filepath.IsAbs(path) || !w.mayBeState(path) {
				continue
			}
			if mode, err := os.Lstat(link); err == nil && mode.Mode()&0o200 != 0 { // the link has the mode of the descriptor
				w.open[path] = true
			}
		}
	}
}

func (w *Watch) mayBeState(path string) bool {
	return !withinAny(path, w.skipped) && !slices.ContainsFunc(strings.Split(w.inner(path), "/"), noState.MatchString)
}

// End is called when the processes of the run have ended.
func (w *Watch) End() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.collect()
	w.reads.close()
	w.reads = nil
	for path, now := range w.search() {
		if now != w.before[path] {
			w.changed[path] = true
		}
	}
	for path := range w.open {
		if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() {
			w.changed[path] = true
		}
	}
}

func (w *Watch) collect() {
	for _, path := range w.reads.take() {
		w.leaked[path] = true
	}
}

// Changed returns one of the files that have changed during the runs so far, or "". The watch may be nil.
func (w *Watch) Changed() string {
	if w == nil {
		return ""
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.changed) == 0 {
		return ""
	}
	return w.short(slices.Min(slices.Collect(maps.Keys(w.changed))))
}

// Leak is state that has passed from one run to a later one.
type Leak struct {
	// File is one of the files. Folders have all of them, or are nil if some file has no folder of its own. Paths in the
	// first working directory are relative.
	File    string
	Folders []string
}

// Leak returns what runs have read so far of the changes of earlier ones, and whether there is any.
func (w *Watch) Leak() (l Leak, found bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.collect()
	var folders []string
	for _, path := range slices.Sorted(maps.Keys(w.leaked)) {
		folder := w.folderOf(path)
		if folder == "" {
			return Leak{File: w.short(path)}, true
		}
		l.File, folders = w.short(path), append(folders, folder)
	}
	for _, folder := range outermost(folders) {
		l.Folders = append(l.Folders, w.short(folder))
	}
	return l, l.File != ""
}

// folderOf returns the folder that --state should name for a file, or "" if the file lies directly in a folder with other things.
func (w *Watch) folderOf(file string) string {
	home, _ := os.UserHomeDir() // "" fits no file
	shared := slices.Concat(w.dirs, []string{place.Real(os.TempDir()), "/tmp", "/var/tmp", "/var/lib", "/var", "/", home})
	folder := ""
	for dir := filepath.Dir(file); !slices.ContainsFunc(shared, func(s string) bool { return place.Within(s, dir) }); dir = filepath.Dir(dir) {
		if hasCode(dir) {
			break
		}
		folder = dir
	}
	return folder
}

var sourceFile = regexp.MustCompile(`\.(py|js|mjs|cjs|ts|go|java|kt|scala|rb|rs|cs|php|sh|jar|dll)$`)

// hasCode reports whether a folder directly has files of a program, which --state would hide.
func hasCode(dir string) bool {
	entries, _ := os.ReadDir(dir) // it may be gone
	return slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return sourceFile.MatchString(e.Name()) })
}

// inner returns a path without its working directory, if it has one.
func (w *Watch) inner(path string) string {
	for _, dir := range w.dirs {
		if rest, ok := strings.CutPrefix(path, dir+"/"); ok {
			return rest
		}
	}
	return path
}

func (w *Watch) short(path string) string {
	if rest, ok := strings.CutPrefix(path, w.dirs[0]+"/"); ok && len(w.dirs) == 1 {
		return "./" + rest
	}
	return path
}

// search returns the files in the working directories. It goes level by level, so that a large tree hides only deep files.
func (w *Watch) search() map[string]stamp {
	files, queue := make(map[string]stamp), outermost(w.dirs)
	for seen := 0; len(queue) > 0 && seen < mostEntries; queue = queue[1:] {
		entries, _ := os.ReadDir(queue[0]) // the program cannot read it either
		seen += len(entries)
		isOfAnotherTest := slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return scratch.IsMark(e.Name()) })
		if isOfAnotherTest && !slices.Contains(w.dirs, queue[0]) { // that test writes and reads its own files
			continue
		}
		for _, e := range entries {
			path := filepath.Join(queue[0], e.Name())
			if noState.MatchString(e.Name()) || withinAny(path, w.skipped) {
				continue
			}
			if e.IsDir() {
				queue = append(queue, path)
			} else if info, err := e.Info(); err == nil && info.Mode().IsRegular() {
				files[path] = stamp{info.Size(), info.ModTime()}
			}
		}
	}
	return files
}
