package gateway

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc"

	"tidemark"
	"tidemark/client"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bare"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
)

func (w *world) invite(id tidemark.TimelineID, joins ...tidemark.Join) {
	ctx := within(w.t)
	must.Get(w.sdk.SetParticipants(ctx, id, bare.IfNew(ctx, w.sdk, id, tidemark.ParticipantChange{Add: joins})))
}

const helloInConversation = `"token": %q, "device": "d", "subscribe": [{"timeline": "conv/1"}]`

func TestAJoinOrARemovalCostsOtherSessionsNoCall(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := messengerWorld(t, 1)
		var calls atomic.Int64
		count := func(ctx context.Context, method string, request, reply any, conn *grpc.ClientConn,
			invoke grpc.UnaryInvoker, options ...grpc.CallOption,
		) error {
			// The gateway probes the cluster by the clock, with a Can about no timeline.
			if can, isCan := request.(*pb.CanRequest); !isCan || can.GetTimeline() != "" {
				calls.Add(1)
			}
			return invoke(ctx, method, request, reply, conn, options...)
		}
		s := w.gateway(func(o *Options) {
			o.DialOptions = append(o.DialOptions, grpc.WithChainUnaryInterceptor(count))
		})
		var devices []*device
		for i := range 10 {
			user := tidemark.Principal(fmt.Sprint("u", i))
			w.invite("conv/1", tidemark.Join{User: user})
			devices = append(devices, s.connect(helloInConversation, w.key(string(user), user, 0)))
			devices[i].ask(`"watch": {"receipts": ["conv/1"]}`)
		}
		callsOf := func(change tidemark.ParticipantChange) int64 {
			synctest.Wait()
			calls.Store(0)
			must.Get(w.sdk.SetParticipants(within(t), "conv/1", change))
			time.Sleep(time.Second) // of virtual time, for checks that are paced
			return calls.Load()
		}
		joined := callsOf(tidemark.ParticipantChange{Add: []tidemark.Join{{User: "stranger"}}})
		removed := callsOf(tidemark.ParticipantChange{Remove: []tidemark.Principal{"stranger"}})
		if joined+removed != 0 {
			t.Errorf("a join costs %d calls, and a removal %d", joined, removed)
		}
		own := callsOf(tidemark.ParticipantChange{Remove: []tidemark.Principal{"u0"}})
		if own == 0 || own > 3 {
			t.Errorf("the removal of a user with a session costs %d calls", own)
		}
	})
}

func TestMoreHistoryEndsASubscriptionForAMoment(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := messengerWorld(t, 1)
		w.append("conv/1", 1, 1)
		w.invite("conv/1", tidemark.Join{User: "bob"})
		bob := w.gateway(nil).connect(helloInConversation, w.key("b", "bob", 0))
		for bob.next().GetCaughtUp() == nil {
		}
		w.invite("conv/1", tidemark.Join{User: "bob", First: 1})
		must.Get(w.sdk.Revise(within(t), "conv/1", 1, client.Content{Payload: []byte("edited")}))
		if f := bob.next(); f.GetEnded().GetTitle() != "STALE" {
			t.Fatalf("got %v", f)
		}
		bob.ask(`"subscribe": {"timelines": [{"timeline": "conv/1", "after_seq_id": 1}]}`)
		if got := lines(bob.next().GetMessages().GetMessages()); fmt.Sprint(got) != "[2:edited]" {
			t.Errorf("got %q", got)
		}
	})
}

func TestOneDeviceIsSignedOutForGood(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := messengerWorld(t, 1)
		s, token := w.gateway(nil), w.key("b", "bob", 0)
		const hello = `"token": %q, "device": %q`
		phone, laptop := s.connect(hello, token, "phone"), s.connect(hello, token, "laptop")
		must.Get(w.sdk.Access().SignOut(within(t), "bob", "phone"))
		phone.goodbye("PERMISSION_DENIED", 1008)
		again := s.dial(ProtobufProtocol).ask(`"hello": {`+hello+`}`, w.key("new", "bob", 0), "phone")
		if again.GetGoodbye().GetTitle() != "PERMISSION_DENIED" {
			t.Errorf("with a new key the device gets %v", again)
		}
		if f := laptop.ask(`"ping": {}`); f.GetPong() == nil {
			t.Errorf("the other device gets %v", f)
		}
	})
}

func TestPrivateReadMarksEndTheReceiptsOfOthers(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := messengerWorld(t, 1)
		w.invite("conv/1", tidemark.Join{User: "alice"}, tidemark.Join{User: "bob"})
		w.append("conv/1", 2, 1)
		alice, token := w.as(w.key("a", "alice", 0)), w.key("b", "bob", 0)
		w.grant(tidemark.Grant{Subject: "bob", Verbs: tidemark.VerbRead, Scope: "presence/"})
		bob := w.attached("g", nil).connect(`"token": %q, "device": "d"`, token)
		bob.ask(`"watch": {"receipts": ["conv/1"]}`)
		bob.ask(`"watch": {"receipts": ["conv/1"], "presence": ["bob"]}`)
		bob.awaitPresence("bob", 1) // so the leader has the watches
		must.Get(alice.Ack(within(t), "alice", client.AckItem{Timeline: "conv/1", Read: 1}))
		if f := bob.next(); f.GetReceipt().GetReader() != "alice" {
			t.Fatalf("got %v", f)
		}
		must.Get(w.sdk.SetParticipants(within(t), "conv/1", tidemark.ParticipantChange{PrivateReadMarks: new(true)}))
		must.Get(alice.Ack(within(t), "alice", client.AckItem{Timeline: "conv/1", Read: 2}))
		time.Sleep(time.Second) // of virtual time: receipts are collected for a while
		must.Get(w.as(token).Ack(within(t), "bob", client.AckItem{Timeline: "conv/1", Read: 2}))
		if f := bob.next(); f.GetReceipt().GetReader() != "bob" {
			t.Errorf("got %v", f)
		}
	})
}
