package s3

import (
	"encoding/xml"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/sim/tap"
)

// Handler is an S3 server for one process. It is safe for concurrent use if the store is. If the outcome of a call
// to the store is unknown, it closes the connection without a response.
type Handler struct {
	Store    tap.Store
	Uploads  *Uploads     // all handlers of one store share them
	Life     *tap.Life    // the process whose boundary the requests cross; nil: none
	Describe tap.Describe // see [tap.NewObjects]
	Modified time.Time    // the time of every object, default 2000-01-01
}

// request is one request while it is answered.
type request struct {
	Handler
	*http.Request
	w           http.ResponseWriter
	objects     *tap.Objects // Store, with every call over the boundary
	query       url.Values
	body        []byte
	bucket, key string
	path        string // the key in Store: bucket and key
}

// ServeHTTP implements http.Handler.
func (h Handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	q := &request{Handler: h, Request: r, w: w, query: r.URL.Query()}
	q.objects = tap.NewObjects(h.Life, h.Store, h.Describe)
	q.bucket, q.key = place(r)
	q.path = q.bucket + "/" + q.key
	var err error
	if q.body, err = payload(r); err == nil {
		err = q.serve()
	}
	if no, ok := refused(err); ok {
		w.Header().Set("Content-Type", "application/xml")
		w.WriteHeader(no.status)
		// The client may be gone.
		_, _ = fmt.Fprintf(w, "<Error><Code>%s</Code><Message>%[1]s</Message></Error>", no.code)
	} else if err != nil {
		panic(http.ErrAbortHandler) // the outcome is unknown
	}
}

func (q *request) serve() error {
	switch q.operation() {
	case "HEAD bucket", "PUT bucket": // every bucket is there
		return nil
	case "GET bucket location":
		return q.answer("LocationConstraint", "", nil) // us-east-1
	case "GET bucket":
		return q.list()
	case "POST bucket delete":
		return q.deleteAll()
	case "GET object", "HEAD object":
		return q.get()
	case "PUT object":
		return q.tag(q.put(q.objects, q.body))
	case "PUT object X-Amz-Copy-Source":
		return q.copy()
	case "DELETE object":
		return q.gone(q.objects.Delete(q.Context(), q.path))
	case "POST object uploads":
		return q.createUpload()
	case "PUT object partNumber uploadId":
		return q.uploadPart()
	case "POST object uploadId":
		return q.completeUpload()
	case "DELETE object uploadId":
		return q.abortUpload()
	}
	return refusal{http.StatusNotImplemented, "NotImplemented"}
}

// details are the parameters that do not change which operation a request asks for.
var details = []string{
	"x-id", "list-type", "prefix", "delimiter", "max-keys", "continuation-token", "start-after",
	"marker", "encoding-type", "fetch-owner",
}

// operation returns the method and all parameters that are not details. So serve refuses a request with an unknown
// parameter: if it were ignored, a correct program could fail.
func (q *request) operation() string {
	op := q.Method + " object"
	if q.key == "" {
		op = q.Method + " bucket"
	}
	for _, name := range slices.Sorted(maps.Keys(q.query)) {
		// Every object is read as one part.
		whole := name == "partNumber" && q.query.Get(name) == "1" && q.Method != http.MethodPut
		if !whole && !slices.Contains(details, name) {
			op += " " + name
		}
	}
	for name := range q.Header {
		if strings.HasPrefix(name, "X-Amz-Copy-Source") ||
			name == "If-Match" && q.Method == http.MethodDelete {
			op += " " + name
		}
	}
	return op
}

// place returns the bucket and the key. The bucket is in the path or in the host name: "lake.s3.example.com".
func place(r *http.Request) (bucket, key string) {
	path := strings.TrimPrefix(r.URL.Path, "/")
	if bucket, _, found := strings.Cut(r.Host, ".s3"); found {
		return bucket, path
	}
	bucket, key, _ = strings.Cut(path, "/")
	return bucket, key
}

// answer writes an XML element, unless err is not nil.
func (q *request) answer(name string, value any, err error) error {
	if err != nil {
		return err
	}
	q.w.Header().Set("Content-Type", "application/xml")
	return xml.NewEncoder(q.w).EncodeElement(value, xml.StartElement{Name: xml.Name{Local: name}})
}

// tag writes an entity tag, unless err is not nil.
func (q *request) tag(etag string, err error) error {
	if err == nil {
		q.w.Header().Set("ETag", quoted(etag))
	}
	return err
}

// quoted returns an entity tag with one pair of quotes. That of a real store has them already.
func quoted(etag string) string { return `"` + strings.Trim(etag, `"`) + `"` }

// gone writes the answer to a deletion, unless err is not nil.
func (q *request) gone(err error) error {
	if err == nil {
		q.w.WriteHeader(http.StatusNoContent)
	}
	return err
}

// refusal is an error that S3 answers with.
type refusal struct {
	status int
	code   string
}

// Error implements error.
func (r refusal) Error() string { return "s3: " + r.code }

// Refusal makes the outcome in the history "not-done", see [tap.Call].
func (r refusal) Refusal() string { return r.code }

// scheduled has the errors that a schedule can give as the result of a call, by their names there.
var scheduled = map[string]string{
	"unavailable":  "ServiceUnavailable",
	"throttled":    "SlowDown",
	"internal":     "InternalError",
	"conflict":     "ConditionalRequestConflict",
	"precondition": "PreconditionFailed",
	"denied":       "AccessDenied",
	"invalid":      "InvalidRequest",
}

// refused returns the S3 error for err, and false if the client gets no response.
func refused(err error) (no refusal, ok bool) {
	var r *tap.Refused
	if errors.Is(err, fs.ErrNotExist) {
		return refusal{http.StatusNotFound, "NoSuchKey"}, true
	}
	if errors.As(err, &r) {
		code, ok := scheduled[r.Code]
		if r.Status() == http.StatusTooManyRequests { // S3 does not use this status
			return refusal{http.StatusServiceUnavailable, code}, ok
		}
		return refusal{r.Status(), code}, ok
	}
	return no, errors.As(err, &no)
}
