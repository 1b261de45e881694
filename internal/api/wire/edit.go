package wire

import (
	"context"

	"google.golang.org/grpc/metadata"

	pb "tidemark/rpc/tidemarkv1"
)

// The value EditWhole in the header EditKey stands for RevisedContent.replace. Nodes of 0.6 refuse that field, but they
// ignore the header, and replace the content anyway. In SetParticipants it has reaction_limits replace both limits.
const EditKey, EditWhole = "tidemark-edit", "whole"

// WithWholeEdit returns the context of a call with that header.
func WithWholeEdit(ctx context.Context) context.Context {
	return metadata.AppendToOutgoingContext(ctx, EditKey, EditWhole)
}

// ReplaceByHeader moves the field replace from a request into the context of its call.
func ReplaceByHeader(ctx context.Context, r *pb.ReviseRequest) context.Context {
	if !r.GetContent().GetReplace() {
		return ctx
	}
	r.GetContent().Replace = false
	return WithWholeEdit(ctx)
}
