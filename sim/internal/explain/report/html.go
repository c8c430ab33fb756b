package report

import (
	"bytes"
	"cmp"
	_ "embed"
	"fmt"
	"html"
	"io"
	"strings"

	"github.com/hopcheck/hopcheck/sim/internal/util/fit"
	"github.com/hopcheck/hopcheck/sim/internal/util/release"
)

//go:embed page.html
var pageText string

// Mark is in each page that [Result.WriteHTML] writes, and in no page of another tool.
const Mark = `<meta name="generator" content="Hopcheck">`

// page is HTML that is being written.
type page struct{ fit.Markup }

// items adds a list under a heading, unless it is empty.
func (p *page) items(heading string, all []string) {
	if len(all) == 0 {
		return
	}
	p.Put("<section><h2>%s</h2><ul>", heading)
	for _, item := range all {
		p.Put("<li>%s</li>", item)
	}
	p.Put("</ul></section>\n")
}

// WriteHTML writes one file that a browser shows without a network: the verdict, its bounds, each problem with its picture, the
// life of a record, the table, and the log.
func (r Result) WriteHTML(w io.Writer) error {
	var p page
	p.Put(`<header class="%s"><p class="title">%s</p>`, string(r.Kind), r.Title)
	for i, line := range strings.Split(r.Verdict, "\n") {
		if i == 0 {
			p.Put("<h1>%s</h1>", line)
		} else {
			p.Put(`<p class="also">%s</p>`, strings.TrimSpace(line))
		}
	}
	for _, line := range r.Unclaimed {
		p.Put("<p>%s</p>", line)
	}
	p.Put("</header>\n")
	if r.Open != "" {
		p.Put(`<section><h2>What is open</h2><pre>%s</pre></section>`, trimmed(r.Open))
	}
	r.putBounds(&p)
	p.items("Warnings", append(r.Warnings[:len(r.Warnings):len(r.Warnings)], r.Notes...))
	if err := r.putProblems(&p); err != nil {
		return err
	}
	p.WriteString(r.Table.HTML())
	p.items("Branches that never ran, in code that ran", r.NeverRan.Lines())
	p.items("Topics", r.Topics)
	p.items("Sinks", r.Sinks)
	p.items("Errors in runs without faults", r.Errors)
	p.Put("<details><summary>The whole result as text</summary><pre class=\"log\">%s</pre></details>\n", r.Log())
	p.Put("<footer>Hopcheck %s</footer>\n", release.Number())
	_, err := strings.NewReplacer("{{mark}}", Mark, "{{title}}", html.EscapeString(r.Title), "{{body}}", p.String()).WriteString(w, pageText)
	return err
}

func (r Result) putBounds(p *page) {
	if r.Bounds == nil || r.Bounds.Lines() == "" {
		return
	}
	p.Put(`<section id="bounds"><h2>How far the test has gone</h2><dl>`)
	for line := range strings.SplitSeq(trimmed(r.Bounds.Lines()+r.Table.Unfinished()), "\n") {
		name, text, _ := strings.Cut(strings.TrimSpace(line), ": ")
		p.Put("<dt>%s</dt><dd>%s</dd>", name, text)
	}
	p.Put("</dl></section>\n")
}

// putProblems gives each picture a frame of its own, because it is a whole page with a script.
func (r Result) putProblems(p *page) error {
	for i, problem := range r.Problems {
		heading := "The failure"
		if len(r.Problems) > 1 {
			heading = fmt.Sprintf("Problem %d of %d", i+1, len(r.Problems))
		}
		p.Put(`<section class="problem"><h2>%s: %s</h2><pre>%s</pre>`, heading, cmp.Or(problem.Title, "cause not known"), trimmed(problem.Seen))
		if problem.Replay != "" {
			p.Put(`<p>To replay it:</p><pre class="command">%s</pre>`, problem.Replay)
		}
		if problem.Picture.History != nil {
			var picture bytes.Buffer
			problem.Picture.Table = nil // the report has it
			if err := problem.Picture.WriteHTML(&picture); err != nil {
				return err
			}
			p.Put(`<iframe title="The run that shows it" srcdoc="%s"></iframe>`, picture.String())
		}
		p.Put("</section>\n")
	}
	return nil
}
