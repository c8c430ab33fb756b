package cli

import (
	"bytes"
	"maps"
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/parquet-go/parquet-go"

	"github.com/hopcheck/hopcheck/cmd/simrun/exit"
)

func parquetOf[T any](t *testing.T, rows ...T) string {
	var b bytes.Buffer
	if err := parquet.Write(&b, rows, parquet.PageBufferSize(64)); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestAuditTile(t *testing.T) {
	newOrders(t, nil)
	type at struct {
		Partition int32 `parquet:"partition"`
		Offset    int64 `parquet:"offset"`
	}
	type count struct {
		N int32 `parquet:"n"`
	}
	type files = map[string]string // "": no such file
	const log, plan = "v1\n" + `{"path":"file:///lake/a.parquet","action":"add","modificationTime":5000}`, "checkpoint/offsets/0"
	right := files{
		"a.parquet": parquetOf(t, at{0, 5}, at{0, 6}), "_spark_metadata/0": log,
		plan: "v1\n{}\n" + `{"orders":{"0":7}}`, "checkpoint/commits/0": "v1\n{}",
		"checkpoint/sources/0/0": "\x00v1\n" + `{"orders":{"0":5}}`,
	}
	for _, test := range []struct {
		change files
		status int
		want   string
	}{
		{nil, 0, "read 0: 7 of 500"},
		{files{"b.parquet": right["a.parquet"]}, 0, "orphans: 1"},
		{files{"checkpoint/offsets/1": "v1\n{}\n" + `{"orders":{"0":9}}`}, 0, "planned up to batch 1"},
		{files{"a.parquet": parquetOf(t, append(make([]count, 2000), count{2})...)}, 0, "2001 rows, sum of n 2"},
		{files{"a.parquet": parquetOf(t, count{3})}, exit.Broken, "read 2 records, and column n counts 3"},
		{files{"a.parquet": parquetOf(t, at{0, 5})}, exit.Broken, "no row, such as orders/0@6"},
		{files{"a.parquet": parquetOf(t, at{0, 5}, at{0, 6}, at{0, 6})}, exit.Broken, "offset-once"},
		{files{"a.parquet": parquetOf(t, at{0, 5}, at{0, 6}, at{0, 7})}, exit.Broken, "no committed record"},
		{files{"a.parquet": ""}, exit.Broken, "files-there"},
		{files{"a.parquet": "PAR1"}, exit.Broken, "files-there"},
		{files{"_spark_metadata/0": log[:20]}, exit.Broken, "log-whole"},
		{files{"_spark_metadata/2": "v1"}, exit.Broken, "batch 1 is missing"},
		{files{"_spark_metadata/1": log}, exit.Broken, "twice"},
		{files{"_spark_metadata/1.compact": "v1"}, exit.Broken, "compact-safe"},
		{files{"checkpoint/commits/1": "v1\n{}"}, exit.Broken, "checkpoint-leads"},
		{files{"checkpoint/offsets/1": "v1\n{}\n" + `{"orders":{"0":6}}`}, exit.Broken, "ranges-touch"},
		{files{plan: "v1"}, exit.Broken, "is damaged"},
		{files{plan: strings.Replace(right[plan], "{}", `{"batchTimestampMs":9000}`, 1)}, exit.Broken, "older than its plan"},
		{files{plan: strings.Replace(right[plan], "7", "501", 1)}, exit.Broken, "ranges-there"},
		{files{"checkpoint/state/0": "x"}, exit.Undecided, "keeps state"},
		{files{"a.parquet": parquetOf(t, struct{ Other int }{2})}, exit.Undecided, "no column n"},
		{files{plan: ""}, exit.Misused, "no checkpoint"},
		{files{"_spark_metadata/0": "v2"}, exit.NotRun, "version v2"},
	} {
		all, folder, dir := maps.Clone(right), fstest.MapFS{}, t.TempDir()
		maps.Copy(all, test.change)
		for name, text := range all {
			if text != "" {
				folder[name] = &fstest.MapFile{Data: []byte(text)}
			}
		}
		if err := os.CopyFS(dir, folder); err != nil {
			t.Fatal(err)
		}
		out, stderr, status := runHere(t, "audit", "--tile", dir, "--topic", "orders", "--column", "n")
		if status != test.status || !strings.Contains(out+stderr, test.want) {
			t.Errorf("status %d, want %d and %q:\n%s%s", status, test.status, test.want, out, stderr)
		}
	}
	if out, _, status := runHere(t, "audit", "--tile", writtenBySpark); status != 0 || !strings.Contains(out, "12 files, 21 rows") {
		t.Errorf("the folder of Spark: status %d:\n%s", status, out)
	}
}
