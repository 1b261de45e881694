package raftnode

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"tidemark"
	"tidemark/raftnode/internal/datadir"
	"tidemark/raftnode/logstore"
	"tidemark/raftnode/peer"
	"tidemark/testbed/bubble"
)

// unstarted returns a cluster of n first members that have not started.
func unstarted(t *testing.T, n int) *testCluster { return unstartedAt(t, n, anyPort) }

func unstartedAt(t *testing.T, n int, address string) *testCluster {
	t.Helper()
	c := emptyCluster(t, logstore.WAL)
	for i := range n {
		id := fmt.Sprintf("n%d", i+1)
		listener := c.listen(address)
		c.initial[id] = listener.Addr().String()
		c.add(id, c.initial[id])
		_ = listener.Close()
	}
	t.Cleanup(c.stopAll)
	return c
}

// waitsBecause waits until the node's reason for not forming a cluster contains all words.
func (c *testCluster) waitsBecause(id string, words ...string) {
	c.t.Helper()
	var last error
	eventually(c.t, fmt.Sprintf("%s says %q", id, words), func() bool {
		last = c.nodes[id].Ready()
		for _, word := range words {
			if last == nil || !strings.Contains(last.Error(), word) {
				return false
			}
		}
		return errors.Is(last, tidemark.ErrNoLeader)
	})
	if node := c.nodes[id]; node.hasData() || !node.cluster.ID().IsZero() {
		c.t.Fatalf("%s has formed cluster %v although: %v", id, node.cluster.ID(), last)
	}
}

// fatal waits for the error that ends a node's process.
func (c *testCluster) fatal(id string) error {
	c.t.Helper()
	c.nodes[id].ends = true
	var err error
	eventually(c.t, id+" ends its process", func() bool {
		select {
		case err = <-c.nodes[id].fatals:
			return true
		default:
			return false
		}
	})
	return err
}

// wipe deletes the disk of a stopped node.
func (c *testCluster) wipe(id string) {
	c.t.Helper()
	node := c.nodes[id]
	if err := os.RemoveAll(node.dir); err != nil {
		c.t.Fatal(err)
	}
	node.machine = newFakeMachine()
}

// First members may start one by one, in any order, with any pause. The cluster forms when the last
// one is up. From then on a majority is enough.
func TestClusterFormsWhenAllAreThere(t *testing.T) { bubble.Run(t, testClusterFormsWhenAllAreThere) }

func testClusterFormsWhenAllAreThere(t *testing.T) {
	c := unstarted(t, 3)
	c.start("n3", c.initial, nil)
	c.waitsBecause("n3", "n1 does not answer", "n2 does not answer", c.initial["n2"])
	c.start("n1", c.initial, nil)
	c.waitsBecause("n1", "n2 does not answer")
	c.stop("n3")
	c.restart("n3")
	c.start("n2", c.initial, nil)
	c.propose("all")
	id := c.leader().Status(testContext(t)).History
	for _, node := range c.nodes {
		eventually(t, node.id+" knows its cluster", func() bool { return node.machine.Applied().History == id })
		if id.Cluster.IsZero() || id.Epoch != 1 || node.cluster.ID() != id.Cluster {
			t.Errorf("%s belongs to cluster %v, and its data to %v", node.id, node.cluster.ID(), id)
		}
	}
	c.stop("n2")
	c.propose("two of three")
	c.restart("n2")
	c.agree()
}

// A first member that was away when the others recorded that the cluster exists belongs to it as
// well.
func TestFirstMemberThatMissedTheForming(t *testing.T) {
	bubble.Run(t, testFirstMemberThatMissedTheForming)
}

func testFirstMemberThatMissedTheForming(t *testing.T) {
	c := newCluster(t, logstore.WAL, 3, nil)
	c.propose("a")
	c.leader()
	late := c.nodes["n3"]
	incarnation, err := os.ReadFile(filepath.Join(late.dir, datadir.IdentityFile))
	if err != nil {
		t.Fatal(err)
	}
	c.stop("n3")
	c.wipe("n3")
	// The directory as a process leaves it that ended right after it had introduced itself. (No
	// peer has connected to it yet. That distinguishes it from a member that lost its data.)
	if err := errors.Join(os.Mkdir(late.dir, 0o700), os.WriteFile(filepath.Join(late.dir, datadir.IdentityFile), incarnation, 0o600)); err != nil {
		t.Fatal(err)
	}
	for _, id := range []string{"n1", "n2"} {
		node := c.nodes[id]
		life := peer.DirectoryState{Incarnation: late.incarnation(t)}
		if err := errors.Join(node.registry.Forget("n3"), node.registry.Remember("n3", life)); err != nil {
			t.Fatal(err)
		}
	}
	c.restart("n3")
	c.propose("b")
	c.agree()
}

