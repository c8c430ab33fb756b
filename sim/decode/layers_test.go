package decode_test

import (
	"bytes"
	"compress/gzip"
	"compress/zlib"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/klauspost/compress/snappy"
	"github.com/klauspost/compress/snappy/xerial"
	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"

	"github.com/hopcheck/hopcheck/sim/decode"
)

func through[W io.WriteCloser](open func(io.Writer) W) func([]byte) []byte {
	return func(data []byte) []byte {
		var b bytes.Buffer
		w := open(&b)
		w.Write(data)
		w.Close()
		return b.Bytes()
	}
}

var zstdWriter, _ = zstd.NewWriter(nil)

var layers = map[string]func([]byte) []byte{
	"gzip":   through(gzip.NewWriter),
	"zlib":   through(zlib.NewWriter),
	"lz4":    through(lz4.NewWriter),
	"framed": through(snappy.NewBufferedWriter),
	"zstd":   func(b []byte) []byte { return zstdWriter.EncodeAll(b, nil) },
	"xerial": func(b []byte) []byte { return xerial.Encode(nil, b) },
	"snappy": func(b []byte) []byte { return snappy.Encode(nil, b) },
	"base64": func(b []byte) []byte { return base64.StdEncoding.AppendEncode(nil, b) },
	"url":    func(b []byte) []byte { return base64.RawURLEncoding.AppendEncode(nil, b) },
	"mime": func(b []byte) []byte {
		return bytes.Join(slices.Collect(slices.Chunk(base64.StdEncoding.AppendEncode(nil, b), 76)), []byte("\r\n"))
	},
}

var kinds = []string{"json", "csv", "text", "base64 lines", "numbers in protobuf", "strings in protobuf"}

// batch returns n rows with a text field of the given size, and their encoding.
func batch(kind string, n, size int) (data []byte, rows []any) {
	if kind == "csv" {
		data = []byte("id,s\n")
	}
	s := strings.Repeat("customers_of_2024", 20)[:size]
	for id := 4700000000; len(rows) < n; id++ {
		var row any = obj{"id": num(id), "s": s}
		one := fmt.Appendf(nil, `{"id":%d,"s":%q}`, id, s)
		switch kind {
		case "csv":
			one = fmt.Appendf(nil, "%d,%s", id, s)
		case "text":
			one = fmt.Appendf(nil, "paid,%d,%s", id, s)
			row = decode.Line(one)
		case "base64 lines":
			one = layers["base64"](one)
		case "numbers in protobuf":
			one, row = binary.AppendUvarint([]byte{8}, uint64(id)), decode.Message{"1": num(id), "2": s}
		case "strings in protobuf":
			one, row = fmt.Appendf(nil, "\n\n%d", id), decode.Message{"1": fmt.Sprint(id), "2": s}
		}
		if _, ok := row.(decode.Message); ok {
			one = append(binary.AppendUvarint(append(one, 0x12), uint64(size)), s...)
			data = append(binary.AppendUvarint(data, uint64(len(one))), one...)
		} else {
			data = append(append(data, one...), '\n')
		}
		rows = append(rows, row)
	}
	return data, rows
}

func TestLayersNest(t *testing.T) {
	for _, n := range []int{1, 100} {
		data, want := batch("json", n, 3)
		for a, inner := range layers {
			for b, outer := range layers {
				packed := outer(inner(data))
				synctest.Test(t, func(t *testing.T) { wantRows(t, fmt.Sprint(n, " in ", a, " in ", b), "", packed, want) })
			}
		}
	}
}

// Formats without magic bytes begin with a size, so each size looks different.
func TestRowsAreAlikeInAllBatches(t *testing.T) {
	for _, kind := range kinds {
		data, want := batch(kind, 1000, 5)
		wantRows(t, kind, "", data, want)
		for size := range 150 {
			for _, n := range []int{1, 2, 5} {
				data, want := batch(kind, n, size)
				label := fmt.Sprintf("%s, %d of size %d ", kind, n, size)
				wantRows(t, label, "", data, want)
				for _, layer := range []string{"snappy", "base64"} {
					wantRows(t, label+layer, "", layers[layer](data), want)
				}
			}
		}
	}
}

func TestMembersAndDamage(t *testing.T) {
	data, want := batch("json", 30, 3)
	for _, name := range []string{"gzip", "zlib", "lz4", "framed", "zstd", "xerial"} {
		packed := layers[name](data)
		wantRows(t, name, "", slices.Concat(packed, packed), slices.Concat(want, want))
		for size := 4; size < len(packed); size++ {
			if name == "zlib" && size <= 32 || name == "xerial" && (size < 8 || size == 16) || name == "framed" && size == 10 {
				continue // too short to be recognized, or a whole stream without blocks
			}
			if rows, err := decoder.Rows("", packed[:size]); err == nil {
				t.Errorf("%s, %d of %d bytes: %d rows and no error", name, size, len(packed), len(rows))
			}
		}
	}
}

func TestLimits(t *testing.T) {
	data, _ := batch("json", 100, 3)
	for name, layer := range layers {
		size := int64(len(data))
		if _, err := (decode.Decoder{MaxSize: size, MaxDepth: 1}).Rows("", layer(data)); err != nil {
			t.Errorf("%s at the limits: %v", name, err)
		}
		if _, err := (decode.Decoder{MaxSize: size - 1}).Rows("", layer(data)); !errors.Is(err, decode.ErrLimit) {
			t.Errorf("%s over the size: %v", name, err)
		}
		_, err := decode.Decoder{MaxDepth: 2}.Inner(layer(layer(layer(data))))
		if !strings.HasSuffix(fmt.Sprint(err), "over the budget for layers (2)") {
			t.Errorf("%s over the depth: %v", name, err)
		}
	}
}

func BenchmarkSmall(b *testing.B) {
	data, _ := batch("json", 1, 8)
	forms := map[string][]byte{"json": data, "word": []byte("order-4700000001")}
	for name, layer := range layers {
		forms[name] = layer(data)
	}
	for name, form := range forms {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				decoder.Inner(form)
			}
		})
	}
}
