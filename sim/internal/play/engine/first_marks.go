package engine

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/hopcheck/hopcheck/sim/internal/servers/s3"
)

// A record may refer to an object, such as an upload. A first object with the mark of an ID in its key stands for one for each record.

// mostForEachID is the size of such an object in bytes, at most.
const mostForEachID = 64 << 10

func hasMark(key string) bool {
	return strings.Contains(key, "{id}") || strings.Contains(key, "{uuid}") || strings.Contains(key, "{int}")
}

// HasMarks reports whether an object stands for one for each record.
func (f *First) HasMarks() bool {
	return f != nil && slices.ContainsFunc(f.Objects, func(o s3.Object) bool { return hasMark(o.Key) })
}

// Filled returns a copy that has, in place of each such object, one for each function that fills in marks. Without functions it
// returns f, so that a run without input keeps these objects for later runs.
func (f *First) Filled(each []func(string) string) *First {
	if len(each) == 0 {
		return f
	}
	filled := *f
	filled.Objects = nil
	for _, o := range f.Objects {
		if !hasMark(o.Key) {
			filled.Objects = append(filled.Objects, o)
			continue
		}
		for _, fill := range each {
			own := s3.Object{Key: fill(o.Key), Body: o.Body}
			if utf8.Valid(o.Body) {
				own.Body = []byte(fill(string(o.Body)))
			}
			filled.Objects = append(filled.Objects, own)
		}
	}
	slices.SortFunc(filled.Objects, byKey)
	return &filled
}
