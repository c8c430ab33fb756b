package cli

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/hopcheck/hopcheck/cmd/live/internal/audit/compare"
	"github.com/hopcheck/hopcheck/cmd/live/internal/audit/tile"
	"github.com/hopcheck/hopcheck/cmd/live/internal/cluster/target"
	"github.com/hopcheck/hopcheck/cmd/simrun/exit"
)

// Flags of an earlier release. docs/releases/0.1.0.md has their replacements.

// tileFlags are the flags of `audit --tile`.
type tileFlags struct{ path, checkpoint, topic, column string }

// withTile adds --tile and its flags to the command audit.
func (p *program) withTile(c *cobra.Command) *cobra.Command {
	var f tileFlags
	fl := c.Flags()
	fl.StringVar(&f.path, "tile", "", "folder of a file sink, or s3://BUCKET/PREFIX (deprecated: use --to)")
	fl.StringVar(&f.topic, "topic", "", "with --tile: compare with this topic (deprecated: use --from)")
	fl.StringVar(&f.checkpoint, "checkpoint", "", "with --tile: the query's checkpoint (default: its folder checkpoint)")
	fl.StringVar(&f.column, "column", "", "with --tile: column that counts records (default: events)")
	run := c.RunE
	c.RunE = func(c *cobra.Command, args []string) (err error) {
		if f == (tileFlags{}) {
			return run(c, args)
		}
		if f.path == "" {
			return exit.Wrong("--topic, --checkpoint and --column need --tile FOLDER")
		}
		fl.Visit(func(set *pflag.Flag) {
			if !slices.Contains([]string{"tile", "topic", "checkpoint", "column", "dir", "out", "yes", "json"}, set.Name) {
				err = exit.Wrong("--tile or --%s, not both", set.Name)
			}
		})
		if err != nil {
			return err
		}
		return p.auditTile(c.Context(), f)
	}
	return c
}

// tileLine is what `audit --tile` prints with --json.
type tileLine struct {
	Kind    string   `json:"kind"` // tile
	Name    string   `json:"name"` // the folder
	Verdict string   `json:"verdict"`
	Promise string   `json:"promise,omitempty"`
	Witness string   `json:"witness,omitempty"`
	Broken  []string `json:"broken,omitempty"`
	*tile.Report
	WallS float64 `json:"wall_s"`
}

func (p *program) auditTile(ctx context.Context, f tileFlags) (err error) {
	began := time.Now()
	clear, tell := p.gauge()
	defer clear()
	a := tile.Audit{Column: cmp.Or(f.column, "events"), Skew: 100 * time.Millisecond}
	a.Tell = func(done, all int64) { tell(fmt.Sprintf("%d of %d read", done, all)) }
	if strings.HasPrefix(f.path, bucketScheme) {
		a.Skew = time.Minute
	}
	var at target.Target
	if f.topic != "" || strings.HasPrefix(f.path, bucketScheme) || strings.HasPrefix(f.checkpoint, bucketScheme) {
		if at, err = target.Find(p.dir); err != nil {
			return exit.Failed(err)
		}
		at.Anywhere = true // it only reads
	}
	if a.Files, err = openFolder(at, f.path, true); err != nil {
		return err
	}
	if a.Checkpoint, err = openFolder(at, f.checkpoint, f.checkpoint != ""); err != nil {
		return err
	}
	l, status := tileLine{Kind: "tile", Name: f.path, Verdict: held}, 0
	if l.Report, err = a.Run(ctx); err != nil {
		return exit.Failed(fmt.Errorf("%s: %w", f.path, err))
	}
	switch {
	case f.topic == "":
		l.Open = append(l.Open, "tile-exact/tile: no --topic")
	case !l.Reads(f.topic) && len(l.Findings) == 0:
		return exit.Wrong("--topic %s: no checkpoint has offsets of it; --checkpoint names one", f.topic)
	default:
		client, err := at.Client()
		if err != nil {
			return exit.Failed(err)
		}
		defer client.Close()
		judged, err := l.Compare(ctx, &compare.Topic{Client: client, Name: f.topic, Tell: a.Tell})
		if err != nil {
			return exit.Failed(err)
		}
		if !judged {
			l.Verdict, status = "undecided", exit.Undecided
		}
	}
	if l.Broken = brokenNames(l.Findings); len(l.Broken) > 0 {
		l.Verdict, l.Promise, l.Witness, status = broken, l.Broken[0], l.Findings[0].Witness, exit.Broken
	}
	l.WallS = milli(time.Since(began).Seconds())
	clear()
	return cmp.Or(p.say(l, l.text()), exit.With(status, nil))
}

func (l tileLine) text() string {
	lines := []string{fmt.Sprintf("tile %s: %s; %d batches, %.1f s", l.Name, l.Verdict, l.Batches, l.WallS)}
	add := func(format string, args ...any) { lines = append(lines, fmt.Sprintf(format, args...)) }
	const most = 10
	for _, b := range l.Findings[:min(most, len(l.Findings))] {
		add("%s: %s", b.Property, b.Witness)
	}
	if len(l.Findings) > most {
		add("and %d more", len(l.Findings)-most)
	}
	add("by the sink log: %d files, %d rows, sum of %s %d", l.ByLog.Files, l.ByLog.Rows, l.Column, l.ByLog.Sum)
	add("by listing: %d files, %d rows, sum of %s %d", l.ByListing.Files, l.ByListing.Rows, l.Column, l.ByListing.Sum)
	if len(l.Orphans) > 0 {
		add("orphans: %d files that the log does not name, such as %s", len(l.Orphans), l.Orphans[0])
	}
	if l.Planned != nil {
		add("checkpoint: planned up to batch %d, committed up to batch %d", *l.Planned, *l.Committed)
	}
	if l.Topic != "" {
		add("%s: %d records; read %s", l.Topic, l.Records, l.Behind)
	}
	for _, open := range l.Open {
		add("not judged: %s", open)
	}
	return strings.Join(lines, "\n  ")
}
