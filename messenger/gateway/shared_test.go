package gateway

import (
	"bytes"
	"context"
	"encoding/base64"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"google.golang.org/grpc"
	"google.golang.org/grpc/stats"
	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/api/multiplex"
	"tidemark/internal/auth/authn"
	"tidemark/rpc"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/depth"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
)

// tokenWorld is a messenger whose users have JSON Web Tokens.
type tokenWorld struct {
	*world
	site   *site
	secret []byte
	tokens *authn.Verifier
	calls  callCounter
}

// callCounter counts the calls of users that have a gRPC stream of their own.
type callCounter struct{ atomic.Int64 }

func (c *callCounter) TagRPC(ctx context.Context, _ *stats.RPCTagInfo) context.Context {
	if ctx.Value(tokenKey{}) != nil {
		c.Add(1)
	}
	return ctx
}
func (*callCounter) HandleRPC(context.Context, stats.RPCStats)                         {}
func (*callCounter) TagConn(ctx context.Context, _ *stats.ConnTagInfo) context.Context { return ctx }
func (*callCounter) HandleConn(context.Context, stats.ConnStats)                       {}

func newTokenWorld(t *testing.T, nodes int, server func(string, *rpc.Options)) *tokenWorld {
	w := &tokenWorld{secret: bytes.Repeat([]byte("s"), 32)}
	file := filepath.Join(t.TempDir(), "secret")
	must.Get(0, os.WriteFile(file, w.secret, 0o600))
	w.tokens = must.Get(authn.NewVerifier(authn.TokenOptions{
		Issuer: "chat", Audience: "tidemark", Algorithms: []string{"HS256"}, SecretFile: file,
	}))
	w.world = newWorld(t, nodes, rpctest.Options{
		Secure: true, Auth: func(_ string, o *authn.Options) { o.Tokens = w.tokens }, Server: server,
		StoreCacheBytes: 32 << 20,
	})
	everyone := tidemark.Everyone.Subject()
	w.grant(tidemark.Grant{Subject: everyone, Verbs: tidemark.Reader.Verbs(), Scope: "inbox/{sub}"})
	w.grant(tidemark.Grant{Subject: everyone, Verbs: tidemark.ParticipantVerbs, Scope: "conv/", Participants: true})
	w.site = w.attached("g", func(o *Options) { o.DialOptions = append(o.DialOptions, grpc.WithStatsHandler(&w.calls)) })
	for range 2 * nodes { // the first call to a node opens the stream
		must.Get(w.site.cluster.whoIs(within(t), w.token("nobody", time.Hour)))
		time.Sleep(100 * time.Millisecond)
	}
	w.calls.Store(0)
	return w
}

func (w *tokenWorld) token(user string, life time.Duration) string {
	now := time.Now()
	claims := jwt.MapClaims{"iss": "chat", "aud": "tidemark", "sub": user, "iat": now.Unix(), "exp": now.Add(life).Unix()}
	return must.Get(jwt.NewWithClaims(jwt.SigningMethodHS256, claims).SignedString(w.secret))
}

// chatter is a user with a device that follows its inbox, and one conversation.
type chatter struct {
	*device
	name, conversation string
}

// chatters returns users in conversations of a size.
func (w *tokenWorld) chatters(users, together int) (all []chatter) {
	var joins []tidemark.Join
	for i := range users {
		c := chatter{name: fmt.Sprint("u", i), conversation: fmt.Sprint("conv/", i/together)}
		if joins = append(joins, tidemark.Join{User: tidemark.Principal(c.name)}); len(joins) == together {
			w.invite(tidemark.TimelineID(c.conversation), joins...)
			joins = nil
		}
		all = append(all, c)
	}
	for i := range all {
		c := &all[i]
		c.device = w.site.connect(`"token": %q, "device": "d", "subscribe": [{"timeline": "inbox/%s"}]`,
			w.token(c.name, time.Hour), c.name)
		for c.next().GetCaughtUp() == nil {
		}
	}
	return all
}

const (
	appendFrame = `"append": {"timeline": %q, "message_id": "%v", "sender": %q, "fan_out": {"recipients": true}}`
	readFrame   = `"ack": {"reader": %q, "items": [{"timeline": %q, "read_seq_id": %d}]}`
)

// costs are those of the nodes for one message that is delivered and read.
type costs struct{ signatures, ownCalls, calls, seeks float64 }

