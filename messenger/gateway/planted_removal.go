package gateway

import "tidemark/internal/planted"

// The bug in this file is planted on purpose in test builds: see package planted.

// plantedRemovalUnheard hides the users of a removal from the gateway, so their open subscriptions go on. The check
// "participant-leak" finds it.
func plantedRemovalUnheard(users []string) []string {
	if planted.Is(planted.RemovalUnheard) {
		return []string{} // nil would stand for everybody
	}
	return users
}
