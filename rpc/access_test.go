package rpc_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/auth/authn"
	"tidemark/internal/auth/pki"
	"tidemark/internal/auth/signin"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/depth"
	"tidemark/testbed/rpctest"
)

// secureCluster is three nodes with certificates, and a client of their first admin.
type secureCluster struct {
	*rpctest.Cluster
	t     *testing.T
	admin *client.Client
}

// network makes the SDK use the network of the test.
func network(t *testing.T) client.Option { return client.WithDialOptions(bubble.DialOption(t)) }

func startSecure(t *testing.T) *secureCluster { return startSecureWith(t, 3, rpctest.Options{}) }

func startSecureWith(t *testing.T, nodes int, o rpctest.Options) *secureCluster {
	o.Secure = true
	c := &secureCluster{Cluster: rpctest.Start(t, nodes, o), t: t}
	must(c.Certificates.FirstKey(within(t), c.Addresses(), network(t)))(t)
	c.admin = c.client(c.Certificates.AsAdmin)
	return c
}

func (c *secureCluster) client(credentials signin.Credentials, options ...client.Option) *client.Client {
	sdk := must(credentials.Client(c.Addresses(), append([]client.Option{network(c.t)}, options...)...))(c.t)
	c.t.Cleanup(func() { sdk.Close() })
	return sdk
}

func (c *secureCluster) withToken(token string) signin.Credentials {
	return signin.Credentials{TLS: must(pki.Files{CA: c.Certificates.Files().CA}.ClientConfig())(c.t), Token: token}
}

func (c *secureCluster) asNode(id string) signin.Credentials {
	return signin.Credentials{TLS: must(must(c.Certificates.IssueNode(id, nil, time.Hour))(c.t).ClientConfig())(c.t)}
}

func (c *secureCluster) grant(g tidemark.Grant) {
	c.t.Helper()
	must(c.admin.Access().Grant(within(c.t), g))(c.t)
}

// signIn gives a principal grants, and a key of the same name.
func (c *secureCluster) signIn(p tidemark.Principal, grants ...tidemark.Grant) signin.Credentials {
	c.t.Helper()
	for _, g := range grants {
		g.Subject = tidemark.Subject(p)
		c.grant(g)
	}
	return c.withToken(must(c.admin.Access().CreateKey(within(c.t), string(p), p, 0))(c.t).Key)
}

func (c *secureCluster) append(id tidemark.TimelineID, sender string) {
	c.t.Helper()
	must(c.admin.Append(within(c.t), client.Draft{Timeline: id, Sender: sender}))(c.t)
}

// trail returns the audit trail, a line for each act.
func (c *secureCluster) trail() (acts []string) {
	for m, err := range c.admin.Messages(within(c.t), tidemark.AuditTrail) {
		if err != nil {
			c.t.Fatal(err)
		}
		if from := m.Attributes["from"]; !strings.HasPrefix(from, "127.0.0.1:") || m.Attributes["node"] == "" {
			c.t.Errorf("%s has the attributes %v", m.Type, m.Attributes)
		}
		acts = append(acts, fmt.Sprintf("%s %s %s %s", m.Sender, m.Attributes["how"], m.Type, m.Payload))
	}
	return acts
}

