package exec

import (
	"context"
	"path/filepath"
	"slices"

	programs "github.com/hopcheck/hopcheck/cmd/live/internal/run/program"
	"github.com/hopcheck/hopcheck/cmd/live/internal/runtimes/classes"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim"
)

// archive is the class archive of a program on the JVM. A run without faults makes it. Only runs beside others use it. If a
// JVM does not start with it, that run is repeated alone.
type archive struct {
	jvms []classes.JVM // of the first runs
	file string        // "" until it exists
}

// see notes a process of a first run.
func (c *archive) see(pid string) {
	if jvm, ok := classes.Look(pid); ok && !slices.Contains(c.jvms, jvm) {
		c.jvms = append(slices.Clip(c.jvms), jvm)
	}
}

// recording is the part of a run that makes the archive.
type recording struct {
	history *model.History // before the dump, which may end the JVM
}

// playRecorded plays a run for the reference, and makes the archive at its end. It returns nil if a usual run is needed.
func (t *Program) playRecorded(ctx context.Context, w sim.World, pace sim.Pace) *attempt {
	b := t.baseline()
	// Only runs beside others use it, and only a run that ends at its commits can make it.
	useless := t.Replays || t.Alone || t.Relay != "" || w.Rest.Long > 0 && t.Members == nil
	if t.triedArchive || b.judge != nil || useless || len(b.archive.jvms) != 1 {
		return nil
	}
	if t.triedArchive = true; !b.archive.jvms[0].CanDump(ctx) {
		return nil
	}
	a, err := t.playAs(ctx, &attempt{reference: true, recording: new(recording)}, w, pace, noFaults)
	if a.Forget(); err != nil || a.recording.history == nil {
		return nil
	}
	a.History = a.recording.history
	return a
}

// dumpClasses makes the archive, if the run is to do that. It must have drained.
func (a *attempt) dumpClasses(ctx context.Context) {
	if a.recording == nil {
		return
	}
	defer a.place.Block("the JVM to write its class archive", "That is done once, and later runs start sooner")()
	a.recording.history, _ = a.soFar(ctx) // without it, a usual run follows
	pids := slices.DeleteFunc(a.fence.processes(), func(pid string) bool { jvm, _ := classes.Look(pid); return jvm == "" })
	c, file := &a.traits.archive, filepath.Join(a.site.board.Dir, "classes.jsa")
	// A build tool starts the program, so that one is the last. Without an archive, it only starts more slowly.
	if len(pids) > 0 && c.jvms[0].Dump(ctx, pids[len(pids)-1], file) == nil {
		c.file = file
	}
}

// java returns how the JVMs of a run are started.
func (a *attempt) java() programs.Java {
	j := programs.Java{Quick: a.traits.OnJVM, OwnTemp: a.traits.OnJVM && a.base.hasChangelog()}
	if file := a.traits.archive.file; a.recording != nil {
		j.Archive = classes.Record
	} else if file != "" && a.concurrent() {
		j.Archive = classes.Use(file)
	}
	return j
}
