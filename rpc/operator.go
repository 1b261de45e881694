package rpc

import (
	"context"
	"strings"
	"sync"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark"
	"tidemark/housekeeping/jobs"
	"tidemark/internal/raftlog/cluster"
	"tidemark/rpc/service"
	"tidemark/rpc/tidemarkv1"
)

// Status implements tidemarkv1.ClusterServiceServer. It answers even when the node cannot serve, and
// says why.
func (s *Server) Status(ctx context.Context, req *tidemarkv1.StatusRequest) (*tidemarkv1.StatusResponse, error) {
	if err := refuseUnknownFields(req); err != nil {
		return nil, err
	}
	if req.GetBusiest() != 0 || req.GetBusiestOfNode() {
		return s.statusWithBusiest(ctx, req)
	}
	reply, _ := s.status(ctx)
	return reply, nil
}

func (s *Server) status(ctx context.Context) (*tidemarkv1.StatusResponse, []cluster.Member) {
	var leaderJobs []jobs.Status
	var unknown error
	var asking sync.WaitGroup
	if s.options.Jobs != nil {
		asking.Go(func() { leaderJobs, unknown = s.options.Jobs(ctx) })
	}
	status, saving := s.service.Status(ctx)
	asking.Wait()
	reply := toStatusResponse(&status)
	reply.Jobs = convertAll(leaderJobs, toJob)
	if unknown != nil {
		reply.JobsUnknownReason = unknown.Error()
	}
	s.addLookout(ctx, reply)
	reply.StoreFormatVersion = s.options.StoreFormat
	if s.options.Warnings != nil {
		reply.Warnings = append(reply.Warnings, s.options.Warnings()...)
	}
	if saving != nil {
		reply.SparingReason = saving.Error()
	}
	if s.options.Disk != nil {
		var err error
		if reply.DiskUsedBytes, reply.DiskFreeBytes, err = s.options.Disk(); err != nil {
			if omitted, due := s.failures.Due("disk"); due {
				s.options.Logger.Warn("cannot tell how much of the disk is used", "error", err, "omitted", omitted)
			}
		}
	}
	return reply, status.Members
}

func toStatusResponse(status *cluster.Status) *tidemarkv1.StatusResponse {
	reply := &tidemarkv1.StatusResponse{
		NodeId:              status.NodeID,
		Version:             status.Version,
		Role:                status.Role,
		LeaderId:            status.Leader.ID,
		LeaderClientAddress: status.Leader.ClientAddress,
		Term:                status.Term,
		CommitIndex:         status.CommitIndex,
		AppliedIndex:        status.AppliedIndex,
		FirstLogIndex:       status.FirstLogIndex,
		LastLogIndex:        status.LastLogIndex,
		SnapshotIndex:       status.SnapshotIndex,
		Members:             convertAll(status.Members, toMember),
		StartedAt:           timestamppb.New(status.StartedAt),
		LogStore:            status.LogStore,
		ClusterId:           status.History.Cluster.String(),
		Epoch:               status.History.Epoch,
		ClusterTime:         timestamppb.New(status.ClusterTime),
		Standby:             status.Standby,
		UpgradeHeldReason:   status.UpgradeHeld,
		Warnings:            status.Warnings,
	}
	if status.ClockDoubt != nil {
		reply.RetentionHeldReason = status.ClockDoubt.Error()
	}
	if parent := status.Parent; parent != (tidemark.Position{}) {
		reply.Parent = &tidemarkv1.LogPlace{
			ClusterId: parent.History.Cluster.String(), Epoch: parent.History.Epoch, Index: parent.Index,
		}
	}
	if status.NotServing != nil {
		reply.NotServingReason = status.NotServing.Error()
	}
	return reply
}

func toMember(m *cluster.Member) *tidemarkv1.Member {
	converted := &tidemarkv1.Member{
		NodeId: m.ID, RaftAddress: m.RaftAddress, ClientAddress: m.ClientAddress,
		Role: tidemarkv1.MemberRole_MEMBER_ROLE_NON_VOTER, Leader: m.Leader, Reachable: m.Reachable,
		AppliedIndex: m.AppliedIndex, Version: m.Version, Lag: m.Lag, Drained: m.Drained,
		Stalled: m.Stalled, UnreachableReason: strings.ToValidUTF8(m.Unreachable, "?"),
		BehindReason: strings.ToValidUTF8(m.Behind, "?"), Transfer: toTransfer(m.Transfer),
		LastHeardAt: toMoment(m.LastHeard), StandbyLag: durationIfAny(m.StandbyLag),
	}
	if m.Voter {
		converted.Role = tidemarkv1.MemberRole_MEMBER_ROLE_VOTER
	}
	if m.Standby {
		// SDKs use each client address that they find here.
		converted.ClientAddress = ""
		converted.Standby = true
		converted.StandbyAddress = m.ClientAddress
	}
	if m.ClockKnown {
		converted.ClockOffset = durationpb.New(m.ClockOffset)
		converted.ClockError = durationpb.New(m.ClockError)
	}
	return converted
}

func toTransfer(t cluster.Transfer) *tidemarkv1.SnapshotTransfer {
	if t == (cluster.Transfer{}) {
		return nil
	}
	converted := &tidemarkv1.SnapshotTransfer{DoneBytes: t.DoneBytes, TotalBytes: t.TotalBytes}
	if t.Started.IsZero() {
		return converted
	}
	converted.StartedAt = timestamppb.New(t.Started)
	if took := time.Since(t.Started); took >= time.Second {
		converted.BytesPerSecond = uint64(float64(t.DoneBytes) / took.Seconds())
	}
	return converted
}

