package search

import (
	"testing"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/rpctest"
)

func TestReactionsAreNotIndexed(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, rpctest.Options{})
	following := w.open(w.options())
	w.say("c", "root")
	for _, tag := range []string{"thread/1", "react/1/like", "unreact/1/like"} {
		must(w.Append(w.ctx, must(client.Draft{Timeline: "c", Sender: "bob", Payload: []byte("like")}.Tagged(tag))))
	}
	w.update(following)
	for _, s := range []*Server{following, w.open(w.options())} {
		w.expect(s, words("like"), "c:2")
		w.expect(s, words(""), "c:2 c:1")
	}
}

func TestLifetimeIsNoTextOfATimeline(t *testing.T) {
	hit := timelineHit(&client.Timeline{Attributes: map[string]string{"title": "Lunch", tidemark.LifetimeAttribute: "60"}})
	if got := textOf(hit); got != "Lunch" {
		t.Errorf("the text is %q", got)
	}
}
