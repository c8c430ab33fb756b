package draw

import (
	"bufio"
	"fmt"
	"io"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/engine"
)

// mermaidText is how many runes of a sentence a diagram shows.
const mermaidText = 90

// WriteMermaid writes the events of the failure's text as a sequence diagram in Mermaid's language. The same
// page gives the same bytes.
func (p Page) WriteMermaid(w io.Writer) error {
	out := bufio.NewWriter(w)
	fmt.Fprintln(out, "sequenceDiagram")
	events := make([]model.Event, len(p.Story))
	for i, e := range p.Story {
		events[i] = *e
	}
	far := other
	if p.History != nil {
		far = farSide(p.History)
	}
	all := lanes(events, far)
	if len(all) == 0 {
		all = []string{brokers}
	}
	for i, name := range all {
		if name == engine.Feeder {
			name = "input"
		}
		fmt.Fprintf(out, "    participant L%d as %s\n", i, mermaidEscape(name))
	}
	over := fmt.Sprintf("L0,L%d", len(all)-1)
	if len(p.Broken) > 0 {
		fmt.Fprintf(out, "    Note over %s: %s\n", over, mermaidEscape(p.Broken[0].Witness))
	}
	for i := range events {
		e := &events[i]
		from, to := way(e, all, far)
		text := mermaidEscape(shorten(e.Sentence(), mermaidText))
		switch {
		case from < 0:
			fmt.Fprintf(out, "    Note over %s: %s\n", over, text)
		case from == to:
			fmt.Fprintf(out, "    Note over L%d: %s\n", from, text)
		case e.Outcome == model.Unknown:
			fmt.Fprintf(out, "    L%d--xL%d: %s\n", from, to, text)
		case e.Kind == model.Reply || e.Kind == model.Return:
			fmt.Fprintf(out, "    L%d-->>L%d: %s\n", from, to, text)
		default:
			fmt.Fprintf(out, "    L%d->>L%d: %s\n", from, to, text)
		}
	}
	return out.Flush()
}

// mermaidEscape keeps text from ending a statement or starting an entity.
func mermaidEscape(s string) string {
	return strings.NewReplacer("#", "#35;", ";", "#59;", "\n", " ", "%", "#37;").Replace(s)
}