func costsOfAMessage(t *testing.T, users int) costs {
	w := newTokenWorld(t, 1, nil)
	node, all := w.Leader(), w.chatters(users, 2)
	round := func(seq int) {
		for i := 0; i < users; i += 2 {
			from, to := all[i], all[i+1]
			if f := from.ask(appendFrame, from.conversation, seq, from.name); f.GetAppend() == nil {
				t.Fatal(f)
			}
			to.next()
			if f := to.ask(readFrame, to.name, to.conversation, seq); f.GetAck() == nil {
				t.Fatal(f)
			}
		}
	}
	signatures := authn.New(authn.Options{Tokens: w.tokens}).SignatureChecks
	var calls atomic.Int64
	count := w.site.cluster.count
	w.site.cluster.count = func(ctx context.Context, request proto.Message, err error, took time.Duration) {
		calls.Add(1)
		count(ctx, request, err, took)
	}
	measure := func() costs {
		return costs{
			float64(signatures()), float64(w.calls.Load()), float64(calls.Load()), float64(node.Store.Metrics().TableSeeks),
		}
	}
	round(1)
	must.Get(0, node.Store.Sync()) // what the next round needs is on the disk now
	before := measure()
	round(2)
	after, messages := measure(), float64(users/2)
	return costs{
		(after.signatures - before.signatures) / messages, (after.ownCalls - before.ownCalls) / messages,
		(after.calls - before.calls) / messages, (after.seeks - before.seeks) / messages,
	}
}

// Caches that were made for a few callers forget each of a thousand before it comes again.
func TestTheCostsOfAMessageDoNotGrowWithTheUsers(t *testing.T) {
	for _, users := range []int{10, depth.Pick(300, 1000)} { // more than the 256 callers that a connection remembers
		bubble.Subtest(t, fmt.Sprint(users), func(t *testing.T) {
			got := costsOfAMessage(t, users)
			if got.signatures > 0 || got.ownCalls > 0 || got.calls > 2 || got.seeks > 0.5 {
				t.Errorf("a message costs %+v", got)
			}
			t.Logf("%+v", got)
		})
	}
}

func TestOnASharedStreamEachUserHasItsOwnRights(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newTokenWorld(t, 3, nil)
		all := w.chatters(20, 1)
		var users sync.WaitGroup
		for i, c := range all {
			users.Go(func() {
				for n := range 10 {
					other := all[(i+1+n)%len(all)]
					own := c.ask(appendFrame, c.conversation, n, c.name)
					foreign := c.ask(`"read": {"timeline": %q}`, other.conversation)
					posing := c.ask(appendFrame, other.conversation, "posing", other.name)
					if own.GetAppend().GetSeqId() != uint64(n+1) || foreign.GetProblem().GetStatus() != 403 ||
						posing.GetProblem().GetStatus() != 403 {
						t.Errorf("%s got %v, %v and %v", c.name, own, foreign, posing)
					}
				}
			})
		}
		if users.Wait(); w.calls.Load() > 0 {
			t.Errorf("%d calls were not on the shared stream", w.calls.Load())
		}
	})
}

// A POST has no session that the gateway would end, so only the node stands between it and the data.
func TestOnASharedStreamTokensEnd(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newTokenWorld(t, 3, nil)
		read := func(status int, user, token string) {
			t.Helper()
			for range w.Nodes() {
				w.site.want(status, "GET /v1/timelines/inbox/"+user+"/messages", "", "Authorization: Bearer "+token)
			}
		}
		short, revoked, good := w.token("a", time.Minute), w.token("b", time.Hour), w.token("c", time.Hour)
		for user, token := range map[string]string{"a": short, "b": revoked, "c": good} {
			w.append(tidemark.TimelineID("inbox/"+user), 1, 1)
			read(200, user, token)
		}
		time.Sleep(3 * time.Minute)
		must.Get(w.sdk.Access().RevokePrincipal(within(t), "b"))
		read(401, "a", short)
		read(401, "b", revoked)
		read(401, "c", good+"x")
		read(200, "c", good)
		if w.calls.Load() > 0 {
			t.Errorf("%d calls were not on the shared stream", w.calls.Load())
		}
	})
}

func TestOnASharedStreamNobodyWaitsForAnother(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newTokenWorld(t, 1, nil)
		all := w.chatters(21, 1)
		ahead := w.sdk.Position()
		ahead.Index += 1000
		for _, c := range all[1:] {
			c.send(`"read": {"timeline": %q, "consistency": {"session": {"position": %q}}}`, c.conversation,
				base64.StdEncoding.EncodeToString(ahead.Token()))
		}
		time.Sleep(100 * time.Millisecond)
		waiting, _, _ := w.Leader().Server.Service().InFlight()
		began, c := time.Now(), all[0]
		if f := c.ask(appendFrame, c.conversation, "m", c.name); f.GetAppend() == nil || waiting == 0 ||
			time.Since(began) > multiplex.Patience {
			t.Errorf("beside %d calls that wait: %v after %v", waiting, f, time.Since(began))
		}
	})
}

