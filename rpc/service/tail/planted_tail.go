package tail

import "tidemark/internal/planted"

// The bug in this file is planted on purpose in test builds: see package planted.

// plantedTailSkip leaves a message out when a tail continues after another one. The check
// "tail-continuity" finds it.
func plantedTailSkip(s *subscription) {
	if planted.Is(planted.TailSkip) && s.position > 0 {
		s.position, s.begun = s.position+1, true
	}
}
