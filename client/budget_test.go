package client_test

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc/codes"

	"tidemark"
	"tidemark/internal/testbed/bubble"
)

// Without a budget, these callers would make thousands of attempts.
func TestRetriesOfAnOverloadHaveABudget(t *testing.T) {
	bubble.Run(t, testRetriesOfAnOverloadHaveABudget)
}

func testRetriesOfAnOverloadHaveABudget(t *testing.T) {
	c := newCluster(t, 1)
	n, cl := c.nodes[0], dial(t, c.endpoints())
	mustAppend(t, cl, draft("m1"))
	const callers = 50
	retries := func() (made, earnedByTime int) {
		n.setDeny(reasoned(codes.ResourceExhausted, "OVERLOADED", time.Millisecond))
		defer n.setDeny(nil)
		before, began := n.count("Read"), time.Now()
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		var all sync.WaitGroup
		for range callers {
			all.Go(func() {
				if _, err := cl.Read(ctx, "conv/1"); !errors.Is(err, tidemark.ErrOverloaded) {
					t.Errorf("got %v, want the refusal", err)
				}
			})
		}
		all.Wait()
		return n.count("Read") - before - callers, int(10*time.Since(began).Seconds()) + 1
	}
	if made, byTime := retries(); made < 100 || made > 100+byTime {
		t.Errorf("%d retries from a full budget", made)
	}
	began := time.Now()
	for range 400 {
		if _, err := cl.Read(testContext(t), "conv/1"); err != nil {
			t.Fatal(err)
		}
	}
	meanwhile := int(10*time.Since(began).Seconds()) + 2
	if made, byTime := retries(); made < 40 || made > 40+byTime+meanwhile {
		t.Errorf("%d retries after 400 successes", made)
	}
}
