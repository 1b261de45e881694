package device

import (
	"fmt"
	"time"

	pb "tidemark/rpc/tidemarkv1"
)

const hall = "conv/hall"

// joinLarge has the user in some conversations in the background, each with one message.
func (w *world) joinLarge(maxBehind uint64, quiet bool, ids ...string) {
	w.version2 = true
	w.configure(func(s *script) { s.MaxBehind = maxBehind })
	w.settle()
	for _, id := range ids {
		w.join(id, "writer", 1)
		w.cluster.logs[id].setQuiet(quiet)
		w.write(id, "bob", 1)
	}
	w.rest()
}

// rest settles, and forgets the requests and events so far.
func (w *world) rest() {
	w.settle()
	w.session.calls, w.events = nil, nil
}

// watchLarge has a group with quiet reactions on the screen.
func (w *world) watchLarge() *observed {
	w.joinLarge(0, true, group)
	w.show(group)
	o := w.observe(group, View{Count: 10})
	w.readAll()
	w.rest()
	return o
}

func (w *world) comesTo(o *observed, want string) {
	w.settle()
	got := describeWindow(o.window)
	w.require(got == want+" loading=false older=false" && !o.window.Counting, "the window is %s, want %s", got, want)
}

// hasText requires the text of a stored message.
func (w *world) hasText(id string, seq uint64, text string) {
	m := w.ledger.Get(w.ledger.Timelines[id], seq)
	w.require(m != nil && string(m.Payload) == text, "message %d of %s is %v, want %q", seq, id, m, text)
}

// withManyGaps has a channel with seven likes before each further post.
func (w *world) withManyGaps(posts int) {
	w.joinLarge(0, true, hall)
	w.cluster.logs[hall].channel = true
	w.rest()
	for range posts {
		w.like(hall, 1, 7)
		w.post(hall, "bob")
	}
	w.roundTrip()
}

// loseWithinSkip has a returning device skip the entry of its own operation, and then a restore lose that entry. The
// group begins with a message of another user and one of the device.
func (w *world) loseWithinSkip(submit func()) {
	w.joinLarge(3, true, group)
	w.queue("own")
	w.settle()
	backup := w.cluster.clone()
	w.disconnect()
	w.write(group, "bob", 5)
	submit()
	w.connect()
	w.until(func() bool { return w.ledger.Timelines[group].Complete == 8 })
	w.has(group, "[1-2]")
	w.restart()
	w.settle()
	w.require(len(w.Outbox()) == 0, "the outbox has %+v", w.Outbox())
	w.restore(backup)
	w.settle()
}

