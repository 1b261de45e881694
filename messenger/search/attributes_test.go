package search

import (
	"fmt"
	"testing"

	"tidemark"
	"tidemark/client"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/rpctest"
)

func TestARestOfAListingHoldsNoChangeBack(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, rpctest.Options{})
	lunch := map[string]string{"title": "lunch"}
	for _, id := range []tidemark.TimelineID{"a", "b", "z"} {
		w.say(id, "hello")
	}
	must(w.UpdateTimeline(w.ctx, "a", lunch))
	s := w.open(w.options())
	page := make([]client.Draft, tidemark.MaxListItems)
	for i := range page {
		page[i].Timeline = tidemark.TimelineID(fmt.Sprint("m", i))
	}
	must(w.AppendBatch(w.ctx, page))
	must(w.UpdateTimeline(w.ctx, "a", nil, "title"))
	must(w.UpdateTimeline(w.ctx, "b", lunch))
	must(w.UpdateTimeline(w.ctx, "z", lunch))
	request, rests := &pb.SearchRequest{Query: "lunch", Timelines: true}, 0
	check(s.listAttributes(w.ctx, func() {
		rests++
		w.expect(s, request, "b:0")
	}))
	if found := names(pages(w.ctx, request, s)); len(found) != 2 || rests != 1 {
		t.Errorf("found %v after %d rests", found, rests)
	}
}
