//go:build linux || darwin

package scratch

import (
	"os"
	"syscall"
)

// lock locks a file until it is closed. It returns false if the file is locked already, or cannot be locked.
func lock(f *os.File) bool { return syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) == nil }
