package rpc

import (
	"context"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark"
	"tidemark/housekeeping/archive"
	"tidemark/internal/query"
	"tidemark/rpc/service"
	"tidemark/rpc/tidemarkv1"
)

// archiveServer is the part of a Server that implements tidemarkv1.ArchiveServiceServer.
type archiveServer struct {
	tidemarkv1.UnimplementedArchiveServiceServer
	server *Server
}

// ofArchive makes a method of the service's ArchiveOperator fit read and write.
func ofArchive[C, T any](
	do func(*service.ArchiveOperator, context.Context, C) (T, error),
) func(*service.Service, context.Context, C) (T, error) {
	return func(s *service.Service, ctx context.Context, words C) (T, error) { return do(s.Archive, ctx, words) }
}

// GetArchiveStatus implements tidemarkv1.ArchiveServiceServer.
func (a archiveServer) GetArchiveStatus(
	ctx context.Context, req *tidemarkv1.GetArchiveStatusRequest,
) (*tidemarkv1.GetArchiveStatusResponse, error) {
	return read(ctx, a.server, req, parseNothing, ofArchive((*service.ArchiveOperator).Status), toArchiveStatus)
}

func toArchiveStatus(s service.ArchiveStatus) *tidemarkv1.GetArchiveStatusResponse {
	return &tidemarkv1.GetArchiveStatusResponse{
		Runs: s.State.Runs, Entries: s.State.Entries, StoredBytes: s.State.Stored, GarbageObjects: s.State.Garbage,
		Policies: uint32(s.Policies), ClusterTime: timestamppb.New(s.Now), Node: toArchiveNode(&s),
		ComparedAt: timeIfAny(s.State.Compared), Unclaimed: s.Unclaimed, MissingObjects: s.State.Missing,
		Owners: toArchiveOwners(&s.Status),
	}
}

func toArchiveOwners(s *archive.Status) (owners []*tidemarkv1.ArchiveOwner) {
	known := make(map[tidemark.History]*tidemarkv1.ArchiveOwner)
	for i, owner := range s.State.Owners {
		converted := &tidemarkv1.ArchiveOwner{
			Id: query.OwnerName(owner.History), Own: owner.History == s.Own, Foreign: owner.Foreign,
			AdoptedAt: timeIfAny(owner.Adopted),
		}
		if since := s.OldestGarbage[i]; since != 0 {
			converted.GarbageSince = timestamppb.New(since.Go())
			if converted.Own || owner.Adopted != 0 {
				converted.DeletionDueAt = timestamppb.New(since.Go().Add(s.Grace))
			}
		}
		owners, known[owner.History] = append(owners, converted), converted
	}
	for _, neighbor := range s.Neighbors {
		converted := known[neighbor.History]
		if converted == nil {
			converted = &tidemarkv1.ArchiveOwner{Id: query.OwnerName(neighbor.History), Foreign: true}
			owners = append(owners, converted)
		}
		if converted.Silent = neighbor.Silent; !neighbor.Written.IsZero() {
			converted.WrittenAt = timestamppb.New(neighbor.Written)
		}
	}
	return owners
}

func toArchiveNode(s *service.ArchiveStatus) *tidemarkv1.ArchiveNode {
	node := &tidemarkv1.ArchiveNode{
		NodeId: s.NodeID, Leader: s.Leader, Configured: s.Configured,
		Location: strings.ToValidUTF8(s.Location, "?"), Failure: strings.ToValidUTF8(s.Failure.Text, "?"),
		CacheBytes: uint64(s.CacheBytes), ArchivedRuns: s.Moved, ThawedRuns: s.Thawed, DamagedReads: s.Damages,
		Requests: s.Puts + s.Gets + s.Lists + s.Deletes, FailedRequests: s.Failed,
	}
	if s.Configured {
		node.Grace = durationpb.New(s.Grace)
	}
	if s.Leader {
		node.WaitingTimelines = uint64(s.Waiting)
	}
	if !s.Failure.Since.IsZero() {
		node.FailingSince = timestamppb.New(s.Failure.Since)
		node.LastFailedAt = timestamppb.New(s.Failure.Last)
	}
	return node
}