// Only a member may say who has made a call, and the leader judges that caller by its own rules.
func TestForgedPrincipals(t *testing.T) { bubble.Run(t, testForgedPrincipals) }
func testForgedPrincipals(t *testing.T) {
	c := startSecure(t)
	alice := c.signIn("alice")
	admin := authn.Credential{Method: authn.Certificate, Name: "admin"}
	call := func(conn *grpc.ClientConn, forwarded ...string) string {
		ctx := metadata.AppendToOutgoingContext(within(t), "tidemark-forwarded", "n1")
		for _, value := range forwarded {
			ctx = metadata.AppendToOutgoingContext(ctx, "tidemark-caller-bin", value)
		}
		_, err := pb.NewTimelineServiceClient(conn).Append(ctx, &pb.AppendRequest{Timeline: "conv/1", MessageId: "m"})
		return reason(err)
	}
	for name, credentials := range map[string]signin.Credentials{"nobody": c.withToken(""), "alice": alice,
		"a node": c.asNode("n9")} {
		if got := call(c.Leader().Dial(credentials), admin.Encode()); got != "UNAUTHENTICATED" {
			t.Errorf("%s passes an admin on at the client port: %s", name, got)
		}
	}
	member := c.Followers()[0].DialAsMember()
	for _, forged := range []struct {
		want       string
		credential authn.Credential
	}{
		{"UNAUTHENTICATED", authn.Credential{}},
		{"UNAUTHENTICATED", authn.Credential{Method: authn.Certificate, Name: "admin#x"}},
		{"UNAUTHENTICATED", authn.Credential{Method: authn.Token, Name: "admin", Expires: 1}},
		{"UNAUTHENTICATED", authn.Credential{Method: authn.Key, Name: "admin", Hash: tidemark.HashAPIKey(alice.Token)}},
		{"PERMISSION_DENIED",
			authn.Credential{Method: authn.Key, Name: "alice", Hash: tidemark.HashAPIKey(alice.Token)}},
		{"PERMISSION_DENIED", authn.Credential{Method: authn.Member, Name: "n1"}},
	} {
		if got := call(member, forged.credential.Encode()); got != forged.want {
			t.Errorf("a member passes %+v on: %s, want %s", forged.credential, got, forged.want)
		}
	}
	if without, garbage := call(member), call(member, "garbage"); without != "UNAUTHENTICATED" || garbage != without {
		t.Errorf("a member passes nobody on: %s; and garbage: %s", without, garbage)
	}
}

// revocationBound is how soon a revocation reaches a stream.
const revocationBound = 2 * time.Second

func TestRevocationReachesOpenStreams(t *testing.T) {
	bubble.Run(t, testRevocationReachesOpenStreams)
}

func testRevocationReachesOpenStreams(t *testing.T) {
	c, ctx := startSecure(t), within(t)
	c.append("conv/1", "bob")
	everything := tidemark.Grant{Verbs: tidemark.VerbTail | tidemark.VerbAppend | tidemark.VerbChanges, Scope: "conv/"}
	c.grant(tidemark.Grant{Subject: tidemark.Everyone.Subject(), Verbs: everything.Verbs, Scope: everything.Scope})
	for name, revoke := range map[string]func() (client.AccessChanged, error){
		"key":       func() (client.AccessChanged, error) { return c.admin.Access().RevokeKey(ctx, "key") },
		"rotated":   func() (client.AccessChanged, error) { return c.admin.Access().RotateKey(ctx, "rotated", 0, 0) },
		"principal": func() (client.AccessChanged, error) { return c.admin.Access().RevokePrincipal(ctx, "principal") },
	} {
		api := pb.NewTimelineServiceClient(c.Followers()[0].Dial(c.signIn(tidemark.Principal(name))))
		tail, appends := must(api.Tail(ctx))(t), must(api.AppendStream(ctx))(t)
		feed := must(api.Changes(ctx, &pb.ChangesRequest{Prefix: "conv/"}))(t)
		tail.Send(&pb.TailRequest{Subscribe: []*pb.TailSubscription{{Timeline: "conv/1"}}})
		appends.Send(&pb.AppendStreamRequest{Append: &pb.AppendRequest{Timeline: "conv/2", MessageId: name,
			Sender: name}})
		must(tail.Recv())(t)
		must(feed.Recv())(t)
		must(appends.Recv())(t)
		begin := time.Now()
		if changed := must(revoke())(t); len(changed.Unconfirmed) > 0 {
			t.Errorf("not confirmed by %v", changed.Unconfirmed)
		}
		c.append("conv/1", "after-"+name)
		for stream, receive := range map[string]func() (fmt.Stringer, error){
			"tail":    func() (fmt.Stringer, error) { return tail.Recv() },
			"feed":    func() (fmt.Stringer, error) { return feed.Recv() },
			"appends": func() (fmt.Stringer, error) { return appends.Recv() },
		} {
			response, err := receive()
			for ; err == nil; response, err = receive() {
				if strings.Contains(response.String(), "after-"+name) {
					t.Errorf("%s: the %s delivers a message from after the revocation", name, stream)
				}
			}
			// Of an idle stream of appends, the node cannot promise that nothing was on its way.
			if got := reason(err); got != "CREDENTIALS_ENDED" && (stream != "appends" || got != "OUTCOME_UNKNOWN") {
				t.Errorf("%s: the %s ends with %v", name, stream, err)
			}
		}
		if took := time.Since(begin); took > revocationBound {
			t.Errorf("%s: the streams ended after %v", name, took)
		} else {
			t.Logf("%s: the streams ended after %v", name, took)
		}
		if _, err := api.GetTimeline(ctx,
			&pb.GetTimelineRequest{Timeline: "conv/1"}); reason(err) != "UNAUTHENTICATED" {
			t.Errorf("%s: the next call on the connection: %v", name, err)
		}
	}
}

