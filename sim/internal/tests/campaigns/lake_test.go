package campaigns

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/internal/decide/verdict"
	"github.com/hopcheck/hopcheck/sim/internal/drive/campaign"
	"github.com/hopcheck/hopcheck/sim/internal/explain/cover"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/simulate"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/effort"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/simtest"
	. "github.com/hopcheck/hopcheck/sim/internal/testkit/testprograms"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/testprograms/delta"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

const deltaTable = "Delta table s3://" + delta.Folder

func toLake(do func(*Job), claims ...sim.Claim) sim.Hop {
	return sim.Hop{Run: Polling(do), Record: NewParcel, Records: 12, Replicas: 1, Claims: claims}
}

func appending(j *Job)     { delta.Change(j, (*delta.Table).Append) }
func appendingOnce(j *Job) { delta.Change(j, (*delta.Table).AppendOnce) }
func mergingByDepot(j *Job) {
	delta.Change(j, delta.MergeBy(func(p Parcel) string { return p.Depot }))
}

// compacting joins all data files after each append, and deletes the old ones.
func compacting(j *Job) {
	var old []string
	appendingOnce(j)
	delta.Change(j, func(d *delta.Table) string {
		old = d.Files
		return strings.ReplaceAll(d.RemoveAll()+d.Write(delta.NewFile(), d.Rows()), `"dataChange":true`, `"dataChange":false`)
	})
	for _, name := range old {
		j.Remove(delta.Folder + "/" + name)
	}
}

func TestRowCountsAtItsCommit(t *testing.T) {
	under := striking(t, toLake(appending, sim.ExactlyOnce))
	under("crash P before call putif 2", "") // its data file stays, and is in no version
	events := under("crash P after call putif 2", "duplicate/orders")

	var h model.History
	for _, e := range events {
		h.Append(e)
	}
	var text, lines bytes.Buffer
	if err := errors.Join(h.WriteText(&text), h.WriteJSONL(&lines)); err != nil {
		t.Fatal(err)
	}
	for _, file := range []*bytes.Buffer{&text, &lines} {
		saved, err := model.Read(file)
		if err != nil {
			t.Fatal(err)
		}
		for i, e := range saved.Events() {
			if diff := cmp.Diff(events[i].Lake, e.Lake); diff != "" {
				t.Errorf("event %d of the saved history (-want +got):\n%s", e.Seq, diff)
			}
		}
	}
}

func TestLostBeforeTheFirstCommit(t *testing.T) {
	h := toLake(func(j *Job) { j.Commit(); appending(j) })
	h.Records = 1 // so no process ever begins the log
	striking(t, h)("crash P after call put 1", "lost/orders")
}

func TestCommittedFileIsDeleted(t *testing.T) {
	under := striking(t, toLake(func(j *Job) {
		name := delta.NewFile()
		if j.Failed(func() { delta.Change(j, func(d *delta.Table) string { return d.Write(name, j.Parcels) }) }) {
			j.Remove(delta.Folder + "/" + name)
			appending(j)
		}
	}))
	under("error P call putif 2 internal", "")
	under("error P return putif 2 internal", "broken-table/orders")
}

func TestDeadLettersBesideTable(t *testing.T) {
	striking(t, toLake(func(j *Job) {
		if j.Failed(func() { appending(j) }) {
			j.Put(delta.Folder+"/_dlq/"+j.Parcels[0].ID+".json", AsJSON(j.Parcels))
		}
	}))("error P call putif 2 denied", "")
}

// TestTableIsCommittedLate has a program that commits its table 6 minutes after its offsets.
func TestTableIsCommittedLate(t *testing.T) {
	h := toLake(func(j *Job) {
		delta.Change(j, func(*delta.Table) string { return "" })
		add, later := delta.Load(j).Append(), *j
		time.AfterFunc(6*time.Minute, func() { delta.Change(&later, func(*delta.Table) string { return add }) })
	})
	h.Records = 2
	under := striking(t, h)
	under("delay P call put 1 by 1s", "")
	under("crash P after request OffsetCommit 1", "lost/orders")
}

func TestTableIsNotTested(t *testing.T) {
	const feature = `{"protocol":{"minReaderVersion":3,"readerFeatures":["teleport"]}}` + "\n"
	for want, write := range map[string]func(*Job){
		"does not read the table format Hudi": func(j *Job) {
			j.Put("lake/parcels/.hoodie/hoodie.properties", "hoodie.table.name=parcels")
			delta.Load(j).Append()
		},
		"does not read Delta's reader feature teleport": func(j *Job) {
			delta.Change(j, func(d *delta.Table) string { return feature + d.Append() })
		},
		"Use a REST catalog": func(j *Job) {
			j.Put("lake/parcels/metadata/00000-9c12d441-03fe-4693-9a96-a0705ddf69c1.metadata.json", "{}")
		},
		"no version of that table has them": func(j *Job) {
			delta.Change(j, func(d *delta.Table) string { d.Append(); return "" })
		},
	} {
		h := toLake(func(j *Job) {
			write(j)
			j.Send("labels", "", "%s", AsJSON(j.Parcels)) // a sink that can be read must not let the test pass
		})
		h.Records = 2
		if _, err := simtest.HopWorld(t, h); !errors.Is(err, verdict.ErrNotTested) || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q, got: %v", want, err)
		}
	}
}

