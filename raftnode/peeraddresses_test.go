package raftnode

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"tidemark"
	"tidemark/raftnode/internal/datadir"
	"tidemark/raftnode/internal/membership"
	"tidemark/raftnode/logstore"
	"tidemark/testbed/bubble"
)

// move gives a stopped node another address.
func (c *testCluster) move(id string) {
	c.t.Helper()
	listener := c.listen(anyPort)
	address := listener.Addr().String()
	_ = listener.Close()
	c.network.mu.Lock()
	defer c.network.mu.Unlock()
	c.network.ids[address] = id
	c.nodes[id].address = address
}

// settled waits until the configuration of all nodes has the current addresses.
func (c *testCluster) settled() {
	c.t.Helper()
	for _, node := range c.nodes {
		eventually(c.t, node.id+" knows where all are", func() bool {
			for _, other := range c.nodes {
				server, ok := membership.Find(node.members.configuration(), other.id)
				if !ok || string(server.Address) != other.address {
					return false
				}
			}
			_, err := os.Stat(filepath.Join(node.dir, datadir.AddressesFile))
			return errors.Is(err, fs.ErrNotExist)
		})
	}
}

// A member that returns under another address is found, whether it led or not, and the
// configuration follows. It starts with its old flags, which a node with data ignores.
func TestMemberMoves(t *testing.T) { withMovingMembers(t, testMemberMoves) }

func testMemberMoves(t *testing.T) {
	c := newCluster(t, logstore.WAL, 3, nil)
	c.propose("a")
	for _, node := range []*testNode{c.followers(c.leader())[0], c.leader()} {
		c.stop(node.id)
		c.move(node.id)
		c.restart(node.id)
		c.propose("after " + node.id)
		c.settled()
	}
	c.agree()
}

// Members that have all moved do not find each other until each is told the new addresses.
func TestAllMembersMove(t *testing.T) { withMovingMembers(t, testAllMembersMove) }

func testAllMembersMove(t *testing.T) {
	c := newCluster(t, logstore.WAL, 3, nil)
	c.propose("a")
	c.agree()
	addresses, before := map[string]string{}, c.nodes["n2"].address
	for id := range c.nodes {
		c.stop(id)
		c.move(id)
		addresses[id] = c.nodes[id].address
	}
	alone := c.restart("n1")
	eventually(t, "it says where it looks for the others", func() bool {
		err := alone.Ready()
		return errors.Is(err, tidemark.ErrNoLeader) && strings.Contains(err.Error(), "n2 is not reached at "+before) && strings.Contains(err.Error(), "n3 is not")
	})
	c.stop("n1")
	for _, node := range c.nodes {
		dir, err := Claim(node.dir, node.id, c.kind)
		if err != nil {
			t.Fatal(err)
		}
		if err := errors.Join(dir.Relocate(addresses), dir.Close()); err != nil {
			t.Fatal(err)
		}
	}
	for id := range c.nodes {
		c.restart(id)
	}
	c.propose("b")
	c.settled()
	c.agree()
}

// An address that the others cannot dial never replaces one that they can, even if the leader
// itself advertises it.
func TestAddressThatOthersDoNotReach(t *testing.T) { bubble.Run(t, testAddressThatOthersDoNotReach) }

func testAddressThatOthersDoNotReach(t *testing.T) {
	c := newCluster(t, logstore.WAL, 3, nil)
	c.propose("a")
	c.agree()
	const wrong = "127.0.0.1:1"
	c.tune = func(cfg *Config) {
		if cfg.NodeID == "n1" {
			cfg.RaftAdvertise = wrong
		}
	}
	c.stop("n1")
	c.restart("n1")
	c.propose("b")
	c.agree()
	eventually(t, "n1 leads", func() bool {
		if leader := c.leader(); leader.id != "n1" {
			_, _ = leader.TransferLeadership(testContext(t), "n1")
		}
		return c.nodes["n1"].IsLeader()
	})
	c.nodes["n1"].addressWatch.updateConfiguredAddresses()
	for _, node := range c.nodes {
		if server, _ := membership.Find(node.members.configuration(), "n1"); string(server.Address) != c.nodes["n1"].address {
			t.Errorf("%s looks for n1 at %s", node.id, server.Address)
		}
	}
	c.propose("c")
	c.agree()
}