// Another first member may lead, and have sent something, before this one has written its first
// entry.
func TestLeaderIsQuickerThanAFirstMember(t *testing.T) {
	bubble.Run(t, testLeaderIsQuickerThanAFirstMember)
}

func testLeaderIsQuickerThanAFirstMember(t *testing.T) {
	c := newCluster(t, logstore.WAL, 3, nil)
	c.propose("a")
	late := c.followers(c.leader())[0]
	if err := late.formation.startCluster(late.raft, late.cluster.FirstMembers()); err != nil {
		t.Error(err)
	}
	c.propose("b")
	c.agree()
}

func (n *testNode) hasData() bool { return hasData(n.logs, n.machine) }

func (n *testNode) incarnation(t *testing.T) string {
	t.Helper()
	id, err := datadir.ReadIdentity(filepath.Join(n.dir, datadir.IdentityFile))
	if err != nil {
		t.Fatal(err)
	}
	return id.Incarnation
}

// Members that lost their disks never form a cluster while one member has data, whether it is up or
// not, and in whatever order they start.
func TestWipedMembersFormNoCluster(t *testing.T) {
	t.Parallel()
	for name, order := range map[string][]string{"it comes last": {"n2", "n3", "n1"}, "it comes first": {"n1", "n2", "n3"}} {
		t.Run(name, func(t *testing.T) {
			bubble.Run(t, func(t *testing.T) { testWipedMembers(t, order) })
		})
	}
}

func testWipedMembers(t *testing.T, order []string) {
	c := newCluster(t, logstore.WAL, 3, nil)
	c.propose("a")
	c.agree()
	for id := range c.nodes {
		c.stop(id)
	}
	c.wipe("n2")
	c.wipe("n3")
	for _, id := range order {
		if id == "n1" && order[0] != "n1" {
			c.waitsBecause("n2", "n1 does not answer")
			c.waitsBecause("n3", "n1 does not answer")
		}
		c.restart(id)
	}
	for _, id := range []string{"n2", "n3"} {
		if err := c.fatal(id); !strings.Contains(err.Error(), "member remove "+id) || !strings.Contains(err.Error(), "tidemark recover") {
			t.Errorf("%s does not say what to do: %v", id, err)
		}
		if c.nodes[id].hasData() {
			t.Errorf("%s has formed a cluster", id)
		}
	}
	if got := c.nodes["n1"].machine.commands(); len(got) != 1 || got[0] != "a" {
		t.Errorf("n1 holds %v", got)
	}
}

// Members with different lists report the differences entry by entry, and nobody forms a cluster.
func TestInitialClustersThatDiffer(t *testing.T) { bubble.Run(t, testInitialClustersThatDiffer) }

func testInitialClustersThatDiffer(t *testing.T) {
	c := unstarted(t, 3)
	other := maps.Clone(c.initial)
	other["n3"], other["n4"] = "127.0.0.1:1", "127.0.0.1:2"
	c.start("n1", c.initial, nil)
	c.start("n2", other, nil)
	c.start("n3", c.initial, nil)
	c.waitsBecause("n1", "n2 was started with another --initial-cluster", "n3 is at "+c.initial["n3"]+" here, and at 127.0.0.1:1 there", "n4=127.0.0.1:2 is only there")
	c.stop("n2")
	c.restart("n2")
	c.propose("a")
	c.agree()
}

// A wrong address never joins two clusters, neither before one of them has formed nor later.
func TestWrongAddressMixesNoClusters(t *testing.T) { bubble.Run(t, testWrongAddressMixesNoClusters) }

