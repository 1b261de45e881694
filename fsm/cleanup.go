package fsm

import (
	"tidemark"
	"tidemark/internal/query"
)

// MaxCleanUpReferences bounds CleanUp.References.
const MaxCleanUpReferences = rule9GoneReferences

// CleanUp does a bounded part of the work that deletions have left; see query.Remains. The leader proposes it.
// It needs LevelCleanUp. Its result is a CleanUpResult.
type CleanUp struct {
	// Number is that of a timeline. Without any other field, the command removes the next of its remains. With
	// the Number 0 it forgets the next kept ids that are due at the time of its entry, from LevelKeptIDs on.
	Number uint64
	// References are entries of inboxes, from the delivery lists of a dropped run. Each is marked if its message is
	// gone.
	References []query.Reference
	// Run is the last SeqID of a dropped run of the timeline, to which no more references are left to mark.
	Run tidemark.SeqID
	// Search gives up reading the dropped runs of all timelines, and begins a search of all inboxes instead.
	Search bool
}

// CleanUpResult is the outcome of a CleanUp. Err is nil, or wraps tidemark.ErrInvalid; then nothing changed.
type CleanUpResult struct{ Err error }

// cleanUp applies one CleanUp.
func (t *transition) cleanUp(c *CleanUp) (CleanUpResult, error) {
	switch n := len(c.References); {
	case n > MaxCleanUpReferences:
		return CleanUpResult{}, invalid("references", "has %d entries; limit is %d", n, MaxCleanUpReferences)
	case c.Search:
		t.batch.ForgetRuns()
		return CleanUpResult{}, t.unsettle()
	case n == 0 && c.Run == 0 && c.Number == 0:
		writes, err := t.batch.SweepIDs()
		t.delivered += writes
		return CleanUpResult{}, err
	case n == 0 && c.Run == 0:
		writes, err := t.batch.CleanUp(c.Number)
		t.delivered += writes
		return CleanUpResult{}, err
	}
	if c.Run != 0 {
		t.batch.ForgetRun(c.Number, c.Run)
	}
	t.delivered += len(c.References)
	return CleanUpResult{}, t.batch.MarkGone(c.References)
}
