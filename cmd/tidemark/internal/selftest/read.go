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
	// readPause is the time between two reads at one node, and readMessages their size.
	readPause    = 100 * time.Millisecond
	readMessages = 10
	// cursorEvery is how many pages are read for each cursor.
	cursorEvery = 3
)

// read reads linearizably at one member until ctx ends. These reads also decide whether the member or its
// lasting tail is silent.
func (r *run) read(ctx context.Context, c *client.Client, m *member, tail *follower) {
	for turn := 0; ; turn++ {
		call, cancel := context.WithTimeout(ctx, r.Timeout)
		if r.readNewest(call, c, m.id) == nil {
			r.roster.answered(m)
			tail.nodeAnswered()
			if turn%cursorEvery == 0 {
				// A failed call shows nothing.
				_ = r.readCursor(call, c, m.id, r.timelines[turn/cursorEvery%writers], false)
			}
		}
		cancel()
		if !pause.For(ctx, readPause) {
			return
		}
	}
}

func (r *run) readNewest(ctx context.Context, c *client.Client, node string) error {
	t := r.newest.Load()
	if t == nil {
		t = r.timelines[0]
	}
	acknowledged, shown := t.acknowledged.Load(), t.lastShown()
	page, err := readPage(ctx, c, t, client.Newest(readMessages))
	if err != nil || r.trimmed(t, page.Timeline.First) {
		return err
	}
	r.meter.reads.Add(1)
	r.inspect(t, node, page.Messages, nil)
	var last tidemark.SeqID
	if n := len(page.Messages); n > 0 {
		last = page.Messages[n-1].SeqID
	}
	switch {
	case last < acknowledged.result.SeqID:
		r.judge.find(staleRead(t, acknowledged, node, last))
	case last < shown:
		r.judge.find(Finding{
			Kind: StaleRead, Timeline: t.id, Message: uint64(shown), Node: node,
			Detail: fmt.Sprintf("a read had shown it, and a later linearizable read ends at %d", last),
		})
	}
	t.show(last)
	return nil
}

func staleRead(t *timeline, acknowledged *receipt, node string, last tidemark.SeqID) Finding {
	return Finding{
		Kind: StaleRead, Timeline: t.id, Message: acknowledged.number, Node: node,
		Detail: fmt.Sprintf("it was acknowledged, and a later linearizable read ends at %d", last),
	}
}

// readPage reads linearizably. A timeline that does not exist has an empty page, and a deleted one looks trimmed.
func readPage(ctx context.Context, c *client.Client, t *timeline, options ...client.ReadOption) (*client.Page, error) {
	page, err := c.Read(ctx, t.id, append(options, client.Linearizable())...)
	if deleted, ok := errors.AsType[*tidemark.TimelineDeletedError](err); ok {
		return &client.Page{Timeline: client.Timeline{First: deleted.Last + 1}}, nil
	}
	if errors.Is(err, tidemark.ErrTimelineNotFound) {
		return new(client.Page), nil
	}
	return page, err
}
