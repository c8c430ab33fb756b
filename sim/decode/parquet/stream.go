package parquet

import (
	"fmt"
	"io"
	"os"

	"github.com/hopcheck/hopcheck/sim/decode"
)

// stream holds one page and the dictionary of each column that the query names.
func stream(r io.Reader, q decode.Query, limit int64, yield func(any) error) error {
	data, ok := r.(*io.SectionReader)
	if !ok {
		spool, err := os.CreateTemp("", "hopcheck-*.parquet")
		if err != nil {
			return err
		}
		if os.Remove(spool.Name()) != nil { // where an open file can lose its name, not even a kill leaves it behind
			defer os.Remove(spool.Name())
		}
		defer spool.Close()
		size, err := io.Copy(spool, r)
		if err != nil {
			return fmt.Errorf("copying to a temporary file: %w", err)
		}
		data = io.NewSectionReader(spool, 0, size)
	}
	return (&file{data: data, left: limit, streamed: true}).scan(q, yield)
}

// read returns a part of the file.
func (f *file) read(at, size int64) ([]byte, error) {
	if at < 0 || size < 0 || size > f.data.Size()-at {
		return nil, fmt.Errorf("the file is damaged: it has no %d bytes at %d", size, at)
	}
	part := make([]byte, size)
	_, err := io.ReadFull(io.NewSectionReader(f.data, at, size), part)
	return part, err
}
