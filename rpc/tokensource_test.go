package rpc_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/testbed/bubble"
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
