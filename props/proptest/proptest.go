// Package proptest tests properties with small histories.
//
// This package is not for users of Hopcheck.
package proptest

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
)

// History reads a history in text form.
func History(t testing.TB, text string) *model.History {
	t.Helper()
	h, err := model.Read(strings.NewReader(strings.TrimLeft(text, "\n")))
	if err != nil {
		t.Fatalf("%v in\n%s", err, text)
	}
	return h
}

// Edge is a history that only just breaks a property, or only just does not. Want has a part of each expected
// witness. It is empty if the property holds.
type Edge = struct {
	Name, History string
	Want          []string
}

// Edges tests the property with each history.
func Edges(t *testing.T, p props.Property, edges []Edge) {
	t.Helper()
	for _, e := range edges {
		t.Run(e.Name, func(t *testing.T) {
			t.Helper()
			var got []string
			for _, b := range props.Judge(History(t, e.History), []props.Property{p}) {
				got = append(got, b.Witness)
			}
			contains := cmp.Comparer(func(a, b string) bool {
				return strings.Contains(a, b) || strings.Contains(b, a)
			})
			if diff := cmp.Diff(e.Want, got, contains); diff != "" {
				t.Errorf("witnesses (-want +got):\n%s", diff)
			}
		})
	}
}

// Case is a property, and what it must find in its history Breaks.
type Case = struct {
	props.Property
	Want []props.Broken
}

// One returns the expected result for a history that breaks a property in one way.
func One(witness string, seqs ...int64) []props.Broken {
	return []props.Broken{{Witness: witness, Seqs: seqs}}
}

// Own tests what is the same for every property: the form of its name and sentence, and its two histories. It must
// find nothing in a run without an audit, and must not change a history.
func Own(t *testing.T, cases []Case) {
	unaudited := History(t, `
1 1s player/0 life 1 note send [learning.progress/-1 {id=ev-1}]
2 2s player/0 life 1 note ack done [learning.progress/0 {@0 id=ev-1}]
3 3s player/0 life 1 note answer done [""/-1 {id=ev-1}]
`)
	for _, p := range cases {
		t.Run(p.Name, func(t *testing.T) {
			if stem, what, ok := strings.Cut(p.Name, "/"); !ok || stem == "" || what == "" {
				t.Errorf("name %q is not <property>/<what>", p.Name)
			}
			if !strings.HasSuffix(p.Says, ".") || strings.Contains(p.Says, "\n") {
				t.Errorf("%q is not one sentence on one line", p.Says)
			}
			if got := p.Check(History(t, p.Holds)); len(got) > 0 {
				t.Errorf("the history that holds breaks it: %v", got)
			}
			for i := range p.Want {
				p.Want[i].Property = p.Name
			}
			h := History(t, p.Breaks)
			got := props.Judge(h, []props.Property{p.Property})
			if diff := cmp.Diff(p.Want, got, cmpopts.IgnoreTypes(props.About{})); diff != "" {
				t.Errorf("breaking history (-want +got):\n%s", diff)
			}
			for _, h := range []*model.History{new(model.History), unaudited} {
				if got := p.Check(h); len(got) > 0 {
					t.Errorf("on %d events without an audit: %v", h.Len(), got)
				}
			}
			unchanged(t, p.Breaks, cases)
		})
	}
}

// unchanged tests that the checks do not change the history. They share its slices.
func unchanged(t *testing.T, history string, cases []Case) {
	h := History(t, history)
	for _, p := range cases {
		p.Check(h)
	}
	var before, after strings.Builder
	if err := History(t, history).WriteText(&before); err != nil {
		t.Fatal(err)
	}
	if err := h.WriteText(&after); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(before.String(), after.String()); diff != "" {
		t.Errorf("judging changed the history (-before +after):\n%s", diff)
	}
}

// Sight is a [props.Sometimes], with a history that shows it and one that does not.
type Sight = struct {
	props.Sometimes
	Seen, Not string
}

// Sometimes tests each Sight with its two histories and with an empty one.
func Sometimes(t *testing.T, all []Sight) {
	t.Helper()
	for _, c := range all {
		t.Run(c.Name, func(t *testing.T) {
			if !c.Sometimes.Seen(History(t, c.Seen)) {
				t.Error("not seen where it is")
			}
			if c.Sometimes.Seen(History(t, c.Not)) || c.Sometimes.Seen(new(model.History)) {
				t.Error("seen where it is not")
			}
		})
	}
}
