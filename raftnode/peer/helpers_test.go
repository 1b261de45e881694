package peer

import (
	"context"
	"fmt"
	"net"
	"sync"
	"testing"
	"time"

	"tidemark/testbed/bubble"
	"tidemark/testbed/wait"
)

// memRegistry is a Registry that keeps nothing.
type memRegistry struct {
	mu    sync.Mutex
	peers map[string]DirectoryState
	fail  error
}

func newMemRegistry(known map[string]string) *memRegistry {
	r := &memRegistry{peers: map[string]DirectoryState{}}
	for id, inc := range known {
		r.peers[id] = DirectoryState{Incarnation: inc}
	}
	return r
}

func (r *memRegistry) Known(id string) (string, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	life, ok := r.peers[id]
	return life.Incarnation, ok
}

func (r *memRegistry) Remember(id string, life DirectoryState) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if seen, ok := r.peers[id]; ok {
		if err := life.mayFollow(seen); err != nil {
			return fmt.Errorf("node %q: %w", id, err)
		}
	}
	if r.fail != nil {
		return r.fail
	}
	r.peers[id] = life
	return nil
}

func (r *memRegistry) Forget(id string) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.peers, id)
	return nil
}

// testMux is a Mux that remembers what it refused and accepted.
type testMux struct {
	*Mux
	registry *memRegistry

	mu       sync.Mutex
	refusals []Refusal
	accepted []string
}

// openMux starts a node whose incarnation is its id + "-a", unless change sets another one.
func openMux(t *testing.T, id string, change func(*Config)) *testMux {
	t.Helper()
	tm := &testMux{registry: newMemRegistry(nil)}
	cfg := Config{
		NodeID: id, Incarnation: id + "-a", Listen: "127.0.0.1:0",
		Registry: tm.registry,
		IsMember: func(string) bool { return true },
		OnRefused: func(r Refusal) {
			tm.mu.Lock()
			defer tm.mu.Unlock()
			tm.refusals = append(tm.refusals, r)
		},
		OnAccepted: func(peer string, kind Kind, inbound bool) {
			tm.mu.Lock()
			defer tm.mu.Unlock()
			tm.accepted = append(tm.accepted, fmt.Sprintf("%s %v inbound=%v", peer, kind, inbound))
		},
	}
	if change != nil {
		change(&cfg)
	}
	if bubble.Contains(t) {
		listener, err := bubble.ListenAt(t, cfg.Listen)
		if err != nil {
			t.Fatal(err)
		}
		cfg.Listener = listener
		cfg.DialContext = bubble.Dialer(t)
	}
	m, err := Listen(cfg)
	if err != nil {
		t.Fatal(err)
	}
	tm.Mux = m
	t.Cleanup(func() {
		if err := m.Close(); err != nil {
			t.Errorf("close of %s: %v", id, err)
		}
	})
	return tm
}

func (m *testMux) refusal(match func(Refusal) bool) (Refusal, bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, r := range m.refusals {
		if match(r) {
			return r, true
		}
	}
	return Refusal{}, false
}

// waitRefusal waits until the node has refused, or was refused, for that reason.
func (m *testMux) waitRefusal(t *testing.T, inbound bool, reason Reason) Refusal {
	t.Helper()
	var found Refusal
	eventually(t, fmt.Sprintf("refusal %v, inbound %v", reason, inbound), func() bool {
		r, ok := m.refusal(func(r Refusal) bool { return r.Inbound == inbound && r.Reason == reason })
		found = r
		return ok
	})
	return found
}

// hangTimeout ends a test that waits for something that does not happen.
const hangTimeout = time.Minute

// eventually polls until ok.
func eventually(t *testing.T, what string, ok func() bool) {
	t.Helper()
	wait.Until(t, hangTimeout, what, ok)
}

// testContext ends before the test does.
func testContext(t *testing.T) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), hangTimeout)
	t.Cleanup(cancel)
	return ctx
}

// drain closes all accepted connections. Handshakes then do not wait for a call of Accept.
func drain(t *testing.T, l net.Listener) {
	t.Helper()
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			go func() {
				<-t.Context().Done()
				c.Close()
			}()
		}
	}()
}

// rawDial connects without a preface and reads and writes under a deadline.
func rawDial(t *testing.T, address string) net.Conn {
	t.Helper()
	c, err := net.Dial("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	c.SetDeadline(time.Now().Add(hangTimeout))
	return c
}

// rawListener returns the address of a port on which the kernel accepts connections and nobody
// reads.
func rawListener(t *testing.T) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	return l.Addr().String()
}
