package search

import (
	"testing"

	"tidemark/client"
	"tidemark/testbed/rpctest"
)

// A build reads the timelines after it has taken its position, so the index can be ahead of a position that a restored
// cluster accepts.
func TestRestoreRebuildsAnIndexThatIsAheadOfItsPosition(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, rpctest.Options{})
	w.say("conv/1", "kept")
	s := w.open(w.options())
	before := *s.progress.Load()
	node := w.cluster.Nodes()[0]
	restore := node.KeepState()
	must(w.Revise(w.ctx, "conv/1", 1, client.Content{Type: "text", Payload: []byte("lost")}))
	w.update(s)
	s.progress.Store(&before)

	restore()
	node.Start()
	w.cluster.WaitReady()
	w.update(s)
	w.expect(s, words("lost"), "")
	if hits := names(pages(w.ctx, words("kept"), s)); len(hits) != 1 {
		t.Errorf("the restored text has the hits %q", hits)
	}
}
