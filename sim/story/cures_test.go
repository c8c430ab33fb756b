package story_test

import (
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/internal/decide/verdict"
	"github.com/hopcheck/hopcheck/sim/internal/drive/campaign"
	"github.com/hopcheck/hopcheck/sim/internal/explain/cause"
	"github.com/hopcheck/hopcheck/sim/internal/servers/postgres/server/servertest"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/effort"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/simtest"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

const fewSchedules = 10

var schedulesFlag = flag.Int("cures.schedules", fewSchedules, "for how many new schedules a cured program must hold; 0: a whole campaign")

// mistake is a wrong program. Its cures are words of the cure that Hopcheck prints for it.
type mistake struct {
	name, cause string
	program     func(cure string) sim.Hop
	cures       []string
	says        string // a part of the story, with single blanks
}

var mistakes = []mistake{
	{"wipes", cause.WipesAtStart, wipes, []string{"only if it is missing"}, "drop table if exists notes"},
	{"keyed", cause.KeyCollides, keyed, []string{"the ID of the event", "topic, partition and offset"}, `"Idempotency-Key: offset-0" was used before`},
	{"acks", cause.WeakAcks, acks, []string{"acks=all"}, "> Produce labels: acks=1, lost with no error"},
	{"lingering", cause.NoFlush, lingering, []string{"flush the open writes", "Do not commit"}, "> gets SIGTERM"},
	{"sendsAndCommits", cause.NoWait, sendsAndCommits, []string{"before you commit"}, "(background)"},
	{"sendsAndAnswers", cause.NoWait, sendsAndAnswers, []string{"answer the request"}, "POST /parcels comes"},
	{"commitsAndSends", cause.CommitsFirst, commitsAndSends, []string{"only after all its output"}, "> (no Produce labels) job_test.go:"},
	{"triesThrice", cause.GivesUp, trying(3), []string{"exit the process without a commit", "write a dead letter"}, "fails 3 times"},
	{"triesOnce", cause.GoesOn, trying(1), []string{"retry until the write succeeds", "exit the process without a commit", "write a dead letter"}, "> POST api:80/parcels: error 503"},
	{"triesUntilCancelled", cause.GivesUp, triesUntilCancelled, []string{"exit the process"}, "fails 3 times"},
	{"cancelsAtShutdown", cause.Cancelled, cancelsAtShutdown, []string{"do not commit that record"}, "the program stops trying"},
	{"postsFailedOnesLast", cause.Overtaken, postsFailedOnesLast, []string{"hold back the later records"}, "goes on with a later record"},
	{"marksAndWeighs", cause.MarkerFirst, marksAndWeighs, []string{"in the same transaction"}, "> (no INSERT depots)"},
	{"marksAndSends", cause.MarkerFirst, marksAndSends, []string{"after the work"}, "> SELECT inbox: 1 row"},
	{"storesAndSends", cause.DualWrite, storesAndSends, []string{"even if the first is already there", "an outbox"}, "log: parcel 47"},
	{"keepsLatest", cause.StaleWrite, keepsLatest, []string{"only if it is newer"}, "goes on after the pause"},
	{"weighs", cause.NotIdempotent, weighs, []string{"as a unique key, in the same transaction"}, "at the end: grams="},
	{"sweeps", cause.ShortMemory, sweeps, []string{"longer than the retention"}, "killed, and down for 10m"},
	{"inserts", cause.NotIdempotent, inserts, []string{"skip a known ID (PostgreSQL: ON CONFLICT DO NOTHING;"}, "error 23505"},
	{"insertsAndSends", cause.NotIdempotent, insertsAndSends, []string{"make the other writes of the record all the same"}, "error 23505"},
	{"charges", cause.NotIdempotent, charges, []string{"idempotency key"}, "delivered again"},
	{"copies", cause.NotIdempotent, copies, []string{"a Kafka transaction"}, "delivered again"},
	{"weightless", cause.Poison, weightless, []string{"dead-letter topic"}, "more steps like these"},
	{"joinsLate", cause.StartsAtEnd, joinsLate, []string{"start at the beginning"}, "has no committed offset yet"},
	{"renames", cause.NewGroup, renames, []string{"the same group ID"}, "behind this record"},
	{"shares", cause.SharedGroup, shares, []string{"its own group ID"}, "never gets the record, because it shares the group billing"},
	{"skipsKnown", cause.SkipsCommit, skipsKnown, []string{"also if you skip it"}, "log: known: 47"},
	{"loadsSlowly", cause.SlowStart, loadsSlowly, []string{"startup probe"}, "it first passes after 50s"},
	{"pingsOnce", cause.FailedStart, pingsOnce, []string{"Exit the process"}, "never tries Produce labels"},
	{"loadsOnce", cause.FailedStart, loadsOnce, []string{"Exit the process"}, "never tries Produce labels"},
	{"idles", cause.Stalls, idles, []string{"Exit the process"}, "Produce labels fails. program/"},
	{"warmsUp", cause.Unhandled, warmsUp, []string{"the records of the first poll"}, "line: progress_test.go:"},
	{"dropsTheRest", cause.Unhandled, dropsTheRest, []string{"that follow a failed record"}, "has failed for orders/"},
	{"takesLong", cause.Evictions, takesLong, []string{"the rebalance timeout"}, "its commit gets UNKNOWN_MEMBER_ID"},
	{"haltsAtCommit", cause.Stalls, haltsAtCommit, []string{"Exit the process"}, "gets no further"},
	{"relayOutlives", cause.Stalls, relayOutlives, []string{"Exit the process"}, "log: the relay has stopped"},
	{"announces", cause.EventFirst, announces, []string{"an outbox"}, "That commit never comes"},
	{"overtakes", cause.EventFirst, overtakes, []string{"an outbox"}, "finds nothing"},
	{"countsUp", cause.PassesNumber, countsUp, []string{"Select the rows that are not sent yet"}, "asks only for newer rows"},
	{"relayMarksFirst", cause.MarkerFirst, relayMarksFirst, []string{"after the work"}, "With a relay: Mark a row, or move your position past it, only after"},
	{"relayGoesOn", cause.GoesOn, relayGoesOn, []string{"do not count the record as sent"}, "With a relay: Mark a row, or move your position past it, only if"},
	{"parksAfterTen", cause.ParksGood, parksAfterTen, []string{"only if a server refuses the record itself"}, "leaves its row with status = 'FAILED'"},
	{"relayRepeats", cause.NotIdempotent, relayRepeats, []string{"skip a known ID"}, `claim only "at least once"`},
	{"parksAndCommits", cause.NoWait, parksAndCommits, []string{"before you commit"}, "Produce orders-dlq has not succeeded"},
	{"finishesOutOfOrder", cause.CommitsFirst, finishesOutOfOrder, []string{"the first one that is not finished"}, "was finished first"},
	{"namesByFirstOffset", cause.StaleWrite, namesByFirstOffset, []string{"the last offset into the name"}, "one with fewer records"},
	{"commitsOwnOffset", cause.OneBehind, commitsOwnOffset, []string{"plus 1"}, "keeps a lag of 1"},
	{"commitsWhileIdle", cause.TooHigh, commitsWhileIdle, []string{"is already the next offset"}, "past the end of the log at"},
	{"commitsTwoMore", cause.TooHigh, commitsTwoMore, []string{"the last finished offset + 1"}, "> commit offset"},
	{"commitsEverywhere", cause.TooHigh, commitsEverywhere, []string{"For each partition"}, "> commit offset"},
	{"countsOffsets", cause.WaitsAtGap, countsOffsets, []string{"Keep the offsets that were delivered"}, "> Produce labels progress_test.go:"},
	{"outlives", cause.Stops, outlives, []string{"Exit the process"}, "the program waits at programs_test.go:"},
	{"ignoresFailedCommit", cause.GoesOn, ignoresFailedCommit, []string{"exit the process without a commit"}, "no version of the table has it"},
	{"appendsAgain", cause.NotIdempotent, appendsAgain, []string{"Keep the offsets in the table's commit", "merge by the ID"}, "> commit version"},
	{"trustsOldOffsets", cause.NotIdempotent, trustsOldOffsets, []string{"also when you try again"}, "> commit version"},
	{"checksThenPuts", cause.OverwritesCommit, checksThenPuts, []string{"If-None-Match"}, "not in the table at the end"},
	{"cleansUp", cause.DeletesCommitted, cleansUp, []string{"keep its data files"}, "> delete a data file"},
	{"numbersItsFiles", cause.ReusesFileName, numbersItsFiles, []string{"a name that never comes again"}, "> put a data file"},
	{"renewsCheckpoint", cause.NewCheckpoint, renewsCheckpoint, []string{"the same checkpointLocation"}, "from 0 again"},
	{"overwritesAtFirst", cause.OverwritesRows, overwritesAtFirst, []string{"Append"}, "removes its row"},
	{"marksFailedWork", cause.MarkerOfFailedWork, marksFailedWork, []string{"roll the transaction back"}, "> COMMIT"},
	{"ignoresKnownDepot", cause.AbortedTransaction, ignoresKnownDepot, []string{"ON CONFLICT"}, "25P02"},
	{"addsInMemory", cause.LostUpdate, addsInMemory, []string{"in the statement", "FOR UPDATE"}, "then overwrites it"},
	{"emptiesOutbox", cause.MarksUnsent, emptiesOutbox, []string{"by their IDs"}, "only for other records"},
	{"storesAndQueues", cause.DualWrite, storesAndQueues, []string{"in one transaction"}, "(no INSERT outbox)"},
	{"sharesOneParcel", cause.OtherRecordsData, sharesOneParcel, []string{"a new object"}, "all have the ID of"},
	{"postsInParallel", cause.KeyInParallel, postsInParallel, []string{"to one worker"}, "at once"},
	{"waitsForEver", cause.NoTimeout, waitsForEver, []string{"a timeout"}, "gets no response"},
	{"postsNewestFirst", cause.ReordersPoll, postsNewestFirst, []string{"in the order of their offsets"}, "for that one first"},
	{"upsertsPoll", cause.KeyTwiceInBatch, upsertsPoll, []string{"only the last record of each key"}, "21000"},
	{"commitsEachThird", cause.FullBatchOnly, commitsEachThird, []string{"after each poll"}, "Each commit is for 3 records"},
	{"sumsInMemory", cause.StateInMemory, sumsInMemory, []string{"ID or offset in the same transaction"}, "reads no stored state"},
	{"skipsFailedPoll", cause.PartitionError, skipsFailedPoll, []string{"Handle its records in any case"}, "The same poll has the error"},
	{"dropsLate", cause.DropsLate, dropsLate, []string{"of its own partition"}, "younger"},
	{"movesKeys", cause.KeyMoves, movesKeys, []string{"including those without a leader"}, "which has the same key"},
	{"namesAtRandom", cause.NotIdempotent, namesAtRandom, []string{"topic, partition and first offset"}, "delivered again"},
	{"extendsObject", cause.NotIdempotent, extendsObject, []string{"Keep the last offset"}, "delivered again"},
	{"extendsOldObject", cause.LostUpdate, extendsOldObject, []string{"If-Match"}, "overwrites the newer one"},
	{"numbersObjects", cause.ReusesName, numbersObjects, []string{"a UUID", "the first and the last offset"}, "uses the same name"},
	{"spools", cause.DeletesOnlyCopy, spools, []string{"only after the new one"}, "> delete lake/pending/"},
	{"namesByMinute", cause.NameFromClock, namesByMinute, []string{"its timestamp"}, "the time of the write"},
	{"resumesByTime", cause.SharedPosition, resumesByTime, []string{"together with the primary key", "not sent yet"}, "the same value in seen"},
	{"cancelsItsCommit", cause.NoLastCommit, cancelsItsCommit, []string{"a context that is not cancelled"}, "> gets SIGTERM"},
	{"readsAlone", cause.TwoReaders, readsAlone, []string{"with the same group ID"}, "both read the partition"},
	{"commitsBackwards", cause.MovesBack, commitsBackwards, []string{"only offsets above"}, "commits a lower offset"},
	{"requeues", cause.PutsBack, requeues, []string{"a topic of its own"}, "tracking is at fault"},
	{"sendsNewestRow", cause.SkipsOlder, sendsNewestRow, []string{"the oldest rows"}, "which has the same key"},
}

// slow are the mistakes that are tested only if the flag is given.
var slow = []string{"takesLong", "overtakes", "countsUp", "relayMarksFirst", "relayGoesOn", "relayRepeats"}

func run(t *testing.T, h sim.Hop, c campaign.Campaign) *campaign.Report {
	t.Helper()
	if h.Services != nil {
		servertest.Need(t)
	}
	var err error
	if c.World, err = simtest.HopWorld(t, h); err != nil {
		t.Fatal(err)
	}
	c.Seed = 1
	report, err := c.Run(t)
	if err != nil {
		t.Fatal(err)
	}
	return report
}

// TestCures wants each wrong program to get its cause from a default campaign. With each cure, it must hold under the
// schedule that has broken it, and under new ones.
func TestCures(t *testing.T) {
	for _, m := range mistakes {
		t.Run(m.name, func(t *testing.T) {
			effort.WholeOnly(t, "triesOnce", "outlives")
			if slices.Contains(slow, m.name) && *schedulesFlag == fewSchedules {
				t.Skip("`.ci/more cures` runs this")
			}
			f := run(t, m.program(uncured), campaign.Campaign{}).Failure
			if f == nil {
				t.Fatal("the wrong program holds")
			}
			text := f.Story.Text(200)
			if t.Log("\n" + f.Story.Text(118)); f.Story == nil || f.Story.Cause == nil || f.Story.Cause.Name != m.cause {
				t.Fatalf("want the cause %q for\n%s", m.cause, f.Schedule)
			}
			if !strings.Contains(strings.Join(strings.Fields(text), " "), m.says) {
				t.Errorf("the story lacks %q", m.says)
			}
			f.Schedule.Digest = "" // no search around it
			for _, cure := range m.cures {
				if !strings.Contains(f.Story.Cause.Cure, cure) {
					t.Errorf("the printed cure lacks %q", cure)
				}
				r := run(t, m.program(cure), campaign.Campaign{Schedules: *schedulesFlag, Saved: []campaign.Saved{{Schedule: f.Schedule}}})
				if r.Failure != nil {
					t.Errorf("with the cure %q:\n%s", cure, r.Failure.Message(""))
				} else if end := r.Conclusion; end.Status != verdict.Held || len(end.Questions) > 0 {
					t.Errorf("with the cure %q: %+v", cure, end)
				}
			}
		})
	}
}

func TestEachCauseHasATestAndASection(t *testing.T) {
	page, err := os.ReadFile("../../docs/reference/causes.md")
	if err != nil {
		t.Fatal(err)
	}
	inCases := casesOfLiveExec(t)
	for _, c := range cause.All {
		if !strings.Contains(inCases, "\ncause: "+c.Name+"\n") && !slices.ContainsFunc(mistakes, func(m mistake) bool { return m.cause == c.Name }) {
			t.Errorf("no program has the mistake %q", c.Name)
		}
		_, section, _ := strings.Cut(string(page), "\n## "+strings.ToUpper(c.Name[:1])+c.Name[1:]+"\n")
		if section, _, _ = strings.Cut(section, "\n## "); !strings.Contains(section, c.Cure) {
			t.Errorf("docs/reference/causes.md needs a section %q with this cure: %s", c.Name, c.Cure)
		}
	}
}

// casesOfLiveExec returns the text of the cases whose programs need clients in other languages, or replication.
func casesOfLiveExec(t *testing.T) (all string) {
	files, _ := filepath.Glob("../../cmd/live/testdata/cases/*/*/case.txt") // the pattern is valid
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(string(text), "\nmode: test\n") {
			all += string(text)
		}
	}
	return all
}

