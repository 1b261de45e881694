package rush

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/measure"
)

const (
	textType = "text"
	// joiners is the number of changes of participants in flight. Many share one entry of the log.
	joiners = 512
	// fillTimeout bounds a call of the fill, which keeps the cluster as busy as it can be.
	fillTimeout = 2 * time.Minute
	batchBytes  = 1 << 20
	batchSize   = 1000
)

// writeHistory appends the first messages of each conversation that a device sees. They come before the joins, and so
// reach no inbox.
func (p *population) writeHistory(ctx context.Context, sdk *client.Client, texts [][]byte, progress func(int)) error {
	batches := func(pass func([]client.Draft) bool) {
		var batch []client.Draft
		size := 0
		for n := range len(p.conversations) * p.History {
			c, text := n/p.History, texts[n%len(texts)]
			if p.conversations[c].online == 0 {
				continue
			}
			if len(batch) == batchSize || size+len(text) > batchBytes {
				if progress(c); !pass(batch) {
					return
				}
				batch = nil
				size = 0
			}
			members := p.conversations[c].members
			size += len(text)
			batch = append(batch, client.Draft{
				Timeline: tidemark.TimelineID(p.timeline(c)), Sender: p.user(members[n%len(members)]), Type: textType,
				Payload: text,
			})
		}
		pass(batch)
	}
	return measure.InParallel(ctx, measure.Fillers, batches, func(ctx context.Context, batch []client.Draft) error {
		ctx, cancel := context.WithTimeout(ctx, fillTimeout)
		defer cancel()
		_, err := sdk.AppendBatch(ctx, batch)
		return err
	})
}

// upTo yields the numbers below n, and tells the progress.
func upTo(n int, progress func(int)) func(func(int) bool) {
	return func(pass func(int) bool) {
		for i := 0; i < n && pass(i); i++ {
			progress(i)
		}
	}
}

// join makes the members participants, who see the whole history.
func (p *population) join(ctx context.Context, sdk *client.Client, progress func(int)) error {
	all := upTo(len(p.conversations), progress)
	return measure.InParallel(ctx, joiners, all, func(ctx context.Context, c int) error {
		ctx, cancel := context.WithTimeout(ctx, fillTimeout)
		defer cancel()
		for users := range slices.Chunk(p.conversations[c].members, tidemark.MaxParticipantChanges) {
			var change tidemark.ParticipantChange
			if p.direct && len(p.conversations[c].members) == 2 {
				change.Direct = new(true)
			}
			for _, user := range users {
				change.Add = append(change.Add, tidemark.Join{User: tidemark.Principal(p.user(user)), First: 1})
			}
			if _, err := sdk.SetParticipants(ctx, tidemark.TimelineID(p.timeline(c)), change); err != nil {
				return err
			}
		}
		return nil
	})
}

const (
	// A bare append has the same text as a message, but no fan-out, no gateway and no user's token.
	bareCallers, bareTimelines = 256, 1000
	// probeTime is the longest that the bare appends and the idle servers are measured.
	probeTime = 10 * time.Second
)

// bareAppend returns the CPU time of all nodes for an append, when they are as busy as the SDK can keep them.
func bareAppend(ctx context.Context, plan measure.Plan, sdk *client.Client, texts [][]byte) (time.Duration, error) {
	var next atomic.Int64
	measured, used, err := plan.Measure(ctx, func(ctx context.Context, _ int) error {
		n := int(next.Add(1))
		_, err := sdk.Append(ctx, client.Draft{
			Timeline: plan.Timeline(n % bareTimelines), Type: textType, Payload: texts[n%len(texts)],
		})
		return err
	})
	if err != nil {
		return 0, fmt.Errorf("bare appends: %w", err)
	}
	return used.Per("message", float64(max(measured.Calls, 1))).Processor, nil
}
