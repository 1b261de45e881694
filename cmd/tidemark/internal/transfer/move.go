package transfer

import (
	"context"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/exchange/staging"
)

// moveCalls is how many timelines a Move imports at once. Each has one call in flight.
const moveCalls = 16

// Move imports the history in a stage.
type Move struct {
	// KeepTimes makes the times of the messages their server times, and marks them as read. The stage must be
	// ordered by time. Otherwise the messages are appended like new ones, as those without a time always are.
	KeepTimes bool
	// Overrule also imports what the cluster has deleted, trimmed or removed, as far as KeepTimes allows.
	Overrule bool
	// Update applies the edits and recorded deletions of the source, and puts late messages at the end. Prune also
	// removes the imported messages and participants that the stage lacks. Prune needs Update, which needs KeepTimes.
	Update, Prune bool
	// Anew replaces the history of timelines that have no live messages. It needs KeepTimes, and excludes Update.
	Anew bool
	// DirectPrefix is set if the ids of the source contain names of users. It begins the ids of direct channels.
	DirectPrefix string
	// Progress is called after each call to the cluster, with the number of messages that it has dealt with.
	Progress func(messages int)
	// Rejected is called for each message that the cluster does not take. The calls do not overlap.
	Rejected func(*staging.Error)
}

// mover is one run of a Move.
type mover struct {
	*Move
	c    *client.Client
	past *past
	// compared is empty unless the settings need a survey.
	compared map[tidemark.TimelineID]comparison

	// mu guards the rest, of stage only the counts.
	mu      sync.Mutex
	stage   *staging.Stage
	summary Summary
}

// Run imports a sorted stage, and adds to its counts. A message or timeline that the cluster refuses does not stop the
// others. Run can be repeated, also with a stage that overlaps the first: it skips what the cluster has.
func (m *Move) Run(ctx context.Context, c *client.Client, stage *staging.Stage) (Summary, error) {
	begin := time.Now()
	run := &mover{Move: m, c: c, stage: stage, past: newPast(c, m.Overrule, func() { m.Progress(0) })}
	err := run.compareAll(ctx)
	if err == nil {
		err = run.timelines(ctx)
	}
	if err == nil {
		err = importDialogs(ctx, run.past, &stage.Dialogs, &run.summary, nil)
	}
	run.summary.Kept = run.past.kept
	run.summary.Elapsed = time.Since(begin)
	return run.summary, err
}

// timelines hands each timeline to a goroutine, in batches of one kind that fit into one call.
func (m *mover) timelines(ctx context.Context) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(moveCalls)
	var batches chan []*staging.Entry
	var batch []*staging.Entry
	size, messages := 0, 0
	send := func(last bool) {
		select {
		case batches <- batch:
		case <-ctx.Done():
		}
		if last {
			close(batches)
			batches = nil
		}
		batch, size, messages = nil, 0, 0
	}
	err := m.stage.Each(ctx, func(e *staging.Entry) error {
		cost := e.Size() + 8*len(e.Attributes) + 256
		for _, tag := range e.Tagging.Plain {
			cost += len(tag)
		}
		for _, r := range e.Reactions {
			cost += len(r.User) + reactionBytes
		}
		if len(batch) > 0 && (e.Timeline != batch[0].Timeline || e.Kind != batch[0].Kind ||
			messages+len(e.Reactions) >= historyMessages || size+cost > historyBytes) {
			send(e.Timeline != batch[0].Timeline)
		}
		if batches == nil {
			own := make(chan []*staging.Entry, 1)
			batches = own
			group.Go(func() error { return (&movedTimeline{mover: m, id: e.Timeline}).run(ctx, own) })
		}
		batch = append(batch, e)
		size += cost
		messages += 1 + len(e.Reactions)
		return ctx.Err()
	})
	if batches != nil {
		send(true)
	}
	if failed := group.Wait(); failed != nil {
		return failed
	}
	return err
}

// count changes the summary or the counts of the stage.
func (m *mover) count(change func()) {
	m.mu.Lock()
	defer m.mu.Unlock()
	change()
}

func (m *mover) remark(what string, n int) {
	m.count(func() { m.stage.Remarks.Add(what, n) })
}
