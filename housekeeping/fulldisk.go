package housekeeping

import (
	"context"
	"errors"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
	"tidemark/internal/raftlog/diskguard"
)

// While the disk is nearly full, a command that would grow the store is refused. Its job or item then rests for
// jobs.Backoff, as after any failure. A job whose items differ sets the refused ones aside, so that the others can
// free space.

// guardedNode is a Node that proposes through a guard.
type guardedNode struct {
	Node
	guard *diskguard.Guard
}

func (n guardedNode) Propose(ctx context.Context, command []byte) (raftlog.Proposal, error) {
	return n.guard.Propose(ctx, command)
}

func (n guardedNode) NewPipeline() raftlog.Pipeline { return n.guard.NewPipeline() }

// guardDisk replaces the Node, so no job can forget to ask.
func (k *Keeper) guardDisk() {
	k.disk = &diskguard.Guard{Proposer: k.Node, Full: k.Full, Weigh: k.Weigh}
	if k.Full == nil || k.Weigh == nil {
		k.disk.Full = func() error { return nil }
	}
	k.Node = guardedNode{k.Node, k.disk}
}

// thawForTrim returns how far one command trims a timeline on the way to a first entry, and thaws what that needs. On a
// nearly full disk it thaws only for a trim that goes on to entries in the store. Any other one frees nothing there.
func (k *Keeper) thawForTrim(
	ctx context.Context, id tidemark.TimelineID, first tidemark.SeqID,
) (tidemark.SeqID, error) {
	full := k.disk.Full()
	if full == nil {
		return k.Archive.TrimStep(ctx, id, first, true)
	}
	_, _, err := k.Store.Get(id, first-1)
	step, err := k.Archive.TrimStep(ctx, id, first, !isArchived(err))
	if isArchived(err) {
		return 0, full
	}
	return step, err
}

func isArchived(err error) bool {
	_, archived := errors.AsType[*query.ArchivedError](err)
	return archived
}
