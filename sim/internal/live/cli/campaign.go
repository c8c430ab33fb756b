package cli

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/hopcheck/hopcheck/sim/internal/decide/claims"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/decide/verdict"
	"github.com/hopcheck/hopcheck/sim/internal/drive/campaign"
	"github.com/hopcheck/hopcheck/sim/internal/explain/cover"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/runner"
	"github.com/hopcheck/hopcheck/sim/internal/terminal/exit"
	"github.com/hopcheck/hopcheck/sim/internal/util/fit"
	"github.com/hopcheck/hopcheck/sim/internal/util/halt"
	"github.com/hopcheck/hopcheck/sim/internal/util/release"
	"github.com/hopcheck/hopcheck/sim/internal/util/spelling"
	"github.com/hopcheck/hopcheck/sim/story"
)

// defaultOutage is a variable for the tests, which have no time for faults of minutes.
var defaultOutage time.Duration

// campaignFlags adds the flags that exec and run share.
func campaignFlags(fl *pflag.FlagSet, o *runner.Options) {
	fl.DurationVar(&o.For, "for", 0, "keep starting runs for this long: first the fault table, then random faults")
	fl.StringSliceVar(&o.Without, "without", nil, "risks that you accept, which are not tested: "+strings.Join(scenario.Risks(), ", ")+
		". gaps is input with offset gaps. reject refuses one partition of a write, and rejection the whole write. "+
		`"hang" blocks one connection, and "hangs" blocks a whole server. `+
		"untested:ROW accepts the untested cells in a row of the table, topic:NAME a topic without input, "+
		"and empty:NAME a table or a bucket in which the program finds nothing")
	fl.DurationVar(&o.Outage, "outage", defaultOutage, "how long a server or the program is down (default: 3m for a server, "+
		"65m if the program keeps retrying, and 10m for the program). A lower value also shortens delays and pauses")
	fl.BoolVar(&o.KeepGoing, "keep-going", false, "continue after a failure, and list all problems")
	fl.IntVar(&o.Workers, "workers", 0, "how many runs to make in parallel. The default depends on the cores: up to 1.5 runs per core "+
		"if the clock jumps, 12 on the real clock, and 4 with your own cluster")
}

// ofCampaign are the flags that choose schedules. A replay does not need them.
var ofCampaign = []string{"for", "without", "outage", "keep-going", "workers", "seed", "kills", "crashes", "pauses", "outages", "shard"}

func checkCampaign(fl *pflag.FlagSet, o runner.Options) error {
	if o.For < 0 || fl.Changed("workers") && o.Workers < 1 {
		return exit.Wrong("--for and --workers: want more than 0")
	}
	if o.Outage != 0 && (o.Outage < time.Second || o.Outage > 24*time.Hour) {
		return exit.Wrong("--outage %v: want 1s to 24h", o.Outage)
	}
	for _, name := range o.Without {
		if all := scenario.Risks(); !scenario.IsRisk(name) {
			return exit.Wrong("--without: no risk is %q%s; there are %s", name, spelling.DidYouMean(name, all), strings.Join(all, ", "))
		}
	}
	return nil
}

// unused returns an error if one of some flags was given.
func unused(fl *pflag.FlagSet, when string, names ...string) error {
	if given := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !fl.Changed(name) }); len(given) > 0 {
		return exit.Wrong("no effect %s: leave out --%s", when, strings.Join(given, " and --"))
	}
	return nil
}

// notTested is the verdict if it means nothing that no property broke.
const notTested = string(verdict.NotTested)

