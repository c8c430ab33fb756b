package tile

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/hopcheck/hopcheck/cmd/live/internal/audit/compare"
)

// Reads reports whether the checkpoint has offsets of the topic.
func (r *Report) Reads(topic string) bool { return r.ends[topic] != nil }

// Compare compares the rows with the records that the batches have read. It sets the ID of from. If rows cannot be
// compared, judged is false and Open says why.
func (r *Report) Compare(ctx context.Context, from *compare.Topic) (judged bool, err error) {
	if from.ID, err = compare.ParseID("offset"); err != nil {
		return false, err
	}
	records, err := from.Read(ctx)
	if err != nil {
		return false, err
	}
	records.JudgeTombstones() // Spark reads them like other records
	r.Topic, r.Records = from.Name, len(records.Entries)
	trimmed, err := r.bounds(ctx, kadm.NewClient(from.Client))
	if err != nil {
		return false, err
	}
	starts, ends := r.starts[r.Topic], r.ends[r.Topic]
	records.Entries = slices.DeleteFunc(records.Entries, func(e compare.Entry) bool {
		return e.Offset < starts[e.Partition] || e.Offset >= ends[e.Partition]
	})
	why, read := "", int64(len(records.Entries))
	switch {
	case len(r.Findings) > 0:
		why = "another property is broken"
	case len(r.ends) > 1:
		why = "the query reads several topics"
	case r.stateful:
		why = "the query keeps state, so a batch does not write what it reads"
	case starts == nil:
		why = "the checkpoint does not say where batch 0 began"
	case r.Compared == "rows":
		why = "the rows have no columns partition and offset, and no column " + r.Column + " of whole numbers"
	case read == 0:
		why = "the topic has no record that a batch has read"
	case r.Compared == "offsets":
		return true, r.byOffset(ctx, from, records, trimmed || records.Compacted)
	case trimmed || records.Compacted:
		why = "the topic may have removed records that the rows count"
	case r.ByLog.Sum != read:
		r.broke(tileExact, "the batches have read %d records, and column %s counts %d", read, r.Column, r.ByLog.Sum)
	}
	if why != "" {
		r.Open = append(r.Open, tileExact+": "+why)
	}
	return why == "", nil
}

// bounds requires that no batch has read past the end of the topic, and reports whether retention has removed
// records that one has read.
func (r *Report) bounds(ctx context.Context, admin *kadm.Client) (trimmed bool, err error) {
	starts, errStarts := admin.ListStartOffsets(ctx, r.Topic)
	ends, errEnds := admin.ListEndOffsets(ctx, r.Topic)
	if err := errors.Join(errStarts, errEnds, starts.Error(), ends.Error()); err != nil {
		return false, fmt.Errorf("listing the offsets of topic %s: %w", r.Topic, err)
	}
	var behind []string
	for _, p := range slices.Sorted(maps.Keys(r.ends[r.Topic])) {
		read, end := r.ends[r.Topic][p], ends[r.Topic][p].Offset
		if read > end {
			r.broke(rangesThere, "batches have read %s/%d up to %d, and it ends at %d", r.Topic, p, read, end)
		}
		trimmed = trimmed || starts[r.Topic][p].Offset > r.starts[r.Topic][p]
		behind = append(behind, fmt.Sprintf("%d: %d of %d", p, read, end))
	}
	r.Behind = strings.Join(behind, ", ")
	return trimmed, nil
}

// byOffset is `live audit --from --to`, with the checkpoint in the place of a group.
func (r *Report) byOffset(ctx context.Context, from *compare.Topic, records compare.Side, gone bool) error {
	to := &compare.Folder{Files: r.files, ID: from.ID, Topic: r.Topic, Path: "the tile"}
	rows, err := compare.Read(ctx, to, from.Tell)
	if err != nil {
		return err
	}
	rows.Expiring = false // the log must have all batches
	found := compare.Judge(records, rows, r.ends[r.Topic], time.Time{})
	if n := len(found.Lost); n > 0 {
		r.broke(tileExact, "%d records have no row, such as %s", n, from.Place(found.Lost[0]))
	}
	if n := len(found.Aborted) + found.Alone; n > 0 && !gone {
		r.broke(tileExact, "%d rows belong to no committed record that a batch has read", n)
	}
	return nil
}
