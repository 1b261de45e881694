//go:build e2e

package e2e

import (
	"errors"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/must"
)

// With a share of 1 %, a principal gets at most 40 connections, and others are still served.
func TestConnectionsOfAPrincipalAreBounded(t *testing.T) {
	c, ctx := startSecure(t, 1, "--principal-share", "1"), testContext(t, patience)
	admin, alice := c.client(), c.credentials
	alice.Token = must.Get(admin.Access().CreateKey(ctx, "alice", "alice", 0)).Key
	err := errors.New("all connections were served")
	for range 41 {
		conn := must.Get(alice.Dial(c.Endpoints()[0]))
		defer conn.Close()
		if _, refused := pb.NewAccessServiceClient(conn).WhoAmI(ctx, &pb.WhoAmIRequest{}); refused != nil {
			err = refused
			break
		}
	}
	if status.Code(err) != codes.ResourceExhausted {
		t.Errorf("got %v", err)
	}
	must.Get(c.client().Access().WhoAmI(ctx))
}
