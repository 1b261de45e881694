package client_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/bubble"
)

// notKnown checks that err says that the outcome is unknown, and nothing more definite.
func notKnown(t *testing.T, err error, cause error) *client.UnknownOutcomeError {
	t.Helper()
	var unknown *client.UnknownOutcomeError
	if !errors.As(err, &unknown) || !errors.Is(err, tidemark.ErrOutcomeUnknown) || cause != nil && !errors.Is(err, cause) {
		t.Fatalf("got %v, want an unknown outcome by %v", err, cause)
	}
	for _, mild := range []error{tidemark.ErrNotLeader, tidemark.ErrNoLeader, tidemark.ErrOverloaded, tidemark.ErrStopping, tidemark.ErrSequenceConflict} {
		if errors.Is(err, mild) {
			t.Errorf("unknown outcome %v also is %v", err, mild)
		}
	}
	return unknown
}

// Whether the append was applied or not, the error says that the outcome is unknown and has the
// draft that settles it.
func TestDeadlineAfterSendingIsUnknown(t *testing.T) {
	t.Parallel()
	for name, f := range map[string]fault{"applied": {mute: true}, "not applied": {mute: true, skip: true}} {
		bubble.Subtest(t, name, func(t *testing.T) {
			c := newCluster(t, 1)
			c.nodes[0].script("AppendStream", f)
			cl := dial(t, c.endpoints(), client.WithStallTimeout(400*time.Millisecond))
			ctx := expireWhen(func() bool {
				return c.nodes[0].count("AppendStream") > 0 && (f.skip || len(c.ids("conv/1")) > 0)
			})
			_, err := cl.Append(ctx, client.Draft{Timeline: "conv/1", Payload: []byte("hello")})
			unknown := notKnown(t, err, context.DeadlineExceeded)
			if unknown.Draft.ID == "" || unknown.Draft.ClientTime.IsZero() {
				t.Fatalf("draft to retry is %+v", unknown.Draft)
			}
			result := mustAppend(t, cl, unknown.Draft)
			if result.SeqID != 1 || result.Duplicate == f.skip {
				t.Errorf("retry said %+v", result)
			}
			if ids := c.ids("conv/1"); len(ids) != 1 || ids[0] != string(unknown.Draft.ID) {
				t.Errorf("timeline has %v", ids)
			}
		})
	}
}

// Once an attempt may have been applied, later failures that changed nothing do not make the
// outcome known.
func TestUnknownSurvivesRetries(t *testing.T) { bubble.Run(t, testUnknownSurvivesRetries) }
func testUnknownSurvivesRetries(t *testing.T) {
	c := newCluster(t, 1)
	c.nodes[0].script("AppendStream", fault{cut: true})
	c.nodes[0].script("AppendStream", fault{delay: 50 * time.Millisecond, skip: true, err: reasoned(codes.Unavailable, "NO_LEADER", 0)})
	// Every later attempt is refused. By the third attempt, the client has seen a refusal.
	c.nodes[0].setRandom(func() *fault {
		return &fault{skip: true, err: reasoned(codes.Unavailable, "NO_LEADER", time.Millisecond)}
	})
	ctx := expireWhen(func() bool { return c.nodes[0].count("AppendStream") >= 3 })
	_, err := dial(t, c.endpoints()).Append(ctx, draft("m1"))
	notKnown(t, err, context.DeadlineExceeded)
}

// A refusal settles an earlier attempt only if that attempt can no longer be applied.
func TestConflictAfterUnknown(t *testing.T) {
	t.Parallel()
	refuse := func(expected, last uint64) fault {
		return fault{skip: true, err: itemError{toItem(conflict(expected, last))}}
	}
	lost := fault{cut: true, skip: true}
	bubble.Subtest(t, "settled", func(t *testing.T) {
		c := newCluster(t, 1)
		c.nodes[0].script("AppendStream", lost, refuse(3, 5))
		_, err := dial(t, c.endpoints()).Append(testContext(t), draft("m1"), client.ExpectLastSeqID(3))
		if !errors.Is(err, tidemark.ErrSequenceConflict) || errors.Is(err, tidemark.ErrOutcomeUnknown) {
			t.Errorf("got %v", err)
		}
	})
	bubble.Subtest(t, "open", func(t *testing.T) {
		c := newCluster(t, 1)
		c.nodes[0].script("AppendStream", lost, refuse(7, 5))
		_, err := dial(t, c.endpoints()).Append(testContext(t), draft("m1"), client.ExpectLastSeqID(7))
		notKnown(t, err, nil)
	})
}

