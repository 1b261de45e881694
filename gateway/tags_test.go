package gateway

import (
	"context"
	"fmt"

	"google.golang.org/grpc"

	"tidemark"
	"tidemark/internal/api/reasons"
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
