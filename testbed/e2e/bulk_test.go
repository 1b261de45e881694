//go:build e2e

package e2e

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"

	tm "tidemark"
	"tidemark/client"
	"tidemark/internal/exchange/verify"
)

// bulk appends n messages of size random bytes to the timelines of the prefix, as fast as possible,
// and returns the newest position.
func bulk(t *testing.T, c *testCluster, prefix string, timelines, n, size int) tm.Position {
	t.Helper()
	cl := c.client(client.WithMaxInFlight(8192, 64<<20))
	random := rand.NewChaCha8([32]byte{1})
	flight := make(chan *client.Pending, 8192)
	done := make(chan error, 1)
	go func() {
		var failed error
		for pending := range flight {
			_, err := pending.Wait(context.Background())
			failed = errors.Join(failed, err)
		}
		done <- failed
	}()
	for i := range n {
		payload := make([]byte, size)
		_, _ = random.Read(payload)
		binary.BigEndian.PutUint64(payload, uint64(i/timelines))
		pending, err := cl.AppendAsync(context.Background(), client.Draft{
			Timeline: tm.TimelineID(fmt.Sprintf("%s/%d", prefix, i%timelines)),
			ID:       tm.MessageID(fmt.Sprintf("%d", i)), Sender: "bulk", Payload: payload,
		})
		if err != nil {
			t.Fatal(err)
		}
		flight <- pending
	}
	close(flight)
	if err := <-done; err != nil {
		t.Fatal(err)
	}
	return cl.Position()
}

// verifyBulk reads everything that bulk appended back from each node.
func verifyBulk(t *testing.T, c *testCluster, prefix string, timelines, n int) {
	t.Helper()
	digests := map[tm.TimelineID]tm.Digest{}
	for _, node := range c.Nodes {
		total := 0
		for i := range timelines {
			timeline := tm.TimelineID(fmt.Sprintf("%s/%d", prefix, i))
			chain := verify.NewChain(timeline)
			for message, err := range c.only(node).Messages(testContext(t, patience), timeline, client.PageSize(200)) {
				if err != nil {
					t.Fatal(err)
				}
				if err := chain.Add(&message); err != nil {
					t.Fatal(err)
				}
				if got := binary.BigEndian.Uint64(message.Payload) + 1; got != uint64(message.SeqID) {
					t.Fatalf("%s: message %d is the %dth that was sent", timeline, message.SeqID, got)
				}
			}
			if first, ok := digests[timeline]; ok && first != chain.Digest() {
				t.Fatalf("%s: digest %v on %s, %v on another node", timeline, chain.Digest(), node.ID, first)
			}
			digests[timeline] = chain.Digest()
			total += int(chain.Last())
		}
		if total != n {
			t.Fatalf("%s holds %d messages, want %d", node.ID, total, n)
		}
	}
}
