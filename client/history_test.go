package client_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync/atomic"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

// After a restore, one session read fails, whether a read or another call is the first to notice.
// The session then starts again with what the client has seen since.
func TestSessionAfterARestore(t *testing.T) { bubble.Run(t, testSessionAfterARestore) }
func testSessionAfterARestore(t *testing.T) {
	c, cl := filled(t, 4)
	// session is the position that a session read has sent.
	session := func(want error) tidemark.Position {
		t.Helper()
		if _, err := cl.Read(testContext(t), "conv/1", client.Session()); !errors.Is(err, want) {
			t.Fatalf("got %v, want %v", err, want)
		}
		position, err := tidemark.ParsePosition("position", c.nodes[0].lastLevel().GetSession().GetPosition())
		if err != nil {
			t.Fatal(err)
		}
		return position
	}
	refuse := func() {
		metadata := []string{"cluster_id", c.history.Cluster.String(), "epoch", "1"}
		c.nodes[0].script("Read", fault{err: reasoned(codes.OutOfRange, "HISTORY_CHANGED", 0, metadata...)})
	}
	for restored := byte(1); restored <= 5; restored += 2 {
		c.restore(restored)
		first := mustAppend(t, cl, draft(fmt.Sprint("first", restored))).Position
		if restored > 1 { // a cluster had no id before
			refuse()
			session(tidemark.ErrHistoryChanged)
		}
		if sent := session(nil); sent != first {
			t.Errorf("the session goes on at %v, want %v", sent, first)
		}
		c.restore(restored + 1)
		refuse()
		if sent := session(tidemark.ErrHistoryChanged); sent != first {
			t.Errorf("the session is at %v, want %v", sent, first)
		}
		if sent := session(nil); sent != (tidemark.Position{History: c.history}) {
			t.Errorf("the new session starts at %v", sent)
		}
	}
}

// twoHistories returns clients of two clusters and the digests of a timeline. The first cluster has
// all messages of it; the second has the first few of them and then three others.
func twoHistories(t *testing.T, messages, common int) (first, second *client.Client, digests []client.Digest) {
	t.Helper()
	first = dialReal(t, rpctest.Start(t, 1, rpctest.Options{}).Addresses())
	second = dialReal(t, rpctest.Start(t, 1, rpctest.Options{}).Addresses())
	drafts := make([]client.Draft, messages)
	for i := range drafts {
		drafts[i] = client.Draft{Timeline: "conv/1", ID: tidemark.MessageID(fmt.Sprint("m", i)), Payload: []byte("x")}
	}
	for len(drafts) > 0 {
		n := min(len(drafts), tidemark.MaxBatchMessages)
		if _, err := first.AppendBatch(testContext(t), drafts[:n]); err != nil {
			t.Fatal(err)
		}
		drafts = drafts[n:]
	}
	for message, err := range first.Messages(testContext(t), "conv/1", client.PageSize(1000)) {
		if err != nil {
			t.Fatal(err)
		}
		if len(digests) < common {
			if _, err := second.Import(testContext(t), "conv/1", tidemark.Digest{}, []client.Message{message}); err != nil {
				t.Fatal(err)
			}
		}
		digests = append(digests, client.Digest{SeqID: message.SeqID, Digest: message.Digest})
	}
	for i := range 3 {
		mustAppend(t, second, client.Draft{Timeline: "conv/1", ID: tidemark.MessageID(fmt.Sprint("other", i))})
	}
	return first, second, digests
}

// A device that meets another history learns that from Sync and from a tail, finds the last equal
// message, and continues from there.
func TestAnotherHistory(t *testing.T) { bubble.Run(t, testAnotherHistory) }
func testAnotherHistory(t *testing.T) {
	const messages, common = 2500, 7
	first, second, digests := twoHistories(t, messages, common)
	ctx := testContext(t)
	here := digests[common+1] // the second cluster has a different message there
	var diverged *tidemark.DivergedError
	for message, err := range second.Follow(ctx, "conv/1", client.AfterDigest(here)) {
		if !errors.As(err, &diverged) || diverged.DiffersAt != here.SeqID || diverged.Last != common+3 {
			t.Fatalf("a tail got %+v, %v", message, err)
		}
	}
	for message, err := range second.Follow(ctx, "conv/1", client.After(messages)) {
		if !errors.As(err, &diverged) || diverged.DiffersAt != messages || diverged.Last != common+3 {
			t.Fatalf("a tail beyond the end got %+v, %v", message, err)
		}
	}
	reported := 0
	for timeline, err := range second.SyncAll(ctx, client.SyncRequest{Have: []client.Have{{Timeline: "conv/1", After: here.SeqID, Digests: []client.Digest{digests[2], here}}}}) {
		if reported++; err != nil || timeline.Diverged == nil || timeline.Diverged.EqualTo != 3 || len(timeline.Messages) > 0 {
			t.Fatalf("Sync got %+v, %v", timeline, err)
		}
	}
	if reported != 1 {
		t.Errorf("it was reported %d times", reported)
	}
	for name, c := range map[string]struct {
		of   *client.Client
		have []client.Digest
		want tidemark.SeqID
	}{
		"all": {second, digests, common}, "what is equal": {second, digests[:3], 3}, "what is not": {second, digests[common:], 0},
		"nothing": {second, nil, 0}, "the same history": {first, digests, messages},
	} {
		if got, err := c.of.LastEqual(ctx, "conv/1", c.have); err != nil || got != c.want {
			t.Errorf("%s: equal up to %d, %v; want %d", name, got, err, c.want)
		}
	}
	if _, err := second.Trim(ctx, "conv/1", 5); err != nil {
		t.Fatal(err)
	}
	if got, err := second.LastEqual(ctx, "conv/1", digests); err != nil || got != common {
		t.Errorf("of a trimmed timeline: equal up to %d, %v", got, err)
	}
	if _, err := second.Read(ctx, "conv/1", client.SessionAt(first.Position())); !errors.Is(err, tidemark.ErrHistoryChanged) {
		t.Errorf("a position of the first cluster: %v", err)
	}
}

