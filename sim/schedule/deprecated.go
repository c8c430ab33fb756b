package schedule

import (
	"math"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
)

// Code returns the number of a Kafka error, and false if a schedule cannot use that name.
//
// Deprecated: Use [KafkaErrors], and package kerr of franz-go.
func Code(name string) (int16, bool) {
	if name == javaName {
		name = historyName
	}
	if !slices.Contains(kafkaErrors, name) {
		return 0, false
	}
	for code := int16(-1); code < math.MaxInt16; code++ {
		if e := kerr.TypedErrorForCode(code); e != nil && e.Message == name {
			return e.Code, true
		}
	}
	return 0, false
}
