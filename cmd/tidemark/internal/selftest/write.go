package selftest

import (
	"context"
	"errors"
	"fmt"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/failstop/pause"
)

const (
	// MaxRate is far above what a cluster takes.
	MaxRate = 10_000_000
	// maxBatch keeps an atomic batch well within one log entry.
	maxBatch = 500
	// minWritePause makes a writer send batches at a high rate.
	minWritePause = 10 * time.Millisecond
	// maxDebt is how much of its schedule a writer makes up for after a pause.
	maxDebt = time.Second
	// repeatPause is how often a new and an old message are sent again through each member.
	repeatPause = time.Second
)

// pace is the schedule of one writer.
type pace struct {
	// interval is the time between two messages, or 0 for no limit. The next message is due at next.
	interval time.Duration
	next     time.Time
}

// newPace returns the schedule of the i-th writer. The writers take turns.
func newPace(rate, i int, start time.Time) *pace {
	if rate == 0 {
		return &pace{}
	}
	interval := writers * time.Second / time.Duration(rate)
	return &pace{interval, start.Add(interval * time.Duration(i) / writers)}
}

// wait returns how many messages to send now, or 0 when ctx has ended.
func (p *pace) wait(ctx context.Context) int {
	if early := time.Until(p.next); early > 0 {
		pause.For(ctx, max(early, minWritePause))
	}
	switch {
	case ctx.Err() != nil:
		return 0
	case p.interval == 0:
		return maxBatch
	}
	now := time.Now()
	late := min(now.Sub(p.next), maxDebt)
	n := min(1+late/p.interval, maxBatch)
	p.next = now.Add(n*p.interval - late)
	return int(n)
}

// write is the only writer of a timeline. It begins calls until loading ends, and repeats one until calling ends.
func (r *run) write(loading, calling context.Context, t *timeline, p *pace) {
	for n := p.wait(loading); n > 0; n = p.wait(loading) {
		drafts := t.draw(n)
		r.meter.begin(t, n)
		results, err := r.append(calling, drafts)
		for err != nil {
			r.meter.explain(err)
			if r.judge.isVoid() || !pause.For(calling, retryPause) {
				return
			}
			results, err = r.append(calling, drafts)
		}
		r.meter.acknowledge(t)
		r.checkHistory(results[0].Position.History)
		last := t.sent.Load()
		for i := range results {
			if number := last - uint64(n-1-i); results[i].SeqID != tidemark.SeqID(number) {
				r.judge.misplace(Finding{
					Timeline: t.id, Message: number, Node: r.roster.writer(),
					Detail: fmt.Sprintf("it was acknowledged with the SeqId %d", results[i].SeqID),
				})
				break
			}
		}
		t.acknowledge(&receipt{number: last, draft: drafts[n-1], result: results[n-1].AppendResult})
		r.newest.Store(t)
	}
}

// append appends all drafts or none.
func (r *run) append(ctx context.Context, drafts []client.Draft) ([]client.BatchResult, error) {
	ctx, cancel := context.WithTimeout(ctx, r.Timeout)
	defer cancel()
	if len(drafts) > 1 {
		return r.cluster.AppendBatch(ctx, drafts, client.Atomic())
	}
	result, err := r.cluster.Append(ctx, drafts[0])
	if err != nil {
		return nil, err
	}
	return []client.BatchResult{{AppendResult: *result}}, nil
}

// repeat sends acknowledged messages again through one node, as a frontend does that has missed the answer. Faults
// alone cause too few such retries.
func (r *run) repeat(ctx context.Context, c *client.Client, node string) {
	for turn := 0; pause.For(ctx, repeatPause) && !r.meter.hasEnded(); turn++ {
		t := r.timelines[turn%writers]
		if old := t.anyKept(); old != nil {
			// A failed call shows nothing.
			_ = r.repeatOne(ctx, c, node, t, t.acknowledged.Load())
			_ = r.repeatOne(ctx, c, node, t, old)
		}
	}
}

// repeatOne sends an acknowledged message again, and judges the answer. It returns the error of a call without one.
func (r *run) repeatOne(ctx context.Context, c *client.Client, node string, t *timeline, first *receipt) error {
	ctx, cancel := context.WithTimeout(ctx, r.Timeout)
	defer cancel()
	f := Finding{Timeline: t.id, Message: first.number, Node: node}
	results, err := c.AppendBatch(ctx, []client.Draft{first.draft})
	if errors.Is(err, tidemark.ErrMessageIDConflict) {
		f.Detail = "its retry was refused, because the node has other content under its id"
		r.judge.misplace(f)
	}
	if err != nil {
		return err
	}
	r.meter.repeats.Add(1)
	again := results[0]
	r.checkHistory(again.Position.History)
	switch {
	case again.SeqID != first.result.SeqID:
		f.Detail = fmt.Sprintf("its retry got the SeqId %d, not %d", again.SeqID, first.result.SeqID)
		r.judge.misplace(f)
		t.storeAgain(first.number)
	case (!again.Duplicate || again.Digest != first.result.Digest) && !first.lost.Swap(true):
		// The retry has repaired the timeline, so the read-back will not notice.
		f.Kind, f.Detail = Lost, "it was acknowledged, and its retry was stored as a new message"
		r.judge.find(f)
	}
	return nil
}
