package gateway

import (
	"context"
	"fmt"
	"path"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc"

	"tidemark"
	"tidemark/internal/api/affinity"
	"tidemark/internal/api/forwarding"
	"tidemark/internal/api/multiplex"
	"tidemark/internal/api/multiplex/multiplexpb"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
)

const followFeeds = `"subscribe": {"timelines": [{"timeline": "inbox/bob"}, {"timeline": "inbox/bob/d"}, ` +
	`{"timeline": "broadcast"}]}`

func TestAnAppStartAsksOneNodeEachQuestionOnce(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := messengerWorld(t, 3)
		var mu sync.Mutex
		calls, nodes := map[string]int{}, map[string]bool{}
		count := func(ctx context.Context, method string, request, reply any, conn *grpc.ClientConn,
			invoke grpc.UnaryInvoker, options ...grpc.CallOption,
		) error {
			if tokenOf(ctx) != "" {
				mu.Lock()
				calls[path.Base(method)]++
				reads, _ := request.(*multiplexpb.Reads)
				for _, part := range reads.GetParts() {
					calls[path.Base(part.GetMethod())]++
				}
				nodes[conn.Target()] = true
				mu.Unlock()
			}
			return invoke(ctx, method, request, reply, conn, options...)
		}
		s := w.gateway(func(o *Options) { o.DialOptions = append(o.DialOptions, grpc.WithChainUnaryInterceptor(count)) })
		token := w.key("b", "bob", 0)
		isOpen := func() bool {
			part := &multiplexpb.Call{Method: pb.AccessService_WhoAmI_FullMethodName}
			ctx := forwarding.Read(affinity.With(withToken(within(t), token), "bob"))
			request := &multiplexpb.Reads{Parts: []*multiplexpb.Call{part}}
			return s.cluster.devices.Forward(ctx, multiplex.ReadsMethod, request, &multiplexpb.ReadAnswers{}) == nil
		}
		for range 3 { // the gateway finds the leader, and opens a stream to it
			eventually(t, "the stream is open", isOpen)
			time.Sleep(10 * time.Millisecond)
		}
		clear(calls)
		clear(nodes)
		d := s.connect(`"token": %q, "user": "bob", "device": "d"`, token)
		d.ok(followFeeds)
		d.ok(syncBob)
		mu.Lock()
		defer mu.Unlock()
		if fmt.Sprint(calls) != "map[Can:3 Reads:1 SyncDialogs:1 WhoAmI:1]" || len(nodes) != 1 {
			t.Errorf("got %v at %v", calls, nodes)
		}
	})
}

func TestPermitsEndWithAChangeOfAccess(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := messengerWorld(t, 1)
		d := w.gateway(nil).connect(`"token": %q, "device": "d"`, w.key("b", "bob", 0))
		d.ok(`"unsubscribe": "broadcast"`) // so the hello is done
		w.grant(tidemark.Grant{Subject: "bob", Verbs: tidemark.VerbTail, Scope: "inbox/bob", Exact: true, Deny: true})
		w.grant(tidemark.Grant{Subject: "bob", Verbs: tidemark.VerbTail, Scope: broadcastTimeline})
		time.Sleep(permitLife / 4)
		d.ok(followFeeds)
		var refused []string
		for _, f := range d.received() {
			if f.GetEnded() != nil {
				refused = append(refused, f.GetEnded().GetMetadata()["timeline"])
			}
		}
		if fmt.Sprint(refused) != "[inbox/bob]" {
			t.Errorf("%v are refused", refused)
		}
	})
}
