package props

import "github.com/hopcheck/hopcheck/model"

// lastCommitFailed reports whether a fault explains why the end of a partition is not committed. Many programs do not
// repeat a commit, because the next one covers it. At the end of the input there is no next one.
//
// Either the program has asked for that commit, or it got no records after the last fault. It must not have failed
// or tried in vain since faults ended.
func (d Delivery) lastCommitFailed(h *model.History, partition int32, end int64) (asked, idle bool) {
	var faulty, healed bool
	for i := range h.Events() {
		e := &h.Events()[i]
		switch {
		case e.Kind == model.Fault || e.Kind == model.Pause:
			faulty, idle = true, true
		case e.Kind == model.Heal:
			healed = true
		case e.Kind == model.Exit && e.Err != "" && healed:
			return false, false
		}
		for _, p := range e.Parts {
			switch {
			case p.Topic != d.Topic || p.Partition != partition:
			case e.Op == "Fetch" && len(p.Records) > 0:
				asked, idle = false, false
			case e.Kind == model.Request && e.Op == "OffsetCommit" && e.Group == d.Group:
				asked = !healed && (asked || p.Offset >= end) // an older commit that was delayed may come last
				idle = idle && !healed
			}
		}
	}
	return faulty && asked, idle
}
