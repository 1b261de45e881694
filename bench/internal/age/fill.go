package age

import (
	"context"
	"slices"
	"time"

	"tidemark"
	"tidemark/bench/internal/suite"
	"tidemark/client"
	"tidemark/testbed/measure"
)

const (
	batchMessages = 512
	// fillers is the number of batches in flight. Each waits for its read marks and recalls, one after the other.
	fillers = 32
	// lateMessages end each fill, with the default flags.
	lateMessages = 5_000_000
	// fillFilters makes one call of each kind for warmShare conversations.
	warmShare = 50
	// reportEvery is the time between two lines of progress.
	reportEvery = 30 * time.Second
)

// roomyFlags make fewer and larger tables, so that less is rewritten.
var roomyFlags = []string{"--store-buffer", "160MiB"}

// fill gives one new node its messages.
func (c *cluster) fill(ctx context.Context, messages int) error {
	if err := c.addRecipients(ctx); err != nil {
		return err
	}
	early := max(0, messages-lateMessages)
	if err := c.fillQuickly(ctx, early); err != nil {
		return err
	}
	return measure.InParallel(ctx, fillers, c.batches(early, messages), c.send)
}

// fillQuickly appends the first messages with roomyFlags. The later ones give the levels their usual sizes.
func (c *cluster) fillQuickly(ctx context.Context, messages int) error {
	if messages == 0 {
		return nil
	}
	node := c.Nodes[0]
	usual := node.Args
	node.Args = slices.Concat(usual, roomyFlags)
	if _, err := c.Restart(ctx); err != nil {
		return err
	}
	if err := measure.InParallel(ctx, fillers, c.batches(0, messages), c.send); err != nil {
		return err
	}
	node.Args = usual
	_, err := c.Restart(ctx)
	return err
}

// fillFilters makes some calls of each kind, because a restored node fills a filter only when it needs it.
func (c *cluster) fillFilters(ctx context.Context) error {
	for _, call := range []call{c.readNewest, c.appendTo(TimeOrdered), c.appendTo(Random)} {
		each := func(ctx context.Context, _ int) error { return call(ctx) }
		if err := suite.Each(ctx, c.conversations/warmShare, c.callers, each); err != nil {
			return err
		}
	}
	return c.Settle(ctx)
}

func (c *cluster) addRecipients(ctx context.Context) error {
	withRecipients := (c.conversations + fanOutEvery - 1) / fanOutEvery
	return suite.Each(ctx, withRecipients, c.callers, func(ctx context.Context, i int) error {
		conversation := i * fanOutEvery
		users := c.traffic.users(conversation)
		change := tidemark.RecipientChange{Add: []tidemark.TimelineID{inboxOf(users[0]), inboxOf(users[1])}}
		_, err := c.SDK.SetRecipients(ctx, timelineOf(conversation), change)
		return err
	})
}

// batches passes on the conversation of each message. Every conversation gets one of the first messages.
func (c *cluster) batches(from, to int) func(pass func([]int) bool) {
	return func(pass func([]int) bool) {
		reported := time.Now()
		for first := from; first < to; first += batchMessages {
			batch := make([]int, min(batchMessages, to-first))
			for i := range batch {
				batch[i] = first + i
				if batch[i] >= c.conversations {
					batch[i] = c.traffic.chooseAny()
				}
			}
			if !pass(batch) {
				return
			}
			if time.Since(reported) >= reportEvery {
				reported = time.Now()
				c.Say("%d messages", first)
			}
		}
	}
}

// send appends a message to each conversation, and marks some as read, and recalls some.
func (c *cluster) send(ctx context.Context, conversations []int) error {
	ctx, cancel := context.WithTimeout(ctx, suite.Patience)
	defer cancel()
	drafts := make([]client.Draft, len(conversations))
	for i, conversation := range conversations {
		drafts[i] = c.traffic.draft(conversation)
	}
	results, err := c.SDK.AppendBatch(ctx, drafts, client.FanOutEach())
	if err != nil {
		return err
	}
	for i, sent := range results {
		if oneIn(ackEvery) {
			reader := tidemark.ReaderID(drafts[i].Sender)
			read := client.AckItem{Timeline: sent.Timeline, Read: sent.SeqID}
			if _, err := c.SDK.Ack(ctx, reader, read); err != nil {
				return err
			}
		}
		if err := c.mayRecall(ctx, &sent.AppendResult); err != nil {
			return err
		}
	}
	return nil
}

// mayRecall redacts one message in recallEvery.
func (c *cluster) mayRecall(ctx context.Context, sent *client.AppendResult) error {
	if !oneIn(recallEvery) {
		return nil
	}
	_, err := c.SDK.Redact(ctx, sent.Timeline, sent.SeqID)
	return err
}
