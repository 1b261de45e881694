package rpc_test

import (
	"errors"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/auth/signin"
	"tidemark/internal/query"
	"tidemark/rpc"
	servicetail "tidemark/rpc/service/tail"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

// A certificate has its time of issue in whole seconds, as a token has.
func TestCredentialsFromRightAfterARevocationWork(t *testing.T) {
	bubble.Run(t, testCredentialsFromRightAfterARevocationWork)
}

func testCredentialsFromRightAfterARevocationWork(t *testing.T) {
	c := startSecure(t)
	issue := func() *client.Client {
		files := must(c.Certificates.IssueClient("alice", time.Hour))(t)
		return c.client(signin.Credentials{TLS: must(files.ClientConfig())(t)})
	}
	for _, intoTheSecond := range []time.Duration{0, 10 * time.Millisecond, 500 * time.Millisecond} {
		time.Sleep(time.Until(time.Now().Truncate(time.Second).Add(time.Second + intoTheSecond)))
		before := issue()
		must(c.admin.Access().RevokePrincipal(within(t), "alice"))(t)
		if _, err := issue().Access().WhoAmI(within(t)); err != nil {
			t.Errorf("%v into a second, the new certificate: %v", intoTheSecond, err)
		}
		if _, err := before.Access().WhoAmI(within(t)); !errors.Is(err, tidemark.ErrUnauthenticated) {
			t.Errorf("%v into a second, the old certificate: %v", intoTheSecond, err)
		}
	}
}

// The node wakes only the conversation's subscription, so the trail comes first only because the stream puts it there.
func TestATailSendsChangesOfAccessBeforeLaterMessages(t *testing.T) {
	bubble.Run(t, testATailSendsChangesOfAccessBeforeLaterMessages)
}

func testATailSendsChangesOfAccessBeforeLaterMessages(t *testing.T) {
	tails := servicetail.NewTails()
	options := rpctest.Options{Secure: true, Server: func(_ string, o *rpc.Options) { o.Tails = tails }}
	c, ctx := &secureCluster{Cluster: rpctest.Start(t, 1, options), t: t}, within(t)
	must(c.Certificates.FirstKey(ctx, c.Addresses(), network(t)))(t)
	c.admin = c.client(c.Certificates.AsAdmin)
	tail := must(c.admin.Tail())(t)
	defer tail.Close()
	must(tail.Follow(tidemark.AuditTrail, client.FromNow(), client.Priority(client.PriorityHigh)))(t)
	must(tail.Follow("conv/1"))(t)
	must(tail.Next(ctx))(t)
	must(tail.Next(ctx))(t)

	c.grant(tidemark.Grant{Subject: "bob", Verbs: tidemark.VerbTail, Deny: true})
	c.append("conv/1", "alice")
	tails.Committed(&query.Commit{Timelines: []query.Growth{{Timeline: "conv/1", Last: 1}}})
	for _, want := range []tidemark.TimelineID{tidemark.AuditTrail, "conv/1"} {
		if event := must(tail.Next(ctx))(t); len(event.Messages) == 0 || event.Subscription.Timeline != want {
			t.Fatalf("got %+v of %s, want messages of %s", event, event.Subscription.Timeline, want)
		}
	}
}
