package rpc_test

import (
	"testing"
	"time"

	"tidemark"
	"tidemark/internal/testbed/bubble"
	pb "tidemark/rpc/tidemarkv1"
)

func TestAnErasedUsersCredentialsEnd(t *testing.T) {
	for name, start := range map[string]func(*testing.T) *secureCluster{"job": startSecure, "by calls": startOlder} {
		bubble.Subtest(t, name, func(t *testing.T) {
			c, ctx := start(t), within(t)
			c.append("conv/1", "user:bob")
			key := c.signIn("user:bob", tidemark.Grant{Verbs: tidemark.VerbTail, Scope: "other/"})
			byCertificate := c.asUser("user:bob")
			tail := must(pb.NewTimelineServiceClient(c.Followers()[0].Dial(key)).Tail(ctx))(t)
			tail.Send(&pb.TailRequest{Subscribe: []*pb.TailSubscription{{Timeline: "other/1"}}})
			must(tail.Recv())(t)

			must(c.admin.EraseUser(ctx, "user:bob", nil))(t)
			if _, err := tail.Recv(); reason(err) != "CREDENTIALS_ENDED" {
				t.Errorf("the tail ends with %v", err)
			}
			_, err := c.client(key).Access().WhoAmI(ctx)
			wantError(t, "the key", err, tidemark.ErrUnauthenticated)
			_, err = byCertificate.Access().WhoAmI(ctx)
			wantError(t, "the certificate", err, tidemark.ErrUnauthenticated)
			must(c.client(c.withToken(must(c.admin.Access().CreateKey(ctx, "new", "user:bob", time.Hour))(t).Key)).
				Access().WhoAmI(ctx))(t)

			_, err = c.admin.EraseUser(ctx, "admin", nil)
			wantError(t, "erasing the last admin", err, tidemark.ErrLastAdmin)
		})
	}
}
