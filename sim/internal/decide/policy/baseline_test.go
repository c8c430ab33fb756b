package policy

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/props/proptest"
)

func TestClaimsNote(t *testing.T) {
	uniform, varied := profileOf(t, "abc"), profileOf(t, "aabc")
	uniform.Delivery.With, varied.Delivery.With = []string{model.InputLarge}, []string{model.InputLarge}
	values := uniform
	values.ComparesValues = true
	whole := historyOf(t, "abbc")
	h, pending := new(model.History), whole.Events()[whole.Len()-3:]
	for _, e := range whole.Events()[:whole.Len()-3] {
		h.Append(e)
	}
	for _, c := range []struct {
		mode           Capabilities
		profile        ProgramProfile
		schedule, want string
	}{
		{simulation, varied, "flood", "that of the spec"},
		{jumping, uniform, "crash bursts", "full"},
		{jumping, varied, "", "full"},
		{jumping, uniform, "crash gaps", "general, usual records"},
		{jumping, uniform, "quiet", "general, usual records"},
		{jumping, varied, "quiet", "full"},
		{jumping, values, "quiet", "its own"},
		{jumping, varied, "flood", "its own"},
		{jumping, varied, "crash flood", "general"},
		{jumping, varied, "crash gaps", "full"},
	} {
		tester, want := newTester(t, c.mode, c.profile), c.profile.Delivery
		spec := RunSpec{Schedule: scheduleOf(c.schedule), reference: want.Learn(historyOf(t, "abcc"))}
		switch c.want {
		case "that of the spec":
			want.Reference = spec.reference
		case "full":
			want.Reference = want.Learn(historyOf(t, "abc"))
		case "its own":
			want.Reference = want.Learn(whole)
		case "general, usual records":
			want.With = nil
		}
		if got := tester.NewClaimsEvent(spec, h, pending...).Note; got != want.Note(h).Note {
			t.Errorf("%q: want %s, got %s", c.schedule, c.want, got)
		}
	}
}

func TestUnfinishedRunsAreNoBaseline(t *testing.T) {
	p, s := profileOf(t, "aabc"), scheduleOf("crash")
	tester := withScript(t, newTester(t, simulation, p), s, "baseline backlog: abbb timeout; baseline usual: aabc; baseline slow: aabcc")
	got, err := tester.SimulateFullBaseline(t.Context(), s)
	if want := p.Delivery.Learn(historyOf(t, "aabc"), historyOf(t, "aabcc")); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, %v", got, err)
	}
}

func TestRecordsThatChangeGetANewBaseline(t *testing.T) {
	const script = "baseline backlog; play by quick: lost; baseline usual; baseline slow; judge by full: lost; baseline slow [0 1 2]; judge by ordered"
	tester, s := newTester(t, simulation, profileOf(t, "aabc")), scheduleOf("crash")
	withScript(t, tester, s, script).Test(t.Context(), s)
	if tester.Baseline.inputFingerprint == "" {
		t.Fatal("the baseline does not know its records")
	}
	tester.Baseline.inputFingerprint = "other records"
	withScript(t, tester, s, "play by quick;"+script).Test(t.Context(), s)
}

func TestInputFingerprint(t *testing.T) {
	of := func(first, second string) string {
		return inputFingerprint(proptest.History(t, "1 1s world/0 life 1 request Produce 1 [orders/0 {id=a} {id=b}]\n"+
			fmt.Sprintf("2 1s world/0 life 1 reply Produce 1 done of=1 [orders/0 @0 {@0 id=a %s} {@1 id=b %s}]\n", first, second)), props.Delivery{Topic: "orders"})
	}
	if of("key=x", "key=y") != of("key=y", "key=x") {
		t.Error("the order of the records matters")
	}
	if of("key=x", "key=y") == of("key=x", "key=z") || of("key=x", "digest=1") == of("key=x", "digest=2") {
		t.Error("other records have the same fingerprint")
	}
}

