package sealtest

import (
	"errors"
	"fmt"
	"os/exec"
	"runtime"
	"strings"
	"testing"
	"unsafe"

	"golang.org/x/sys/unix"
)

// Thread runs functions on one thread of its own. Sockets and processes that they make get its namespaces and limits.
type Thread chan func()

// NewThread returns a thread that ends with the test.
func NewThread(t testing.TB) Thread {
	thread := make(Thread)
	t.Cleanup(func() { close(thread) })
	var serve func()
	serve = func() {
		runtime.LockOSThread()              // never unlocked, so no other goroutine gets this thread
		if unix.Gettid() == unix.Getpid() { // /proc/self shows the first thread, so it must stay as it is
			defer runtime.UnlockOSThread()
			go serve()
			_ = thread.Do(func() error { return nil })
			return
		}
		for f := range thread {
			f()
		}
	}
	go serve()
	return thread
}

// Do calls f on the thread.
func (thread Thread) Do(f func() error) error {
	done := make(chan error)
	thread <- func() { done <- f() }
	return <-done
}

// The addresses of two machines. RFC 5737 reserves them for examples.
const Here, There = "203.0.113.1", "203.0.113.2"

// Machines returns two network namespaces that reach each other, and nothing else. It needs root and the command ip.
func Machines(t testing.TB) (here, there Thread) {
	t.Helper()
	here, there = NewThread(t), NewThread(t)
	var other int
	_, err := exec.LookPath("ip")
	for _, machine := range []Thread{here, there} {
		err = errors.Join(err, machine.Do(func() error { other = unix.Gettid(); return unix.Unshare(unix.CLONE_NEWNET) }))
	}
	if err != nil {
		Skip(t, fmt.Errorf("this needs root and iproute2: %w", err))
	}
	const up = "link set lo up\naddress add %s/24 dev wire\nlink set wire up\n"
	err = errors.Join(here.ip(fmt.Sprintf("link add wire type veth peer name wire netns %d\n"+up, other, Here)), there.ip(fmt.Sprintf(up, There)))
	if err != nil {
		Skip(t, err)
	}
	return here, there
}

func (thread Thread) ip(commands string) error {
	return thread.Do(func() error {
		cmd := exec.Command("ip", "-batch", "-")
		cmd.Stdin = strings.NewReader(commands)
		if out, err := cmd.CombinedOutput(); err != nil {
			return fmt.Errorf("ip: %w: %s", err, out)
		}
		return nil
	})
}

// LikeDocker forbids this thread and its children two things that Docker's default seccomp profile forbids: making a
// user namespace, and pidfd_getfd.
func LikeDocker() error {
	const load, equal, has, result = unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, unix.BPF_JMP | unix.BPF_JEQ, unix.BPF_JMP | unix.BPF_JSET, unix.BPF_RET
	code := []unix.SockFilter{
		{Code: load, K: 0}, // the number of the call
		{Code: equal, K: unix.SYS_PIDFD_GETFD, Jt: 3},
		{Code: equal, K: unix.SYS_CLONE, Jf: 3},
		{Code: load, K: 16}, // its flags
		{Code: has, K: unix.CLONE_NEWUSER, Jf: 1},
		{Code: result, K: unix.SECCOMP_RET_ERRNO | uint32(unix.EPERM)},
		{Code: result, K: unix.SECCOMP_RET_ALLOW},
	}
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		return err
	}
	program := &unix.SockFprog{Len: uint16(len(code)), Filter: &code[0]}
	if _, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, 0, uintptr(unsafe.Pointer(program))); errno != 0 {
		return errno
	}
	return nil
}
