package age

import (
	"context"
	"errors"
	"os"
	"slices"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/testbed/measure"
)

const (
	batchMessages = 512
	// fillers is the number of batches in flight. Each waits for its read marks and recalls, one after the other.
	fillers = 32
	// reportEvery is the time between two lines of progress.
	reportEvery = 30 * time.Second
)

// roomyFlags make fewer and larger tables, so that less is rewritten.
var roomyFlags = []string{"--store-buffer", "160MiB"}

// build fills a new cluster, and writes its backup. One node does that with a third of the work of three.
func (r *run) build(ctx context.Context, file string, messages int) error {
	r.say("building %s", file)
	return r.onCluster(ctx, 1, store{}, func(c *cluster) error {
		if err := c.addRecipients(ctx); err != nil {
			return err
		}
		early := messages - c.Young
		if err := c.fillQuickly(ctx, early); err != nil {
			return err
		}
		if err := measure.InParallel(ctx, fillers, c.batches(early, messages), c.send); err != nil {
			return err
		}
		if err := c.catchUp(ctx); err != nil {
			return err
		}
		return c.backUp(ctx, file)
	})
}

// fillQuickly appends the first messages with roomyFlags. The later ones give the levels their usual sizes.
func (c *cluster) fillQuickly(ctx context.Context, messages int) error {
	if messages == 0 {
		return nil
	}
	node := c.nodes.Nodes[0]
	usual := node.Args
	node.Args = slices.Concat(usual, roomyFlags)
	if _, err := c.restart(ctx); err != nil {
		return err
	}
	if err := measure.InParallel(ctx, fillers, c.batches(0, messages), c.send); err != nil {
		return err
	}
	node.Args = usual
	_, err := c.restart(ctx)
	return err
}

func (c *cluster) addRecipients(ctx context.Context) error {
	conversations := func(pass func(int) bool) {
		for conversation := 0; conversation < c.Conversations; conversation += fanOutEvery {
			if !pass(conversation) {
				return
			}
		}
	}
	return measure.InParallel(ctx, c.Callers, conversations, func(ctx context.Context, conversation int) error {
		ctx, cancel := context.WithTimeout(ctx, patience)
		defer cancel()
		users := c.traffic.users(conversation)
		change := tidemark.RecipientChange{Add: []tidemark.TimelineID{inboxOf(users[0]), inboxOf(users[1])}}
		_, err := c.client.SetRecipients(ctx, timelineOf(conversation), change)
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
				if batch[i] >= c.Conversations {
					batch[i] = c.traffic.chooseAny()
				}
			}
			if !pass(batch) {
				return
			}
			if time.Since(reported) >= reportEvery {
				reported = time.Now()
				c.say("  %d messages", first)
			}
		}
	}
}

// send appends a message to each conversation, and marks some as read, and recalls some.
func (c *cluster) send(ctx context.Context, conversations []int) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	drafts := make([]client.Draft, len(conversations))
	for i, conversation := range conversations {
		drafts[i] = c.traffic.draft(conversation)
	}
	results, err := c.client.AppendBatch(ctx, drafts, client.FanOutEach())
	if err != nil {
		return err
	}
	for i, sent := range results {
		if oneIn(ackEvery) {
			reader := tidemark.ReaderID(drafts[i].Sender)
			read := client.AckItem{Timeline: sent.Timeline, Read: sent.SeqID}
			if _, err := c.client.Ack(ctx, reader, read); err != nil {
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
	_, err := c.client.Redact(ctx, sent.Timeline, sent.SeqID)
	return err
}

// backUp leaves no file of that name unless the backup is whole: the next run would take it for a store.
func (c *cluster) backUp(ctx context.Context, file string) error {
	part, err := os.Create(file + ".part")
	if err != nil {
		return err
	}
	_, err = c.client.Cluster().At(c.nodes.Nodes[0].Listen).Backup(ctx, part)
	if err := errors.Join(err, part.Sync(), part.Close()); err != nil {
		return errors.Join(err, os.Remove(part.Name()))
	}
	return os.Rename(part.Name(), file)
}
