package program

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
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
	return []string{
		"LD_PRELOAD=" + strings.TrimSpace(c.FastClock+" "+os.Getenv("LD_PRELOAD")), fmt.Sprint("FAKETIME=+0 x", ClockSpeed),
		"FAKETIME_DONT_FAKE_MONOTONIC=0", "FAKETIME_FORCE_MONOTONIC_FIX=0",
		"FAKETIME_DISABLE_SHM=1", // a killed process would leave its shared memory behind
	}
}
