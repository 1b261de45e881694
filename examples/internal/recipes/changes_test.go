package recipes

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
)

// feedLog is a FeedStore that keeps the payloads of the messages.
type feedLog struct {
	position tidemark.ChangePosition
	payloads []string
	// failure, if set, makes each transaction fail without an effect.
	failure error
}

func (l *feedLog) Position(context.Context) (tidemark.ChangePosition, error) {
	return l.position, nil
}

func (l *feedLog) Commit(_ context.Context, changes []client.Change, position tidemark.ChangePosition) error {
	if l.failure != nil {
		return l.failure
	}
	for _, change := range changes {
		l.payloads = append(l.payloads, string(change.Message.Payload))
	}
	l.position = position
	return nil
}

func TestFollowChangesAppliesEachOnce(t *testing.T) { bubble.Run(t, testFollowChangesAppliesEachOnce) }
func testFollowChangesAppliesEachOnce(t *testing.T) {
	nodes := rpctest.Start(t, 1, rpctest.Options{})
	c := must.Get(client.New(nodes.Addresses(), client.WithDialOptions(bubble.DialOption(t))))
	defer c.Close()
	full := errors.New("the disk is full")
	store := &feedLog{}

	// Each step appends a message, and starts the consumer again.
	for _, step := range []struct {
		timeline tidemark.TimelineID
		payload  string
		failure  error
		wantErr  error
		want     []string
	}{
		{"conv/1", "first", nil, context.DeadlineExceeded, []string{"first"}},
		{"conv/2", "second", full, full, []string{"first"}},
		{"audit/1", "no conversation", nil, context.DeadlineExceeded, []string{"first", "second"}},
	} {
		// The time is virtual, so the deadline passes only when the consumer has nothing left to do.
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		must.Get(c.Append(ctx, client.Draft{Timeline: step.timeline, Payload: []byte(step.payload)}))
		store.failure = step.failure
		err := FollowChanges(ctx, c, store)
		cancel()
		if !errors.Is(err, step.wantErr) || !slices.Equal(store.payloads, step.want) {
			t.Fatalf("after %q: got %q and %v, want %q and %v",
				step.payload, store.payloads, err, step.want, step.wantErr)
		}
	}
}
