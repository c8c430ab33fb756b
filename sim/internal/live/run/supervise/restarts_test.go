package supervise

import (
	"slices"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/model"
)

func TestCrashLoop(t *testing.T) {
	refused := model.Event{Kind: model.Call, Op: model.HTTP, Key: "POST api:80/labels", Outcome: model.NotDone}
	exit := model.Event{Kind: model.Exit}
	returns := func(op, note, lsn string) model.Event {
		return model.Event{Kind: model.Return, Op: op, Note: note, LSN: lsn, Outcome: model.Done}
	}
	produce := func(digest string) model.Event {
		return model.Event{Kind: model.Request, Op: "Produce", Parts: []model.Part{{Topic: "t", Records: []model.Record{{Digest: digest}}}}}
	}
	fetch := func(topic string) model.Event {
		return model.Event{Kind: model.Reply, Op: "Fetch", Parts: []model.Part{{Topic: topic}}}
	}
	for name, c := range map[string]struct {
		second  []model.Event
		repeats bool
	}{
		"the same refusal":       {[]model.Event{refused, exit}, true},
		"a read":                 {[]model.Event{returns("get", "", ""), refused, exit}, true},
		"a known row":            {[]model.Event{returns("sql-insert", "INSERT 0 0", ""), refused, exit}, true},
		"the same record":        {[]model.Event{produce("try 1"), refused, exit}, true},
		"counts in a topic":      {[]model.Event{produce("try 2"), refused, exit}, false},
		"reads its own records":  {[]model.Event{fetch("t"), produce("try 1"), refused, exit}, false},
		"reads only its input":   {[]model.Event{fetch("in"), produce("try 1"), refused, exit}, true},
		"counts in a table":      {[]model.Event{returns("sql-update", "UPDATE 1", ""), refused, exit}, false},
		"counts in a function":   {[]model.Event{returns("sql-select", "SELECT 1", "7"), refused, exit}, false},
		"counts in Redis":        {[]model.Event{refused, returns("redis-incr", "", ""), exit}, false},
		"another request":        {[]model.Event{{Kind: model.Call, Op: "put", Outcome: model.NotDone}, exit}, false},
		"killed":                 {[]model.Event{refused, {Kind: model.Crash}}, false},
		"exits without an error": {[]model.Event{exit}, false},
	} {
		var loop crashLoop
		if loop.add([]model.Event{produce("try 1"), refused, exit}) {
			t.Fatal("the first life repeats none")
		}
		if got := loop.add(c.second); got != c.repeats {
			t.Errorf("%s: repeats is %v", name, got)
		}
	}
}

func TestEqualCommitsMayCountTries(t *testing.T) {
	life := []model.Event{
		{Kind: model.Call, Op: "put", Outcome: model.NotDone},
		{Kind: model.Request, Op: "OffsetCommit", Parts: []model.Part{{Topic: "in", Offset: 3}}},
		{Kind: model.Exit},
	}
	var loop crashLoop
	for i := range 3 {
		if loop.add(life) {
			t.Errorf("life %d is taken for a repeat", i+1)
		}
	}
}

func TestBackOffLeavesOneLifeInTheOutage(t *testing.T) {
	loop := crashLoop{lifetime: 4 * time.Second}
	got := []time.Duration{loop.backOff(160 * time.Second), loop.backOff(9 * time.Second)}
	if !slices.Equal(got, []time.Duration{147 * time.Second, 9 * time.Second}) {
		t.Error(got)
	}
}

func TestOnlyAnIdleProgramGetsLongJumps(t *testing.T) {
	records := []model.Part{{Records: []model.Record{{ID: "a"}}}}
	for isWork, events := range map[bool][]model.Event{
		false: {
			{Kind: model.Request, Op: "Heartbeat"}, {Kind: model.Reply, Op: "Fetch"},
			{Kind: model.Request, Op: "Produce", Outcome: model.NotDone},
		},
		true: {
			{Kind: model.Reply, Op: "Fetch", Parts: records}, {Kind: model.Request, Op: "Produce"}, {Kind: model.Request, Op: "OffsetCommit"},
			{Kind: model.Call, Op: "get", Outcome: model.NotDone}, {Kind: model.Start}, {Kind: model.Fault},
		},
	} {
		for _, e := range events {
			if exact := exactTimeAfter(&e); (exact > 0) != isWork {
				t.Errorf("%s %s: %v", e.Kind, e.Op, exact)
			}
		}
	}
}
