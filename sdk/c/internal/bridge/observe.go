package bridge

import (
	"cmp"
	"context"
	"iter"
	"sync"

	"google.golang.org/protobuf/proto"

	"tidemark/device"
)

// observe passes each result on when the app has taken the one before. A slow app thereby skips states.
func observe[T any](c *client, r *request, results iter.Seq[T]) later {
	return func() (any, error) {
		for result := range results {
			if err := c.mailbox.deliver(r.ctx, message{Type: "update", ID: r.id, Value: result}); err != nil {
				return nil, err
			}
		}
		err := context.Cause(r.ctx)
		for status := range c.device.Status(r.ctx) {
			err = cmp.Or(err, status.Err)
			break
		}
		return nil, cmp.Or(err, device.ErrClosed)
	}
}

func ofDevice[T any](method func(*device.Device, context.Context) iter.Seq[T]) call {
	return call{"", func(c *client, r *request) (any, error) { return observe(c, r, method(c.device, r.ctx)), nil }}
}

func ofTimeline[T any](method func(*device.Device, context.Context, string) (iter.Seq[T], error)) call {
	return call{"timeline", func(c *client, r *request) (any, error) {
		results, err := method(c.device, r.ctx, r.Timeline)
		return observe(c, r, results), err
	}}
}

func observePresence(c *client, r *request) (any, error) {
	results, err := c.device.Presence(r.ctx, r.Users)
	return observe(c, r, results), err
}

func observeWindow(c *client, r *request) (any, error) {
	windows, err := c.device.View(r.ctx, r.Timeline, r.View)
	return observe(c, r, func(yield func(device.Window) bool) {
		for w := range windows {
			if r.Interleave {
				w.Messages = device.Interleave(w.Messages)
			}
			if !yield(w) {
				return
			}
		}
	}), err
}

func show(c *client, r *request) (any, error) {
	return later(func() (any, error) {
		<-r.ctx.Done()
		return nil, r.ctx.Err()
	}), c.device.Show(r.ctx, r.Timeline)
}

// These bound the events that wait for one observer.
const maxEvents, maxEventBytes = 16384, 16 << 20

// events passes the events of a device to their observers. Events cannot be skipped as states can, and the device
// must not wait, so an observer that falls too far behind ends with an error.
type events struct {
	mu        sync.Mutex
	observers map[*request]*backlog
}

type backlog struct {
	events chan *device.Event
	bytes  int
}

func sizeOf(e *device.Event) int {
	size := proto.Size(e.Old) + proto.Size(e.New) + proto.Size(e.Frame)
	if e.Operation != nil {
		size += len(e.Operation.Payload)
	}
	return size
}

func (e *events) tell(event device.Event) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for r, b := range e.observers {
		b.bytes += sizeOf(&event)
		if len(b.events) == maxEvents || b.bytes > maxEventBytes {
			r.cancel(errOverflow)
		} else {
			b.events <- &event
		}
	}
}

// observe has the events from now on, even if its result is used later.
func (e *events) observe(r *request) iter.Seq[*device.Event] {
	b := &backlog{events: make(chan *device.Event, maxEvents)}
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.observers == nil {
		e.observers = map[*request]*backlog{}
	}
	e.observers[r] = b
	context.AfterFunc(r.ctx, func() {
		e.mu.Lock()
		defer e.mu.Unlock()
		delete(e.observers, r)
		close(b.events)
	})
	return func(yield func(*device.Event) bool) {
		for event := range b.events {
			e.mu.Lock()
			b.bytes -= sizeOf(event)
			e.mu.Unlock()
			if !yield(event) {
				return
			}
		}
	}
}
