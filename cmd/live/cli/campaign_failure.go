package cli

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/cmd/live/internal/run/campaign"
	"github.com/hopcheck/hopcheck/cmd/simrun/screen"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// fail adds the failure of a campaign to its line.
func (l *reportLine) fail(out *campaign.Outcome, as paste) {
	f := out.Failure
	l.Broken, l.Witness = brokenNames(slices.Concat(f.Broken, f.Result.Broken)), f.Broken[0].Witness
	l.File, l.Page, l.Fault = out.Failed.Folder.History(), out.Failed.Folder.Picture(), campaign.Sentences(f.Schedule)
	l.failed, l.Bound, l.Others = f, f.Bound, f.Others
	l.Replays, l.Earlier = out.Replays, schedule.Sentences(out.Failed.After)
	l.Risk, _ = f.Risk()
	l.Advice, l.Story, l.Problems = sim.Advice(f.Broken[0], as), f.Story, out.Problems
	l.schedule = filepath.Join(string(out.Failed.Folder), "schedule")
}

// failure returns what follows the name of a broken claim: when it broke, how, by which faults, and why. sinks are
// lines about these, each after a newline.
func (l reportLine) failure(f *sim.Failure, sinks string) string {
	text := ", even without faults\n  " + l.Witness
	if l.Runs > 0 {
		text = fmt.Sprintf(", run %d broke it (%.0f s)\n  %s\n  the test %s", max(f.Nth-1, 1), l.WallS, l.Witness,
			campaign.Describe(f.Schedule)) + errorOfDatabase(f.Result.History)
	}
	if f.Bound != nil {
		text += "\n  " + f.Bound.Says
	}
	stuck := func(b props.Broken) bool { return b.Kind() == props.KindStuck }
	if i := slices.IndexFunc(f.Result.Broken, stuck); i >= 0 && !stuck(f.Broken[0]) {
		text += "\n  it is also stuck: " + f.Result.Broken[i].Witness
	}
	text += l.replayLines() + sinks
	if told := strings.Trim(f.Story.Text(screen.Width()), "\n"); told != "" {
		text += "\n\n" + told + "\n"
	}
	if risk, why := f.Risk(); risk != "" {
		if f.Story == nil || f.Story.Cause == nil {
			text += "\n  " + why
		}
		text += "\n  To accept this risk, add --without " + risk
		if risk == sim.Downtime && f.Bound != nil {
			text += fmt.Sprintf(". To test only what it survives, add --outage %.0fs", f.Bound.Outage().Seconds())
		}
	}
	if others := strings.TrimSpace(f.OthersText(screen.Width(), "--keep-going")); others != "" {
		return text + l.adviceLines() + "\n" + others
	}
	return text + l.adviceLines()
}

// replayLines says how often a replay has shown the failure. Each line comes after a newline.
func (l reportLine) replayLines() (text string) {
	if l.Earlier != "" {
		text = "\n  earlier in the same run, with other records, the test " + l.Earlier + ". The history has these faults too, and a replay does not"
	}
	if l.Replays.Played > 0 {
		text += fmt.Sprintf("\n  %d of %s showed it", l.Replays.Showed, screen.Plural(l.Replays.Played, "replay"))
	}
	if l.Replays.Showed < l.Replays.Played {
		text += ". It needs a race or a rare path, so the history is the proof, and a replay that holds does not show a fix"
	}
	return text
}

// errorOfDatabase returns a line with the first error that a database has made for a fault, or "".
func errorOfDatabase(h *model.History) string {
	for _, e := range h.Events() {
		if e.Kind == model.Return && model.DatabaseOf(e.Op) != "" && e.Note != "" && slices.Contains(schedule.StoreErrors(), e.Err) {
			return "\n  the program got: " + model.Printable(e.Note)
		}
	}
	return ""
}

// replayer is a command that runs a schedule: the text before and after the flag that names it.
type replayer struct{ before, after string }

// of returns the command for a file. Without one, it repeats the test.
func (r replayer) of(file string) string {
	if file == "" {
		return r.before + r.after
	}
	return r.before + " --schedule=" + shell(file) + r.after
}

// problemsText lists problems with their causes and replay commands. It begins with "at least" if the table is not complete.
func (l reportLine) problemsText(all []sim.Problem, again replayer) string {
	return (&sim.Report{Problems: all, Table: l.Table, Failure: l.failed}).ProblemsText(screen.Width(), again.of)
}
