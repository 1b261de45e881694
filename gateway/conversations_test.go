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
			return gate.do(t.Context(), &pb.AppendRequest{Timeline: timeline}, func() error {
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