// Without a connection nothing was sent.
func TestDeadlineBeforeSendingIsDefinite(t *testing.T) {
	bubble.Run(t, testDeadlineBeforeSendingIsDefinite)
}

func testDeadlineBeforeSendingIsDefinite(t *testing.T) {
	c := dial(t, []string{unused(t)})
	short := func() context.Context {
		ctx, cancel := context.WithTimeout(context.Background(), 100*time.Millisecond)
		t.Cleanup(cancel)
		return ctx
	}
	_, err1 := c.Append(short(), draft("m1"))
	_, err2 := c.AppendBatch(short(), []client.Draft{draft("m1")})
	_, err3 := c.Ack(short(), "bob", client.AckItem{Timeline: "conv/1", Read: 1})
	_, err4 := c.Cluster().AddMember(short(), "n4", "x:1")
	for _, err := range []error{err1, err2, err3, err4} {
		if !errors.Is(err, context.DeadlineExceeded) || errors.Is(err, tidemark.ErrOutcomeUnknown) {
			t.Errorf("got %v", err)
		}
	}
}

// A write whose every attempt was refused was not applied, for whatever reason the client stops
// trying. The error names the refusal.
func TestRefusedEverywhereIsNotSent(t *testing.T) {
	t.Parallel()
	for name, write := range map[string]func(context.Context, *client.Client) error{
		"AppendStream": func(ctx context.Context, c *client.Client) error { _, err := c.Append(ctx, draft("m1")); return err },
		"AppendBatch": func(ctx context.Context, c *client.Client) error {
			_, err := c.AppendBatch(ctx, []client.Draft{draft("m1")})
			return err
		},
		"Ack": func(ctx context.Context, c *client.Client) error {
			_, err := c.Ack(ctx, "bob", client.AckItem{Timeline: "conv/1", Read: 1})
			return err
		},
	} {
		bubble.Subtest(t, name, func(t *testing.T) {
			c := newCluster(t, 1)
			c.nodes[0].setDeny(reasoned(codes.Unavailable, "NO_LEADER", 200*time.Millisecond))
			ctx, cancel := context.WithCancel(testContext(t))
			defer cancel()
			var refused atomic.Int64
			// The caller gives up between two attempts. The second is some time away.
			err := write(ctx, dial(t, c.endpoints(), noStalls, client.WithObserver(func(a client.Attempt) {
				if a.Operation != name || !errors.Is(a.Err, tidemark.ErrNoLeader) {
					return
				}
				switch refused.Add(1) {
				case 1: // the pause after the next refusal must outlast a late timer
					c.nodes[0].setDeny(reasoned(codes.Unavailable, "NO_LEADER", 10*time.Second))
				case 2:
					time.AfterFunc(50*time.Millisecond, cancel)
				}
			})))
			var notSent *client.NotSentError
			if !errors.As(err, &notSent) || !errors.Is(err, tidemark.ErrNoLeader) || !errors.Is(err, context.Canceled) || errors.Is(err, tidemark.ErrOutcomeUnknown) {
				t.Errorf("got %v", err)
			}
		})
	}
}

// An append that was refused for now does not count as sent. A later final refusal is therefore its
// outcome.
func TestFinalAfterRefusal(t *testing.T) { bubble.Run(t, testFinalAfterRefusal) }
func testFinalAfterRefusal(t *testing.T) {
	c := newCluster(t, 1)
	later := fault{skip: true, err: reasoned(codes.Unavailable, "NOT_LEADER", 0)}
	never := fault{skip: true, err: itemError{toItem(reasoned(codes.FailedPrecondition, "UPGRADE_INCOMPLETE", 0))}}
	c.nodes[0].script("AppendStream", later, later, never)
	if _, err := dial(t, c.endpoints(), noStalls).Append(testContext(t), draft("m1")); !errors.Is(err, tidemark.ErrUpgradeIncomplete) || errors.Is(err, tidemark.ErrOutcomeUnknown) {
		t.Errorf("Append got %v", err)
	}
	c.nodes[0].script("AppendBatch", later)
	c.nodes[0].script("item", fault{skip: true, err: reasoned(codes.FailedPrecondition, "UPGRADE_INCOMPLETE", 0)})
	if _, err := dial(t, c.endpoints(), noStalls).AppendBatch(testContext(t), []client.Draft{draft("m2")}); !errors.Is(err, tidemark.ErrUpgradeIncomplete) || errors.Is(err, tidemark.ErrOutcomeUnknown) {
		t.Errorf("AppendBatch got %v", err)
	}
}

