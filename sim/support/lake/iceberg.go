package lake

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
)

// iceberg is the state of reading an Iceberg table.
type iceberg struct {
	*Snapshot
	metadata  icebergMetadata
	line      []icebergSnapshot // the current snapshot, after its ancestors
	rank      map[int64]int     // by ID of a snapshot: its place in line, from 1
	origin    string            // the root that the paths name
	manifests map[string][]*manifestEntry
}

func readIceberg(s *Snapshot) (err error) {
	if s.Current, err = s.currentMetadata(); s.Current == "" {
		return err
	}
	s.Version, s.Needs = metadataVersion(s.Current), []string{s.Current}
	b := iceberg{Snapshot: s, origin: s.table.Root, rank: map[int64]int{}, manifests: map[string][]*manifestEntry{}}
	if err := b.readMetadata(); err != nil || len(b.line) == 0 {
		return err
	}
	for i, snapshot := range b.line {
		b.rank[snapshot.ID] = i + 1
		s.Lags = s.Lags || snapshot.says("kafka.connect.", "flink.")
	}
	current := b.line[len(b.line)-1]
	if folder, _ := path.Split(KeyOf(current.List)); s.src.Copied {
		b.origin = strings.TrimSuffix(folder, "/metadata/")
	}
	entries, err := b.entries(current)
	if err != nil {
		return err
	}
	s.Needs = slices.AppendSeq(append(s.Needs, b.locate(current.List)), maps.Keys(b.manifests))
	if err := b.listFiles(entries); err != nil || !s.src.History {
		return err
	}
	return b.history(entries)
}

func (b *iceberg) readMetadata() error {
	m := &b.metadata
	err := b.parseMetadata(b.Current, m)
	if m.FormatVersion > 3 {
		return &UnsupportedError{fmt.Sprint("Iceberg's format version ", m.FormatVersion)}
	} else if err != nil {
		return err
	}
	if m.Schemas == nil && m.FormatVersion == 1 {
		m.Schemas, m.SchemaID = []icebergSchema{m.Schema}, m.Schema.ID
	}
	if m.Specs == nil {
		m.Specs = []partitionSpec{{Fields: m.Spec}}
	}
	at := slices.IndexFunc(m.Schemas, func(s icebergSchema) bool { return s.ID == m.SchemaID })
	if at < 0 {
		return damaged(b.Current, "it lacks its current schema")
	}
	b.schema = schema{columns: m.Schemas[at].Fields, byID: true}
	if mapping := text(m.Properties["schema.name-mapping.default"]); mapping != "" {
		if err := json.Unmarshal([]byte(mapping), &b.schema.mapping); err != nil {
			return damaged(b.Current, "its name mapping: %v", err)
		}
	}
	if b.line = m.ancestors(); b.line == nil && m.SnapshotID != nil && *m.SnapshotID != -1 {
		return damaged(b.Current, "it lacks its current snapshot %d", *m.SnapshotID)
	}
	return nil
}

// locate returns the key of a location. Unlike the URIs of Delta and Spark, it is not encoded.
func (b *iceberg) locate(location string) string {
	if name, inside := strings.CutPrefix(KeyOf(location), b.origin+"/"); inside {
		return b.key(name)
	}
	return KeyOf(location)
}

// listFiles gives each live data file its deletes.
func (b *iceberg) listFiles(entries []*manifestEntry) error {
	var data, deletes []*manifestEntry
	for _, e := range entries {
		switch {
		case e.removed:
		case e.encrypted:
			return &UnsupportedError{"encrypted files"}
		case e.format != "PARQUET" && e.format != "AVRO" && e.format != puffin:
			return &UnsupportedError{"the file format " + e.format}
		case e.content == dataContent:
			data = append(data, e)
		default:
			deletes = append(deletes, e)
		}
	}
	slices.SortStableFunc(data, func(x, y *manifestEntry) int {
		return cmp.Or(b.rank[x.snapshot]-b.rank[y.snapshot], cmp.Compare(x.sequence, y.sequence))
	})
	index := b.indexDeletes(data, deletes)
	for _, e := range data {
		e.deletions = func() (deletions, error) { return index.of(e) }
		b.Files = append(b.Files, e.File)
	}
	return nil
}
