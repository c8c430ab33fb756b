package supervise

import (
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/proptest"
	"github.com/hopcheck/hopcheck/sim/internal/facts/health"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
)

func TestIdleTime(t *testing.T) {
	const now = 100 * time.Second
	for name, c := range map[string]struct {
		period, faultsEnd time.Duration
		isOutage, rushes  bool
	}{
		"a quick program":            {0, 0, false, false},
		"a slow sink":                {time.Minute, 0, false, true},
		"its flush is overdue":       {20 * time.Second, 0, false, false},
		"a fault":                    {0, 2 * now, false, true},
		"a slow sink in an outage":   {time.Minute, 2 * now, true, false},
		"just before its end":        {time.Minute, now + time.Second, false, false},
		"just after its end":         {time.Minute, now - time.Second, true, false},
		"a slow sink after that end": {time.Minute, now / 2, true, true},
	} {
		r := &run{Options: Options{Safety: time.Hour}, look: &look{tracker: new(engine.Tracker)}, calm: c.faultsEnd}
		r.Schedule.Period = c.period
		r.look.tracker.Advance.At = time.Second
		records := []model.Part{{Records: []model.Record{{ID: "a"}}}}
		r.look.collecting.apply(&model.Event{At: now - 40*time.Second, Kind: model.Call, Op: "put"})
		for _, ago := range []time.Duration{30 * time.Second, 10 * time.Second} {
			r.look.collecting.apply(&model.Event{At: now - ago, Kind: model.Reply, Op: "Fetch", Parts: records})
		}
		r.SkipsIdleTime = func(duringFault bool) bool { return !duringFault || !c.isOutage }
		until, isAllowed := r.idleTimeAt(now)
		if rushes := until-now > exactBeforeEnd && isAllowed(); rushes != c.rushes {
			t.Errorf("%s: long jumps %v, until %v", name, rushes, until)
		}
	}
}

func TestOverdueFlushOfSinkThatFollowsTheClock(t *testing.T) {
	r := &run{Options: Options{Safety: time.Hour, FollowsClock: true, SkipsIdleTime: func(bool) bool { return true }}, look: &look{tracker: new(engine.Tracker)}}
	r.Schedule.Period, r.look.tracker.Advance.At = time.Minute, time.Second
	for now, rushes := range map[time.Duration]bool{30 * time.Second: true, 59 * time.Second: false, 63 * time.Second: false, 70 * time.Second: true} {
		if until, _ := r.idleTimeAt(now); until-now > exactBeforeEnd != rushes {
			t.Errorf("at %v: long jumps until %v", now, until)
		}
	}
}

func TestEventsThatNeedNoExactTimers(t *testing.T) {
	delivery := model.Event{Kind: model.Reply, Op: "Fetch", Parts: []model.Part{{Records: []model.Record{{ID: "a"}}}}}
	commit, put := model.Event{Kind: model.Request, Op: "OffsetCommit"}, model.Event{Kind: model.Call, Op: "put"}
	for name, c := range map[string]struct {
		collecting
		event  model.Event
		at     time.Duration
		goesOn bool
	}{
		"the first delivery":         {collecting{isSlow: true}, delivery, time.Second, false},
		"a further delivery":         {collecting{isSlow: true, hasRecords: true}, delivery, time.Second, true},
		"a commit before the flush":  {collecting{isSlow: true, hasRecords: true}, commit, time.Second, true},
		"the flush":                  {collecting{isSlow: true, hasRecords: true}, put, time.Second, false},
		"a quick program":            {collecting{hasRecords: true}, delivery, time.Hour, false},
		"early in a probe":           {collecting{mayBeSlow: true, hasRecords: true}, delivery, 20 * time.Second, false},
		"a probe of a silent writer": {collecting{mayBeSlow: true, hasRecords: true}, delivery, 2 * time.Minute, true},
	} {
		if c.event.At = c.at; c.onlyGoesOn(&c.event) != c.goesOn {
			t.Errorf("%s: want %v", name, c.goesOn)
		}
	}
}

func TestTimersAreExactDuringShutdown(t *testing.T) {
	checks := health.Checks{"billing": {Times: health.Times{Grace: time.Hour}}}
	var s shutdowns
	for _, step := range []struct {
		e    model.Event
		want time.Duration
	}{
		{model.Event{At: time.Second, Kind: model.Stop, Proc: "mailer/0", Life: 1}, 31 * time.Second},
		{model.Event{At: time.Second, Kind: model.Stop, Proc: "billing/0", Life: 1}, time.Hour + time.Second},
		{model.Event{At: 2 * time.Second, Kind: model.Exit, Proc: "billing/0", Life: 1}, 31 * time.Second},
	} {
		if s.apply(&step.e, checks); s.until() != step.want {
			t.Errorf("after %s of %s: until %v, want %v", step.e.Kind, step.e.Proc, s.until(), step.want)
		}
	}
}

func TestRepeatedCommitIsNoWork(t *testing.T) {
	h := proptest.History(t, `1 1s p/0 life 1 request OffsetCommit 1 group=g [orders/0 @3]
2 1s p/0 life 1 reply OffsetCommit 1 done of=1 group=g [orders/0 @3]
3 6s p/0 life 1 request OffsetCommit 2 group=g [orders/0 @3]
4 11s p/0 life 1 request OffsetCommit 3 group=g [orders/0 @3] [orders/1 @3]
`)
	v := model.NewView()
	for _, e := range h.Events() {
		if v.Apply(&e); repeatsCommit(v, &e) != (e.Seq == 3) {
			t.Errorf("event %d: the answer is wrong", e.Seq)
		}
	}
}
