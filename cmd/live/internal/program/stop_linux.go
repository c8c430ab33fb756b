package program

import "golang.org/x/sys/unix"

// adoptOrphans makes this process the parent of each descendant whose parent ends.
func adoptOrphans() {
	_ = unix.Prctl(unix.PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) // if it fails, they are killed when the program has ended
}
