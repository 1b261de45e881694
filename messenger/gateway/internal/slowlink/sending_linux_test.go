package slowlink

import (
	"io"
	"net"
	"testing"
	"time"

	"tidemark/testbed/must"
	"tidemark/testbed/wait"
)

func TestTheKernelTellsOfAPeerThatDoesNotRead(t *testing.T) {
	l := must.Get(net.Listen("tcp", "127.0.0.1:0"))
	defer l.Close()
	peer := must.Get(net.Dial("tcp", l.Addr().String()))
	defer peer.Close()
	conn := must.Get(l.Accept())
	defer conn.Close()
	const size = 32 << 20 // more than the buffers take
	go func() { _, _ = conn.Write(make([]byte, size)) }()
	wait.Until(t, time.Minute, "the bytes are stalled", func() bool {
		stalled, pending := Sending(conn)
		return pending && stalled > 100*time.Millisecond
	})
	must.Get(io.CopyN(io.Discard, peer, size))
	wait.Until(t, time.Minute, "nothing is pending", func() bool {
		_, pending := Sending(conn)
		return !pending
	})
}
