package sim

import (
	"maps"
	"slices"

	"github.com/hopcheck/hopcheck/sim/s3"
)

// Objects is an object store in memory with the conditional writes of S3. A put is atomic, and every later get and
// list sees it. It is a tap.Store, and safe for concurrent use. Create it with [NewObjects].
type Objects struct{ s3.Memory }

// NewObjects returns an empty store.
func NewObjects() *Objects { return new(Objects) }

// objects returns the store of a new run.
func objects(w World) *Objects {
	o := NewObjects()
	o.Page = w.ListPage
	for _, key := range slices.Sorted(maps.Keys(w.Stored)) {
		o.Import(s3.Object{Key: key, Body: w.Stored[key], Modified: w.begins()})
	}
	return o
}
