package exec

import (
	"fmt"
	"os"
	"slices"

	"github.com/hopcheck/hopcheck/cmd/live/internal/host/sandbox"
	programs "github.com/hopcheck/hopcheck/cmd/live/internal/run/program"
	"github.com/hopcheck/hopcheck/cmd/live/internal/servers"
	"github.com/hopcheck/hopcheck/cmd/live/internal/servers/web"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/registry"
)

// AddRegistry gives each run a schema registry. It also listens at a port, unless that is "".
func (c *Config) AddRegistry(schemas []registry.Schema, port string) {
	r := registry.New(schemas...)
	c.Hop.Services, c.Servers = append(c.Hop.Services, r), append(c.Servers, servers.Registry(r, port))
}

// AddWeb gives the program web services.
func (t *Program) AddWeb(services []web.Service) {
	t.instantWeb = len(services) > 0 && !slices.ContainsFunc(services, func(s web.Service) bool { return !s.Instant })
	for _, s := range services {
		t.stubs = append(t.stubs, s.Name())
	}
	w := servers.Web{Guard: &t.Start.Guard, Printed: t.Sink != "", BesideProxy: t.Start.besideProxy}
	t.Servers = append(t.Servers, w.Servers(services)...)
}

// besideProxy returns the hosts for which a program must not use that proxy. In its own network, it needs none.
func (s *Start) besideProxy() (hosts []string) {
	if s.Isolation == sandbox.OwnNetwork {
		return []string{"*"}
	}
	beside := s.Guard.Allow
	if s.isolated() {
		beside = slices.Concat(beside, s.Guard.Refuse)
	}
	for _, a := range beside {
		if a.Host != "*" && !a.Local() { // with "*", it would call the hosts of --web
			hosts = append(hosts, a.Host)
		}
	}
	return hosts
}

// noProxy is besideProxy if the test is the program's proxy. With another proxy, these hosts may need that one.
func (s *Start) noProxy(fronts []programs.Front) []string {
	if !slices.ContainsFunc(fronts, func(f programs.Front) bool { return f.Protocol == programs.WebProxy }) {
		return nil
	}
	return s.besideProxy()
}

// frontsOf returns the fronts for a run, with the usual ports that the switchboard has.
func (s *Start) frontsOf(all servers.All) []programs.Front {
	fronts := all.Fronts()
	for i, f := range fronts {
		if f.Usual == "" || !s.isolated() && s.board.Listen(f.Usual) {
			continue
		}
		if fronts[i].Usual = ""; !s.isolated() && !s.taken.has(f.Usual) {
			s.taken.add(f.Usual)
			fmt.Fprintf(os.Stderr, "live: something else listens at localhost:%s. If the program ignores its variables "+
				"and connects there, it uses that server\n", f.Usual)
		}
	}
	return fronts
}

// untraced reports whether the switchboard cannot tell which process makes a connection.
func (s *Start) untraced() bool { return s.board.Untraced() != "" }

// toldApart returns an error if the replicas of a program would share one tap.
func (a *attempt) toldApart() error {
	if !a.site.untraced() || a.config.Hop.Replicas == 1 && a.config.Members == nil {
		return nil
	}
	return fmt.Errorf("the program connects to localhost:%s, whatever its environment says, and the system does not say from "+
		"which process: with --replicas, it must take that address from a variable, such as KAFKA_BOOTSTRAP_SERVERS", a.site.board.Untraced())
}

// bypassed returns an error if a program works without the database of its run. A verdict would leave out its
// tables, and it may be writing to another server.
func (a *attempt) bypassed() error {
	if a.World.Input == nil { // it may connect for its first record
		return nil
	}
	for _, f := range a.Program.Fronts {
		database := programs.Proxies[f.Protocol].Redirect
		if database == nil || slices.ContainsFunc(a.History.Events(), func(e model.Event) bool { return e.ConnectsTo() == f.Protocol }) {
			continue
		}
		return fmt.Errorf("the program made no connection to the database of --%s. It finds it by %s, or %s. If it connects only for "+
			"records that it understands, give it such records by --record",
			servers.Kind{Protocol: f.Protocol}.Flag(), database.FoundBy, a.site.reachedAt(f.Usual))
	}
	return nil
}
