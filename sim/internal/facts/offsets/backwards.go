package offsets

import (
	"fmt"
	"slices"

	"github.com/hopcheck/hopcheck/model"
)

// Setback is a commit by which a member moves its group backwards, to an offset from before a rebalance.
type Setback struct {
	Commit
	// From is the offset that the group had.
	From int64
}

// String describes it in a clause.
func (s Setback) String() string {
	return fmt.Sprintf("%s moves the committed offset of %s/%d back from %d to %d", s.Request.Proc, s.Topic, s.Partition, s.From, s.Offset)
}

// Backwards returns the setbacks of a run. It does not compare commits in transactions, or two that were under way at once.
// It leaves out kafka-go: its Reader does not tell a program of a rebalance, so each correct one would have setbacks.
func Backwards(h *model.History) (all []Setback) {
	type place struct {
		group string
		partition
	}
	last := make(map[place]Commit)
	for _, c := range Commits(h) {
		in := place{c.Request.Group, c.partition()}
		before, known := last[in]
		if last[in] = c; known && c.Offset < before.Offset && afterRebalance(before, c) && isStale(h, c) {
			all = append(all, Setback{c, before.Offset})
		}
	}
	return slices.DeleteFunc(all, func(s Setback) bool { return h.ClientOf(s.Request.Proc) == model.KafkaGo })
}

// afterRebalance reports whether a member has sent a commit after another was answered, and in another generation.
func afterRebalance(before, c Commit) bool {
	a, b := before.Request, c.Request
	return a.CommitsOffsetsAtOnce() && b.Op == a.Op && b.Member != "" && !b.Late() && before.Response.Seq < b.Seq &&
		(a.Member != b.Member || a.Generation != b.Generation)
}

// isStale reports whether a process commits an offset that it has from before it last joined. It is not so if the process has
// gone back to read from there, as after a seek or an expiry of the offsets.
func isStale(h *model.History, c Commit) bool {
	joined := false
	for i := c.Request.Seq - 2; i >= 0; i-- {
		switch e := &h.Events()[i]; {
		case e.Incarnation() != c.Request.Incarnation():
		case e.Assigns() && e.Group == c.Request.Group:
			joined = true
		case e.Kind == model.Request && e.Op == "Fetch" && slices.ContainsFunc(e.Parts, c.passes):
			return joined
		}
	}
	return joined
}

// passes reports whether a commit is at or above the offset of a part.
func (c Commit) passes(p model.Part) bool {
	return partitionOf(&p) == c.partition() && p.Offset <= c.Offset
}
