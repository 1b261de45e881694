package bridge

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"tidemark"
	"tidemark/device"
	"tidemark/device/boltstore"
)

// These bound the requests of a client whose last message the app has not received.
const maxPending, maxPendingBytes = 1024, 16 << 20

// client runs the requests of one handle, in their order.
type client struct {
	paths   *paths
	mailbox *mailbox
	host    host
	events  events
	queue   chan *request
	// waiting counts the requests that go on beside the queue. closed is closed when the file is free.
	waiting sync.WaitGroup
	closed  chan struct{}

	// These belong to serve. The request "open" sets the first two.
	device   *device.Device
	store    *boltstore.Store
	consumed []string

	mu           sync.Mutex // guards the fields below
	pending      map[int64]*request
	pendingBytes int
	// stopped is why the client takes no more requests, or nil.
	stopped error
}

func newClient(paths *paths) *client {
	mailbox := newMailbox()
	return &client{
		paths: paths, mailbox: mailbox, host: host{mailbox: mailbox}, queue: make(chan *request, maxPending),
		closed: make(chan struct{}), pending: map[int64]*request{},
	}
}

func (c *client) accept(text []byte) error {
	select {
	case <-c.closed:
		return c.stopped
	default:
	}
	r, err := parse(text)
	if err != nil {
		return err
	}
	if notice, ok := notices[r.name]; ok {
		notice.take(c, &r.args)
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.stopped != nil:
		return c.stopped
	case c.pending[r.id] != nil:
		return tidemark.Invalid("id", "%d is that of a request under way", r.id)
	case len(c.pending) == maxPending || c.pendingBytes+r.size > maxPendingBytes:
		return errBusy
	}
	r.ctx, r.cancel = context.WithCancelCause(context.Background())
	c.pending[r.id] = r
	c.pendingBytes += r.size
	c.queue <- r
	return nil
}

// stop has the client close after the requests that it has accepted.
func (c *client) stop(cause error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.stopped == nil {
		c.stopped = cause
		close(c.queue)
	}
}

func (c *client) isStopped() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.stopped != nil
}

func (c *client) cancel(id int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if r := c.pending[id]; r != nil {
		r.cancel(context.Canceled)
	}
}

func (c *client) serve() {
	for r := range c.queue {
		c.run(r, func() (any, error) {
			if c.device == nil && r.name != "open" {
				return nil, errNotOpen
			}
			return calls[r.name].run(c, r)
		})
	}
	c.mu.Lock()
	for _, r := range c.pending {
		r.cancel(c.stopped)
	}
	c.mu.Unlock()
	c.waiting.Wait()
	cause := c.stopped
	if c.device != nil {
		c.device.Close()
		if err := c.store.Close(); err != nil {
			cause = err
		}
	}
	close(c.closed)
	c.mailbox.close(message{Type: "closed", Error: cause})
	c.paths.release(c)
}

// later is the result of a call that has to wait. It runs beside the requests that follow.
type later func() (any, error)

func (c *client) run(r *request, step later) {
	defer func() {
		if cause := recover(); cause != nil { // it would end the whole app
			c.finish(r, message{Type: "error", Error: &failure{"INTERNAL", fmt.Sprint(r.name, ": ", cause)}})
		}
	}()
	value, err := step()
	rest, waits := value.(later)
	switch {
	case r.ctx.Err() != nil && errors.Is(err, context.Canceled):
		c.finish(r, message{Type: "error", Error: context.Cause(r.ctx)})
	case err != nil:
		c.finish(r, message{Type: "error", Error: err})
	case waits:
		c.waiting.Go(func() { c.run(r, rest) })
	default:
		c.finish(r, message{Type: "result", Value: value})
	}
}

func (c *client) finish(r *request, last message) {
	r.cancel(nil)
	last.ID = r.id
	c.mailbox.post(last, func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		delete(c.pending, r.id)
		c.pendingBytes -= r.size
	})
}
