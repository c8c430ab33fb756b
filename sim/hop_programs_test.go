package sim

import (
	"bytes"
	"compress/flate"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"net/http"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/tap"
)

// These are the parts of the programs in hop_verdict_test.go.

type parcel struct {
	ID    string `json:"id"`
	Grams int    `json:"grams"`
	Depot string `json:"-"`
	at    int64
}

func newParcel(id string, rng *rand.Rand) Input {
	depot := []string{"north", "south", "east"}[rng.IntN(3)]
	return Input{Key: []byte(depot), Value: fmt.Appendf(nil, `{"id":%q,"grams":%d}`, id, 3+rng.IntN(900))}
}

// job handles one poll. After its first error it does nothing more, and the program ends without a commit.
type job struct {
	ctx     context.Context
	client  *kgo.Client
	parcels []parcel
	memory  map[string]int // of the process
	err     error
}

func polling(do func(*job), opts ...kgo.Opt) func(context.Context) error {
	return func(ctx context.Context) error {
		client, err := member(opts...)
		if err != nil {
			return err
		}
		defer client.CloseAllowingRebalance()
		j := &job{ctx: ctx, client: client, memory: map[string]int{}}
		for ctx.Err() == nil && j.err == nil {
			j.parcels = nil
			for _, r := range client.PollFetches(ctx).Records() {
				p := parcel{Depot: string(r.Key), at: r.Offset}
				_ = json.Unmarshal(r.Value, &p) // a tombstone has no ID
				j.parcels = append(j.parcels, p)
			}
			if len(j.parcels) > 0 {
				do(j)
				j.commit()
			}
			client.AllowRebalance()
		}
		return j.err
	}
}

func eachParcel(do func(*job, parcel), opts ...kgo.Opt) func(context.Context) error {
	return polling(func(j *job) {
		for _, p := range j.parcels {
			do(j, p)
		}
	}, opts...)
}

func (j *job) try(step func() error) {
	if j.err == nil {
		j.err = step()
	}
}

// failed reports whether a step failed, and goes on.
func (j *job) failed(step func()) bool {
	if j.err != nil {
		return false
	}
	step()
	err := j.err
	j.err = nil
	return err != nil
}

func (j *job) commit() { j.try(func() error { return j.client.CommitUncommittedOffsets(j.ctx) }) }

func (j *job) send(topic, key, format string, args ...any) {
	r := &kgo.Record{Topic: topic, Key: []byte(key), Value: fmt.Appendf(nil, format, args...)}
	j.try(func() error { return j.client.ProduceSync(j.ctx, r).FirstErr() })
}

func (j *job) put(key, body string) {
	j.try(func() error {
		_, err := EnvOf(j.ctx).Objects.Put(j.ctx, key, []byte(body))
		return err
	})
}

func (j *job) get(key string) (text string) {
	j.try(func() error {
		body, _, err := EnvOf(j.ctx).Objects.Get(j.ctx, key)
		if text = string(body); errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		return err
	})
	return text
}

func (j *job) remove(key string) {
	j.try(func() error { return EnvOf(j.ctx).Objects.Delete(j.ctx, key) })
}

func (j *job) call(e model.Event) {
	j.try(func() error {
		return EnvOf(j.ctx).Call(j.ctx, tap.Call{Event: e, Apply: func(context.Context, *model.Event) error { return nil }})
	})
}

// request returns the status. From 400 on it is an error, except 404.
func (j *job) request(method, path, body string, idempotencyKey ...string) (status int) {
	j.try(func() error {
		req, err := http.NewRequestWithContext(j.ctx, method, "http://api"+path, strings.NewReader(body))
		if err != nil {
			return err
		}
		req.Header["Idempotency-Key"] = idempotencyKey
		resp, err := http.DefaultClient.Do(req)
		if err != nil {
			return err
		}
		if status = resp.StatusCode; status >= http.StatusBadRequest && status != http.StatusNotFound {
			err = errors.New(resp.Status)
		}
		return errors.Join(err, resp.Body.Close())
	})
	return status
}

func asJSON(v any) string {
	text, _ := json.Marshal(v)
	return string(text)
}

// addUp keeps the weight of each depot in an object. A careful one also keeps the next offset there.
func addUp(careful bool) func(*job, parcel) {
	return func(j *job, p parcel) {
		var sum struct {
			Grams, Next int64
			Updated     time.Time
		}
		_ = json.Unmarshal([]byte(j.get("weights/"+p.Depot)), &sum) // it may not exist
		if !careful || p.at >= sum.Next {
			sum.Grams, sum.Next, sum.Updated = sum.Grams+int64(p.Grams), p.at+1, time.Now().Truncate(time.Minute)
			j.put("weights/"+p.Depot, asJSON(sum))
		}
	}
}

// deflating compresses all but single rows in a format that has no mark.
func deflating(j *job) {
	if len(j.parcels) == 1 {
		j.put("lake/"+j.parcels[0].ID+".raw", asJSON(j.parcels))
		return
	}
	var b bytes.Buffer
	w, _ := flate.NewWriter(&b, flate.HuffmanOnly)
	_, _ = io.WriteString(w, asJSON(j.parcels))
	_ = w.Close()
	j.put("lake/"+j.parcels[0].ID+".raw", b.String())
}

// index is a fake that answers 200 to all, and stores a parcel under a key, unless that is "".
func index(key func(parcel, *http.Request) string) map[string]func() Fake {
	return map[string]func() Fake{"api:80": func() Fake {
		stored := make(map[string]parcel)
		return Fake{
			Handler: http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
				var p parcel
				if json.NewDecoder(r.Body).Decode(&p) == nil && key(p, r) != "" {
					stored[key(p, r)] = p
				}
			}),
			Holds: func() Tables { return Tables{"parcels": stored} },
		}
	}}
}

// markers answers 404 until a path was put.
func markers() http.Handler {
	there := make(map[string]bool)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if there[r.URL.Path] = there[r.URL.Path] || r.Method == http.MethodPut; !there[r.URL.Path] {
			w.WriteHeader(http.StatusNotFound)
		}
	})
}

func marking(j *job, p parcel) {
	if j.request(http.MethodGet, "/"+p.ID, "") == http.StatusNotFound {
		j.send("labels", p.Depot, "%s", p.ID)
		j.request(http.MethodPut, "/"+p.ID, "")
	}
}
