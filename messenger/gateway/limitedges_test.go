package gateway

import (
	"fmt"
	"strings"
	"testing"

	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

// The bursts keep their defaults, which are positive.
func TestARateOfZeroIsNoLimit(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		s := newWorld(t, 1, rpctest.Options{}).gateway(func(o *Options) {
			o.AppendRate = 0
			o.SignalRate = 0
		})
		alice := s.connect(`"user": "alice", "device": "d"`)
		for i := range DefaultOptions().AppendBurst + 1 {
			alice.say(fmt.Sprint(i), "hello", "")
		}
		for range DefaultOptions().SignalBurst + 1 {
			alice.ok(typingFrame, "alice#d")
		}
	})
}

func TestOneOpenClosesAsManyConversationsAsCanBeOpen(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w, ann, _ := pair(t, 1)
		const open = `"open": {"follow": {"timeline": "inbox/ann/notes"}, "close": [%s"conv/1"]}`
		others := func(n int) string { return strings.Repeat(`"conv/other", `, n) }

		ann.send(open, others(maxOpen))
		ann.wants("problem INVALID_ARGUMENT")
		w.append("conv/1", 1, 1)
		ann.wants("messages conv/1:1")

		ann.send(open, others(maxOpen-1))
		ann.wants("opened; caught_up")
		w.append("conv/1", 1, 1)
		ann.wants("")
	})
}