func TestAcknowledgementsRideAlong(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newTokenWorld(t, 3, nil)
		all := w.chatters(20, 20)
		first := all[0]
		first.ask(appendFrame, first.conversation, 1, first.name)
		time.Sleep(time.Second)
		before, began := w.Leader().Store.Applied().Index, time.Now()
		for _, c := range all {
			c.send(readFrame, c.name, c.conversation, 1)
			time.Sleep(time.Millisecond / 2)
		}
		first.send(appendFrame, first.conversation, 2, first.name)
		var answers []*pb.GatewayFrame
		for len(answers) < 2 {
			if f := first.read(); f.GetId() != 0 {
				answers = append(answers, f)
			}
		}
		entries, took := w.Leader().Store.Applied().Index-before, time.Since(began)
		if answers[0].GetAck() == nil || answers[1].GetAppend() == nil || entries != 1 || took >= multiplex.Patience {
			t.Errorf("%d entries, and after %v the answers %v", entries, took, answers)
		}

		// Any other request sees what was acknowledged before it, and does not wait for company.
		time.Sleep(time.Second)
		began = time.Now()
		first.send(readFrame, first.name, first.conversation, 2)
		first.ask(`"list_cursors": {"reader": %q, "timelines": [%q]}`, first.name, first.conversation)
		f := first.read()
		for f.GetId() == 0 {
			f = first.read()
		}
		if got := f.GetListCursors().GetCursors(); len(got) != 1 || got[0].GetReadSeqId() != 2 ||
			time.Since(began) >= multiplex.Patience {
			t.Errorf("got %v after %v", f, time.Since(began))
		}
	})
}

// A node with interceptors does not offer the stream.
func TestWithoutASharedStreamCallsGoAlone(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newTokenWorld(t, 1, func(_ string, o *rpc.Options) {
			o.ServerOptions = []grpc.ServerOption{grpc.EmptyServerOption{}}
		})
		c := w.chatters(1, 1)[0]
		w.calls.Store(0)
		appended, acked := c.ask(appendFrame, c.conversation, 1, c.name), c.ask(readFrame, c.name, c.conversation, 1)
		if appended.GetAppend() == nil || acked.GetAck() == nil || w.calls.Load() != 2 {
			t.Errorf("got %v and %v by %d calls", appended, acked, w.calls.Load())
		}
	})
}

func TestMessagesGoOnWhenTheLeaderStops(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newTokenWorld(t, 3, nil)
		var users sync.WaitGroup
		var stopped atomic.Bool
		for _, c := range w.chatters(10, 1) {
			users.Go(func() {
				for n := 0; !stopped.Load(); n++ {
					f := c.ask(appendFrame, c.conversation, n, c.name)
					if f.GetAppend().GetSeqId() != uint64(n+1) {
						t.Errorf("%s got %v", c.name, f)
						return
					}
					time.Sleep(20 * time.Millisecond)
				}
			})
		}
		time.Sleep(100 * time.Millisecond)
		w.Leader().Stop()
		time.Sleep(2 * time.Second)
		stopped.Store(true)
		users.Wait()
	})
}

func TestReceiptsAreMerged(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newTokenWorld(t, 1, nil)
		all := w.chatters(10, 10)
		merging, single := all[0], all[1]
		merging.ask(`"watch": {"receipts": ["conv/0"], "merge_receipts": true}`)
		single.ask(`"watch": {"receipts": ["conv/0"]}`)
		w.append("conv/0", 2, 1)
		time.Sleep(time.Second)
		for seq := range 2 {
			for _, c := range all[2:] {
				c.send(readFrame, c.name, c.conversation, seq+1)
			}
			time.Sleep(2 * multiplex.Patience)
		}
		for range 2 * len(all[2:]) {
			if f := single.next(); f.GetReceipt() == nil {
				t.Fatalf("without merging comes %v", f)
			}
		}
		receipts := merging.next().GetReceipts().GetReceipts()
		for _, r := range receipts {
			if r.GetReadSeqId() != 2 {
				t.Errorf("got %v", r)
			}
		}
		if len(receipts) != len(all[2:]) {
			t.Errorf("the frame has %d receipts", len(receipts))
		}

		// Its user's own mark reaches a device that closes the conversation before the tick.
		must.Get(w.as(w.token(merging.name, time.Hour)).Ack(within(t), "u0", client.AckItem{Timeline: "conv/0", Read: 1}))
		time.Sleep(receiptTick / 4)
		merging.ask(`"watch": {}`)
		if r := merging.next().GetReceipt(); r.GetReader() != "u0" {
			t.Errorf("got %v", r)
		}

		// What was gathered does not reach one who is removed before the tick.
		time.Sleep(time.Second)
		merging.ask(`"watch": {"receipts": ["conv/0"], "merge_receipts": true}`)
		time.Sleep(time.Second)
		single.ask(readFrame, single.name, single.conversation, 1)
		must.Get(w.sdk.SetParticipants(within(t), "conv/0", tidemark.ParticipantChange{Remove: []tidemark.Principal{"u0"}}))
		time.Sleep(time.Second)
		merging.ask(`"ping": {}`)
		for _, f := range merging.news {
			if f.GetReceipts() != nil {
				t.Errorf("after the removal comes %v", f)
			}
		}
	})
}
