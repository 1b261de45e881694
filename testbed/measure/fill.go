package measure

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"sync"
	"time"

	"tidemark"
	"tidemark/client"
)

// Sender sends all messages.
const Sender = "bench"

const (
	// Fillers is the number of batches in flight while timelines are filled.
	Fillers = 8
	// batchMessages and batchBytes bound a batch.
	batchMessages = 512
	batchBytes    = 1 << 20
	// fillSettles bounds the wait for the compactions that a fill causes.
	fillSettles = 5 * time.Minute
)

// BatchSize is the number of messages of a batch whose payloads have so many bytes.
func BatchSize(payload int) int { return min(batchMessages, max(batchBytes/(payload+1), 1)) }

// RoundRobin yields timelines 0 to n-1, and all of them again, times times.
func RoundRobin(n, times int, timeline func(int) tidemark.TimelineID) iter.Seq[tidemark.TimelineID] {
	return func(yield func(tidemark.TimelineID) bool) {
		for range times {
			for i := range n {
				if !yield(timeline(i)) {
					return
				}
			}
		}
	}
}

// Fill appends a message of payload bytes to each of the timelines, each time that it comes, and waits until
// the nodes have merged them. They would do so for minutes beside what is measured.
func (p *Plan) Fill(
	ctx context.Context, writer *client.Client, timelines iter.Seq[tidemark.TimelineID], payload int,
) error {
	filled := 0
	batches := InBatches(timelines, BatchSize(payload), func(timeline tidemark.TimelineID) client.Draft {
		filled++
		return Draft(timeline, payload)
	})
	err := InParallel(ctx, Fillers, batches, func(ctx context.Context, batch []client.Draft) error {
		ctx, cancel := context.WithTimeout(ctx, p.Timeout)
		defer cancel()
		_, err := writer.AppendBatch(ctx, batch)
		return err
	})
	if err != nil {
		return fmt.Errorf("fill the timelines: %w", err)
	}
	p.Say("appended %d messages", filled)
	return p.AwaitCompactions(ctx, fillSettles)
}

// FillAll appends messages of payload bytes to each of the first timelines, and returns the leader
// and a follower.
func (p *Plan) FillAll(ctx context.Context, timelines, messages, payload int) ([]Node, error) {
	writer, err := p.Credentials.Client(p.Endpoints)
	if err != nil {
		return nil, err
	}
	defer writer.Close()
	if err := p.Fill(ctx, writer, RoundRobin(timelines, messages, p.Timeline), payload); err != nil {
		return nil, err
	}
	return p.LeaderAndFollower(ctx, writer)
}

// Reader returns a client of one node that has all messages of the first timelines. The client's
// session has seen them: session reads are like those of the writer.
func (p *Plan) Reader(ctx context.Context, node Node, timelines int) (*client.Client, error) {
	c, err := p.Credentials.Client([]string{node.Endpoint}, client.WithoutDiscovery())
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, p.Timeout)
	defer cancel()
	if _, err := c.Timeline(ctx, p.Timeline(timelines-1)); err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

// InParallel has n workers process the items that produce passes to its argument, which returns
// false once an error or ctx has ended the work. It returns the first error.
func InParallel[T any](
	ctx context.Context, n int, produce func(pass func(T) bool), process func(context.Context, T) error,
) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	items := make(chan T)
	var workers sync.WaitGroup
	for range n {
		workers.Go(func() {
			for item := range items {
				if err := process(ctx, item); err != nil {
					cancel(err)
				}
			}
		})
	}
	produce(func(item T) bool {
		select {
		case items <- item:
			return true
		case <-ctx.Done():
			return false
		}
	})
	close(items)
	workers.Wait()
	return context.Cause(ctx)
}

// InBatches passes on a draft for each of the timelines, in batches of size, until pass returns
// false.
func InBatches(
	timelines iter.Seq[tidemark.TimelineID], size int, draft func(tidemark.TimelineID) client.Draft,
) func(pass func([]client.Draft) bool) {
	return func(pass func([]client.Draft) bool) {
		var batch []client.Draft
		for timeline := range timelines {
			batch = append(batch, draft(timeline))
			if len(batch) < size {
				continue
			}
			if !pass(batch) {
				return
			}
			batch = nil
		}
		if len(batch) > 0 {
			pass(batch)
		}
	}
}
