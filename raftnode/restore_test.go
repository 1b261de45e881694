package raftnode

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"tidemark"
	"tidemark/internal/raftlog"
	"tidemark/raftnode/increment"
	"tidemark/raftnode/internal/datadir"
	"tidemark/raftnode/internal/proposer"
	"tidemark/raftnode/logstore"
	"tidemark/testbed/bubble"
)

// named makes the state machine accept cluster ids from the start.
func named(cfg *Config) {
	cfg.Levels = Levels{
		Supported: 9, InForce: func() uint32 { return 9 }, NamedFrom: 9,
		Name: func(id tidemark.ClusterID) []byte { return slices.Concat(fakeName, id[:]) },
	}
}

// restore gives a state to a node that has not started.
func (c *testCluster) restore(id string, state fakeState) {
	c.t.Helper()
	node := c.nodes[id]
	dir, err := ClaimForRestore(node.dir, id, c.kind)
	if err != nil {
		c.t.Fatal(err)
	}
	node.machine = newFakeMachine()
	node.machine.state, node.machine.durable = state.clone(), state.clone()
	cfg := c.config(node)
	cfg.Directory, cfg.InitialCluster = dir, c.initial
	if err := errors.Join(Restore(cfg), dir.FinishRestore(), dir.Close()); err != nil {
		c.t.Fatal(err)
	}
}

// parentState returns the state of a cluster of three that no longer exists.
func parentState(t *testing.T, kind logstore.Kind) fakeState {
	t.Helper()
	c := newCluster(t, kind, 3, named)
	c.fill("a", 20)
	c.agree()
	leader := c.leader()
	defer func() {
		for id := range c.nodes {
			c.stop(id)
		}
	}()
	return leader.machine.state.clone()
}

// Nodes with the same restored backup form a cluster with an id of its own when all of them are up,
// and continue from the end of the backup.
func TestRestoredNodesFormACluster(t *testing.T) {
	bothLogStores(t, func(t *testing.T, kind logstore.Kind) {
		state := parentState(t, kind)
		// The clocks of the parent were ahead.
		state.Applied.Time = tidemark.Time(time.Now().Add(time.Hour).UnixNano())
		ids := map[tidemark.ClusterID]bool{state.Applied.History.Cluster: true}
		for range 2 { // a backup can be restored twice
			c := unstarted(t, 3)
			c.kind, c.tune = kind, named
			for id := range c.nodes {
				c.restore(id, state)
			}
			c.start("n1", nil, nil)
			c.start("n2", c.initial, nil)
			eventually(t, "n1 waits for n3", func() bool {
				err := c.nodes["n1"].Ready()
				return errors.Is(err, tidemark.ErrNoLeader) && strings.Contains(err.Error(), "n3 does not answer")
			})
			if c.nodes["n1"].raft.CurrentTerm() != state.Applied.Term {
				t.Error("n1 stood for election in a cluster that was not formed")
			}
			c.start("n3", c.initial, nil)
			c.propose("b")
			if got := c.agree(); !slices.Equal(got, append(slices.Clone(state.Commands), "b")) {
				t.Errorf("they hold %q", got)
			}
			if now := c.leader().Now(); now.Before(state.Applied.Time.Go()) {
				t.Errorf("the cluster clock is at %v, before the last message", now)
			}
			for _, node := range c.nodes {
				a := node.machine.Applied()
				if a.Parent != state.Applied.Position() || a.History.Epoch != 1 || a.History.Cluster != node.cluster.ID() || a.Index <= state.Applied.Index {
					t.Errorf("%s: applied is %+v", node.id, a)
				}
				ids[a.History.Cluster] = true
			}
			if first := c.firstCommandAfter("n1", state.Applied.Index); !bytes.HasPrefix(first, fakeName) {
				t.Errorf("the first command in the new cluster is %q: what is acknowledged before it has a name belongs to the parent", first)
			}
			c.stop("n2")
			c.propose("c")
			c.restart("n2")
			c.agree()
		}
		if len(ids) != 3 {
			t.Errorf("the parent and its two children have the names %v", ids)
		}
	})
}

