package device

import (
	"context"
	"slices"
	"strings"
	"time"

	"tidemark/device/internal/ledger"
	"tidemark/device/internal/link"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// consumerBatch bounds the entries that a consumer has in memory.
const consumerBatch = 256

// yieldTime precedes each entry of a timeline while one of a higher rank has entries to handle.
const yieldTime = 100 * time.Millisecond

// consumers counts the timelines that have entries to handle, by their ranks. Device.mu guards it.
type consumers [ledger.High + 1]int

// consumer handles the entries of one timeline. It is counted under rank.
type consumer struct {
	*ledger.Timeline
	rank ledger.Rank
}

// mustYield counts a consumer under its present rank, and reports whether another one has precedence.
func (all *consumers) mustYield(c *consumer) bool {
	all[c.rank]--
	c.rank = c.Rank()
	all[c.rank]++
	return c.Priority != OnScreen && slices.ContainsFunc(all[c.rank+1:], func(n int) bool { return n > 0 })
}

// Consume calls handle with each entry that arrives in the timelines with a prefix, revision entries too. Each
// timeline has one call at a time, in order, so a slow one holds up nothing else. The place is stored after each
// batch: after a crash or a suspension, up to 256 entries come again. After an error the entry comes again a second
// later. Prefixes of consumers must not overlap. Consume returns at once, and ctx of handle ends with Close.
//
// While a timeline with a higher tidemark.PriorityAttribute has entries to handle, one that is not OnScreen gets ten
// calls a second.
func (d *Device) Consume(prefix string, handle func(context.Context, *pb.Message) error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.consumed = append(d.consumed, prefix)
	d.replica.KeepUnconsumed(prefix)
	d.running.Go(func() {
		running := map[string]bool{} // guarded by mu
		for range observe(d.ctx, d, topic{timelines: true}, func() (none struct{}) {
			for id, t := range d.replica.ledger.Timelines {
				if strings.HasPrefix(id, prefix) && t.Consumed < t.Complete && !running[id] && d.halted == nil {
					running[id] = true
					c := &consumer{t, t.Rank()}
					d.consumers[c.rank]++
					d.running.Go(func() { d.consume(c, handle, running) })
				}
			}
			return none
		}) {
		}
	})
}

func (d *Device) consume(c *consumer, handle func(context.Context, *pb.Message) error, running map[string]bool) {
	for t := c.Timeline; ; {
		d.mu.Lock()
		id, from := t.ID, t.Consumed
		to := min(max(from, t.First()-1)+consumerBatch, t.Complete)
		if from >= to || d.refusal() != nil || d.replica.ledger.Timelines[id] != t {
			delete(running, id)
			d.consumers[c.rank]--
			if again := d.replica.ledger.Timelines[id]; again != nil && again != t { // it is back, or was read anew
				d.notify(topic{timelines: true})
			}
			d.mu.Unlock()
			return
		}
		entries := d.replica.ledger.Read(t, record.Span(from+1, to))
		if d.replica.ledger.Failed != nil { // the place must not pass what could not be read
			d.fail(d.replica.ledger.Failed)
		}
		d.mu.Unlock()
		if d.handleAll(c, entries, handle) {
			_ = d.do(func(r *Replica, now time.Time) (Output, error) { return r.MarkConsumed(now, id, from, to) })
		}
	}
}

// handleAll reports false if the device has halted or ended before the last entry was handled.
func (d *Device) handleAll(c *consumer, entries []*pb.Message, handle func(context.Context, *pb.Message) error) bool {
	for len(entries) > 0 {
		if !d.awaitTurn(c) {
			return false
		}
		if handle(d.ctx, record.MessageForApp(entries[0])) == nil {
			entries = entries[1:]
			continue
		}
		d.pause(link.DefaultPause)
	}
	return true
}

// awaitTurn reports whether the device still runs.
func (d *Device) awaitTurn(c *consumer) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.consumers.mustYield(c) {
		d.mu.Unlock()
		d.pause(yieldTime)
		d.mu.Lock()
	}
	return d.refusal() == nil
}

func (d *Device) pause(length time.Duration) {
	select {
	case <-time.After(length):
	case <-d.ctx.Done():
	}
}
