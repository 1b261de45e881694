package importcmd

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/transfer"
	"tidemark/internal/exchange"
	"tidemark/internal/exchange/staging"
)

// runMove reads and sorts all files, and then imports them unless it is a dry run.
func runMove(ctx context.Context, a *kit.App, names []string, f *importFlags) error {
	begin := time.Now()
	var c *client.Client
	if !f.dryRun {
		var err error
		if c, err = a.Client(); err != nil {
			return err
		}
		defer c.Close()
	}
	stage, err := stageFiles(ctx, a, names, f)
	if err != nil {
		return fmt.Errorf("%w (nothing was imported)", err)
	}
	defer stage.Close()
	if f.dryRun {
		return printDryRun(a, &stage.Totals)
	}
	bar := a.Progress("import", int64(stage.Messages), nil)
	var summary transfer.Summary
	err = a.Watch(ctx, func(ctx context.Context, progress func()) (err error) {
		move := f.move()
		move.Rejected = func(bad *staging.Error) { bar.Say(skipped(bad)) }
		move.Progress = func(messages int) {
			bar.Add(int64(messages))
			progress()
		}
		summary, err = move.Run(ctx, c, stage)
		return err
	})
	bar.Close()
	nameTroubles(a, &summary)
	if err != nil {
		return interrupted(ctx, err, summary.Messages)
	}
	summary.Rejected += stage.Bad
	summary.Elapsed = time.Since(begin)
	for what, n := range summary.LeftOut {
		stage.LeftOut.Add(what, n)
	}
	document := importDocumentOf(summary)
	document.LeftOut = stage.LeftOut
	document.Remarks = stage.Remarks
	err = a.PrintOne(document, func(t *kit.Table) {
		t.Row("imported " + summary.String())
		addCounts(t, &stage.Totals)
	})
	if err != nil {
		return err
	}
	return incomplete(names, summary)
}

func skipped(bad *staging.Error) string {
	return fmt.Sprintf("%s: skipped line %d: %v", bad.File, bad.Line, bad.Err)
}

// stageFiles returns a sorted stage, which the caller must close.
func stageFiles(ctx context.Context, a *kit.App, names []string, f *importFlags) (*staging.Stage, error) {
	size, err := sizeOf(names)
	if err != nil {
		return nil, err
	}
	var read atomic.Int64
	bar := a.Progress("read", size, func() int64 {
		if size == 0 {
			return read.Load()
		}
		return min(read.Load(), size) // A zip file has parts that are read twice.
	})
	options := staging.Options{
		Prefix: f.prefix, Users: f.users, FilePrefix: f.filePrefix, ByTime: f.keepTimes || f.fromChat(),
		TakesUndated: !f.timesGiven,
	}
	options.Staged = func() { bar.Add(1) }
	options.Bad = func(bad *staging.Error) error {
		switch {
		case f.dryRun:
			bar.Say(bad.Error())
		case f.run.SkipInvalid:
			bar.Say(skipped(bad))
		default:
			return fmt.Errorf("%w; --dry-run lists all bad lines, and --skip-invalid leaves them out", bad)
		}
		return nil
	}
	stage := staging.New(ctx, options)
	for i := 0; i < len(names) && err == nil; i++ {
		name, stdin := names[i], a.In
		if pipe := f.pipes[name]; pipe != nil {
			name, stdin = exchange.Stdin, pipe
		}
		var in *staging.Input
		if in, err = staging.Open(name, stdin, &read); err == nil {
			in.Name = names[i]
			err = errors.Join(staging.InFile(in.Name, f.read(stage, in)), in.Close())
		}
	}
	bar.Close()
	if err == nil {
		err = f.table.CheckUsed()
	}
	if err == nil {
		bar = a.Progress("sort", 0, nil)
		err = stage.Sort()
		bar.Close()
	}
	if err != nil {
		return nil, errors.Join(err, stage.Close())
	}
	return stage, nil
}

func addCounts(t *kit.Table, totals *staging.Totals) {
	for _, what := range slices.Sorted(maps.Keys(totals.LeftOut)) {
		t.Row(fmt.Sprintf("left out: %s: %d", what, totals.LeftOut[what]))
	}
	for _, what := range slices.Sorted(maps.Keys(totals.Remarks)) {
		t.Row(fmt.Sprintf("note: %s: %d", what, totals.Remarks[what]))
	}
}

type dryRunDocument struct {
	Messages     int `json:"messages"`
	Timelines    int `json:"timelines,omitempty"`
	Participants int `json:"participants,omitempty"`
	Reactions    int `json:"reactions,omitempty"`
	BadLines     int `json:"bad_lines"`
	// FirstTime and LastTime are the extremes of the messages' times.
	FirstTime time.Time `json:"first_time,omitzero"`
	LastTime  time.Time `json:"last_time,omitzero"`
	// Sample is the first message, as it was understood.
	Sample  *exchange.Record `json:"sample,omitempty"`
	LeftOut map[string]int   `json:"left_out,omitempty"`
	Remarks map[string]int   `json:"remarks,omitempty"`
}

func printDryRun(a *kit.App, totals *staging.Totals) error {
	d := dryRunDocument{
		Messages: totals.Messages, Timelines: totals.Timelines, Participants: totals.Members, BadLines: totals.Bad,
		FirstTime: totals.First.Go(), LastTime: totals.Last.Go(), LeftOut: totals.LeftOut, Remarks: totals.Remarks,
		Reactions: totals.Reactions,
	}
	if e := totals.Sample; e != nil {
		d.Sample = new(exchange.FromMessage(&tidemark.Message{Draft: e.Draft, ServerTime: tidemark.NoTime}))
		d.Sample.Digest = ""
		if e.Timer.At != 0 {
			d.Sample.ExpiresAt = new(e.Timer.At.Go())
		}
	}
	err := a.PrintOne(d, func(t *kit.Table) {
		line := "would import " + kit.Counted(d.Messages, "message")
		if d.Reactions > 0 {
			line += " with " + kit.Counted(d.Reactions, "reaction")
		}
		if d.Participants > 0 {
			line += " and " + kit.Counted(d.Participants, "participant")
		}
		if d.Timelines > 0 {
			line += " into " + kit.Counted(d.Timelines, "timeline")
		}
		t.Row(line)
		if !d.FirstTime.IsZero() {
			t.Row(fmt.Sprintf("dated %s to %s", kit.CellText(d.FirstTime), kit.CellText(d.LastTime)))
		}
		if e := totals.Sample; e != nil {
			t.Row(fmt.Sprintf("first: timeline %q, message_id %q, sender %q, body %.60q",
				e.Timeline, e.ID, e.Sender, e.Payload))
		}
		addCounts(t, totals)
	})
	if err == nil && totals.Bad > 0 {
		return fmt.Errorf("%s cannot be imported", kit.Counted(totals.Bad, "line"))
	}
	return err
}

// checkHistory is the dry run of --history.
func checkHistory(ctx context.Context, a *kit.App, names []string, f *importFlags) error {
	totals := staging.Totals{First: tidemark.NoTime, Last: tidemark.NoTime}
	for _, name := range names {
		lines, err := openLines(a, name, f)
		if err != nil {
			return err
		}
		bar := a.Progress("read", lines.Size(), lines.BytesRead)
		messages, err := transfer.CheckHistory(ctx, lines, func(bad *exchange.LineError) {
			totals.Bad++
			bar.Say(fmt.Sprintf("%s: %v", name, bad))
		})
		bar.Close()
		if err := errors.Join(err, lines.Close()); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		totals.Messages += messages
	}
	return printDryRun(a, &totals)
}
