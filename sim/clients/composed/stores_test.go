package composed

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/tap"
)

// store is a kind of sink.
type store struct {
	name   string   // for Hop.Sinks, with %s for the name of the sink
	per    []string // what one write can have
	latest bool     // it keeps the latest write for each customer
	stated bool     // it only works with a statement, or with a fake that reports what it holds
	text   bool     // it takes only JSON
	mirror bool     // it has one row for each entity, which events change and delete
	write  writer
	// holds returns the digests of the writes that a sink holds after a run. With latest or mirror: that it ever held.
	holds func(e outcome, sink string) []string
}

type writer func(context.Context, *process, write) error

var (
	anyWrite = []string{perRow, perOrder, perBatch}
	oneOrder = []string{perOrder}
)

var stores = map[string]store{
	"topic":           {name: "topic %s", per: anyWrite, write: produce, holds: inTopic},
	"changelog topic": {name: "topic %s", per: oneOrder, write: produce, holds: inTopic, latest: true, stated: true},

	"new objects":   {name: "objects %s/*", per: anyWrite, write: put(atRandom), holds: inBucket},
	"objects by ID": {name: "objects %s/*", per: oneOrder, write: put(byID), holds: inBucket},
	// After a restart, a batch with other orders can replace an object.
	"objects by offset": {name: "objects %s/*", per: []string{perBatch}, write: put(byOffset), holds: inBucket},
	"objects by customer": {
		name: "objects %s/*", per: oneOrder, write: put(byCustomer), holds: everInBucket, latest: true,
	},

	"POST":            {name: "POST api:80/%s", per: anyWrite, write: post("api/", nil), holds: onServer},
	"redirected POST": {name: "POST api:80/%s", per: anyWrite, write: post("api/old/", nil), holds: onServer},
	"idempotent POST": {name: "POST api:80/%s", per: oneOrder, write: post("api/", byID), holds: onServer},
	"POST with a new idempotency key each time": {
		name: "POST api:80/%s", per: oneOrder, write: post("api/", atRandom), holds: onServer,
	},
	"POST by customer": {name: "POST api:80/%s/*", per: oneOrder, write: at("POST", "api/", byCustomer), holds: onServer},
	"PUT by ID":        {name: "PUT api:80/%s/*", per: oneOrder, write: at("PUT", "api/", byID), holds: onServer},
	"PUT by customer": {
		name: "PUT api:80/%s/*", per: oneOrder, write: at("PUT", "api/", byCustomer), holds: everOnServer, latest: true,
	},
	"PUT and DELETE": {name: "PUT api:80/%s/*", per: oneOrder, write: putOrDelete, holds: everOnServer, mirror: true},

	"insert by Env.Call": {name: "rows %s", per: anyWrite, write: call("insert", nil), holds: onServer, text: true},
	"upsert by Env.Call": {
		name: "rows %s", per: oneOrder, write: call("upsert", byID), holds: onServer, text: true, stated: true,
	},

	"table": {name: "table %s", per: anyWrite, write: post("db/", nil), holds: onServer, stated: true},
	"table with unique IDs": {
		name: "table %s", per: oneOrder, write: post("db/unique/", nil), holds: onServer, stated: true,
	},
}

func atRandom(write) string     { return digest([]byte(rand.Text())) }
func byID(w write) string       { return w.orders[0].ID }
func byCustomer(w write) string { return w.orders[0].Customer }

func byOffset(w write) string {
	return fmt.Sprintf("%d-%06d", w.orders[0].partition, w.orders[0].offset)
}

func produce(_ context.Context, p *process, w write) error {
	return p.produce(w.sink, byCustomer(w), w.body)
}

const timeout = 10 * time.Second

func put(name func(write) string) writer {
	return func(ctx context.Context, _ *process, w write) error {
		ctx, cancel := context.WithTimeout(ctx, timeout)
		defer cancel()
		_, err := sim.EnvOf(ctx).Objects.Put(ctx, w.sink+"/"+name(w), w.body)
		return err
	}
}

func post(prefix string, idempotencyKey func(write) string) writer {
	return func(ctx context.Context, _ *process, w write) error {
		key := ""
		if idempotencyKey != nil {
			key = w.sink + "-" + idempotencyKey(w)
		}
		return request(ctx, "POST", prefix+w.sink, w.body, key)
	}
}

func at(method, prefix string, name func(write) string) writer {
	return func(ctx context.Context, _ *process, w write) error {
		return request(ctx, method, prefix+w.sink+"/"+name(w), w.body, "")
	}
}

// putOrDelete notes the rows of a DELETE under its path, because it has no body.
func putOrDelete(ctx context.Context, p *process, w write) error {
	path := "/" + w.sink + "/" + byID(w)
	if w.orders[0].Step != deleted {
		return request(ctx, "PUT", "api"+path, w.body, "")
	}
	p.ledger.note([]byte(path), w.rows)
	return request(ctx, "DELETE", "api"+path, nil, "")
}

func request(ctx context.Context, method, url string, body []byte, idempotencyKey string) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	req := must(http.NewRequestWithContext(ctx, method, "http://"+url, bytes.NewReader(body)))
	if idempotencyKey != "" {
		req.Header.Set("Idempotency-Key", idempotencyKey)
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return errors.New(resp.Status)
	}
	return nil
}

// call adds rows, or with a place replaces those that are there.
func call(op string, place func(write) string) writer {
	return func(ctx context.Context, p *process, w write) error {
		e := model.Event{Op: op, Key: w.sink, Note: strings.TrimSpace(string(w.body))}
		if p.States {
			e.Sink, e.Does = "rows "+w.sink, model.Adds
		}
		if place != nil {
			e.Place, e.Does = place(w), model.Replaces
		}
		return sim.EnvOf(ctx).Call(ctx, tap.Call{Event: e, Apply: func(context.Context, *model.Event) error {
			p.ledger.keep(w.sink, e.Place, digest(w.body), place != nil)
			return nil
		}})
	}
}

func inTopic(e outcome, topic string) (digests []string) {
	for _, log := range e.audit.Topic(topic) {
		for r := range log.Committed() {
			digests = append(digests, r.Digest)
		}
	}
	return digests
}

func inBucket(e outcome, bucket string) (digests []string) {
	for _, o := range e.audit.Objects {
		if strings.HasPrefix(o.Key, bucket+"/") {
			digests = append(digests, o.Digest)
		}
	}
	return digests
}

// everInBucket uses the entity tags that the store has given out, which are digests.
func everInBucket(e outcome, bucket string) (digests []string) {
	for _, put := range e.history.Events() {
		if put.Kind == model.Return && put.ETag != "" && strings.HasPrefix(put.Key, bucket+"/") {
			digests = append(digests, put.ETag)
		}
	}
	return digests
}

func onServer(e outcome, sink string) []string     { return e.served.holds(sink) }
func everOnServer(e outcome, sink string) []string { return e.served.got[sink] }
