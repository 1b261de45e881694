package gateway

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

func TestABusyConversationLeavesCallsForOthers(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const members = 200
		calls := newCalls()
		calls.underWay.Resize(minCallsUnderWay)
		gate, applied, outcomes := newConversations(calls), make(chan struct{}), make(chan error, members)
		send := func(user, timeline string, work func()) error {
			return gate.do(withToken(t.Context(), user), &pb.AppendRequest{Timeline: timeline}, func() error {
				return calls.do(t.Context(), user, pb.TimelineService_Append_FullMethodName, func(context.Context) error {
					work()
					return nil
				})
			})
		}
		for n := range members {
			go func() { outcomes <- send(fmt.Sprint(n), "conv/large", func() { <-applied }) }()
		}
		synctest.Wait()
		began := time.Now()
		if err := send("outsider", "conv/direct", func() {}); err != nil || time.Since(began) > 0 {
			t.Errorf("a direct message took %v: %v", time.Since(began), err)
		}
		for range members - minCallsUnderWay/4 {
			if err := <-outcomes; !errors.Is(err, tidemark.ErrOverloaded) {
				t.Errorf("a message that found no room got %v", err)
			}
		}
		close(applied)
	})
}

func TestOneTokenLeavesRoomInItsConversation(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		calls := newCalls()
		calls.underWay.Resize(minCallsUnderWay)
		gate, applied := newConversations(calls), make(chan struct{})
		defer close(applied)
		batch := &pb.AppendBatchRequest{Items: []*pb.AppendRequest{{Timeline: "conv/1"}}}
		for range minCallsUnderWay {
			go gate.do(withToken(t.Context(), "bot"), batch, func() error {
				<-applied
				return nil
			})
		}
		synctest.Wait()
		if used := gate.writing.Used(); used != minCallsUnderWay/8 {
			t.Errorf("the bot has %d calls in flight", used)
		}
		if err := gate.do(withToken(t.Context(), "ann"), batch.Items[0], func() error { return nil }); err != nil {
			t.Errorf("another member got %v", err)
		}
	})
}
