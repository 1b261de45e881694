package client_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/bubble"
)

// What waits while a node is busy goes into few frames, of at most 64 KiB. Before the node has said
// that it understands frames, and if it never does, each append goes alone.
func TestFramesCarryWhatWaits(t *testing.T) {
	t.Parallel()
	for _, understands := range []bool{true, false} {
		bubble.Subtest(t, fmt.Sprint(understands), func(t *testing.T) {
			c := newCluster(t, 1)
			c.frames = understands
			cl := dial(t, c.endpoints())
			mustAppend(t, cl, draft("first"))
			// The first of these keeps the node busy, and the window of HTTP/2 is full before the last.
			c.nodes[0].script("AppendStream", fault{delay: 100 * time.Millisecond})
			const count, size = 3000, 1000
			var pending []*client.Pending
			for i := range count {
				p, err := cl.AppendAsync(context.Background(), client.Draft{
					Timeline: "conv/1", ID: tidemark.MessageID(fmt.Sprint("m", i)), Payload: make([]byte, size),
					Attributes: map[string]string{"number": fmt.Sprint(i)},
				})
				if err != nil {
					t.Fatal(err)
				}
				pending = append(pending, p)
			}
			for i, p := range pending {
				result, err := p.Wait(testContext(t))
				if err != nil || result.SeqID != tidemark.SeqID(i+2) || result.ServerTime.IsZero() ||
					result.Position.Index == 0 {
					t.Fatalf("append %d: %+v, %v", i, result, err)
				}
			}
			n := c.nodes[0]
			n.mu.Lock()
			defer n.mu.Unlock()
			carried, largest := 0, 0
			for _, appends := range n.frames {
				carried, largest = carried+appends, max(largest, appends)
			}
			switch {
			case !understands && carried > 0:
				t.Errorf("%d appends came in frames", carried)
			case understands && (carried != count || largest < 50 || largest*size > 64<<10):
				t.Errorf("%d of %d appends came in %d frames of up to %d", carried, count, len(n.frames), largest)
			}
		})
	}
}
