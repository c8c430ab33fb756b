package cover

import (
	"fmt"
	"html"
	"io"
	"net/url"
	"strings"

	"github.com/hopcheck/hopcheck/sim/schedule"
)

const style = `<style>
.cover { overflow-x: auto; margin: 16px 0 }
.cover table { border-collapse: collapse }
.cover th, .cover td { padding: 4px 10px; text-align: left; white-space: nowrap; border-bottom: 1px solid #8884 }
.cover td > span { opacity: .7 }
.cover td > button { font: inherit; color: inherit; border: 0; border-radius: 4px; padding: 1px 8px; cursor: pointer;
  background: #8883; text-decoration: underline dotted }
.cover td > button.ok { background: #2a54 }
.cover td > button.unclaimed { background: #e905 }
.cover td > button.broken { background: #b91c1c; color: #fff; font-weight: 600 }
.cover [popover] { max-width: 90vw; padding: 8px 20px; border: 1px solid #888; border-radius: 8px; white-space: normal }
.cover [popover]::backdrop { background: #0005 }
</style>`

// HTML returns the table as a part of a page. A cell opens its schedule, without a script. A nil table gives "".
func (t *Table) HTML() string {
	if t == nil || len(t.Rows) == 0 {
		return ""
	}
	var b strings.Builder
	b.WriteString(style + t.Flow.html() + t.Crashes.html() + `<section class="cover"><h2>What was tried</h2>`)
	if s := t.Settings.String(); s != "" {
		put(&b, "<p>Settings: %s</p>", s)
	}
	b.WriteString(`<table><tr><th scope="col">request</th>`)
	for _, name := range t.Columns {
		put(&b, `<th scope="col">%s</th>`, name)
	}
	for i, r := range t.Rows {
		put(&b, "</tr>\n"+`<tr><th scope="row">%s</th>`, r.Name)
		for j, c := range r.Cells {
			c.writeHTML(&b, fmt.Sprintf("cell-%d-%d", i, j), r.Name)
		}
	}
	b.WriteString("</tr></table><p>Capitals mark a broken claim. Select a cell to see its schedule.</p>")
	for _, note := range append(t.notes(), t.Warnings()...) {
		put(&b, "<p>%s%s.</p>", strings.ToUpper(note[:1]), note[1:])
	}
	return b.String() + "</section>"
}

func (c Cell) writeHTML(b *strings.Builder, id, row string) {
	if c.Unplanned {
		c.Verdict = "not planned"
	}
	if c.Schedule == nil {
		put(b, "<td><span>%s</span></td>", c.Verdict)
		return
	}
	class := c.Verdict
	switch {
	case len(c.Broken) > 0:
		class = "broken"
	case len(c.Unclaimed) > 0:
		class = "unclaimed"
	}
	put(b, `<td><button class="%s" popovertarget="%s">%s</button><div popover id="%[2]s"><h3>%[4]s, %s: %[3]s</h3>`,
		class, id, c.Verdict, row, c.Fault)
	text := c.Schedule.String()
	put(b, `<p>The test %s.</p><pre>%s</pre><p><a download="%s" href="data:text/plain,%s">Save the schedule</a></p></div></td>`,
		schedule.Sentences(c.Schedule.Faults), text, id+schedule.Ending, (&url.URL{Path: text}).EscapedPath())
}

// WriteHTML writes a page that has a verdict as text, and the table.
func (t *Table) WriteHTML(w io.Writer, title, verdict string) error {
	var b strings.Builder
	put(&b, `<!doctype html><html lang="en"><meta charset="utf-8"><meta name="color-scheme" content="light dark">`+
		`<meta name="viewport" content="width=device-width"><title>%s</title>`+
		`<body style="font: 15px/1.5 system-ui, sans-serif; margin: 24px"><h1>%[1]s</h1>`+
		`<pre style="white-space: pre-wrap">%s</pre>`, title, verdict)
	_, err := io.WriteString(w, b.String()+t.HTML()+"</body></html>\n")
	return err
}

// put writes markup with texts in it.
func put(b *strings.Builder, markup string, texts ...string) {
	escaped := make([]any, len(texts))
	for i, text := range texts {
		escaped[i] = html.EscapeString(text)
	}
	fmt.Fprintf(b, markup, escaped...)
}
