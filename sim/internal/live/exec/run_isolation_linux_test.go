package exec

import (
	"net"
	"net/netip"
	"os"
	osexec "os/exec"
	"testing"

	"github.com/hopcheck/hopcheck/sim/internal/live/host/netpolicy"
)

func TestOnlyServersOfStrangersAreOutside(t *testing.T) {
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	address := netpolicy.At(netip.MustParseAddrPort(listener.Addr().String()))
	if !isFreePortOfTest(address) {
		t.Error("a server of the test is outside")
	}

	// An orphan is no descendant of this process. It ends when the pipe is closed.
	socket, err := listener.File()
	if err != nil {
		t.Fatal(err)
	}
	waits, ends, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer waits.Close()
	defer ends.Close()
	orphan := osexec.Command("sh", "-c", "cat <&4 &")
	orphan.ExtraFiles = []*os.File{socket, waits}
	if err := orphan.Run(); err != nil {
		t.Fatal(err)
	}
	socket.Close()
	listener.Close()
	if isFreePortOfTest(address) {
		t.Error("the server of a stranger is one of the test")
	}
}