var gapStories = map[string]func(*world){
	"a-gap-is-crossed-without-a-pull": func(w *world) {
		w.joinLarge(2, true, group)
		w.like(group, 1, 3)
		w.called("")
		w.write(group, "bob", 1)
		w.called("report")
		w.told("arrived " + group + " 5 m5 text-m5")
		w.restart()
		w.do(input{Do: "mark_read", Timeline: group, Last: 1})
		w.has(group, "[1-1,5-5]", "unread=1", "stale=false", "quiet=2[k0,k1]")
		w.comesTo(w.observe(group, View{Count: 10}), "[1 k0=3,5]")
		w.pulled(0)
	},
	"a-gap-hides-no-lost-message": func(w *world) {
		w.joinLarge(0, true, group)
		w.cluster.logs[group].channel = true
		w.rest()
		for range 2 {
			w.like(group, 1, 2)
			w.write(group, "bob", 1)
		}
		w.lose(0)
		w.settle()
		w.told("arrived "+group+" 4 m4 text-m4", "arrived "+group+" 7 m7 text-m7")
		w.pulled(1)
	},
	"an-open-conversation-gets-counts": func(w *world) {
		o := w.watchLarge()
		w.like(group, 1, 3)
		w.called("")
		w.comesTo(o, "[1 k0=3]")
		w.write(group, "bob", 1)
		w.called("report")
		w.sendTagged(group, "mine", likeOf(1))
		w.rest()
		w.like(group, 1, 1)
		w.called("")
		w.comesTo(o, "[1 k0=5*,5]")
	},
	"counts-overtake-their-message": func(w *world) {
		o := w.watchLarge()
		w.write(group, "bob", 1)
		w.like(group, 2, 1)
		w.deliver(1)
		w.comesTo(o, "[1,2 k0=1]")
	},
	"counts-are-lost-with-a-connection": func(w *world) {
		o := w.watchLarge()
		w.like(group, 1, 1)
		w.write(group, "bob", 1)
		w.deliver(1)
		w.look()
		w.disconnect()
		w.comesTo(o, "[1 k0=1,3]")
		w.disconnect()
		w.like(group, 3, 2)
		w.comesTo(o, "[1 k0=1,3 k0=2]")
	},
	"quiet-reactions-move-no-mark": func(w *world) {
		w.watchLarge()
		w.like(group, 1, 2)
		w.sendTagged(group, "mine", likeOf(1))
		w.settle()
		w.readAll()
		w.settle()
		w.has(group, "complete=4", "read=1", "delivered=1")
		w.require(len(w.Outbox()) == 0, "the outbox has %v", w.Outbox())
	},
	"an-overtaken-reaction-outlasts-a-restore": func(w *world) {
		o := w.watchLarge()
		w.cluster.logs[group].channel = true
		w.rest()
		backup := w.cluster.clone()
		w.like(group, 1, 1)
		w.sendTagged(group, "mine", likeOf(1))
		w.serve()
		w.write(group, "bob", 1)
		w.deliver(len(w.news) - 1)
		w.has(group, "[1-1,4-4]")
		w.comesTo(o, "[1 k0=2*,4]")
		w.restore(backup)
		w.comesTo(o, "[1 k0=1*]")
	},
	"many-gaps-outlast-a-restart": func(w *world) {
		w.withManyGaps(165)
		w.restart()
		w.do(input{Do: "window", Timeline: hall, Last: 1033, Count: 4})
		w.require(w.seen == "[1009,1017,1025,1033] loading=false older=true", "the window is %s", w.seen)
		w.do(input{Do: "evict", Timeline: hall})
		w.restart()
		w.has(hall, "[]")
	},
	"counts-of-receipts-are-news": func(w *world) {
		w.joinLarge(0, true, group)
		w.do(input{Do: "follow", Timeline: group, Priority: OnScreen})
		w.serve()
		opened := w.answers[0].GetOpened()
		opened.Marks, opened.ReceiptCounts = nil, &pb.ReceiptCounts{LastSeqId: 1}
		counts := &pb.GatewayFrame_ReceiptCounts{ReceiptCounts: &pb.ReceiptCounts{Timeline: group}}
		w.news = append(w.news, &pb.GatewayFrame{Content: counts})
		w.settle()
		w.told("news", "news")
	},
}

