package raftnode

import (
	"context"
	"errors"
	"net"
	"slices"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"tidemark"
	"tidemark/raftnode/internal/membership"
	"tidemark/raftnode/logstore"
	"tidemark/raftnode/peer"
	"tidemark/testbed/bubble"
)

// raftLinks can stall what a node sends on the connections of one kind that it has dialed.
// Connections of other kinds still work.
type raftLinks struct {
	kind    peer.Kind
	mu      sync.Mutex
	stalled map[string]chan struct{}
}

func (l *raftLinks) stall(id string) (release func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	stalled := make(chan struct{})
	l.stalled[id] = stalled
	return sync.OnceFunc(func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		delete(l.stalled, id)
		close(stalled)
	})
}

// dialer wraps the dialer of a node.
func (l *raftLinks) dialer(id string, dial func(context.Context, string, string) (net.Conn, error)) func(context.Context, string, string) (net.Conn, error) {
	return func(ctx context.Context, kind, address string) (net.Conn, error) {
		conn, err := dial(ctx, kind, address)
		if err != nil {
			return nil, err
		}
		return &stallingConn{Conn: conn, from: id, links: l, closed: make(chan struct{})}, nil
	}
}

type stallingConn struct {
	net.Conn
	from   string
	links  *raftLinks
	kind   peer.Kind
	known  bool
	closed chan struct{}
	once   sync.Once
}

func (c *stallingConn) Write(b []byte) (int, error) {
	if !c.known && len(b) > 5 { // the preface, which says what the connection carries
		c.known, c.kind = true, peer.Kind(b[5])
	}
	c.links.mu.Lock()
	stalled := c.links.stalled[c.from]
	c.links.mu.Unlock()
	if c.kind == c.links.kind && stalled != nil {
		select {
		case <-stalled:
		case <-c.closed:
		}
	}
	return c.Conn.Write(b)
}

func (c *stallingConn) Close() error {
	c.once.Do(func() { close(c.closed) })
	return c.Conn.Close()
}

// A leader's main loop is blocked, and its Raft messages do not arrive while its requests for the
// term do. It does not claim to have what its successor has acknowledged.
func TestStalenessOfAReplacedLeader(t *testing.T) { bubble.Run(t, testStalenessOfAReplacedLeader) }

func testStalenessOfAReplacedLeader(t *testing.T) {
	links := &raftLinks{kind: peer.KindRaft, stalled: map[string]chan struct{}{}}
	gates := map[string]*gate{}
	c := newCluster(t, logstore.WAL, 3, func(cfg *Config) {
		g := &gate{}
		gates[cfg.NodeID], cfg.wrapLog = g, func(l raft.LogStore) raft.LogStore { return pausedLog{l, g} }
		cfg.DialContext = links.dialer(cfg.NodeID, cfg.DialContext)
	})
	c.propose("before")
	old := c.leader()
	eventually(t, "it is fresh", func() bool { return old.Staleness() < time.Second })
	gates[old.id].close()
	defer gates[old.id].open()
	old.ProposeAsync([]byte("stuck"))
	eventually(t, "the leader hangs", func() bool { return gates[old.id].waiting() > 0 })
	defer links.stall(old.id)()
	var acknowledged time.Time
	eventually(t, "another leads", func() bool {
		for _, node := range c.followers(old) {
			if node.IsLeader() {
				_, err := node.Propose(testContext(t), []byte("acknowledged by the next leader"))
				acknowledged = time.Now()
				return err == nil
			}
		}
		return false
	})
	for ; time.Since(acknowledged) < 200*time.Millisecond; time.Sleep(100 * time.Microsecond) {
		since := time.Since(acknowledged)
		if age := old.Staleness(); age < since {
			t.Fatalf("says that its data is %s old; %s ago a write was acknowledged that it lacks", age, since)
		}
	}
}

// A caller whose context ends returns at once. The transfer continues: until Raft has given it up,
// no epoch opens and no other transfer begins.
func TestTransferOutlivesItsContext(t *testing.T) { bubble.Run(t, testTransferOutlivesItsContext) }

