package rpc_test

import (
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
)

func TestAnErasedUsersCredentialsEnd(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startSecure(t), within(t)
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

func TestARotationKeepsTheLifetime(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startSecure(t), within(t)
		admin := c.admin.Access()
		must(admin.CreateKey(ctx, "k", "billing", time.Hour))(t)
		for _, step := range [][2]time.Duration{
			{client.KeepLifetime, time.Hour}, {client.KeepLifetime, time.Hour}, {time.Minute, time.Minute},
			{client.KeepLifetime, time.Minute}, {0, 0}, {client.KeepLifetime, 0},
		} {
			time.Sleep(time.Second)
			key := must(admin.RotateKey(ctx, "k", step[0], time.Second))(t).Key
			var left time.Duration
			if expires := must(c.client(c.withToken(key)).Access().WhoAmI(ctx))(t).GetExpiresAt(); expires != nil {
				left = time.Until(expires.AsTime())
			}
			if left.Round(time.Second) != step[1] {
				t.Errorf("a rotation with %v leaves %v; want %v", step[0], left, step[1])
			}
		}
		_, err := admin.RotateKey(ctx, "other", client.KeepLifetime, 0)
		wantError(t, "an unknown key", err, tidemark.ErrAccessRecordNotFound)
		_, err = c.client(c.signIn("eve")).Access().RotateKey(ctx, "other", client.KeepLifetime, 0)
		wantError(t, "no admin", err, tidemark.ErrPermissionDenied)
	})
}
