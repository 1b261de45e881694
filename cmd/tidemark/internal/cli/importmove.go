package cli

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
	"tidemark/cmd/tidemark/internal/transfer"
	"tidemark/internal/exchange"
	"tidemark/internal/exchange/staging"
)

// runMove reads and sorts all files, and then imports them unless it is a dry run.
func runMove(ctx context.Context, a *app, names []string, f *importFlags) error {
	begin := time.Now()
	var c *client.Client
	if !f.dryRun {
		var err error
		if c, err = a.client(); err != nil {
			return err
		}
		defer c.Close()
	}
	stage, err := stageFiles(ctx, a, names, f)
	if err != nil {
		return fmt.Errorf("%w (nothing was imported)", err)
	}
	defer stage.Close()
	if !f.keepTimes && stage.First != tidemark.NoTime {
		a.warnf("without --keep-times the messages are appended like new ones: dated today, unread, and seen by hooks")
	}
	if f.dryRun {
		return printDryRun(a, &stage.Totals)
	}
	bar := a.progress("import", int64(stage.Messages), nil)
	var summary transfer.Summary
	err = a.watch(ctx, func(ctx context.Context, progress func()) (err error) {
		move := f.move()
		move.Rejected = func(bad *staging.Error) { bar.say(skipped(bad)) }
		move.Progress = func(messages int) {
			bar.add(int64(messages))
			progress()
		}
		summary, err = move.Run(ctx, c, stage)
		return err
	})
	bar.close()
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
	err = a.printOne(document, func(t *table) {
		t.row("imported " + summary.String())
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
func stageFiles(ctx context.Context, a *app, names []string, f *importFlags) (*staging.Stage, error) {
	size, err := sizeOf(names)
	if err != nil {
		return nil, err
	}
	var read atomic.Int64
	bar := a.progress("read", size, func() int64 {
		if size == 0 {
			return read.Load()
		}
		return min(read.Load(), size) // A zip file has parts that are read twice.
	})
	options := staging.Options{
		Prefix: f.prefix, Users: f.users, FilePrefix: f.filePrefix, ByTime: f.keepTimes || f.fromChat(),
	}
	options.Staged = func() { bar.add(1) }
	options.Bad = func(bad *staging.Error) error {
		switch {
		case f.dryRun:
			bar.say(bad.Error())
		case f.run.SkipInvalid:
			bar.say(skipped(bad))
		default:
			return fmt.Errorf("%w; --dry-run lists all bad lines, and --skip-invalid leaves them out", bad)
		}
		return nil
	}
	stage := staging.New(ctx, options)
	for i := 0; i < len(names) && err == nil; i++ {
		var in *staging.Input
		if in, err = staging.Open(names[i], a.In, &read); err == nil {
			err = errors.Join(staging.InFile(in.Name, f.read(stage, in)), in.Close())
		}
	}
	bar.close()
	if err == nil {
		bar = a.progress("sort", 0, nil)
		err = stage.Sort()
		bar.close()
	}
	if err != nil {
		return nil, errors.Join(err, stage.Close())
	}
	return stage, nil
}

func addCounts(t *table, totals *staging.Totals) {
	for _, what := range slices.Sorted(maps.Keys(totals.LeftOut)) {
		t.row(fmt.Sprintf("left out: %s: %d", what, totals.LeftOut[what]))
	}
	for _, what := range slices.Sorted(maps.Keys(totals.Remarks)) {
		t.row(fmt.Sprintf("note: %s: %d", what, totals.Remarks[what]))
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

func printDryRun(a *app, totals *staging.Totals) error {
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
	err := a.printOne(d, func(t *table) {
		line := "would import " + counted(d.Messages, "message")
		if d.Reactions > 0 {
			line += " with " + counted(d.Reactions, "reaction")
		}
		if d.Participants > 0 {
			line += " and " + counted(d.Participants, "participant")
		}
		if d.Timelines > 0 {
			line += " into " + counted(d.Timelines, "timeline")
		}
		t.row(line)
		if !d.FirstTime.IsZero() {
			t.row(fmt.Sprintf("dated %s to %s", cellText(d.FirstTime), cellText(d.LastTime)))
		}
		if e := totals.Sample; e != nil {
			t.row(fmt.Sprintf("first: timeline %q, message_id %q, sender %q, body %.60q",
				e.Timeline, e.ID, e.Sender, e.Payload))
		}
		addCounts(t, totals)
	})
	if err == nil && totals.Bad > 0 {
		return fmt.Errorf("%s cannot be imported", counted(totals.Bad, "line"))
	}
	return err
}

// checkHistory is the dry run of --history.
func checkHistory(ctx context.Context, a *app, names []string, f *importFlags) error {
	totals := staging.Totals{First: tidemark.NoTime, Last: tidemark.NoTime}
	for _, name := range names {
		lines, err := openLines(a, name, f)
		if err != nil {
			return err
		}
		bar := a.progress("read", lines.Size(), lines.BytesRead)
		messages, err := transfer.CheckHistory(ctx, lines, func(bad *exchange.LineError) {
			totals.Bad++
			bar.say(fmt.Sprintf("%s: %v", name, bad))
		})
		bar.close()
		if err := errors.Join(err, lines.Close()); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		totals.Messages += messages
	}
	return printDryRun(a, &totals)
}
