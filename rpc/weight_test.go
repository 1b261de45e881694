package rpc_test

import (
	"fmt"
	"sync"
	"testing"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/raftlog"
	"tidemark/testbed/bubble"
)

// A channel has no recipients and no delivery lists, yet each recall reaches all its subscribers. The cluster fails the
// test if an entry of several commands exceeds the bound.
func TestRecallsInAChannelDoNotShareOneEntry(t *testing.T) {
	const subscribers, posts = 500, 3 * raftlog.MaxEntryWeight / 500 / 2
	for name, recallAll := range map[string]func(*secureCluster){
		"by calls": func(c *secureCluster) {
			var calls sync.WaitGroup
			for i := range posts {
				calls.Go(func() {
					if _, err := c.admin.Redact(within(c.t), "conv/1", tidemark.SeqID(i+1)); err != nil {
						c.t.Error(err)
					}
				})
			}
			calls.Wait()
		},
		"by an erasure": func(c *secureCluster) { must(c.admin.EraseUser(within(c.t), "author", nil))(c.t) },
	} {
		bubble.Subtest(t, name, func(t *testing.T) {
			c, ctx := startMessenger(t), within(t)
			change := joining("author")
			change.FanOut = new(false)
			for i := range subscribers {
				change.Add = append(change.Add, tidemark.Join{User: tidemark.Principal(fmt.Sprint("u", i))})
			}
			must(c.admin.SetParticipants(ctx, "conv/1", change))(t)
			for range posts {
				must(c.admin.Append(ctx, client.Draft{Timeline: "conv/1", Sender: "author"}))(t)
			}
			recallAll(c)
			if last := must(c.admin.Get(ctx, "inbox/u7", 1+posts))(t); last.Revises == nil {
				t.Errorf("a subscriber's inbox ends with %+v", last)
			}
		})
	}
}
