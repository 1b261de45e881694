package multiplex

import (
	"time"

	"tidemark/internal/api/multiplex/multiplexpb"
	"tidemark/internal/planted"
)

// The bugs in this file are planted on purpose in test builds: see package planted. With each, a client hands out an
// answer of a deposed leader.

// plantedAnswer is the last view of a witness, and when its question left.
type plantedAnswer struct {
	view  *multiplexpb.View
	asked time.Time
}

func (q *questions) plantedKeep(view *multiplexpb.View, asked time.Time) {
	if planted.Is(planted.EarlierQuestion) {
		q.plantedLast = plantedAnswer{view, asked}
	}
}

// plantedEarlier returns nil. With the bug EarlierQuestion, a view also counts for the reads that begin up to three
// seconds after its question left. The check "stale-read" finds it.
func (q *questions) plantedEarlier() *multiplexpb.View {
	if planted.Is(planted.EarlierQuestion) && time.Since(q.plantedLast.asked) < 3*time.Second {
		return q.plantedLast.view
	}
	return nil
}

// plantedCountsTwice lets a node count for each of its addresses.
func plantedCountsTwice() bool { return planted.Is(planted.WitnessTwice) }

// plantedBareTerm lets a node count that has not heard the leader.
func plantedBareTerm() bool { return planted.Is(planted.BareTerm) }

// plantedErrorUnconfirmed hands out an error without a majority.
func plantedErrorUnconfirmed(err error) bool {
	return planted.Is(planted.ErrorUnconfirmed) && err != nil
}
