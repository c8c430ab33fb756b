package compare

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"strconv"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/hopcheck/hopcheck/sim/decode"
	"github.com/hopcheck/hopcheck/sim/engine"
)

// Folder reads the rows of all files in a folder: Parquet, Avro, JSON and CSV with a header, also compressed.
// If a file sink of Spark has written a log there, only files in the log count, as for Spark.
type Folder struct {
	Files Files
	ID    ID
	// Topic: if rows name a topic, only those with this one count.
	Topic string
	// Tell is called with the progress, from several goroutines; it may be nil.
	Tell func(done, all int64)

	// Missing are files that the log names and that are not there.
	Missing []string

	names []string
}

// Read reads all files.
func (f *Folder) Read(ctx context.Context) (side Side, err error) {
	if f.names, err = Visible(ctx, f.Files); err != nil {
		return side, err
	}
	var mu sync.Mutex
	done := int64(0)
	some, ctx := errgroup.WithContext(ctx)
	some.SetLimit(engine.FarAtOnce)
	read := func(n int32) error {
		body, err := f.Files.Read(ctx, f.names[n])
		missing := errors.Is(err, fs.ErrNotExist)
		var ids []uint64
		if err == nil {
			ids, err = f.rows(f.names[n], body)
		}
		if err != nil && !missing {
			return fmt.Errorf("reading %s: %w", f.names[n], err)
		}
		mu.Lock()
		defer mu.Unlock()
		if missing {
			f.Missing = append(f.Missing, f.names[n])
		}
		for row, id := range ids {
			side.Entries = append(side.Entries, Entry{id: id, Partition: n, Offset: int64(row)})
		}
		if done++; f.Tell != nil {
			f.Tell(done, int64(len(f.names)))
		}
		return nil
	}
	for n := range f.names {
		some.Go(func() error { return read(int32(n)) })
	}
	err = some.Wait()
	return side, err
}

// Place returns where an entry stands: the file, and the row, from 1.
func (f *Folder) Place(e Entry) string {
	return fmt.Sprintf("%s row %d", f.names[e.Partition], e.Offset+1)
}

// rows returns the IDs of the rows of a file.
func (f *Folder) rows(name string, body []byte) (ids []uint64, err error) {
	fields := []string{f.ID.name}
	if f.ID.ByOffset() {
		fields = []string{topicColumn, partitionColumn, offsetColumn}
	}
	err = eachRow(decode.Decoder{MaxSize: maxFile}, name, body, fields, func(r row) error {
		if r.hole() {
			return nil
		}
		if !f.ID.ByOffset() {
			id, ok := r.field(f.ID.name)
			if !ok {
				return fmt.Errorf("a row has no field %s", f.ID.name)
			}
			ids = append(ids, hash(id))
			return nil
		}
		if topic, ok := r.field(topicColumn); ok && topic != f.Topic {
			return nil
		}
		id, err := position(name, r)
		ids = append(ids, id)
		return err
	})
	return ids, err
}

// maxFile is how many bytes one file may unpack to.
const maxFile = 16 << 30

// position returns the ID of the partition and the offset that a row names.
func position(file string, r row) (uint64, error) {
	const missing = "a row has no field %s: if another field has the record's ID, say --id json:FIELD"
	partition, ok, err := r.integer(partitionColumn)
	if !ok && r.fields == nil {
		partition, err = partitionOf(file)
	} else if !ok { // the folders of tables end in other numbers, such as hours
		err = fmt.Errorf(missing, partitionColumn)
	}
	if err != nil {
		return 0, err
	}
	offset, ok, err := r.integer(offsetColumn)
	if !ok {
		err = fmt.Errorf(missing, offsetColumn)
	}
	return place(int32(partition), offset), err
}

// inName is a partition as the folder of a file names it: "orders/3/", "partition=3/".
var inName = regexp.MustCompile(`(?:^|[/=])(\d+)$`)

func partitionOf(file string) (int64, error) {
	found := inName.FindStringSubmatch(path.Dir(file))
	if found == nil {
		return 0, errors.New("neither its rows nor its folder name a partition: say --id json:FIELD")
	}
	return strconv.ParseInt(found[1], 10, 32)
}

// The columns that say where a row is from, as Spark's Kafka source names them.
const (
	topicColumn     = "topic"
	partitionColumn = "partition"
	offsetColumn    = "offset"
)
