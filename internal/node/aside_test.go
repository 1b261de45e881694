package node

import (
	"context"
	"errors"
	"net"
	"testing"
	"time"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/rpc"
	"tidemark/rpc/service"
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