// Half of 100,000 idle subscriptions lose their grant. They end, and the others go on.
func TestPermissionsChangeUnderManySubscriptions(t *testing.T) {
	depth.Only(t)
	bubble.Run(t, testPermissionsChangeUnderManySubscriptions)
}

func testPermissionsChangeUnderManySubscriptions(t *testing.T) {
	c := startSecure(t)
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	lost := tidemark.Grant{Subject: "alice", Verbs: tidemark.VerbTail, Scope: "1/"}
	alice := c.signIn("alice", lost, tidemark.Grant{Verbs: tidemark.VerbTail, Scope: "0/"})
	tail := must(pb.NewTimelineServiceClient(c.Followers()[0].Dial(alice)).Tail(ctx))(t)
	const n, step = tidemark.MaxTailSubscriptions, 1000
	go func() {
		for first := 0; first < n; first += step {
			request := &pb.TailRequest{}
			for i := first; i < first+step; i++ {
				request.Subscribe = append(request.Subscribe,
					&pb.TailSubscription{Tag: uint64(i), Timeline: fmt.Sprintf("%d/%d", i%2, i)})
			}
			tail.Send(request)
		}
	}()
	await := func(count int, is func(*pb.TailEvent) bool) {
		t.Helper()
		for count > 0 {
			for _, event := range must(tail.Recv())(t).GetEvents() {
				if count--; !is(event) {
					t.Fatalf("got %v", event)
				}
			}
		}
	}
	await(n, func(e *pb.TailEvent) bool { return e.GetCaughtUp() != nil })
	begin := time.Now()
	must(c.admin.Access().Revoke(ctx, lost))(t)
	await(n/2, func(e *pb.TailEvent) bool {
		return e.GetTag()%2 == 1 && e.GetError().GetReason() == "PERMISSION_DENIED"
	})
	t.Logf("%d subscriptions ended after %v", n/2, time.Since(begin))
	must(c.admin.Append(ctx, client.Draft{Timeline: "1/1"}))(t)
	must(c.admin.Append(ctx, client.Draft{Timeline: "0/2"}))(t)
	await(1, func(e *pb.TailEvent) bool { return e.GetTag() == 2 && e.GetMessages() != nil })
}

// The SDK goes on with a new token when that of its streams ends, and gives up when there is none.
func TestSDKRenewsItsToken(t *testing.T) { bubble.Run(t, testSDKRenewsItsToken) }
func testSDKRenewsItsToken(t *testing.T) {
	c, ctx := startSecure(t), within(t)
	var token atomic.Value
	token.Store(c.signIn("alice", tidemark.Grant{Verbs: tidemark.VerbTail | tidemark.VerbAppend, Scope: "conv/"}).Token)
	sdk := c.client(c.withToken(""), client.WithTokenSource(func(context.Context) (string, error) {
		return token.Load().(string), nil
	}))
	tail := must(sdk.Tail())(t)
	defer tail.Close()
	must(tail.Follow("conv/1"))(t)
	for seq := range tidemark.SeqID(3) {
		must(sdk.Append(ctx, client.Draft{Timeline: "conv/1", Sender: "alice"}))(t)
		event := must(tail.Next(ctx))(t)
		for len(event.Messages) == 0 {
			event = must(tail.Next(ctx))(t)
		}
		if event.Messages[0].SeqID != seq+1 {
			t.Fatalf("got message %d, want %d", event.Messages[0].SeqID, seq+1)
		}
		next := must(c.admin.Access().CreateKey(ctx, fmt.Sprint("key-", seq), "alice", 0))(t).Key
		token.Store(next)
		must(c.admin.Access().RevokeKey(ctx, []string{"alice", "key-0", "key-1"}[seq]))(t)
	}
	must(c.admin.Access().RevokePrincipal(ctx, "alice"))(t)
	_, err := tail.Next(ctx)
	for err == nil {
		_, err = tail.Next(ctx)
	}
	if !errors.Is(err, tidemark.ErrUnauthenticated) {
		t.Errorf("the tail ends with %v", err)
	}
	if _, err := sdk.Timeline(ctx, "conv/1"); !errors.Is(err, tidemark.ErrUnauthenticated) {
		t.Errorf("got %v", err)
	}
}

