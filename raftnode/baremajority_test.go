package raftnode

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"tidemark/raftnode/logstore"
	"tidemark/testbed/bubble"
	"tidemark/testbed/depth"
)

// secondFaults harm a fourth node, or its links, as the leader of five is lost. The other three still reach each
// other, and all of them must agree unless the fourth helps.
var secondFaults = map[string]func(l *lossyLinks, fourth *testNode, three []*testNode){
	"cut off": func(l *lossyLinks, fourth *testNode, three []*testNode) { l.dropBothWays(fourth, three...) },
	"mute": func(l *lossyLinks, fourth *testNode, three []*testNode) {
		for _, node := range three {
			l.drop(fourth, node)
		}
	},
	"deaf": func(l *lossyLinks, fourth *testNode, three []*testNode) {
		for _, node := range three {
			l.drop(node, fourth)
		}
	},
	"reaches one": func(l *lossyLinks, fourth *testNode, three []*testNode) { l.dropBothWays(fourth, three[1:]...) },
	"reaches two": func(l *lossyLinks, fourth *testNode, three []*testNode) { l.dropBothWays(fourth, three[0]) },
}

// A node that cannot win an election does not keep the others from theirs, whichever logs are the longest.
func TestBareMajorityElectsSoon(t *testing.T) {
	t.Parallel()
	for name, fault := range secondFaults {
		for _, loss := range []string{"dies", "vanishes"} {
			for seed := range depth.Seeds(3) {
				bubble.Subtest(t, fmt.Sprintf("leader %s, fourth %s, seed %d", loss, name, seed), func(t *testing.T) {
					testBareMajorityElectsSoon(t, loss == "dies", fault, seed)
				})
			}
		}
	}
}

// electionBound is what the three seconds of a failover leave once a silent leader has been noticed.
const electionBound = 1500 * time.Millisecond

func testBareMajorityElectsSoon(t *testing.T, dies bool, fault func(*lossyLinks, *testNode, []*testNode), seed uint64) {
	timeout := DefaultConfig().HeartbeatTimeout
	random := rand.New(rand.NewPCG(seed, 1))
	links := newLossyLinks(seed)
	c, _ := patientCluster(t, 5, timeout, links.attach)
	c.agree()
	leader := c.leader()
	others := c.followers(leader)
	// A deaf node can still ask on the connections that it had before.
	for _, node := range others {
		for _, other := range c.followers(node) {
			if _, err := node.peers.askInfo(testContext(t), other.id, other.address); err != nil {
				t.Fatal(err)
			}
		}
	}

	// The leader's last entry reaches one to four of the others.
	shuffle := func() { random.Shuffle(len(others), func(i, j int) { others[i], others[j] = others[j], others[i] }) }
	shuffle()
	behind := random.IntN(len(others))
	for _, node := range others[:behind] {
		links.drop(leader, node)
	}
	last := leader.raft.LastIndex() + 1
	leader.ProposeAsync([]byte("last"))
	for _, node := range others[behind:] {
		eventually(t, node.id+" has the entry", func() bool { return node.raft.LastIndex() >= last })
	}

	shuffle()
	links.delayUpTo(10 * time.Millisecond)
	fault(links, others[0], others[1:])
	elapsed := stopwatch(t)
	noticed := time.Duration(0)
	if dies {
		if err := leader.mux.Close(); err != nil {
			t.Fatal(err)
		}
	} else {
		links.dropBothWays(leader, others...)
		noticed = timeout * 3 / 4
	}
	eventually(t, "another node leads", func() bool {
		return slices.ContainsFunc(others, func(n *testNode) bool { return n.IsLeader() })
	})
	took := elapsed() - noticed
	if took > electionBound {
		t.Errorf("the election ended %s after the loss could be noticed", took)
	}
}

// A follower whose disk hangs could win the canvass, but cannot start the election. It leaves that to the others.
func TestFollowerWhoseDiskHangsDoesNotStand(t *testing.T) {
	bubble.Run(t, testFollowerWhoseDiskHangsDoesNotStand)
}

func testFollowerWhoseDiskHangsDoesNotStand(t *testing.T) {
	timeout := DefaultConfig().HeartbeatTimeout
	links := newLossyLinks(1)
	gates, busy := map[string]*gate{}, map[string]*atomic.Int64{}
	c, _ := patientCluster(t, 5, timeout, func(cfg *Config) {
		links.attach(cfg)
		g, own := &gate{}, &atomic.Int64{}
		gates[cfg.NodeID], busy[cfg.NodeID] = g, own
		cfg.wrapLog = func(l raft.LogStore) raft.LogStore { return pausedLog{l, g} }
		cfg.OpenLogs = func(o logstore.Options) (Logs, error) {
			logs, err := openLogStore(o)
			return busyLogs{logs, own}, err
		}
	})
	c.agree()
	leader := c.leader()
	others := c.followers(leader)
	hung, three := others[0], others[1:]
	links.dropBothWays(leader, three...)
	gates[hung.id].close()
	defer gates[hung.id].open()
	leader.ProposeAsync([]byte("last"))
	eventually(t, "the follower's disk hangs", func() bool { return gates[hung.id].waiting() > 0 })
	busy[hung.id].Store(int64(timeout))

	// The resignation reaches only the hung follower, which therefore asks before the others do.
	elapsed := stopwatch(t)
	leader.elections.Resign(leader.raft.CurrentTerm(), "of a test")
	eventually(t, "another node leads", func() bool { return slices.ContainsFunc(three, (*testNode).IsLeader) })
	if took := elapsed() - timeout*3/4; took > electionBound {
		t.Errorf("the election ended %s after the silence could be noticed", took)
	}
}
