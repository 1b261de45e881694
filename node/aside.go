package node

import (
	"context"
	"errors"
	"io"
	"time"

	"tidemark"
	"tidemark/internal/raftlog"
	"tidemark/internal/raftlog/cluster"
	"tidemark/pebblestore"
	"tidemark/raftnode"
	"tidemark/rpc/service"
)

// A node without disk space takes part in nothing, but it keeps serving its client port. There it
// reports its status and the reason and, if its store could stay open, answers local reads.

// standAside serves the client port until the returned function is called. kept holds the parts of
// the node that are still open; it may be nil.
func (n *Node) standAside(kept *Parts) (end func(), err error) {
	node := asideNode{owner: n, since: time.Now(), staleness: func() time.Duration { return raftnode.Never }}
	options := n.commonOptions()
	if kept != nil {
		node.store = kept.Store
		node.staleness = kept.Raft.Staleness
		options.Store = kept.Store
	}
	options.Node = node
	listener, err := n.cfg.Listen()
	if err != nil {
		return nil, err
	}
	api, err := n.cfg.NewAPI(nil, options)
	if err != nil {
		return nil, errors.Join(err, listener.Close())
	}
	served := make(chan error, 1)
	go func() {
		served <- api.Serve(listener)
	}()
	return func() {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		// Only reads are cut off. If the port is gone, opening it again reports the reason.
		if err := errors.Join(api.Shutdown(ctx), <-served); err != nil {
			n.logger.Debug("closing the client port", "error", err)
		}
	}, nil
}

// asideNode stands in for the Raft node behind the API. It knows no leader and has no members, and
// it rejects every call with the reason why this node does not serve.
type asideNode struct {
	owner *Node
	// store is nil while the store is closed.
	store *pebblestore.Store
	since time.Time
	// staleness is that of the stopped Raft node, which grows from the last time at which it had caught up. It
	// may have been behind when it stopped.
	staleness func() time.Duration
}

var _ service.Node = asideNode{}

func (n asideNode) Ready() error {
	if err := n.owner.Ready(); errors.Is(err, tidemark.ErrDiskFull) {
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
	cfg := &n.owner.cfg.Raft
	status := cluster.Status{
		NodeID: cfg.NodeID, Version: cfg.Version, Role: "stopped", StartedAt: n.since,
		NotServing: n.Ready(), LogStore: string(cfg.LogStore),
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
