package transfer

import (
	"context"
	"errors"
	"iter"

	"tidemark"
	"tidemark/client"
)

// partsAtOnce is how many small parts of an export are read at a time. Each takes several calls, one after the other.
// An inbox does not tell its size, so each of the inboxesAtOnce may fill a spool.
const partsAtOnce, inboxesAtOnce = 32, 4

// exportPart collects some lines of an export. finish is called with them, and with no other part at the same time.
type exportPart func(ctx context.Context, lines *spool) (finish func() error)

// runParts runs several parts at a time, and finishes them in their order. Each comes with about the size of its lines.
// Parts that run together fit into the memory of one spool, so a large one runs alone.
func runParts(ctx context.Context, parts iter.Seq2[exportPart, uint64]) (err error) {
	type running struct {
		lines  spool
		size   uint64
		finish chan func() error
	}
	var queue []*running
	var load uint64
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	finishFirst := func() {
		first := queue[0]
		queue, load = queue[1:], load-first.size
		if finish := <-first.finish; err == nil {
			err = finish()
		}
		if err = errors.Join(err, first.lines.close()); err != nil {
			cancel()
		}
	}
	for read, size := range parts {
		for len(queue) == partsAtOnce || (len(queue) > 0 && load+size > spoolMemory) {
			finishFirst()
		}
		if err != nil {
			break
		}
		next := &running{size: size, finish: make(chan func() error, 1)}
		queue, load = append(queue, next), load+size
		go func() { next.finish <- read(ctx, &next.lines) }()
	}
	for len(queue) > 0 {
		finishFirst()
	}
	return err
}

// messagesOf yields the entries of a timeline, at least as far as its head. It reads each page while the caller works
// on the one before.
func messagesOf(ctx context.Context, c *client.Client, head *client.Timeline) iter.Seq2[*client.Message, error] {
	type answer struct {
		page *client.Page
		err  error
	}
	return func(yield func(*client.Message, error) bool) {
		answers, id := make(chan answer, 1), head.ID
		read := func(from tidemark.SeqID) {
			// The session has seen the head, so it sees all messages up to it.
			page, err := c.Read(ctx, id, client.From(from), client.Limit(tidemark.MaxPageMessages), client.Session())
			answers <- answer{page, err}
		}
		read(head.First)
		for more := true; more; {
			a := <-answers
			if a.err != nil {
				yield(nil, a.err)
				return
			}
			messages := a.page.Messages
			if more = a.page.More && len(messages) > 0 && messages[len(messages)-1].SeqID < head.Last; more {
				go read(messages[len(messages)-1].SeqID + 1)
			}
			for i := range messages {
				if !yield(&messages[i], nil) {
					return
				}
			}
		}
	}
}
