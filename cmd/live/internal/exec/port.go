package exec

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/host/sandbox"
	programs "github.com/hopcheck/hopcheck/cmd/live/internal/run/program"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/engine"
)

// otherPortAfter is how long a program may listen elsewhere, as for metrics, before it listens at $PORT.
const otherPortAfter = 5 * time.Second

// firstRandom is the lowest port that the system chooses. A program has another such port at each start.
const firstRandom = 32768

// sharesPorts reports whether the runs of a program would need the same port.
func (t *Program) sharesPorts() bool {
	fixed := t.discovered().Port != "" || slices.ContainsFunc(t.Members, func(m Member) bool { return m.Port != "" })
	return fixed && t.Start.Isolation != sandbox.OwnNetwork || t.Start.untraced()
}

// ownPorts are those at which a program listens, although $PORT says otherwise.
type ownPorts []uint16

func (p ownPorts) Error() string {
	return fmt.Sprintf("the program ignores the variable PORT, and listens at %v. Name one port, as in --request 'POST :%d/orders', "+
		"and use one replica", []uint16(p), p[0])
}

// otherPorts returns ownPorts if the first run of a program that gets requests waits at the wrong port.
func (w *watch) otherPorts() error {
	ports := slices.DeleteFunc(slices.Sorted(maps.Keys(w.listens)), func(p uint16) bool { return p >= firstRandom })
	switch {
	case w.config.Hop.Request == "" || w.config.Members != nil || w.base.Port != "" || w.World.Input != nil || w.seen.listens || len(ports) == 0:
	case w.elsewhere.IsZero():
		w.elsewhere = time.Now()
	case time.Since(w.elsewhere) > otherPortAfter:
		return ownPorts(ports)
	}
	return nil
}

// seenPort names the setting for a program of a pipeline that has not opened its port, if something has listened for a while at a
// port that no program states. Otherwise it returns "".
func (a *attempt) seenPort(name string) string {
	i := slices.IndexFunc(a.config.Members, func(m Member) bool { return m.Name == name && m.Port != "" })
	if s := a.seen.starts[name]; i < 0 || a.watch == nil || s != nil && s.Listens || time.Since(a.watch.listening) < otherPortAfter {
		return ""
	}
	for _, port := range slices.Sorted(maps.Keys(a.watch.listens)) {
		if port < firstRandom && !slices.ContainsFunc(a.config.Members, func(m Member) bool { return m.Port == fmt.Sprint(port) }) {
			return fmt.Sprintf("A program listens at port %d. If that is %s, write \"port: %d\" for it", port, name, port)
		}
	}
	return ""
}

var portTaken = regexp.MustCompile(`(?i)(address|port \d+ (is|was)) already in use`)

// replicasCollide reports whether a replica has ended because another one has its port. In production they would have
// one machine each, so that is no fault of the program.
func (w *watch) replicasCollide() bool {
	for replica := 0; w.config.Hop.Replicas > 1 && w.seen.ends > 0 && replica < w.config.Hop.Replicas; replica++ {
		log, _ := os.ReadFile(w.Folder.Log(engine.Replica(programs.World, replica), 1)) // it may not have started
		if portTaken.Match(log) && bytes.Contains(log, []byte(programs.Ended)) {
			return true
		}
	}
	return false
}

// playAtPort is playWatched, with a second try for a program that has one port in its source.
func (t *Program) playAtPort(ctx context.Context, w sim.World) (*attempt, error) {
	t.shared.board.Until(ctx)
	a, err := t.playWatched(ctx, w)
	if ports, _ := err.(ownPorts); len(ports) == 1 && t.Hop.Replicas == 1 {
		a.Forget()
		port := fmt.Sprint(ports[0])
		t.learn(func(b *discovered) { b.Port = port })
		text := "the program listens at port " + port + ", so the requests go there"
		if t.sharesPorts() {
			text += ". If it takes $PORT, several runs can go on at once"
		}
		t.Start.warn(text)
		return t.playWatched(ctx, w)
	}
	return a, err
}
