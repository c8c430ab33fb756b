package supervise

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/run/proc"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/tap"
)

// follower reads the events of all processes while they run, in the order of their common clock. It is not safe
// for concurrent use.
type follower struct {
	lives string // pattern of their files
	files map[string]*tail
	// waiting are events that are too young: an earlier one may still be on its way to the disk.
	waiting []merged
	seqs    map[place]int64 // in the history, of requests and calls without a response yet
	next    int64
}

// tail says how far a file of events was read.
type tail struct {
	at   int64 // bytes
	last int64 // Seq of the last event
}

// place names an event by its file and its Seq there.
type place struct {
	file string
	seq  int64
}

// merged is an event and the file it is from.
type merged struct {
	file string
	e    model.Event
}

func follow(f proc.Folder) *follower {
	return &follower{
		lives: f.Lives(), files: make(map[string]*tail), seqs: make(map[place]int64),
	}
}

// merge returns the events of all processes as one history, in the order of their common clock: see package proc.
// Events of one life keep their order, so a request always comes before its response. If a kill cut off the last
// line of a file, it is left out, because that event has not taken effect.
func merge(f proc.Folder, names *tap.Names) (*model.History, error) {
	h, all := new(model.History), follow(f)
	if err := all.load(); err != nil {
		return h, err
	}
	all.waiting = withOutput(f, all.waiting)
	all.pass(math.MaxInt64, func(e *model.Event) {
		names.Rename(e)
		h.Append(*e)
	})
	return h, nil
}

// read calls each with all new events up to a time since the run began.
func (f *follower) read(until time.Duration, each func(*model.Event)) error {
	err := f.load()
	if err == nil {
		f.pass(until, each)
	}
	return err
}

// load adds all new events to those that wait.
func (f *follower) load() error {
	paths, err := filepath.Glob(f.lives)
	if err != nil {
		return fmt.Errorf("looking for the events of a run: %w", err)
	}
	for _, path := range paths {
		events, err := f.more(path)
		if err != nil {
			return fmt.Errorf("reading the events of a life: %w", err)
		}
		for _, e := range events {
			f.waiting = append(f.waiting, merged{path, e})
		}
	}
	slices.SortStableFunc(f.waiting, func(a, b merged) int { return cmp.Compare(a.e.At, b.e.At) })
	return nil
}

// pass numbers the events that wait up to a time, and calls each with them.
func (f *follower) pass(until time.Duration, each func(*model.Event)) {
	n := 0
	for n < len(f.waiting) && f.waiting[n].e.At <= until {
		m := &f.waiting[n]
		f.next++
		own := place{m.file, m.e.Seq}
		of := place{m.file, m.e.Of}
		m.e.Seq, m.e.Of = f.next, f.seqs[of]
		if m.e.Kind == model.Request || m.e.Kind == model.Call {
			f.seqs[own] = f.next
		} else {
			delete(f.seqs, of)
		}
		each(&m.e)
		n++
	}
	f.waiting = slices.Delete(f.waiting, 0, n)
}

// more returns the events that a file got since it was last read.
func (f *follower) more(path string) ([]model.Event, error) {
	t := f.files[path]
	if t == nil {
		t = new(tail)
		f.files[path] = t
	}
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	b, err := io.ReadAll(io.NewSectionReader(file, t.at, math.MaxInt64-t.at))
	if err != nil {
		return nil, err
	}
	events, whole, err := parseEvents(path, b, t.last)
	t.at += int64(whole)
	t.last += int64(len(events))
	return events, err
}

// parseEvents parses the complete lines of b, which come after the event with the Seq last. whole is their length.
func parseEvents(file string, b []byte, last int64) (events []model.Event, whole int, err error) {
	b = b[:bytes.LastIndexByte(b, '\n')+1]
	for line := range bytes.Lines(b) {
		n := last + int64(len(events)) + 1
		var e model.Event
		err := e.UnmarshalJSON(line)
		switch {
		case err != nil:
		case e.Seq != n:
			err = fmt.Errorf("seq %d: events are missing", e.Seq)
		case len(events) > 0 && e.At < events[len(events)-1].At:
			err = errors.New("the clock went back")
		}
		if err != nil {
			return events, 0, fmt.Errorf("%s:%d: %w", file, n, err)
		}
		events = append(events, e)
	}
	return events, len(b), nil
}
