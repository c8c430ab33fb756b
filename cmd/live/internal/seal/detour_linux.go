package seal

import (
	"encoding/binary"
	"fmt"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"regexp"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"github.com/hopcheck/hopcheck/cmd/live/internal/sockets"
)

// detours is the last way to lead a connection here: it changes the address in the memory of the program. That is for a
// socket that we cannot borrow, and cannot replace either, because it is in an epoll set. Netty's sockets are.
//
// The program may keep the changed address and use it again. So each destination has one listener, which stays open.
type detours struct {
	mu        sync.Mutex
	listeners map[netip.AddrPort]*net.TCPListener
}

// polled reports whether the socket is in an epoll set of its process.
func (s theirs) polled() bool {
	member := regexp.MustCompile(fmt.Sprintf(`(?m)^tfd: +%d `, s.fd))
	files, _ := filepath.Glob(fmt.Sprint("/proc/", s.thread, "/fd/*"))
	for _, path := range files {
		if link, _ := os.Readlink(path); link == "anon_inode:[eventpoll]" {
			if info, _ := os.ReadFile(fmt.Sprint("/proc/", s.thread, "/fdinfo/", filepath.Base(path))); member.Match(info) {
				return true
			}
		}
	}
	return false
}

// meant returns the destination for which an address stands.
func (d *detours) meant(to netip.AddrPort) netip.AddrPort {
	d.mu.Lock()
	defer d.mu.Unlock()
	for destination, l := range d.listeners {
		if l.Addr().String() == to.String() {
			return destination
		}
	}
	return to
}

// lead changes the address of a call, which the system must then carry out. accept returns our end, or nil.
func (d *detours) lead(n notification, s theirs, in Network, to netip.AddrPort) (accept func() net.Conn, err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	host, l := loopback(to.Addr().Is6()), d.listeners[to]
	if l == nil {
		made, err := in.Listen(netip.AddrPortFrom(host, 0).String())
		if err != nil {
			return nil, err
		}
		l = made.(*net.TCPListener)
		d.listeners[to] = l
	}
	// These bytes follow the family in sockaddr_in and sockaddr_in6.
	changed := binary.BigEndian.AppendUint16(nil, uint16(l.Addr().(*net.TCPAddr).Port))
	if long := host.As16(); s.family == unix.AF_INET6 {
		changed = append(append(changed, 0, 0, 0, 0), long[:]...)
	} else {
		changed = append(changed, host.AsSlice()...)
	}
	_, err = unix.ProcessVMWritev(s.thread, iovec(changed), []unix.RemoteIovec{{Base: uintptr(n.args[1]) + 2, Len: len(changed)}}, 0)
	return func() net.Conn {
		for _ = l.SetDeadline(time.Now().Add(acceptIn)); ; {
			conn, err := l.Accept()
			if err != nil || in != "" || sockets.SameUser(conn) {
				return conn
			}
			_ = conn.Close()
		}
	}, err
}

func (d *detours) close() {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, l := range d.listeners {
		_ = l.Close()
	}
}
