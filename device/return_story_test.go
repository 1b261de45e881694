package device

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// away has the user in three conversations that it has read, and the device offline. It comes back by version 2.
func (w *world) away(maxBehind uint64) {
	w.configure(func(s *script) { s.MaxBehind = maxBehind })
	w.version2 = true
	w.withDialogs()
	w.setClock(0)
	for _, id := range []string{group, second, "conv/c"} {
		w.do(input{Do: "mark_read", Timeline: id, Last: 1})
	}
	w.settle()
	w.disconnect()
	w.settle() // the token now covers those marks
	w.disconnect()
}

// hideElsewhere has another device of the user delete a conversation.
func (w *world) hideElsewhere(id string) {
	floor := w.cluster.logs[id].last() + 1
	w.cluster.updateDialogs(&pb.DialogUpdate{Timeline: id, FloorSeqId: floor, HideBeforeSeqId: floor})
}

func (w *world) shows(want string) {
	got := w.screen().String()
	w.require(got == want, "the screen has %s, want %s", got, want)
}

// trickle hands the device each frame alone, the news before the answers, and calls check after each.
func (w *world) trickle(check func()) {
	for len(w.requests)+len(w.answers)+len(w.news) > 0 {
		switch {
		case len(w.requests) > 0:
			w.serve()
		case len(w.news) > 0:
			w.deliver(0)
		default:
			w.answer()
		}
		check()
	}
}

func (w *world) hasNoBadge() {
	w.require(w.screen().totals.Badge == 0, "the screen has %s", w.screen())
}

// firstAnswer connects, has the gateway do the hello, and hands the device only the first answer.
func (w *world) firstAnswer() {
	for w.connect(); len(w.requests) > 0; {
		w.serve()
	}
	w.answer()
}

// awayFromThreads is away, with collapsed threads in the group.
func (w *world) awayFromThreads() {
	w.away(0)
	w.collapse(group, true)
	w.settle()
	w.disconnect()
	w.events = nil
}

// rejoinForAReply adds the user to the group again, and mentions it in a reply to the new message 2.
func (w *world) rejoinForAReply() {
	w.pass(1000)
	w.join(group, "writer", 2)
	w.collapse(group, true)
	w.write(group, "bob", 1)
	w.post(group, "bob", "thread/2", "@alice")
}

// returnsAfter has the user act offline on a group with two unread messages. Bob writes nine more, and the user is
// added to another conversation, so the sync is repeated. The count must jump from one value to another. That
// happens with the first answer if the store has the messages between the marks, and else before the repeat has ended.
func returnsAfter(act func(*world), stored bool, from, to uint64) func(*world) {
	return func(w *world) {
		w.away(100)
		w.write(group, "bob", 2)
		w.settle()
		w.disconnect()
		act(w)
		w.queue("mine")
		w.write(group, "bob", 9)
		w.join("conv/d", "writer", 1)
		w.write("conv/d", "bob", 3)
		counts, early := []uint64{w.screen().row(group).Unread}, uint64(0)
		w.afterStep = func() {
			row := w.screen().row(group)
			if counts = slices.Compact(append(counts, row.Unread)); row.Complete == 3 || (!stored && w.link.AwaitsSync()) {
				early = row.Unread
			}
		}
		w.connect()
		w.until(func() bool { return w.Progress().CaughtUp })
		w.settle()
		w.require(slices.Equal(counts, []uint64{from, to}), "the count was %v", counts)
		w.require(early == to, "the count was %d for too long", early)
	}
}

// returnsInDoubt has a damaged message make the device doubt the group. Another device reads or clears three of Bob's
// five messages. The dialog comes before the verify, and the messages before the next count. Only two may count.
func returnsInDoubt(elsewhere func(*world)) func(*world) {
	return func(w *world) {
		w.away(0)
		w.settle()
		w.write(group, "bob", 5)
		damaged := proto.CloneOf(w.cluster.logs[group].visible()[1])
		damaged.Payload = []byte("damaged")
		w.do(input{Do: "receive"}, w.pushed(damaged))
		w.disconnect()
		w.require(w.ledger.Timelines[group].Doubt == Suspected, "the group is not doubted")
		elsewhere(w)
		for w.firstAnswer(); w.ledger.Timelines[group].Doubt != NoDoubt; w.answer() {
			for len(w.requests) > 0 {
				w.serve()
			}
		}
		w.trickle(func() {
			got := w.screen().row(group).Unread
			w.require(got == 0 || got == 2, "the screen has %s", w.screen())
		})
		w.settle()
		w.require(w.screen().row(group).Unread == 2, "the screen has %s", w.screen())
	}
}

