package webhook

import (
	"tidemark"
	"tidemark/internal/planted"
	"tidemark/messenger/hooks/internal/delivery"
)

// The bug in this file is planted on purpose in test builds: see package planted.

// plantedPositionEarly moves the position past a batch before the endpoint has answered. If the request fails, or the
// server is killed after its next report, those events never arrive.
func plantedPositionEarly(s *delivery.Stream, after tidemark.ChangePosition) {
	if planted.Is(planted.HooksPositionEarly) {
		s.Advance(after)
	}
}
