package disk

import (
	"path/filepath"
	"testing"
)

func TestShared(t *testing.T) {
	for _, c := range []struct{ own, other, want string }{
		{"/tmp/batch.json", "/tmp/batch.json", "/tmp/batch.json"},
		{"/tmp/tmpa81x", "/tmp/tmpk20c", ""},
		{"/app/my spool/17", "/app/my spool/18", "./my spool/17"},
		{"/app/a/17", "/app/b/17", ""},
		{"/app/state/17", "/app/state/17", ""},
		{"/app/app.log", "/app/app.log", ""},
		{"/app/__pycache__/a.pyc.1", "/app/__pycache__/a.pyc.2", ""},
		{"/dev/null", "/dev/null", ""},
	} {
		file := filepath.Join(t.TempDir(), "created")
		own := Journal{file, "own"}
		own.Writer()(c.own)
		own.Writer()(c.own) // after a restart
		Journal{file, "other"}.Writer()(c.other)
		if got := NewWatch([]string{"/app"}, []string{"/app/state"}).Shared(own); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
