package rpc_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
)

func TestSDKStreamsWaitForTheTokenSource(t *testing.T) {
	bubble.Run(t, testSDKStreamsWaitForTheTokenSource)
}
func testSDKStreamsWaitForTheTokenSource(t *testing.T) {
	c, ctx := startSecure(t), within(t)
	token := c.signIn("alice", tidemark.Grant{Verbs: tidemark.VerbTail | tidemark.VerbAppend, Scope: "conv/"}).Token
	var up atomic.Bool
	sdk := c.client(c.withToken(""), client.WithTokenSource(func(context.Context) (string, error) {
		if !up.Load() {
			return "", errors.New("the provider is down")
		}
		return token, nil
	}))
	tail := must(sdk.Tail())(t)
	defer tail.Close()
	must(tail.Follow("conv/1"))(t)
	draft := client.Draft{Timeline: "conv/1", Sender: "alice"}
	queued := must(sdk.AppendAsync(ctx, draft))(t)

	short, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	_, err := sdk.Append(short, draft)
	if !errors.Is(err, tidemark.ErrUnauthenticated) || errors.Is(err, tidemark.ErrOutcomeUnknown) {
		t.Errorf("an append whose time is over has the error %v", err)
	}
	if _, err := sdk.Timeline(ctx, "conv/1"); !errors.Is(err, tidemark.ErrUnauthenticated) || ctx.Err() != nil {
		t.Errorf("a read has the error %v", err)
	}

	up.Store(true)
	must(queued.Wait(ctx))(t)
	for len(must(tail.Next(ctx))(t).Messages) == 0 {
	}
}

func TestSDKMakesACallWithAUsersToken(t *testing.T) { bubble.Run(t, testSDKMakesACallWithAUsersToken) }
func testSDKMakesACallWithAUsersToken(t *testing.T) {
	c, ctx := startSecure(t), within(t)
	c.append("conv/1", "bob")
	token := c.signIn("alice").Token
	read := &pb.ReadRequest{Timeline: "conv/1"}
	key := c.signIn("backend", tidemark.Grant{Verbs: tidemark.VerbRead, Scope: "conv/"})
	byDialOption := c.client(c.withToken(""), key.OnBehalf(struct{}{})...)
	bySource := c.client(c.withToken(""), client.WithToken(key.Token))
	for _, backend := range []*client.Client{byDialOption, bySource, c.admin} {
		if who := must(backend.As(token).WhoAmI(ctx))(t); who.GetPrincipal() != "alice" {
			t.Errorf("the caller is %v", who)
		}
		err := backend.As(token).Forward(ctx, pb.TimelineService_Read_FullMethodName, read, &pb.ReadResponse{})
		wantError(t, "a read by the user", err, tidemark.ErrPermissionDenied)
		_, err = backend.As("").WhoAmI(ctx)
		wantError(t, "an empty token", err, tidemark.ErrUnauthenticated)
		must(backend.Timeline(ctx, "conv/1"))(t)
	}
	must(c.admin.Access().RevokePrincipal(ctx, "alice"))(t)
	_, err := bySource.As(token).WhoAmI(ctx)
	wantError(t, "a revoked token", err, tidemark.ErrUnauthenticated)
}
