package run

import (
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/engine"
)

// How much a history keeps of what programs print.
const (
	printedLines   = 1000 // of all lives together
	printedColumns = 2000 // enough for a line of JSON
)

// prints puts the output of a process into the history.
func (r *run) prints(owner uint64, text []byte) {
	l := r.life(owner)
	if l == nil {
		return // of an earlier run
	}
	for line := range strings.Lines(string(text)) {
		r.mu.Lock()
		r.printed++
		printed := r.printed
		r.mu.Unlock()
		line = engine.WithoutTokens(engine.OneLine(line)) // before a token is cut short
		if line == "" || printed > printedLines {
			continue
		}
		if printed == printedLines {
			line = "(more output is not kept)"
		}
		if all := []rune(line); len(all) > printedColumns {
			line = string(all[:printedColumns]) + "..."
		}
		l.tap.Note(model.Event{Kind: model.Note, Op: model.Print, Note: line, Source: r.world.Lines.Here()})
	}
}
