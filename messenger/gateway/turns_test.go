package gateway

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"tidemark"
	"tidemark/internal/api/multiplex"
	"tidemark/internal/overload"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
)

func TestMessagesPassOtherRequestsOfSessions(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := newCalls()
		c.underWay.Resize(1)
		var order []string
		turns := make(chan struct{})
		call := func(name, method string, s *session) {
			go func() {
				err := c.do(context.WithValue(t.Context(), sessionKey{}, s), name, method, func(context.Context) error {
					order = append(order, name)
					<-turns
					return nil
				})
				if err != nil {
					order = append(order, fmt.Sprint(name, ": ", err))
				}
			}()
			synctest.Wait()
		}
		const appends, acks = pb.TimelineService_Append_FullMethodName, pb.TimelineService_Ack_FullMethodName
		writer := &session{}
		call("first", appends, &session{})
		call("late", appends, &session{})
		call("ack", acks, &session{})
		call("list before a message", pb.TimelineService_ListCursors_FullMethodName, writer)
		time.Sleep(2 * maxQueueTime)
		call("message", appends, &session{})
		writer.mu.Lock()
		must.Get(0, writer.in.add(request{DeviceFrame: &pb.DeviceFrame{
			Request: &pb.DeviceFrame_Append{Append: &pb.AppendRequest{}},
		}}, maxRequests))
		writer.mu.Unlock()
		synctest.Wait()
		c.congestion.Most = 1
		for range 4 {
			turns <- struct{}{}
			synctest.Wait()
		}
		want := fmt.Sprint("first, late: ", errTooManyCalls, ", message, list before a message, ack")
		if got := strings.Join(order, ", "); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	})
}

func TestAnAcknowledgementMovesUpForTheAppendBehindIt(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newTokenWorld(t, 1, nil)
		c := w.chatters(1, 1)[0]
		c.ask(appendFrame, c.conversation, 1, c.name)
		calls, reads := w.site.cluster.calls, overload.Client{Class: overload.History}
		for calls.underWay.TakeNow(reads, 1) {
		}
		takeAllTurns(w.site.cluster.crowd.marks)
		began := time.Now()
		c.send(readFrame, c.name, c.conversation, 1)
		if f := c.ask(appendFrame, c.conversation, 2, c.name); f.GetAck() == nil || time.Since(began) > maxQueueTime/2 {
			t.Errorf("got %v after %v", f, time.Since(began))
		}
	})
}

// readAhead has a user make reads that wait at the node for a position of the future. They end with the test.
func (w *tokenWorld) readAhead(ctx context.Context, user string, reads int) {
	w.append(tidemark.TimelineID("inbox/"+user), 1, 1)
	ahead := w.sdk.Position()
	ahead.Index += 1000
	ctx, cancel := context.WithCancel(withToken(ctx, w.token(user, time.Hour)))
	var running sync.WaitGroup
	for range reads {
		running.Go(func() {
			request := &pb.ReadRequest{Timeline: "inbox/" + user, Consistency: &pb.Consistency{
				Level: &pb.Consistency_Session_{Session: &pb.Consistency_Session{Position: ahead.Token()}},
			}}
			err := w.site.cluster.Invoke(ctx, pb.TimelineService_Read_FullMethodName, request, &pb.ReadResponse{})
			if ctx.Err() == nil && !errors.Is(err, tidemark.ErrOverloaded) {
				w.t.Errorf("a read of the future has ended with %v", err)
			}
		})
	}
	w.t.Cleanup(func() {
		cancel()
		running.Wait()
	})
	time.Sleep(50 * time.Millisecond)
}

func TestSlowReadsLeaveRoomAtTheLowestLimit(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newTokenWorld(t, 1, nil)
		c := w.chatters(1, 1)[0]
		w.site.cluster.calls.congestion.Most = minCallsUnderWay
		w.site.cluster.calls.underWay.Resize(minCallsUnderWay)
		quickly := func(request string, args ...any) {
			t.Helper()
			began := time.Now()
			if f := c.ask(request, args...); f.GetProblem() != nil || time.Since(began) > multiplex.Patience {
				t.Errorf("got %v after %v", f, time.Since(began))
			}
		}
		w.readAhead(within(t), "one", 150)
		quickly(appendFrame, c.conversation, 1, c.name)
		quickly(`"read": {"timeline": %q}`, c.conversation)
		for i := range 10 {
			w.readAhead(within(t), fmt.Sprint("many", i), 20)
		}
		quickly(appendFrame, c.conversation, 2, c.name)
	})
}

func TestACancelledCallEndsAtTheNode(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newTokenWorld(t, 1, nil)
		ctx, cancel := context.WithCancel(within(t))
		w.readAhead(ctx, "one", 100)
		before, _, _ := w.Leader().Server.Service().InFlight()
		cancel()
		time.Sleep(50 * time.Millisecond)
		if after, _, _ := w.Leader().Server.Service().InFlight(); before < 100 || after > 0 || w.calls.Load() > 0 {
			t.Errorf("the node has %d of %d calls, and %d were not on the stream", after, before, w.calls.Load())
		}
	})
}

// The guard asks the cluster for the caller's rights with the context of the append.
func TestAStoredMessageIsFoundForADeviceThatTakesEncodedAnswers(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newTokenWorld(t, 1, nil)
		w.grant(tidemark.Grant{Subject: "shop", Verbs: tidemark.VerbAppend | tidemark.VerbAppendAs, Scope: "x/"})
		c, key := w.site.cluster, w.key("shop", "shop", 0)
		c.guard.rates = newAppendRates(0.01, 1)
		s := &session{gateway: w.site.Gateway, user: "shop"}
		s.version.Store(w.site.Gateway.metrics.delivery.unknown)
		for try := range 2 {
			request, reply := &pb.AppendRequest{Timeline: "x/1", MessageId: "m", Sender: "bob"}, &pb.AppendResponse{}
			ctx := context.WithValue(withToken(within(t), key), sessionKey{}, s)
			ctx = multiplex.WithOptions(ctx, multiplex.Options{Reply: reply, Undecoded: true})
			err := c.Invoke(ctx, pb.TimelineService_Append_FullMethodName, request, reply)
			if err != nil || len(reply.ProtoReflect().GetUnknown()) == 0 {
				t.Errorf("try %d: %v, %v", try, reply, err)
			}
		}
	})
}
