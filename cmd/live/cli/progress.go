package cli

import (
	"fmt"
	"sync"
	"time"

	"github.com/hopcheck/hopcheck/cmd/simrun/screen"
)

// logEvery is the time between two lines of progress if there is no terminal.
var logEvery = 10 * time.Second

// progressLog returns a function that prints a line of progress from time to time, if there is no terminal for a gauge.
// It is safe for concurrent use.
func (p *program) progressLog() func(line func() string) {
	var mu sync.Mutex
	logs, logged := !screen.Terminal(p.err) && !p.json, time.Now()
	return func(line func() string) {
		mu.Lock()
		defer mu.Unlock()
		if logs && time.Since(logged) >= logEvery {
			logged = time.Now()
			fmt.Fprintln(p.err, line())
		}
	}
}

// gauge returns functions that show on a terminal what is being done, and for how long.
func (p *program) gauge() (clear func(), tell func(doing string)) {
	return p.gaugeWith(func(func() string) {})
}

// gaugeWith is gauge with a log, which also gets each line.
func (p *program) gaugeWith(log func(line func() string)) (clear func(), tell func(doing string)) {
	g, began := screen.NewGauge(p.err), time.Now()
	return g.Clear, func(doing string) {
		line := fmt.Sprintf("%.0f s: %s", time.Since(began).Seconds(), doing)
		g.Say(line)
		log(func() string { return line })
	}
}

// whileTelling does some work, and tells each second that it goes on.
func whileTelling(tell func(string), doing string, work func() error) error {
	done := make(chan error, 1)
	go func() { done <- work() }()
	for {
		tell(doing)
		select {
		case err := <-done:
			return err
		case <-time.After(time.Second):
		}
	}
}
