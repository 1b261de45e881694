package gateway

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"tidemark/testbed/bubble"
	"tidemark/testbed/depth"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
)

// siteOn is a gateway on a listener, with or without TLS.
func (w *world) siteOn(l net.Listener, encrypted bool) *site {
	s := &site{Gateway: must.Get(New(within(w.t), w.options())), t: w.t}
	s.server = &httptest.Server{Listener: s.Listener(l), Config: &http.Server{Handler: s}}
	if encrypted {
		s.server.StartTLS()
		s.server.Client().Transport.(*http.Transport).TLSClientConfig.ServerName = "example.com"
	} else {
		s.server.Start()
	}
	s.server.Client().Transport.(*http.Transport).DialContext = func(_ context.Context, _, to string) (net.Conn, error) {
		conn, err := bubble.Dial(w.t, to)
		if tcp, isTCP := conn.(*net.TCPConn); isTCP { // the kernel's default may hold all that a test sends
			err = tcp.SetReadBuffer(64 << 10)
		}
		return conn, err
	}
	w.t.Cleanup(s.server.Close)
	w.t.Cleanup(s.Close)
	return s
}

func (s *site) followers(n int) (all []*device) {
	for i := range n {
		d := s.connect(`"user": "u%d", "device": "d", "subscribe": [{"timeline": "conv/1"}]`, i)
		for d.next().GetCaughtUp() == nil {
		}
		all = append(all, d)
	}
	return all
}

// writeTime is what a write to a kernelNetwork takes of a core.
const writeTime = 20 * time.Microsecond

// kernelNetwork has connections that can tell whether a write would wait.
type kernelNetwork struct {
	net.Listener
	// While jammed is set, every other connection takes only a few bytes at once, and the rest when it is closed.
	jammed atomic.Pointer[chan struct{}]

	mu sync.Mutex
	// writing counts the writes that use a core, and most is its peak.
	accepted, writing, most int
}

func (n *kernelNetwork) Accept() (net.Conn, error) {
	conn, err := n.Listener.Accept()
	n.mu.Lock()
	defer n.mu.Unlock()
	n.accepted++
	return &kernelConn{Conn: conn, network: n, slow: n.accepted%2 == 0}, err
}

// count changes writing, and returns the peak.
func (n *kernelNetwork) count(change int) int {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.writing += change
	n.most = max(n.most, n.writing)
	return n.most
}

type kernelConn struct {
	net.Conn
	network *kernelNetwork
	slow    bool
}

func (c *kernelConn) TryWrite(p []byte) int {
	jammed := c.network.jammed.Load() != nil
	if jammed {
		c.network.count(1)
		time.Sleep(writeTime)
		c.network.count(-1)
	}
	if jammed && c.slow {
		p = p[:min(len(p), 3)]
	}
	n, _ := c.Conn.Write(p)
	return n
}

func (c *kernelConn) Write(p []byte) (int, error) {
	taken := 0
	if jammed := c.network.jammed.Load(); jammed != nil && c.slow {
		<-*jammed
	} else {
		taken = c.TryWrite(p)
	}
	n, err := c.Conn.Write(p[taken:])
	return taken + n, err
}

func TestAFewWorkersWriteAndSlowDevicesDelayNoOther(t *testing.T) {
	for name, encrypted := range map[string]bool{"plain": false, "TLS": true} {
		bubble.Subtest(t, name, func(t *testing.T) {
			w, cores := newWorld(t, 1, rpctest.Options{}), runtime.GOMAXPROCS(0)
			network := &kernelNetwork{Listener: bubble.Listen(t)}
			devices := w.siteOn(network, encrypted).followers(depth.Pick(4*cores+40, 2000))
			time.Sleep(time.Second)
			jammed := make(chan struct{})
			network.jammed.Store(&jammed)
			for seq := range uint64(2) {
				w.append("conv/1", 1, 100)
				began := time.Now()
				for i := 0; i < len(devices); i += 2 {
					devices[i].receive(seq, seq+1)
				}
				if took := time.Since(began); took > time.Duration(len(devices)/cores+2)*writeTime {
					t.Errorf("the quick devices have post %d after %v", seq+1, took)
				}
			}
			if most := network.count(0); most > cores {
				t.Errorf("%d goroutines have written at once on %d cores", most, cores)
			}
			network.jammed.Store(nil)
			close(jammed)
			for i := 1; i < len(devices); i += 2 {
				devices[i].receive(0, 2)
			}
		})
	}
}

// smallBuffers makes the kernel's sockets fill soon.
type smallBuffers struct{ net.Listener }

func (l smallBuffers) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err == nil {
		err = conn.(*net.TCPConn).SetWriteBuffer(16 << 10)
	}
	return conn, err
}

// Each message is small enough for a worker of the crew, and all of them are more than the sockets hold.
func TestDevicesThatDoNotReadTheirSocketsDelayNoOther(t *testing.T) {
	for _, encrypted := range []bool{false, true} {
		t.Run(fmt.Sprint("TLS ", encrypted), func(t *testing.T) {
			t.Parallel()
			const messages, size = 20, 16 << 10
			w := newWorld(t, 1, rpctest.Options{})
			s := w.siteOn(smallBuffers{bubble.Listen(t)}, encrypted)
			devices := s.followers(runtime.GOMAXPROCS(0) + 2)
			for seq := range uint64(messages) {
				w.append("conv/1", 1, size)
				devices[0].receive(seq, seq+1)
			}
			for i, d := range devices[1:] {
				session := s.sessionsOf(fmt.Sprint("u", i+1))[0]
				session.mu.Lock()
				unsent := session.out.unsent
				session.mu.Unlock()
				if unsent == 0 {
					t.Error("the socket of a device that does not read is not full")
				}
				d.receive(0, messages*3/4) // the queue holds as many
			}
		})
	}
}
