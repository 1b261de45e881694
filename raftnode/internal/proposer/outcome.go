package proposer

import (
	"errors"
	"fmt"

	"github.com/hashicorp/raft"

	"tidemark"
)

// Result is what the state machine answers to Raft for one entry.
type Result struct {
	Results []any
	// Void means that the fence has voided the entry; see entry.go.
	Void bool
	// Halted means that the entry is committed, but that this node will not know its results: it stops, or a
	// snapshot has overtaken the entry.
	Halted bool
	// Later, if not nil, gets the result once the entry is applied. The other fields then mean nothing.
	Later <-chan Result
	// History is the history of the state after this entry or a later one.
	History tidemark.History
	// Began and Ended are the times of the state machine's batch.
	Began, Ended tidemark.Time
}

// Await returns the result of the applied entry, or a halted one if abandoned is closed first.
func (r Result) Await(abandoned <-chan struct{}) Result {
	if r.Later == nil {
		return r
	}
	select {
	case r = <-r.Later:
		return r
	case <-abandoned:
		return Result{Halted: true}
	}
}

// Executed reports whether the state machine has executed the entry as it was proposed.
func (r Result) Executed() bool { return !r.Void && !r.Halted }

// Outcome translates an error of hashicorp/raft into what it means for the entry. No other code
// decides that.
//
// An entry is certainly not applied only if Raft refused it before writing it to any log: this node
// did not lead, it was transferring leadership, or its main loop did not accept the entry in time.
// Every other outcome is unknown, even if the error sounds harmless. When a leader steps down or
// stops, its entry may be on another node's disk, and the next leader may commit it. The same holds
// if the local write failed, because the followers may have received the entry first.
func Outcome(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, raft.ErrNotLeader):
		return tidemark.ErrNotLeader
	case errors.Is(err, raft.ErrLeadershipTransferInProgress):
		return fmt.Errorf("%w: leadership is being handed over", tidemark.ErrNotLeader)
	case errors.Is(err, raft.ErrEnqueueTimeout):
		return fmt.Errorf("%w: %w", tidemark.ErrOverloaded, err)
	default:
		return fmt.Errorf("%w: %w", tidemark.ErrOutcomeUnknown, err)
	}
}

// errFenced is the outcome of an entry that Raft stamped with another term than that of the
// leadership that proposed it; see entry.go.
var errFenced = fmt.Errorf("%w: leadership changed while the entry was proposed", tidemark.ErrNotLeader)