func testTransferOutlivesItsContext(t *testing.T) {
	links := &raftLinks{kind: peer.KindRaft, stalled: map[string]chan struct{}{}}
	c := newCluster(t, logstore.WAL, 3, func(cfg *Config) {
		cfg.LeaderLeaseTimeout = cfg.HeartbeatTimeout // as in production
		cfg.DialContext = links.dialer(cfg.NodeID, cfg.DialContext)
	})
	c.propose("a")
	c.agree()
	leader := c.leader()
	target := c.followers(leader)[0]
	ctx, cancel := context.WithCancel(testContext(t))
	defer links.stall(leader.id)() // TimeoutNow does not arrive
	ended := make(chan error, 1)
	go func() {
		_, err := leader.TransferLeadership(ctx, target.id)
		ended <- err
	}()
	eventually(t, "Raft hands over", func() bool { return leader.leadership.handedOver.Load() > 0 })
	cancel()
	if err := <-ended; !errors.Is(err, context.Canceled) {
		t.Errorf("the transfer ended with %v", err)
	}
	if leader.leadership.transferring.TryLock() {
		leader.leadership.transferring.Unlock()
		t.Error("another transfer may begin while Raft hands over")
	}
	if leader.IsLeader() {
		t.Error("proposals are taken while Raft hands over")
	}
	if _, err := leader.TransferLeadership(testContext(t), target.id); !errors.Is(err, tidemark.ErrMemberNotReady) {
		t.Errorf("another transfer: %v", err)
	}
	eventually(t, "the transfer is over", func() bool {
		if !leader.leadership.transferring.TryLock() {
			return false
		}
		leader.leadership.transferring.Unlock()
		return true
	})
}

// A leader may lose its leadership and win it again while it waits for the successor's log. Raft is
// then not asked to transfer the new one: it would refuse entries in the middle of the new epoch,
// which would end although nobody else leads.
func TestTransferOfAnEarlierTermEnds(t *testing.T) { bubble.Run(t, testTransferOfAnEarlierTermEnds) }

func testTransferOfAnEarlierTermEnds(t *testing.T) {
	c, _ := patientCluster(t, 3, 4*time.Second, nil)
	leader := c.leader()
	c.propose("before")
	term := leader.raft.CurrentTerm()
	target, ok := membership.Find(leader.members.configuration(), c.followers(leader)[0].id)
	if !ok {
		t.Fatal("the successor is no member")
	}
	if err := leader.leadership.handOver(testContext(t), target, term-1); !errors.Is(err, tidemark.ErrNotLeader) {
		t.Errorf("got %v, want ErrNotLeader", err)
	}
	if !leader.leadership.Leads(term) {
		t.Error("it does not lead any more")
	}
	c.propose("after")
}

// The voters take a leader whose port refuses them for dead, and elect another one at once.
func TestStalenessOfALeaderThatSeemsDead(t *testing.T) {
	bubble.Run(t, testStalenessOfALeaderThatSeemsDead)
}

func testStalenessOfALeaderThatSeemsDead(t *testing.T) {
	var mu sync.Mutex
	var cutID, cutAddress string
	var open []net.Conn
	c := newCluster(t, logstore.WAL, 3, func(cfg *Config) {
		id, dial := cfg.NodeID, cfg.DialContext
		cfg.DialContext = func(ctx context.Context, kind, address string) (net.Conn, error) {
			conn, err := dial(ctx, kind, address)
			mu.Lock()
			defer mu.Unlock()
			if err == nil && (id == cutID || address == cutAddress) {
				return nil, errors.Join(syscall.ECONNREFUSED, conn.Close())
			} else if err == nil {
				open = append(open, conn)
			}
			return conn, err
		}
	})
	c.propose("before")
	c.agree()
	old := c.leader()
	time.Sleep(time.Second) // virtual time, in which the voters confirm it
	mu.Lock()
	cutID, cutAddress = old.id, old.mux.Advertise()
	for _, conn := range open {
		conn.Close()
	}
	mu.Unlock()
	eventually(t, "another acknowledges a write", func() bool {
		return slices.ContainsFunc(c.followers(old), func(node *testNode) bool {
			_, err := node.Propose(testContext(t), []byte("after"))
			return err == nil
		})
	})
	const since = time.Millisecond
	time.Sleep(since)
	if age := old.Staleness(); age < since || !old.IsLeader() {
		t.Fatalf("says that its data is %s old, and that it leads: %v", age, old.IsLeader())
	}
}