var catchUpStories = map[string]func(*world){
	"likes-and-edits-cause-no-skip": func(w *world) {
		w.joinLarge(4, false, group, hall)
		w.disconnect()
		w.like(group, 1, 6)
		w.write(group, "bob", 4)
		for i := range 6 {
			w.revise(hall, 1, fmt.Sprint("edit-", i))
		}
		w.settle()
		w.has(group, "[1-1,8-11]", "unread=5")
		w.has(hall, "[1-1,7-7]")
		w.told("revised conv/hall 1 text-m2 to edit-5")
	},
	"few-reactions-still-arrive": func(w *world) {
		w.joinLarge(4, false, group)
		w.disconnect()
		w.like(group, 1, 2)
		w.settle()
		w.told("arrived "+group+" 2 m2", "arrived "+group+" 3 m3")
	},
	"a-skip-keeps-the-store-and-takes-recalls": func(w *world) {
		w.joinLarge(3, false, group, hall)
		w.write(group, "bob", 2)
		w.write(hall, "bob", 1)
		w.rest()
		w.disconnect()
		w.write(group, "bob", 5)
		w.revise(group, 1, "edited")
		w.revise(group, 3, "")
		w.cluster.dismiss(hall, "removed")
		w.revise(hall, 2, "")
		w.syncLimit = 4
		w.settle()
		w.has(group, "[1-3]", "complete=10", "unread=7")
		w.hasText(group, 1, "edited")
		w.hasText(group, 3, "")
		w.has(hall, "left")
		w.hasText(hall, 1, "text-m2")
		w.hasText(hall, 2, "")
		w.comesTo(w.observe(group, View{Count: 10}), "[1,2,3,4,5,6,7,8]")
	},
	"a-window-shows-the-store-after-a-skip": func(w *world) {
		w.joinLarge(3, false, group, hall)
		w.write(group, "bob", 2)
		w.rest()
		w.disconnect()
		w.write(group, "bob", 5)
		w.write(hall, "bob", 5)
		w.settle()
		w.cluster.dismiss(hall, "removed")
		w.settle()
		w.comesTo(w.observe(hall, View{Count: 2}), "[1]")
		w.disconnect()
		o := w.observe(group, View{Count: 2})
		w.displays(o, "[2,3]")
		w.require(o.window.Loading && o.window.Older, "the window is %s", describeWindow(o.window))
		w.settlesAt(o, "[7,8]")
	},
	"the-first-return-after-an-upgrade-keeps-the-store": func(w *world) {
		w.configure(func(s *script) { s.MaxBehind = 3 })
		w.settle()
		w.join(hall, "writer", 1)
		w.write(hall, "bob", 2)
		w.settle()
		w.cluster.dismiss(hall, "removed")
		w.join(group, "writer", 1)
		w.settle()
		w.disconnect()
		w.write(group, "bob", 5)
		w.revise(hall, 2, "")
		w.now += 48 * time.Hour.Milliseconds()
		w.restartWithoutTerms()
		w.version2 = true
		w.settle()
		w.hasText(hall, 1, "text-m1")
		w.hasText(hall, 2, "")
	},
	"a-recall-within-a-skip-outlasts-a-restore": func(w *world) {
		w.joinLarge(3, false, group)
		backup := w.cluster.clone()
		w.write(group, "bob", 1)
		w.submit(Recall, group, "recall", 1)
		w.serve()
		w.disconnect()
		w.write(group, "bob", 5)
		w.settle()
		w.hasText(group, 1, "")
		w.restore(backup)
		w.settle()
		w.hasText(group, 1, "")
	},
	"a-reaction-within-a-skip-outlasts-a-restore": func(w *world) {
		w.loseWithinSkip(func() { w.sendTagged(group, "mine", likeOf(1)) })
		w.comesTo(w.observe(group, View{Count: 10}), "[1 k0=1*,2]")
	},
	"an-edit-within-a-skip-outlasts-a-restore": func(w *world) {
		edit := &Operation{Kind: Edit, ID: "edit", Timeline: group, Target: 2, Payload: []byte("edited")}
		w.loseWithinSkip(func() { w.do(input{Do: "submit", Operation: edit}) })
		w.hasText(group, 2, "edited")
	},
	"the-background-shares-one-budget": func(w *world) {
		w.joinLarge(6, false, group, hall, "conv/small", "conv/shown")
		w.show("conv/shown")
		w.disconnect()
		for _, id := range []string{group, hall, "conv/shown"} {
			w.write(id, "bob", 5)
		}
		w.write("conv/small", "bob", 2)
		w.settle()
		w.has(group, "[1-1]", "complete=6", "unread=6", "newest=6:text-m9")
		w.has(hall, "[1-1]", "complete=6")
		w.has("conv/small", "[1-3]")
		w.has("conv/shown", "[1-6]")
		w.pulled(2)
	},
}

var channelStories = map[string]func(*world){
	"a-post-in-a-channel-costs-no-request": func(w *world) {
		w.joinLarge(0, true, hall)
		w.cluster.logs[hall].channel = true
		w.called("sync_dialogs subscribe")
		w.like(hall, 1, 2)
		w.write(hall, "bob", 1)
		w.roundTrip()
		w.has(hall, "channel", "unread=2", "newest=4:text-m4")
		w.sendsAfter(2000, "report")
		w.called("report")
		w.cluster.logs[hall].channel = false
		w.called("sync_dialogs unsubscribe")
	},
	"only-the-most-active-channels-are-followed": func(w *world) {
		var ids []string
		for i := range 17 {
			ids = append(ids, fmt.Sprint("conv/", 10+i))
		}
		w.joinLarge(0, false, ids...)
		for _, id := range ids {
			w.cluster.logs[id].channel = true
		}
		w.disconnect()
		w.rest()
		w.write(ids[0], "bob", 1)
		w.called("sync_dialogs sync report")
		w.cluster.clock += int64(time.Hour)
		w.write(ids[0], "bob", 1)
		w.settle()
		w.require(len(w.tails) == 17 && w.tails[ids[0]] == 3 && w.tails[ids[1]] == 0, "the gateway follows %v", w.tails)
	},
}
