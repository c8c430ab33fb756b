package exec

import (
	"fmt"
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim"
)

// commitIn is how long the first run waits for the first commit of a group. Kafka Connect commits once a minute.
const commitIn = 70 * time.Second

// neverCommits reports whether the first run with records has waited long enough for a commit.
func (a *attempt) neverCommits() bool {
	return !a.base.canJudge && a.config.Hop.Group == "" && !a.seen.commits && a.seen.written > 0 && time.Since(a.seen.last) > commitIn
}

// beginsAnew returns an error if a later run without faults shows that a program still has the offsets of an earlier
// one. Its losses would not be real.
func (a *attempt) beginsAnew() error {
	if a.World.Rest.Long == 0 || a.config.Hop.Request != "" {
		return nil
	}
	topic := a.World.Topics[0].Name
	for _, x := range model.Requests(a.History, "Fetch") {
		if i := slices.IndexFunc(x.Request.Parts, func(p model.Part) bool { return p.Topic == topic }); i >= 0 {
			if x.Request.Parts[i].Offset == 0 {
				return nil
			}
			break
		}
	}
	return fmt.Errorf("%w: in its second run with records, the program did not read %s from offset 0. Each run has new "+
		"topics, so keep its checkpoint in the folder $HOPCHECK_DIR, or remove it by --reset", sim.ErrNotTested, topic)
}
