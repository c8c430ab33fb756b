package story

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
)

// TestAdviceOnAutomaticCommits has a program with librdkafka that is killed between a commit and the put of its two records.
func TestAdviceOnAutomaticCommits(t *testing.T) {
	run := func(at, commit string, then ...string) *model.History {
		return runOfClient(t, "librdkafka", at, append([]string{commit}, then...)...)
	}
	from := func(source string) string {
		return strings.Replace(commitsBoth, "group=g", fmt.Sprintf("source=%q group=g", source), 1)
	}
	for name, c := range map[string]struct {
		at, commit string
		advises    bool
	}{
		"a line of the program":             {"6s", from("app.py:7"), false},
		"sooner than a timer":               {"1.2s", commitsBoth, false},
		"it may be the timer":               {"6s", commitsBoth, true},
		"a quick timer, in the background":  {"1.2s", from(model.Background), true},
		"soon, but a rebalance may make it": {"1.2s", commitsBoth + "\nrequest JoinGroup 1", true},
	} {
		s := Tell(run(c.at, c.commit, "crash"), lost, run(c.at, c.commit, call("put", "b/1", 0, 1)))
		if s.Cause == nil || !strings.HasPrefix(s.Cause.Cure, "A crash can lose all records since the last object") {
			t.Fatalf("%s:\n%s", name, s.Text(120))
		}
		if advises := strings.Contains(s.Cause.Cure+s.Cause.Setting, "auto"); advises != c.advises ||
			advises && !strings.HasPrefix(s.Cause.Setting, "If automatic commits are on") {
			t.Errorf("%s:\n%s", name, s.Text(120))
		}
	}
}

// TestTimerShowsWhileIdle has a commit without a line, which comes late enough for a timer.
func TestTimerShowsWhileIdle(t *testing.T) {
	const idle = "10s: request Fetch 2\n300s: request Fetch 3"
	for name, c := range map[string]struct {
		client, end string
		advises     bool
	}{
		"no commit while idle":            {"kafka-python", idle, false},
		"the run ends too soon":           {"kafka-python", "10s: request Fetch 2\n20s: request Fetch 3", true},
		"the timer commits again":         {"kafka-python", "10s: request Fetch 2\n296s: request OffsetCommit 2\n300s: request Fetch 3", true},
		"a timer that needs a new offset": {"librdkafka", idle, true},
	} {
		calm := runOfClient(t, c.client, "6s", commitsBoth, call("put", "b/1", 0, 1))
		s := Tell(runOfClient(t, c.client, "6s", commitsBoth, "crash", c.end), lost, calm)
		if s.Cause == nil || strings.Contains(s.Cause.Setting, "automatic") != c.advises {
			t.Errorf("%s:\n%s", name, s.Text(120))
		}
	}
}

// runOfClient has two records that are delivered, and then some events at one time. One that begins with its own time is of the next life.
func runOfClient(t *testing.T, client, at string, events ...string) *model.History {
	text := `1 1s world/0 life 1 reply Produce 1 done [in/0 @0 {@0 id=4700000001} {@1 id=4700000002}]
2 1s p/0 life 1 request ApiVersions 1 setting="client=` + client + `"
3 1s p/0 life 1 reply Fetch 1 done [in/0 {@0 id=4700000001} {@1 id=4700000002}]
`
	for i, e := range strings.Split(strings.Join(events, "\n"), "\n") {
		if own, rest, found := strings.Cut(e, "s: "); found {
			text += fmt.Sprintf("%d %ss p/0 life 2 %s\n", i+4, own, rest)
		} else {
			text += fmt.Sprintf("%d %s p/0 life 1 %s\n", i+4, at, strings.ReplaceAll(e, "OF", fmt.Sprint("of=", i+3)))
		}
	}
	h, err := model.Read(strings.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	h.Append(props.Delivery{Topic: "in", Group: "g", Reference: new(props.Reference)}.Note(h))
	return h
}
