package service

import (
	"fmt"

	"tidemark"
	"tidemark/internal/raftlog/cluster"
	"tidemark/rpc/service/internal/check"
)

// NotLeaderError names the node that leads. It is tidemark.ErrNotLeader.
type NotLeaderError = cluster.NotLeaderError

// IsFinal reports whether the same call would fail again with this error. An item of a stream
// or batch with such an error is answered, and the items after it go on.
func IsFinal(err error) bool { return check.IsFinal(err) }

// afterAck is the error of a call whose acknowledgement was applied before the call failed: it
// must not say that nothing was changed. Repeating the call is harmless.
func afterAck(err error) error {
	return fmt.Errorf("%w: the acknowledgement was applied, and reading failed: %w", tidemark.ErrOutcomeUnknown, err)
}

// Within puts the name of an outer field before that of an InvalidError.
func Within(field string, err error) error { return check.Within(field, err) }
