package rpc

import (
	"context"

	"tidemark"
	"tidemark/rpc/service"
	"tidemark/rpc/tidemarkv1"
)

// Audit implements tidemarkv1.ClusterServiceServer.
func (s *Server) Audit(ctx context.Context, req *tidemarkv1.AuditRequest) (*tidemarkv1.AuditResponse, error) {
	switch step := req.GetStep().(type) {
	case *tidemarkv1.AuditRequest_Advance:
		return write(ctx, s, req, parseAdvance, (*service.Service).AdvanceAudit, toAuditResponse)
	case *tidemarkv1.AuditRequest_Part:
		return s.auditPart(ctx, req, step.Part)
	}
	return read(ctx, s, req, func(req *tidemarkv1.AuditRequest) (*tidemarkv1.AuditRequest, error) { return req, nil },
		auditStep, toAuditResponse)
}

func parseAdvance(req *tidemarkv1.AuditRequest) (service.AuditAdvance, error) {
	return service.AuditAdvance{ID: req.GetAuditId(), Beyond: req.GetAdvance()}, nil
}

func toAuditResponse(applied uint64) *tidemarkv1.AuditResponse {
	return &tidemarkv1.AuditResponse{AppliedIndex: applied}
}

// auditStep arms or ends an audit.
func auditStep(s *service.Service, ctx context.Context, req *tidemarkv1.AuditRequest) (applied uint64, err error) {
	switch step := req.GetStep().(type) {
	case *tidemarkv1.AuditRequest_Arm:
		return s.ArmAudit(ctx, req.GetAuditId(), step.Arm)
	case *tidemarkv1.AuditRequest_End:
		if err := refuseFalse("end", step.End); err != nil {
			return 0, err
		}
		return s.EndAudit(ctx, req.GetAuditId())
	}
	return 0, tidemark.Invalid("step", "must be given: arm, advance, part or end")
}

func (s *Server) auditPart(
	ctx context.Context, req *tidemarkv1.AuditRequest, asked *tidemarkv1.AuditPart,
) (*tidemarkv1.AuditResponse, error) {
	if err := refuseUnknownFields(req); err != nil {
		return nil, err
	}
	part, applied, err := s.service.AuditPart(ctx, req.GetAuditId(), asked.GetAfterKey(), int(asked.GetMaxRecords()))
	if err != nil {
		return nil, err
	}
	return &tidemarkv1.AuditResponse{
		Records: part.Records, Bytes: part.Bytes, Digest: part.Digest[:], More: part.More, AppliedIndex: applied,
		LastKey: part.Last, LastIs: part.LastDescription,
	}, nil
}
