package multiplex

import (
	"math/rand/v2"

	"tidemark/internal/planted"
)

// The bug in this file is planted on purpose in test builds: see package planted.

// plantedSessionsMixed gives one call in eight the number of the session before its own, so that it is judged by the
// rights of another user. The check "participant-leak" finds it.
func plantedSessionsMixed(number uint32) uint32 {
	if planted.Is(planted.SessionsMixed) && number > 0 && rand.N(8) == 0 {
		return number - 1
	}
	return number
}
