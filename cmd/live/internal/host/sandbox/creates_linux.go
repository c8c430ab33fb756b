package sandbox

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"

	"golang.org/x/sys/unix"
)

// opening is a system call that opens a file, and the index of the path in its arguments. The flags follow the path.
type opening struct{ call, path uint32 }

func opens() []opening {
	const open = 2 // musl uses it where it exists
	if runtime.GOARCH == "amd64" {
		return []opening{{unix.SYS_OPENAT, 1}, {open, 0}}
	}
	return []opening{{unix.SYS_OPENAT, 1}}
}

// created returns the absolute path in such a call, or "" if it cannot be read.
func created(n notification) string {
	dir, address := "cwd", n.args[0]
	if n.call == unix.SYS_OPENAT {
		if address = n.args[1]; int32(n.args[0]) != unix.AT_FDCWD {
			dir = fmt.Sprint("fd/", int32(n.args[0]))
		}
	}
	raw := make([]byte, unix.PathMax)
	if reading.copy(int(n.thread), address, raw) != nil {
		return ""
	}
	path := unix.ByteSliceToString(raw)
	if filepath.IsAbs(path) {
		return filepath.Clean(path)
	}
	base, err := os.Readlink(fmt.Sprint("/proc/", n.thread, "/", dir))
	if err != nil {
		return ""
	}
	return filepath.Join(base, path)
}
