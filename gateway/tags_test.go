package gateway

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"google.golang.org/grpc"

	"tidemark"
	"tidemark/internal/api/reasons"
	"tidemark/internal/testbed/bubble"
	"tidemark/rpc/rpctest"
	pb "tidemark/rpc/tidemarkv1"
)

var requestsAboutTags = []string{
	`"count_tags": {"timeline": "conv/1", "tags": ["a"]}`,
	`"read": {"timeline": "conv/1", "newest": true, "tags": ["a"]}`,
	`"read": {"timeline": "conv/1", "newest": true, "without_reactions": true}`,
	`"read": {"timeline": "conv/1", "newest": true, "without_replies": true}`,
	`"read": {"timeline": "conv/1", "newest": true, "with_summaries": true}`,
	`"read": {"timeline": "conv/1", "newest": true, "with_previous_digests": true}`,
	fmt.Sprintf(updateBob, `"read_tags": [{"tag": "a", "read_seq_id": 1}]`),
}

// withoutTags answers as a node from before tags does. Such a node names an unknown field by its path and number.
func withoutTags(ctx context.Context, method string, request, reply any, conn *grpc.ClientConn,
	invoke grpc.UnaryInvoker, options ...grpc.CallOption,
) error {
	unknown := func(field string) error {
		return reasons.StatusOf(tidemark.Invalid(field, "is not known to this version of the server"), nil).Err()
	}
	switch r := request.(type) {
	case *pb.CountTagsRequest:
		method += "Unknown"
	case *pb.UpdateDialogsRequest:
		return unknown("updates[0].field 11")
	case *pb.ReadRequest:
		m := r.ProtoReflect()
		for i, fields := 0, m.Descriptor().Fields(); i < fields.Len(); i++ {
			if f := fields.Get(i); f.Number() >= 13 && m.Has(f) {
				return unknown(fmt.Sprint("field ", f.Number()))
			}
		}
	}
	return invoke(ctx, method, request, reply, conn, options...)
}

func TestANodeWithoutTagsIsAnIncompleteUpgrade(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newWorld(t, 1, rpctest.Options{})
		w.invite("conv/1", tidemark.Join{User: "bob"})
		w.append("conv/1", 1, 1)
		s := w.gateway(nil)
		present := s.connect(`"user": "bob", "device": "new"`)
		older := w.gateway(func(o *Options) {
			o.DialOptions = append(o.DialOptions, grpc.WithChainUnaryInterceptor(withoutTags))
		}).connect(`"user": "bob", "device": "old"`)
		for _, request := range requestsAboutTags {
			present.ok("%s", request)
			if f := older.ask("%s", request); f.GetProblem().GetTitle() != "UPGRADE_INCOMPLETE" {
				t.Errorf("%s: got %v", request, f)
			}
		}
		older.ok(`"read": {"timeline": "conv/1", "newest": true}`)
		got := s.want(http.StatusBadRequest, "GET /v1/timelines/conv/1/tags?tags=thread/field+1", "")
		if !strings.Contains(got, "INVALID_ARGUMENT") {
			t.Errorf("a bad tag gives %s", got)
		}
	})
}
