package raftnode

import (
	"tidemark/internal/raftlog"
	"tidemark/internal/raftlog/cluster"
)

// Leader is what Node.Leader returns.
type Leader = cluster.Leader

// Status is what Node.Status returns.
type Status = cluster.Status

// Member is one of Status.Members.
type Member = cluster.Member

// Pipeline is what Node.NewPipeline returns. It is an interface: write Pipeline, not *Pipeline.
type Pipeline = raftlog.Pipeline
