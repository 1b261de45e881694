package hooks

import (
	"testing"

	"tidemark/messenger/hooks/hook"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

func TestAHookThatGetsATextGetsItsRemoval(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newWorld(t, 1, rpctest.Options{})
		w.options.Events = []string{hook.TypeMessage, hook.TypeRevision}
		s := w.serve()
		w.say("conv/1", "alice", "secret")
		w.expect("message conv/1 1 secret")
		s.stop()

		w.options.Events = []string{hook.TypeMessage} // the same selection, so no gap comes
		s = w.serve()
		must(w.Redact(w.ctx, "conv/1", 1))
		w.expect("revision conv/1 2 of 1 redacted")
		must(w.DeleteTimeline(w.ctx, "conv/1"))
		w.expect("deleted conv/1 2")
		s.stop()

		w.options.Name, w.options.Events, w.options.ChannelPosts = "topics", []string{hook.TypeUndelivered}, hook.ChannelsTopic
		w.serve()
		w.say("conv/2", "alice", "post")
		must(w.DeleteTimeline(w.ctx, "conv/2"))
		w.expect("deleted conv/2 1")
	})
}
