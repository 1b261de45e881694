package workload

import (
	"context"
	"errors"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/failstop/pause"
	"tidemark/jepsen/history"
)

const (
	// feedStay is the mean time after which a reader goes on through another door.
	feedStay = 2 * time.Second
	// feedRetry is how long a reader without a feed waits before it asks again.
	feedRetry = 100 * time.Millisecond
)

// feeding is one thread of the workload.
type feeding struct {
	*tailing
	position tidemark.ChangePosition
}

// feeds reads the change feed, and now and then goes on through another door from a
// position that it has got to, which may be amid what one log entry changed.
func feeds(ctx context.Context, t *Thread) {
	w := &feeding{tailing: t.newTailing("changes", t.Board.Timelines(), history.KindChanges, history.KindChangesEnd)}
	w.roam(ctx, feedStay, w.through)
	w.finish(ctx, func(ctx context.Context, complete func() bool) {
		for !complete() && ctx.Err() == nil {
			w.through(ctx, complete)
		}
	})
}

// through reads through the thread's door until done says so. What came last it takes only
// a part of, and goes on behind that the next time.
func (w *feeding) through(ctx context.Context, done func() bool) {
	feed, err := w.door.SDK.Changes(client.ChangesFrom(w.position))
	if err != nil {
		return
	}
	defer feed.Close()
	for ctx.Err() == nil {
		looking, cancel := context.WithTimeout(ctx, tailLook)
		batch, err := feed.Next(looking)
		cancel()
		ended := done()
		switch {
		case err == nil && ended && len(batch.Changes) > 0:
			some := batch.Changes[:1+w.rand.IntN(len(batch.Changes))]
			w.got(some, some[len(some)-1].Position)
		case err == nil:
			w.got(batch.Changes, batch.Position)
		case errors.Is(err, tidemark.ErrUpgradeIncomplete):
			pause.For(ctx, feedRetry)
			return
		case !errors.Is(err, context.DeadlineExceeded):
			return
		}
		if ended {
			return
		}
	}
}

// got records the messages of each timeline.
func (w *feeding) got(changes []client.Change, position tidemark.ChangePosition) {
	operations := map[tidemark.TimelineID]*history.Operation{}
	words := map[tidemark.TimelineID][]tidemark.Message{}
	for i := range changes {
		c := &changes[i]
		f := w.timelines[string(c.Timeline)]
		if f == nil || c.Kind != tidemark.ChangeAppended {
			continue
		}
		op := operations[c.Timeline]
		if op == nil {
			op = f.process.Begin(history.Operation{
				Node: w.door.Node, Kind: w.kind, Timeline: string(c.Timeline), From: f.last,
			})
			operations[c.Timeline] = op
		}
		seen, message := history.Seen{SeqID: uint64(c.SeqID)}, tidemark.Message{}
		if c.Message != nil {
			seen, message = seenOf(c.Message)
		}
		op.Messages = append(op.Messages, seen)
		// The position is the place behind the change: that of the next one.
		op.Places = append(op.Places, history.Place{Index: c.Position.Index, Offset: c.Position.Offset})
		words[c.Timeline] = append(words[c.Timeline], message)
	}
	for name, op := range operations {
		f := w.timelines[string(name)]
		if op.Start == "" {
			op.BadDigest = history.FirstBadDigest(f.digest, words[name])
		}
		newest := words[name][len(words[name])-1]
		op.Outcome = history.OK
		f.last, f.digest = op.Messages[len(op.Messages)-1].SeqID, newest.Digest
		f.process.End(op)
		w.Tally.count(op)
	}
	w.position = position
}
