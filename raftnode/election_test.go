package raftnode

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"tidemark"
	"tidemark/raftnode/internal/election"
	"tidemark/raftnode/logstore"
	"tidemark/raftnode/peer"
	"tidemark/testbed/bubble"
)

// patientCluster has very long timeouts, so that everything in a test happens because of what a
// node sees, not because of a timer. campaigns receives the elections that start early.
func patientCluster(t *testing.T, n int, timeout time.Duration, tune func(*Config)) (c *testCluster, campaigns chan Campaign) {
	campaigns = make(chan Campaign, 64)
	c = newCluster(t, logstore.WAL, n, func(cfg *Config) {
		cfg.HeartbeatTimeout, cfg.ElectionTimeout, cfg.LeaderLeaseTimeout = timeout, timeout, timeout
		cfg.OnCampaign = func(campaign Campaign) { campaigns <- campaign }
		if tune != nil {
			tune(cfg)
		}
	})
	c.leader()
	for len(campaigns) > 0 {
		if campaign := <-campaigns; campaign.Cause != election.CauseLeaderless {
			t.Errorf("the first leader was elected by %+v", campaign)
		}
	}
	return c, campaigns
}

func TestLeaderWhoseProcessDiedIsReplacedAtOnce(t *testing.T) {
	bubble.Run(t, testLeaderWhoseProcessDiedIsReplacedAtOnce)
}

func testLeaderWhoseProcessDiedIsReplacedAtOnce(t *testing.T) {
	for _, n := range []int{3, 5} {
		c, campaigns := patientCluster(t, n, 4*time.Second, nil)
		c.fill("before", 10)
		dead := c.leader()
		// This is how its peers see the end of a process: all connections end, and nothing listens.
		if err := dead.mux.Close(); err != nil {
			t.Fatal(err)
		}
		campaign := <-campaigns
		if campaign.Cause != election.CauseDead || campaign.Leader != dead.id {
			t.Errorf("campaign is %+v, and %s died", campaign, dead.id)
		}
		c.stop(dead.id)
		c.propose("after")
		c.restart(dead.id)
		if got := len(c.agree()); got != 11 {
			t.Errorf("%d commands were applied, not 11", got)
		}
	}
}

// A leader that restarts so quickly that nobody finds its port closed no longer leads, and says so.
func TestLeaderThatWasStartedAgainIsReplacedAtOnce(t *testing.T) {
	bubble.Run(t, testLeaderThatWasStartedAgainIsReplacedAtOnce)
}

func testLeaderThatWasStartedAgainIsReplacedAtOnce(t *testing.T) {
	var hold atomic.Bool
	c, campaigns := patientCluster(t, 3, 8*time.Second, func(cfg *Config) {
		dial := cfg.DialContext
		cfg.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
			if hold.Load() {
				return nil, errors.New("nobody looks meanwhile")
			}
			return dial(ctx, network, address)
		}
	})
	old := c.leader()
	hold.Store(true)
	if err := old.mux.Close(); err != nil {
		t.Fatal(err)
	}
	c.stop(old.id)
	c.restart(old.id)
	hold.Store(false)
	c.propose("after")
	if campaign := <-campaigns; campaign.Cause == election.CauseSilent || campaign.Cause == election.CauseDead {
		t.Errorf("campaign is %+v", campaign)
	}
}

func TestSilentLeaderIsReplaced(t *testing.T) { bubble.Run(t, testSilentLeaderIsReplaced) }

func testSilentLeaderIsReplaced(t *testing.T) {
	c, campaigns := patientCluster(t, 3, 4*time.Second, nil)
	silent := c.leader()
	c.network.isolate(silent.id)
	c.propose("after")
	campaign := <-campaigns
	if campaign.Cause != election.CauseSilent || campaign.Leader != silent.id {
		t.Errorf("campaign is %+v", campaign)
	}
	c.network.heal(silent.id)
	c.agree()
}

// A voter that supports an election closes the connections of the silent leader. Raft's main loop
// may be reading a snapshot from one, and could not vote before it gives that up.
func TestVotersHushTheSilentLeader(t *testing.T) { bubble.Run(t, testVotersHushTheSilentLeader) }

