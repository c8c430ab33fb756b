package switchboard

import (
	"errors"
	"net"
	"os"
	"syscall"
)

// Join returns a listener for the connections that this process and its descendants make to a port of a [Board]. dir is
// the Dir of that board.
func Join(dir, port string) (net.Listener, error) {
	path := address(dir, port, os.Getpid())
	_ = os.Remove(path) // a dead process may have had this ID
	l, err := net.ListenUnix("unix", &net.UnixAddr{Name: path, Net: "unix"})
	if err != nil {
		return nil, err
	}
	return extension{l}, nil
}

// extension accepts the connections that a board hands over.
type extension struct{ *net.UnixListener }

func (e extension) Accept() (net.Conn, error) {
	for {
		board, err := e.AcceptUnix()
		if err != nil {
			return nil, err
		}
		conn, err := receive(board)
		if _ = board.Close(); err == nil {
			return conn, nil
		}
	}
}

// hand sends a socket to the process that listens at a path: see SCM_RIGHTS in unix(7).
func hand(conn *net.TCPConn, path string) error {
	to, err := net.DialUnix("unix", nil, &net.UnixAddr{Name: path, Net: "unix"})
	if err != nil {
		return err
	}
	defer to.Close()
	raw, err := conn.SyscallConn()
	if err != nil {
		return err
	}
	var sent error
	err = raw.Control(func(fd uintptr) { _, _, sent = to.WriteMsgUnix([]byte{0}, syscall.UnixRights(int(fd)), nil) })
	if err = errors.Join(err, sent); err == nil {
		_, _ = to.Read(make([]byte, 1)) // some systems close a socket that only a message refers to
	}
	return err
}

// receive is the other end of hand.
func receive(from *net.UnixConn) (net.Conn, error) {
	control := make([]byte, syscall.CmsgSpace(4))
	_, n, _, _, err := from.ReadMsgUnix(make([]byte, 1), control)
	if err != nil {
		return nil, err
	}
	messages, err := syscall.ParseSocketControlMessage(control[:n])
	if err != nil || len(messages) == 0 {
		return nil, errors.Join(err, errors.New("the message has no socket"))
	}
	fds, err := syscall.ParseUnixRights(&messages[0])
	if err != nil {
		return nil, err
	}
	file := os.NewFile(uintptr(fds[0]), "connection")
	defer file.Close()
	return net.FileConn(file)
}