func TestTheLastAdminStays(t *testing.T) { bubble.Run(t, testTheLastAdminStays) }
func testTheLastAdminStays(t *testing.T) {
	c, ctx := startSecure(t), within(t)
	carol := c.client(c.signIn("carol", tidemark.Grant{Verbs: tidemark.VerbAdmin})).Access()
	must(carol.Revoke(ctx, tidemark.Grant{Subject: "admin", Verbs: tidemark.VerbAdmin}))(t)
	if _, err := c.admin.Access().RevokeKey(ctx, "carol"); !errors.Is(err, tidemark.ErrPermissionDenied) {
		t.Errorf("the first admin, who is none any more: %v", err)
	}
	_, grant := carol.Revoke(ctx, tidemark.Grant{Subject: "carol", Verbs: tidemark.VerbAdmin})
	_, credentials := carol.RevokePrincipal(ctx, "carol")
	_, key := carol.RevokeKey(ctx, "carol")
	for _, err := range []error{grant, credentials, key} {
		if !errors.Is(err, tidemark.ErrLastAdmin) {
			t.Errorf("got %v", err)
		}
	}
}

// A change names the members that cannot have it.
func TestChangesNameUnconfirmedMembers(t *testing.T) {
	bubble.Run(t, testChangesNameUnconfirmedMembers)
}

func testChangesNameUnconfirmedMembers(t *testing.T) {
	c := startSecure(t)
	cut := c.Followers()[0]
	cut.Isolate()
	changed := must(c.admin.Access().AssignRole(within(t), "alice", "staff"))(t)
	if !slices.Equal(changed.Unconfirmed, []string{cut.ID}) {
		t.Errorf("got %v, want %s", changed.Unconfirmed, cut.ID)
	}
}

func TestAccessRecordsComeInPages(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := startSecureWith(t, 1, rpctest.Options{})
		for _, scope := range []string{"a/", "b/", "c/", "d/", "e/"} {
			c.grant(tidemark.Grant{Subject: "ann", Verbs: tidemark.VerbRead, Scope: scope})
		}
		api := pb.NewAccessServiceClient(c.Leader().Dial(c.Certificates.AsAdmin))
		request := &pb.ListAccessRequest{Kind: pb.AccessKind_ACCESS_KIND_GRANTS, Owner: "ann", PageSize: 2}
		for i, want := range []string{"a/b/", "c/d/", "e/"} {
			page, got := must(api.ListAccess(within(t), request))(t), ""
			for _, record := range page.GetRecords() {
				got += record.GetGrant().GetScope()
			}
			request.PageToken = page.GetNextPageToken()
			if more := request.PageToken != ""; got != want || more != (i < 2) {
				t.Fatalf("page %d has %q, want %q; more follow: %t", i, got, want, more)
			}
		}
	})
}

// The nodes named here are no members, so a call that is allowed fails later, and changes nothing.
func TestOnlyANodeAsksForItsOwnMembershipWithoutAVerb(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := startSecureWith(t, 1, rpctest.Options{})
		for name, caller := range map[string]struct {
			credentials signin.Credentials
			denied      bool
		}{
			"the node":                {c.asNode("n9"), false},
			"another node":            {c.asNode("n8"), true},
			"a principal of its name": {c.signIn("n9"), true},
		} {
			got := invoke(t, c.Leader().Dial(caller.credentials), apiMethods()["PromoteMember"], `{"node_id": "n9"}`)
			if (got == "PERMISSION_DENIED") != caller.denied {
				t.Errorf("%s: %s", name, got)
			}
		}
	})
}

func TestCanGivesAParticipantWhatBothTheGrantAndTheRoleAllow(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := startSecureWith(t, 1, rpctest.Options{})
		ann := c.client(c.signIn("ann", tidemark.Grant{Verbs: tidemark.VerbTrim, Scope: "conv/"},
			forParticipants(tidemark.VerbRead|tidemark.VerbAppend)))
		join := tidemark.ParticipantChange{Add: []tidemark.Join{{User: "ann", Role: tidemark.Reader}}}
		must(c.admin.SetParticipants(within(t), "conv/1", join))(t)
		for id, want := range map[tidemark.TimelineID]tidemark.Verbs{
			"conv/1": tidemark.VerbTrim | tidemark.VerbRead, "conv/2": tidemark.VerbTrim,
		} {
			if got := must(ann.Access().Can(within(t), "", id))(t); got != want {
				t.Errorf("on %s ann has %v, want %v", id, got, want)
			}
		}
	})
}

