package rpc

import (
	"context"
	"fmt"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/rpc/service"
	"tidemark/rpc/tidemarkv1"
)

// Verify implements tidemarkv1.TimelineServiceServer.
func (s *Server) Verify(ctx context.Context, req *tidemarkv1.VerifyRequest) (*tidemarkv1.VerifyResponse, error) {
	return read(ctx, s, req, parseVerify, (*service.Service).Verify, toVerifyResponse)
}

func parseVerify(req *tidemarkv1.VerifyRequest) (r *service.VerifyRequest, err error) {
	r = &service.VerifyRequest{Timeline: tidemark.TimelineID(req.GetTimeline())}
	if r.Points, err = parsePoints("points", req.GetPoints(), tidemark.MaxVerifyPoints); err != nil {
		return r, err
	}
	r.Consistency, err = parseConsistency(req.GetConsistency())
	return r, err
}

func parsePoints(field string, given []*tidemarkv1.VerifyPoint, limit int) (points []query.Point, err error) {
	if len(given) == 0 {
		return nil, nil
	}
	if err := service.AtMost(field, len(given), limit, "items"); err != nil {
		return nil, err
	}
	points = make([]query.Point, len(given))
	for i, point := range given {
		digest := point.GetDigest()
		if n := len(digest); n != len(points[i].Digest) {
			return nil, tidemark.Invalid(fmt.Sprintf("%s[%d].digest", field, i), "has %d bytes; it must have %d", n,
				len(points[i].Digest))
		}
		points[i] = query.Point{SeqID: tidemark.SeqID(point.GetSeqId()), Digest: tidemark.Digest(digest)}
	}
	return points, nil
}

func toVerifyResponse(v service.Verified) *tidemarkv1.VerifyResponse {
	return &tidemarkv1.VerifyResponse{
		Equal: v.DiffersAt == 0, EqualToSeqId: uint64(v.EqualTo), DiffersAtSeqId: uint64(v.DiffersAt),
		Timeline: toTimeline(&v.Head), Position: v.Position.Token(), AppliedIndex: v.AppliedIndex,
		Digest: digestIfAny(&v.Digest),
	}
}