var returnStories = map[string]func(*world){
	"a-return-counts-beside-an-unsent-mark":   returnsAfter(func(w *world) { w.at(3, "mark_read") }, true, 0, 9),
	"a-return-counts-beside-an-unsent-rewind": returnsAfter(func(w *world) { w.at(1, "mark_unread") }, true, 3, 12),
	"a-return-counts-beside-an-unsent-clear":  returnsAfter(func(w *world) { w.at(0, "clear") }, false, 0, 9),
	"a-return-counts-beside-a-mark-past-the-store": returnsAfter(func(w *world) {
		w.at(3, "mark_read")
		w.at(0, "evict")
	}, false, 0, 9),
	"a-doubted-conversation-takes-a-read-mark": returnsInDoubt(func(w *world) { w.markElsewhere(group, 4, 0) }),
	"a-doubted-conversation-takes-a-floor": returnsInDoubt(func(w *world) {
		w.cluster.updateDialogs(&pb.DialogUpdate{Timeline: group, FloorSeqId: 5})
	}),
	"a-return-takes-the-state-first": func(w *world) {
		w.away(0)
		w.write(second, "bob", 2)
		w.write(group, "bob", 3)
		w.markElsewhere(group, 4, 0)
		w.hideElsewhere(second)
		w.connect()
		w.trickle(w.hasNoBadge)
		w.told("arrived conv/a 2 m6 text-m6", "arrived conv/a 3 m7 text-m7", "arrived conv/a 4 m8 text-m8")
		w.settle()
	},
	"the-list-is-right-before-a-long-backlog": func(w *world) {
		w.away(0)
		w.write(group, "bob", 66)
		w.markElsewhere(group, 65, 0)
		w.pass(25 * 3600_000)
		w.firstAnswer()
		const right = "badge=2 rows=[conv/a:2:67,conv/c:0:1,conv/b:0:1] outbox=[]"
		w.shows(right)
		w.deliver(0, 1, 2)
		w.pass(6000)
		w.pulled(0)
		w.restart()
		w.shows(right)
		w.settle()
		w.shows(right)
	},
	"a-skip-comes-after-the-state": func(w *world) {
		w.away(3)
		w.write(group, "bob", 6)
		w.markElsewhere(group, 7, 0)
		w.firstAnswer()
		w.shows("badge=0 rows=[conv/a:0:7,conv/c:0:1,conv/b:0:1] outbox=[]")
		w.sends("list_cursors")
		w.trickle(w.hasNoBadge)
		w.settle()
		w.neverTold(Arrived)
	},
	"a-message-waits-only-for-its-dialog": func(w *world) {
		w.away(0)
		for _, id := range []string{"conv/c", group, second} {
			w.write(id, "bob", 1)
		}
		w.markElsewhere("conv/c", 2, 0)
		w.firstAnswer()
		w.deliver(0)
		w.deliver(0)
		w.told("arrived conv/a 2 m5 text-m5")
		w.restart()
		w.settle()
		w.told("arrived conv/c 2 m4 text-m4", "arrived conv/b 2 m6 text-m6")
	},
	"joins-and-removals-wait-for-the-inbox": func(w *world) {
		w.away(0)
		w.write(group, "bob", 1)
		w.dismiss(group, tidemark.EventRemoved)
		w.join("conv/d", "writer", 1)
		w.write("conv/d", "bob", 1)
		w.hideElsewhere("conv/d")
		w.write("conv/d", "bob", 1)
		w.cluster.updateDialogs(&pb.DialogUpdate{Timeline: "conv/d", Muted: new(true)})
		w.firstAnswer()
		w.neverTold(Left)
		w.trickle(w.hasNoBadge)
		w.settle()
		w.told("arrived conv/a 2 m4 text-m4", "left conv/a", "joined conv/d writer 1", "arrived conv/d 2 m6 text-m6")
	},
	"a-late-deletion-spares-the-new-conversation": func(w *world) {
		w.awayFromThreads()
		w.dismiss(group, tidemark.EventDeleted)
		w.rejoinForAReply()
		w.firstAnswer()
		w.trickle(func() { w.has(group, "threads=1[2:1:1]") })
		w.settle()
		w.told("trimmed conv/a 1 2", "joined conv/a writer 2", "arrived conv/a 2 m4 text-m4", "arrived conv/a 3 m5")
		w.keeps("threads=1[2:1:1]", "newest=2:text-m4")
	},
	"a-late-deletion-spares-a-sent-message": func(w *world) {
		w.awayFromThreads()
		o := w.observe(group, View{Count: 5})
		w.submit(Append, group, "own", 0)
		w.dismiss(group, tidemark.EventDeleted)
		w.rejoinForAReply()
		w.keepsInView(o, "own")
	},
	"a-late-removal-spares-the-new-threads": func(w *world) {
		w.awayFromThreads()
		w.dismiss(group, tidemark.EventRemoved)
		w.rejoinForAReply()
		w.firstAnswer()
		w.settle()
		w.keeps("threads=1[2:1:1]", "newest=2:text-m4")
	},
	"blocks-come-before-the-previews": func(w *world) {
		w.away(0)
		w.write(group, "carol", 1)
		w.cluster.updateBlocks([]string{"carol"}, nil)
		w.connect()
		w.trickle(func() {
			row := w.screen().row(group)
			w.require(row.Newest.SeqId == 1 || row.NewestBlocked, "the list has %s", describeTimeline(row))
		})
		w.has(group, "newest=2:text-m4", "blocked")
		w.settle()
	},
	"an-early-answer-gets-the-timer": func(w *world) {
		w.away(0)
		w.setTimer("100")
		w.queue("answer")
		for w.connect(); len(w.requests) > 0; {
			w.serve()
		}
		w.restart()
		w.setTimer("50")
		w.holds("text-m1 answer")
		w.lasts("answer", 100)
	},
}
