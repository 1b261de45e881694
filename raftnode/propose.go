package raftnode

import (
	"context"

	"tidemark/internal/raftlog"
	"tidemark/raftnode/internal/proposer"
)

// Propose replicates and applies a command, and returns its result. Pending lists the errors.
// If ctx ended before the call, nothing was proposed.
func (n *Node) Propose(ctx context.Context, command []byte) (raftlog.Proposal, error) {
	return n.proposer.Propose(ctx, command)
}

// ProposeAsync queues a command. The log has the commands in the order of the calls; see NewPipeline
// for callers that keep proposing while something fails. The caller must not modify the command
// until the proposal is Done.
func (n *Node) ProposeAsync(command []byte) *proposer.Pending {
	return n.proposer.ProposeAsync(command)
}

// NewPipeline implements raftlog.Proposer. A pipeline needs no closing.
func (n *Node) NewPipeline() raftlog.Pipeline { return n.proposer.NewPipeline() }
