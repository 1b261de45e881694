package device

import (
	"slices"

	"tidemark"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// raceStories have news that overtake each other, and acts that change nothing.
var raceStories = map[string]func(*world){
	"a-deletion-tells-of-a-sent-message": func(w *world) {
		w.settle()
		w.submit(Append, "room", "mine", 0)
		w.until(func() bool { return w.Outbox()[0].State == Sent })
		w.disconnect()
		w.remove("room")
		w.settle()
		w.told("deleted room 0 0", "removed room mine sent 1")
	},
	"an-edit-overtakes-its-message-in-one-pull": func(w *world) {
		w.write(group, "bob", 2)
		w.markElsewhere(group, 2, 0)
		w.settle()
		w.write(group, "bob", 1)
		w.settle()
		w.write(second, "bob", 1)
		w.lose(0)
		w.settleNews()
		w.do(input{Do: "load", Timeline: group, First: 1, Last: 1})
		for len(w.requests) > 0 {
			w.serve()
		}
		w.revise(group, 1, "better")
		w.settleNews()
		w.settle()
		w.hasText(group, 1, "better")
	},
	"an-own-reaction-overtakes-its-message": func(w *world) {
		o := w.watchLarge()
		w.cluster.logs[group].channel = true
		w.write(group, "bob", 4)
		w.comesTo(o, "[1,2,3,4,5]")
		w.write(group, "bob", 1)
		w.post(group, "alice#laptop", likeOf(6)) // its inbox entry has another time, so the digest does not fit
		at := slices.IndexFunc(w.news, func(f *pb.GatewayFrame) bool {
			return slices.ContainsFunc(f.GetMessages().GetMessages(), func(m *pb.Message) bool {
				return m.Timeline == myInbox
			})
		})
		w.deliver(at)
		w.write(group, "bob", 1)
		w.comesTo(o, "[1,2,3,4,5,6 k0=1*,8]")
	},
	"a-needless-follow-hides-no-later-change": func(w *world) {
		w.withVersions()
		w.at(1, "follow_thread")
		w.settle()
		w.at(1, "follow_thread")
		w.settle()
		w.yieldsToAnUndoing()
	},
	"a-passed-mute-hides-no-later-change": func(w *world) {
		w.withVersions()
		w.disconnect()
		w.update(group, DialogUpdate{Muted: new(true), MutedUntilMillis: w.now + 100})
		w.pass(200)
		w.settle()
		w.yieldsToAnUndoing()
	},
	"a-needless-rewind-hides-no-later-one": func(w *world) {
		w.joinLarge(0, false, group)
		w.disconnect()
		w.at(1, "mark_read")
		w.at(1, "mark_unread")
		w.settle()
		w.at(1, "mark_read")
		w.loseAnswers()
		w.markUnreadElsewhere(group, 1)
		w.settle()
		w.has(group, "read=0")
	},
	"a-recall-raises-no-count": func(w *world) {
		w.withVersions()
		w.write(group, "bob", 2)
		w.collapse(group, false)
		w.at(1, "mark_unread")
		w.sees(group, 9, "[1 replies=2:2:2,2,3,4 replies=1:1:5,5,6,7] loading=false older=false")
		w.settle()
		before := w.screen().row(group).Unread
		w.revise(group, 6, "")
		w.settleNews()
		after := w.screen().row(group).Unread
		w.require(after <= before, "the count has gone from %d to %d", before, after)
		w.settle()
	},
	"an-ended-mute-explains-no-update": func(w *world) {
		w.withVersions()
		w.update(group, DialogUpdate{Muted: new(true), MutedUntilMillis: w.now + 60_000})
		w.settle()
		w.update(group, DialogUpdate{Pinned: new(true)})
		w.loseAnswers()
		w.updateElsewhere(group, DialogUpdate{Pinned: new(false)})
		w.pass(60_000)
		w.settle()
		w.require(!w.dialog(group).Pinned, "the repeat has undone the newer change")
	},
	"a-rejoin-brings-no-old-count": func(w *world) {
		w.withVersions()
		w.write(group, "bob", 3)
		w.settle()
		w.dismiss(group, tidemark.EventRemoved)
		w.settle()
		w.do(input{Do: "evict", Timeline: group})
		w.join(group, "writer", 1)
		w.settleNews()
		w.has(group, "role=writer", "unread=0")
		w.settle()
	},
	"replies-leave-with-their-dialog": func(w *world) {
		w.withVersions()
		w.disconnect()
		w.remove(group)
		w.write(group, "bob", 4)
		w.settle()
		w.has(group, "unread=4")
	},
	"a-count-is-older-than-a-block": func(w *world) {
		w.withVersions()
		w.post("room", "bob", "@alice")
		w.do(input{Do: "follow", Timeline: "room", Priority: Followed})
		w.do(input{Do: "block", ID: "bob"})
		w.settle()
		w.checkUnread("room")
	},
	"a-recall-precedes-the-first-subscription": func(w *world) {
		w.join(group, "writer", 1)
		w.write(group, "bob", 1)
		w.do(input{Do: "follow", Timeline: group})
		w.connect()
		w.serve()
		w.answer()
		w.fail(false) // the inbox's subscription
		w.until(func() bool { return w.ledger.Timelines[group].Newest != nil })
		for len(w.requests) > 0 {
			w.serve()
		}
		w.revise(group, 1, "")
		w.until(func() bool { return !w.ledger.Timelines[myInbox].FromNow })
		w.dismiss(group, tidemark.EventRemoved)
		w.settle()
		w.storeLacks("text-m1")
	},
	"a-connection-forgets-the-announced-blocks": func(w *world) {
		w.withVersions()
		w.do(input{Do: "block", ID: "bob"})
		w.settle()
		w.restore(w.cluster.clone())
		w.connect()
		w.until(func() bool { return w.ledger.Timelines[myInbox].Doubt == record.Restored })
		w.disconnect()
		w.settle()
		w.hasBlocked("bob")
	},
	"a-repeated-setting-writes-nothing": func(w *world) {
		w.withVersions()
		w.disconnect()
		w.update(group, DialogUpdate{Pinned: new(true)})
		w.storeFails = true
		w.update(group, DialogUpdate{Pinned: new(true)})
		w.succeeded()
		w.keeps("pinned")
	},
}

// yieldsToAnUndoing requires that a pin whose answer is lost is not repeated after another device has undone it.
func (w *world) yieldsToAnUndoing() {
	w.update(group, DialogUpdate{Pinned: new(true)})
	w.loseAnswers()
	w.updateElsewhere(group, DialogUpdate{Pinned: new(false)})
	w.settle()
	w.require(!w.dialog(group).Pinned, "the repeat has undone the newer change")
	w.told(outdated)
}

// settleNews hands the device the news, and none of the answers.
func (w *world) settleNews() {
	for len(w.news) > 0 {
		w.deliver(0)
	}
}
