package selftest

import (
	"context"
	"errors"
	"fmt"
	"math"
	"sync"
	"sync/atomic"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/failstop/pause"
)

const (
	// resumePause is how often a tail is closed and continued. Tails skip most easily where they continue.
	resumePause = 5 * time.Second
	// lasting is the lifetime of a tail that is never closed. Only such a tail shows that a stream goes silent.
	lasting = time.Duration(math.MaxInt64)
	// silentReads is how many linearizable reads a node may answer while its open tail withholds a message. That takes
	// at least five seconds. Counting reads leaves out the time in which the node is down, cut off or behind.
	silentReads = 50
	// silentTime takes the place of silentReads when a stream fails. The SDK gives up a stream without heartbeats after
	// seven seconds, in which a distant node answers fewer reads.
	silentTime = silentReads * readPause
)

// anyNode stands for the node of a tail that moves. The SDK does not say which node has sent an event.
const anyNode = "one of the nodes"

// follower follows all timelines through one client.
type follower struct {
	r *run
	// node is the one that the client calls, or anyNode.
	node string
	// delivered has the last SeqID that the tail has delivered of each timeline.
	delivered [writers]atomic.Uint64

	mu sync.Mutex
	// owed has the debt of each timeline.
	owed [writers]debt
	// The node has answered reads without a silence from serving until answered.
	serving, answered time.Time
	// silent says that the silence of this tail was counted.
	silent bool
}

// debt is the message that a tail must deliver next, with the number of reads and the time since it became due.
type debt struct {
	message, reads uint64
	since          time.Time
}

// newFollower begins after the messages that are acknowledged by now, so a new member does not send the whole run.
func (r *run) newFollower(node string) *follower {
	f := &follower{r: r, node: node}
	for i, t := range r.timelines {
		f.delivered[i].Store(uint64(t.last()))
	}
	return f
}

// lacks returns how many acknowledged messages the tail has yet to deliver.
func (f *follower) lacks() (n uint64) {
	for i, t := range f.r.timelines {
		last := uint64(t.last())
		n += last - min(last, f.delivered[i].Load())
	}
	return n
}

// nodeAnswered is called when the tail's node has answered a linearizable read, and so has all acknowledged messages.
func (f *follower) nodeAnswered() {
	f.mu.Lock()
	defer f.mu.Unlock()
	now := time.Now()
	if now.Sub(f.answered) >= silence {
		f.serving = now
	}
	f.answered = now
	for i, t := range f.r.timelines {
		owed, next := &f.owed[i], f.delivered[i].Load()+1
		if owed.message != next || uint64(t.last()) < next {
			*owed = debt{message: next, since: now}
		} else if owed.reads++; owed.reads >= silentReads {
			f.findSilence(i)
		}
	}
}

// streamFailed is called when a stream or a subscription has failed. A tail that is refused is not silent, unless it
// was so before.
func (f *follower) streamFailed() {
	f.mu.Lock()
	defer f.mu.Unlock()
	for i, owed := range f.owed {
		withheld := min(f.answered.Sub(owed.since), f.answered.Sub(f.serving))
		if owed.message == f.delivered[i].Load()+1 && withheld >= silentTime {
			f.findSilence(i)
		}
	}
	clear(f.owed[:])
}

// findSilence counts the silence of the tail once, at the i-th timeline. The caller holds mu.
func (f *follower) findSilence(i int) {
	if !f.silent {
		f.silent = true
		f.r.judge.find(Finding{
			Kind: TailGap, Timeline: f.r.timelines[i].id, Message: f.owed[i].message, Node: f.node,
			Detail: fmt.Sprintf("a tail went silent before it, while the node answered %d reads", f.owed[i].reads),
		})
	}
}

// run follows until ctx ends. It closes each tail after lifetime, and continues with a new one.
func (f *follower) run(ctx context.Context, c *client.Client, lifetime time.Duration) {
	for ctx.Err() == nil {
		stream, cancel := context.WithTimeout(ctx, lifetime)
		if err := f.follow(stream, c); err != nil && stream.Err() == nil {
			f.streamFailed()
			pause.For(ctx, retryPause)
		}
		cancel()
	}
}

// follow reads one tail until ctx ends or a subscription fails.
func (f *follower) follow(ctx context.Context, c *client.Client) error {
	tail, err := c.Tail()
	if err != nil {
		return err
	}
	defer tail.Close()
	index := map[tidemark.TimelineID]int{}
	for i, t := range f.r.timelines {
		index[t.id] = i
		if _, err := tail.Follow(t.id, client.After(tidemark.SeqID(f.delivered[i].Load()))); err != nil {
			return err
		}
	}
	for ctx.Err() == nil {
		event, err := tail.Next(ctx)
		if err == nil {
			err = f.take(index[event.Subscription.Timeline], &event)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// take judges an event of the i-th timeline, and returns its error.
func (f *follower) take(i int, event *client.TailEvent) error {
	r, t := f.r, f.r.timelines[i]
	node, delivered := f.node, f.delivered[i].Load()
	switch n := len(event.Messages); {
	case r.trimmed(t, event.Trimmed):
	case errors.Is(event.Err, tidemark.ErrDiverged):
		r.judge.find(Finding{
			Kind: TailGap, Timeline: t.id, Message: delivered, Node: node,
			Detail: "a tail cannot continue after it: " + event.Err.Error(),
		})
		f.delivered[i].Store(uint64(t.last()))
	case n > 0:
		if first := event.Messages[0].SeqID; uint64(first) != delivered+1 {
			r.observeTail(node, &client.TailGapError{Timeline: t.id, After: tidemark.SeqID(delivered), Got: first})
		}
		r.inspect(t, node, event.Messages, nil)
		r.meter.tailed.Add(int64(n))
		f.delivered[i].Store(uint64(event.Messages[n-1].SeqID))
	}
	return event.Err
}

// observeTail receives the reason why a stream has ended. The SDK hides a gap from the tail's reader, and asks again.
func (r *run) observeTail(node string, err error) {
	if gap, ok := errors.AsType[*client.TailGapError](err); ok {
		r.judge.find(Finding{
			Kind: TailGap, Timeline: gap.Timeline, Message: uint64(gap.After) + 1, Node: node,
			Detail: fmt.Sprintf("a tail delivered message %d in its place", gap.Got),
		})
	}
}
