package cover

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/util/collection"
	"github.com/hopcheck/hopcheck/sim/internal/util/fit"
)

// Sizes in the picture of a life, in pixels. Its font has a fixed width, so no text needs measuring.
const lifeLetter, lifeLine, lifePad, lifeGap = 8, 18, 10, 22

// crashColours has a dark and a light colour. The picture has its own background, so that it can be pasted anywhere.
var crashColours = map[string][2]string{
	Safe: {"#166534", "#dcfce7"}, Repeated: {"#92400e", "#fef3c7"}, Half: {"#b91c1c", "#fee2e2"}, Lost: {"#b91c1c", "#fee2e2"},
}

// html returns a picture for each program. Nil gives "".
func (c *Crashes) html() string {
	if c == nil {
		return ""
	}
	var b fit.Markup
	var owners []string
	for _, s := range c.States {
		owners = collection.Including(owners, s.owner())
	}
	b.Put(`<section class="cover life"><h2>The life of a record</h2><p>%s. A dashed state appears only after a fault.</p>`, strings.Join(c.sentences(), "; "))
	for _, name := range owners {
		if name != "" {
			b.Put("<h3>%s</h3>", name)
		}
		picture := drawLife(layOut(slices.DeleteFunc(slices.Clone(c.States), func(s State) bool { return s.owner() != name })))
		b.WriteString(picture)
		b.Put(`<p><a download="life.svg" href="data:image/svg+xml,%s">Save the picture</a></p>`, url.PathEscape(picture))
	}
	return b.String() + "</section>"
}

// shape is a state, the label of an arrow, or a point at which an arrow passes a layer.
type shape struct {
	state *State
	lines []string
	above []*shape
	layer int
	// x is its middle and y its top. end is the bottom of its layer.
	x, y, width, height, end int
}

// layOut puts each state below those that lead to it, with a layer for labels between them. It leaves out arrows that lead back.
func layOut(states []State) (layers [][]*shape) {
	add := func(s *shape) *shape {
		for len(layers) <= s.layer {
			layers = append(layers, nil)
		}
		layers[s.layer] = append(layers[s.layer], s)
		return s
	}
	boxes := make(map[string]*shape)
	for len(states) > 0 {
		waits := func(a Arrow) bool {
			return slices.ContainsFunc(states, func(s State) bool { return s.String() == a.State })
		}
		i := max(slices.IndexFunc(states, func(s State) bool { return !slices.ContainsFunc(s.From, waits) }), 0)
		s := states[i]
		box := &shape{state: &s, lines: slices.Concat(s.lines(), []string{"crash: " + cmp.Or(s.Crash, "not tried")})}
		arrows := slices.DeleteFunc(slices.Clone(s.From), func(a Arrow) bool { return boxes[a.State] == nil })
		for _, a := range arrows {
			box.layer = max(box.layer, boxes[a.State].layer+2)
		}
		for _, a := range arrows {
			last, label := boxes[a.State], []string{strings.TrimPrefix(a.Request, s.Program+": ")}
			for ; last.layer+1 < box.layer; label = nil {
				last = add(&shape{lines: label, above: []*shape{last}, layer: last.layer + 1})
			}
			box.above = append(box.above, last)
		}
		boxes[s.String()], states = add(box), slices.Delete(states, i, i+1)
	}
	y := lifeGap
	for _, layer := range layers {
		y = place(layer, y) + lifeGap
	}
	return layers
}

// place puts the shapes of a layer side by side, near those above them, and returns its bottom.
func place(layer []*shape, y int) (end int) {
	for _, s := range layer {
		for _, line := range s.lines {
			s.width = max(s.width, lifeLetter*utf8.RuneCountInString(model.Printable(line)))
		}
		if s.y, s.height = y, lifeLine*len(s.lines); s.state != nil {
			s.width, s.height = s.width+2*lifePad, s.height+2*lifePad
		}
		for _, from := range s.above {
			s.x += from.x / len(s.above)
		}
		end = max(end, y+s.height)
	}
	slices.SortStableFunc(layer, func(a, b *shape) int { return a.x - b.x })
	pushed := 0
	for i, s := range layer[1:] {
		by := max(layer[i].x+(layer[i].width+s.width)/2+lifeGap-s.x, 0)
		s.x, pushed = s.x+by, pushed+by
	}
	for _, s := range layer {
		s.x, s.end = s.x-pushed/len(layer), end
	}
	return end
}

func drawLife(layers [][]*shape) string {
	var b fit.Markup
	left, right, bottom := 0, 0, 0
	for _, s := range slices.Concat(layers...) {
		left, right, bottom = min(left, s.x-s.width/2-lifeGap), max(right, s.x+s.width/2+lifeGap), s.end+lifeGap
		s.draw(&b)
	}
	return fmt.Sprintf(`<svg xmlns="http://www.w3.org/2000/svg" role="img" viewBox="%d 0 %d %d" width="%[2]d" height="%[3]d" font-size="13" `+
		`font-family="ui-monospace, Menlo, Consolas, monospace" text-anchor="middle" fill="#1f2937">`+
		`<title>The states of a record, and what a crash does in each</title><rect x="%[1]d" width="%d" height="%d" rx="8" fill="#fff"/>%s</svg>`,
		left, right-left, bottom, &b)
}

func (s *shape) draw(b *fit.Markup) {
	const head = 6 // of an arrow
	for _, from := range s.above {
		x, y := s.x, s.y
		if s.state != nil {
			x, y = min(max(from.x, s.x-s.width/3), s.x+s.width/3), y-head
			fmt.Fprintf(b, `<path d="M%d %d h8 l-4 %d z" fill="#6b7280"/>`, x-4, y, head)
		}
		start := from.x
		if from.state != nil {
			start = min(max(x, from.x-from.width/3), from.x+from.width/3)
		}
		fmt.Fprintf(b, `<path d="M%d %d V%d C%[1]d %[4]d %d %[4]d %d %d" fill="none" stroke="#6b7280"/>`, start, from.y+from.height, from.end, (from.end+y)/2, x, y)
	}
	y, dark := s.y-4, ""
	if s.state != nil {
		colours := cmp.Or(crashColours[s.state.Crash], [2]string{"#4b5563", "#f3f4f6"})
		y, dark = y+lifePad-2, colours[0]
		fmt.Fprintf(b, `<rect x="%d" y="%d" width="%d" height="%d" rx="8" stroke="%s" fill="%s" stroke-dasharray="%s"/>`,
			s.x-s.width/2, s.y, s.width, s.height, dark, colours[1], map[bool]string{true: "none", false: "5 3"}[s.state.Usual])
	}
	for i, line := range s.lines {
		look := ""
		if y += lifeLine; dark != "" && i == len(s.lines)-1 {
			y, look = y+3, ` font-weight="bold" fill="`+dark+`"`
		}
		b.Put(fmt.Sprintf(`<text x="%d" y="%d"%s>%%s</text>`, s.x, y, look), model.Printable(line))
	}
}
