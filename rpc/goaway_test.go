package rpc

import (
	"bytes"
	"net"
	"slices"
	"testing"

	"tidemark/internal/overload"
)

// writtenConn keeps what is written to it.
type writtenConn struct {
	net.Conn
	written bytes.Buffer
}

func (c *writtenConn) Write(p []byte) (int, error) { return c.written.Write(p) }

func TestGoAwayInterruptsNoFrame(t *testing.T) {
	t.Parallel()
	frame := func(kind, flags byte, size int) []byte {
		return append([]byte{0, byte(size >> 8), byte(size), kind, flags, 0, 0, 0, 1}, make([]byte, size)...)
	}
	// Nothing may come between the frames of one part.
	parts := [][]byte{
		frame(0, 0, 300), frame(4, 1, 0), frame(headersFrame, endHeadersFlag, 3),
		slices.Concat(frame(headersFrame, 0, 5), frame(continuationFrame, 0, 0),
			frame(continuationFrame, endHeadersFlag, 2)),
	}
	stream := slices.Concat(parts...)
	for size := 1; size < 30; size++ {
		for askedAt := 0; askedAt < len(stream); askedAt += size {
			below := &writtenConn{}
			c := newMeteredConn(below, overload.NewBudget(1, overload.Shares{}))
			for at := 0; at < len(stream); at += size {
				c.asked.Store(at >= askedAt)
				if _, err := c.Write(stream[at:min(at+size, len(stream))]); err != nil {
					t.Fatal(err)
				}
			}
			valid := false
			for i := range len(parts) + 1 {
				want := slices.Concat(slices.Insert(slices.Clone(parts), i, goAwayFrame)...)
				valid = valid || bytes.Equal(below.written.Bytes(), want)
			}
			if !valid {
				t.Fatalf("writes of %d bytes, asked after %d: %x", size, askedAt, below.written.Bytes())
			}
		}
	}
}

// grpc-go ends a connection with all its calls if the last stream id rises.
func TestNoGoAwayFollowsThatOfGRPC(t *testing.T) {
	t.Parallel()
	lastStreamIs3 := []byte{0, 0, 8, 0x7, 0, 0, 0, 0, 0, 0, 0, 0, 3, 0, 0, 0, 0}
	stream := slices.Concat(lastStreamIs3, []byte{0, 0, 0, headersFrame, endHeadersFlag, 0, 0, 0, 1})
	for askedAt := 1; askedAt < len(stream); askedAt++ {
		below := &writtenConn{}
		c := newMeteredConn(below, overload.NewBudget(1, overload.Shares{}))
		for _, part := range [][]byte{stream[:askedAt], stream[askedAt:]} {
			if _, err := c.Write(part); err != nil {
				t.Fatal(err)
			}
			c.asked.Store(true)
		}
		if !bytes.Equal(below.written.Bytes(), stream) {
			t.Fatalf("asked after %d bytes: %x", askedAt, below.written.Bytes())
		}
	}
}