func testVotersHushTheSilentLeader(t *testing.T) {
	links := &raftLinks{kind: peer.KindRaft, stalled: map[string]chan struct{}{}}
	c, _ := patientCluster(t, 3, 4*time.Second, func(cfg *Config) { cfg.DialContext = links.dialer(cfg.NodeID, cfg.DialContext) })
	silent := c.leader()
	defer links.stall(silent.id)()
	for _, n := range c.followers(silent) {
		eventually(t, n.id+" has closed them", func() bool { return n.transport.Heard(silent.id).Streams == 0 })
	}
}

// A single node believes that its leader is dead, because its connections broke and are refused. It
// disturbs nobody: nodes that hear the leader refuse to support it.
func TestNodeThatAloneLosesTheLeaderDisturbsNobody(t *testing.T) {
	bubble.Run(t, testNodeThatAloneLosesTheLeaderDisturbsNobody)
}

func testNodeThatAloneLosesTheLeaderDisturbsNobody(t *testing.T) {
	var lonely atomic.Pointer[string]
	var leaderAddress atomic.Pointer[string]
	c, campaigns := patientCluster(t, 3, 8*time.Second, func(cfg *Config) {
		dial, id := cfg.DialContext, cfg.NodeID
		cfg.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
			if who, to := lonely.Load(), leaderAddress.Load(); who != nil && *who == id && address == *to {
				return nil, &net.OpError{Op: "dial", Net: network, Err: syscall.ECONNREFUSED}
			}
			return dial(ctx, network, address)
		}
	})
	leader := c.leader()
	follower := c.followers(leader)[0]
	term := leader.raft.CurrentTerm()
	leaderAddress.Store(&leader.address)
	lonely.Store(&follower.id)
	c.network.separate(leader.id, follower.id)
	for _, n := range []*testNode{leader, follower} {
		n.mux.Disconnect(leader.id)
		n.mux.Disconnect(follower.id)
	}
	eventually(t, "the follower asks in vain", func() bool {
		return counterValue(t, follower.metrics.election.Canvasses.WithLabelValues("false")) >= 20
	})
	if got := leader.raft.CurrentTerm(); got != term || !leader.IsLeader() {
		t.Errorf("the term is %d, not %d, or %s leads no more", got, term, leader.id)
	}
	if len(campaigns) > 0 {
		t.Errorf("a node stood for election: %+v", <-campaigns)
	}
}

// busyLogs are logs whose disk can seem to hang.
type busyLogs struct {
	Logs
	busy *atomic.Int64
}

func (l busyLogs) Busy() time.Duration {
	if busy := time.Duration(l.busy.Load()); busy > 0 {
		return busy
	}
	return l.Logs.Busy()
}

func TestLeaderWhoseDiskHangsResigns(t *testing.T) { bubble.Run(t, testLeaderWhoseDiskHangsResigns) }

func testLeaderWhoseDiskHangsResigns(t *testing.T) {
	busy := map[string]*atomic.Int64{"n1": {}, "n2": {}, "n3": {}}
	c, campaigns := patientCluster(t, 3, 8*time.Second, func(cfg *Config) {
		own := busy[cfg.NodeID]
		cfg.OpenLogs = func(o logstore.Options) (Logs, error) {
			logs, err := openLogStore(o)
			return busyLogs{logs, own}, err
		}
	})
	c.fill("before", 10)
	hung := c.leader()
	busy[hung.id].Store(int64(hung.elections.ResignAfter() - time.Millisecond))
	c.fill("during a pause", 10)
	if hung != c.leader() || len(campaigns) > 0 {
		t.Fatal("a leader whose disk paused was replaced")
	}
	busy[hung.id].Store(int64(hung.elections.ResignAfter()))
	eventually(t, "another leader", func() bool { return c.leader() != hung })
	if campaign := <-campaigns; campaign.Cause != election.CauseResigned || campaign.Leader != hung.id {
		t.Errorf("campaign is %+v", campaign)
	}
	c.propose("after")
	if _, err := hung.Propose(testContext(t), []byte("x")); !errors.Is(err, tidemark.ErrNotLeader) {
		t.Errorf("the old leader answers a proposal with %v", err)
	}
}

