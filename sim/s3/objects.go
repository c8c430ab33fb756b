package s3

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/sim/tap"
)

// modified returns the time of every object: a [tap.Store] does not keep times.
func (h Handler) modified() time.Time {
	return cmp.Or(h.Modified, time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC))
}

func (q *request) get() error {
	body, etag, err := q.objects.Get(q.Context(), q.path)
	if err != nil {
		return err
	}
	q.w.Header().Set("ETag", quoted(etag))
	q.w.Header().Set("Content-Type", "binary/octet-stream")
	http.ServeContent(q.w, q.Request, "", q.modified(), bytes.NewReader(body)) // ranges too
	return nil
}

// put stores the object if the conditions in the headers hold.
func (q *request) put(store tap.Store, body []byte) (etag string, err error) {
	match := strings.Trim(q.Header.Get("If-Match"), `"`)
	if match == "" && q.Header.Get("If-None-Match") != "*" {
		return store.Put(q.Context(), q.path, body)
	}
	stored, etag, err := store.PutIf(q.Context(), q.path, body, match)
	if err == nil && !stored {
		err = &tap.Refused{Code: "precondition"}
	}
	return etag, err
}

// copy is two calls over the boundary: a get and a put.
func (q *request) copy() error {
	from, err := url.PathUnescape(strings.TrimPrefix(q.Header.Get("X-Amz-Copy-Source"), "/"))
	if err != nil {
		return err
	}
	body, _, err := q.objects.Get(q.Context(), from)
	if err != nil {
		return err
	}
	etag, err := q.put(q.objects, body)
	return q.answer("CopyObjectResult", object{ETag: quoted(etag), LastModified: q.modified()}, err)
}

// deleteAll is one call over the boundary for each object.
func (q *request) deleteAll() error {
	var asked struct{ Object []object }
	if err := xml.Unmarshal(q.body, &asked); err != nil {
		return err
	}
	type failure struct{ Key, Code string }
	var result struct {
		Deleted []object
		Error   []failure
	}
	for _, o := range asked.Object {
		err := q.objects.Delete(q.Context(), q.path+o.Key)
		if no, ok := refused(err); ok {
			result.Error = append(result.Error, failure{o.Key, no.code})
		} else if err != nil {
			return err
		} else {
			result.Deleted = append(result.Deleted, o)
		}
	}
	return q.answer("DeleteResult", result, nil)
}
