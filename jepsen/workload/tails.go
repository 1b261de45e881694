package workload

import (
	"context"
	"errors"
	"slices"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/jepsen/history"
)

const (
	// tailLook is how often a tail without events looks around.
	tailLook = 200 * time.Millisecond
	// tailStay is the mean time after which a tail goes on through another door.
	tailStay = 10 * time.Second
	// tailEndPatience is how long a tail may take to get what is there at the end.
	tailEndPatience = 30 * time.Second
)

// followed is one timeline as a tail has got it.
type followed struct {
	process *history.Process
	// last is the SeqID of its last message, and digest what that closes the chain with.
	last   uint64
	digest tidemark.Digest
}

// tails follows all timelines on one stream, and now and then goes on through another
// door, behind the last messages that it got.
func tails(ctx context.Context, t *Thread) {
	t.tail(ctx, t.Board.Timelines(), history.KindTail, history.KindTailEnd)
}

// tail follows the timelines until the load ends, and records operations of the kinds.
func (t *Thread) tail(ctx context.Context, timelines []string, kind, end history.Kind) {
	w := t.newTailing("tail", timelines, kind, end)
	w.roam(ctx, tailStay, w.throughDoor)
	w.finish(ctx, w.throughDoor)
}

// tailing is a thread that follows timelines: by a tail, a gateway or the change feed.
type tailing struct {
	*Thread
	kind, end history.Kind
	timelines map[string]*followed
}

func (t *Thread) newTailing(client string, timelines []string, kind, end history.Kind) *tailing {
	w := &tailing{Thread: t, kind: kind, end: end, timelines: map[string]*followed{}}
	for _, name := range timelines {
		w.timelines[name] = &followed{
			process: t.Recorder.NewProcess(client), digest: tidemark.InitialDigest(tidemark.TimelineID(name)),
		}
	}
	return w
}

// way follows the timelines until done says so.
type way func(ctx context.Context, done func() bool)

// roam follows until the load ends. It chooses a door anew after about stay, or when its door was closed.
func (w *tailing) roam(ctx context.Context, stay time.Duration, through way) {
	for !w.Stopped() && ctx.Err() == nil {
		w.enterAny(anyDoor)
		until := time.Now().Add(stay/2 + time.Duration(w.rand.Int64N(int64(stay))))
		through(ctx, func() bool {
			return w.Stopped() || time.Now().After(until) || !slices.Contains(w.Doors(), w.door)
		})
	}
}

// throughDoor is the way through the thread's door.
func (w *tailing) throughDoor(ctx context.Context, done func() bool) {
	tail, err := w.door.SDK.Tail()
	if err != nil {
		return
	}
	defer tail.Close()
	for name, f := range w.timelines {
		if _, err := tail.Follow(tidemark.TimelineID(name), client.After(tidemark.SeqID(f.last))); err != nil {
			return
		}
	}
	for !done() && ctx.Err() == nil {
		looking, cancel := context.WithTimeout(ctx, tailLook)
		event, err := tail.Next(looking)
		cancel()
		switch {
		case err == nil && len(event.Messages) > 0:
			w.got(string(event.Subscription.Timeline), w.door.Node, event.Messages)
		case err != nil && !errors.Is(err, context.DeadlineExceeded):
			return
		}
	}
}

// got records messages of one timeline. node is empty unless it is known which one has sent them.
func (w *tailing) got(name, node string, messages []client.Message) {
	f := w.timelines[name]
	op := f.process.Begin(history.Operation{Node: node, Kind: w.kind, Timeline: name, From: f.last})
	words := make([]tidemark.Message, len(messages))
	for i := range messages {
		var seen history.Seen
		seen, words[i] = seenOf(&messages[i])
		op.Messages = append(op.Messages, seen)
	}
	op.BadDigest = history.FirstBadDigest(f.digest, words)
	op.Outcome = history.OK
	newest := &messages[len(messages)-1]
	f.last, f.digest = uint64(newest.SeqID), newest.Digest
	f.process.End(op)
	w.Tally.count(op)
	w.Board.reached(name, f.last)
}

// finish goes on until it has got what is there when the load has ended, and records
// what was missing then.
func (w *tailing) finish(ctx context.Context, through way) {
	ctx, cancel := context.WithTimeout(ctx, tailEndPatience)
	defer cancel()
	w.enterAny(isFree)
	heads := map[string]uint64{}
	for name := range w.timelines {
		head, err := w.door.SDK.Timeline(ctx, tidemark.TimelineID(name))
		if err == nil {
			heads[name] = uint64(head.Last)
		} else if !errors.Is(err, tidemark.ErrTimelineNotFound) {
			return // not one node serves: another checker tells
		}
	}
	complete := func() bool {
		for name, last := range heads {
			if w.timelines[name].last < last {
				return false
			}
		}
		return true
	}
	through(ctx, complete)
	for name, last := range heads {
		f := w.timelines[name]
		op := f.process.Begin(history.Operation{Node: w.door.Node, Kind: w.end, Timeline: name, From: f.last})
		op.HeadLast, op.Outcome = last, history.OK
		f.process.End(op)
	}
}
