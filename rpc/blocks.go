package rpc

import (
	"context"

	"tidemark"
	"tidemark/fsm"
	"tidemark/rpc/service"
	"tidemark/rpc/tidemarkv1"
)

// UpdateBlocks implements tidemarkv1.TimelineServiceServer.
func (s *Server) UpdateBlocks(
	ctx context.Context, req *tidemarkv1.UpdateBlocksRequest,
) (*tidemarkv1.UpdateBlocksResponse, error) {
	return write(ctx, s, req, parseUpdateBlocks, (*service.Service).UpdateBlocks, toUpdateBlocksResponse)
}

func parseUpdateBlocks(req *tidemarkv1.UpdateBlocksRequest) (*fsm.UpdateBlocks, error) {
	change := tidemark.BlockChange{Block: principals(req.GetBlock()), Unblock: principals(req.GetUnblock())}
	return &fsm.UpdateBlocks{User: tidemark.Principal(req.GetUser()), BlockChange: change}, nil
}

func toUpdateBlocksResponse(position tidemark.Position) *tidemarkv1.UpdateBlocksResponse {
	return &tidemarkv1.UpdateBlocksResponse{Position: position.Token(), AppliedIndex: position.Index}
}

// ListBlocks implements tidemarkv1.TimelineServiceServer.
func (s *Server) ListBlocks(
	ctx context.Context, req *tidemarkv1.ListBlocksRequest,
) (*tidemarkv1.ListBlocksResponse, error) {
	return read(ctx, s, req, parseListBlocks, (*service.Service).ListBlocks, toListBlocksResponse)
}

func parseListBlocks(req *tidemarkv1.ListBlocksRequest) (r *service.BlocksRequest, err error) {
	r = &service.BlocksRequest{User: tidemark.Principal(req.GetUser())}
	r.Consistency, err = parseConsistency(req.GetConsistency())
	return r, err
}

func toListBlocksResponse(list service.BlockList) *tidemarkv1.ListBlocksResponse {
	return &tidemarkv1.ListBlocksResponse{
		Users:   namesAs[string](list.Users),
		Version: list.Version, Position: list.Position.Token(), AppliedIndex: list.AppliedIndex,
	}
}
