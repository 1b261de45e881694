package web

import (
	"net/http"

	pb "tidemark/rpc/tidemarkv1"
)

// DescribePush returns the route of pushes for the OpenAPI description. It is not among Routes: only gateways serve it.
func DescribePush() Route {
	return Route{
		Name: "postPush", Method: http.MethodPost, Path: "/v1/push",
		Request: &pb.PushRequest{}, Response: &pb.AppendResponse{},
		Summary: "Push a message to users, devices, a recipient set or everybody. Only gateways serve this route. " +
			"An ephemeral push instead gets status 202, with the number of gateways that the signal was sent to.",
	}
}
