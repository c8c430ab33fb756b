package s3

import (
	"cmp"
	"errors"
	"io/fs"
	"strconv"
	"strings"
	"time"
)

// listing is the response to both versions of ListObjects.
type listing struct {
	Name, Prefix, Delimiter string
	KeyCount, MaxKeys       int
	IsTruncated             bool
	NextMarker              string `xml:",omitempty"`
	NextContinuationToken   string `xml:",omitempty"`
	Contents                []object
	CommonPrefixes          []struct{ Prefix string }
}

type object struct {
	Key          string
	LastModified time.Time
	ETag         string
	Size         int
}

func (q *request) list() error {
	l := listing{
		Name: q.bucket, Prefix: q.query.Get("prefix"), Delimiter: q.query.Get("delimiter"),
		MaxKeys: 1000,
	}
	if n, err := strconv.Atoi(q.query.Get("max-keys")); err == nil {
		l.MaxKeys = min(n, l.MaxKeys)
	}
	after := cmp.Or(
		q.query.Get("continuation-token"), q.query.Get("start-after"), q.query.Get("marker"))
	keys, err := q.objects.List(q.Context(), q.path+l.Prefix, q.path+after, l.MaxKeys)
	if err != nil {
		return err
	}
	for _, path := range keys {
		key := strings.TrimPrefix(path, q.path)
		dir, _, found := strings.Cut(key[len(l.Prefix):], l.Delimiter)
		if found && l.Delimiter != "" {
			dir = l.Prefix + dir + l.Delimiter
			if end := dir + "\U0010ffff"; after != end { // the next page begins after all its keys
				after = end
				l.CommonPrefixes = append(l.CommonPrefixes, struct{ Prefix string }{dir})
			}
			continue
		}
		after = key
		// Only the listing is a call over the boundary, so the rest is read from the store itself.
		body, etag, err := q.Store.Get(q.Context(), path)
		if err == nil {
			l.Contents = append(l.Contents, object{key, q.modified(), quoted(etag), len(body)})
		} else if !errors.Is(err, fs.ErrNotExist) { // deleted since it was listed
			return err
		}
	}
	if len(keys) > 0 {
		more, err := q.Store.List(q.Context(), q.path+l.Prefix, q.path+after, 1)
		if err != nil {
			return err
		}
		if l.IsTruncated = len(more) > 0; l.IsTruncated {
			l.NextMarker, l.NextContinuationToken = after, after
		}
	}
	l.KeyCount = len(l.Contents) + len(l.CommonPrefixes)
	return q.answer("ListBucketResult", l, nil)
}