func toJob(job *jobs.Status) *tidemarkv1.Job {
	converted := &tidemarkv1.Job{
		Name: job.Name, Backlog: job.Backlog, BacklogIsLowerBound: job.More, Failures: job.Failures,
		Failure: job.Failure, HeldReason: job.Held, LastSuccessAt: toMoment(job.LastSuccess),
	}
	if job.Backlog > 0 {
		converted.OldestDueAge = durationpb.New(job.Age)
	}
	if job.Failure != "" {
		converted.FailingFor = durationpb.New(job.FailingFor)
	}
	return converted
}

// AddMember implements tidemarkv1.ClusterServiceServer.
func (s *Server) AddMember(
	ctx context.Context, req *tidemarkv1.AddMemberRequest,
) (*tidemarkv1.AddMemberResponse, error) {
	return write(ctx, s, req, parseAddMember, (*service.Service).AddMember, toAddMemberResponse)
}

func parseAddMember(req *tidemarkv1.AddMemberRequest) (service.NewMember, error) {
	return service.NewMember{ID: req.GetNodeId(), RaftAddress: req.GetRaftAddress()}, nil
}

func toAddMemberResponse(members []cluster.Member) *tidemarkv1.AddMemberResponse {
	return &tidemarkv1.AddMemberResponse{Members: convertAll(members, toMember)}
}

// RemoveMember implements tidemarkv1.ClusterServiceServer.
func (s *Server) RemoveMember(
	ctx context.Context, req *tidemarkv1.RemoveMemberRequest,
) (*tidemarkv1.RemoveMemberResponse, error) {
	return write(ctx, s, req, parseNodeID, (*service.Service).RemoveMember, toRemoveMemberResponse)
}

// parseNodeID returns the id of a request that says nothing else.
func parseNodeID[Q any, P interface {
	*Q
	GetNodeId() string
}](req *Q) (string, error) {
	return P(req).GetNodeId(), nil
}

func toRemoveMemberResponse(members []cluster.Member) *tidemarkv1.RemoveMemberResponse {
	return &tidemarkv1.RemoveMemberResponse{Members: convertAll(members, toMember)}
}

// PromoteMember implements tidemarkv1.ClusterServiceServer.
func (s *Server) PromoteMember(
	ctx context.Context, req *tidemarkv1.PromoteMemberRequest,
) (*tidemarkv1.PromoteMemberResponse, error) {
	return write(ctx, s, req, parseNodeID, (*service.Service).PromoteMember, toPromoteMemberResponse)
}

func toPromoteMemberResponse(members []cluster.Member) *tidemarkv1.PromoteMemberResponse {
	return &tidemarkv1.PromoteMemberResponse{Members: convertAll(members, toMember)}
}

// TransferLeadership implements tidemarkv1.ClusterServiceServer.
func (s *Server) TransferLeadership(
	ctx context.Context, req *tidemarkv1.TransferLeadershipRequest,
) (*tidemarkv1.TransferLeadershipResponse, error) {
	return write(ctx, s, req, parseNodeID, (*service.Service).TransferLeadership, toTransferLeadershipResponse)
}

func toTransferLeadershipResponse(leader string) *tidemarkv1.TransferLeadershipResponse {
	return &tidemarkv1.TransferLeadershipResponse{LeaderId: leader}
}

// Drain implements tidemarkv1.ClusterServiceServer.
func (s *Server) Drain(ctx context.Context, req *tidemarkv1.DrainRequest) (*tidemarkv1.DrainResponse, error) {
	if err := refuseUnknownFields(req); err != nil {
		return nil, err
	}
	streams, err := s.service.DrainMember(ctx, service.DrainRequest{NodeID: req.GetNodeId(), Resume: req.GetResume()})
	return &tidemarkv1.DrainResponse{Streams: uint32(streams)}, err
}

// ResetClock implements tidemarkv1.ClusterServiceServer.
func (s *Server) ResetClock(
	ctx context.Context, req *tidemarkv1.ResetClockRequest,
) (*tidemarkv1.ResetClockResponse, error) {
	return write(ctx, s, req, parseNothing, resetClock, toResetClockResponse)
}

func parseNothing[Q any](*Q) (struct{}, error) { return struct{}{}, nil }

func resetClock(s *service.Service, ctx context.Context, _ struct{}) (service.ClockReset, error) {
	return s.ResetClock(ctx)
}

func toResetClockResponse(r service.ClockReset) *tidemarkv1.ResetClockResponse {
	reply := &tidemarkv1.ResetClockResponse{Moved: durationpb.New(r.Moved), ClusterTime: timestamppb.New(r.Now)}
	if r.Doubt != nil {
		reply.RetentionHeldReason = r.Doubt.Error()
	}
	return reply
}

// TakeSnapshot implements tidemarkv1.ClusterServiceServer.
func (s *Server) TakeSnapshot(
	ctx context.Context, req *tidemarkv1.TakeSnapshotRequest,
) (*tidemarkv1.TakeSnapshotResponse, error) {
	if err := refuseUnknownFields(req); err != nil {
		return nil, err
	}
	index, term, err := s.service.TakeSnapshot(ctx)
	return &tidemarkv1.TakeSnapshotResponse{Index: index, Term: term}, err
}
