package rpc

import (
	"cmp"
	"context"
	"time"

	"google.golang.org/grpc/metadata"
	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark"
	"tidemark/housekeeping/lookout"
	"tidemark/internal/api/wire"
	"tidemark/rpc/tidemarkv1"
)

// ReportBackup implements tidemarkv1.ClusterServiceServer.
func (s *Server) ReportBackup(
	ctx context.Context, req *tidemarkv1.ReportBackupRequest,
) (*tidemarkv1.ReportBackupResponse, error) {
	if err := refuseUnknownFields(req); err != nil {
		return nil, err
	}
	end := req.GetEnd()
	cluster, badEnd := tidemark.ParseClusterID("end.cluster_id", end.GetClusterId())
	began, badBegin := parseMoment("began_at", req.GetBeganAt())
	if err := cmp.Or(badEnd, badBegin); err != nil {
		return nil, err
	}
	var keepFor time.Duration
	for _, text := range metadata.ValueFromIncomingContext(ctx, wire.BackupKeepForKey) {
		var err error
		if keepFor, err = time.ParseDuration(text); err != nil || keepFor < 0 {
			return nil, tidemark.Invalid(wire.BackupKeepForKey, "must be a duration such as 336h")
		}
	}
	history := tidemark.History{Cluster: cluster, Epoch: end.GetEpoch()}
	now, err := s.service.ReportBackup(ctx, &lookout.BackupReport{
		Event: lookout.Event(req.GetEvent()), Schedule: req.GetSchedule(), Every: req.GetEvery().AsDuration(),
		Began: began, End: tidemark.Position{History: history, Index: end.GetIndex()}, Full: req.GetFull(),
		KeepFor: keepFor,
	})
	return &tidemarkv1.ReportBackupResponse{ClusterTime: toMoment(now)}, err
}

// ReportDeadlines implements tidemarkv1.ClusterServiceServer.
func (s *Server) ReportDeadlines(
	ctx context.Context, req *tidemarkv1.ReportDeadlinesRequest,
) (*tidemarkv1.ReportDeadlinesResponse, error) {
	if err := refuseUnknownFields(req); err != nil {
		return nil, err
	}
	var deadlines []lookout.Deadline
	for _, d := range req.GetDeadlines() {
		issued, badIssue := parseMoment("deadlines.issued_at", d.GetIssuedAt())
		expires, badExpiry := parseMoment("deadlines.expires_at", d.GetExpiresAt())
		if err := cmp.Or(badIssue, badExpiry); err != nil {
			return nil, err
		}
		deadlines = append(deadlines, lookout.Deadline{
			Kind: lookout.Kind(d.GetKind()), Name: d.GetName(), Holder: d.GetHolder(), Issued: issued, Expires: expires,
		})
	}
	return &tidemarkv1.ReportDeadlinesResponse{}, s.service.ReportDeadlines(ctx, deadlines)
}

// addLookout completes a status.
func (s *Server) addLookout(ctx context.Context, reply *tidemarkv1.StatusResponse) {
	l := s.options.Lookout
	if l == nil {
		return
	}
	for _, d := range l.Differences() {
		converted := &tidemarkv1.SettingDifference{Flag: d.Flag, UnchangedFor: durationpb.New(d.Unchanged)}
		for _, ids := range d.Groups {
			converted.Groups = append(converted.Groups, &tidemarkv1.NodeGroup{NodeIds: ids})
		}
		reply.SettingDifferences = append(reply.SettingDifferences, converted)
	}
	for _, d := range s.service.NearDeadlines(ctx) {
		reply.Deadlines = append(reply.Deadlines, &tidemarkv1.Deadline{
			Kind: string(d.Kind), Name: d.Name, Holder: d.Holder,
			IssuedAt: toMoment(d.Issued), ExpiresAt: toMoment(d.Expires),
		})
	}
	for _, b := range l.Backups.Schedules() {
		reply.BackupSchedules = append(reply.BackupSchedules, &tidemarkv1.BackupSchedule{
			Name: b.Name, Every: durationpb.New(b.Every),
			RestorePoint: toMoment(b.RestorePoint), FailedAt: toMoment(b.Failed), DueAt: toMoment(b.Due),
		})
	}
	reply.RestorePoint = toMoment(l.Backups.RestorePoint())
}

// parseMoment returns the zero time for one that is absent. Unlike a tidemark.Time, it reaches as far as certificates.
func parseMoment(field string, t *timestamppb.Timestamp) (time.Time, error) {
	if t == nil {
		return time.Time{}, nil
	}
	if !t.IsValid() {
		return time.Time{}, tidemark.Invalid(field, "must be a time in the years 1 to 9999")
	}
	return t.AsTime(), nil
}
