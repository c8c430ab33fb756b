package model

import (
	"maps"
	"strings"
	"time"
)

// offer is a commit that a fault has kept from the broker.
type offer struct {
	offset  int64
	at      time.Duration
	program string
}

// offerRests is how long a program may take to react to a failed commit.
const offerRests = 10 * time.Second

// Offered returns the offset of a commit that a fault has made fail, if the group has gone on fetching without another
// commit, a restart or a rebalance. Such a program is done with these records, and commits again with its next one.
// Otherwise Offered returns 0.
func (v *View) Offered(group, topic string, partition int32) int64 {
	if o := v.offers[groupPartition{group, topic, partition}]; v.lastFetchAt-o.at >= offerRests {
		return o.offset
	}
	return 0
}

func (v *View) seeOffers(e *Event) {
	program, _, _ := strings.Cut(e.Proc, "/")
	switch {
	case e.Kind == Request && e.Op == "Fetch": // the client of a program that hangs still sends heartbeats and asks for metadata
		v.lastFetchAt = max(v.lastFetchAt, e.At)
	case e.Kind == Crash, e.Kind == Exit, e.Kind == Stop, e.Kind == Pause, e.Op == "JoinGroup", e.Op == "OffsetFetch":
		// The other programs of a pipeline go on as before.
		maps.DeleteFunc(v.offers, func(at groupPartition, o offer) bool { return o.program == program || at.group == e.Group })
	case e.Kind == Request && e.CommitsOffsetsAtOnce():
		for _, p := range e.Parts {
			at := groupPartition{e.Group, p.Topic, p.Partition}
			if delete(v.offers, at); e.Outcome == NotDone {
				v.offers[at] = offer{p.Offset, e.At, program}
			}
		}
	}
}
