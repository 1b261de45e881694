package web

import (
	"context"
	"net/http"
	"strings"

	"google.golang.org/grpc"

	pb "tidemark/rpc/tidemarkv1"
)

// ChangesRoute is where a node serves Changes.
const ChangesRoute = "POST /v1/changes"

// DescribeChanges returns ChangesRoute for the OpenAPI description. It is not among Routes: only nodes serve it.
func DescribeChanges() Route {
	method, path, _ := strings.Cut(ChangesRoute, " ")
	return Route{
		Name: "postChanges", Method: method, Path: path, Request: &pb.ChangesRequest{}, Response: &pb.ChangesResponse{},
		Summary: "Read one page of the change feed. Send the response's position to get the next page. " +
			"Gateways do not serve this route.",
	}
}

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
