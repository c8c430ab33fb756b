package campaigns

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/hopcheck/hopcheck/sim"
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
		"finds nothing in the bucket staged for 8 lookups, and reports": hopOfUploads("", movesUpload(complains, false), sends("status"), commits),
		"in the bucket staged, finds nothing, and commits":              hopOfUploads("", movesUpload(func(string) {}, false), commits),
		"more than 64 KiB": hopOfUploads(folderOfUploads(t, strings.Repeat("a", 70_000)), movesUpload(complains, false), commits),
	} {
		if _, err := simtest.HopWorld(t, h); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	// Without an error, the object may be a mark that only few records have.
	if _, err := simtest.HopWorld(t, hopOfUploads("", movesUpload(func(string) {}, false), sends("status"), commits)); err != nil {
		t.Error(err)
	}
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