func TestRelocateNeedsACluster(t *testing.T) {
	t.Parallel()
	dir, err := Claim(t.TempDir(), "n1", logstore.WAL)
	if err != nil {
		t.Fatal(err)
	}
	defer dir.Close()
	if err := dir.Relocate(map[string]string{"n1": "a:1"}); err == nil || !strings.Contains(err.Error(), "belongs to no cluster") {
		t.Error(err)
	}
}

// A follower that hears the leader but cannot reach it is not ready, and says which address it
// tried.
func TestFollowerThatCannotReachTheLeader(t *testing.T) {
	bubble.Run(t, testFollowerThatCannotReachTheLeader)
}

func testFollowerThatCannotReachTheLeader(t *testing.T) {
	c := newCluster(t, logstore.WAL, 3, nil)
	c.propose("a")
	leader := c.leader()
	follower := c.followers(leader)[0]
	eventually(t, "the follower is ready", func() bool { return follower.Ready() == nil })
	c.network.block(follower.id, leader.id)
	eventually(t, "the follower says what it cannot reach", func() bool {
		err := follower.Ready()
		return errors.Is(err, tidemark.ErrNoLeader) && strings.Contains(err.Error(), leader.id+" leads") && strings.Contains(err.Error(), leader.address)
	})
	if now, _ := leader.Leader(); now.ID != leader.id {
		t.Errorf("%s leads instead of %s", now.ID, leader.id)
	}
	c.network.unblock(follower.id, leader.id)
	eventually(t, "the follower is ready again", func() bool { return follower.Ready() == nil })

	// A leader that cannot reach one of two followers is ready, and names that follower.
	c.stop(follower.id)
	eventually(t, "the leader says whom it does not reach", func() bool {
		unreached := leader.Unreached()
		return len(unreached) == 1 && strings.HasPrefix(unreached[0], follower.id+" is not reached at "+follower.address) && leader.Ready() == nil
	})
}

// One failed dial does not keep a node from being ready, even if nothing else has a reason to dial.
func TestFailedDialKeepsNodeReady(t *testing.T) { bubble.Run(t, testFailedDialKeepsNodeReady) }

func testFailedDialKeepsNodeReady(t *testing.T) {
	c := newCluster(t, logstore.WAL, 3, nil)
	c.propose("a")
	leader := c.leader()
	follower := c.followers(leader)[0]
	eventually(t, "the follower is ready", func() bool { return follower.Ready() == nil })
	follower.reachability.dialed(leader.id, leader.address, errCut)
	eventually(t, "it looks again", func() bool { return follower.reachability.check(leader.id, 0) == nil })
}

func TestNodeThatAsksItselfStaysReachable(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		leader := newCluster(t, logstore.WAL, 3, nil).leader()
		if _, err := leader.Consult(t.Context(), leader.id, nil); err == nil {
			t.Error("the node has answered itself")
		}
		if err := leader.reachability.check(leader.id, 0); err != nil {
			t.Errorf("the node is %v", err)
		}
	})
}

// IPv6 addresses work for forming a cluster, for moving, and in the messages.
func TestIPv6(t *testing.T) { bubble.Run(t, testIPv6) }

func testIPv6(t *testing.T) {
	c := unstartedAt(t, 2, "[::1]:0")
	c.start("n1", c.initial, nil)
	c.waitsBecause("n1", "n2 does not answer at [::1]:")
	c.start("n2", c.initial, nil)
	c.propose("a")
	c.agree()
}

// Two members that swap addresses each dial themselves instead of the other. They find each other
// through the third one, and continue without it.
func TestMembersSwapAddresses(t *testing.T) { withMovingMembers(t, testMembersSwapAddresses) }

func testMembersSwapAddresses(t *testing.T) {
	c := newCluster(t, logstore.WAL, 3, nil)
	c.propose("a")
	c.agree()
	one, other := c.nodes["n2"], c.nodes["n3"]
	c.stop("n2")
	c.stop("n3")
	c.network.mu.Lock()
	one.address, other.address = other.address, one.address
	c.network.ids[one.address], c.network.ids[other.address] = "n2", "n3"
	c.network.mu.Unlock()
	c.restart("n2")
	c.restart("n3")
	c.propose("b")
	eventually(t, "they find each other", func() bool {
		return one.addresses.locate("n3", "") == other.address && other.addresses.locate("n2", "") == one.address
	})
	c.stop("n1")
	c.propose("c")
}
