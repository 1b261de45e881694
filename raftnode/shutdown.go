package raftnode

import (
	"context"
	"errors"
	"fmt"
	"time"

	"tidemark"
	"tidemark/raftnode/internal/membership"
)

// shutdownLimit bounds Shutdown if its context does not.
const shutdownLimit = 15 * time.Second

// transferRoundTrips is what a transfer of leadership takes: a survey, the entries in flight, a look at the successor's
// log, the request to it, its votes on new connections, and its first heartbeat.
const transferRoundTrips = 10

// Shutdown stops the node. It transfers leadership if the node leads, refuses queued proposals,
// waits a moment for those in flight, stops Raft, and closes everything that the node opened, but
// not the state machine. When it returns, every proposal is resolved. It is idempotent. If ctx ends
// before Raft has stopped, Shutdown returns an error and the files stay open; the process should
// then exit.
func (n *Node) Shutdown(ctx context.Context) error {
	n.stopOnce.Do(func() { n.stopErr = n.shutdown(ctx) })
	return n.stopErr
}

func (n *Node) shutdown(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, shutdownLimit)
	defer cancel()
	n.stopping.Store(true)
	n.leader.kick()
	if n.IsLeader() && len(membership.Voters(n.members.configuration())) > 1 {
		handOver, cancel := n.clients.Within(ctx, 2*n.cfg.ElectionTimeout, transferRoundTrips)
		if next, err := n.leadership.transfer(handOver, ""); err != nil {
			n.logger.Warn("cannot transfer leadership before stopping; the other members will elect a leader",
				"error", err)
		} else {
			n.logger.Info("transferred leadership before stopping", "leader", next)
		}
		cancel()
	}
	n.proposer.Stop()
	n.proposer.Drained(after(ctx, n.cfg.ElectionTimeout))
	n.cancel(tidemark.ErrStopping)
	n.stopMetrics()
	stopped := make(chan error, 1)
	go func() {
		shutdown := n.raft.Shutdown()
		// Raft reads a received snapshot to its end, and sends an outgoing one to its end, unless
		// the connection breaks.
		err := n.closePeers()
		err = errors.Join(shutdown.Error(), err)
		<-n.fsm.ended
		stopped <- err
	}()
	var err error
	select {
	case err = <-stopped:
	case <-ctx.Done():
		close(n.raftDone)
		n.proposer.GiveUp()
		return fmt.Errorf("raft does not stop: %w", context.Cause(ctx))
	}
	close(n.raftDone)
	n.proposer.Abandon()
	n.tasks.Wait()
	err = errors.Join(err, n.closeStores())
	n.logger.Info("node stopped")
	return err
}

// after returns a channel that is closed after d or when ctx ends.
func after(ctx context.Context, d time.Duration) <-chan struct{} {
	ctx, cancel := context.WithTimeout(ctx, d)
	context.AfterFunc(ctx, cancel)
	return ctx.Done()
}

// closePeers closes all connections to other nodes.
func (n *Node) closePeers() error {
	if n.server != nil {
		n.server.Stop()
	}
	err := n.clients.Close()
	return errors.Join(err, n.transport.Close(), n.mux.Close())
}

// closeStores closes the log and releases the directory.
func (n *Node) closeStores() error {
	var errs []error
	if n.snapshots != nil {
		errs = append(errs, n.snapshots.close())
	}
	if n.logs != nil {
		errs = append(errs, n.logs.Close())
	}
	if n.ownsDir {
		errs = append(errs, n.dir.Close())
	}
	return errors.Join(errs...)
}
