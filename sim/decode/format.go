package decode

import (
	"bytes"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
)

// Format adds a format to [Decoder.Formats] or, by [Register], to all decoders. Set Name, Is, and one of Unpack,
// Rows and Scan. They must not change the data.
type Format struct {
	Name string
	// Is reports whether the data has this format. The name is that of the file, without the extensions of the layers
	// that are already unpacked; it may be "". Is sees every layer and every field, so it should be cheap.
	Is func(name string, data []byte) bool
	// Unpack removes a layer, such as compression. The result is decoded again.
	Unpack func(data []byte) ([]byte, error)
	// Rows returns the rows. Values of other types than those of this package are converted as by encoding/json.
	Rows func(data []byte) ([]any, error)
	// Scan is Rows for large files. It yields only types of this package, and stops at the first error of yield.
	// It may leave out fields that the query does not name. It returns [ErrLimit] instead of unpacking more than
	// limit bytes.
	Scan func(data []byte, q Query, limit int64, yield func(row any) error) error
	// Stream is optional. It is Scan for [Decoder.Stream], where Is sees only the first 64 KiB. The limit is for what
	// it holds at one time.
	Stream func(r io.Reader, q Query, limit int64, yield func(row any) error) error
}

var registered []Format

// Register adds a format to all decoders. Call it from init. It panics if the format is incomplete or its name is
// taken.
func Register(f Format) {
	if err := f.check(); err != nil {
		panic(err)
	}
	if slices.ContainsFunc(registered, func(r Format) bool { return r.Name == f.Name }) {
		panic("decode: format " + f.Name + " is registered twice")
	}
	registered = append(registered, f)
}

func (f *Format) check() error {
	ways := 0
	for _, set := range []bool{f.Unpack != nil, f.Rows != nil, f.Scan != nil} {
		if set {
			ways++
		}
	}
	if f.Name == "" || f.Is == nil || ways != 1 {
		return fmt.Errorf("format %q needs Name, Is, and exactly one of Unpack, Rows and Scan", f.Name)
	}
	return nil
}

// added reads data in a format of the user or of a subpackage.
func (s *scan) added(in input) (bool, error) {
	for _, formats := range [][]Format{s.Formats, registered} {
		for i := range formats {
			f := &formats[i]
			if err := f.check(); err != nil {
				return true, err
			}
			if f.Is(in.name, in.data) {
				return true, within(f.Name, s.apply(f, in))
			}
		}
	}
	return false, nil
}

func (s *scan) apply(f *Format, in input) error {
	switch {
	case f.Scan != nil:
		return s.runScan(f, in.data)
	case f.Unpack != nil:
		data, err := f.Unpack(in.data)
		if err != nil {
			return err
		}
		if f.Is(in.name, data) { // by the name, which must not match again
			in.name = strings.TrimSuffix(in.name, path.Ext(in.name))
		}
		return s.unpacked(in, data)
	}
	rows, err := f.Rows(in.data)
	if err != nil {
		return err
	}
	for _, row := range rows {
		if row, err = convert(row); err == nil {
			err = s.emit(row)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (s *scan) runScan(f *Format, data []byte) error {
	if s.yield != nil {
		return f.Scan(data, s.Query, s.left(), s.yield)
	}
	var own scan // so that s stays on the stack
	err := f.Scan(data, s.Query, s.left(), own.emit)
	s.rows = append(s.rows, own.rows...)
	return err
}

// unread are formats that this package recognizes, and does not read itself.
var unread = []struct{ name, magic, subpackage string }{
	{"Parquet", "PAR1", "parquet"},
	{"Avro", "Obj\x01", "avro"},
	{"encrypted Parquet", "PARE", ""},
	{"ORC", "ORC", ""},
	{"Arrow", "ARROW1", ""},
	{"bzip2", "BZh", ""},
	{"xz", "\xfd7zXZ\x00", ""},
	{"zip", "PK\x03\x04", ""},
}

// refuse returns an error if binary data is in a format that is not read.
func refuse(data []byte) error {
	for _, f := range unread {
		switch {
		case !hasPrefix(data, f.magic):
		case f.subpackage == "":
			return fmt.Errorf("the format %s is %w", f.name, ErrUnsupported)
		default:
			return fmt.Errorf(`to read %s, %w _ "github.com/hopcheck/hopcheck/sim/decode/%s"`, f.name, ErrImport, f.subpackage)
		}
	}
	return nil
}

func hasPrefix(data []byte, prefix string) bool { return bytes.HasPrefix(data, []byte(prefix)) }

// within adds the name of a format to an error, if there is one.
func within(format string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", format, err)
}
