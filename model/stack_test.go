package model

import "testing"

func TestDigestOfAPanic(t *testing.T) {
	digest := func(kind Kind, stack string) string { return historyOf(Event{Kind: kind, Note: stack}).Digest() }
	const (
		saved = "app.Run app.go:7 < sim.Hop.serving.func1 hop_requests.go:80 < sim.Hop.run hop.go:202"
		moved = "app.Run app.go:7 < sim.Hop.serving.func1 requests.go:12 < sim.Hop.run life.go:345"
	)
	if digest(Exit, moved) != digest(Exit, saved) {
		t.Error("the digest changes when the functions of Hopcheck move")
	}
	if digest(Note, moved) == digest(Note, saved) {
		t.Error("two notes that are no stacks have the same digest")
	}
	for _, other := range []string{
		"app.Run app.go:8 < sim.Hop.serving.func1 hop_requests.go:80 < sim.Hop.run hop.go:202",
		"app.Run app.go:7 < sim.Hop.run hop.go:202",
	} {
		if digest(Exit, other) == digest(Exit, saved) {
			t.Errorf("the stack %q has the digest of %q", other, saved)
		}
	}
	h := historyOf(Event{Kind: Exit, Note: moved})
	if h.Digest(); h.Events()[0].Note != moved {
		t.Errorf("Digest has changed the stack to %q", h.Events()[0].Note)
	}
}
