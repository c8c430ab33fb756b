package proxy

import (
	"cmp"
	"context"
	"errors"
	"net"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/login"
	"github.com/hopcheck/hopcheck/sim/rows"
	"github.com/hopcheck/hopcheck/sim/serve"
	"github.com/hopcheck/hopcheck/sim/tap"
)

// Protocol is the name of the protocol, and of the server in calls.
const Protocol = "MongoDB"

// Run is what a proxy knows of its run.
type Run struct {
	// At is the address at which the program reaches the proxy.
	At string
	// Prefix begins the names of the run's databases. Database returns such a name, and sees to its first documents.
	Prefix   string
	Database func(name string) (string, error)
	// Writes is the path of the file for [Write] lines.
	Writes string
	// Sessions is the path of a socket. It gets the 16 bytes of each session with transactions, until this process ends.
	Sessions string
}

// Serve serves one connection of a program, until it ends. A lost call or response ends it too.
func Serve(link serve.Link, run Run) {
	server, err := link.Dial()
	if err != nil {
		return
	}
	defer server.Close()
	c := &conn{Run: run, link: link, server: server, reader: *cmp.Or(link.Rows, new(rows.Reader)), databases: map[string]string{}}
	for err == nil {
		err = c.next()
	}
}

// conn is a connection of a program.
type conn struct {
	Run
	link   serve.Link
	server net.Conn
	reader rows.Reader

	greeted   bool
	logins    login.Server
	databases map[string]string // the results of Database
}

// next passes one command. An error ends the connection.
func (c *conn) next() error {
	m, err := readMessage(c.link.Program)
	if err != nil {
		return err
	}
	cmd := c.name(m.body)
	var response bson.D
	err = c.link.Call(context.Background(), tap.Call{
		Event: c.event(cmd), Server: Protocol, Quick: true,
		Apply: func(_ context.Context, e *model.Event) (err error) {
			began := time.Now()
			if response, err = c.run(cmd); err != nil {
				return err
			}
			cmd.describe(e, response)
			e.LSN, err = c.note(cmd, response, began)
			return err
		},
	})
	if refused, ok := errors.AsType[*tap.Refused](err); ok {
		response, err = c.refuse(cmd, response, refused)
	}
	if err != nil || m.unanswered {
		return err
	}
	return writeMessage(c.link.Program, response, m)
}

// run returns the response to a command without a fault.
func (c *conn) run(cmd command) (bson.D, error) {
	switch cmd.name {
	case "hello", "ismaster":
		return c.hello(cmd.body)
	case "saslstart", "saslcontinue", "authenticate", "logout":
		return c.login(cmd.body), nil
	}
	body, err := c.inRun(cmd)
	if err != nil {
		return failure{73, "InvalidNamespace", err.Error()}.response(), nil
	}
	if has(body, "writeConcern") { // our replica set has one member, and the test needs the result of a write with w: 0
		body = with(body, "writeConcern", Document("w", "majority"))
	}
	response, err := c.ask(body)
	return c.forProgram(response), err
}

func (c *conn) ask(body bson.D) (bson.D, error) {
	if err := writeMessage(c.server, body, message{}); err != nil {
		return nil, err
	}
	m, err := readMessage(c.server)
	return m.body, err
}
