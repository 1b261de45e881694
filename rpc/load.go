package rpc

import (
	"context"
	"slices"
	"time"

	"google.golang.org/grpc/peer"

	"tidemark/internal/api/requests"
	"tidemark/internal/overload"
	"tidemark/internal/overload/busiest"
	"tidemark/rpc/tidemarkv1"
)

// countLoad counts a unary call for the list of the busiest, also one that has failed. ctx is a result of
// ofClient. A call counts at the node that the client has reached, and not again where it is forwarded.
func (s *Server) countLoad(ctx context.Context, method string, request any, took time.Duration) {
	if isOfMember(ctx) {
		return
	}
	call := busiest.Call{Took: took}
	var room [4]string
	names := appendTimelines(room[:0], request)
	if len(names) == 0 {
		names = append(names, "")
	}
	class := requests.ClassByMethod[method]
	if class == overload.Write || class == overload.Import || method == "Signal" {
		call.Written = names
	} else {
		call.Read = names
	}
	switch r := request.(type) { // these reads also acknowledge
	case *tidemarkv1.ReadRequest:
		if r.GetAck() != nil {
			call.Written = names
		}
	case *tidemarkv1.SyncRequest:
		call.Written = appendEach(nil, r.GetAcks())
	}
	s.service.CountLoad(ctx, call)
}

// isOfMember goes by the connection. Any client could set the metadata of a forwarded call.
func isOfMember(ctx context.Context) bool {
	from, ok := peer.FromContext(ctx)
	if !ok {
		return false
	}
	connection, ok := from.AuthInfo.(connectionInfo)
	return ok && connection.OfMember
}

// ofTimeline is a request, or an item of one, that names a timeline.
type ofTimeline interface{ GetTimeline() string }

// appendTimelines appends the timeline of each item of a request.
func appendTimelines(names []string, request any) []string {
	switch r := request.(type) {
	case *tidemarkv1.ListCursorsRequest:
		if len(r.GetTimelines()) > 0 {
			return append(names, r.GetTimelines()...)
		}
		return append(names, r.GetTimeline())
	case *tidemarkv1.ImportRequest:
		return append(names, slices.Repeat([]string{r.GetTimeline()}, max(1, len(r.GetItems())))...)
	case ofTimeline:
		return append(names, r.GetTimeline())
	case *tidemarkv1.AppendBatchRequest:
		return appendEach(names, r.GetItems())
	case *tidemarkv1.AckRequest:
		return appendEach(names, r.GetItems())
	case *tidemarkv1.SyncRequest:
		return appendEach(names, r.GetHave())
	case *tidemarkv1.UpdateDialogsRequest:
		return appendEach(names, r.GetUpdates())
	case *tidemarkv1.GetUnreadRequest:
		for _, user := range r.GetUsers() {
			names = append(names, user.GetTimelines()...)
		}
	case interface{ GetTimelines() []string }:
		return append(names, r.GetTimelines()...)
	}
	return names
}

func appendEach[T ofTimeline](names []string, items []T) []string {
	names = slices.Grow(names, len(items))
	for _, item := range items {
		names = append(names, item.GetTimeline())
	}
	return names
}
