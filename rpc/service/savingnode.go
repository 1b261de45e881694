package service

import (
	"context"

	"tidemark/internal/raftlog"
	"tidemark/internal/raftlog/diskguard"
)

// savingNode is a Node that refuses, while its disk is nearly full, commands that add to what is stored.
type savingNode struct {
	Node
	guard *diskguard.Guard
}

func newSavingNode(o *Options) savingNode {
	return savingNode{o.Node, &diskguard.Guard{Proposer: o.Node, Full: o.Full, Weigh: o.Weigh, AllowsTrades: true}}
}

// Propose implements raftlog.Proposer.
func (n savingNode) Propose(ctx context.Context, command []byte) (raftlog.Proposal, error) {
	return n.guard.Propose(ctx, command)
}

// NewPipeline implements raftlog.Proposer.
func (n savingNode) NewPipeline() raftlog.Pipeline { return n.guard.NewPipeline() }