func TestRealBaselineAfterNewInput(t *testing.T) {
	const both = "baseline usual; baseline slow"
	values, unusual := profileOf(t, "abc"), profileOf(t, "abc")
	values.ComparesValues, unusual.Delivery.With = true, []string{model.InputLarge}
	for _, c := range []struct {
		profile ProgramProfile
		script  string
		runs    int
	}{{profileOf(t, "abc"), "", 0}, {profileOf(t, "aabc"), both, 2}, {values, both, 2}, {unusual, both, 2}} {
		tester := withScript(t, newTester(t, jumping, c.profile), scheduleOf(""), c.script)
		err := tester.ReplaceRealBaseline(t.Context(), scheduleOf(""))
		if runs, _ := tester.Baseline.RealRuns(); err != nil || len(runs) != c.runs {
			t.Errorf("%q: %d runs, %v", c.script, len(runs), err)
		}
	}
}

func TestSchedulesTakeTurnsAtExtendingTheBaseline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tester, s := newTester(t, jumping, profileOf(t, "abc")), scheduleOf("crash gaps")
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		withScript(t, tester, s, "play: values; judge: values; baseline usual; judge").Test(ctx, s)
		if runs, _ := tester.Baseline.RealRuns(); len(runs) != 2 {
			t.Errorf("the baseline has %d runs, want the old one and a new one", len(runs))
		}
		if err := tester.Baseline.lockToExtend(ctx); err != nil {
			t.Fatal("the first schedule has kept the lock")
		}
		if run, _ := withScript(t, tester, s, "play: values").Test(ctx, s); !errors.Is(run.Err, ErrInterrupted) {
			t.Errorf("while another schedule has the lock: %v", run.Err)
		}
	})
}

func TestBaselinesAreBounded(t *testing.T) {
	var all BaselineCache
	first := all.ForInput("first")
	for n := range 31 {
		if all.ForInput(fmt.Sprint(n)) == first || all.ForInput("first") != first {
			t.Fatalf("wrong baseline with %d inputs", n+2)
		}
	}
	all.ForInput("one too many")
	if all.ForInput("first") == first {
		t.Error("the cache grows without a bound")
	}
}

// Each real run has other IDs.
func TestRealRunsKeepTheirBaseline(t *testing.T) {
	for mode, script := range map[Capabilities]string{realClock: "play", staging: "play by full"} {
		tester, s := newTester(t, mode, profileOf(t, "abc")), scheduleOf("crash")
		tester.Baseline.inputFingerprint = "other records"
		withScript(t, tester, s, script).Test(t.Context(), s)
	}
}

// TestEachCheckWritesItsReference reads the note of the history that counts, by which a saved run is judged again.
func TestEachCheckWritesItsReference(t *testing.T) {
	p, s := profileOf(t, "abc"), scheduleOf("crash")
	usual, other := historyOf(t, "abc"), historyOf(t, "abbc")
	inOrder := p.deliveryWithReference(p.Delivery.Learn(usual)).Learn(other)
	for _, c := range []struct {
		mode   Capabilities
		script string
		want   *props.Reference
	}{
		{simulation, "play by general: lost; baseline backlog: abbc; baseline usual; baseline slow; judge by full", p.Delivery.Learn(other, usual, usual)},
		{staging, "play by full: values; baseline slow [0 1 2]: abbc; judge by ordered", inOrder},
		{realClock, "play: values; baseline slow [0 1 2]: cba; baseline slow [0 1 2] slower: abbc; judge", inOrder},
		{realClock, "play: values; baseline slow [0 1 2]; judge: values; judge: values; baseline usual: abbc; judge", p.Delivery.Learn(usual, other)},
	} {
		final, _ := withScript(t, newTester(t, c.mode, p), s, c.script).Test(t.Context(), s)
		if got := final.History.Events()[final.History.Len()-1].Note; got != p.deliveryWithReference(c.want).Note(usual).Note {
			t.Errorf("%s\ngot %s", c.script, got)
		}
	}
}
