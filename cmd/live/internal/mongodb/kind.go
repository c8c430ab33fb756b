package mongodb

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/hopcheck/hopcheck/cmd/live/internal/mongodb/proxy"
	"github.com/hopcheck/hopcheck/cmd/live/internal/program"
	"github.com/hopcheck/hopcheck/cmd/live/internal/servers"
	"github.com/hopcheck/hopcheck/cmd/live/internal/sockets"
	"github.com/hopcheck/hopcheck/cmd/simrun/exit"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/rows"
	"github.com/hopcheck/hopcheck/sim/rule"
	"github.com/hopcheck/hopcheck/sim/serve"
)

func init() {
	servers.Register(servers.Kind{
		Protocol: proxy.Protocol, Files: "a file of mongoexport, a folder of mongodump", Open: open,
		Usage: "give each run a MongoDB with these first `documents`: a file COLLECTION.json, a folder of them or of mongodump, " +
			`or "empty". Can be repeated`,
		Proxy: program.Proxy{Serve: serveFront, Redirect: variables, Private: true},
	})
}

// The files of a run are in the folder of the server. Their names are its prefix and one of these.
const namesSocket, sessionsSocket, writesFile = "n", "s", "writes"

// serveFront serves a front whose Server is the path of these files, up to the prefix.
func serveFront(f program.Front, link serve.Link) {
	folder, prefix := filepath.Split(f.Server)
	link.Dial = func() (net.Conn, error) { return net.Dial("unix", folder+socket) }
	proxy.Serve(link.Decrypted(), proxy.Run{
		At: f.At, Prefix: prefix, Database: servers.AskNames(f.Server + namesSocket),
		Writes: f.Server + writesFile, Sessions: f.Server + sessionsSocket,
	})
}

// campaign has what each run begins with.
type campaign struct {
	server
	port  string
	files state // for each database that the program has not set up

	mu      sync.Mutex
	setUp   map[string]state  // by database
	written map[string]string // the first database of each collection that a run has written
}

func open(ctx context.Context, w servers.Wanted) (opened servers.Opened, err error) {
	c := &campaign{port: w.Port, setUp: map[string]state{}, written: map[string]string{}}
	if c.files, err = readFiles(w.Paths); err != nil {
		return opened, exit.Wrong("%w", err)
	}
	if err = c.start(ctx); err == nil {
		err = c.files.restore(ctx, c.Database(marks+"_trial"))
	}
	return servers.Opened{Serve: c.serve, Close: c.stop}, err
}

// run has the databases of one run.
type run struct {
	of     *campaign
	prefix string
	began  bson.Timestamp

	mu        sync.Mutex
	databases map[string]database // by the names that the program knows
}

// database is one of a run. Up to the time restored, the test has written its first state.
type database struct {
	first    state
	restored bson.Timestamp
}

// serve is a [servers.Server].
func (c *campaign) serve(ctx context.Context, about servers.Run) (s servers.Served, err error) {
	r := &run{of: c, prefix: rand.Text()[:10] + "_", databases: map[string]database{}}
	if r.began, err = c.now(ctx); err != nil {
		return s, err
	}
	names, err := servers.Names(func(name string) (string, error) { return r.prefix + name, r.use(ctx, name) }).Serve(r.file(namesSocket))
	if err != nil {
		return s, err
	}
	sessions, err := net.Listen("unix", r.file(sessionsSocket))
	if err != nil {
		return s, errors.Join(err, names.Close())
	}
	go sockets.Accept(sessions, c.endSessions)
	return servers.Served{
		Fronts: []program.Front{{Protocol: proxy.Protocol, Name: "mongodb:27017", Server: r.file(""), Usual: c.port}},
		Holds: func(ctx context.Context, reader *rows.Reader) ([]model.Event, error) {
			if about.Setup {
				return nil, r.adopt(ctx)
			}
			return r.written(ctx, reader)
		},
		Tables: r.forRules,
		Close: func() {
			_, _ = names.Close(), sessions.Close()
			go r.drop(ctx)
		},
	}, nil
}

func (r *run) file(name string) string { return filepath.Join(r.of.folder.Path, r.prefix+name) }

// use gives a database its first state, unless it has got that.
func (r *run) use(ctx context.Context, name string) (err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if _, used := r.databases[name]; used {
		return nil
	}
	d := database{first: r.of.firstState(name)}
	if err := d.first.restore(ctx, r.of.Database(r.prefix+name)); err != nil {
		return err
	}
	d.restored, err = r.of.now(ctx)
	r.databases[name] = d
	return err
}

func (c *campaign) firstState(database string) state {
	c.mu.Lock()
	defer c.mu.Unlock()
	if _, known := c.setUp[database]; !known {
		c.setUp[database] = c.files
	}
	return c.setUp[database]
}

func (r *run) used() map[string]database {
	r.mu.Lock()
	defer r.mu.Unlock()
	return maps.Clone(r.databases)
}

// states returns what each database holds now, also those that only other runs have used.
func (r *run) states(ctx context.Context) (all map[string]state, err error) {
	r.of.mu.Lock()
	all = maps.Clone(r.of.setUp)
	r.of.mu.Unlock()
	for name := range r.used() {
		if all[name], err = save(ctx, r.of.Database(r.prefix+name)); err != nil {
			return nil, fmt.Errorf("reading the database %s of MongoDB: %w", name, err)
		}
	}
	return all, nil
}

// adopt lets later runs begin with what this one has set up, such as indexes.
func (r *run) adopt(ctx context.Context) error {
	all, err := r.states(ctx)
	r.of.mu.Lock()
	defer r.of.mu.Unlock()
	maps.Copy(r.of.setUp, all)
	return err
}

// forRules returns each collection as a table. One that only other runs have written is empty.
func (r *run) forRules(ctx context.Context, _ func(string) bool) (all []rule.Table, err error) {
	states, err := r.states(ctx)
	found := make(map[string][]any)
	r.of.mu.Lock()
	defer r.of.mu.Unlock()
	for name := range r.of.written {
		found[strings.ToLower(name)] = nil
	}
	for database, collections := range states {
		for name, c := range collections {
			list := found[strings.ToLower(name)]
			for _, d := range c.documents {
				list = append(list, map[string]any{"database": database, "id": proxy.Plain(proxy.Get[any](d, "_id")), "v": proxy.Plain(d)})
			}
			found[strings.ToLower(name)] = list
		}
	}
	for _, name := range slices.Sorted(maps.Keys(found)) {
		all = append(all, rule.Table{Name: name, Columns: "database text, id text, v jsonb", Rows: append([]any{}, found[name]...)})
	}
	return all, err
}

// drop frees the space of a run. What it leaves goes with the server.
func (r *run) drop(ctx context.Context) {
	_ = os.Remove(r.file(writesFile))
	for name := range r.used() {
		_ = r.of.Database(r.prefix + name).Drop(context.WithoutCancel(ctx))
	}
}
