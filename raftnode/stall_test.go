package raftnode

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"

	"github.com/hashicorp/raft"

	"tidemark"
	"tidemark/raftnode/logstore"
	"tidemark/testbed/bubble"
)

// refusingCluster has members that answer heartbeats and status calls, and refuse all entries.
type refusingCluster struct {
	*testCluster
	// refusing holds their ids.
	refusing sync.Map
}

type refusingLog struct {
	raft.LogStore
	refuses func() bool
}

func (l refusingLog) StoreLogs(logs []*raft.Log) error {
	if l.refuses() {
		return errors.New("this log refuses entries")
	}
	return l.LogStore.StoreLogs(logs)
}

func newRefusingCluster(t *testing.T, nodes int) (c *refusingCluster, leader *testNode, followers []*testNode) {
	c = &refusingCluster{}
	c.testCluster = newCluster(t, logstore.WAL, nodes, func(cfg *Config) {
		keepNoLog(cfg)
		id := cfg.NodeID
		cfg.wrapLog = func(log raft.LogStore) raft.LogStore {
			return refusingLog{log, func() bool {
				_, refuses := c.refusing.Load(id)
				return refuses
			}}
		}
	})
	c.propose("a")
	c.agree()
	c.allReady()
	leader = c.leader()
	return c, leader, c.followers(leader)
}

func (c *refusingCluster) refuse(nodes ...*testNode) {
	for _, node := range nodes {
		c.refusing.Store(node.id, true)
	}
}

func (c *refusingCluster) allReady() {
	c.t.Helper()
	for _, node := range c.followers(nil) {
		eventually(c.t, node.id+" is ready", func() bool { return node.Ready() == nil })
	}
}

// stopsServing waits until Ready and Status of a node give a reason with the text.
func (c *refusingCluster) stopsServing(node *testNode, text string) {
	c.t.Helper()
	eventually(c.t, node.id+" says: "+text, func() bool {
		ready, status := node.Ready(), node.Status(context.Background()).NotServing
		return ready != nil && status != nil && strings.Contains(status.Error(), text)
	})
}

// The first follower has every entry, and only the leader can tell it.
func TestNoNodeServesWhileAnEntryCannotBeCommitted(t *testing.T) {
	bubble.Run(t, testNoNodeServesWhileAnEntryCannotBeCommitted)
}

func testNoNodeServesWhileAnEntryCannotBeCommitted(t *testing.T) {
	c, leader, followers := newRefusingCluster(t, 5)
	c.refuse(followers[1:]...)
	leader.ProposeAsync([]byte("b"))
	for _, node := range c.nodes {
		c.stopsServing(node, "the cluster cannot commit")
	}
	c.stopsServing(leader, followers[1].id+" refuses")
	c.refusing.Clear()
	c.allReady()
}

func TestNoNodeOfAnIdleClusterServesWhileAMajorityRefusesEntries(t *testing.T) {
	bubble.Run(t, testNoNodeOfAnIdleClusterServesWhileAMajorityRefusesEntries)
}

func testNoNodeOfAnIdleClusterServesWhileAMajorityRefusesEntries(t *testing.T) {
	c, leader, followers := newRefusingCluster(t, 3)
	c.refuse(followers[0])
	c.propose("b")
	c.stop(followers[1].id)
	c.stopsServing(leader, "the cluster cannot commit")
	c.stopsServing(followers[0], "the cluster cannot commit")
	c.refusing.Clear()
	c.allReady()
}

func TestFollowerThatGetsOnlyHeartbeatsDoesNotServe(t *testing.T) {
	bubble.Run(t, testFollowerThatGetsOnlyHeartbeatsDoesNotServe)
}

func testFollowerThatGetsOnlyHeartbeatsDoesNotServe(t *testing.T) {
	c, leader, followers := newRefusingCluster(t, 3)
	c.refuse(followers[0])
	c.propose("b")
	c.stopsServing(followers[0], tidemark.ErrNotCaughtUp.Error())
	if err := errors.Join(leader.Ready(), followers[1].Ready()); err != nil {
		t.Errorf("the majority does not serve: %v", err)
	}
	c.refusing.Clear()
	c.allReady()
}

// The node was started to form another cluster. It answers status calls, and refuses the Raft stream.
func TestMemberThatRefusesTheLogIsNotPromoted(t *testing.T) {
	bubble.Run(t, testMemberThatRefusesTheLogIsNotPromoted)
}

func testMemberThatRefusesTheLogIsNotPromoted(t *testing.T) {
	c, leader, _ := newRefusingCluster(t, 3)
	listener := c.listen(anyPort)
	n4 := c.add("n4", listener.Addr().String())
	initial := map[string]string{"n4": n4.address}
	for id, address := range c.initial {
		initial[id] = address
	}
	c.start("n4", initial, listener)
	if err := leader.AddMember(testContext(t), "n4", n4.address); err != nil {
		t.Fatal(err)
	}
	eventually(t, "n4 answers", func() bool {
		_, err := leader.peers.askInfo(testContext(t), "n4", n4.address)
		return err == nil
	})
	err := leader.PromoteMember(testContext(t), "n4")
	if !errors.Is(err, tidemark.ErrMemberNotReady) || !strings.Contains(err.Error(), "is to form a new cluster") {
		t.Errorf("got %v, want a refusal with the reason of n4", err)
	}
}

func TestVoterThatRefusesTheLogDoesNotCount(t *testing.T) {
	t.Parallel()
	for name, check := range map[string]func(t *testing.T, leader, sound *testNode){
		"for the quorum after a removal": func(t *testing.T, leader, sound *testNode) {
			if err := leader.RemoveMember(testContext(t), sound.id); !errors.Is(err, tidemark.ErrMembershipUnsafe) {
				t.Errorf("got %v, want %v", err, tidemark.ErrMembershipUnsafe)
			}
		},
		"as a successor": func(t *testing.T, leader, sound *testNode) {
			sound.SetDrained(true)
			if next, err := leader.TransferLeadership(testContext(t), ""); next != sound.id || err != nil {
				t.Errorf("leadership went to %q (%v), want %s", next, err, sound.id)
			}
		},
		"for the majority with disk space": func(t *testing.T, _, sound *testNode) {
			sound.SetDiskLow(true)
			eventually(t, "the member with the full disk knows that it is needed", func() bool {
				return errors.Is(sound.CheckDiskSpace(context.Background()), tidemark.ErrDiskFull)
			})
		},
	} {
		bubble.Subtest(t, name, func(t *testing.T) {
			c, leader, followers := newRefusingCluster(t, 3)
			c.refuse(followers[0])
			c.propose("b")
			eventually(t, "the leader has seen a refusal", func() bool {
				return leader.replication.fails(followers[0].id, leader.raft.CurrentTerm())
			})
			check(t, leader, followers[1])
		})
	}
}

func TestStatusSaysWhyAndSinceWhenAMemberDoesNotAnswer(t *testing.T) {
	bubble.Run(t, testStatusSaysWhyAndSinceWhenAMemberDoesNotAnswer)
}

func testStatusSaysWhyAndSinceWhenAMemberDoesNotAnswer(t *testing.T) {
	c, leader, followers := newRefusingCluster(t, 3)
	gone := followers[0].id
	eventually(t, "it has answered", func() bool { return !leader.reachability.lastHeard(gone).IsZero() })
	c.stop(gone)
	for _, m := range leader.Status(testContext(t)).Members {
		if want := m.ID == gone; (m.Unreachable != "") != want || m.LastHeard.IsZero() == want {
			t.Errorf("%s is stopped, and the status has %+v", gone, m)
		}
	}
}
