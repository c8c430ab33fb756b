package cover

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/util/collection"
	"github.com/hopcheck/hopcheck/sim/internal/util/fit"
)

// Crashes says what a crash at each moment of the table's runs would have left of a record, and what real kills there have done.
type Crashes struct {
	// Moments counts requests, calls and responses.
	Moments int     `json:"moments"`
	States  []State `json:"states"`
	Pairs   []Pair  `json:"pairs,omitempty"`
	// Cut counts further states and pairs, which got no kill because there are too many. CutEarly counts the Early ones among them.
	Cut      int `json:"cut,omitempty"`
	CutEarly int `json:"cut_early,omitempty"`
	// Incomplete says that the program may keep what no request shows, such as files.
	Incomplete bool `json:"incomplete,omitempty"`
}

// State is what a crash leaves of one record.
type State struct {
	// Program and Topic are "" if there is only one.
	Program string `json:"program,omitempty"`
	Topic   string `json:"topic,omitempty"`
	// Facts are such as "in table orders" and "committed".
	Facts []string `json:"facts"`
	// Early says that the record is committed, and still lacks a result. Serious says that its ID shows that.
	Early   bool `json:"early,omitempty"`
	Serious bool `json:"serious,omitempty"`
	// Usual says that a run without faults has the state.
	Usual bool `json:"usual,omitempty"`
	// Crash is what became of such a record after a kill. It is "" if no kill has met the state.
	Crash string  `json:"crash,omitempty"`
	From  []Arrow `json:"from,omitempty"`
}

// Arrow is a request that leads to a state from another one, which has its [State.String] here.
type Arrow struct {
	State   string `json:"state"`
	Request string `json:"request"`
}

// Pair has the states of a record and of the next one in its partition.
type Pair struct {
	First  string `json:"first"`
	Next   string `json:"next"`
	Killed bool   `json:"killed"`
}

// The values of [State].Crash, beside [Unknown].
const (
	Safe     = "safe"
	Repeated = "repeated"
	Half     = "half done"
	Lost     = "lost"
)

// WorseCrash returns one of two values of [State].Crash.
func WorseCrash(a, b string) string {
	if order := []string{Safe, Unknown, Repeated, Half, Lost}; slices.Index(order, b) > slices.Index(order, a) {
		return b
	}
	return a
}

func (s State) lines() []string {
	if s.Early {
		return append(slices.Clip(s.Facts), "a result is missing")
	}
	return s.Facts
}

// owner names the program and the topic of a state, or is "" if there is only one of each.
func (s State) owner() string { return strings.TrimSpace(s.Program + " " + s.Topic) }

// String returns such as "billing: in table orders, committed".
func (s State) String() string {
	return model.Printable(strings.TrimPrefix(s.owner()+": ", ": ") + strings.Join(s.lines(), ", "))
}

// CrashLines returns indented lines for a verdict, each after a newline. The table may be nil.
func (t *Table) CrashLines() string {
	if t == nil || t.Crashes == nil {
		return ""
	}
	return "\n  crashes: " + strings.Join(t.Crashes.sentences(), "\n    ")
}

func (c *Crashes) sentences() []string {
	const mostNamed = 3
	missed := slices.DeleteFunc(slices.Clone(c.States), func(s State) bool { return s.Crash != "" })
	all := []string{fmt.Sprintf("%s in %s; killed in %s", fit.Count(c.Moments, "moment"), fit.Count(len(c.States), "state"), share(len(missed), len(c.States)))}
	if n := len(slices.DeleteFunc(slices.Clone(c.Pairs), func(p Pair) bool { return p.Killed })); n > 0 {
		all[0] += fmt.Sprintf(", and in %d of %s of states", len(c.Pairs)-n, fit.Count(len(c.Pairs), "pair"))
	}
	for _, s := range missed[:min(len(missed), mostNamed)] {
		all = append(all, "no kill met: "+s.String())
	}
	if c.Cut > 0 {
		all = append(all, fmt.Sprintf("the number of states is bounded: %d more got no kill", c.Cut))
	}
	if c.Incomplete {
		all = append(all, "these states lack what no request shows, such as files")
	}
	return all
}

func share(missed, of int) string {
	if missed == 0 {
		return "all " + strconv.Itoa(of)
	}
	return strconv.Itoa(of - missed)
}

// crashRisk accepts untested crash states.
const crashRisk = UntestedRisk + "crashes"

// crashGap names a state without a kill in which a record is committed and not stored, or returns "". It is enough if a kill has met
// one in which even less is stored: that has shown whether the program finishes such a record after its restart.
func (t *Table) crashGap() string {
	if t == nil || t.Crashes == nil || t.accepts(crashRisk) {
		return ""
	}
	for _, s := range t.Crashes.States {
		shown := func(met State) bool {
			return met.Early && met.Crash != "" && met.owner() == s.owner() &&
				!slices.ContainsFunc(met.Facts, func(fact string) bool { return !slices.Contains(s.Facts, fact) })
		}
		if s.Serious && !slices.ContainsFunc(t.Crashes.States, shown) {
			return fmt.Sprintf("a crash may lose a record in the state %q, and no kill has met that state", s)
		}
	}
	if n := t.Crashes.CutEarly; n > 0 {
		return "a crash may lose a record in " + fit.Count(n, "state") + " beyond the bound"
	}
	return ""
}

// join adds the crashes of another shard. Both may be nil.
func (c *Crashes) join(other *Crashes) *Crashes {
	if other == nil {
		return c
	} else if c == nil {
		c = new(Crashes)
	}
	c.Moments, c.Incomplete = c.Moments+other.Moments, c.Incomplete || other.Incomplete
	c.Cut, c.CutEarly = max(c.Cut, other.Cut), max(c.CutEarly, other.CutEarly)
	for _, s := range other.States {
		i := slices.IndexFunc(c.States, func(known State) bool { return known.String() == s.String() })
		if i < 0 {
			i, c.States = len(c.States), append(c.States, s)
		}
		sum := &c.States[i]
		sum.Crash, sum.Usual, sum.Serious = WorseCrash(sum.Crash, s.Crash), sum.Usual || s.Usual, sum.Serious || s.Serious
		for _, a := range s.From {
			sum.From = collection.Including(slices.Clip(sum.From), a)
		}
	}
	for _, p := range other.Pairs {
		if i := slices.IndexFunc(c.Pairs, func(known Pair) bool { return known.First == p.First && known.Next == p.Next }); i < 0 {
			c.Pairs = append(c.Pairs, p)
		} else if p.Killed {
			c.Pairs[i] = p
		}
	}
	return c
}
