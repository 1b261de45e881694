package client

import (
	"context"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"tidemark/internal/api/wire"
)

// WithWithheld has reads, tails and change feeds return a message without its content, with [Message.Withheld], if the
// content has expired and its removal is late. Use it to show messages, and not to copy them: the content returns if
// the cluster's clock was wrong or the lifetime grows.
//
// By default a page ends before such a message. A read that begins with one retries until its context ends, and its
// error then wraps [tidemark.ErrWithheld]. A subscription and a change feed wait before it.
func WithWithheld() Option {
	accepting := func(ctx context.Context) context.Context {
		return metadata.AppendToOutgoingContext(ctx, wire.AcceptKey, wire.AcceptWithheld)
	}
	return WithDialOptions(
		grpc.WithChainUnaryInterceptor(func(
			ctx context.Context, method string, request, reply any, conn *grpc.ClientConn, invoke grpc.UnaryInvoker,
			options ...grpc.CallOption,
		) error {
			return invoke(accepting(ctx), method, request, reply, conn, options...)
		}),
		grpc.WithChainStreamInterceptor(func(
			ctx context.Context, desc *grpc.StreamDesc, conn *grpc.ClientConn, method string, open grpc.Streamer,
			options ...grpc.CallOption,
		) (grpc.ClientStream, error) {
			return open(accepting(ctx), desc, conn, method, options...)
		}),
	)
}
