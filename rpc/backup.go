package rpc

import (
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"tidemark"
	"tidemark/internal/api/wire"
	"tidemark/rpc/service"
	"tidemark/rpc/tidemarkv1"
)

// Backup implements tidemarkv1.ClusterServiceServer.
func (s *Server) Backup(
	req *tidemarkv1.BackupRequest, stream grpc.ServerStreamingServer[tidemarkv1.BackupResponse],
) error {
	if err := refuseUnknownFields(req); err != nil {
		return err
	}
	after, err := parseLogPlace(req.GetAfter())
	if err != nil {
		return err
	}
	options := service.BackupOptions{
		After:    after,
		Stale:    req.GetAllowStale(),
		Reported: len(metadata.ValueFromIncomingContext(stream.Context(), wire.BackupReportKey)) > 0,
	}
	return s.service.Backup(stream.Context(), options,
		func(chunk []byte) error { return stream.Send(&tidemarkv1.BackupResponse{Chunk: chunk}) })
}

// parseLogPlace returns nil for a position that is missing.
func parseLogPlace(given *tidemarkv1.LogPlace) (*tidemark.Position, error) {
	if given == nil {
		return nil, nil
	}
	id, err := tidemark.ParseClusterID("after.cluster_id", given.GetClusterId())
	return &tidemark.Position{
		History: tidemark.History{Cluster: id, Epoch: given.GetEpoch()}, Index: given.GetIndex(),
	}, err
}
