package run

import (
	"runtime"
	"runtime/debug"
	"testing"
)

// leastHeap is how many bytes the heap may have before a garbage collection between two runs. During a run there
// is none, because it would change the order of goroutines.
const leastHeap = 96 << 20

// runaway is how many bytes a run may need at least before it is collected all the same.
const runaway = 1 << 30

// heapLimit is at least leastHeap, and leaves room above the heap after the last collection: killed programs that do not
// end stay in memory, and so do the runs without faults.
var heapLimit uint64 = leastHeap

// kept is how many bytes the heap and the stacks had after the last collection.
var kept uint64

// Kept returns how many bytes the heap and the stacks had after the last collection. Call it between runs.
func Kept() uint64 { return kept }

// settings is busy while a run goes on, so that a test that ends then does not disturb it. It has no mutex: while one
// is held outside a run, the changed runtime may look at all goroutines before each step of virtual time.
var settings = struct {
	busy    chan struct{}
	restore func() // undoes steady; nil if there is nothing to undo
}{busy: make(chan struct{}, 1)}

// steadyFor calls steady for one run. Call done after the run. The settings stay until t ends or Unsteady is called:
// to change them for each run would cost two garbage collections.
func steadyFor(t testing.TB) (done func()) {
	settings.busy <- struct{}{}
	if settings.restore == nil {
		t.Cleanup(Unsteady)
	}
	steady()
	return func() {
		collectIfLarge() // or the garbage of the judge would come on top of that of the run
		<-settings.busy
	}
}

// Unsteady gives the process its GOMAXPROCS, GOGC and memory limit back.
func Unsteady() {
	settings.busy <- struct{}{}
	defer func() { <-settings.busy }()
	if settings.restore != nil {
		settings.restore()
		settings.restore = nil
	}
}

// steady prepares the process for runs that repeat exactly: one scheduler, and no
// garbage collection while a run goes on.
func steady() {
	procs := runtime.GOMAXPROCS(0)
	if procs != 1 {
		runtime.GOMAXPROCS(1) // not only once: benchmarks set it back
	}
	first := settings.restore == nil
	if first {
		percent, limit := debug.SetGCPercent(-1), debug.SetMemoryLimit(-1)
		settings.restore = func() {
			runtime.GOMAXPROCS(procs)
			debug.SetGCPercent(percent)
			debug.SetMemoryLimit(limit)
		}
	}
	if first { // an earlier collection may still sweep in the background
		collect()
	}
	collectIfLarge()
}

func collectIfLarge() {
	var m runtime.MemStats
	if runtime.ReadMemStats(&m); m.HeapAlloc > heapLimit {
		collect()
	}
}

func collect() {
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	room := max(min(m.HeapAlloc, leastHeap), m.HeapAlloc/4)
	heapLimit, kept = max(leastHeap, m.HeapAlloc+room), m.HeapAlloc+m.StackInuse
	debug.SetMemoryLimit(int64(max(runaway, 4*heapLimit)))
}
