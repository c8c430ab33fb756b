package tile

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"

	"github.com/parquet-go/parquet-go"

	"github.com/hopcheck/hopcheck/cmd/live/internal/compare"
)

// Count is what a reader finds in some files.
type Count struct {
	Files int64 `json:"files"`
	Rows  int64 `json:"rows"`
	Sum   int64 `json:"sum"` // of the column that counts records
}

func (c *Count) add(f file) { c.Files, c.Rows, c.Sum = c.Files+1, c.Rows+f.rows, c.Sum+f.sum }

// rows reads all files. Those in the log must exist and be whole, and no two of their rows may have one offset.
func (r *Report) rows(ctx context.Context, tell func(done, all int64)) error {
	logged, err := compare.Visible(ctx, r.files)
	if err != nil {
		return err
	}
	named := make(map[string]int)
	for _, name := range logged {
		if named[name]++; named[name] == 2 {
			r.broke(logWhole, "the sink log names %s twice: its rows count twice", name)
		}
	}
	data := slices.DeleteFunc(slices.Clone(r.files.names), func(name string) bool {
		return !strings.HasSuffix(name, ".parquet") || strings.HasPrefix(name, "checkpoint/")
	})
	listed, _ := compare.Visible(ctx, snapshot{r.files, data}) // it fails only if there is no file
	all := slices.Compact(slices.Sorted(slices.Values(append(listed, logged...))))
	placed, summed, seen := true, true, make(map[place]string)
	for i, name := range all {
		if tell != nil {
			tell(int64(i), int64(len(all)))
		}
		var f file
		body, err := r.files.Read(ctx, name)
		if err == nil {
			f, err = readFile(body, r.Column)
			r.ByListing.add(f)
		} else if !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("reading %s: %w", name, err)
		}
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case named[name] == 0:
			r.Orphans = append(r.Orphans, name)
			r.Garbage.add(f)
		case err != nil:
			r.broke(filesThere, "the sink log names %s, which cannot be read: %v", name, err)
		default:
			r.ByLog.add(f)
			placed, summed = placed && f.placed, summed && f.summed
			for _, at := range f.places {
				if other, twice := seen[at]; twice {
					r.broke(offsetOnce, "offset %d of partition %d is in %s and in %s", at.offset, at.partition, other, name)
				}
				seen[at] = name
			}
		}
	}
	if placed {
		r.Compared = "offsets"
	} else if summed {
		r.Compared = "sum"
	}
	return nil
}

// place is where the record of a row stands.
type place struct {
	topic             string
	partition, offset int64
}

// file is what a Parquet file holds. placed and summed say whether it has the columns for places and sum.
type file struct {
	rows, sum      int64
	places         []place
	placed, summed bool
}

func readFile(body []byte, column string) (f file, err error) {
	defer func() {
		if damage := recover(); damage != nil { // how the reader refuses a file
			err = fmt.Errorf("not a whole Parquet file: %v", damage)
		}
	}()
	reader := parquet.NewReader(bytes.NewReader(body))
	defer reader.Close()
	index := func(name string, kinds ...parquet.Kind) int {
		leaf, ok := reader.Schema().Lookup(name)
		if !ok || !slices.Contains(kinds, leaf.Node.Type().Kind()) {
			return -1
		}
		return leaf.ColumnIndex
	}
	number := func(name string) int { return index(name, parquet.Int32, parquet.Int64) }
	topic, partition, offset, sum := index("topic", parquet.ByteArray), number("partition"), number("offset"), number(column)
	f.placed, f.summed = partition >= 0 && offset >= 0, sum >= 0
	for rows, n := make([]parquet.Row, 256), 0; err == nil; {
		n, err = reader.ReadRows(rows)
		for _, row := range rows[:n] {
			var at place
			for _, v := range row {
				switch v.Column() {
				case topic:
					at.topic = v.String()
				case partition:
					at.partition = v.Int64()
				case offset:
					at.offset = v.Int64()
				}
				if v.Column() == sum {
					f.sum += v.Int64()
				}
			}
			if f.rows++; f.placed {
				f.places = append(f.places, at)
			}
		}
	}
	if errors.Is(err, io.EOF) && f.rows == reader.NumRows() {
		err = nil
	}
	return f, err
}
