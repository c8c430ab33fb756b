package lake

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/sim/decode"
)

const sparkLog = "_spark_metadata/"

var (
	sparkEntry   = regexp.MustCompile(`^_spark_metadata/(\d+)(?:\.compact)?$`)
	sparkVersion = regexp.MustCompile(`^v\d+$`)
)

func sparkRole(name string) (Role, int64) {
	if m := sparkEntry.FindStringSubmatch(name); m != nil {
		return LogEntry, number(m[1])
	}
	if _, file := path.Split(name); file != "" && !Hidden(name) && partitioned(name) == name {
		return DataFile, 0
	}
	return OtherFile, 0
}

// partitioned returns the end of a path: the file, after the folders that may stand for columns.
func partitioned(key string) string {
	parts := strings.Split(key, "/")
	first := len(parts) - 1
	for first > 0 && strings.Contains(parts[first-1], "=") {
		first--
	}
	return strings.Join(parts[first:], "/")
}

// isCompact reports whether a log entry has the files of all batches up to its own.
func isCompact(key string) bool { return strings.HasSuffix(key, ".compact") }

// spark reads the log of a file sink. Spark does not document its format: hops/testdata/spark has examples.
type spark struct {
	*Snapshot
	entries map[int64]string  // keys by batch
	listed  map[string]string // if the table may be a copy: its keys
	depth   int               // how many folders of a copy stand for columns
}

func readSpark(s *Snapshot) error {
	k := spark{Snapshot: s, entries: make(map[int64]string), depth: math.MaxInt}
	if s.src.Copied {
		k.listed = maps.Collect(s.below(""))
	}
	var first int64
	for key, name := range s.below(sparkLog) {
		if role, batch := sparkRole(name); role == LogEntry && !isCompact(k.entries[batch]) {
			if k.entries[batch], s.Version = key, max(s.Version, batch); isCompact(key) {
				first = max(first, batch)
			}
		}
	}
	deleted := make(map[string]bool)
	for batch := first; batch <= s.Version; batch++ {
		key := k.entryKey(batch)
		added, removed, err := k.entry(key)
		if err != nil {
			return err
		}
		if isCompact(key) {
			if err := k.noteRetention(batch, added); err != nil {
				return err
			}
		}
		s.Files, s.Needs = append(s.Files, added...), append(s.Needs, key)
		for _, key := range removed {
			deleted[key] = true
		}
	}
	s.Files = slices.DeleteFunc(s.Files, func(f File) bool { return deleted[f.Key] })
	if s.src.History {
		return k.history()
	}
	return nil
}

// noteRetention compares the files of a compact entry with those of the oldest entries that are left. Retention drops
// the oldest files first. The number of files says nothing, because a batch may have none.
func (k *spark) noteRetention(compact int64, files []File) error {
	dropped := make(map[string]File)
	fromStart := true // the entries so far are all since batch 0
	for i, batch := range slices.Sorted(maps.Keys(k.entries)) {
		if fromStart = fromStart && batch == int64(i); batch >= compact {
			break
		}
		added, _, err := k.entry(k.entries[batch])
		if isBroken(err) { // no reader needs it, and Spark may have removed it meanwhile
			fromStart = false
			continue
		} else if err != nil {
			return err
		}
		for _, f := range added {
			dropped[f.Key] = f
		}
		if len(added) > 0 && (fromStart || isCompact(k.entries[batch])) {
			break
		}
	}
	for _, f := range files {
		delete(dropped, f.Key)
	}
	for _, gone := range dropped {
		k.Expired = k.Expired || !slices.ContainsFunc(files, func(kept File) bool { return kept.Written.Before(gone.Written) })
	}
	k.Expiring = k.Expired || !fromStart
	return nil
}

// entry reads a file of the log.
func (k *spark) entry(key string) (added []File, removed []string, err error) {
	text, err := k.whole(File{Key: key})
	if err != nil {
		return nil, nil, err
	}
	first, rest, _ := bytes.Cut(text, []byte("\n"))
	if version := strings.TrimSpace(string(first)); !sparkVersion.MatchString(version) {
		return nil, nil, damaged(key, "it begins with %.20q, and not with a version", version)
	} else if version != "v1" {
		return nil, nil, &UnsupportedError{"version " + version + " of Spark's log"}
	}
	var lines []sparkLine
	for text := range bytes.Lines(rest) {
		var line sparkLine
		if err := json.Unmarshal(text, &line); err != nil {
			return nil, nil, damaged(key, "line %d: %v", len(lines)+2, err)
		} else if line.Path == "" || line.Action != "add" && line.Action != "delete" {
			return nil, nil, damaged(key, "line %d neither adds nor deletes a path", len(lines)+2)
		}
		lines = append(lines, line)
		k.locate(line.Path) // a file that is there shows where a missing one before it should be
	}
	for _, line := range lines {
		if key := k.locate(line.Path); line.Action == "delete" {
			removed = append(removed, key)
		} else {
			added = append(added, File{Key: key, Size: line.Size, Written: time.UnixMilli(line.ModificationTime)})
		}
	}
	return added, removed, nil
}