// firstCommandAfter reads the log of a node.
func (c *testCluster) firstCommandAfter(id string, index uint64) []byte {
	c.t.Helper()
	for l := new(raft.Log); ; {
		index++
		if err := c.nodes[id].logs.Log().GetLog(index, l); err != nil {
			c.t.Fatal(err)
		}
		if l.Type != raft.LogCommand {
			continue
		}
		_, commands, err := proposer.OpenEntry(l.Data)
		if err != nil {
			c.t.Fatal(err)
		}
		return decodeFake(commands)[0]
	}
}

// Nodes that hold different states form no cluster, and say what to do.
func TestNodesThatDoNotHoldTheSameBackup(t *testing.T) {
	bubble.Run(t, testNodesThatDoNotHoldTheSameBackup)
}

func testNodesThatDoNotHoldTheSameBackup(t *testing.T) {
	state := parentState(t, logstore.WAL)
	earlier := state.clone()
	earlier.Applied.Index--
	c := unstarted(t, 3)
	c.tune = named
	c.restore("n1", state)
	c.restore("n2", earlier)
	for id := range c.nodes {
		c.start(id, c.initial, nil)
	}
	for id, words := range map[string][]string{
		"n1": {"n2 holds another restored state", "n3 has an empty data directory", "restore the same files on all"},
		"n3": {"a backup was restored on n1", "a backup was restored on n2", "this node has an empty data directory"},
	} {
		var err error
		eventually(t, id+" says what is wrong", func() bool {
			err = c.nodes[id].Ready()
			return err != nil && !slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(err.Error(), word) })
		})
	}
	for id, node := range c.nodes {
		if !node.cluster.ID().IsZero() || node.IsLeader() {
			t.Errorf("%s has formed a cluster", id)
		}
	}
}

// A backup that was restored for some members cannot start with others.
func TestRestoredForOtherMembers(t *testing.T) { bubble.Run(t, testRestoredForOtherMembers) }

func testRestoredForOtherMembers(t *testing.T) {
	c := unstarted(t, 2)
	c.restore("n1", parentState(t, logstore.WAL))
	cfg := c.config(c.nodes["n1"])
	cfg.InitialCluster = map[string]string{"n1": c.initial["n1"], "n3": "127.0.0.1:1"}
	cfg.Listener = c.listen(c.initial["n1"])
	defer cfg.Listener.Close()
	if _, err := Open(cfg); !errors.Is(err, tidemark.ErrInvalid) || !strings.Contains(err.Error(), "n2="+c.initial["n2"]+" is only there") {
		t.Errorf("started with other members: %v", err)
	}
}

// No node starts with a directory while a backup is restored into it, or if the restore was not
// finished.
func TestUnfinishedRestore(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "data")
	dir, err := ClaimForRestore(path, "n1", logstore.WAL)
	if err != nil {
		t.Fatal(err)
	}
	leftover := filepath.Join(path, "store")
	if err := errors.Join(os.Mkdir(leftover, 0o700), dir.Close()); err != nil {
		t.Fatal(err)
	}
	if _, err := Claim(path, "n1", logstore.WAL); !errors.Is(err, ErrRestoring) {
		t.Errorf("started with half of a backup: %v", err)
	}
	if dir, err = ClaimForRestore(path, "n2", logstore.WAL); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(leftover); err == nil {
		t.Error("a restore goes on with what another one left")
	}
	if err := errors.Join(dir.AbandonRestore(), dir.Close()); err != nil {
		t.Fatal(err)
	}
	// It is as if nothing had happened.
	if dir, err = Claim(path, "n3", logstore.WAL); err != nil {
		t.Fatal(err)
	}
	if err := dir.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := ClaimForRestore(path, "n3", logstore.WAL); !errors.Is(err, tidemark.ErrInvalid) || !strings.Contains(err.Error(), "is not empty, it holds NODE") {
		t.Errorf("restored over a node's data: %v", err)
	}
	if _, err := os.Stat(filepath.Join(path, datadir.IdentityFile)); err != nil {
		t.Error(err)
	}
}