func TestLakeCampaigns(t *testing.T) {
	inValue := toLake(func(j *Job) { delta.Change(j, delta.MergeBy(func(p Parcel) string { return fmt.Sprint(p.Grams) })) })
	inValue.Record = func(id string, rng *rand.Rand) sim.Input {
		return sim.Input{Key: []byte(id), Value: fmt.Appendf(nil, `{"id":%q,"grams":%d}`, id, 1+rng.IntN(3))}
	}
	for name, c := range map[string]struct {
		hop    sim.Hop
		broken string
	}{
		"offsets":          {toLake(appendingOnce, sim.ExactlyOnce), ""},
		"compaction":       {toLake(compacting, sim.ExactlyOnce), ""},
		"latest of a key":  {toLake(mergingByDepot), ""},
		"latest by value":  {inValue, ""},
		"merges too late":  {toLake(func(j *Job) { j.Commit(); mergingByDepot(j) }), "lost/orders"},
		"skips an upsert":  {toLake(func(j *Job) { j.Failed(func() { mergingByDepot(j) }) }), "lost/orders"},
		"compacts repeats": {toLake(func(j *Job) { appending(j); j.Parcels = nil; compacting(j) }, sim.ExactlyOnce), "duplicate/orders"},
	} {
		t.Run(name, func(t *testing.T) {
			effort.WholeOnly(t)
			w, err := simtest.HopWorld(t, c.hop)
			if err != nil {
				t.Fatal(err)
			}
			r, err := campaign.Campaign{World: w, Seed: 1, Schedules: 80}.Run(t)
			switch {
			case err != nil:
				t.Fatal(err)
			case r.Failure != nil && r.Failure.Broken[0].Property != c.broken:
				t.Fatal(r.Failure.Message(""))
			case r.Failure != nil:
				return
			case c.broken != "" || r.Conclusion.Status != verdict.Held || len(r.Conclusion.Questions) > 0:
				t.Fatalf("want %q, got %+v", c.broken, r.Conclusion)
			}
			if sinks := r.Conclusion.Holdings; len(sinks) != 1 || sinks[0].Name != deltaTable {
				t.Errorf("the sinks are %v", sinks)
			}
			inFile := func(s cover.State) bool {
				return slices.Equal(s.Facts, []string{"written, but in no version of " + deltaTable}) && s.Crash == cover.Safe
			}
			commits := func(r cover.Row) bool { return r.Name == "commit to "+delta.Folder }
			if !slices.ContainsFunc(r.Table.Crashes.States, inFile) || !slices.ContainsFunc(r.Table.Rows, commits) {
				t.Errorf("no row for the commit, or no kill before it:\n%v\n%v", r.Table, r.Table.Crashes.States)
			}
		})
	}
}

// TestSnapshots has a program that stores all its records so far after each poll. The later copies of a record are no results that it lacks.
func TestSnapshots(t *testing.T) {
	for _, commitsFirst := range []bool{false, true} {
		h := toLake(nil, sim.AtLeastOnce)
		h.Run = func(ctx context.Context) error {
			var all []Parcel
			return Polling(func(j *Job) {
				if commitsFirst {
					j.Commit()
				}
				all = append(all, j.Parcels...)
				j.Put(fmt.Sprintf("lake/snapshots/%016x.json", rand.Uint64()), AsJSON(all))
			})(ctx)
		}
		w, err := simtest.HopWorld(t, h)
		if err != nil {
			t.Fatal(err)
		}
		r, err := campaign.Campaign{World: w, Seed: 1, Schedules: 80}.Run(t)
		if err != nil {
			t.Fatal(err)
		}
		if want := map[bool]verdict.Status{false: verdict.Held, true: verdict.Broken}[commitsFirst]; r.Conclusion.Status != want {
			t.Errorf("commits first: %t, got %+v", commitsFirst, r.Conclusion)
		}
	}
}

// TestOverwrittenTableDoesNotHold has a program that replaces the whole table at each poll, also without faults.
func TestOverwrittenTableDoesNotHold(t *testing.T) {
	w, err := simtest.HopWorld(t, toLake(func(j *Job) {
		delta.Change(j, func(d *delta.Table) string { return d.RemoveAll() + d.Append() })
	}))

	if errors.Is(err, verdict.ErrNotTested) {
		return
	}
	r, runErr := campaign.Campaign{World: w, Seed: 1, Schedules: 3}.Run(t)
	if err = errors.Join(err, runErr); err != nil || r.Conclusion.Status == verdict.Held {
		t.Errorf("%v: %+v", err, r)
	}
}

// BenchmarkLakeCommits compares a whole run of 1,000 commits, with its audit and its judge, with one of 100.
func BenchmarkLakeCommits(b *testing.B) {
	var next int // the program does not read the log, which would take it quadratic time
	h := toLake(func(j *Job) {
		d := &delta.Table{Job: j}
		if j.Get(d.NextKey()) == "" {
			next = 0
		}
		for _, p := range j.Parcels {
			d.Next, next = next, next+1
			j.Put(d.NextKey(), d.Entry(d.Write(delta.NewFile(), []Parcel{p})))
		}
	})
	secondsOfRun := func(t *testing.T, commits, runs int) float64 {
		h.Records = commits
		w, err := simtest.HopWorld(t, h)
		if err != nil {
			t.Fatal(err)
		}
		began := time.Now()
		for range runs {
			r, err := simulate.Run(t, w, schedule.Schedule{World: w.Name, Seed: 1})
			if err != nil || len(r.Broken) > 0 || next != commits {
				t.Fatalf("%d of %d commits: %v", next, commits, err)
			}
		}
		return time.Since(began).Seconds() / float64(runs)
	}
	effort.Frame(b, func(t *testing.T) { b.ReportMetric(secondsOfRun(t, 1000, b.N)/secondsOfRun(t, 100, 10*b.N), "times") })
}
