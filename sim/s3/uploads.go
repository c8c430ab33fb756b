package s3

import (
	"encoding/xml"
	"errors"
	"net/http"
	"strconv"
	"strings"
	"sync"

	"github.com/hopcheck/hopcheck/sim/tap"
)

// Uploads are the multipart uploads to one store. They survive the processes that began them, and
// are not visible before they are completed. The zero value is ready to use. It is safe for
// concurrent use.
type Uploads struct {
	mu  sync.Mutex
	all []*upload // the id of the first is 1
}

type upload struct {
	parts map[int][]byte // by number
	over  bool           // completed or aborted
	etag  string         // of the object, if completed
}

// errNoUpload is the answer for an upload that does not exist, or is over.
var errNoUpload = refusal{http.StatusNotFound, "NoSuchUpload"}

// upload returns the upload that the request names, nil if it does not exist.
func (q *request) upload() *upload {
	q.Uploads.mu.Lock()
	defer q.Uploads.mu.Unlock()
	id, err := strconv.Atoi(q.query.Get("uploadId"))
	if err != nil || id < 1 || id > len(q.Uploads.all) {
		return nil
	}
	return q.Uploads.all[id-1]
}

// step calls do, which changes an upload, as one call over the boundary. do returns an id or an
// entity tag.
func (q *request) step(
	op string, body []byte, up *upload, do func() (string, error),
) (string, error) {
	path := q.path
	if number := q.query.Get("partNumber"); number != "" {
		path += "#" + number // parallel calls need different keys, or their order would not repeat
	}
	return q.objects.Write(q.Context(), op, path, body, func() (string, error) {
		q.Uploads.mu.Lock()
		defer q.Uploads.mu.Unlock()
		if up == nil || up.over {
			return "", errNoUpload
		}
		return do()
	})
}

func (q *request) createUpload() error {
	up := &upload{parts: make(map[int][]byte)}
	id, err := q.step("create-upload", nil, up, func() (string, error) {
		q.Uploads.all = append(q.Uploads.all, up)
		return strconv.Itoa(len(q.Uploads.all)), nil
	})
	return q.answer("InitiateMultipartUploadResult", struct {
		ID string `xml:"UploadId"`
	}{id}, err)
}

func (q *request) uploadPart() error {
	up := q.upload()
	return q.tag(q.step("upload-part", q.body, up, func() (string, error) {
		number, err := strconv.Atoi(q.query.Get("partNumber"))
		up.parts[number] = q.body
		return tap.Digest(q.body), err
	}))
}

func (q *request) abortUpload() error {
	up := q.upload()
	_, err := q.step("abort-upload", nil, up, func() (string, error) {
		up.over = true
		return "", nil
	})
	return q.gone(err)
}

// completeUpload puts the object. If a client repeats the request because it got no response, it gets the same one
// again, and the object is not put again.
func (q *request) completeUpload() error {
	var asked struct{ Part []part }
	if err := xml.Unmarshal(q.body, &asked); err != nil {
		return err
	}
	up := q.upload()
	body, err := q.join(up, asked.Part)
	if err != nil {
		return err
	}
	etag, err := q.step("put", body, up, func() (etag string, err error) {
		etag, err = q.put(q.Store, body)
		up.over, up.etag = err == nil, etag
		return etag, err
	})
	if errors.Is(err, errNoUpload) && up.etag != "" {
		etag, err = up.etag, nil
	}
	return q.answer("CompleteMultipartUploadResult",
		struct{ Bucket, Key, ETag string }{q.bucket, q.key, quoted(etag)}, err)
}

// part names an uploaded part in the request that completes the upload.
type part struct {
	PartNumber int
	ETag       string
}

// minPart is the smallest size of every part but the last, in bytes.
const minPart = 5 << 20

// join returns the bytes of the object that the parts make.
func (q *request) join(up *upload, parts []part) (body []byte, err error) {
	if up == nil {
		return nil, errNoUpload
	}
	q.Uploads.mu.Lock()
	defer q.Uploads.mu.Unlock()
	for i, p := range parts {
		bytes, ok := up.parts[p.PartNumber]
		switch {
		case !ok || strings.Trim(p.ETag, `"`) != tap.Digest(bytes):
			return nil, refusal{http.StatusBadRequest, "InvalidPart"}
		case i > 0 && p.PartNumber <= parts[i-1].PartNumber:
			return nil, refusal{http.StatusBadRequest, "InvalidPartOrder"}
		case i < len(parts)-1 && len(bytes) < minPart:
			return nil, refusal{http.StatusBadRequest, "EntityTooSmall"}
		}
		body = append(body, bytes...)
	}
	return body, nil
}
