package schedule

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
)

// Sentence says what a test did to a process, without the subject: "killed it just after its second OffsetCommit".
func (f Fault) Sentence() string {
	v, _ := verb(f.Verb)
	event := fmt.Sprintf("its %s %s", ordinal(f.At.Nth), f.At.Op)
	if f.At.Kind == model.Reply || f.At.Kind == model.Return {
		event = "the response to " + event
	}
	if f.At.Life > 1 {
		event += fmt.Sprintf(" after its %s restart", ordinal(f.At.Life-1))
	}
	text, optional, _ := strings.Cut(v.did, "[")
	if f.Action.For > 0 {
		text += strings.TrimSuffix(optional, "]")
	}
	return strings.NewReplacer("EVENT", event, "DURATION", f.Action.For.String(), "CODE", f.Action.Code,
		"before|after", map[bool]string{false: "before", true: "after"}[f.Action.After]).Replace(text)
}

// Sentences joins the sentences of some faults. The same fault at several replicas is said once, and so is
// one at several events in a row.
func Sentences(faults []Fault) string {
	var all []string
	for _, f := range faults {
		also := func(further int) bool {
			other := f
			other.At.Nth += further
			return slices.Contains(faults, other)
		}
		text, times := f.Sentence(), 1
		for also(times) {
			times++
		}
		if times > 1 {
			text += fmt.Sprintf(" (%d times in a row)", times)
		}
		if !also(-1) && !slices.Contains(all, text) {
			all = append(all, text)
		}
	}
	return strings.Join(all, " and ")
}

func ordinal(n int) string {
	switch last := n % 10; {
	case n >= 1 && n <= 3:
		return [...]string{"first", "second", "third"}[n-1]
	case last >= 1 && last <= 3 && n%100/10 != 1:
		return fmt.Sprint(n, [...]string{"st", "nd", "rd"}[last-1])
	}
	return fmt.Sprint(n, "th")
}
