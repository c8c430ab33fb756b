package campaigns

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/internal/decide/verdict"
	"github.com/hopcheck/hopcheck/sim/internal/drive/campaign"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/simtest"
)

// movesUpload copies the object that a record refers to. If that object does not exist, it tells onMissing, and skips the record.
func movesUpload(onMissing func(id string), careless bool) work {
	return func(ctx context.Context, _ *kgo.Client, r *kgo.Record) error {
		var upload struct{ ID string }
		if err := json.Unmarshal(r.Value, &upload); err != nil {
			return err
		}
		store := sim.EnvOf(ctx).Objects
		body, _, err := store.Get(ctx, "staged/"+upload.ID+".json")
		if errors.Is(err, fs.ErrNotExist) {
			onMissing(upload.ID)
			return nil
		} else if err != nil {
			return err
		}
		if _, err = store.Put(ctx, "accepted/"+upload.ID+".json", body); careless {
			return nil
		}
		return err
	}
}

func complains(id string) { slog.Error("cannot move the upload", "id", id) }

func hopOfUploads(objects string, all ...work) sim.Hop {
	return sim.Hop{Run: stage("mover", "uploads", all...).Run, Records: 8, Objects: objects, Input: []sim.Samples{{Value: `{"id":"{id}"}`}}}
}

func folderOfUploads(t *testing.T, body string) string {
	t.Helper()
	folder := t.TempDir()
	if err := os.Mkdir(filepath.Join(folder, "staged"), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(folder, "staged", "{id}.json"), []byte(body), 0o600); err != nil {
		t.Fatal(err)
	}
	return folder
}

func TestEachRecordGetsItsUpload(t *testing.T) {
	for _, careless := range []bool{true, false} {
		h := hopOfUploads(folderOfUploads(t, `{"id":"{id}"}`), movesUpload(complains, careless), sends("status"), commits)
		r := campaignOf(t, h, campaign.Campaign{Seed: 1, Schedules: 30})
		if (r.Failure != nil) != careless || careless && !strings.Contains(r.Failure.Broken[0].Witness, "accepted") {
			t.Errorf("careless: %v, but the failure is %v", careless, r.Failure)
		}
	}
}

func TestUploadsAreMissing(t *testing.T) {
	for want, h := range map[string]sim.Hop{
		"in the bucket staged, finds nothing, and commits": hopOfUploads("", movesUpload(func(string) {}, false), commits),
		"more than 64 KiB": hopOfUploads(folderOfUploads(t, strings.Repeat("a", 70_000)), movesUpload(complains, false), commits),
	} {
		if _, err := simtest.HopWorld(t, h); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

// TestEmptyBucketIsAQuestion has programs that log nothing, and write a status for each record.
func TestEmptyBucketIsAQuestion(t *testing.T) {
	gets := func(key func(*kgo.Record) string) work {
		return func(ctx context.Context, _ *kgo.Client, r *kgo.Record) error {
			if _, _, err := sim.EnvOf(ctx).Objects.Get(ctx, key(r)); !errors.Is(err, fs.ErrNotExist) {
				return err
			}
			return nil
		}
	}
	silent := movesUpload(func(string) {}, false)
	forOneCustomer := func(ctx context.Context, c *kgo.Client, r *kgo.Record) error {
		if string(r.Key) != "key-1" {
			return nil
		}
		return gets(func(*kgo.Record) string { return "staged/customer-1.json" })(ctx, c, r)
	}
	for name, c := range map[string]struct {
		looks   work
		records int
		without []string
		asks    bool
	}{
		"for each ID":                {silent, 8, nil, true},
		"for two records":            {silent, 2, nil, true},
		"for one name each time":     {gets(func(*kgo.Record) string { return "staged/customer-7.json" }), 8, nil, true},
		"for some records only":      {forOneCustomer, 8, nil, true},
		"with the risk accepted":     {silent, 8, []string{"empty:staged"}, false},
		"for a mark that it creates": {marksOnce, 8, nil, false},
	} {
		t.Run(name, func(t *testing.T) {
			h := hopOfUploads("", c.looks, sends("status"), commits)
			h.Records, h.Without = c.records, c.without
			end := campaignOf(t, h, campaign.Campaign{Seed: 1, Schedules: 10}).Conclusion
			asks := slices.ContainsFunc(end.Questions, func(q props.Question) bool { return strings.Contains(q.Asks, "in the bucket staged") })
			if asks != c.asks || (end.Status == verdict.Held) == c.asks {
				t.Errorf("the verdict is %s, with the questions %v", end.Status, end.Questions)
			}
		})
	}
}

// marksOnce stores a mark for a record, unless that is there.
func marksOnce(ctx context.Context, _ *kgo.Client, r *kgo.Record) error {
	store, key := sim.EnvOf(ctx).Objects, "staged/"+sameFor(r)
	_, _, err := store.Get(ctx, key)
	if errors.Is(err, fs.ErrNotExist) {
		_, err = store.Put(ctx, key, r.Value)
	}
	return err
}

// TestCauseIsNotInIgnoredSink has a program that checks each status that it sends, except the one about a failed upload.
func TestCauseIsNotInIgnoredSink(t *testing.T) {
	report := func(ctx context.Context, c *kgo.Client, r *kgo.Record) error {
		_, failed := sim.EnvOf(ctx).Objects.Put(ctx, "accepted/"+sameFor(r), r.Value)
		if err := sends("status")(ctx, c, r); failed == nil {
			return err
		}
		return nil
	}
	h := hopOfUploads("", report, commits)
	h.Sinks = []sim.Sink{{Name: "objects accepted/*", Role: sim.Ignored}}
	r := campaignOf(t, h, campaign.Campaign{Seed: 1})
	if r.Failure == nil {
		t.Fatal("it held")
	}
	if got := r.Failure.Message(""); !strings.Contains(got, "Produce status fails") {
		t.Errorf("the cause is not the failed Produce:\n%s", got)
	}
}