// readIncrement reads the commands and the header of an increment.
func readIncrement(t *testing.T, stream io.ReadCloser) (h increment.Header, commands []string) {
	t.Helper()
	defer stream.Close()
	r, err := increment.NewReader(stream)
	for err == nil {
		var entry raftlog.Entry
		if entry, err = r.Next(); err == nil && entry.Kind == raftlog.EntryCommands {
			for _, c := range decodeFake(entry.Data) {
				if len(c) > 1 {
					commands = append(commands, string(c))
				}
			}
		}
	}
	if err != io.EOF {
		t.Fatal(err)
	}
	return r.Header, commands
}

// An increment contains exactly the entries that were applied since an earlier backup. Any node
// that has the log can produce it.
func TestIncrementOfTheLog(t *testing.T) { bubble.Run(t, testIncrementOfTheLog) }

func testIncrementOfTheLog(t *testing.T) {
	c := newCluster(t, logstore.WAL, 3, named)
	c.fill("a", 10)
	want := c.agree()
	start := c.leader().machine.Applied()
	c.fill("b", 300)
	all := c.agree()
	for id, node := range c.nodes {
		stream, err := node.OpenIncrement(testContext(t), start.Position())
		if err != nil {
			t.Fatal(err)
		}
		h, commands := readIncrement(t, stream)
		if h.History != start.History || h.After != start.Index || h.To != node.machine.Applied().Index || !slices.Equal(commands, all[len(want):]) {
			t.Errorf("%s: %+v with %d commands, want %d", id, h, len(commands), len(all)-len(want))
		}
	}
	end := c.leader().machine.Applied()
	stream, err := c.leader().OpenIncrement(testContext(t), end.Position())
	if err != nil {
		t.Fatal(err)
	}
	if h, commands := readIncrement(t, stream); h.To < end.Index || len(commands) > 0 {
		t.Errorf("of nothing: %+v with %q", h, commands)
	}
}

func TestIncrementIsRefused(t *testing.T) { bubble.Run(t, testIncrementIsRefused) }

func testIncrementIsRefused(t *testing.T) {
	c := newCluster(t, logstore.WAL, 1, func(cfg *Config) {
		named(cfg)
		cfg.TrailingTime, cfg.TrailingBytes = 0, 0
	})
	c.fill("a", 10)
	node := c.leader()
	start := node.machine.Applied()
	other, none := start.Position(), start.Position()
	other.History.Epoch++
	none.Index = 0
	for _, place := range []tidemark.Position{other, none} {
		if _, err := node.OpenIncrement(testContext(t), place); !errors.Is(err, tidemark.ErrInvalid) {
			t.Errorf("after %v: %v", place, err)
		}
	}
	// While it is read, the log is kept.
	c.fill("b", 200)
	stream, err := node.OpenIncrement(testContext(t), start.Position())
	if err != nil {
		t.Fatal(err)
	}
	if _, _, err := node.TakeSnapshot(testContext(t)); err != nil {
		t.Fatal(err)
	}
	if h, commands := readIncrement(t, stream); len(commands) != 200 {
		t.Errorf("%+v with %d commands", h, len(commands))
	}
	eventually(t, "the log is cut", func() bool {
		c.fill("c", 80)
		if _, _, err := node.TakeSnapshot(testContext(t)); err != nil {
			t.Fatal(err)
		}
		return node.logs.FirstIndex() > start.Index+1
	})
	if _, err := node.OpenIncrement(testContext(t), start.Position()); !errors.Is(err, tidemark.ErrLogTrimmed) || !strings.Contains(err.Error(), "--trailing-time") {
		t.Errorf("of a log that was cut: %v", err)
	}
}
