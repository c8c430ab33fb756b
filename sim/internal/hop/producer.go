package hop

import (
	"bytes"
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/claims"
	"github.com/hopcheck/hopcheck/sim/internal/collection"
	"github.com/hopcheck/hopcheck/sim/internal/message"
	"github.com/hopcheck/hopcheck/sim/internal/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/verdict"
	"github.com/hopcheck/hopcheck/sim/request"
)

// checkSource returns an error for fields that do not fit the kind of input.
func (h Hop) checkSource() error {
	switch {
	case h.Rest < 0:
		return message.Wrongf("%s is %v: want a time above 0", message.RestField, h.Rest)
	case h.Request == "" && slices.Contains(h.Claims, claims.AllOrNothing):
		return message.Wrongf("%s: %q needs %s. A record of a topic must have all its rows anyway", message.ClaimsField, claims.AllOrNothing, message.RequestField)
	case h.Request == "" && h.retries:
		return message.Wrongf("%s: %q needs %s. For records that a producer sends twice, use %q", message.WithField, Retries, message.RequestField, model.InputResent)
	case h.Request == "":
		return nil
	case h.Topic != "" || h.Group != "" || len(h.With) > 0:
		return message.Wrongf("%s, %s and %s are about an input topic, but with %s the input is requests", message.TopicField, message.GroupField, message.WithField, message.RequestField)
	}
	if _, err := request.Parse(h.Request); err != nil {
		return message.Wrongf("%s: %w", message.RequestField, err)
	}
	return nil
}

// findListener is the end of findInput for a program that gets requests.
func (f *finder) findListener() error {
	t, _ := request.Parse(f.Request) // see checkSource
	f.d.Topic = model.HTTPRequests
	f.d.Request = t.String()
	f.w.Hop.Caller = scenario.Caller{Requests: t.Names(), Retries: f.retries}
	if !slices.ContainsFunc(f.seen.Events(), func(e model.Event) bool { return e.Op == model.Listens }) {
		where := "any port"
		if t.Port != "" {
			where = "port " + t.Port
		} else if f.seen.RealTime() {
			where = fmt.Sprintf("the port in the variable PORT (name another one as in '%s :8080%s')", t.Method, t.Path)
		}
		return message.Errorf("the program does not listen at %s%s", where, ending(f.seen))
	}
	f.w.Input = f.input(f.d.Topic)
	addStatedTopics(&f.w, f.Sinks)
	return nil
}

// orderRequests lets the requests of one key follow each other, if an order is claimed. A program can keep that order only if
// it sees the key.
func (f *finder) orderRequests() error {
	if f.Request == "" || !f.d.ClaimsAny(claims.InOrder, claims.LatestWins) {
		return nil
	}
	t, _ := request.Parse(f.Request) // see checkSource
	f.w.Hop.OrderedRequests = &t
	counted := len(f.Input) > 0 && strings.Contains(fmt.Sprint(f.Input[0].Value, f.Input[0].Headers), "{n}")
	for _, in := range f.w.Input(rand.New(rand.NewPCG(1, 1))) {
		key, marked := t.Key("", in.Key)
		if len(key) == 0 || !marked && !counted && !bytes.Contains(fmt.Appendf(nil, "%s %s", in.Value, in.Headers), key) {
			return message.Wrongf(`%s: only requests with the same key have an order. Put the mark {n} where the key is, as in `+
				`{"id":"{id}","customer":"c-{n}"}, or give each record a key that is also in its value`, message.ClaimsField)
		}
	}
	return nil
}

// accepts returns an error if a program has accepted no request in a run, or only the first of many.
func accepts(h *model.History) error {
	accepted := 0
	refused := 0
	first := ""
	for n := range model.Notes(h, "answer") {
		if nth, of := n.Event.InSequence(); n.Event.Outcome != model.Done {
			refused = refused + 1
			first = cmp.Or(first, n.Event.Note)
		} else if nth == of {
			accepted++
		}
	}
	if accepted > 1 || accepted > refused {
		return nil
	}
	if err := breaksOff(h); err != nil {
		return err
	}
	answer := message.Wordsf("%s", model.Printable(first))
	if first == "" {
		answer = message.Wordsf("nothing%s", ending(h))
	}
	return message.Errorf("%w: %d of %d requests got 2xx in a run without faults. The program answered %s", verdict.ErrNotTested,
		accepted, claims.CountInput(h, model.HTTPRequests), answer)
}

// claimAtomic adds the default claim of a program that writes rows and records for requests.
func (f *finder) claimAtomic() error {
	switch can := len(f.d.RequestGuarantees()) > 0; {
	case !can && f.d.ClaimsAny(claims.AllOrNothing):
		return fmt.Errorf("%w: %q is claimed, but requests have results in only one topic or table\nwithout faults:%s",
			verdict.ErrNotTested, claims.AllOrNothing, props.HoldingLines(f.d.Holdings))
	case can && f.d.HasSink(claims.IsTableWithIDs) && f.d.HasSink(claims.IsTopicWithIDs) && (f.unclaimed || f.d.ClaimsAny(claims.ExactlyOnce)):
		f.d.Claims = collection.Including(f.d.Claims, string(claims.AllOrNothing))
	}
	return nil
}
