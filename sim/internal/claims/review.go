package claims

import (
	"sync/atomic"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
)

// reviewed is a run with so many events, and its review.
type reviewed struct {
	h      *model.History
	events int
	props.Review
}

// CacheReviews lets [Behaviour.CachedReview] keep its last result, also in later copies of b. Call it when b no longer changes.
func (b *Behaviour) CacheReviews() { b.lastReview = new(atomic.Pointer[reviewed]) }

// CachedReview is [props.Delivery.Review]. It keeps the last result, because the backend, the table and the tally all need it.
func (b Behaviour) CachedReview(h *model.History) props.Review {
	if b.lastReview == nil {
		return b.Review(h)
	}
	last := b.lastReview.Load()
	if last == nil || last.h != h || last.events != h.Len() {
		last = &reviewed{h, h.Len(), b.Review(h)}
		b.lastReview.Store(last)
	}
	return last.Review
}
