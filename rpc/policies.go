package rpc

import (
	"context"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"

	"tidemark"
	"tidemark/fsm"
	"tidemark/rpc/service"
	"tidemark/rpc/tidemarkv1"
)

// SetPolicy implements tidemarkv1.TimelineServiceServer.
func (s *Server) SetPolicy(
	ctx context.Context, req *tidemarkv1.SetPolicyRequest,
) (*tidemarkv1.SetPolicyResponse, error) {
	if req.GetDryRun() {
		return read(ctx, s, req, parsePolicyChanges, (*service.Service).TryPolicies, toPolicyTrial)
	}
	return write(ctx, s, req, parseSetPolicy, (*service.Service).SetPolicy, toSetPolicyResponse)
}

func parseSetPolicy(req *tidemarkv1.SetPolicyRequest) (tidemark.Policy, error) {
	if len(req.GetTogetherWith()) > 0 {
		return tidemark.Policy{}, tidemark.Invalid("together_with", "needs dry_run; set each policy by its own call")
	}
	return parsePolicy("policy", req.GetPolicy())
}

func parsePolicyChanges(req *tidemarkv1.SetPolicyRequest) ([]tidemark.Policy, error) {
	changes := make([]tidemark.Policy, 1+len(req.GetTogetherWith()))
	var err error
	changes[0], err = parsePolicy("policy", req.GetPolicy())
	for i := 1; i < len(changes) && err == nil; i++ {
		changes[i], err = parsePolicy("together_with", req.GetTogetherWith()[i-1])
	}
	return changes, err
}

func parsePolicy(field string, given *tidemarkv1.Policy) (p tidemark.Policy, err error) {
	if given == nil {
		return p, tidemark.Invalid(field, "must be given")
	}
	for _, duration := range []struct {
		field string
		given *durationpb.Duration
		to    *time.Duration
	}{
		{"max_age", given.GetMaxAge(), &p.MaxAge},
		{"cursor_max_idle", given.GetCursorMaxIdle(), &p.CursorMaxIdle},
		{"compact_revisions_after", given.GetCompactRevisionsAfter(), &p.CompactRevisionsAfter},
		{"archive_after", given.GetArchiveAfter(), &p.ArchiveAfter},
	} {
		if *duration.to, err = parseDuration(field+"."+duration.field, duration.given); err != nil {
			return p, err
		}
	}
	p.Prefix = given.GetPrefix()
	p.Exact, p.Partial, p.FirstLimit = given.GetExact(), given.GetPartial(), given.GetFirstLimit()
	p.MaxMessages = given.GetMaxMessages()
	p.MaxBytes = given.GetMaxBytes()
	p.KeepAtLeast = given.GetKeepAtLeast()
	p.KeepHot = given.GetKeepHot()
	p.AckedByAll = given.GetAckedByAll()
	p.AckedBy = namesAs[tidemark.ReaderID](given.GetAckedBy())
	return p, nil
}

func toSetPolicyResponse(w service.Written[fsm.SetPolicyResult]) *tidemarkv1.SetPolicyResponse {
	return &tidemarkv1.SetPolicyResponse{Position: w.Position.Token()}
}

func toPolicyTrial(trial service.PolicyTrial) *tidemarkv1.SetPolicyResponse {
	reply := &tidemarkv1.SetPolicyResponse{
		TimelinesSeen: trial.TimelinesSeen, TimelinesTrimmed: trial.TimelinesTrimmed,
		MessagesTrimmed: trial.MessagesTrimmed,
		Truncated:       trial.Truncated, Position: trial.Position.Token(),
	}
	for _, loss := range trial.Losses {
		reply.Losses = append(reply.Losses,
			&tidemarkv1.TimelineLoss{Timeline: string(loss.Timeline), Messages: loss.Messages})
	}
	return reply
}

// ListPolicies implements tidemarkv1.TimelineServiceServer.
func (s *Server) ListPolicies(
	ctx context.Context, req *tidemarkv1.ListPoliciesRequest,
) (*tidemarkv1.ListPoliciesResponse, error) {
	return read(ctx, s, req, parseListPolicies, (*service.Service).ListPolicies, toListPoliciesResponse)
}

func parseListPolicies(req *tidemarkv1.ListPoliciesRequest) (service.Consistency, error) {
	return parseConsistency(req.GetConsistency())
}

func toListPoliciesResponse(list service.PolicyList) *tidemarkv1.ListPoliciesResponse {
	return &tidemarkv1.ListPoliciesResponse{
		Policies: convertAll(list.Policies, toPolicy), Position: list.Position.Token(), AppliedIndex: list.AppliedIndex,
	}
}

func toPolicy(p *tidemark.Policy) *tidemarkv1.Policy {
	return &tidemarkv1.Policy{
		Prefix: p.Prefix, MaxMessages: p.MaxMessages, MaxBytes: p.MaxBytes, AckedByAll: p.AckedByAll,
		KeepAtLeast: p.KeepAtLeast, KeepHot: p.KeepHot, AckedBy: namesAs[string](p.AckedBy),
		Exact: p.Exact, Partial: p.NeedsMatch() && !p.Exact, FirstLimit: p.FirstLimit,
		MaxAge: durationIfAny(p.MaxAge), CursorMaxIdle: durationIfAny(p.CursorMaxIdle),
		CompactRevisionsAfter: durationIfAny(p.CompactRevisionsAfter), ArchiveAfter: durationIfAny(p.ArchiveAfter),
	}
}