func TestAuditTrail(t *testing.T) { bubble.Run(t, testAuditTrail) }
func testAuditTrail(t *testing.T) {
	c, ctx := startSecure(t), within(t)
	c.append("conv/1", "bob")
	follower := c.Followers()[0]
	conn := follower.Dial(c.signIn("ops", tidemark.Grant{Verbs: tidemark.VerbAdmin}))
	api, operator := pb.NewTimelineServiceClient(conn), pb.NewClusterServiceClient(conn)
	must(api.SetPolicy(ctx, &pb.SetPolicyRequest{Policy: &pb.Policy{MaxMessages: 1}}))(t)
	must(api.Trim(ctx, &pb.TrimRequest{Timeline: "conv/1", FirstSeqId: 2}))(t)
	must(api.DeleteTimeline(ctx, &pb.DeleteTimelineRequest{Timeline: "conv/1"}))(t)
	api.DeleteTimeline(ctx, &pb.DeleteTimelineRequest{Timeline: "conv/1"})
	invoke(t, conn, apiMethods()["Import"],
		`{"timeline": "old", "items": [{"seq_id": 1, "message_id": "m", "server_time": "2020-01-01T00:00:00Z"}]}`)
	operator.RemoveMember(ctx, &pb.RemoveMemberRequest{NodeId: "n8"})
	backup := must(operator.Backup(ctx, &pb.BackupRequest{}))(t)
	for _, err := backup.Recv(); err != io.EOF; _, err = backup.Recv() {
		must(0, err)(t)
	}
	want := []string{
		"admin certificate key.create key first-",
		"admin certificate grant allow admin everywhere to ops: done",
		"admin certificate key.create key ops of ops, without expiry: done",
		"ops key policy.set ",
		"ops key trim conv/1 before SeqId 2: done",
		"ops key delete conv/1: done",
		"ops key delete conv/1: refused",
		"ops key import 1 entries into old from SeqId 1: done",
		"ops key member.remove n8: begun",
		"ops key member.remove n8: refused",
		"ops key backup full: begun",
		"ops key backup full, up to index ",
		"_anonymous anonymous refused.unknown_key ",
	}
	guesser := pb.NewClusterServiceClient(follower.Dial(c.withToken(tidemark.NewAPIKey())))
	for range 500 {
		guesser.Status(ctx, &pb.StatusRequest{})
	}
	got := c.trail()
	for ; len(got) < len(want) && ctx.Err() == nil; got = c.trail() {
		time.Sleep(20 * time.Millisecond)
	}
	if !slices.EqualFunc(got, want, strings.HasPrefix) {
		t.Errorf("the trail is\n%s", strings.Join(got, "\n"))
	}
	if trial := must(c.admin.TryPolicy(ctx, tidemark.Policy{MaxMessages: 1}))(t); trial.Messages != 0 {
		t.Errorf("a policy for all timelines would trim %d messages of the trail", trial.Messages)
	}
}

// Without authentication nobody can plant a key or an audit trail.
func TestOpenClustersKeepNoAccess(t *testing.T) { bubble.Run(t, testOpenClustersKeepNoAccess) }
func testOpenClustersKeepNoAccess(t *testing.T) {
	conn, methods := rpctest.Start(t, 1, rpctest.Options{}).Leader().Conn(), apiMethods()
	if got := invoke(t, conn, methods["ChangeAccess"],
		`{"grant": {"subject": "eve", "verbs": ["admin"]}}`); got != "UNAUTHENTICATED" {
		t.Errorf("a grant: %s", got)
	}
	if got := invoke(t, conn, methods["Append"],
		`{"timeline": "_audit/admin", "message_id": "m"}`); got != "INVALID_ARGUMENT" {
		t.Errorf("an append to the trail: %s", got)
	}
	if got := invoke(t, conn, methods["SetPolicy"],
		`{"policy": {"prefix": "_", "max_messages": 1}}`); got != "PERMISSION_DENIED" {
		t.Errorf("a policy that would trim the trail: %s", got)
	}
	if got := invoke(t, conn, methods["WhoAmI"], `{}`); !strings.Contains(got, "_anonymous") {
		t.Errorf("got %s", got)
	}
}
