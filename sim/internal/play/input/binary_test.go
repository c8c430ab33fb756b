package input

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestBinary(t *testing.T) {
	const want, kcat = "\x00\xff4700000001\\u00ff\xb0\n", `{"topic":"o","partition":0,"offset":0,"payload":`
	for _, c := range []struct{ name, text, fails string }{
		{"a.bin", "\x00\xff{id}\\u00ff\xb0\n", ""},
		{"escaped.jsonl", kcat + `"\u0000\u00ff{id}\\u00ff\u00B0\n"}`, ""},
		{"raw.jsonl", kcat + "\"\\u0000\xff{id}\\\\u00ff\xb0\\n\"}", ""},
		{"a.dat", "\x00\xff{id}", "ends in .bin"},
		{"unmarked.bin", "\x00\xff", "has no {id}"},
		{"empty.bin", "", "is empty"},
	} {
		path := filepath.Join(t.TempDir(), c.name)
		if err := os.WriteFile(path, []byte(c.text), 0o600); err != nil {
			t.Fatal(err)
		}
		switch s, err := Load([]Samples{{File: path}}, Options{Topic: "o"}); {
		case err != nil || c.fails != "":
			if err == nil || c.fails == "" || !strings.Contains(err.Error(), c.fails) {
				t.Errorf("%s: %v, want %q", c.name, err, c.fails)
			}
		case string(s.Record("4700000001", 0).Value) != want:
			t.Errorf("%s: %q", c.name, s.Record("4700000001", 0).Value)
		}
	}
}
