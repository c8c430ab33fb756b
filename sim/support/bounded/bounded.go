// Package bounded reads the files that a user names. One that is too large or has no end gets an error, and does not
// use up the memory.
//
// This package is not for users of Hopcheck.
//
// It is public only because both sim and the commands need it. It is not for users.
package bounded

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"unicode/utf16"
)

// Limits in bytes.
const (
	// Data is for files of records, and for SQL, which may have rows.
	Data = 512 << 20
	// Settings is for all other files, such as options, schemas and certificates.
	Settings = 64 << 20
)

// ErrTooLarge is the reason if there is more to read than the limit.
var ErrTooLarge = errors.New("too large")

// ReadFile is [os.ReadFile] with a limit in bytes. The file may be a pipe. Errors have its path.
func ReadFile(path string, limit int64) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return Read(f, path, limit)
}

// ReadText is [ReadFile] with the limit [Data]. It removes a byte order mark, and turns UTF-16 into UTF-8.
func ReadText(path string) ([]byte, error) {
	data, err := ReadFile(path, Data)
	for _, order := range []binary.ByteOrder{binary.LittleEndian, binary.BigEndian} {
		if len(data) >= 2 && order.Uint16(data) == 0xfeff {
			units := make([]uint16, len(data)/2)
			for i := range units {
				units[i] = order.Uint16(data[2*i:])
			}
			data = []byte(string(utf16.Decode(units)))
		}
	}
	return bytes.TrimPrefix(data, []byte("\ufeff")), err
}

// Read is [ReadFile] for a file that is open, such as one in an archive.
func Read(f fs.File, path string, limit int64) ([]byte, error) {
	tooLarge := fmt.Errorf("%s is %w: the limit is %d MiB. Name another file, or a part of this one", path, ErrTooLarge, limit>>20)
	var known int64
	if info, err := f.Stat(); err == nil && info.Mode().IsRegular() {
		if known = info.Size(); known > limit {
			return nil, tooLarge
		}
	}
	// One buffer that grows would need several times the limit before it shows that a file has no end.
	const piece = 1 << 20
	var pieces [][]byte
	for size, total := known+bytes.MinRead, int64(0); total <= limit; size = piece {
		b := bytes.NewBuffer(make([]byte, 0, size+bytes.MinRead))
		n, err := b.ReadFrom(io.LimitReader(f, size))
		pieces, total = append(pieces, b.Bytes()), total+n
		switch {
		case err != nil:
			return nil, err
		case n == size || total > limit:
		case len(pieces) == 1:
			return pieces[0], nil
		default:
			return bytes.Join(pieces, nil), nil
		}
	}
	return nil, tooLarge
}