// A leader that resigned while nobody could take over continues to lead when it has recovered. A
// leader does not resign if there is no majority without it.
func TestLeaderThatResignedInVainLeadsOn(t *testing.T) {
	bubble.Run(t, testLeaderThatResignedInVainLeadsOn)
}

func testLeaderThatResignedInVainLeadsOn(t *testing.T) {
	var busy atomic.Int64
	c, _ := patientCluster(t, 1, 4*time.Second, func(cfg *Config) {
		cfg.OpenLogs = func(o logstore.Options) (Logs, error) {
			logs, err := openLogStore(o)
			return busyLogs{logs, &busy}, err
		}
	})
	leader := c.leader()
	busy.Store(int64(leader.elections.ResignAfter()))
	if why := leader.elections.ResignReason(); why != "" || !leader.IsLeader() {
		t.Errorf("a single node resigns: %s", why)
	}
	leader.elections.Resign(leader.raft.CurrentTerm(), "of a test")
	if leader.IsLeader() {
		t.Error("a leader that resigned takes proposals")
	}
	busy.Store(0)
	c.propose("after")
}

// stickingConn delivers nothing while stuck is true, like TCP for some seconds after a partition:
// it accepts the bytes, and waits before it sends them again.
type stickingConn struct {
	net.Conn
	stuck *atomic.Bool
}

func (c *stickingConn) Write(b []byte) (int, error) {
	if c.stuck.Load() {
		return len(b), nil
	}
	return c.Conn.Write(b)
}

// lateConn delays what is written while it is slow.
type lateConn struct {
	net.Conn
	slow *atomic.Bool
}

func (c *lateConn) Write(b []byte) (int, error) {
	if c.slow.Load() {
		time.Sleep(700 * time.Millisecond)
	}
	return c.Conn.Write(b)
}

// Voters that are far away, or whose machines are busy, still elect a leader.
func TestSlowVotersElect(t *testing.T) { bubble.Run(t, testSlowVotersElect) }

func testSlowVotersElect(t *testing.T) {
	var slow atomic.Bool
	c, _ := patientCluster(t, 3, 4*time.Second, func(cfg *Config) {
		dial := cfg.DialContext
		cfg.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
			conn, err := dial(ctx, network, address)
			if err != nil {
				return nil, err
			}
			return &lateConn{conn, &slow}, nil
		}
	})
	dead := c.leader()
	slow.Store(true)
	if err := dead.mux.Close(); err != nil {
		t.Fatal(err)
	}
	eventually(t, "another node leads", func() bool {
		return slices.ContainsFunc(c.followers(dead), func(n *testNode) bool { return n.IsLeader() })
	})
	slow.Store(false)
}

// An election does not wait for connections that carry nothing: the voters are asked, and vote, on
// new ones.
func TestElectionBesideConnectionsThatCarryNothing(t *testing.T) {
	bubble.Run(t, testElectionBesideConnectionsThatCarryNothing)
}

func testElectionBesideConnectionsThatCarryNothing(t *testing.T) {
	const timeout = 4 * time.Second
	var stuck atomic.Bool
	c, campaigns := patientCluster(t, 3, timeout, func(cfg *Config) {
		dial := cfg.DialContext
		cfg.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
			conn, err := dial(ctx, network, address)
			if err != nil || stuck.Load() {
				return conn, err
			}
			return &stickingConn{Conn: conn, stuck: &stuck}, nil
		}
	})
	// Each node has led and asked the others, and so has connections to all of them.
	for range 3 {
		leader := c.leader()
		for _, other := range c.followers(leader) {
			if _, err := leader.peers.askInfo(testContext(t), other.id, other.address); err != nil {
				t.Fatal(err)
			}
		}
		c.lead(map[string]string{"n1": "n2", "n2": "n3", "n3": "n1"}[leader.id])
		c.propose("before")
	}
	silent := c.leader()
	stuck.Store(true)
	c.network.isolate(silent.id)
	elapsed := stopwatch(t)
	if campaign := <-campaigns; campaign.Cause != election.CauseSilent || campaign.Leader != silent.id {
		t.Errorf("campaign is %+v", campaign)
	}
	eventually(t, "another node leads", func() bool {
		return slices.ContainsFunc(c.followers(silent), func(n *testNode) bool { return n.IsLeader() })
	})
	if took := elapsed(); took > timeout {
		t.Errorf("it took %s, in which the library's own timers end", took)
	}
}

