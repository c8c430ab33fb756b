package program

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// FindFastClock returns the path of libfaketime, for [Command].FastClock.
func FindFastClock() (string, error) {
	for _, folder := range []string{"/usr/local/lib", "/usr/lib/*-linux-*", "/usr/lib64", "/usr/lib"} {
		if found, _ := filepath.Glob(folder + "/faketime/libfaketimeMT.so.1"); len(found) > 0 {
			return found[0], nil
		}
	}
	return "", errors.New("libfaketime is not installed. On Debian or Ubuntu: apt-get install libfaketime")
}

// ClockSpeed is how many times as fast the faster clock is.
const ClockSpeed = 10

// clock returns the variables that speed up the clocks and timers of a program.
func (c Command) clock() []string {
	if c.FastClock == "" {
		return nil
	}
	// FAKETIME_FORCE_MONOTONIC_FIX is left to libfaketime, which sets it by the version of glibc. With a wrong value, each
	// timed wait of a JVM takes nine times as long as the process has lived.
	return []string{
		"LD_PRELOAD=" + strings.TrimSpace(c.FastClock+" "+os.Getenv("LD_PRELOAD")), fmt.Sprint("FAKETIME=+0 x", ClockSpeed),
		"FAKETIME_DONT_FAKE_MONOTONIC=0", "FAKETIME_DISABLE_SHM=1",
	}
}

// sharedMemory returns the files that libfaketime makes for a process. They stay if it is killed, and before version
// 0.9.11 FAKETIME_DISABLE_SHM does not prevent them.
func sharedMemory(pid int) []string {
	return []string{fmt.Sprint("/dev/shm/faketime_shm_", pid), fmt.Sprint("/dev/shm/sem.faketime_sem_", pid)}
}

// clockNotes is a folder with an empty file for each process that got the faster clock, named by its ID.
func (c Command) clockNotes() string { return c.State + ".clocks" }

// noteClock notes a process for [Command.RemoveClocks].
func (c Command) noteClock(pid int) {
	if c.FastClock != "" && os.MkdirAll(c.clockNotes(), 0o700) == nil {
		// Without the note, two small files may stay. That is no reason to end the program.
		_ = os.WriteFile(filepath.Join(c.clockNotes(), strconv.Itoa(pid)), nil, 0o600)
	}
}

// RemoveClocks removes what the faster clocks of a run have left in shared memory. Its processes must have ended.
func (c Command) RemoveClocks() {
	notes, _ := os.ReadDir(c.clockNotes()) // the folder is missing if no process has started
	for _, note := range notes {
		if pid, err := strconv.Atoi(note.Name()); err == nil {
			for _, file := range sharedMemory(pid) {
				_ = os.Remove(file) // it is missing if the process ended normally
			}
		}
	}
	_ = os.RemoveAll(c.clockNotes())
}
