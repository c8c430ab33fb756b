package props

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/baseline"
	"github.com/hopcheck/hopcheck/props/internal/diff"
	"github.com/hopcheck/hopcheck/props/internal/excuse"
	"github.com/hopcheck/hopcheck/props/internal/list"
	"github.com/hopcheck/hopcheck/props/internal/observe"
)

// Delivery describes a program that reads a topic as a consumer group. For each record it leaves an effect: a
// record in another topic, an object, or a call to another server. An effect has the ID of its record. If it
// belongs to several records, it has their IDs, joined by [And].
type Delivery struct {
	Topic, Group string
	// Streams are further topics whose records are judged like those of Topic.
	Streams []Stream `json:",omitempty"`
	// Reads are other topics that the program reads, such as one for retries. Records in them are not effects.
	Reads []string
	// Joins are further topics that get input. Records in them are not effects either.
	Joins []string `json:",omitempty"`
	// Entities says that input records with the same ID are the events of one entity, in Topic and in Joins.
	Entities bool `json:",omitempty"`
	// Windows says that each run has the same windows of event time, and must write the rows of each exactly once.
	Windows bool `json:",omitempty"`
	// Compacted says that the topic is compacted: records that compaction removed need no effect.
	Compacted bool
	// Always are sinks, named as in [Effect].Sink. A record must have an effect in all of them, or one in any
	// other sink, such as a dead-letter topic. Nil: one effect anywhere is enough. A Reference replaces it.
	Always []string
	// Times is how many effects a record may have in a sink, by [Effect].Sink. Default: one. A Reference replaces
	// it.
	Times map[string]int

	// Sinks are statements about sinks. They win over the Reference.
	Sinks []Sink `json:",omitempty"`
	// Filters says that the program skips some records on purpose: those without an effect in the Reference.
	Filters bool `json:",omitempty"`
	// Reference is what the program writes without faults: see [Delivery.Learn]. If a history has one for its own
	// input, that one counts: see [Delivery.Note].
	Reference *Reference `json:",omitempty"`
	// Claims are what the program must guarantee, such as "at least once". They are only saved with a history.
	Claims []string `json:",omitempty"`
	// Rules are the names of the user's rules: see [Rule]. Blind are those that also hold if the program writes nothing.
	// These too are only saved with a history.
	Rules []string `json:",omitempty"`
	Blind []string `json:",omitempty"`
	// Ruled names the sinks in which the rules notice a loss. A missing row or another value there breaks no other property.
	Ruled []string `json:",omitempty"`
	// With are the kinds of input that were requested, such as [model.InputResent].
	With []string `json:",omitempty"`

	// Rest, if above 0, replaces the commits of Group: a run ends when the output has rested for so long, and then all
	// input must have its effects.
	Rest time.Duration `json:",omitempty"`
	// MayWait is above 0 for a program that writes only full batches. If it has Rest, and a run has more than one record, fewer than so
	// many at the end of each partition need no effect.
	MayWait int `json:",omitempty"`
	// Request is such as "POST /orders" if Topic is [model.HTTPRequests]. It needs Rest.
	Request string `json:",omitempty"`
	// Stages has one for each request, if Request is a sequence: see [Delivery.LearnStages].
	Stages []Stage `json:",omitempty"`
	// Pipeline is set if there are several programs. It needs Rest.
	Pipeline *Pipeline `json:",omitempty"`
}

// And joins the IDs of the records that one effect belongs to: "id1+id2".
const And = observe.And

// Input names where the first program gets records: "topic orders" or "POST /orders".
func (d Delivery) Input() string { return cmp.Or(d.Request, "topic "+d.Topic) }

// program returns d in the form that the stages of the judge take.
func (d Delivery) program() *baseline.Program {
	p := &baseline.Program{
		Input: d.input(), Request: d.Request, Rest: d.Rest, Compacted: d.Compacted, Windows: d.Windows, Filters: d.Filters,
		MayWait: d.MayWait, Claims: d.Claims, Rules: d.Rules, Ruled: d.Ruled,
		PerEvent: slices.Contains(d.Claims, OncePerEventClaim), Pipeline: d.Pipeline.inner(),
		Statements: list.Map(d.Sinks, Sink.inner), Stages: list.Map(d.Stages, Stage.inner), Ref: &cmp.Or(d.Reference, new(Reference)).all,
	}
	if d.Reference == nil {
		p.Plain, p.Always, p.Times = true, d.Always, d.Times
	}
	return p
}

// read applies the Reference of d to a history.
func (d Delivery) read(h *model.History) *baseline.Run { return baseline.Read(d.program(), h) }

// run applies the reference that the history has for its own input, if it has one.
func (d Delivery) run(h *model.History) *baseline.Run { return d.of(h).read(h) }

