package cli

import (
	"fmt"
	"sync"

	"github.com/hopcheck/hopcheck/sim/internal/explain/report"
	"github.com/hopcheck/hopcheck/sim/internal/live/host/clock"
	"github.com/hopcheck/hopcheck/sim/internal/terminal/screen"
)

// logEvery is the time between two lines of progress if there is no terminal.
var logEvery = report.LogEvery

// printsProgress reports whether progress gets lines of its own.
func (p *program) printsProgress() bool { return !screen.Terminal(p.err) && !p.json }

// progressLog returns a function that prints a line of progress from time to time, if there is no terminal for a gauge.
// It is safe for concurrent use.
func (p *program) progressLog() func(line func() string) {
	var mu sync.Mutex
	logs, logged := p.printsProgress(), clock.Real()
	return func(line func() string) {
		mu.Lock()
		defer mu.Unlock()
		if logs && clock.RealSince(logged) >= logEvery {
			logged = clock.Real()
			fmt.Fprintln(p.err, line())
		}
	}
}

// gauge returns functions that show on a terminal what is being done, and for how long.
func (p *program) gauge() (clear func(), tell func(doing string)) {
	g, began := screen.NewGauge(p.err), clock.Real()
	return g.Clear, func(doing string) { g.Say(fmt.Sprintf("%.0f s: %s", clock.RealSince(began).Seconds(), doing)) }
}
