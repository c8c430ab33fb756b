package tile

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tidwall/gjson"

	"github.com/hopcheck/hopcheck/cmd/live/internal/audit/compare"
	"github.com/hopcheck/hopcheck/hops"
)

// entry is a file of a log: a version, then lines of JSON.
type entry struct {
	name    string
	batch   int64
	compact bool
	body    []byte
}

var version = regexp.MustCompile(`^v\d+`)

// entries reads the log in dir, in the order of batches.
func entries(ctx context.Context, files compare.Files, dir string) (all []entry, err error) {
	names, err := files.List(ctx, dir)
	for _, name := range names {
		number, compact := strings.CutSuffix(strings.TrimPrefix(name, dir+"/"), ".compact")
		batch, err := strconv.ParseInt(number, 10, 64)
		if err != nil {
			continue // a temporary file
		}
		body, err := files.Read(ctx, name)
		if err != nil {
			return nil, fmt.Errorf("reading %s: %w", name, err)
		}
		if v := version.Find(body); v != nil && string(v) != "v1" {
			return nil, fmt.Errorf("%s has version %s, and only v1 can be read", name, v)
		}
		all = append(all, entry{name, batch, compact, body})
	}
	slices.SortStableFunc(all, func(a, b entry) int { return cmp.Compare(a.batch, b.batch) })
	return all, err
}

func last(log []entry) int64 {
	if len(log) == 0 {
		return -1
	}
	return log[len(log)-1].batch
}

// lines returns the lines below the version.
func (e entry) lines() []string { return strings.Split(strings.TrimSpace(string(e.body)), "\n")[1:] }

// sinkLog requires every batch since the last compaction, undamaged, and that a compaction has lost no file.
func (r *Report) sinkLog(ctx context.Context) error {
	log, err := entries(ctx, r.files, hops.SinkLogDir)
	if len(log) == 0 {
		return cmp.Or(err, fmt.Errorf("no %s: not a sink with a log", hops.SinkLogDir))
	}
	for _, e := range log {
		if e.compact {
			r.Compacted = e.batch
		}
	}
	added := make(map[string]bool)
	for _, e := range log {
		if e.batch > r.Compacted && e.batch > r.Batches {
			r.broke(logWhole, "batch %d is missing from the sink log", r.Batches)
		}
		r.Batches = e.batch + 1
		files, err := hops.ParseSinkLog(e.body)
		if err != nil {
			r.broke(logWhole, "%s: %v", e.name, err)
			continue
		}
		var dropped map[string]bool
		if e.compact {
			dropped, added, e.batch = added, make(map[string]bool), 0 // it does not say which batch wrote a file
		}
		for _, f := range files {
			delete(dropped, f.Path)
			added[f.Path] = f.Action == "add"
			r.written[e.batch] = min(f.ModificationTime, cmp.Or(r.written[e.batch], f.ModificationTime))
		}
		for _, path := range slices.Sorted(maps.Keys(dropped)) {
			if dropped[path] {
				r.broke("compact-safe/tile", "%s lacks %s, which an earlier batch added", e.name, path)
			}
		}
	}
	return nil
}

// checkpoint is the files of a checkpoint. The prefix is "" if the user has named its folder.
type checkpoint struct {
	compare.Files
	prefix string
}

// checkpoint requires that each batch is planned, then in the sink log, then committed.
func (r *Report) checkpoint(ctx context.Context, c checkpoint, commits []entry, skew time.Duration) error {
	plans, err := entries(ctx, c, c.prefix+"offsets")
	switch {
	case err != nil:
		return err
	case len(plans) == 0 && c.prefix == "":
		return errors.New("--checkpoint names no checkpoint: its folder offsets has no file")
	case len(plans) == 0:
		r.Open = append(r.Open, checkpointLeads+": no checkpoint")
		return nil
	}
	later, err := entries(ctx, c, c.prefix+"commits")
	if err != nil {
		return err
	}
	planned, logged, committed := last(plans), r.Batches-1, last(commits)
	r.Planned, r.Committed = &planned, &committed
	if logged > planned || committed > logged || planned > last(later)+1 {
		r.broke(checkpointLeads, "the last planned batch is %d, the last in the sink log %d, and the last "+
			"committed %d: a query that goes on skips or has lost batches", planned, logged, committed)
	}
	r.whole(commits, 1)
	if !r.whole(plans, 2) {
		return nil
	}
	for _, e := range plans {
		at := gjson.Get(e.lines()[0], "batchTimestampMs").Int()
		if written := r.written[e.batch]; written > 0 && written+skew.Milliseconds() < at {
			r.broke(checkpointLeads, "a file of batch %d is older than its plan: the checkpoint is new, and the "+
				"query has skipped the batch as done", e.batch)
		}
	}
	return r.ranges(ctx, c, plans)
}

// whole reports whether a log of the checkpoint has no gap, and each entry has at least so many lines of JSON.
func (r *Report) whole(log []entry, lines int) bool {
	before := len(r.Findings)
	torn := func(line string) bool { return line != "-" && !gjson.Valid(line) }
	for i, e := range log {
		if i > 0 && e.batch > log[i-1].batch+1 {
			r.broke(checkpointLeads, "the batch before %s is missing", e.name)
		}
		if !version.Match(e.body) || len(e.lines()) < lines || slices.ContainsFunc(e.lines(), torn) {
			r.broke(checkpointLeads, "%s is damaged", e.name)
		}
	}
	return len(r.Findings) == before
}

// offsets are by topic and partition.
type offsets map[string]map[int32]int64

// kafkaOffsets returns the offsets in the lines that belong to a Kafka source.
func kafkaOffsets(body []byte) offsets {
	all := make(offsets)
	for line := range bytes.Lines(body) {
		var one offsets
		if json.Unmarshal(line, &one) == nil {
			maps.Copy(all, one)
		}
	}
	return all
}

// ranges finds the offsets that the batches in the sink log have read. Each must begin where the last one ended.
func (r *Report) ranges(ctx context.Context, c checkpoint, plans []entry) error {
	initial, err := c.Read(ctx, c.prefix+"sources/0/0")
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	r.starts = kafkaOffsets(initial)
	var before offsets
	for _, e := range plans {
		ends := kafkaOffsets(e.body)
		for _, topic := range slices.Sorted(maps.Keys(ends)) {
			for _, p := range slices.Sorted(maps.Keys(ends[topic])) {
				if ends[topic][p] < before[topic][p] {
					r.broke(rangesTouch, "batch %d goes back to offset %d of %s/%d", e.batch, ends[topic][p], topic, p)
				}
			}
		}
		if plan, err := hops.ParseBatchPlan(e.body); err == nil { // hop 3 also notes where a batch begins
			starts := make(map[int32]int64)
			for _, part := range plan.Ranges {
				starts[part.Partition] = part.Start
				if end, ok := before[plan.Topic][part.Partition]; ok && end != part.Start {
					r.broke(rangesTouch, "batch %d begins at offset %d of partition %d, and the one before ended at %d",
						e.batch, part.Start, part.Partition, end)
				}
			}
			if e.batch == 0 {
				r.starts[plan.Topic] = starts
			}
		}
		if before = ends; e.batch < r.Batches {
			r.ends = ends
		}
	}
	if len(before) == 0 {
		r.Open = append(r.Open, rangesTouch+": the checkpoint has no offsets of Kafka")
	}
	state, err := c.List(ctx, c.prefix+"state")
	r.stateful = len(state) > 0
	return err
}
