package decode_test

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/google/go-cmp/cmp"
	"github.com/parquet-go/parquet-go/encoding/thrift"
	"github.com/parquet-go/parquet-go/format"

	"github.com/hopcheck/hopcheck/sim/decode"
	_ "github.com/hopcheck/hopcheck/sim/decode/avro"
	_ "github.com/hopcheck/hopcheck/sim/decode/parquet"
)

// files are written by testdata/write.py, with several pages, row groups and blocks.
var files = []string{"v1.parquet", "v2.parquet", "blocks.avro"}

func file(t testing.TB, name string) []byte {
	data, err := os.ReadFile("testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func TestFilesOfOtherWriters(t *testing.T) {
	var want []any
	for i := range 120 {
		row := obj{
			"id": num(4700000000 + i), "price": num(float64(i-5) / 4), "note": nil,
			"items": []any{obj{"sku": num(0)}, obj{"sku": num(1)}}[:i%3], "tags": obj{"a": num(float64(i) / 2)},
			"ref": fmt.Sprintf("00000000-0000-0000-0000-%012x", i), "paid": i%19 > 1,
		}
		if i%3 > 0 {
			row["note"] = fmt.Sprint("n", i%7)
		}
		want = append(want, row)
	}
	for _, name := range files {
		data := file(t, name)
		for _, form := range [][]byte{data, layers["base64"](layers["gzip"](data))} {
			synctest.Test(t, func(t *testing.T) { wantRows(t, name, "", form, want) })
		}
		if _, err := (decode.Decoder{MaxSize: 1500}).Rows("", data); !errors.Is(err, decode.ErrLimit) {
			t.Errorf("%s over the limit: %v", name, err)
		}
		for _, size := range []int{5, 100, len(data) / 2, len(data) - 1} {
			if rows, err := decoder.Rows("", data[:size]); err == nil {
				t.Errorf("%d bytes of %s give %d rows and no error", size, name, len(rows))
			}
		}
	}
}

func TestParquetReadsOnlyNeededColumns(t *testing.T) {
	var last any
	q := decode.Query{Fields: []string{"id", "tags.a", "absent"}}
	err := decoder.Scan("", file(t, "v1.parquet"), q, func(row any) error { last = row; return nil })
	if diff := cmp.Diff(obj{"id": num(4700000119), "tags": obj{"a": num(59.5)}}, last); diff != "" || err != nil {
		t.Error(err, diff)
	}
}

func TestParquetRowCount(t *testing.T) {
	for want, add := range map[string]struct{ file, group int64 }{
		"says 121 rows": {1, 0}, "fewer rows": {1, 1}, "more rows": {-1, -1},
	} {
		data := file(t, "v1.parquet")
		end := len(data) - 8
		start := end - int(binary.LittleEndian.Uint32(data[end:]))
		var footer format.FileMetaData
		if err := thrift.Unmarshal(new(thrift.CompactProtocol), data[start:end], &footer); err != nil {
			t.Fatal(err)
		}
		footer.NumRows += add.file
		footer.RowGroups[0].NumRows += add.group
		changed, err := thrift.Marshal(new(thrift.CompactProtocol), &footer)
		if err != nil {
			t.Fatal(err)
		}
		data = binary.LittleEndian.AppendUint32(append(data[:start], changed...), uint32(len(changed)))
		if _, err := decoder.Rows("", append(data, "PAR1"...)); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestParquetChecksum(t *testing.T) {
	data := file(t, "v2.parquet")
	data[bytes.Index(data, []byte("\x01\x00\x00\x00a"))+4] = 'b'
	if _, err := decoder.Rows("", data); !strings.Contains(fmt.Sprint(err), "checksum") {
		t.Errorf("got %v", err)
	}
}
