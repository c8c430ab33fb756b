package exec

import (
	"context"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/host/cache"
	programs "github.com/hopcheck/hopcheck/cmd/live/internal/run/program"
	"github.com/hopcheck/hopcheck/cmd/live/internal/runtimes/classes"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim"
)

// quickStarts lets the programs of a test start sooner, if they are on the JVM. Each has the name of its folder for state.
// It is safe for concurrent use.
type quickStarts struct {
	cache   func() *cache.Cache
	stop    []context.CancelFunc
	dumping sync.WaitGroup

	mu      sync.Mutex
	off     bool
	ready   map[string]programs.Quicker
	seen    map[string]seenJVM // without an archive, in the first runs
	skipped map[string]bool    // it gets no new archive: one is being made, or some JVM of it may refuse our options
}

// keepsJar is how the user prevents the extraction of a jar.
const keepsJar = "java -Xshare:auto"

type seenJVM struct {
	classes.JVM
	pid string
}

// openQuickStarts prepares what the commands alone show: the jar of Spring Boot, and the archive of an earlier test.
func (t *Program) openQuickStarts() {
	q := &t.Start.quick
	q.ready, q.seen, q.skipped = make(map[string]programs.Quicker), make(map[string]seenJVM), make(map[string]bool)
	q.cache = sync.OnceValue(func() *cache.Cache { return cache.Open(t.Start.board.Dir) })
	for _, m := range append([]Member{{Member: programs.Member{Name: stateFolder, Args: t.Command, Dir: t.Dir}}}, t.Members...) {
		if jvm, ok := classes.Of(m.Args, m.Dir, slices.Concat(os.Environ(), m.Env)); ok && jvm.Allows() {
			t.learn(func(b *discovered) { b.OnJVM = true })
			var quicker programs.Quicker
			if jvm, ok = jvm.Extracted(q.cache()); ok {
				quicker.Jar = jvm.Args[slices.Index(jvm.Args, "-jar")+1]
				t.Start.Choices = append(t.Start.Choices, filepath.Base(quicker.Jar)+" starts sooner from an extracted copy. If a library "+
					"reads files beside the jar, use "+keepsJar)
			}
			quicker.Options = jvm.Cached(q.cache())
			q.ready[m.Name] = quicker
		}
	}
}

// close ends the making of archives.
func (q *quickStarts) close() {
	for _, stop := range q.stop {
		stop()
	}
	q.dumping.Wait()
}

// awaitArchives waits until they are made. Beside the runs of a campaign that would take long, and each of their starts twice as long.
func (t *Program) awaitArchives(ctx context.Context) {
	const longest = 3 * time.Minute
	ctx, stop := context.WithTimeout(ctx, longest)
	defer stop()
	defer context.AfterFunc(ctx, t.Start.quick.close)()
	place := t.shared.board.Open("the test")
	defer place.Close()
	defer place.Block("the JVM to write its class archive, once for each build", "")()
	t.Start.quick.dumping.Wait()
}

// see notes a process of a first run. A build tool starts the program, so the last JVM counts.
func (q *quickStarts) see(pid string) {
	jvm, ok := classes.Look(pid)
	name := filepath.Base(jvm.Variable(programs.StateName))
	q.mu.Lock()
	defer q.mu.Unlock()
	if ok && !q.off && q.ready[name].Options == "" && q.seen[name].pid != pid {
		q.seen[name], q.skipped[name] = seenJVM{jvm, pid}, q.skipped[name] || !jvm.Allows()
	}
}

// of returns how the programs of a run start. If lists is not "", those without an archive list their classes in that folder.
func (q *quickStarts) of(lists string) map[string]programs.Quicker {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.off {
		return nil
	}
	all := maps.Clone(q.ready)
	for name := range q.seen {
		if lists != "" && all[name].Options == "" && !q.skipped[name] {
			all[name] = programs.Quicker{Jar: all[name].Jar, Options: classes.List(lists)}
		}
	}
	return all
}

// archive gives each JVM of a first run its archive: from the cache, or else from its list. That takes longer than a start, so the
// other first runs go on meanwhile. Without an archive, a program only starts more slowly.
func (q *quickStarts) archive(lists string) {
	q.mu.Lock()
	defer q.mu.Unlock()
	use := func(name, options string) { q.ready[name] = programs.Quicker{Jar: q.ready[name].Jar, Options: options} }
	for name, jvm := range q.seen {
		switch {
		case q.off || q.skipped[name] || q.ready[name].Options != "":
		case lists == "":
			use(name, jvm.Cached(q.cache()))
		default:
			ctx, stop := context.WithCancel(context.Background())
			q.stop, q.skipped[name] = append(q.stop, stop), true
			q.dumping.Go(func() {
				options, _ := jvm.Archive(ctx, q.cache(), lists, jvm.pid)
				q.mu.Lock()
				defer q.mu.Unlock()
				use(name, options)
			})
		}
	}
}

// jars returns the extracted ones that are in use.
func (q *quickStarts) jars() (all []string) {
	for _, quicker := range q.of("") {
		if quicker.Jar != "" {
			all = append(all, quicker.Jar)
		}
	}
	return all
}

// giveUp lets all programs start as the user has said, if the first runs speak against an extracted jar. It returns why, or "".
// ended says that these runs have failed, and that a program has ended in them.
func (q *quickStarts) giveUp(ended bool) (why string) {
	for _, jar := range q.jars() {
		if name := classes.WrittenBeside(jar); name != "" {
			why = "the program has written " + model.Printable(name) + " beside its extracted jar"
		} else if ended {
			why = "the program has ended when it was started from its extracted jar"
		}
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	q.off = q.off || why != ""
	return why
}

// classLists returns the folder in which the JVMs of a run list their classes, or "". With input, they load most of them.
func (a *attempt) classLists(w sim.World) string {
	if a.watch == nil || w.Input == nil {
		return ""
	}
	return a.site.board.Dir
}

// java returns how the JVMs of a run are started.
func (a *attempt) java(w sim.World) programs.Java {
	return programs.Java{Quick: a.traits.OnJVM, OwnTemp: a.traits.OnJVM && a.base.hasChangelog(), Of: a.site.quick.of(a.classLists(w))}
}
