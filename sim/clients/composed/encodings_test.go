package composed

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"io"
	"strconv"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/snappy"
	"github.com/klauspost/compress/zstd"
	"github.com/parquet-go/parquet-go"
	"github.com/pierrec/lz4/v4"
	"github.com/twmb/avro"
	"github.com/twmb/avro/ocf"
	"google.golang.org/protobuf/encoding/protowire"
)

// asInput is a further format, for one order: the record as it came.
const asInput = "as the input"

// formats turn rows into bytes.
var formats = map[string]func([]row) []byte{
	"JSON lines": func(rows []row) (b []byte) {
		for _, r := range rows {
			b = append(append(b, must(json.Marshal(r))...), '\n')
		}
		return b
	},
	"JSON array": func(rows []row) []byte { return must(json.MarshalIndent(rows, "", " ")) },
	"JSON document": func(rows []row) []byte {
		return must(json.Marshal(map[string]any{"count": len(rows), "rows": rows}))
	},
	"CSV": func(rows []row) []byte {
		lines := [][]string{{"id", "entry", "customer", "cents", "extra"}}
		for _, r := range rows {
			lines = append(lines, []string{r.ID, r.Entry, r.Customer, fmt.Sprint(r.Cents), r.Extra})
		}
		var b bytes.Buffer
		check(csv.NewWriter(&b).WriteAll(lines))
		return b.Bytes()
	},
	"Protobuf": protobuf(func(id string) []byte { return protoText(nil, 1, id) }),
	"Protobuf with int64": protobuf(func(id string) []byte {
		return protoNumber(nil, 1, must(strconv.ParseInt(id, 10, 64)))
	}),
	"Parquet": func(rows []row) []byte {
		var b bytes.Buffer
		check(parquet.Write(&b, rows, parquet.Compression(&parquet.Snappy), parquet.PageBufferSize(4<<10)))
		return b.Bytes()
	},
	"Avro": func(rows []row) []byte {
		var b bytes.Buffer
		file := must(ocf.NewWriter(&b, must(avro.Parse(avroSchema)), ocf.WithCodec(ocf.SnappyCodec())))
		for _, r := range rows {
			check(file.Encode(r))
		}
		check(file.Close())
		return b.Bytes()
	},
}

const avroSchema = `{"type": "record", "name": "Row", "fields": [
	{"name": "id", "type": "string"}, {"name": "entry", "type": "string"}, {"name": "customer", "type": "string"},
	{"name": "cents", "type": "long"}, {"name": "extra", "type": "string"}]}`

// protobuf returns the format of a message whose field 1 repeats the rows.
func protobuf(id func(string) []byte) func([]row) []byte {
	return func(rows []row) (b []byte) {
		for _, r := range rows {
			m := protoNumber(id(r.ID), 6, r.Cents) // this tag is the digit 0, next to the ID
			m = protoText(protoText(protoText(m, 7, r.Entry), 8, r.Customer), 9, r.Extra)
			b = protoText(b, 1, string(m))
		}
		return b
	}
}

func protoText(b []byte, field protowire.Number, s string) []byte {
	if s == "" {
		return b
	}
	return protowire.AppendString(protowire.AppendTag(b, field, protowire.BytesType), s)
}

func protoNumber(b []byte, field protowire.Number, n int64) []byte {
	return protowire.AppendVarint(protowire.AppendTag(b, field, protowire.VarintType), uint64(n))
}

// wrappers turn bytes into other bytes. They use small buffers, because runs collect no garbage.
var wrappers = map[string]func([]byte) []byte{
	"gzip": stream(func(w io.Writer) io.WriteCloser { return must(gzip.NewWriterLevel(w, gzip.StatelessCompression)) }),
	"zstd": stream(func(w io.Writer) io.WriteCloser {
		return must(zstd.NewWriter(w, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithWindowSize(4<<10),
			zstd.WithEncoderConcurrency(1), zstd.WithLowerEncoderMem(true)))
	}),
	"lz4": stream(func(w io.Writer) io.WriteCloser {
		packer := lz4.NewWriter(w)
		check(packer.Apply(lz4.BlockSizeOption(lz4.Block64Kb)))
		return packer
	}),
	"snappy stream": stream(func(w io.Writer) io.WriteCloser { return snappy.NewBufferedWriter(w) }),
	"snappy block":  func(b []byte) []byte { return snappy.Encode(nil, b) },
	"base64 in JSON": func(b []byte) []byte {
		return must(json.Marshal(map[string]any{"type": "billed", "data": b}))
	},
}

func stream(open func(io.Writer) io.WriteCloser) func([]byte) []byte {
	return func(plain []byte) []byte {
		var b bytes.Buffer
		w := open(&b)
		must(w.Write(plain))
		check(w.Close())
		return b.Bytes()
	}
}