// slowVotes are logs whose disk takes long to write a term or a vote.
type slowVotes struct {
	Logs
	delay *atomic.Int64
}

func (l slowVotes) Stable() raft.StableStore { return slowStable{l.Logs.Stable(), l.delay} }

type slowStable struct {
	raft.StableStore
	delay *atomic.Int64
}

func (s slowStable) Set(key, value []byte) error {
	time.Sleep(time.Duration(s.delay.Load()))
	return s.StableStore.Set(key, value)
}

func (s slowStable) SetUint64(key []byte, value uint64) error {
	time.Sleep(time.Duration(s.delay.Load()))
	return s.StableStore.SetUint64(key, value)
}

// One election is enough, no matter how long the disks take for the votes: nobody starts another
// one meanwhile.
func TestOneElectionIsEnoughOnSlowDisks(t *testing.T) {
	bubble.Run(t, testOneElectionIsEnoughOnSlowDisks)
}

func testOneElectionIsEnoughOnSlowDisks(t *testing.T) {
	for _, delay := range []time.Duration{200 * time.Millisecond, 400 * time.Millisecond} {
		var slow atomic.Int64
		c, campaigns := patientCluster(t, 3, 2*time.Second, func(cfg *Config) {
			cfg.OpenLogs = func(o logstore.Options) (Logs, error) {
				logs, err := openLogStore(o)
				return slowVotes{logs, &slow}, err
			}
		})
		c.propose("before")
		dead := c.leader()
		slow.Store(int64(delay))
		elapsed := stopwatch(t)
		if err := dead.mux.Close(); err != nil {
			t.Fatal(err)
		}
		eventually(t, "another node leads", func() bool {
			return slices.ContainsFunc(c.followers(dead), func(n *testNode) bool { return n.IsLeader() && n.leadership.Leads(n.raft.CurrentTerm()) })
		})
		// Six writes in a row, and the rest of an election.
		if took := elapsed(); took > 6*delay+time.Second {
			t.Errorf("it took %s with %s for each write", took, delay)
		}
		slow.Store(0)
		c.stop(dead.id)
		c.propose("after")
		if more := len(campaigns); more != 1 {
			t.Errorf("%d elections were begun", more)
		}
	}
}

// An idle node looks at its leader seldom, and the leader holds requests back. Neither may delay an election.
func TestAnIdleClusterIsQuietAndReplacesItsLeaderInTime(t *testing.T) {
	for phase := range 4 {
		bubble.Subtest(t, fmt.Sprint(phase), func(t *testing.T) {
			const timeout = 2 * time.Second
			c, campaigns := patientCluster(t, 3, timeout, nil)
			c.propose("before")
			leader := c.leader()
			follower := "n1"
			if leader.id == follower {
				follower = "n2"
			}
			accepted := func() time.Time {
				return leader.replication.of(follower, leader.raft.CurrentTerm()).accepted
			}
			time.Sleep(time.Second + time.Duration(phase)*timeout/37)
			requests := map[time.Time]bool{}
			for range 1000 {
				requests[accepted()] = true
				time.Sleep(time.Millisecond)
			}
			if n := len(requests); n < 3 || n > 7 {
				t.Errorf("a follower has accepted %d requests in an idle second", n)
			}
			c.network.isolate(leader.id)
			began := time.Now()
			campaign := <-campaigns
			if took := time.Since(began); campaign.Cause != election.CauseSilent || took > timeout*3/4+timeout/20 {
				t.Errorf("after %v comes %+v", took, campaign)
			}
		})
	}
}
