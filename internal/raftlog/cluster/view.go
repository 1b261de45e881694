package cluster

import "tidemark"

// View is what one node says about the leadership, for a client that confirms a read itself. The proof is in
// raftnode/internal/reads/unconfirmed.go. A view must not be changed.
type View struct {
	History tidemark.History
	Term    uint64
	// Leader is the id of the node that this process has heard as the leader of Term. It is empty if there is none.
	Leader string
	// Node names the node that says so, by its id and its data directory.
	Node string
	// Voters names the voters of the latest configuration in the same way. Only the view of a read has them.
	Voters []string
}

// Outsider wraps the reason why a node is not ready, if it may be no member. No redaction reaches such a node.
type Outsider struct{ Reason error }

func (o Outsider) Error() string { return o.Reason.Error() }
func (o Outsider) Unwrap() error { return o.Reason }
