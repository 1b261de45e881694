package rpc

import "encoding/binary"

// The frames of HTTP/2 (RFC 9113, section 4.1). A header has the length of the payload in three bytes, then the type,
// the flags and the stream.
const (
	frameHeaderBytes, frameStreamOffset = 9, 5

	dataFrame, headersFrame, resetFrame, goAwayType, continuationFrame = 0x0, 0x1, 0x3, 0x7, 0x9
	endStreamFlag, endHeadersFlag, paddedFlag                          = 0x1, 0x4, 0x8
)

type frameHeader [frameHeaderBytes]byte

func (h *frameHeader) length() int      { return int(h[0])<<16 | int(h[1])<<8 | int(h[2]) }
func (h *frameHeader) kind() byte       { return h[3] }
func (h *frameHeader) flags() byte      { return h[4] }
func (h *frameHeader) endsStream() bool { return h.flags()&endStreamFlag != 0 }
func (h *frameHeader) stream() uint32 {
	return binary.BigEndian.Uint32(h[frameStreamOffset:]) &^ (1 << 31)
}

// goAwayFrame has the highest stream id and no error. It forbids new calls on a connection, and lets all calls in
// flight finish (RFC 9113, section 6.8). The client closes the connection after them.
var goAwayFrame = []byte{0, 0, 8, goAwayType, 0, 0, 0, 0, 0, 0x7f, 0xff, 0xff, 0xff, 0, 0, 0, 0}

// goAway makes the client use a new connection for its next call. It does not wait.
//
// gRPC itself (v1.85) sends a GOAWAY only on all connections of a server at once, or at a fixed age.
func (c *meteredConn) goAway() {
	if c.asked.Swap(true) {
		return
	}
	// gRPC may write nothing more, as after a call that the client has cancelled.
	go func() {
		if c.writer.TryLock() {
			defer c.writer.Unlock()
			_ = c.sendGoAway() // gRPC notices a broken connection by itself
		}
	}()
}

// sendGoAway writes the frame if it is due and may come next. The last stream id of a connection must never rise, so
// it follows no other GOAWAY. The caller holds writer.
func (c *meteredConn) sendGoAway() error {
	if !c.asked.Load() || c.out.goneAway || !c.out.isBetween() {
		return nil
	}
	_, err := c.write(goAwayFrame)
	return err
}

// Write implements net.Conn.
func (c *meteredConn) Write(p []byte) (int, error) {
	c.writer.Lock()
	defer c.writer.Unlock()
	// First, so that the client knows before it retries the call that p refuses.
	if err := c.sendGoAway(); err != nil {
		return 0, err
	}
	n, err := c.write(p)
	if err == nil {
		err = c.sendGoAway()
	}
	return n, err
}

// framePosition follows a stream of frames.
type framePosition struct {
	// header has the first bytes of the next header, and have says how many.
	header frameHeader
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

// follow moves past the next bytes that are written, and releases what they complete. The caller holds writer and mu.
func (c *meteredConn) follow(p []byte) {
	for f, h := &c.out, &c.out.header; ; {
		skipped := min(f.payload, len(p))
		if skipped > 0 && h.kind() == dataFrame {
			c.sawData(h.stream(), p[:skipped])
		}
		f.payload -= skipped
		copied := copy(h[f.have:], p[skipped:])
		f.have += copied
		p = p[skipped+copied:]
		if f.have < frameHeaderBytes {
			return
		}
		hasHeaders := h.kind() == headersFrame || h.kind() == continuationFrame
		f.continues = hasHeaders && h.flags()&endHeadersFlag == 0
		f.goneAway = f.goneAway || h.kind() == goAwayType
		f.have, f.payload = 0, h.length()
		ends := h.kind() == resetFrame || (h.kind() == headersFrame && h.endsStream())
		if ends && c.calls[h.stream()] != nil {
			c.calls[h.stream()].end()
		}
	}
}
