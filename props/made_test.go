package props_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/props/internal/list"
	"github.com/hopcheck/hopcheck/props/internal/observe"
)

// turn is what a made-up program knows while it handles one record. Its methods add to the history.
type turn struct {
	n, event, run, before int  // the record, the event of its entity, the run, and how many records the program has had
	judged, fault         bool // it is the run that is judged, and its record 2
	wrong                 bool // the fault has struck, and this is the wrong program
	repeats               bool // a script's lines for the first eight records are also for each further eight

	key string // of the records that it produces

	h       *model.History
	logs    map[string]*model.Event
	objects map[string]model.Event
	lags    map[string]int64 // how many records of a topic are not committed
}

// made is a program whose histories are written without any server.
type made struct {
	props.Delivery
	handle   func(turn)
	strikes  model.Kind // default: a fault
	overlaps bool       // a further run without faults is like the first, and the second has two replicas
	keyed    bool       // the records 2 and 5 have the key "cy"
	records  int        // of a whole run. Default: 8
}

func (t turn) id() string { return fmt.Sprint(100 + t.n) }

// rows makes one row from pairs such as "status=NEW". It has the ID of the record, unless the first one is "-".
func (t turn) rows(pairs []string) []model.SinkRow {
	r := model.SinkRow{ID: t.id(), Fields: map[string]string{"id": "{id}"}}
	for _, pair := range pairs {
		if name, value, ok := strings.Cut(pair, "="); ok {
			r.Fields[name] = value
		} else {
			r = model.SinkRow{Fields: map[string]string{}}
		}
	}
	return []model.SinkRow{r}
}

func (t turn) produce(topic string, pairs ...string) []model.Part {
	log := cmp.Or(t.logs[topic], &model.Event{Kind: model.Observe, Op: "log", Parts: []model.Part{{Topic: topic, Stable: -1}}})
	rows, p := t.rows(pairs), &log.Parts[0]
	one := []model.Part{{Topic: topic, Offset: p.End, Records: []model.Record{{Offset: p.End, ID: rows[0].ID, Key: t.key}}}}
	rows[0].Offset = p.End
	if slices.Contains(pairs, "tombstone") {
		one[0].Records[0].Digest = observe.EmptyDigest
	}
	t.logs[topic], log.Rows, p.Records, p.End = log, append(log.Rows, rows...), append(p.Records, one[0].Records...), p.End+1
	t.h.Append(model.Event{Proc: "a/0", Life: 1, Kind: model.Reply, Op: "Produce", Parts: one})
	return one
}

func (t turn) fetch(parts []model.Part) {
	proc := []string{"a/0", "b/0"}[t.n%2]
	t.h.Append(model.Event{Proc: proc, Life: 1, Kind: model.Request, Op: "Fetch"})
	t.h.Append(model.Event{Proc: proc, Life: 1, Kind: model.Reply, Op: "Fetch", Of: int64(t.h.Len()), Parts: parts})
}

// unless produces a record if nothing keeps the program from it.
func (t turn) unless(skips bool, topic string, pairs ...string) {
	if !skips {
		t.produce(topic, pairs...)
	}
}

// refused adds a Produce that gets an error.
func (t turn) refused(code string) {
	part := model.Part{Topic: "invoices", Offset: -1, Err: code, Records: []model.Record{{Offset: -1, ID: t.id()}}}
	t.h.Append(model.Event{Proc: "a/0", Life: 1, Kind: model.Reply, Op: "Produce", Outcome: model.NotDone, Parts: []model.Part{part}})
}

func (t turn) upsert(table string, pairs ...string) { t.upsertAt(table, t.id(), pairs...) }

func (t turn) upsertAt(table, key string, pairs ...string) {
	rows := t.rows(pairs)
	rows[0].Key = key
	t.h.Append(model.Event{Kind: model.Observe, Op: model.RowVersion, Key: model.SQL, Sink: "table " + table, Place: "row " + key, Rows: rows})
}

func (t turn) remove(table string) {
	t.h.Append(model.Event{Kind: model.Observe, Op: model.RowVersion, Key: model.SQL, Sink: "table " + table, Place: "row " + t.id(), Does: model.Removes})
}

// put uploads an object. As in real histories, the call shows only its IDs, and the end of the run its fields.
func (t turn) put(key string, pairs ...string) {
	rows := t.rows(pairs)
	for i := range rows {
		rows[i].Fields = nil
	}
	t.h.Append(model.Event{Proc: "a/0", Life: 1, Kind: model.Return, Op: "put", Key: key, Rows: rows})
	t.objects[key] = model.Event{Kind: model.Observe, Op: "object", Key: key, Rows: t.rows(pairs)}
}

var steps = []string{"created", "paid", "shipped"}

// history returns a run with some of the records. An entity has three events, of which the second one is in a topic of Joins.
func (m made) history(t turn, from, to int) *model.History {
	t.h, t.logs, t.objects = new(model.History), map[string]*model.Event{}, map[string]model.Event{}
	t.lags, t.repeats = map[string]int64{}, m.records > 0
	topics, wrong := []string{m.Topic}, t.wrong
	if m.Entities {
		topics = []string{m.Topic, cmp.Or(cmp.Or(m.Joins...), m.Topic), m.Topic}
	}
	for t.n = from; t.n < to; t.n++ {
		if t.before, t.fault, t.wrong = t.n-from, t.judged && t.n == 2, wrong && t.n == 2; t.fault {
			t.h.Append(model.Event{Kind: cmp.Or(m.strikes, model.Fault)})
		}
		for t.event = range topics {
			if m.keyed {
				t.key = []string{"ann", "ben", "cy"}[t.n%3]
			}
			if m.Request == "" {
				t.fetch(t.produce(topics[t.event], "step="+steps[t.event]))
			}
			m.handle(t)
		}
	}
	for _, topic := range list.Keys(t.logs) {
		t.h.Append(*t.logs[topic])
		t.h.Append(model.Event{Kind: model.Observe, Op: "commit", Group: m.Group, Parts: []model.Part{{Topic: topic, Offset: t.logs[topic].Parts[0].End - t.lags[topic]}}})
	}
	for _, key := range list.Keys(t.objects) {
		t.h.Append(t.objects[key])
	}
	return t.h
}

// test learns the baseline with some further statements, and returns a run with a fault.
func (m made) test(wrong bool, stated ...props.Correction) (props.Delivery, *model.History) {
	if m.Topic, m.Group = cmp.Or(m.Topic, "orders"), "g"; m.Claims == nil {
		m.Claims = []string{"at least once"}
	}
	for _, c := range stated {
		switch {
		case c.Rule != "":
			m.Rules, m.Claims = []string{c.Rule}, nil
		case c.Claims != nil:
			m.Claims = c.Claims
		case c.Filters:
			m.Filters = true
		default:
			m.Sinks = append(m.Sinks, c.Sink)
		}
	}
	n := cmp.Or(m.records, 8)
	runs := []*model.History{m.history(turn{}, 0, n), m.history(turn{run: 1}, 0, n), m.history(turn{}, 0, n/2)}
	if m.overlaps {
		runs[1].Append(model.Event{Proc: "a/1", Life: 1, Kind: model.Start})
		runs = append(runs, runs[0])
	}
	m.Reference = m.LearnWithTail(m.history(turn{}, n/2, n), runs...)
	return m.Delivery, m.history(turn{judged: true, wrong: wrong}, 0, n)
}
