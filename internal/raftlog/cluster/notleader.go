package cluster

import (
	"fmt"

	"tidemark"
)

// NotLeaderError names the node that leads. It is tidemark.ErrNotLeader.
type NotLeaderError struct{ Leader Leader }

func (e *NotLeaderError) Error() string {
	return fmt.Sprintf("%v; %s at %s is", tidemark.ErrNotLeader, e.Leader.ID, e.Leader.ClientAddress)
}

// Unwrap makes it tidemark.ErrNotLeader.
func (e *NotLeaderError) Unwrap() error { return tidemark.ErrNotLeader }
