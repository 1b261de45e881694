package server

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"tidemark"
	"tidemark/internal/raftlog"
	"tidemark/internal/raftlog/cluster"
	"tidemark/pebblestore"
	"tidemark/raftnode"
	"tidemark/rpc"
	"tidemark/rpc/service"
)

// A node without disk space takes part in nothing, but it keeps serving its client port. There it
// reports its status and the reason and, if its store could stay open, answers local reads.

// standAside serves the client port until the returned function is called. kept holds the parts of
// the node that are still open; it may be nil.
func (s *server) standAside(kept *floors) (end func(), err error) {
	node := asideNode{server: s, since: time.Now(), staleness: func() time.Duration { return raftnode.Never }}
	options := rpc.Options{
		Options: service.Options{
			NodeID: s.cfg.NodeID, Auth: s.guard.auth, OnCorrupt: s.fatal, Logger: s.logger.With("floor", "rpc"),
		},
		Disk: remembered(withDiskTimeout(s.disk.usage)), StoreFormat: pebblestore.FormatVersion, Warnings: s.warnings,
		Retries: s.retries,
	}
	if kept != nil {
		node.store = kept.store
		node.staleness = kept.node.Staleness
		options.Store = kept.store
	}
	options.Node = node
	listener, err := net.Listen("tcp", s.cfg.Listen)
	if err != nil {
		return nil, fmt.Errorf("--listen %s: %w", s.cfg.Listen, err)
	}
	api, err := rpc.New(options)
	if err != nil {
		return nil, errors.Join(err, listener.Close())
	}
	s.api.Store(api)
	served := make(chan error, 1)
	go func() {
		served <- api.Serve(s.forClients(listener))
	}()
	return func() {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		// Only reads are cut off. If the port is gone, opening it again reports the reason.
		if err := errors.Join(api.Shutdown(ctx), <-served); err != nil {
			s.logger.Debug("closing the client port", "error", err)
		}
	}, nil
}

// asideNode stands in for the Raft node behind the API. It knows no leader and has no members, and
// it rejects every call with the reason why this node does not serve.
type asideNode struct {
	server *server
	// store is nil while the store is closed.
	store *pebblestore.Store
	since time.Time
	// staleness is that of the stopped Raft node, which grows from the last time at which it had caught up. It
	// may have been behind when it stopped.
	staleness func() time.Duration
}

var _ service.Node = asideNode{}

func (n asideNode) Ready() error {
	if err := n.server.ready(); errors.Is(err, tidemark.ErrDiskFull) {
		return err
	}
	return tidemark.ErrDiskFull // there is space again, and the node is about to open
}
func (n asideNode) IsLeader() bool                            { return false }
func (n asideNode) Leader() (leader cluster.Leader, ok bool)  { return leader, false }
func (n asideNode) LeaderChanged() <-chan struct{}            { return nil }
func (n asideNode) Staleness() time.Duration                  { return n.staleness() }
func (n asideNode) ReadIndex(context.Context) (uint64, error) { return 0, n.Ready() }
func (n asideNode) WaitApplied(_ context.Context, index uint64) error {
	if n.store != nil && n.store.Applied().Index >= index {
		return nil
	}
	return n.Ready()
}

func (n asideNode) Status(context.Context) cluster.Status {
	status := cluster.Status{
		NodeID: n.server.cfg.NodeID, Version: n.server.cfg.Version, Role: "stopped", StartedAt: n.since,
		NotServing: n.Ready(), LogStore: n.server.cfg.LogStore,
	}
	if n.store != nil {
		applied := n.store.Applied()
		status.AppliedIndex, status.History = applied.Index, applied.History
		status.SnapshotIndex = n.store.DurableIndex()
	}
	return status
}

// Now returns the node's own clock, because no cluster time reaches it.
func (n asideNode) Now() time.Time                 { return time.Now() }
func (n asideNode) AgreedTime() (time.Time, error) { return time.Now(), n.Ready() }

// SetDrained has no member to tell.
func (n asideNode) SetDrained(bool) {}

// The API calls the following methods only on a leader.

func (n asideNode) Propose(context.Context, []byte) (p raftlog.Proposal, err error) {
	return p, n.Ready()
}
func (n asideNode) NewPipeline() raftlog.Pipeline                              { return nil }
func (n asideNode) AddMember(context.Context, string, string) error            { return n.Ready() }
func (n asideNode) RemoveMember(context.Context, string) error                 { return n.Ready() }
func (n asideNode) PromoteMember(context.Context, string) error                { return n.Ready() }
func (n asideNode) TransferLeadership(context.Context, string) (string, error) { return "", n.Ready() }
func (n asideNode) ResetClock(context.Context) (time.Duration, error)          { return 0, n.Ready() }
func (n asideNode) OpenIncrement(context.Context, tidemark.Position) (io.ReadCloser, error) {
	return nil, n.Ready()
}
func (n asideNode) TakeSnapshot(context.Context) (index, term uint64, err error) {
	return 0, 0, n.Ready()
}
