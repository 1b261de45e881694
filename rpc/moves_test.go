package rpc_test

import (
	"fmt"
	"testing"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

// A copy that was made before a move, and one that is made after it, both end as the original.
func TestImportsFollowAMove(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startMessenger(t).admin, within(t)
		must(0, editAndReact(ctx, c, screenRoom, 3, false))(t)
		early, late := startSecureWith(t, 1, rpctest.Options{}).admin, startSecureWith(t, 1, rpctest.Options{}).admin
		before := readAllOf(t, c, screenRoom)
		must(early.Import(ctx, screenRoom, tidemark.Digest{}, before))(t)
		for _, tag := range []string{"thread/1", "thread/2"} {
			must(c.Revise(ctx, screenRoom, 3, client.Content{Attributes: map[string]string{tidemark.TagsAttribute: tag}}))(t)
		}
		all := readAllOf(t, c, screenRoom)
		must(early.Import(ctx, screenRoom, before[2].Digest, all[3:]))(t)
		must(late.Import(ctx, screenRoom, tidemark.Digest{}, all))(t)
		for _, sdk := range []*client.Client{c, early, late} {
			var threads []tidemark.SeqID
			for _, m := range readAllOf(t, sdk, screenRoom) {
				threads = append(threads, m.Thread)
			}
			if fmt.Sprint(threads) != "[0 0 2 1 2]" {
				t.Errorf("the entries are in the threads %v", threads)
			}
		}
	})
}

// The export has no tag of the last thread, because the redaction has removed the text of the move.
func TestImportsFollowAMoveOfARedactedMessage(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startMessenger(t).admin, within(t)
		must(0, editAndReact(ctx, c, screenRoom, 2, false))(t)
		must(c.Append(ctx, must(client.Draft{Timeline: screenRoom}.Tagged("thread/1"))(t)))(t)
		early, late := startSecureWith(t, 1, rpctest.Options{}).admin, startSecureWith(t, 1, rpctest.Options{}).admin
		before := readAllOf(t, c, screenRoom)
		must(early.Import(ctx, screenRoom, tidemark.Digest{}, before))(t)
		moved := client.Content{Attributes: map[string]string{tidemark.TagsAttribute: "thread/2"}}
		must(c.Revise(ctx, screenRoom, 3, moved))(t)
		must(c.Redact(ctx, screenRoom, 3))(t)
		all := readAllOf(t, c, screenRoom)
		must(early.Import(ctx, screenRoom, before[2].Digest, all[3:]))(t)
		must(late.Import(ctx, screenRoom, tidemark.Digest{}, all))(t)
		for name, sdk := range map[string]*client.Client{"original": c, "early copy": early, "late copy": late} {
			left := seqsOf(readAllOf(t, sdk, screenRoom, client.Tagged("thread/1")))
			joined := seqsOf(readAllOf(t, sdk, screenRoom, client.Tagged("thread/2")))
			entry := must(sdk.Get(ctx, screenRoom, 5))(t)
			if got := fmt.Sprint(left, joined, entry.Thread); got != "[] [3] 2" {
				t.Errorf("in the %s, the two threads and the thread of the redaction are %s", name, got)
			}
		}
	})
}
