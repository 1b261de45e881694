package rpc

import (
	"context"

	"tidemark"
	"tidemark/internal/raftlog/cluster"
	"tidemark/rpc/service"
	"tidemark/rpc/tidemarkv1"
)

// Erase implements tidemarkv1.ClusterServiceServer.
func (s *Server) Erase(ctx context.Context, req *tidemarkv1.EraseRequest) (*tidemarkv1.EraseResponse, error) {
	if _, ok := req.GetStep().(*tidemarkv1.EraseRequest_Before); ok {
		parse := func(req *tidemarkv1.EraseRequest) (uint64, error) { return req.GetBefore(), nil }
		return read(ctx, s, req, parse, (*service.Service).Erase, toEraseResponse)
	}
	reply := func(index uint64) *tidemarkv1.EraseResponse { return &tidemarkv1.EraseResponse{Index: index} }
	return write(ctx, s, req, parseErasureMark, (*service.Service).MarkErasure, reply)
}

func parseErasureMark(req *tidemarkv1.EraseRequest) (begins bool, err error) {
	switch step := req.GetStep().(type) {
	case *tidemarkv1.EraseRequest_Begin:
		return true, refuseFalse("begin", step.Begin)
	case *tidemarkv1.EraseRequest_Advance:
		return false, refuseFalse("advance", step.Advance)
	}
	return false, tidemark.Invalid("step", "must be given: begin, advance or before")
}

func toEraseResponse(e cluster.Erasure) *tidemarkv1.EraseResponse {
	return &tidemarkv1.EraseResponse{Done: e.Done, DoneBytes: e.DoneBytes, TotalBytes: e.TotalBytes, Waits: e.Waits}
}