// reportLine is what --json prints of each campaign.
type reportLine struct {
	Kind    string          `json:"kind"` // exec, or campaign for `live run`
	Version string          `json:"hopcheck_version"`
	Verdict string          `json:"verdict"` // held, broken, not tested
	Broken  []string        `json:"broken,omitempty"`
	Witness string          `json:"witness,omitempty"`
	Runs    int             `json:"runs"`
	Planned int             `json:"planned_runs,omitempty"` // if a limit has left some out
	Fault   string          `json:"fault,omitempty"`
	Risk    string          `json:"risk,omitempty"`  // the value of --without that accepts the failure
	Bound   *campaign.Bound `json:"bound,omitempty"` // how long a fault must last for the failure
	File    string          `json:"file,omitempty"`
	Page    string          `json:"page,omitempty"` // the picture of the history
	Again   string          `json:"again,omitempty"`
	WallS   float64         `json:"wall_s"`
	ClockS  float64         `json:"clock_s,omitempty"` // WallS with the jumps of the clock
	Why     string          `json:"why,omitempty"`     // it was not tested
	// Failed names the part of the test itself that has failed, such as "PostgreSQL". Why then says how.
	Failed string `json:"failed,omitempty"`
	// A replay has no table.
	Table    *cover.Table `json:"table,omitempty"`
	Report   string       `json:"report,omitempty"`   // the page with the whole result
	Markdown string       `json:"markdown,omitempty"` // the file with the table of a pipeline's hops
	Warnings []string     `json:"warnings,omitempty"`
	Remarks  []string     `json:"remarks,omitempty"`
	// Bounds say how far the test has gone.
	Bounds cover.Bounds `json:"bounds,omitzero"`
	// Errors are those that the program meets in runs without faults.
	Errors []string `json:"errors,omitempty"`
	// Interrupted is set if a signal or a time limit has ended the test.
	Interrupted *halt.Error `json:"interrupted,omitempty"`

	Saved   []campaign.SavedResult `json:"saved,omitempty"`
	Answers []claims.Answer        `json:"answers,omitempty"`
	// Topics has one for each topic that is judged, if there are several.
	Topics []claims.TopicAnswer `json:"topics,omitempty"`
	// Questions leave a claim unknown. Advice follows a failure that may rest on a guess.
	Questions []questionLine `json:"questions,omitempty"`
	Advice    string         `json:"advice,omitempty"`
	// Story explains the failure. Problems are all failures by their cause, with --keep-going.
	Story    *story.Story       `json:"story,omitempty"`
	Problems []campaign.Problem `json:"problems,omitempty"`
	// Replays says how often the schedule of the failure has shown it again. Earlier are the faults that the same run had before.
	Replays runner.Replays `json:"replays,omitzero"`
	Earlier string         `json:"earlier_faults,omitempty"`
	// Others are as in [campaign.Failure].
	Others []string `json:"others,omitempty"`

	failed   *campaign.Failure // nil: none
	asked    string            // Questions as text
	schedule string            // the file that Again runs, "" for none
	replay   replayer
}

// reportOf returns the line of a campaign. Its page will be at path.
func reportOf(kind string, out *runner.Outcome, as paste, path string) reportLine {
	end := out.Conclusion
	l := reportLine{
		Kind: kind, Version: release.Number(),
		Verdict: string(end.Status), Why: end.Reason, Warnings: end.Warnings, Remarks: end.Remarks, Answers: end.Answers, Topics: end.Topics, Bounds: out.Bounds,
		Runs: out.Runs, WallS: milli(out.Took.Seconds()), Table: out.Table, Saved: out.Saved, Errors: end.Errors, Interrupted: out.Interrupted,
	}
	if out.Failure == nil && out.Table.IsShortened() {
		l.Planned = l.Runs + out.Table.Left
	}
	l.ask(end.Questions, as)
	if l.Table != nil || l.Interrupted != nil || out.Failure != nil {
		l.Report = path
	}
	if l.Table != nil && l.Table.Flow != nil {
		l.Markdown = filepath.Join(filepath.Dir(path), flowFile)
	}
	if end.Status == verdict.NotTested && out.Schedules > 0 {
		l.Why = fmt.Sprintf("not tested in %s: %s", fit.Count(l.Runs, "run"), end.Reason)
	}
	if l.Interrupted != nil && out.Schedules == 0 && out.Failure == nil {
		l.Why = notTested + ": " + end.Reason
	}
	if out.Failure != nil {
		l.fail(out, as)
	}
	return l
}
