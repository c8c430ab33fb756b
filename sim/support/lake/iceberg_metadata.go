package lake

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/klauspost/compress/gzip"

	"github.com/hopcheck/hopcheck/sim/decode"
)

const metadataSuffix = `(?:\.gz)?\.metadata\.json(?:\.gz)?$`

var (
	icebergSign     = regexp.MustCompile(`/metadata/(?:v\d+|\d{5,}-` + uuidPattern + `)` + metadataSuffix)
	icebergManifest = regexp.MustCompile(`(/metadata)?/(snap-\d+-\d+-` + uuidPattern + `|` + uuidPattern + `-m\d+)\.avro$`)
	icebergVersion  = regexp.MustCompile(`^v?(\d+)(?:-` + uuidPattern + `)?` + metadataSuffix)
)

func icebergRole(name string) (Role, int64) {
	file, inMetadata := strings.CutPrefix(name, "metadata/")
	if m := icebergVersion.FindStringSubmatch(file); m != nil {
		return MetadataFile, number(m[1])
	}
	switch ext := path.Ext(name); {
	case Hidden(name), strings.HasSuffix(name, "-deletes"+ext):
	case ext == ".avro" && (inMetadata || icebergManifest.MatchString("/"+name)):
		return Manifest, 0
	case !inMetadata && (ext == ".parquet" || ext == ".avro" || ext == ".orc"):
		return DataFile, 0
	}
	return OtherFile, 0
}

func metadataVersion(key string) int64 {
	_, version := icebergRole(path.Base(key))
	return version
}

// ErrNoCatalog is the [*UnsupportedError] for an Iceberg table that needs [Source.Current].
var ErrNoCatalog error = &UnsupportedError{"an Iceberg table without its catalog, which names the current metadata file"}

// currentMetadata returns "" if the table has no metadata file yet. A Hadoop table needs no catalog: it commits by
// giving a file the next number, and writes that number to a hint afterwards.
func (s store) currentMetadata() (string, error) {
	if s.src.Current != "" {
		return s.src.Current, nil
	}
	numbered := make(map[int64]string)
	for key, name := range s.below("") {
		if role, version := icebergRole(name); role == MetadataFile {
			if !strings.HasPrefix(name, "metadata/v") {
				return "", ErrNoCatalog // also if a catalog has taken over a Hadoop table
			}
			numbered[version] = key
		}
	}
	if len(numbered) == 0 {
		return "", nil
	}
	hint, err := s.whole(File{Key: s.key("metadata/version-hint.text")})
	if err != nil && !isBroken(err) {
		return "", err
	}
	version := number(strings.TrimSpace(string(hint)))
	if version <= 0 {
		return "", ErrNoCatalog
	}
	for numbered[version+1] != "" {
		version++
	}
	return cmp.Or(numbered[version], s.key(fmt.Sprintf("metadata/v%d.metadata.json", version))), nil
}

// icebergMetadata is a metadata file. See format/spec.md of apache/iceberg.
type icebergMetadata struct {
	FormatVersion int `json:"format-version"`
	Properties    map[string]any
	Schemas       []icebergSchema
	SchemaID      int             `json:"current-schema-id"`
	Specs         []partitionSpec `json:"partition-specs"`
	Snapshots     []icebergSnapshot
	SnapshotID    *int64 `json:"current-snapshot-id"`
	// Version 1 may have only these.
	Schema icebergSchema
	Spec   []partitionField `json:"partition-spec"`
}

type icebergSchema struct {
	ID     int `json:"schema-id"`
	Fields []column
}

type partitionSpec struct {
	ID     int64 `json:"spec-id"`
	Fields []partitionField
}

type partitionField struct {
	Source    int `json:"source-id"`
	Transform string
}

type icebergSnapshot struct {
	ID      int64  `json:"snapshot-id"`
	Parent  *int64 `json:"parent-snapshot-id"`
	List    string `json:"manifest-list"`
	Summary map[string]any
}

// says reports whether a key of the summary contains one of the words, which are in lower case.
func (s icebergSnapshot) says(words ...string) bool {
	for key := range s.Summary {
		if slices.ContainsFunc(words, func(word string) bool { return strings.Contains(strings.ToLower(key), word) }) {
			return true
		}
	}
	return false
}

// parseMetadata reads a whole metadata file into a struct.
func (s store) parseMetadata(key string, into any) error {
	data, err := s.whole(File{Key: key})
	if err != nil {
		return err
	}
	return blame(key, s.unpackJSON(bytes.NewReader(data), func(text *json.Decoder) error { return text.Decode(into) }))
}

// unpackJSON calls use with JSON that may be compressed with gzip.
func (s store) unpackJSON(r io.Reader, use func(*json.Decoder) error) error {
	buffered := bufio.NewReader(r)
	if magic, err := buffered.Peek(2); err != nil {
		return err
	} else if string(magic) != "\x1f\x8b" {
		return use(json.NewDecoder(buffered))
	}
	unpacked, err := gzip.NewReader(buffered)
	if err != nil {
		return err
	}
	limited := &io.LimitedReader{R: unpacked, N: cmp.Or(s.src.Decoder.MaxSize, decode.DefaultMaxSize)}
	if err = use(json.NewDecoder(limited)); err != nil && limited.N == 0 {
		return decode.ErrLimit
	}
	return err
}

// ancestors returns the current snapshot and its ancestors that have not expired. The oldest comes first.
func (m *icebergMetadata) ancestors() (line []icebergSnapshot) {
	byID := make(map[int64]icebergSnapshot)
	for _, s := range m.Snapshots {
		byID[s.ID] = s
	}
	for id := m.SnapshotID; id != nil; {
		s, ok := byID[*id]
		if !ok {
			break
		}
		delete(byID, s.ID) // damage could make a loop
		line, id = append(line, s), s.Parent
	}
	slices.Reverse(line)
	return line
}

// column is [withID] for all schemas, because partitions and delete files may use a column that has been dropped.
func (m *icebergMetadata) column(id int) (c column, leaf dataType, found bool) {
	for _, s := range slices.Backward(m.Schemas) {
		if c, leaf, found = withID(s.Fields, id); found {
			break
		}
	}
	return c, leaf, found
}
