package service

import (
	"context"

	"tidemark"
	"tidemark/internal/overload/busiest"
)

// MaxBusiest bounds the timelines and callers that a caller may ask for, by each measure.
const MaxBusiest = 500

// CountLoad counts a call for Busiest, under the client of ctx. AppendStream counts its own appends.
func (s *Service) CountLoad(ctx context.Context, call busiest.Call) {
	switch c := clientOf(ctx); {
	case c.Principal != "":
		call.Caller = c.Principal
	case c.Network.IsValid():
		call.Caller = c.Network.String()
	default:
		call.Caller = "_anonymous"
	}
	s.load.Count(call)
}

// Busiest returns the load of this node in the last minute. It names timelines and principals whatever the grants on
// them, and so needs the verb audit.
func (s *Service) Busiest(ctx context.Context) (busiest.Report, error) {
	if err := s.guard.authorize(ctx, onCluster(tidemark.VerbAudit)); err != nil {
		return busiest.Report{}, err
	}
	return s.load.Report(), nil
}
