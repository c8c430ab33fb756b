package program

import (
	"errors"
	"os"
	"syscall"
)

// terminate sends SIGTERM to the program and to what it has started, because a start script may not pass it on. They
// are in the process group that this process leads. This process has got the signal already.
func terminate() error {
	adoptOrphans()
	return syscall.Kill(-os.Getpid(), syscall.SIGTERM)
}

// awaitOrphans waits for the processes that outlive their start script. They need the tap to finish their work.
func awaitOrphans() {
	for {
		if _, err := syscall.Wait4(-os.Getpid(), nil, 0, nil); err != nil && !errors.Is(err, syscall.EINTR) {
			return
		}
	}
}
