package program

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"regexp"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/tap"
)

// database finds the address of a database on this machine in a URL: "postgres://user@localhost:5432/bills".
var database = regexp.MustCompile(
	`((?:postgres|postgresql|mysql|mariadb|sqlserver|mongodb|redis|amqp)://(?:[^/@]*@)?)(localhost|127\.0\.0\.1):(\d+)`)

// relay listens for connections to the database that a variable names, and leads them through the tap. So the
// program can be killed between two statements. It returns the variable's value with our port.
func relay(env sim.Env, value string) (string, error) {
	found := database.FindStringSubmatchIndex(value)
	if found == nil {
		return value, nil
	}
	l, err := net.Listen("tcp", anyPort)
	if err != nil {
		return "", err
	}
	port := found[6:8]
	address := net.JoinHostPort("127.0.0.1", value[port[0]:port[1]])
	go accept(l, func(program net.Conn) { lead(program, address, env.Call) })
	return fmt.Sprint(value[:port[0]], l.Addr().(*net.TCPAddr).Port, value[port[1]:]), nil
}

// lead forwards a connection to the database at an address. Whatever the program sends is a call.
func lead(program net.Conn, address string, call func(context.Context, tap.Call) error) {
	server, err := net.Dial("tcp", address)
	if err != nil {
		return // the program sees that
	}
	defer server.Close()
	go func() {
		defer program.Close()
		_, _ = io.Copy(program, server)
	}()
	part := make([]byte, 64<<10)
	for {
		n, err := program.Read(part)
		if err != nil {
			return
		}
		if err := call(context.Background(), tap.Call{
			Event: model.Event{Op: Sends, Key: address}, Server: address,
			Apply: func(context.Context, *model.Event) error { _, err := server.Write(part[:n]); return err },
		}); err != nil {
			fmt.Fprintf(os.Stderr, "live: the connection to %s ends: %v\n", address, err)
			return
		}
	}
}

// Sends names a call that sends something to a database, such as a statement.
const Sends = "send"
