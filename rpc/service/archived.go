package service

import (
	"context"

	"tidemark/internal/archive"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
)

// wholeHistory reads the store together with the archive, if there is one.
type wholeHistory struct {
	store   Store
	archive *archive.Archive
}

// reads returns the reads of everything. They wait for the archive as long as ctx allows.
func (h wholeHistory) reads(ctx context.Context) query.Reads {
	if h.archive == nil {
		return h.store
	}
	return h.archive.Reads(ctx, nil)
}

// sight is reads for a viewer, who may be nil.
func (h wholeHistory) sight(ctx context.Context, viewer *query.Viewer) query.Sight {
	switch {
	case viewer == nil:
		return h.reads(ctx)
	case h.archive == nil:
		return h.store.SeenBy(*viewer)
	}
	return h.archive.Reads(ctx, viewer)
}

// thawingNode is a Node whose Propose thaws the runs that a command needs. Its pipelines do not.
type thawingNode struct {
	Node
	archive *archive.Archive
}

// Propose implements raftlog.Proposer.
func (n thawingNode) Propose(ctx context.Context, command []byte) (raftlog.Proposal, error) {
	return n.archive.Propose(ctx, n.Node, command)
}
