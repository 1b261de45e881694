package node

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"testing"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
	"tidemark/pebblestore"
	"tidemark/raftnode"
	"tidemark/rpc"
	"tidemark/rpc/service"
	"tidemark/testbed/must"
)

// A node may be behind when it steps aside, and the time since then says nothing about its data. This one has no
// cluster, so it has never caught up.
func TestStalenessWithoutRoom(t *testing.T) {
	t.Parallel()
	cfg := DefaultConfig()
	cfg.Raft.NodeID = "n1"
	cfg.Raft.DataDir = t.TempDir()
	cfg.Raft.RaftListen = "127.0.0.1:0"
	cfg.Volume = fakeVolume{free: func() (uint64, error) { return cfg.DiskReserve / 2, nil }}
	cfg.Fatal = func(err error) { panic(err) }
	cfg.Listen = func() (net.Listener, error) { return net.Listen("tcp", "127.0.0.1:0") }
	aside := make(chan API, 1)
	cfg.NewAPI = func(p *Parts, o rpc.Options) (API, error) {
		api, err := rpc.New(o)
		if p == nil && err == nil {
			aside <- api
		}
		return api, err
	}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	ended := make(chan error, 1)
	go func() { ended <- New(cfg).Run(ctx) }()
	select {
	case err := <-ended:
		t.Fatalf("the node ended: %v", err)
	case api := <-aside:
		_, err := api.Service().Read(ctx, &service.ReadRequest{
			Range:       query.Range{Timeline: "conv/1"},
			Consistency: service.Consistency{Kind: service.Local, MaxStaleness: time.Hour, Bounded: true},
		})
		if !errors.Is(err, tidemark.ErrStale) {
			t.Errorf("a read of data that is at most an hour old: %v", err)
		}
	}
	stop()
	if err := <-ended; err != nil {
		t.Error(err)
	}
}

func TestADiskIsNearlyFullWithoutRoomForACompaction(t *testing.T) {
	t.Parallel()
	for room, want := range map[uint64]bool{0: false, 3 << 30: true} {
		cfg := DefaultConfig()
		cfg.Volume = fakeVolume{free: func() (uint64, error) { return 2 << 30, nil }}
		cfg.CompactionRoom = room
		if err := New(cfg).disk.short(false); (err != nil) != want {
			t.Errorf("with a room of %d bytes: %v", room, err)
		}
	}
}

// A node stops serving before the space of a deletion has come back. It reclaims that space, and returns by itself.
func TestANodeReclaimsWhileItDoesNotServe(t *testing.T) {
	t.Parallel()
	const messages, messageBytes = 16, 128 << 10
	cfg := DefaultConfig()
	cfg.Raft.NodeID, cfg.Raft.DataDir = "n1", t.TempDir()
	cfg.DiskReserve, cfg.Store.MemtableBytes = 4<<20, 1<<20
	cfg.Fatal = func(err error) { panic(err) }
	cfg.Listen = func() (net.Listener, error) { return net.Listen("tcp", "127.0.0.1:0") }
	cfg.NewAPI = func(_ *Parts, o rpc.Options) (API, error) { return rpc.New(o) }
	kept := &Parts{Directory: must.Get(raftnode.Claim(cfg.Raft.DataDir, "n1", cfg.Raft.LogStore))}
	cfg.Volume = fakeVolume{free: func() (uint64, error) { return 7<<20 - uint64(kept.Store.Metrics().TableBytes), nil }}
	n := New(cfg)
	kept.Store = must.Get(pebblestore.Open(n.cfg.StoreDir, n.storeOptions())) // it compacts nothing by itself
	n.kept = kept

	machine := fsm.New(kept.Store, fsm.Options{Fatal: cfg.Fatal})
	apply := func(command []byte) {
		machine.ApplyBatch([]raftlog.Entry{{
			Index: machine.Applied().Index + 1, Term: 1,
			Kind: raftlog.EntryCommands, Data: fsm.AppendEntry(nil, time.Now(), [][]byte{command}),
		}})
	}
	for i := range messages {
		draft := tidemark.Draft{Timeline: "bulk", ID: tidemark.MessageID(fmt.Sprint(i)), ClientTime: tidemark.NoTime}
		draft.Payload = make([]byte, messageBytes)
		rand.Read(draft.Payload)
		apply((&fsm.Append{Draft: draft}).Encode())
	}
	if err := machine.Sync(); err != nil {
		t.Fatal(err)
	}
	apply((&fsm.DeleteTimeline{Timeline: "bulk"}).Encode())
	if !n.disk.lacks(n.disk.resume()) {
		t.Fatal("the node has room already; the test shows nothing")
	}

	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	if returns, err := n.asideUntil(ctx, n.disk.resume()); !returns || err != nil {
		t.Errorf("the node returns: %v; error: %v", returns, err)
	}
}
