package mongodb

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/hopcheck/hopcheck/cmd/live/internal/mongodb/proxy"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/rows"
	"github.com/hopcheck/hopcheck/sim/support/tables"
)

// written returns the committed writes of a run, and the other documents of the written collections: see
// [model.RowVersion]. The program may still run.
func (r *run) written(ctx context.Context, reader *rows.Reader) ([]model.Event, error) {
	events, err := r.changes(ctx)
	if err != nil {
		return nil, fmt.Errorf("reading the changes of MongoDB: %w", err)
	}
	all, err := r.follow(ctx, events)
	if err != nil {
		return nil, err
	}
	log, writes := tables.NewLog(model.Mongo, reader), proxy.ReadWrites(r.file(writesFile))
	for _, e := range events {
		switch f := all[spaceOf(e, "ns")]; kindOf(e) {
		case "rename":
			if to := all[spaceOf(e, "to")]; to != nil {
				to.documents = f.documents
			}
			fallthrough
		case "drop":
			f.documents = map[string]any{}
			log.Become(&f.Table, "", nil)
		default:
			before, after := f.apply(e)
			if before != after {
				log.Apply(&f.Table, writes.Take(e), before, after)
			}
		}
	}
	for _, space := range slices.Sorted(maps.Keys(all)) {
		var last []string
		for _, d := range all[space].documents {
			last = append(last, text(d))
		}
		slices.Sort(last)
		log.Become(&all[space].Table, "", last)
	}
	return log.Events, nil
}

func kindOf(event bson.D) string { return proxy.Get[string](event, "operationType") }

// spaceOf returns "database.collection" from a field of an event.
func spaceOf(event bson.D, field string) string {
	return proxy.Get[string](event, field, "db") + "." + proxy.Get[string](event, field, "coll")
}

// changes returns the events about the collections of the run, up to now.
func (r *run) changes(ctx context.Context) (events []bson.D, err error) {
	now, err := r.of.now(ctx)
	if err != nil {
		return nil, err
	}
	ours := bson.M{"$match": bson.M{"ns.db": bson.Regex{Pattern: "^(" + r.prefix + "|" + marks + "$)"}}}
	stream, err := r.of.Watch(ctx, bson.A{ours}, options.ChangeStream().SetStartAtOperationTime(&r.began))
	if err != nil {
		return nil, err
	}
	defer func() { _ = stream.Close(ctx) }()
	for used := r.used(); stream.Next(ctx); {
		var e bson.D
		err := stream.Decode(&e)
		at := proxy.Get[bson.Timestamp](e, "clusterTime")
		if err != nil || !at.Before(now) {
			return events, err
		}
		d, ours := used[strings.TrimPrefix(proxy.Get[string](e, "ns", "db"), r.prefix)]
		if ours && at.After(d.restored) && proxy.Get[string](e, "ns", "coll") != "" {
			events = append(events, e)
		}
	}
	return nil, cmp.Or(stream.Err(), io.ErrUnexpectedEOF)
}

// followed is a collection that a run writes.
type followed struct {
	tables.Table
	documents map[string]any // by idOf
}

// follow returns each collection that the events are about, in its first state, by spaceOf.
func (r *run) follow(ctx context.Context, events []bson.D) (map[string]*followed, error) {
	all, used := make(map[string]*followed), r.used()
	for _, e := range events {
		all[spaceOf(e, "ns")], all[spaceOf(e, "to")] = nil, nil
	}
	delete(all, ".")
	described := make(map[string]state)
	for name := range used {
		s, err := describe(ctx, r.of.Database(r.prefix+name))
		if err = cmp.Or(err, s.followable()); err != nil {
			return nil, err
		}
		described[name] = s
	}
	for space := range all {
		database, name, _ := strings.Cut(strings.TrimPrefix(space, r.prefix), ".")
		all[space] = newFollowed(used[database].first[name], described[database][name])
		all[space].Name = r.of.nameOf(database, name)
	}
	for _, e := range events {
		if _, madeUp := proxy.Get[any](e, "documentKey", "_id").(bson.ObjectID); madeUp && kindOf(e) == "insert" {
			all[spaceOf(e, "ns")].Drawn = []string{"_id"}
		}
	}
	return all, nil
}

// followable returns an error if a change stream would leave out a collection.
func (s state) followable() error {
	for name, c := range s {
		if proxy.Get[bson.D](c.Options, "timeseries") != nil {
			return fmt.Errorf("%s is a time series collection, whose writes the test cannot see. Create it as a plain collection", name)
		}
	}
	return nil
}

// nameOf names a collection in all runs. It has its database only if another one has had such a collection first.
func (c *campaign) nameOf(database, collection string) string {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.written[collection] = cmp.Or(c.written[collection], database); c.written[collection] != database {
		return database + "." + collection
	}
	return collection
}

// newFollowed takes the documents from the first state of a collection, and the keys from its last. Each may be nil.
func newFollowed(first, last *collection) *followed {
	f := &followed{documents: map[string]any{}}
	for _, d := range cmp.Or(first, new(collection)).documents {
		f.documents[idOf(d)] = proxy.Plain(d)
	}
	for _, index := range cmp.Or(last, new(collection)).Indexes {
		var key tables.Key
		for _, field := range proxy.Get[bson.D](index, "key") {
			key.Columns = append(key.Columns, field.Key)
		}
		partial := proxy.Get[bool](index, "sparse") || proxy.Get[bson.D](index, "partialFilterExpression") != nil
		if proxy.Get[bool](index, "unique") && !partial && !strings.Contains(strings.Join(key.Columns, ""), ".") {
			f.Keys = append(f.Keys, key)
		}
	}
	f.Keys = append(f.Keys, tables.Key{Columns: []string{"_id"}, Primary: true})
	return f
}

func idOf(d bson.D) string { return text(proxy.Plain(proxy.Get[any](d, "_id"))) }

// text returns a result of [proxy.Plain] as JSON, and "" for nil.
func text(plain any) string {
	if plain == nil {
		return ""
	}
	data, _ := json.Marshal(plain) // it has only the types of JSON
	return string(data)
}

// apply takes an event about one document, and returns that before and after it.
func (f *followed) apply(event bson.D) (before, after string) {
	id := idOf(proxy.Get[bson.D](event, "documentKey"))
	switch before = text(f.documents[id]); kindOf(event) {
	case "insert", "replace":
		f.documents[id] = proxy.Plain(proxy.Get[bson.D](event, "fullDocument"))
	case "update":
		f.documents[id] = updated(f.documents[id], proxy.Get[bson.D](event, "updateDescription"))
	case "delete":
		delete(f.documents, id)
	}
	return before, text(f.documents[id])
}
