package tests_test

import (
	"bytes"
	"compress/flate"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"net/http"
	"time"

	"github.com/hopcheck/hopcheck/sim"
	. "github.com/hopcheck/hopcheck/sim/internal/testkit/testprograms"
)

// These are parts of the programs in hop_verdict_test.go.

// addUp keeps the weight of each depot in an object. A careful one also keeps the next offset there.
func addUp(careful bool) func(*Job, Parcel) {
	return func(j *Job, p Parcel) {
		var sum struct {
			Grams, Next int64
			Updated     time.Time
		}
		_ = json.Unmarshal([]byte(j.Get("weights/"+p.Depot)), &sum) // it may not exist
		if !careful || p.At >= sum.Next {
			sum.Grams, sum.Next, sum.Updated = sum.Grams+int64(p.Grams), p.At+1, time.Now().Truncate(time.Minute)
			j.Put("weights/"+p.Depot, AsJSON(sum))
		}
	}
}

// addUpAtLeastOnce may count a parcel twice. Its write has a condition, so it cannot undo that of another process.
func addUpAtLeastOnce(j *Job, p Parcel) {
	j.Try(func() error {
		objects, key := sim.EnvOf(j.Ctx).Objects, "weights/"+p.Depot
		for {
			body, etag, err := objects.Get(j.Ctx, key)
			if err != nil && !errors.Is(err, fs.ErrNotExist) {
				return err
			}
			var sum struct{ Grams int }
			_ = json.Unmarshal(body, &sum) // it may not exist
			sum.Grams += p.Grams
			if stored, _, err := objects.PutIf(j.Ctx, key, []byte(AsJSON(sum)), etag); stored || err != nil {
				return err
			}
		}
	})
}

// deflating compresses all but single rows in a format that has no mark. The name of a batch depends on all its rows, so that a late
// upload cannot replace another batch.
func deflating(j *Job) {
	name := fmt.Sprintf("lake/%s-%d.raw", j.Parcels[0].ID, crc32.ChecksumIEEE([]byte(AsJSON(j.Parcels))))
	if len(j.Parcels) == 1 {
		j.Put(name, AsJSON(j.Parcels))
		return
	}
	var b bytes.Buffer
	w, _ := flate.NewWriter(&b, flate.HuffmanOnly)
	_, _ = io.WriteString(w, AsJSON(j.Parcels))
	_ = w.Close()
	j.Put(name, b.String())
}

// indexFake answers 200 to all, and stores a parcel under a key, unless that is "".
func indexFake(key func(Parcel, *http.Request) string) map[string]func() sim.Fake {
	return map[string]func() sim.Fake{"api:80": func() sim.Fake {
		stored := make(map[string]Parcel)
		return sim.Fake{
			Handler: http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
				var p Parcel
				if json.NewDecoder(r.Body).Decode(&p) == nil && key(p, r) != "" {
					stored[key(p, r)] = p
				}
			}),
			Holds: func() sim.Tables { return sim.Tables{"parcels": stored} },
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

func marking(j *Job, p Parcel) {
	if j.Request(http.MethodGet, "/"+p.ID, "") == http.StatusNotFound {
		j.Send("labels", p.Depot, "%s", p.ID)
		j.Request(http.MethodPut, "/"+p.ID, "")
	}
}
