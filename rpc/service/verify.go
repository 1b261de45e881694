package service

import (
	"context"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/rpc/service/internal/check"
)

// VerifyRequest asks whether a timeline has the digests that somebody knows.
type VerifyRequest struct {
	Timeline    tidemark.TimelineID
	Points      []query.Point
	Consistency Consistency
}

// Verified is the answer to a VerifyRequest.
type Verified struct {
	query.Comparison
	Head tidemark.Head
	Shown
}

// Verify compares digests. A digest covers all messages up to its own: if two are equal,
// everything before is, and the first that differs bounds where the difference is.
func (s *Service) Verify(ctx context.Context, r *VerifyRequest) (v Verified, err error) {
	if err := r.Timeline.Validate("timeline"); err != nil {
		return v, err
	}
	if n := len(r.Points); n == 0 || n > tidemark.MaxVerifyPoints {
		return v, tidemark.Invalid("points", "has %d items; limit is 1 to %d items", n, tidemark.MaxVerifyPoints)
	}
	if err := check.Points("points", r.Points); err != nil {
		return v, err
	}
	p, age, err := s.guard.awaitAllowed(ctx, &r.Consistency, reads(r.Timeline))
	if err != nil {
		return v, err
	}
	var applied uint64
	sight := s.guard.sight(ctx, p, tidemark.VerbRead)
	if v.Comparison, v.Head, applied, err = sight.Compare(r.Timeline, r.Points); err != nil {
		return v, s.guard.refusal(ctx, err)
	}
	v.Shown = s.gate.shown(&r.Consistency, applied, age)
	return v, nil
}
