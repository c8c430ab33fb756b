package claims

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/sim/internal/play/input"
	"github.com/hopcheck/hopcheck/sim/internal/util/message"
)

// Notes stand beside the verdict, and do not change it. They say what the test has assumed, and what it cannot see.

// InputNotes say beside a verdict what was assumed about the input, and what was not tried.
func (b Behaviour) InputNotes() (all []message.Words) {
	all = b.idleRequests()
	for _, topic := range b.CopiedTopics {
		all = append(all, message.Wordsf("%s got a copy of each record, because %s alone had no effect. Give it samples by %s",
			topic, b.Topic, message.InputField))
	}
	for _, topic := range b.PairedTopics {
		all = append(all, message.Wordsf("%s got the IDs of %s, because the program seems to join them. Give a sample of each the same ID to say so",
			topic, b.Topic))
	}
	if b.TimingNote != nil {
		all = append(all, *b.TimingNote)
	}
	if b.EntityHint != nil {
		all = append(all, *b.EntityHint)
	}
	return all
}

// NoEffectNotes are [Behaviour.InputNotes] for a program that writes nothing. They also name the topics without input, because the test ends
// before it can ask about them.
func (b Behaviour) NoEffectNotes() []message.Words {
	all := b.InputNotes()
	for _, topic := range b.UnfedTopics {
		all = append(all, message.Wordsf("the program also reads %s, which got no records. Give it samples by %s", topic, message.InputField))
	}
	return all
}

// idleRequests returns a note for each HTTP request of a sequence that changes no row with its ID, so that its loss cannot be
// found. One that only reads needs no note.
func (b Behaviour) idleRequests() (all []message.Words) {
	for _, r := range b.Idle() {
		if !strings.HasPrefix(r, "GET ") && !strings.HasPrefix(r, "HEAD ") {
			all = append(all, message.Wordsf("%s is not judged: it adds or changes no row or record with the ID. That is right for a login. "+
				"Otherwise put {id} into a field that it writes", r))
		}
	}
	return all
}

// UncoveredPrograms names the programs of a pipeline about which the verdict says nothing.
func (b Behaviour) UncoveredPrograms() (all []string) {
	for _, hop := range b.programs() {
		if b.UsesBaseline() && !b.ProgramWrites(hop.Name, IsJudged) {
			all = append(all, hop.Name+" writes nothing that can be judged, so the verdict does not cover what it loses or repeats")
		}
	}
	return all
}

// LaterWarning says that the test sends further records with later times, to close the windows of the program.
func LaterWarning(later *input.Later) string {
	where := "its timestamp"
	for _, field := range slices.Sorted(maps.Keys(later.Fields)) {
		where += " and in " + strings.TrimPrefix(field, "value.")
	}
	return fmt.Sprintf("the program writes when a window ends, so the test sends each record again at the end of a run: with its key, a new ID, and "+
		"%.0f days later in %s. These later records are not judged", later.By.Hours()/24, where)
}

// Remarks are about commits that are odd, but have broken no guarantee.
func (t *Tally) Remarks() []string { return t.Seen.Commits.remarks() }