func testWrongAddressMixesNoClusters(t *testing.T) {
	a, b := unstarted(t, 2), newCluster(t, logstore.WAL, 3, nil)
	b.propose("b")
	b.agree()
	history := b.leader().machine.Applied().History
	// Node n3 of cluster a has the address of n3 of cluster b.
	a.initial["n3"] = b.initial["n3"]
	a.network.ids[b.initial["n3"]] = "n3"
	a.start("n1", a.initial, nil)
	if err := a.fatal("n1"); !strings.Contains(err.Error(), history.Cluster.String()) || !strings.Contains(err.Error(), "correct the address of n3") {
		t.Errorf("n1 does not say whom it has reached: %v", err)
	}
	if a.nodes["n1"].hasData() {
		t.Error("n1 has formed a cluster with a node of another one")
	}
	b.propose("c")
	b.agree()

	// Two clusters are distinguished by their ids, whatever the nodes' names are.
	c := newCluster(t, logstore.WAL, 1, nil)
	c.propose("c")
	stranger := c.nodes["n1"]
	_, err := stranger.mux.Dial(testContext(t), peer.KindRaft, "n3", b.initial["n3"])
	leader := b.leader()
	if err := leader.AddMember(testContext(t), "n1", c.initial["n1"]); !errors.Is(err, tidemark.ErrMemberExists) {
		t.Errorf("adding a name that is taken: %v", err)
	}
	if err := leader.AddMember(testContext(t), "n9", c.initial["n1"]); !errors.Is(err, tidemark.ErrInvalid) || !strings.Contains(err.Error(), `"n1"`) {
		t.Errorf("adding a node of another cluster: %v", err)
	}
	refused, ok := errors.AsType[*peer.RefusedError](err)
	if !ok || refused.Reason != peer.ReasonOtherCluster || !strings.Contains(refused.Detail, stranger.cluster.ID().String()) ||
		!strings.Contains(refused.Detail, history.Cluster.String()) || !strings.Contains(refused.Detail, "n1="+c.initial["n1"]) {
		t.Errorf("a node of another cluster: %v", err)
	}

	// A member that did not answer when it was added gets no vote, and nothing is sent to it.
	b.network.block(leader.id, "")
	if err := leader.AddMember(testContext(t), "n9", c.initial["n1"]); err != nil {
		t.Fatal(err)
	}
	b.network.unblock(leader.id, "")
	eventually(t, "the node of another cluster is refused its promotion", func() bool {
		err := leader.PromoteMember(testContext(t), "n9")
		return errors.Is(err, tidemark.ErrMemberNotReady) && strings.Contains(err.Error(), stranger.cluster.ID().String())
	})
	if got := stranger.machine.commands(); slices.Contains(got, "b") {
		t.Errorf("the node of another cluster holds %v", got)
	}
}

// Peers refuse a data directory that was rolled back to an earlier state.
func TestDirectoryThatWasRolledBack(t *testing.T) { bubble.Run(t, testDirectoryThatWasRolledBack) }

func testDirectoryThatWasRolledBack(t *testing.T) {
	c := newCluster(t, logstore.WAL, 3, nil)
	c.propose("a")
	c.agree()
	c.stop("n3")
	n3 := c.nodes["n3"]
	image, state := filepath.Join(t.TempDir(), "image"), n3.machine.state.clone()
	if err := os.CopyFS(image, os.DirFS(n3.dir)); err != nil {
		t.Fatal(err)
	}
	c.restart("n3")
	c.propose("b")
	c.agree()
	_, process := n3.age.Get()
	seen := func(id string) uint64 {
		data, err := os.ReadFile(filepath.Join(c.nodes[id].dir, datadir.RegistryFile))
		if err != nil {
			t.Fatal(err)
		}
		return uint64(strings.Count(string(data), fmt.Sprint(process)))
	}
	eventually(t, "both others know how old n3 is", func() bool { return seen("n1") == 1 && seen("n2") == 1 })
	c.stop("n3")
	if err := errors.Join(os.RemoveAll(n3.dir), os.CopyFS(n3.dir, os.DirFS(image))); err != nil {
		t.Fatal(err)
	}
	n3.machine = newFakeMachine()
	n3.machine.state, n3.machine.durable = state.clone(), state
	c.restart("n3")
	if err := c.fatal("n3"); !errors.Is(err, tidemark.ErrRolledBack) || !strings.Contains(err.Error(), "rebuild") {
		t.Errorf("n3 ended with: %v", err)
	}
	c.propose("c")
	// A supervisor starts it again and again, and each start increases the age of the directory.
	c.stop("n3")
	cfg := c.config(n3)
	cfg.Listener = c.listen(n3.address)
	defer cfg.Listener.Close()
	if n, err := Open(cfg); !errors.Is(err, tidemark.ErrRolledBack) {
		t.Errorf("started again, n3 is %v, with: %v", n, err)
	}
}
