package ownfaults

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"runtime"
	"sync"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/decode"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/drive/check"
	"github.com/hopcheck/hopcheck/sim/internal/drive/workerpool"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/simtest"
	. "github.com/hopcheck/hopcheck/sim/internal/testkit/testprograms"
	"github.com/hopcheck/hopcheck/sim/rule"
	"github.com/hopcheck/hopcheck/sim/tap"
)

// faultVariable has the [fault] of a subject, as JSON.
const faultVariable = "HOPCHECK_OWN_FAULT"

// fault makes one call of a function of the user's test fail.
type fault struct {
	// Wrong chooses the program that commits first.
	Wrong bool
	// Call Nth of Callback fails in one of the ways. With InWorker, only the calls in a worker count.
	Callback, Way string
	Nth           int
	InWorker      bool
}

// ways are those in which code of a test can fail.
var ways = map[string]func(*testing.T){
	"panic":    func(*testing.T) { panic("planted") },
	"t.Error":  func(t *testing.T) { t.Error("planted") },
	"t.Fatal":  func(t *testing.T) { t.Fatal("planted") },
	"t.Skip":   func(t *testing.T) { t.Skip("planted") },
	"Goexit":   func(*testing.T) { runtime.Goexit() },
	"os.Exit0": func(*testing.T) { os.Exit(0) },
	"os.Exit1": func(*testing.T) { os.Exit(1) },
}

// The files that a subject leaves: if its fault has struck, and how often each callback was called.
const struckFile, callsFile = "struck", "calls"

// subject is the test of a user.
type subject struct {
	fault
	t     *testing.T
	mu    sync.Mutex
	calls map[string]int
}

func newSubject(t *testing.T) *subject {
	s := &subject{t: t, calls: make(map[string]int)}
	if json.Unmarshal([]byte(os.Getenv(faultVariable)), &s.fault) != nil {
		t.Skip("the other tests start this one")
	}
	t.Cleanup(func() {
		if workerpool.ParentPoolIfWorker() != nil {
			return
		}
		if err := os.WriteFile(callsFile, []byte(AsJSON(s.calls)), 0o600); err != nil {
			t.Error(err)
		}
	})
	return s
}

// These are further ways for a property: it reports a violation, only this once. A late one waits until the main process is done.
const violates, violatesLate = "violates", "violates late"

// enter is the first line of each callback. It reports whether a property is to be violated.
func (s *subject) enter(callback string) bool {
	s.mu.Lock()
	s.calls[callback]++
	isDue := callback == s.Callback && s.calls[callback] == s.Nth
	s.mu.Unlock()
	if !isDue || s.InWorker != (workerpool.ParentPoolIfWorker() != nil) {
		return false
	}
	if err := os.WriteFile(struckFile, nil, 0o600); err != nil {
		panic(err)
	}
	for s.Way == violatesLate && workerpool.ParentPoolIfWorker().WorkerShouldContinue() {
		time.Sleep(10 * time.Millisecond)
	}
	if fail := ways[s.Way]; fail != nil {
		fail(s.t)
	}
	return s.Way == violates || s.Way == violatesLate
}

func (s *subject) program() func(context.Context) error {
	apply := func(context.Context, *model.Event) error {
		s.enter("Apply")
		return nil
	}
	return Polling(func(j *Job) {
		if s.Wrong {
			j.Commit()
		}
		for _, p := range j.Parcels {
			j.MustPost("/labels", p)
			j.Put(p.ID, p.ID)
			j.Try(func() error {
				return sim.EnvOf(j.Ctx).Call(j.Ctx, tap.Call{Event: model.Event{Op: "insert", Key: p.ID}, Apply: apply})
			})
		}
	})
}

func (s *subject) fake() sim.Fake {
	s.enter("Fakes")
	return sim.Fake{
		Handler: http.HandlerFunc(func(http.ResponseWriter, *http.Request) { s.enter("Handler") }),
	}
}

