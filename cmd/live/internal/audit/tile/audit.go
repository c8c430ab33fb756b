package tile

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/audit/compare"
	"github.com/hopcheck/hopcheck/props"
)

// The properties.
const (
	logWhole        = "log-whole/tile"
	filesThere      = "files-there/tile"
	offsetOnce      = "offset-once/tile"
	checkpointLeads = "checkpoint-leads/tile"
	rangesTouch     = "ranges-touch/tile"
	rangesThere     = "ranges-there/tile"
	tileExact       = "tile-exact/tile"
)

// Audit says what to judge. It only reads.
type Audit struct {
	Files compare.Files
	// Checkpoint is the query's checkpoint. Nil: the folder "checkpoint" in Files, if that exists.
	Checkpoint compare.Files
	// Column counts records, and is summed up.
	Column string
	// Skew is how far the clock that dates files may be behind that of the query.
	Skew time.Duration
	// Tell is called with the number of files that are read; it may be nil.
	Tell func(done, all int64)
}

// Report is what an audit found. The batch -1 means none.
type Report struct {
	Findings []props.Broken `json:"-"`
	Open     []string       `json:"open,omitempty"` // what was not judged, and why

	Batches   int64  `json:"batches"`
	Compacted int64  `json:"compacted"`           // the batch of the last compact file
	Planned   *int64 `json:"planned,omitempty"`   // the last batch; nil without a checkpoint
	Committed *int64 `json:"committed,omitempty"` // the same

	Compared  string   `json:"compared"` // what rows say about records: offsets, sum, or only rows
	Column    string   `json:"column"`
	ByLog     Count    `json:"by_log"`
	ByListing Count    `json:"by_listing"`
	Orphans   []string `json:"orphans,omitempty"` // files that the log does not name
	Garbage   Count    `json:"garbage"`           // in the orphans

	Topic   string `json:"topic,omitempty"`
	Records int    `json:"records"`
	Behind  string `json:"behind,omitempty"` // for each partition, how far it is read, and its end

	files        snapshot
	written      map[int64]int64 // by batch: the time of its oldest file, in ms
	starts, ends offsets         // of all batches in the sink log
	stateful     bool
}

// Run judges the folder and its checkpoint. Damage is a finding, not an error.
func (a Audit) Run(ctx context.Context) (*Report, error) {
	r := &Report{Column: a.Column, Compacted: -1, Compared: "rows", written: make(map[int64]int64)}
	c := checkpoint{a.Checkpoint, ""}
	if a.Checkpoint == nil {
		c = checkpoint{a.Files, "checkpoint/"}
	}
	// A query plans, writes, then commits. Reading in the opposite order does not accuse one that is running.
	commits, err := entries(ctx, c, c.prefix+"commits")
	if err != nil {
		return nil, err
	}
	names, err := a.Files.List(ctx, "")
	if err != nil {
		return nil, err
	}
	r.files = snapshot{a.Files, names}
	if err := r.sinkLog(ctx); err != nil {
		return nil, err
	}
	if len(r.Findings) > 0 {
		r.Open = append(r.Open, filesThere+": the sink log is damaged, so no file was read")
	} else if err := r.rows(ctx, a.Tell); err != nil {
		return nil, err
	}
	return r, r.checkpoint(ctx, c, commits, a.Skew)
}

func (r *Report) broke(property, format string, args ...any) {
	r.Findings = append(r.Findings, props.Broken{Property: property, Witness: fmt.Sprintf(format, args...)})
}

// snapshot is a folder with a fixed listing, so that all checks see the same batches.
type snapshot struct {
	compare.Files
	names []string
}

func (s snapshot) List(_ context.Context, dir string) ([]string, error) {
	return slices.DeleteFunc(slices.Clone(s.names), func(name string) bool {
		return dir != "" && !strings.HasPrefix(name, dir+"/")
	}), nil
}
