package query

import (
	"errors"
	"fmt"

	"tidemark"
)

// DeletionSight lists kept deletions. Each Sight of a pebblestore.Store is one. It is no part of Sight, since other
// stores implement that.
type DeletionSight interface {
	// KeptDeletions looks at up to limit removals, from the Next of an earlier page on, or from 0.
	KeptDeletions(timeline tidemark.TimelineID, from uint64, limit int) (DeletionPage, error)
}

// DeletionPage has some of a timeline's kept deletions. It may have none although more follow.
type DeletionPage struct {
	Deletions []tidemark.KeptDeletion
	// Next is 0 on the last page.
	Next    uint64
	Applied uint64
}

// KeptDeletions asks a sight that may be no DeletionSight.
func KeptDeletions(s Sight, timeline tidemark.TimelineID, from uint64, limit int) (DeletionPage, error) {
	if deletions, ok := s.(DeletionSight); ok {
		return deletions.KeptDeletions(timeline, from, limit)
	}
	return DeletionPage{}, fmt.Errorf("list the kept deletions of a %T: %w", s, errors.ErrUnsupported)
}
