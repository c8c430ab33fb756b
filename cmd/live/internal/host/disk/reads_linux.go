package disk

import (
	"encoding/binary"

	"golang.org/x/sys/unix"
)

// reads says which of some files a process has read: see inotify(7). Nil follows no file.
type reads struct {
	fd    int
	files map[int32]string // by watch descriptor
}

// followReads returns nil if there are no files, or if the system allows no more watches.
func followReads(files []string) *reads {
	if len(files) == 0 {
		return nil
	}
	fd, err := unix.InotifyInit1(unix.IN_NONBLOCK | unix.IN_CLOEXEC)
	if err != nil {
		return nil
	}
	r := &reads{fd, make(map[int32]string)}
	for _, path := range files {
		if wd, err := unix.InotifyAddWatch(fd, path, unix.IN_ACCESS|unix.IN_ONESHOT); err == nil { // it may be gone
			r.files[int32(wd)] = path
		}
	}
	return r
}

// take returns the files that were read since its last call.
func (r *reads) take() (files []string) {
	event := make([]byte, unix.SizeofInotifyEvent) // those of a file have no name
	for r != nil {
		if n, _ := unix.Read(r.fd, event); n != len(event) {
			break
		}
		if wd, mask := binary.NativeEndian.Uint32(event), binary.NativeEndian.Uint32(event[4:]); mask&unix.IN_ACCESS != 0 {
			files = append(files, r.files[int32(wd)])
		}
	}
	return files
}

func (r *reads) close() {
	if r != nil {
		_ = unix.Close(r.fd) // nothing was written
	}
}
