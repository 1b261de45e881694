package web

import (
	"context"
	"net/http"

	"google.golang.org/grpc"

	pb "tidemark/rpc/tidemarkv1"
)

// ChangesRoute is where a node serves Changes.
const ChangesRoute = "POST /v1/changes"

// Changes returns a route for Options.Others that serves the change feed in pages. The body is a ChangesRequest, and
// the answer is the first response of its stream. The position in there asks for the next page.
func Changes(api grpc.ClientConnInterface) func(http.ResponseWriter, *http.Request, []byte) error {
	return func(w http.ResponseWriter, r *http.Request, body []byte) error {
		request := &pb.ChangesRequest{}
		if err := FromJSON(body, request); err != nil {
			return err
		}
		ctx, cancel := context.WithCancel(r.Context())
		defer cancel()
		stream, err := pb.NewTimelineServiceClient(api).Changes(ctx, request)
		if err != nil {
			return err
		}
		page, err := stream.Recv()
		if err != nil {
			return err
		}
		encoded, err := ToJSON(page)
		if err == nil {
			write(w, http.StatusOK, jsonType, encoded)
		}
		return err
	}
}