// VerifyArchive implements tidemarkv1.ArchiveServiceServer.
func (a archiveServer) VerifyArchive(
	ctx context.Context, req *tidemarkv1.VerifyArchiveRequest,
) (*tidemarkv1.VerifyArchiveResponse, error) {
	return read(ctx, a.server, req, parseRunWalk, ofArchive((*service.ArchiveOperator).Verify),
		func(step service.RunStep) *tidemarkv1.VerifyArchiveResponse {
			return &tidemarkv1.VerifyArchiveResponse{Step: toArchiveStep(&step)}
		})
}

// ThawArchive implements tidemarkv1.ArchiveServiceServer.
func (a archiveServer) ThawArchive(
	ctx context.Context, req *tidemarkv1.ThawArchiveRequest,
) (*tidemarkv1.ThawArchiveResponse, error) {
	return write(ctx, a.server, req, parseRunWalk, ofArchive((*service.ArchiveOperator).Thaw),
		func(step service.RunStep) *tidemarkv1.ThawArchiveResponse {
			return &tidemarkv1.ThawArchiveResponse{Step: toArchiveStep(&step)}
		})
}

func parseRunWalk[Q any, P interface {
	*Q
	GetPrefix() string
	GetPageToken() string
}](req *Q) (service.RunWalk, error) {
	return service.RunWalk{Prefix: P(req).GetPrefix(), PageToken: P(req).GetPageToken()}, nil
}

func toArchiveStep(step *service.RunStep) *tidemarkv1.ArchiveStep {
	return &tidemarkv1.ArchiveStep{
		Runs: step.Runs, Entries: step.Entries, StoredBytes: step.Stored,
		PassedRuns: step.Passed, TotalRuns: step.Total, NextPageToken: step.NextPageToken,
		Damaged: convertAll(step.Problems, toDamagedRun),
	}
}

func toDamagedRun(p *archive.Problem) *tidemarkv1.DamagedRun {
	object, problem := p.Run.Object.String(), p.Err.Error()
	// The error begins with what the other fields say.
	if _, cause, found := strings.Cut(problem, object+", and "); found {
		problem = cause
	}
	return &tidemarkv1.DamagedRun{
		Timeline: string(p.Run.Timeline), FirstSeqId: uint64(p.Run.First), LastSeqId: uint64(p.Run.Object.Last),
		Object: object, Problem: strings.ToValidUTF8(problem, "?"),
	}
}

// CollectArchive implements tidemarkv1.ArchiveServiceServer.
func (a archiveServer) CollectArchive(
	ctx context.Context, req *tidemarkv1.CollectArchiveRequest,
) (*tidemarkv1.CollectArchiveResponse, error) {
	return write(ctx, a.server, req, parseCollect, ofArchive((*service.ArchiveOperator).Collect), toCollected)
}

func parseCollect(req *tidemarkv1.CollectArchiveRequest) (r service.CollectRequest, err error) {
	r.ID = req.GetCollectionId()
	if req.GetGrace() != nil {
		r.Grace = new(time.Duration)
		*r.Grace, err = parseDuration("grace", req.GetGrace())
	}
	return r, err
}

func toCollected(c service.Collected) *tidemarkv1.CollectArchiveResponse {
	return &tidemarkv1.CollectArchiveResponse{
		Done: c.Done, ListedObjects: c.Listed, Orphans: c.Orphans, DeletedObjects: c.Deleted, GarbageObjects: c.Garbage,
		NodeId: c.NodeID,
	}
}

// ClaimArchive implements tidemarkv1.ArchiveServiceServer.
func (a archiveServer) ClaimArchive(
	ctx context.Context, req *tidemarkv1.ClaimArchiveRequest,
) (*tidemarkv1.ClaimArchiveResponse, error) {
	return write(ctx, a.server, req, parseNothing, ofArchive((*service.ArchiveOperator).Claim),
		func(name tidemark.History) *tidemarkv1.ClaimArchiveResponse {
			return &tidemarkv1.ClaimArchiveResponse{Owner: query.OwnerName(name)}
		})
}

// AdoptArchive implements tidemarkv1.ArchiveServiceServer.
func (a archiveServer) AdoptArchive(
	ctx context.Context, req *tidemarkv1.AdoptArchiveRequest,
) (*tidemarkv1.AdoptArchiveResponse, error) {
	return write(ctx, a.server, req,
		func(req *tidemarkv1.AdoptArchiveRequest) (string, error) { return req.GetOwner(), nil },
		ofArchive((*service.ArchiveOperator).Adopt),
		func(struct{}) *tidemarkv1.AdoptArchiveResponse { return &tidemarkv1.AdoptArchiveResponse{} })
}
