package rpc

import (
	"net"
	"sync"
	"sync/atomic"
	"time"
)

// The frames of HTTP/2 (RFC 9113, section 4.1). A header has the length of the payload in three bytes, then the type,
// the flags and the stream.
const (
	frameHeaderBytes                 = 9
	headersFrame, continuationFrame  = 0x1, 0x9
	goAwayType                       = 0x7
	endHeadersFlag                   = 0x4
	frameTypeOffset, frameFlagOffset = 3, 4
)

// goAwayFrame has the highest stream id and no error. It forbids new calls on a connection, and lets all calls in
// flight finish (RFC 9113, section 6.8). The client closes the connection after them.
var goAwayFrame = []byte{0, 0, 8, goAwayType, 0, 0, 0, 0, 0, 0x7f, 0xff, 0xff, 0xff, 0, 0, 0, 0}

// clientConn is the connection of a client, above TLS. It can put a GOAWAY between the frames that gRPC writes.
// gRPC itself (v1.85) sends one only on all connections of a server at once, or at a fixed age. The last stream id of a
// connection must never rise, so clientConn sends none after any other.
type clientConn struct {
	net.Conn
	opened time.Time
	asked  atomic.Bool

	// mu is held during a write, and guards frames, which follows all that either writer has sent.
	mu     sync.Mutex
	frames framePosition
}

// goAway makes the client use a new connection for its next call. It does not wait.
func (c *clientConn) goAway() {
	if c.asked.Swap(true) {
		return
	}
	// gRPC may write nothing more, as after a call that the client has cancelled.
	go func() {
		if c.mu.TryLock() {
			defer c.mu.Unlock()
			_ = c.sendGoAway() // gRPC notices a broken connection by itself
		}
	}()
}

// sendGoAway writes the frame if it is due and may come next. The caller holds mu.
func (c *clientConn) sendGoAway() error {
	if !c.asked.Load() || c.frames.goneAway || !c.frames.isBetween() {
		return nil
	}
	c.frames.advance(goAwayFrame)
	_, err := c.Conn.Write(goAwayFrame)
	return err
}

// Write implements net.Conn.
func (c *clientConn) Write(p []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	// First, so that the client knows before it retries the call that p refuses.
	if err := c.sendGoAway(); err != nil {
		return 0, err
	}
	n, err := c.Conn.Write(p)
	c.frames.advance(p[:n])
	if err == nil {
		err = c.sendGoAway()
	}
	return n, err
}

// framePosition follows a stream of frames.
type framePosition struct {
	// header has the first bytes of the next header, and have says how many.
	header [frameHeaderBytes]byte
	have   int
	// payload is how many bytes of the present frame are still to come.
	payload int
	// continues says that a block of headers is not complete. No other frame may interrupt it.
	continues bool
	// goneAway says that there was a GOAWAY.
	goneAway bool
}

// isBetween reports whether a frame of any type may come next.
func (f *framePosition) isBetween() bool { return f.have == 0 && f.payload == 0 && !f.continues }

// advance moves past the next bytes of the stream.
func (f *framePosition) advance(p []byte) {
	for {
		skipped := min(f.payload, len(p))
		f.payload -= skipped
		copied := copy(f.header[f.have:], p[skipped:])
		f.have += copied
		p = p[skipped+copied:]
		if f.have < frameHeaderBytes {
			return
		}
		h := &f.header
		hasHeaders := h[frameTypeOffset] == headersFrame || h[frameTypeOffset] == continuationFrame
		f.continues = hasHeaders && h[frameFlagOffset]&endHeadersFlag == 0
		f.goneAway = f.goneAway || h[frameTypeOffset] == goAwayType
		f.have, f.payload = 0, int(h[0])<<16|int(h[1])<<8|int(h[2])
	}
}
