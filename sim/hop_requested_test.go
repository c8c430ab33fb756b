package sim

import (
	"encoding/json"
	"slices"
	"testing"
)

// TestTableVerbs checks the verbs that no random schedule has: the table has leader by default, and hang on request.
func TestTableVerbs(t *testing.T) {
	described := func(text string) World {
		d := HopDescription{Name: "hop"}
		if err := json.Unmarshal([]byte(text), &d); err != nil {
			t.Fatal(err)
		}
		return d.World()
	}
	for name, c := range map[string]struct {
		w    World
		want []string
	}{
		"default":            {Hop{}.Draft("hop"), []string{"leader"}},
		"requested":          {Hop{With: []string{Hang}}.Draft("hop"), []string{"hang", "leader"}},
		"accepted":           {Hop{With: []string{Hang}, Without: []string{"hang", "leader"}}.Draft("hop"), nil},
		"other verbs":        {World{Verbs: []string{"crash"}}, nil},
		"described":          {described(`{"Requested": ["hang"]}`), []string{"hang", "leader"}},
		"an earlier release": {described(`{"Hangs": true}`), []string{"hang", "leader"}},
	} {
		verbs := allowedFaults{world: &c.w, runner: new(Runner)}.faultKindsForTable(false)
		got := slices.DeleteFunc(verbs, func(verb string) bool { return verb != "hang" && verb != "leader" })
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}