func (s *subject) hop() sim.Hop {
	return sim.Hop{
		Run: s.program(), Records: 3, Replicas: 1, Partitions: 1, Claims: []sim.Claim{sim.AtLeastOnce},
		Fakes: map[string]func() sim.Fake{"api:80": s.fake, "other:80": func() sim.Fake {
			return sim.Fake{Handler: http.NotFoundHandler(), Holds: func() sim.Tables {
				s.enter("Holds")
				return nil
			}}
		}},
		Formats: []decode.Format{{
			Name: "never",
			Is: func(string, []byte) bool {
				s.enter("Format")
				return false
			},
			Rows: func([]byte) ([]any, error) { return nil, nil },
		}},
		Generator: func(id string) *rapid.Generator[sim.Input] {
			return rapid.Map(rapid.Uint64(), func(seed uint64) sim.Input {
				s.enter("Generator")
				return NewParcel(id, rand.New(rand.NewPCG(seed, 0)))
			})
		},
	}
}

// world adds the callbacks that only a world has.
func (s *subject) world() scenario.World {
	w, err := simtest.HopWorld(s.t, s.hop())
	if err != nil {
		s.t.Fatal(err)
	}
	w.Properties = append(w.Properties, props.Property{Name: "anything", Says: "Anything goes.", Check: func(*model.History) []props.Broken {
		s.enter("Property")
		return nil
	}})
	w.Sometimes = append(w.Sometimes, props.Sometimes{Name: "always", Says: "A run happens.", Seen: func(*model.History) bool {
		s.enter("Sometimes")
		return true
	}})
	drained, identify, describe := w.Drained, w.Identify, w.Describe
	w.Drained = func(v *model.View) bool {
		s.enter("Drained")
		return drained(v)
	}
	w.Identify = func(raw tap.Raw) (string, model.Position) {
		s.enter("Identify")
		return identify(raw)
	}
	w.Describe = func(key string, body []byte) ([]model.Part, []model.Count) {
		s.enter("Describe")
		return describe(key, body)
	}
	return w
}

// The callbacks of each subject.
var (
	ofHop   = []string{"Generator", "Fakes", "Handler", "Holds", "Format", "Apply", "Rule"}
	ofWorld = []string{"Property", "Sometimes", "Drained", "Identify", "Describe"}
)

func TestSubjectHop(t *testing.T) {
	s := newSubject(t)
	h := s.hop()
	h.Rules = []sim.Rule{rule.Func("anything", func(_ context.Context, run *rule.Run) ([]string, error) {
		if len(run.Requests) > 0 { // without output, a rule may panic: it has then noticed a loss
			s.enter("Rule")
		}
		return nil, nil
	})}
	sim.CheckHop(t, h)
}

func TestSubjectWorld(t *testing.T) { check.World(t, newSubject(t).world()) }

// TestSubjectCheap has runs without Kafka, for long campaigns.
func TestSubjectCheap(t *testing.T) {
	s := newSubject(t)
	t.Cleanup(func() {
		if s.enter("Cleanup"); s.calls["Property"] > 10 {
			s.enter("CleanupAfterWork")
		}
	})
	s.enter("Before")
	put := func(ctx context.Context, env sim.Env) (err error) {
		for i := 0; i < 3 && err == nil; i++ {
			_, err = env.Objects.Put(ctx, "a", nil)
		}
		return err
	}
	run := func(ctx context.Context, env sim.Env) error { return put(ctx, env) }
	if s.Wrong { // another program
		run = put
	}
	check.World(t, simtest.World(sim.World{
		Name: "puts", Topics: []sim.Topic{{Name: "unused", Partitions: 1}}, Processes: []sim.Process{{Name: "p", Run: run}},
		Properties: []props.Property{{Name: "anything", Says: "Anything goes.", Check: func(*model.History) []props.Broken {
			if s.enter("Property") {
				return []props.Broken{{Witness: "only once"}}
			}
			return nil
		}}},
	}))
	s.enter("After")
}

func TestMain(m *testing.M) {
	status := m.Run()
	var f fault
	if json.Unmarshal([]byte(os.Getenv(faultVariable)), &f) == nil && f.Callback == "TestMain" {
		fmt.Println("a goroutine has leaked")
		status = 1
	}
	os.Exit(status)
}