// TestOwnIDAndSecretKey has an ID that is a UUID, and an idempotency key that looks like a token.
func TestOwnIDAndSecretKey(t *testing.T) {
	const token = "Xk29fLq8Zr71mWp4Tb65"
	h := posting(func(j job) { j.post(token) })
	h.Record, h.Input = nil, []sim.Samples{{Value: `{"id":"parcel-{uuid}"}`}}
	f := run(t, h, campaign.Campaign{}).Failure
	if f == nil || f.Story == nil || !regexp.MustCompile(`^record id=parcel-[-0-9a-f]{36} `).MatchString(f.Story.Subject) {
		t.Fatalf("%+v", f)
	}
	if all, err := json.Marshal(f); err != nil || strings.Contains(string(all), token) {
		t.Errorf("%v: the failure has the token:\n%s", err, f.Message(""))
	}
}

// TestExpiredRowsAreNotLost has a program that deletes the markers of committed records after a downtime.
func TestExpiredRowsAreNotLost(t *testing.T) {
	fault := schedule.MustFault("downtime program/0 life 1 after request OffsetCommit 1 for 10m")
	for want, stated := range map[verdict.Status][]sim.Sink{
		verdict.NotTested: nil, verdict.Held: {{Name: "table inbox", Expires: true}}, verdict.Broken: {{Name: "table inbox", Role: sim.Results}},
	} {
		h := sweeps(uncured)
		h.Replicas, h.Sinks = 1, stated
		r := run(t, h, campaign.Campaign{Replay: &campaign.Saved{Schedule: schedule.Schedule{World: t.Name(), Seed: 1, Faults: []schedule.Fault{fault}}}})
		if r.Conclusion.Status != want {
			t.Errorf("with the statements %v: want %s, got %+v", stated, want, r.Conclusion)
		}
	}
}
