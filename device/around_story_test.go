package device

import (
	"fmt"
	"slices"

	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// react has so many others react to a message.
func (w *world) react(seq uint64, users int) {
	for i := range users {
		w.post(group, fmt.Sprint("fan", i), fmt.Sprintf("react/%d/k", seq))
	}
}

// withHistory has a device that knows of twenty messages, and stores none.
func (w *world) withHistory() {
	w.withTags()
	w.write(group, "bob", 19)
	w.settle()
}

// jumpTo replaces the observed windows by one around a SeqId.
func (w *world) jumpTo(seq uint64, count, after int) *observed {
	w.observed = nil
	return w.observe(group, View{Around: seq, Count: count, After: after})
}

func (w *world) storesOnly(want ...Interval) {
	got := w.ledger.Timelines[group].Intervals
	w.require(slices.Equal(got, want), "the store has %v, want %v", got, want)
}

var aroundStories = map[string]func(*world){
	"a-window-grows-both-ways-and-joins-the-end": func(w *world) {
		w.withHistory()
		w.settlesAt(w.jumpTo(16, 1, 0), "[16] newer")
		w.pulled(1)
		w.settlesAt(w.jumpTo(16, 2, 2), "[15,16,17,18] newer")
		w.storesOnly(record.Span(15, 18))
		live := w.jumpTo(16, 2, 5)
		w.settlesAt(live, "[15,16,17,18,19,20]")
		w.write(group, "bob", 1)
		w.react(1, 1)
		w.revise(group, 2, "better")
		w.settlesAt(live, "[15,16,17,18,19,20,21]")
		w.write(group, "bob", 1)
		w.settlesAt(live, "[15,16,17,18,19,20,21] newer")
	},
	"a-window-opens-around-what-is-no-message": func(w *world) {
		w.withTags()
		w.setTimer("1000")
		w.write(group, "bob", 2)
		w.react(1, 16)
		w.revise(group, 2, "")
		w.expire(group, 3)
		w.write(group, "bob", 3)
		w.settle()
		for _, seq := range []uint64{10, 3, 2, 20, 21} { // a reaction, expired, recalled, and the entries of those two
			w.settlesAt(w.jumpTo(seq, 1, 2), "[2,22,23] newer")
		}
		w.storesOnly(record.Only(2), record.Only(20), record.Span(22, 23))
	},
	"a-window-opens-around-what-is-gone": func(w *world) {
		w.withHistory()
		w.cluster.logs[group].first = 10
		o := w.jumpTo(3, 0, 2)
		w.settlesAt(o, "[10,11] newer")
		w.require(!o.window.Older, "it offers what is trimmed")
		w.do(input{Do: "clear", Timeline: group})
		w.settlesAt(o, "[]")
		w.write(group, "bob", 1)
		w.settlesAt(o, "[21]")
	},
	"a-window-waits-for-an-anchor-beyond-the-end": func(w *world) {
		w.withHistory()
		o := w.jumpTo(22, 2, 1)
		w.settlesAt(o, "[19,20]")
		w.write(group, "bob", 4)
		w.do(input{Do: "receive"}, &pb.GatewayFrame{Content: &pb.GatewayFrame_Head{Head: mark(group, 24)}})
		w.displays(o, "[19,20]")
		w.require(o.window.Loading, "it does not wait for its anchor")
		w.settlesAt(o, "[21,22,23] newer")
	},
	"a-window-has-what-is-stored-around-it-offline": func(w *world) {
		w.withHistory()
		w.settlesAt(w.jumpTo(17, 1, 1), "[17,18] newer")
		w.settlesAt(w.jumpTo(20, 1, 0), "[20]")
		w.connected = false
		w.do(input{Do: "restart"})
		w.submit(Append, group, "later", 0)
		end := w.jumpTo(20, 1, 1)
		w.displays(end, "[20]")
		o := w.jumpTo(17, 2, 9)
		w.displays(o, "[17,18] newer")
		w.require(len(end.window.Pending) == 1 && len(o.window.Pending) == 0, "an unsent message is not at the end")
		w.require(o.window.Loading, "it seems complete")
		w.settlesAt(o, "[16,17,18,19,20,21]")
	},
	"a-window-opens-within-a-thread": func(w *world) {
		w.withTags()
		for range 5 {
			w.post(group, "bob", "thread/1")
			w.write(group, "bob", 1)
		}
		w.settle()
		w.settlesAt(w.observe(group, View{Tag: "thread/1", Around: 4, Count: 9, After: 1}), "[2,4,6] newer tagged=5:5:2")
		w.storesOnly(record.Only(2), record.Only(4), record.Only(6))
		w.settlesAt(w.observe(group, View{WithoutReplies: true, Around: 4, Count: 1, After: 2}), "[3,5,7] newer")
	},
	"a-forward-page-is-overtaken": func(w *world) {
		w.withTags()
		w.write(group, "bob", 2)
		w.react(1, 2)
		w.settle()
		w.show(group)
		o := w.jumpTo(1, 0, 9)
		w.look()
		w.write(group, "bob", 1)
		w.serve()
		w.revise(group, 2, "")
		for len(w.news) > 0 {
			w.deliver(0)
		}
		w.answer()
		w.storesText("text-"+w.cluster.resolve(group, 2).MessageId, false)
		w.settlesAt(o, "[2,3,6]")
	},
	"a-forward-page-leaves-new-messages-to-the-stream": func(w *world) {
		w.withTags()
		w.react(1, 2)
		w.settle()
		o := w.jumpTo(1, 0, 9)
		w.look()
		w.write(group, "bob", 1)
		w.serve()
		w.answer()
		w.storesOnly()
		w.write(group, "bob", 1)
		w.settlesAt(o, "[4,5]")
	},
	"a-page-of-a-failing-archive-waits-alone": func(w *world) {
		w.withHistory()
		quote := w.jumpTo(2, 1, 0)
		newest := w.observe(group, View{Count: 1})
		w.look()
		down := &pb.GatewayFrame_Problem{Problem: &pb.Problem{Title: "ARCHIVE_UNAVAILABLE", Status: 503}}
		w.serve()
		w.answers[0].Content = down
		w.answer()
		w.submit(Append, group, "meanwhile", 0)
		w.settleFor(900)
		w.displays(newest, "[21]")
		w.displays(quote, "[] newer")
		w.settlesAt(quote, "[2] newer")
	},
}
