package engine

import (
	"time"

	"github.com/hopcheck/hopcheck/sim/tap"
)

// Related is a record that belongs to an [Input], such as the payment of an order in another topic. A run has both or
// neither, also when its input is shrunk.
type Related struct {
	Topic string
	// After is how much later it comes. Below 0, it comes first.
	After      time.Duration
	Key, Value []byte
	Headers    []tap.Header `json:",omitempty"`
}

// WithRelated returns an input and its related records, each as an input for [Feed].
func WithRelated(in Input) []Input {
	all := []Input{in}
	for _, r := range in.Related {
		one := Input{At: in.At + r.After, Topic: r.Topic, Key: r.Key, Value: r.Value, Headers: r.Headers}
		if r.Key == nil {
			one.Lane = in.Lane
		}
		all = append(all, one)
	}
	return all
}
