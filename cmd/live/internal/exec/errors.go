package exec

import (
	"errors"
	"fmt"
	"os"
	"strings"

	programs "github.com/hopcheck/hopcheck/cmd/live/internal/run/program"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/engine"
)

// unconnected returns an error if the program has not connected to Kafka as it must.
func (a *attempt) unconnected() error {
	switch {
	case len(a.seen.connected) == 0 && a.config.Brokers != nil && !a.site.isolated():
		return errors.New("the program made no connection over `live exec`. It may have used a cluster directly, with its own " +
			"topics: it must take the address from the variable KAFKA_BOOTSTRAP_SERVERS")
	case len(a.seen.connected) == 0 && a.seen.ends == 0:
		return fmt.Errorf("the program made no connection to Kafka within %v (--start-timeout). It finds a broker by the "+
			"variable KAFKA_BOOTSTRAP_SERVERS, or %s", a.site.connectIn(), a.site.reachedAt(programs.Port(a.site.Ports.Kafka)))
	}
	return nil
}

// Explained returns the text of an error of [Program.Find], with what the user can do, and what the program did.
func (t *Program) Explained(err error) string { return t.explained(err) + guessLines(t.Guesses) }

// MetLimit reports whether an error of [Program.Find] has followed a request that the test does not serve.
func (t *Program) MetLimit() bool { return t.first != nil && len(t.first.watch.limits) > 0 }

func (t *Program) explained(err error) string {
	text := sim.WithFlags(err)
	if t.first == nil {
		return text
	}
	if silent, ok := errors.AsType[sim.NoEffect](err); ok {
		text = fmt.Sprintf("the program reads %s, but writes no ID of its records to any server of the test. Each "+
			"record is such as %s%s", silent.Topic, t.Found().World.Source().Example(), t.effectAdvice())
		text = strings.Join(append([]string{text}, t.Found().FlagNotes...), "\n")
	}
	if t.MetLimit() {
		text = fmt.Sprintf("%v: %s%s", sim.ErrNotTested, t.first.watch.limits.Excuse(), text)
	}
	if t.shared.unreset.Load() {
		text += "\n" + unreset
	}
	if !t.misledByState { // then the first run has nothing to do with it
		text += t.first.watch.account()
	}
	if leak := t.leak(); leak != "" {
		text += "\n" + leak
	}
	return text
}

// readOutput keeps the lines that the program printed before its first restart.
func (a *attempt) readOutput() {
	b, _ := os.ReadFile(a.Folder.Log(engine.Replica(a.toBlame(), 0), 1))
	text, _, _ := strings.Cut(string(b), "live: "+programs.Ended)
	a.output = strings.Split(text, "\n")
}