// replaced returns a client whose cluster is replaced by another one at the same address, as after
// a restore. The first has 3 messages in conv/1, and the second 5 others.
func replaced(t *testing.T) (reader *client.Client, replace func()) {
	t.Helper()
	first, second := rpctest.Start(t, 1, rpctest.Options{}), rpctest.Start(t, 1, rpctest.Options{})
	for cluster, messages := range map[*rpctest.Cluster]int{first: 3, second: 5} {
		writer := dialReal(t, cluster.Addresses())
		for range messages {
			mustAppend(t, writer, client.Draft{Timeline: "conv/1"})
		}
	}
	var address atomic.Value
	address.Store(first.Addresses()[0])
	reader = dialReal(t, []string{"passthrough:///cluster"}, client.WithoutDiscovery(), client.WithDialOptions(
		grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) {
			return bubble.Dialer(t)(ctx, "tcp", address.Load().(string))
		})))
	return reader, func() {
		address.Store(second.Addresses()[0])
		first.Nodes()[0].Crash()
	}
}

// A tail notices that the cluster was replaced.
func TestTailThroughARestore(t *testing.T) { bubble.Run(t, testTailThroughARestore) }
func testTailThroughARestore(t *testing.T) {
	reader, replace := replaced(t)
	got := tidemark.SeqID(0)
	for message, err := range reader.Follow(testContext(t), "conv/1") {
		if err != nil {
			var diverged *tidemark.DivergedError
			if !errors.As(err, &diverged) || diverged.DiffersAt != 3 || got != 3 {
				t.Errorf("after %d messages: %v", got, err)
			}
			return
		}
		if got = message.SeqID; got == 3 {
			replace()
		}
	}
}

// A tail without a digest notices too, although no node can compare the messages.
func TestTailWithoutDigestsThroughARestore(t *testing.T) {
	bubble.Run(t, testTailWithoutDigestsThroughARestore)
}

func testTailWithoutDigestsThroughARestore(t *testing.T) {
	reader, replace := replaced(t)
	tail, err := reader.Tail()
	if err != nil {
		t.Fatal(err)
	}
	defer tail.Close()
	following := map[*client.Subscription]bool{}
	for _, options := range [][]client.FollowOption{{client.After(3)}, {client.FromNow()}, {client.After(2), client.NotifyOnly()}} {
		s, err := tail.Follow("conv/1", options...)
		if err != nil {
			t.Fatal(err)
		}
		following[s] = true
	}
	next := func() client.TailEvent {
		t.Helper()
		event, err := tail.Next(testContext(t))
		if err != nil {
			t.Fatal(err)
		}
		return event
	}
	for caughtUp := 0; caughtUp < len(following); {
		if next().CaughtUp {
			caughtUp++
		}
	}
	replace()
	for len(following) > 0 {
		event := next()
		if !errors.Is(event.Err, tidemark.ErrHistoryChanged) || !following[event.Subscription] {
			t.Fatalf("got %+v", event)
		}
		delete(following, event.Subscription)
	}
}

// The second page of SyncAll does not come from another history than the first.
func TestSyncAllThroughARestore(t *testing.T) { bubble.Run(t, testSyncAllThroughARestore) }
func testSyncAllThroughARestore(t *testing.T) {
	reader, replace := replaced(t)
	pages := 0
	for timeline, err := range reader.SyncAll(testContext(t), client.SyncRequest{Have: []client.Have{{Timeline: "conv/1"}}, Limit: 2}) {
		if err != nil {
			t.Fatal(err)
		}
		if pages++; pages == 1 {
			replace()
		} else if timeline.Diverged == nil || timeline.Diverged.DiffersAt != 2 {
			t.Errorf("page %d: %+v", pages, timeline)
		}
	}
	if pages != 2 {
		t.Errorf("%d pages", pages)
	}
}

// The later messages of a diverged timeline do not follow what the caller has, so SyncAll must not yield them.
func TestSyncAllSkipsADivergedTimelineThatGrows(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := dialReal(t, rpctest.Start(t, 1, rpctest.Options{}).Addresses())
		fill(t, c, 3, "diverged", "long")
		have := []client.Have{{Timeline: "diverged", After: 9, Priority: client.SyncHigh}, {Timeline: "long"}}
		yields := map[tidemark.TimelineID]int{}
		for news, err := range c.SyncAll(testContext(t), client.SyncRequest{Have: have, Limit: 1}) {
			if err != nil {
				t.Fatal(err)
			}
			yields[news.Timeline.ID]++
			if news.Diverged != nil {
				mustAppend(t, c, client.Draft{Timeline: "diverged"})
			}
		}
		if yields["diverged"] != 1 || yields["long"] != 3 {
			t.Errorf("the timelines came so often: %v", yields)
		}
	})
}
