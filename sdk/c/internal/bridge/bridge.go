// Package bridge is the C library without C: it offers a device.Device as JSON that an app sends and receives.
// docs/reference/c-library.md has the messages.
//
// It never calls the app. A socket, a token and the handling of an entry are asked for by messages too, so a binding
// needs no callbacks, and the library has no TLS of its own.
package bridge

import (
	"sync"
	"time"

	"tidemark/device"
)

// keepClosed is how long a closed client keeps its last messages. After a hot restart nobody comes for them.
const keepClosed = time.Minute

// Library has the clients of a process. Its zero value is ready, and its methods are safe for concurrent use.
type Library struct {
	clients handles[*client]
	paths   paths
}

// Create returns the handle of a new client.
func (l *Library) Create() int64 {
	c := newClient(&l.paths)
	handle := l.clients.add(c)
	go func() {
		c.serve()
		time.AfterFunc(keepClosed, func() { l.clients.remove(handle) })
	}()
	return handle
}

// Send hands a request to a client. It returns nil, or the error with which the request is refused.
func (l *Library) Send(handle int64, request []byte) []byte {
	err := device.ErrClosed
	if c, ok := l.clients.get(handle); ok {
		err = c.accept(request)
	}
	if err != nil {
		return encode(err)
	}
	return nil
}

// Receive returns the next message of a client, or nil after the timeout. A negative timeout never ends.
func (l *Library) Receive(handle int64, timeout time.Duration) []byte {
	c, ok := l.clients.get(handle)
	if !ok {
		return encode(message{Type: "closed", Error: device.ErrClosed})
	}
	return c.mailbox.take(timeout)
}

// handles numbers what the app refers to. No number is used twice, so a late one never means something else.
type handles[T any] struct {
	mu     sync.Mutex
	last   int64
	values map[int64]T
}

func (h *handles[T]) add(value T) int64 {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.values == nil {
		h.values = map[int64]T{}
	}
	h.last++
	h.values[h.last] = value
	return h.last
}

func (h *handles[T]) get(handle int64) (T, bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	value, ok := h.values[handle]
	return value, ok
}

func (h *handles[T]) remove(handle int64) {
	h.mu.Lock()
	defer h.mu.Unlock()
	delete(h.values, handle)
}
