package raftnode

import (
	"errors"
	"net"
	"runtime"
	"strings"
	"sync"
	"testing"

	"github.com/hashicorp/raft"

	"tidemark"
	"tidemark/raftnode/internal/membership"
	"tidemark/raftnode/logstore"
	"tidemark/testbed/bubble"
)

func TestOpenRefusesAnotherNodesDirectory(t *testing.T) {
	bubble.Run(t, testOpenRefusesAnotherNodesDirectory)
}

func testOpenRefusesAnotherNodesDirectory(t *testing.T) {
	c := newCluster(t, logstore.WAL, 1, nil)
	c.propose("a")
	c.stop("n1")
	node := c.nodes["n1"]
	cfg := c.config(node)
	cfg.NodeID, cfg.RaftListen = "n9", "127.0.0.1:0"
	if _, err := Open(cfg); !errors.Is(err, tidemark.ErrForeignData) {
		t.Fatal(err)
	}
	cfg = c.config(node)
	cfg.LogStore, cfg.RaftListen = logstore.BoltDB, "127.0.0.1:0"
	if _, err := Open(cfg); !errors.Is(err, logstore.ErrOtherKind) {
		t.Fatal(err)
	}
	c.restart("n1")
	c.propose("b")
	c.agree()
}

func TestOpenSaysThatThePortIsTaken(t *testing.T) {
	t.Parallel()
	c := newCluster(t, logstore.WAL, 1, nil)
	other := c.add("n2", c.nodes["n1"].address)
	cfg := c.config(other)
	cfg.RaftListen = c.nodes["n1"].address
	if _, err := Open(cfg); err == nil || !strings.Contains(err.Error(), cfg.RaftListen) {
		t.Fatal(err)
	}
	delete(c.nodes, "n2")
	// Everything was given back.
	dir, err := Claim(other.dir, "n2", logstore.WAL)
	if err != nil {
		t.Fatal(err)
	}
	if err := dir.Close(); err != nil {
		t.Fatal(err)
	}
}

func TestConfigNamesWhatIsWrong(t *testing.T) {
	t.Parallel()
	good := DefaultConfig()
	good.NodeID, good.DataDir, good.RaftListen = "n1", "d", "127.0.0.1:1"
	good.Machine, good.AppendEntry, good.TimeOf, good.Noop = newFakeMachine(), appendFake, timeOfFake, fakeNoop
	if err := good.check(); err != nil {
		t.Fatal(err)
	}
	for field, change := range map[string]func(*Config){
		"node-id":               func(c *Config) { c.NodeID = "" },
		"data-dir":              func(c *Config) { c.DataDir = "" },
		"raft-listen":           func(c *Config) { c.RaftListen = "" },
		"max-in-flight-entries": func(c *Config) { c.MaxInFlightEntries = 5 },
		"max-queued-bytes":      func(c *Config) { c.MaxQueuedBytes = 1 },
		"max-queued-commands":   func(c *Config) { c.MaxQueuedCommands = 0 },
		"heartbeat-timeout":     func(c *Config) { c.HeartbeatTimeout = c.ElectionTimeout + 1 },
		"snapshot-interval":     func(c *Config) { c.SnapshotInterval = 0 },
	} {
		c := good
		change(&c)
		if err := c.check(); !errors.Is(err, tidemark.ErrInvalid) || !strings.Contains(err.Error(), field) {
			t.Errorf("%s: %v", field, err)
		}
	}
	for want, initial := range map[string]map[string]string{
		"does not name this node": {"n2": "x:1"},
		"advertises":              {"n1": "x:1"},
		"is not empty":            {"n1": "127.0.0.1:1", "n2": ""},
	} {
		c := good
		c.InitialCluster, c.RaftAdvertise = initial, "127.0.0.1:1"
		if err := c.checkInitial(membership.Initial(c.InitialCluster)); !errors.Is(err, tidemark.ErrInvalid) || !strings.Contains(err.Error(), want) {
			t.Errorf("%v: %v", initial, err)
		}
	}
}

// endingLog ends the goroutine that starts Raft, as a Config.Fatal may.
type endingLog struct{ raft.LogStore }

func (endingLog) LastIndex() (uint64, error) {
	runtime.GC() // frees what only a dead argument of Open points to
	runtime.Goexit()
	return 0, nil
}

// collectingListener collects garbage while a failed Open releases its port.
type collectingListener struct{ net.Listener }

func (l collectingListener) Close() error {
	runtime.GC()
	return l.Listener.Close()
}

// The next start needs the directory, the log and the port. The bubble reports goroutines that are left.
func TestOpenReleasesAllWhenItsGoroutineEnds(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := newCluster(t, logstore.WAL, 1, nil)
		c.fill("a", 3)
		c.stop("n1")
		node := c.nodes["n1"]
		cfg := c.config(node)
		cfg.Listener = collectingListener{c.listen(node.address)}
		cfg.wrapLog = func(l raft.LogStore) raft.LogStore { return endingLog{l} }
		var opening sync.WaitGroup
		opening.Go(func() {
			cfg := cfg
			cfg.Logger = testLogger(t) // nothing else keeps it alive
			_, err := Open(cfg)
			t.Errorf("Open has returned: %v", err)
		})
		opening.Wait()
		c.restart("n1")
		c.fill("b", 1)
		if commands := c.agree(); len(commands) != 4 {
			t.Errorf("the node holds %q", commands)
		}
	})
}
