package cover

import (
	"slices"
	"strings"
	"testing"
)

func TestWritesThatLackAFault(t *testing.T) {
	for name, c := range map[string]struct {
		table    Table
		warning  string
		untested bool
	}{
		"both have met it": {table: Table{Writes: []Write{{"put a", Met, Met}}}},
		"no kill":          {Table{Writes: []Write{{"put a", NotMet, Met}}}, "no kill has met the write put a", true},
		"no refusal":       {Table{Writes: []Write{{"put a", Met, NotMet}}}, "no refusal has met the write put a", true},
		"a limit of the user": {
			Table{Left: 3, Writes: []Write{{"put a", Met, NotMet}}},
			"no refusal has met the write put a", true,
		},
		"an accepted risk": {
			Table{Writes: []Write{{"put a", Met, LeftOut}}},
			"no refusal has met the write put a, because that risk is accepted", false,
		},
		"the risk of the other fault is accepted": {
			Table{Writes: []Write{{"put a", NotMet, LeftOut}}}, "no kill and no refusal has met the write put a", true,
		},
	} {
		if got := strings.Join(c.table.Gaps(), "\n"); got != c.warning {
			t.Errorf("%s: the warning is %q, want %q", name, got, c.warning)
		}
		if got := c.table.Untested(); strings.Contains(got, "--without 'untested:put a'") != c.untested {
			t.Errorf("%s: Untested is %q", name, got)
		}
		if got := c.table.Untested(); strings.Contains(got, "try a longer one") != (c.table.Left > 0) {
			t.Errorf("%s: %d runs are left, and Untested is %q", name, c.table.Left, got)
		}
	}
}

func TestShardsMeetAWriteTogether(t *testing.T) {
	got := joinWrites([]Write{{"put a", Met, NotMet}}, []Write{{"put a", NotMet, Met}, {"put b", NotMet, NotMet}})
	if want := []Write{{"put a", Met, Met}, {"put b", NotMet, NotMet}}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestNoPassBeforeTheCore(t *testing.T) {
	met := []Write{{"put a", Met, Met}}
	if why := (&Table{Left: 3, CoreLeft: 1, Writes: met}).Untested(); why == "" {
		t.Error("it passes without its whole core")
	}
	if why := (&Table{Left: 3, Writes: met}).Untested(); why != "" {
		t.Errorf("after its core, it is untested because %s", why)
	}
}

func TestTableSaysWhereTheCopiesAre(t *testing.T) {
	const line = "twice: the copies are in topic events"
	rows := []Row{{"UPDATE outbox", []Cell{{Fault: "refused", Verdict: "twice", Runs: 1}}}}
	writes := []Write{{"UPDATE outbox", Met, Met}, {"Produce events", Met, Met}}
	for n, want := range map[int]bool{1: false, 2: true} {
		table := &Table{Columns: []string{"refused"}, Rows: rows, Writes: writes[:n], Copied: []string{"topic events"}}
		for _, text := range []string{table.String(), table.Brief(100)[0]} {
			if strings.Contains(text, line) != want {
				t.Errorf("with %d kinds of write, want the line %v:\n%s", n, want, text)
			}
		}
	}
}