func TestEndedContextSendsNothing(t *testing.T) { bubble.Run(t, testEndedContextSendsNothing) }
func testEndedContextSendsNothing(t *testing.T) {
	c := newCluster(t, 1)
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	_, err := dial(t, c.endpoints()).Append(ctx, draft("m1"))
	if !errors.Is(err, context.Canceled) || errors.Is(err, tidemark.ErrOutcomeUnknown) {
		t.Errorf("got %v", err)
	}
	if n := c.nodes[0].count("AppendStream"); n != 0 {
		t.Errorf("%d appends were sent", n)
	}
}

// Only an attempt that certainly changed nothing is repeated.
func TestMembershipIsNotRepeated(t *testing.T) { bubble.Run(t, testMembershipIsNotRepeated) }
func testMembershipIsNotRepeated(t *testing.T) {
	c := newCluster(t, 1)
	c.nodes[0].script("AddMember",
		fault{skip: true, err: reasoned(codes.Unavailable, "NOT_LEADER", 0)},
		fault{skip: true, err: reasoned(codes.Unavailable, "NO_LEADER", 0)},
		fault{err: status.Error(codes.Unavailable, "gone")})
	_, err := dial(t, c.endpoints(), noStalls).Cluster().AddMember(testContext(t), "n4", "x:1")
	if !errors.Is(err, tidemark.ErrOutcomeUnknown) || c.nodes[0].count("AddMember") != 3 {
		t.Errorf("got %v after %d calls", err, c.nodes[0].count("AddMember"))
	}
}

// A refusal that a later state could reverse settles nothing.
func TestAckAfterUnknown(t *testing.T) { bubble.Run(t, testAckAfterUnknown) }
func testAckAfterUnknown(t *testing.T) {
	c := newCluster(t, 1)
	c.nodes[0].script("Ack", fault{cut: true, skip: true}, fault{skip: true, err: errNoTimeline})
	_, err := dial(t, c.endpoints()).Ack(testContext(t), "bob", client.AckItem{Timeline: "conv/1", Read: 1})
	if !errors.Is(err, tidemark.ErrOutcomeUnknown) || errors.Is(err, tidemark.ErrTimelineNotFound) {
		t.Errorf("got %v", err)
	}
}

// A caller may stop waiting, and wait again.
func TestWaitDoesNotEndTheAppend(t *testing.T) { bubble.Run(t, testWaitDoesNotEndTheAppend) }
func testWaitDoesNotEndTheAppend(t *testing.T) {
	c := newCluster(t, 1)
	c.nodes[0].script("AppendStream", fault{delay: 100 * time.Millisecond})
	pending, err := dial(t, c.endpoints()).AppendAsync(context.Background(), draft("m1"))
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	_, err = pending.Wait(ctx)
	notKnown(t, err, context.Canceled)
	if result, err := pending.Wait(testContext(t)); err != nil || result.SeqID != 1 || pending.ID() != "m1" {
		t.Errorf("got %+v, %v", result, err)
	}
	select {
	case <-pending.Done():
	default:
		t.Error("is not done after Wait")
	}
}

// The context of AppendAsync applies to the whole append.
func TestAsyncContextEndsTheAppend(t *testing.T) { bubble.Run(t, testAsyncContextEndsTheAppend) }
func testAsyncContextEndsTheAppend(t *testing.T) {
	c := newCluster(t, 1)
	c.nodes[0].script("AppendStream", fault{mute: true})
	ctx := expireWhen(func() bool { return c.nodes[0].count("AppendStream") > 0 })
	pending, err := dial(t, c.endpoints(), noStalls).AppendAsync(ctx, draft("m1"))
	if err != nil {
		t.Fatal(err)
	}
	<-pending.Done()
	_, err = pending.Wait(testContext(t))
	notKnown(t, err, context.DeadlineExceeded)
}
