package rpc_test

import (
	"fmt"
	"testing"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/bubble"
)

// A node learns the devices of a user who is often asked for. The answers stay the same.
func TestStoredMarkFollowsEachDevice(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startMessenger(t), within(t)
		c.join("conv/a", "bob")
		asked := []tidemark.UnreadQuery{{User: "bob", Timelines: []tidemark.TimelineID{"conv/a"}, WithStored: true}}
		want := func(stored tidemark.SeqID) {
			t.Helper()
			for i := range 10 {
				if got := must(c.admin.GetUnread(ctx, asked))(t)[0].Timelines[0].Stored; got != stored {
					t.Fatalf("answer %d has the stored mark %d, want %d", i, got, stored)
				}
			}
		}
		ack := func(reader string, seq tidemark.SeqID) {
			must(c.admin.Ack(ctx, tidemark.ReaderID(reader), client.AckItem{Timeline: "conv/a", Delivered: seq}))(t)
		}
		for range 20 {
			c.say("conv/a", "ann", "hello")
		}
		ack("bobby#phone", 19)
		ack("bob#"+tidemark.HiddenDevice, 19)
		want(0)
		for seq := tidemark.SeqID(2); seq < 16; seq++ {
			ack(fmt.Sprint("bob#", seq/2), seq)
			want(seq)
		}
	})
}
