package slowlink

import (
	"context"
	"io"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"tidemark/internal/overload"
)

const (
	// recordBytes is the most that TLS holds back until it has all of it.
	recordBytes = 16 << 10
	// Bodies between these sizes get more time. The larger one is the most that a device sends.
	smallBodyBytes, largestBodyBytes = 1 << 10, 1 << 20
	// Slow bodies hold their memory for long. Beyond these sums a body gets only the server's own time.
	maxSlowBytes, maxSlowBytesOfToken = 32 << 20, 4 << 20
)

// Pacer makes the timeouts of an http.Server count from a request's last progress, and not from its beginning.
type Pacer struct {
	next   http.Handler
	bodies *overload.Pool
}

// NewPacer returns a handler that passes each request to next.
func NewPacer(next http.Handler) *Pacer {
	return &Pacer{next, overload.NewPool(maxSlowBytes, overload.Caps{Principal: maxSlowBytesOfToken})}
}

type responseKey struct{}

// ServeHTTP implements http.Handler.
func (p *Pacer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	server, ok := r.Context().Value(http.ServerContextKey).(*http.Server)
	if !ok {
		p.next.ServeHTTP(w, r)
		return
	}
	out := &response{ResponseWriter: w, control: http.NewResponseController(w), timeout: server.WriteTimeout}
	r = r.WithContext(context.WithValue(r.Context(), responseKey{}, out))
	size := r.ContentLength
	if size < 0 {
		size = largestBodyBytes
	}
	sender := overload.Client{Principal: r.Header.Get("Authorization")}
	if server.ReadTimeout > 0 && size > smallBodyBytes && size <= largestBodyBytes &&
		p.bodies.TryTake(sender, size) == nil {
		in := &body{ReadCloser: r.Body, response: out, patience: server.ReadTimeout, left: size}
		if r.TLS != nil {
			in.patience += TimeFor(min(size, recordBytes))
		}
		in.deadline = time.Now().Add(in.patience)
		in.release = func() { p.bodies.Release(sender, size) }
		defer in.end()
		r.Body = in
	}
	p.next.ServeHTTP(out, r)
}

// body earns time with each of its next left bytes, and saves up at most patience.
type body struct {
	io.ReadCloser
	response *response
	patience time.Duration
	deadline time.Time
	left     int64
	// release is nil after the end. A deadline would then cancel the request while it is being answered.
	release func()
}

func (b *body) Read(p []byte) (int, error) {
	if b.release == nil {
		return b.ReadCloser.Read(p)
	}
	_ = b.response.control.SetReadDeadline(b.deadline) // without it, the server's own deadline holds
	n, err := b.ReadCloser.Read(p)
	counted := min(int64(n), b.left)
	b.left -= counted
	b.deadline = time.Now().Add(min(time.Until(b.deadline)+TimeFor(counted), b.patience))
	b.response.renew()
	if err != nil {
		b.end()
	}
	return n, err
}

func (b *body) end() {
	if b.release != nil {
		b.release()
		b.release = nil
	}
}

// response gives each part of a large answer the whole timeout, unless the handler has set a deadline itself.
type response struct {
	http.ResponseWriter
	control *http.ResponseController
	timeout time.Duration
	fixed   atomic.Bool
	// writing is when the write in flight began, or nil.
	writing atomic.Pointer[time.Time]
}

func (w *response) renew() {
	if w.timeout > 0 && !w.fixed.Load() {
		_ = w.control.SetWriteDeadline(time.Now().Add(w.timeout)) // without it, the server's own deadline holds
	}
}

func (w *response) Write(p []byte) (written int, _ error) {
	defer w.writing.Store(nil)
	for part := range slices.Chunk(p, recordBytes) {
		w.writing.Store(new(time.Now()))
		if written > 0 {
			w.renew()
		}
		n, err := w.ResponseWriter.Write(part)
		if written += n; err != nil {
			return written, err
		}
	}
	return written, nil
}

// FlushError is for http.ResponseController, as are SetWriteDeadline and Unwrap.
func (w *response) FlushError() error {
	w.writing.Store(new(time.Now()))
	defer w.writing.Store(nil)
	return w.control.Flush()
}

func (w *response) SetWriteDeadline(deadline time.Time) error {
	w.fixed.Store(true)
	return w.control.SetWriteDeadline(deadline)
}

func (w *response) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// Answering reports whether the answer to a request of a Pacer is being written, and has advanced within a time.
func Answering(request context.Context, within time.Duration) bool {
	w, ok := request.Value(responseKey{}).(*response)
	if !ok {
		return false
	}
	began := w.writing.Load()
	return began != nil && time.Since(*began) < within
}
