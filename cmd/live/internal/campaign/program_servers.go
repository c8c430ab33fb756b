package campaign

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"os"

	programs "github.com/hopcheck/hopcheck/cmd/live/internal/program"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/rows"
)

// Server starts a server of the program for one run, such as a database. setup says that the run has no input.
// Several runs call it at once.
type Server func(ctx context.Context, runID string, setup bool) (Served, error)

// Served is a [Server] during one run. Its functions may be nil.
type Served struct {
	Fronts []programs.Front
	// Env are variables with which commands such as --sink reach the server at the path Socket, instead of by a front.
	Env    []string
	Socket string
	// Holds returns what the server holds, after all processes have ended.
	Holds func(context.Context, *rows.Reader) ([]model.Event, error)
	Close func()
}

// ServeHTTP serves a handler behind a front, whose Server it sets.
func ServeHTTP(h http.Handler, f programs.Front) (Served, error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return Served{}, err
	}
	server := &http.Server{Handler: h}
	go func() { _ = server.Serve(l) }() // until it is closed
	f.Server = l.Addr().String()
	return Served{Fronts: []programs.Front{f}, Close: func() { _ = server.Close() }}, nil
}

// served are all servers of a run.
type served []Served

func openServers(ctx context.Context, servers []Server, runID string, setup bool) (all served, err error) {
	for _, open := range servers {
		s, err := open(ctx, runID, setup)
		if err != nil {
			all.close()
			return nil, err
		}
		all = append(all, s)
	}
	return all, nil
}

func (all served) fronts() (fronts []programs.Front) {
	for _, s := range all {
		fronts = append(fronts, s.Fronts...)
	}
	return fronts
}

func (all served) direct() (variables, sockets []string) {
	for _, s := range all {
		variables, sockets = append(variables, s.Env...), append(sockets, s.Socket)
	}
	return variables, sockets
}

func (all served) holds(ctx context.Context, reader *rows.Reader) (events []model.Event, err error) {
	for _, s := range all {
		if s.Holds == nil {
			continue
		}
		found, err := s.Holds(ctx, reader)
		if err != nil {
			return nil, err
		}
		for _, e := range found {
			e.Kind = model.Observe
			events = append(events, e)
		}
	}
	return events, nil
}

func (all served) close() {
	for _, s := range all {
		if s.Close != nil {
			s.Close()
		}
	}
}

// frontsOf returns the fronts for a run, with the usual ports that the switchboard has.
func (t *Program) frontsOf(all served) []programs.Front {
	fronts := all.fronts()
	for i, f := range fronts {
		if f.Usual == "" || !t.Start.isolated() && t.Start.board.Listen(f.Usual) {
			continue
		}
		if fronts[i].Usual = ""; t.first == nil && !t.Start.isolated() {
			fmt.Fprintf(os.Stderr, "live: something else listens at localhost:%s. If the program ignores its variables "+
				"and connects there, it uses that server\n", f.Usual)
		}
	}
	return fronts
}

// untraced reports whether the switchboard cannot tell which process makes a connection.
func (t *Program) untraced() bool { return t.Start.board.Untraced() != "" }

// toldApart returns an error if the replicas of a program would share one tap.
func (t *Program) toldApart() error {
	if !t.untraced() || t.Hop.Replicas == 1 {
		return nil
	}
	return fmt.Errorf("the program connects to localhost:%s, whatever its environment says, and the system does not say from "+
		"which process: with --replicas, it must take that address from a variable, such as KAFKA_BOOTSTRAP_SERVERS", t.Start.board.Untraced())
}
