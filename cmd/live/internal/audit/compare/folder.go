package compare

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/url"
	"os"
	"path"
	"strconv"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/hopcheck/hopcheck/sim/decode"
)

// Folder is a [Source] with the rows of files: Parquet, Avro, JSON and CSV with a header, also compressed.
// If a file sink of Spark has written a log there, only files in the log count, as for Spark.
type Folder struct {
	Files Files
	// Path is the folder as the user names it.
	Path string
	// Only is the one file to read; "" for all.
	Only string
	ID   ID
	// Topic: if rows name a topic and an offset, only those with this topic count.
	Topic string

	names []string
}

// String implements [Source].
func (f *Folder) String() string { return f.Path }

// Place implements [Source]. Rows count from 1.
func (f *Folder) Place(e Entry) string {
	return fmt.Sprintf("%s row %d", f.names[e.Partition], e.Offset+1)
}

// Survey implements [Source].
func (f *Folder) Survey(ctx context.Context) (Extent, error) {
	if f.Only != "" {
		return Extent{Files: []string{f.Only}}, nil
	}
	x, err := survey(ctx, f.Files)
	if err != nil {
		err = fmt.Errorf("%s: %w", f, err)
	}
	return x, err
}

// Scan implements [Source].
func (f *Folder) Scan(ctx context.Context, x Extent, part Part, take Take) error {
	f.names = x.Files
	some, ctx := errgroup.WithContext(ctx)
	some.SetLimit(atOnce)
	for n, name := range x.Files {
		if !part.has(n) || part.Earlier {
			continue
		}
		some.Go(func() error {
			out := batcher{take: func(items []Item, steps int64) error { return errors.Join(ctx.Err(), take(items, steps)) }}
			file, err := f.Files.Open(ctx, name)
			switch {
			case errors.Is(err, fs.ErrNotExist) && x.Logged:
				err = out.add(Item{Kind: Vanished, Entry: Entry{Partition: int32(n)}})
			case errors.Is(err, fs.ErrNotExist):
				err = errors.New("it was removed during the audit: try again when no files are being rewritten")
			case err == nil:
				defer file.Close()
				err = f.rows(name, int32(n), file, out.add)
			}
			if err != nil {
				return fmt.Errorf("%s: reading %s: %w", f, name, err)
			}
			return out.flush(1)
		})
	}
	return some.Wait()
}

// rows hands on the rows of a file.
func (f *Folder) rows(name string, number int32, data io.Reader, add func(Item) error) error {
	if file, ok := data.(*os.File); ok {
		if info, err := file.Stat(); err == nil && info.Mode().IsRegular() {
			data = io.NewSectionReader(file, 0, info.Size())
		}
	}
	folders, fields, n := columnsOf(f.Path, name), f.ID.fields(), int64(-1)
	sheet := isSheet(name)
	err := decode.Decoder{}.Stream(name, data, fields, asRows(func(r row) error {
		r.folders, n = folders, n+1
		item, ours, err := r.item(f.ID, f.Topic)
		if err != nil || !ours {
			return err
		}
		if sheet && item.text != "" {
			item.asTyped()
		}
		item.Partition, item.Offset = number, n
		return add(item)
	}))
	if errors.Is(err, errNoRows) || errors.Is(err, decode.ErrText) {
		return fmt.Errorf("%w: want Parquet, Avro, JSON, or CSV with a header that names each column once (%s)",
			err, strings.Join(fields, ", "))
	}
	return err
}

// columnsOf returns the columns that a path names in the manner of Hive: "partition=3/hour=07/". In "orders/3/", the
// number is the partition, unless it is the end of a date.
func columnsOf(root, name string) map[string]string {
	columns := make(map[string]string)
	dir := path.Dir(name)
	_, errOwn := strconv.Atoi(path.Base(dir))
	if _, errAbove := strconv.Atoi(path.Base(path.Dir(dir))); errOwn == nil && errAbove != nil {
		columns[partitionColumn] = path.Base(dir)
	}
	for folder := range strings.SplitSeq(root+"/"+dir, "/") {
		if column, value, ok := strings.Cut(folder, "="); ok {
			if plain, err := url.PathUnescape(value); err == nil {
				value = plain
			}
			columns[column] = strings.TrimPrefix(value, "__HIVE_DEFAULT_PARTITION__") // a null
		}
	}
	return columns
}
