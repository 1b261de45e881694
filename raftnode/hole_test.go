package raftnode

import (
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/hashicorp/raft"

	"tidemark/internal/testbed/bubble"
	"tidemark/raftnode/internal/proposer"
	"tidemark/raftnode/logstore"
)

// gatedReads is a log whose reads from an index on can be delayed.
type gatedReads struct {
	raft.LogStore
	gate *gate
	from uint64
	// read is the index that was read last.
	read *atomic.Uint64
}

func (l gatedReads) GetLog(index uint64, to *raft.Log) error {
	if index >= l.from {
		l.gate.pass()
	}
	l.read.Store(index)
	return l.LogStore.GetLog(index, to)
}

// Raft drops some committed entries while it stops, and passes on later ones. The state must not get
// a hole: it survives, and the node would go on after it.
func TestShutdownLeavesNoHole(t *testing.T) { bubble.Run(t, testShutdownLeavesNoHole) }

func testShutdownLeavesNoHole(t *testing.T) {
	writes, reads, read := &gate{}, &gate{}, &atomic.Uint64{}
	c := newCluster(t, logstore.WAL, 1, func(cfg *Config) {
		cfg.wrapLog = func(l raft.LogStore) raft.LogStore {
			return gatedReads{pausedLog{l, writes}, reads, 100, read}
		}
	})
	for i := range 300 { // Raft passes on 32 at a time
		c.propose(strconv.Itoa(i))
	}
	node := c.leader()
	want := node.machine.commands()
	c.stop("n1")
	for range 16 {
		node.machine.crash()
		writes.close()
		c.restart("n1")
		eventually(t, "it leads", func() bool { return writes.waiting() > 0 })
		applying := &gate{}
		applying.close()
		node.machine.beforeApply = applying.pass
		// The first entries are being applied, and Raft reads later ones, when it is stopped.
		reads.close()
		writes.open()
		eventually(t, "it applies and reads", func() bool {
			return applying.waiting() > 0 && reads.waiting() > 0
		})
		stopped := make(chan error, 1)
		go func() { stopped <- node.Shutdown(testContext(t)) }()
		eventually(t, "Raft stops", func() bool { return node.raft.State() == raft.Shutdown })
		reads.open()
		// The leader has the last two in memory: a no-op and the first of its term.
		eventually(t, "Raft reads the rest", func() bool { return read.Load()+2 >= node.raft.LastIndex() })
		applying.open()
		if err := <-stopped; err != nil {
			t.Fatal(err)
		}
		node.machine.beforeApply = nil
		if got := node.machine.commands(); !slices.Equal(got, want[:len(got)]) {
			t.Fatalf("%d of %d commands were applied, and they are not the first ones", len(got), len(want))
		}
	}
	node.Node = nil
}

func TestHaltedAdapterAppliesNothing(t *testing.T) {
	t.Parallel()
	m := newFakeMachine()
	f := testAdapter(m)
	f.ApplyBatch([]*raft.Log{commandLog(1, 1, 1, "a")})
	f.halt()
	answer := f.ApplyBatch([]*raft.Log{commandLog(2, 1, 1, "b")})[0].(proposer.Result)
	if !answer.Halted || answer.Executed() || m.Applied().Index != 1 {
		t.Errorf("answered %+v, applied %d", answer, m.Applied().Index)
	}
}

// Raft keeps no-ops to itself. A command that it does not pass on ends the process.
func TestSkippedEntryEndsTheProcess(t *testing.T) {
	t.Parallel()
	log := raft.NewInmemStore()
	entries := []*raft.Log{
		commandLog(1, 1, 1, "a"),
		{Index: 2, Term: 2, Type: raft.LogNoop},
		commandLog(3, 2, 2, "b"),
		commandLog(4, 2, 2, "c"),
	}
	if err := log.StoreLogs(entries); err != nil {
		t.Fatal(err)
	}
	for name, test := range map[string]struct {
		passedOn []*raft.Log
		wants    string
	}{
		"all but a no-op": {[]*raft.Log{entries[0], entries[2], entries[3]}, ""},
		"not a command":   {[]*raft.Log{entries[0], entries[3]}, "raft did not pass on log entry 3"},
		"not the first":   {entries[2:], "raft did not pass on log entry 1"},
		"after a missing one": {
			[]*raft.Log{entries[0], entries[2], entries[3], commandLog(6, 2, 2, "d")},
			"log entry 5, and it cannot be read",
		},
	} {
		t.Run(name, func(t *testing.T) {
			m := newFakeMachine()
			f := testAdapter(m)
			f.skipped = func(first, last uint64) error { return onlyRaftsOwn(log, first, last) }
			defer func() {
				end, _ := recover().(fatalPanic)
				switch {
				case test.wants == "" && (end.err != nil || m.Applied().Index != 4):
					t.Errorf("ended with %v, applied %d", end.err, m.Applied().Index)
				case test.wants != "" && (end.err == nil || m.Applied().Index != 0 ||
					!strings.Contains(end.err.Error(), test.wants)):
					t.Errorf("ended with %v, applied %d", end.err, m.Applied().Index)
				}
			}()
			f.ApplyBatch(test.passedOn)
		})
	}
}
