package rpc

import (
	"context"

	"tidemark/housekeeping/archive"
	"tidemark/rpc/service"
	"tidemark/rpc/tidemarkv1"
)

// GiveUpRun implements tidemarkv1.ArchiveServiceServer.
func (a archiveServer) GiveUpRun(
	ctx context.Context, req *tidemarkv1.GiveUpRunRequest,
) (*tidemarkv1.GiveUpRunResponse, error) {
	return write(ctx, a.server, req,
		func(req *tidemarkv1.GiveUpRunRequest) (string, error) { return req.GetObject(), nil },
		ofArchive((*service.ArchiveOperator).GiveUpRun), toGivenUp)
}

func toGivenUp(g archive.GivenUp) *tidemarkv1.GiveUpRunResponse {
	return &tidemarkv1.GiveUpRunResponse{
		Timeline: string(g.Run.Timeline), FirstSeqId: uint64(g.Run.First), LastSeqId: uint64(g.Run.Object.Last),
		Recovered: g.Recovered,
	}
}
