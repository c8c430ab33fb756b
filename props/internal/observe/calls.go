package observe

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/list"
)

// PlaceOf names a call, from its event of kind [model.Return]. It returns "" if the call was refused or only reads.
func PlaceOf(e *model.Event) string {
	m, place := e.Meaning(), e.Op
	if e.Op == model.HTTP {
		place = e.Key
	} else if m.Place != "" {
		place += " " + m.Place
	}
	switch m.Does {
	case model.Reads:
		return ""
	case model.Replaces, model.Removes:
		return place
	}
	return place + " at " + e.At.Round(time.Millisecond).String()
}

// readCalls applies the calls that took effect. known are the servers whose tables say what they stored.
func (run *Run) readCalls(known []string, servers Servers) {
	added, keys := make(map[address]bool), run.InputKeys()
	for _, e := range run.committedCalls() {
		if e.Lake != nil { // the table says which rows it has
			continue
		}
		m, data := e.Meaning(), rowsOf(e)
		if m.Sink == model.ObjectStore {
			run.putObject(m.Place, e, m.Does == model.Removes)
			continue
		}
		r := Row{Style: Appended, Server: m.Sink, Place: PlaceOf(e), Seq: e.Seq, Since: e.Took(), Line: m.Sink, Nth: e.Took()}
		server, space := model.AllCalls, m.Sink
		if e.Op == model.HTTP {
			_, server, _ = strings.Cut(m.Sink, " ")
			space, r.Path = server, strings.TrimPrefix(e.Key, m.Sink)
		}
		if e.LeadsToResult() && servers.AnswersDirectly(r.Server, r.Path, keys) { // it leads elsewhere, as to a login page
			continue
		}
		r.Request = list.Any(known, func(listens string) bool { return serves(listens, server) })
		if database := model.DatabaseOf(e.Op); database != "" && slices.Contains(known, database) {
			r.Request, r.Stored, r.Line = true, true, "" // it may have changed nothing, so not even its order counts
			run.add(r, data...)
			continue
		}
		if len(data) == 0 && (m.Does == model.Adds || m.Does == model.Replaces) {
			r.Blank, data = true, make([]model.SinkRow, 1)
		} else if key := servers.KeyAt(r.Server + r.Path); key != "" && m.Does == model.Adds {
			m.Place = cmp.Or(data[0].Fields[model.KeyField(key)], m.Place)
		}
		r.Placed = m.Place != ""
		switch once := (address{r.Server + r.Path, m.Place}); {
		case e.Bulk() && !r.Placed:
			run.readItems(space, r, e.Rows)
		case r.Placed && (m.Does == model.Replaces || m.Does == model.Removes):
			r.Style, r.Cell = Resource, m.Place
			run.replace(address{space, m.Place}, r, m.Does == model.Removes, data...)
		case !r.Placed || !added[once]:
			added[once] = true
			run.add(r, data...)
		default:
			run.drop(data...)
		}
	}
}

func (run *Run) drop(data ...model.SinkRow) {
	for _, one := range data {
		if rec := run.ByID[one.ID]; rec != nil {
			rec.Dropped = true
		}
	}
}

// rowsOf returns the rows of a call or an object. If the event has only IDs, each of them is one row.
func rowsOf(e *model.Event) (rows []model.SinkRow) {
	if len(e.Parts) == 0 || slices.ContainsFunc(e.Rows, identified) {
		return e.Rows
	}
	seen := make(map[string]bool)
	for _, p := range e.Parts {
		for _, r := range p.Records {
			if !seen[r.ID] {
				seen[r.ID], rows = true, append(rows, model.SinkRow{ID: r.ID})
			}
		}
	}
	return rows
}

// serves reports whether a server that listens at an address gets the requests to another. A local one gets all
// requests to its port.
func serves(listens, dialed string) bool {
	host, port, _ := strings.Cut(listens, ":")
	local := slices.Contains([]string{"", "localhost", "127.0.0.1", "0.0.0.0"}, host)
	return listens == dialed || local && port != "" && strings.HasSuffix(dialed, ":"+port)
}