// Effect is a row that a program wrote for a record: see [Delivery].
type Effect struct {
	Sink  string // where it went: "topic invoices", "objects", "POST payments:80", or the Op of another call
	Place string // which one it is there: an offset, the key of an object, a request
	Seq   int64  // Seq of the event that shows it
	// Replaced says that the row was overwritten or removed, as it should be in a sink that keeps the latest record
	// of each key. [Lost] counts such an effect, [Duplicate] does not.
	Replaced bool
	// Target is the sink with its path, as a [Sink] names it: "objects lake/*.json", "POST payments:80/charges".
	Target string
	// Since is the Seq of the request or call that wrote the row, if that is known, and otherwise Seq.
	Since int64
}

func effectOf(r *observe.Row) Effect {
	return Effect{Sink: r.Server, Place: r.Place, Seq: r.Seq, Replaced: r.Replaced, Target: r.Sink, Since: r.Since}
}

// Effects returns the effects that exist at the end, by the ID of their record. It leaves out records of aborted
// or open transactions, calls that were refused or only read, and rows that were deleted or overwritten. But see
// [Effect].Replaced.
func (d Delivery) Effects(h *model.History) map[string][]Effect {
	run, all := d.run(h), make(map[string][]Effect)
	for _, r := range run.Rows {
		for _, id := range r.IDs {
			if rec := run.ByID[id]; !r.Request && (r.Held() || rec != nil && run.Of(r).Counts(r, rec)) {
				all[id] = append(all[id], effectOf(r))
			}
		}
	}
	return all
}

// Call returns the [Effect].Sink and Place of a call to a server, from its event of kind [model.Return]. Place is
// "" if the call was refused or only reads, such as GET. Two calls with the same Place are one effect, such as a
// repeated PUT.
func Call(e *model.Event) (sink, place string) { return e.Meaning().Sink, observe.PlaceOf(e) }

// AddressOf returns where an HTTP request or a call to the object store goes, with the variable parts of the path
// taken out as in the names of sinks. The call may be one that reads or fails. keys are those of the input records.
// For other events it returns "".
func (d Delivery) AddressOf(e *model.Event, keys map[string]bool) string {
	d.Reference = cmp.Or(d.Reference, new(Reference))
	switch server := e.Meaning().Sink; {
	case e.Op == model.HTTP:
		return d.program().SinkAt(server, strings.TrimPrefix(e.Key, server), keys)
	case server == model.ObjectStore:
		return d.program().SinkAt(server, " "+e.Key, keys)
	}
	return ""
}

// TargetOf returns a function that gives the [Effect].Target of a call in h that writes, and "" for other events.
func (d Delivery) TargetOf(h *model.History) func(*model.Event) string {
	targets := make(map[string]string)
	for _, r := range d.run(h).Rows {
		targets[r.Server+r.Path], _, _ = baseline.CutState(r.Sink)
	}
	return func(e *model.Event) string {
		switch m := e.Meaning(); {
		case e.Kind != model.Call && e.Kind != model.Return:
			return ""
		case e.Lake != nil:
			return targets[e.Lake.Table]
		case e.Op == model.HTTP:
			return targets[e.Key]
		case m.Sink == model.ObjectStore:
			return targets[m.Sink+" "+m.Place]
		default:
			return targets[m.Sink]
		}
	}
}

// Orders returns in which order a run has processed its records. A result may depend on that: the first order gets the last
// goods. Each record is the rank of its ID, from 0 for the lowest.
//
// If the work on two records overlaps, there are two orders: by first write, and by commit. known is false if some record has
// no write with its ID. Such a record is placed where it was first fetched.
func (d Delivery) Orders(h *model.History) (orders [][]int, known bool) { return d.run(h).Orders() }

// Ordered reports whether two records with the same key have effects whose order can be compared. If not,
// [Reordered] and [Stale] find nothing.
func (d Delivery) Ordered(h *model.History) bool { return diff.HasOrder(d.run(h)) }

// Compares reports whether [SameTotals] and [SameValues] judge a run. They need a [Reference] for its input. They do
// not judge it if input was left or removed, if a partition was added, or if it has a fallback or other dead
// letters than the reference. For one such record, [Delivery.LearnWithout] makes it comparable.
func (d Delivery) Compares(h *model.History) bool { return d.exact(h) && excuse.Compares(d.run(h)) }

// OtherState reports whether some value in a history differs from the reference.
func (d Delivery) OtherState(h *model.History) bool {
	if !d.exact(h) {
		return false
	}
	run := d.run(h)
	return excuse.Compares(run) && list.Any(run.Sinks, func(k *baseline.Sink) bool { return diff.Values(k) != nil })
}

// exact reports whether the reference of a history may be for its input. If not, there is no need to read it for its values.
func (d Delivery) exact(h *model.History) bool {
	return d.Reference != nil && d.of(h).Reference.all.Exact
}