type sparkLine struct {
	Path, Action           string
	Size, ModificationTime int64
}

// locate returns the key of a URI. The log does not say where the root of a copy was, so it tries each.
func (k *spark) locate(uri string) string {
	key := KeyOf(unescaped(uri))
	if !k.src.Copied || k.listed[key] != "" {
		return key
	}
	var likely string
	if name, inside := strings.CutPrefix(key, k.key("")); inside {
		likely = name
	}
	for name := partitioned(key); name != ""; _, name, _ = strings.Cut(name, "/") {
		if depth := strings.Count(name, "/"); k.listed[k.key(name)] != "" {
			k.depth = depth
			return k.key(name)
		} else if depth <= k.depth {
			likely = cmp.Or(likely, name)
		}
	}
	return k.key(likely)
}

// history goes back from the last batch. A compact entry has its files in the order of their batches, so those of its
// own batch stand between those of its neighbors. To read each of them would take quadratic time.
func (k *spark) history() error {
	var keys []string
	after := make(map[string]int) // by key: the index of the next file
	for i, f := range k.Files {
		keys, after[f.Key] = append(keys, f.Key), i+1
	}
	for batch := k.Version; k.entries[batch] != ""; batch-- {
		c := Commit{Version: batch, Key: k.entries[batch], Marks: true}
		var err error
		if isCompact(c.Key) {
			var earlier int
			earlier, err = k.filesBefore(batch, after)
			c.Added = slices.Clone(keys[min(earlier, len(keys)):])
		} else {
			var added []File
			added, c.Removed, err = k.entry(c.Key)
			for _, f := range added {
				c.Added = append(c.Added, f.Key)
			}
		}
		if isBroken(err) {
			break
		} else if err != nil {
			return err
		}
		for _, key := range slices.Backward(c.Added) {
			if len(keys) > 0 && keys[len(keys)-1] == key {
				keys = keys[:len(keys)-1]
			}
		}
		k.Commits = append(k.Commits, c)
	}
	slices.Reverse(k.Commits)
	return nil
}

// filesBefore returns how many live files are from earlier batches.
func (k *spark) filesBefore(batch int64, after map[string]int) (n int, err error) {
	for batch--; batch >= 0 && n == 0; batch-- {
		added, _, err := k.entry(k.entryKey(batch))
		for _, f := range added {
			n = max(n, after[f.Key])
		}
		if err != nil || isCompact(k.entries[batch]) {
			return n, err
		}
	}
	return n, nil
}

// entryKey also names an entry that is not listed. A listing beside a writer may lack one, and have the next.
func (k *spark) entryKey(batch int64) string {
	return cmp.Or(k.entries[batch], k.key(fmt.Sprint(sparkLog, batch)))
}

// sparkRows reads a data file in any format of package decode.
func (s *Snapshot) sparkRows(f File, fields []string, yield func(int64, record) error) error {
	data, err := s.whole(f)
	if err != nil {
		return err
	}
	partition, position := folderColumns(strings.TrimPrefix(f.Key, s.key(""))), int64(-1)
	var stopped error
	err = s.src.Decoder.Scan(f.Key, data, decode.Query{Fields: fields}, func(value any) error {
		row, ok := value.(record)
		if !ok {
			row = record{"value": value}
		}
		maps.Copy(row, partition)
		position++
		stopped = yield(position, row)
		return stopped
	})
	if stopped == nil && isBroken(blame(f.Key, err)) && path.Ext(f.Key) != ".parquet" {
		return fmt.Errorf("reading %s: %w", f.Key, err) // Spark may read it, with options that the log does not have
	}
	return cmp.Or(stopped, blame(f.Key, err))
}

// folderColumns returns the columns that a name such as "day=3/part-0" has.
func folderColumns(name string) record {
	columns := make(record)
	for folder := range strings.SplitSeq(path.Dir(name), "/") {
		switch name, text, ok := strings.Cut(folder, "="); {
		case !ok:
		case text == "__HIVE_DEFAULT_PARTITION__":
			columns[unescaped(name)] = nil
		case strconv.FormatInt(number(text), 10) == text:
			columns[unescaped(name)] = json.Number(text)
		default:
			columns[unescaped(name)] = unescaped(text)
		}
	}
	return columns
}