// committedCalls returns the results of the calls that changed something, in the order in which they did.
func (run *Run) committedCalls() (done []*model.Event) {
	var all []*model.Event
	commits := false // if no call does, "begin" means something else
	for e := range run.Events {
		if e.Kind == model.Call || e.Kind == model.Return {
			does := e.Meaning().Does
			commits = commits || does == model.CommitsTx || e.Does == model.BeginsTx
			if e.Kind == model.Return && e.Err == "" && does != model.Reads {
				all = append(all, e)
			}
		}
	}
	slices.SortStableFunc(all, func(a, b *model.Event) int { return cmp.Compare(a.Took(), b.Took()) })
	// Calls do not say which transaction they belong to. If a process has several open, a commit counts for all.
	open, pending := make(map[model.Incarnation]int), make(map[model.Incarnation][]*model.Event)
	for _, e := range all {
		switch m, by := e.Meaning(), e.Incarnation(); {
		case m.Does == model.BeginsTx && commits:
			open[by]++
		case m.Does == model.CommitsTx:
			done = append(append(done, pending[by]...), e)
			open[by], pending[by] = max(open[by]-1, 0), nil
		case m.Does == model.RollsBackTx:
			if open[by] = max(open[by]-1, 0); open[by] == 0 {
				pending[by] = nil
			}
		case open[by] > 0 && e.Op != model.HTTP && m.Sink != model.ObjectStore:
			pending[by] = append(pending[by], e)
		default:
			done = append(done, e)
		}
	}
	return done
}

// readItems applies the accepted items of a bulk request. A document with an ID is a slot, as the URL of a PUT is.
// A mock without state also accepts items that a real server would drop as conflicts.
func (run *Run) readItems(server string, like Row, items []model.SinkRow) {
	for _, item := range items {
		r, at, action := like, address{server, item.Key}, item.Fields[model.BulkAction]
		r.Style, r.Cell, r.Placed, r.Slot = Resource, item.Key, true, run.slots[at]
		switch taken := r.Slot != nil && len(r.Slot.Rows) > 0; {
		case item.Key == "" || action == "script":
			run.add(like, item)
		case taken && action == "create" && r.Slot.Rows[0].Fields[model.BulkAction] != "delete":
			run.drop(item)
		case taken && older(item, r.Slot.Rows[0].SinkRow): // the result is as if it had come first
			r.Line, r.Replaced, r.Until = "", true, r.Since
			run.add(r, item)
		default:
			run.replace(at, r, action == "delete", item)
		}
	}
}

// older reports whether an item has a lower external version than a document.
func older(item, held model.SinkRow) bool {
	version, err := strconv.ParseInt(item.Fields[model.BulkVersion], 10, 64)
	kept, _ := strconv.ParseInt(held.Fields[model.BulkVersion], 10, 64)
	return err == nil && version < kept
}

func (run *Run) putObject(key string, e *model.Event, removes bool) {
	if strings.HasSuffix(key, "/") && e.Bytes == 0 { // Hadoop and Arrow mark folders in this way
		return
	}
	r := Row{Style: Object, Server: model.ObjectStore, Path: " " + key, Place: key, Cell: key, Seq: e.Seq, Since: e.Took(), Line: key, Nth: e.Took()}
	run.replace(address{model.ObjectStore, key}, r, removes, rowsOf(e)...)
}

// readObjects replaces what the calls say about objects by what was read at the end.
func (run *Run) readObjects() {
	there := make(map[string]bool)
	for _, o := range run.Audit.Objects {
		if there[o.Key] = true; run.Event(o.Seq).Note != model.FirstObject {
			run.putObject(o.Key, run.Event(o.Seq), false)
		}
	}
	for at := range run.slots {
		if at.server == model.ObjectStore && !there[at.name] {
			run.replace(at, Row{}, false)
		}
	}
}
