package client

import (
	"context"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"

	"tidemark/internal/api/forwarding"
)

func init() {
	forwarding.RouteOf = func(client any) forwarding.Route {
		c := client.(*Client)
		c.nodes.watchLeader()
		node := c.nodes.writer()
		return &route{c: c, node: node, link: node.conn.link()}
	}
}

// route implements forwarding.Route. It decides as once does, without a timer for each attempt.
type route struct {
	c    *Client
	node *endpoint
	link *link
}

func (r *route) Conn() *grpc.ClientConn { return r.link.ClientConn }

func (r *route) Timeout() time.Duration { return r.c.options.stallTimeout }

func (r *route) Succeeded() { r.c.nodes.succeeded(r.node) }

func (r *route) GivesUp(waited time.Duration) bool {
	if waited >= r.c.options.suspicion() {
		r.node.suspect()
	}
	return r.link.isRetired() || waited >= r.Timeout() || waited >= suspectAfter && r.isSuperseded()
}

func (r *route) isSuperseded() bool {
	leader := r.c.nodes.knownLeader()
	return leader != nil && leader != r.node
}

// resume takes a failed attempt of the caller as the first one. It returns the error of the call if that ends it.
func (r *retrier) resume(ctx context.Context, first *forwarding.Attempt) error {
	route, known := first.Route.(*route)
	if !known {
		node := r.c.nodes.preferred(ctx)
		return r.afterFailure(ctx, node, understand(node.address, first.Err))
	}
	f := understand(route.node.address, first.Err)
	switch silent := f.code == codes.DeadlineExceeded; {
	case route.link.isRetired():
	case silent && route.isSuperseded():
		r.c.nodes.doubt(route.node)
	default:
		if silent {
			r.timeouts++
		}
		r.c.nodes.failed(route.node, f)
	}
	return r.afterFailure(ctx, route.node, f)
}
