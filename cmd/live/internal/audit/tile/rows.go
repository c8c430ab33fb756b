package tile

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/cmd/live/internal/audit/compare"
	"github.com/hopcheck/hopcheck/sim/decode"
	_ "github.com/hopcheck/hopcheck/sim/decode/parquet"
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

// maxUnpacked bounds the bytes of the columns that are read from one file.
const maxUnpacked = 16 << 30

func readFile(body []byte, column string) (file, error) {
	if !bytes.HasPrefix(body, []byte("PAR1")) {
		return file{}, errors.New("not a Parquet file")
	}
	f := file{placed: true}
	q := decode.Query{Fields: []string{"topic", "partition", "offset", column}}
	err := decode.Decoder{MaxSize: maxUnpacked}.Scan("part.parquet", body, q, func(row any) error {
		fields, ok := row.(map[string]any)
		if !ok { // its first bytes alone pass for text
			return errors.New("not a whole Parquet file")
		}
		number := func(name string) (int64, bool) {
			text, _ := fields[name].(json.Number)
			n, err := text.Int64()
			return n, err == nil
		}
		topic, _ := fields["topic"].(string)
		partition, hasPartition := number("partition")
		offset, hasOffset := number("offset")
		if f.placed = f.placed && hasPartition && hasOffset; f.placed {
			f.places = append(f.places, place{topic, partition, offset})
		}
		n, counts := number(column)
		f.rows, f.sum, f.summed = f.rows+1, f.sum+n, f.summed || counts
		return nil
	})
	f.summed = f.summed || f.rows == 0
	return f, err
}
