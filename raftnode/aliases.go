package raftnode

import (
	"tidemark/internal/raftlog"
	"tidemark/internal/raftlog/cluster"
	"tidemark/raftnode/internal/election"
	"tidemark/raftnode/internal/proposer"
)

// Leader is what Node.Leader returns.
type Leader = cluster.Leader

// Status is what Node.Status returns.
type Status = cluster.Status

// Member is one of Status.Members.
type Member = cluster.Member

// Pipeline is what Node.NewPipeline returns. It is an interface: write Pipeline, not *Pipeline.
type Pipeline = raftlog.Pipeline

// Pending is a group of proposed commands whose outcome may not be known yet. Its method Done returns a channel that is
// closed once the outcome is known, and Wait returns the outcome. No command was applied if the error of Wait wraps
// tidemark.ErrNotLeader, ErrOverloaded, ErrStopping or ErrInvalid. If it wraps ErrOutcomeUnknown, as it does when the
// context ends first, the commands may be applied, now or later.
type Pending = proposer.Pending

// Campaign describes an election that this node starts early: Node starts it because Leader, the leader of Term, is
// gone. Leader is empty if none was known. Cause is "dead", "resigned", "silent" or "leaderless".
type Campaign = election.Campaign
