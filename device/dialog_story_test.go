package device

import (
	"slices"

	"strings"

	"tidemark"
	"tidemark/device/internal/dialogs"
	"tidemark/device/internal/settings"
	pb "tidemark/rpc/tidemarkv1"
)

const second = "conv/b"

// withDialogs has the user in three conversations with a message each.
func (w *world) withDialogs() {
	w.settle()
	for _, id := range []string{group, second, "conv/c"} {
		w.join(id, "writer", 1)
		w.write(id, "bob", 1)
	}
	w.settle()
	w.events, w.session.calls = nil, nil
}

// called requires the requests of this connection since the last call.
func (w *world) called(want string) {
	w.settle()
	got := strings.Join(w.session.calls, " ")
	w.session.calls = nil
	w.require(got == want, "the requests were %q, want %q", got, want)
}

func (w *world) restart() {
	w.connected = false
	w.do(input{Do: "restart"})
}

func (w *world) sums(want tidemark.UnreadTotals) {
	got := TotalsOf(w.Timelines())
	w.require(got == want, "the totals are %+v, want %+v", got, want)
}

// syncing returns when the answer to a sync is on its way.
func (w *world) syncing() {
	w.pass(1000)
	w.notice()
	w.deliver(len(w.news) - 1)
	w.serve()
	w.require(w.answers[0].GetSyncDialogs() != nil, "the answer is %v", w.answers[0])
}

// lateReceipt has another device read up to 2, then up to 3, and then move the mark back to 1. tell gets the last two
// receipts, and tells the device of the rewind. The first receipt arrives after that.
func lateReceipt(tell func(w *world, read, rewound *pb.GatewayFrame)) func(*world) {
	return func(w *world) {
		w.withDialogs()
		w.write(group, "bob", 2)
		w.settle()
		w.markElsewhere(group, 2, 0)
		w.markElsewhere(group, 3, 0)
		w.markUnreadElsewhere(group, 2)
		receipts := slices.DeleteFunc(w.news, func(f *pb.GatewayFrame) bool { return f.GetReceipt() == nil })
		w.news = nil
		tell(w, receipts[1], receipts[2])
		w.settle()
		w.has(group, "read=1")
		w.do(input{Do: "receive"}, receipts[0])
		w.settle()
		w.checkUnread(group)
	}
}

var dialogStories = map[string]func(*world){
	"an-app-start-is-one-sync": func(w *world) {
		w.configure(func(s *script) { s.MaxBehind, s.Pushes = 5, true })
		w.do(input{Do: "follow", Timeline: mySettings, Priority: Followed})
		w.withDialogs()
		w.restart()
		w.do(input{Do: "follow", Timeline: group, Priority: OnScreen})
		w.called("sync_dialogs subscribe")
		w.write(second, "bob", 1)
		w.called("ack")
		w.do(input{Do: "mark_read", Timeline: second, Last: 2})
		w.called("ack")
		w.restart()
		w.write(second, "bob", 1)
		w.called("sync_dialogs subscribe ack")
		w.told("arrived conv/b 2 m4 text-m4", "arrived conv/b 3 m5 text-m5")
		w.restart()
		w.cluster.logs[myInbox].first = 3
		w.pass(dialogs.InboxLife.Milliseconds())
		w.settle()
		w.told("trimmed inbox/alice 1 3")
	},
	"a-connected-device-learns-of-changes": func(w *world) {
		w.withDialogs()
		w.cluster.logs[group].title = "Climbing"
		w.cluster.logs[group].first = 2
		w.cluster.updateDialogs(&pb.DialogUpdate{Timeline: second, Pinned: new(true)})
		w.markElsewhere(second, 1, 0)
		w.news = []*pb.GatewayFrame{dialogsChanged(false), dialogsChanged(false)} // the receipt is lost
		w.called("sync_dialogs")
		w.has(group, "title=Climbing", "floor=2")
		w.has(second, "pinned", "unread=0")
	},
	"settings-work-offline": func(w *world) {
		w.withDialogs()
		w.disconnect()
		w.do(input{Do: "mark_read", Timeline: group, Last: 1})
		w.update(group, DialogUpdate{Pinned: new(true), MarkedUnread: new(true)})
		w.update(second, DialogUpdate{Muted: new(true), MutedUntilMillis: 100_000})
		w.update(second, DialogUpdate{Attributes: map[string]string{"folder": "work", "__proto__": "x", "old": ""}})
		w.restart()
		w.sums(tidemark.UnreadTotals{Unread: 2, Badge: 1, UnreadDialogs: 3, BadgeDialogs: 2})
		w.require(w.Timelines()[0].ID == group, "the pinned one is not the first")
		w.called("list_cursors sync_dialogs subscribe ack update_dialogs sync_dialogs")
		w.checkDialogs()
		w.has(group, "pinned", "marked")
		w.has(second, "muted=100000", "folder:work")
		w.write(group, "bob", 1)
		w.settle()
		w.restart()
		w.do(input{Do: "mark_read", Timeline: group, Last: 2})
		w.pass(100_000)
		w.sums(tidemark.UnreadTotals{Unread: 2, Badge: 2, UnreadDialogs: 2, BadgeDialogs: 2})
		w.settle()
	},
	"a-hidden-reminder-does-not-count": func(w *world) {
		w.withDialogs()
		w.do(input{Do: "clear", Timeline: group})
		w.do(input{Do: "hide", Timeline: group})
		w.settle()
		w.update(group, DialogUpdate{MarkedUnread: new(true)})
		w.settle()
		w.has(group, "hidden", "marked")
		w.sums(tidemark.UnreadTotals{Unread: 2, Badge: 2, UnreadDialogs: 2, BadgeDialogs: 2})
	},
	"a-reminder-outlasts-an-earlier-hide": func(w *world) {
		w.withDialogs()
		w.cluster.logs[group].first = 2 // no message is left, so the hide raises only the cluster's floor
		w.news = []*pb.GatewayFrame{dialogsChanged(false)}
		w.settle()
		w.has(group, "floor=2")
		w.disconnect()
		w.do(input{Do: "hide", Timeline: group})
		w.update(group, DialogUpdate{MarkedUnread: new(true)})
		w.restart()
		w.settle()
		w.checkDialogs()
		w.has(group, "marked")
	},
	"a-late-receipt-yields-to-a-rewind-in-a-cursor": lateReceipt(func(w *world, read, rewound *pb.GatewayFrame) {
		w.do(input{Do: "receive"}, read)
		w.do(input{Do: "receive"}, rewound)
	}),
	"a-late-receipt-yields-to-a-rewind-in-a-dialog": lateReceipt(func(w *world, _, _ *pb.GatewayFrame) {
		w.do(input{Do: "receive"}, dialogsChanged(false))
	}),
	"a-hide-ends-an-earlier-reminder": func(w *world) {
		w.withDialogs()
		w.cluster.logs[group].first = 2 // no message is left, so the hide raises only the cluster's floor
		w.news = []*pb.GatewayFrame{dialogsChanged(false)}
		w.settle()
		w.disconnect()
		w.update(group, DialogUpdate{MarkedUnread: new(true)})
		w.do(input{Do: "hide", Timeline: group})
		w.restart()
		w.settle()
		w.checkDialogs()
		w.require(!w.ledger.Timelines[group].MarkedUnread, "the reminder has outlasted the hide")
	},
	"the-cluster-ends-a-mute": func(w *world) {
		w.withDialogs()
		w.update(second, DialogUpdate{Muted: new(true), MutedUntilMillis: 1}) // it changes nothing, so no sync has it
		w.settle()
		w.cluster.behindMillis = 500_000
		w.update(group, DialogUpdate{Muted: new(true), MutedUntilMillis: 100_000})
		w.settle()
		w.pass(200_000)
		muted := tidemark.UnreadTotals{Unread: 3, Badge: 2, UnreadDialogs: 3, BadgeDialogs: 2}
		loud := tidemark.UnreadTotals{Unread: 3, Badge: 3, UnreadDialogs: 3, BadgeDialogs: 3}
		w.sums(muted)
		w.disconnect()
		w.sums(loud)
		w.settle()
		w.sums(muted)
		w.pass(400_000)
		w.settle()
		w.sums(loud)
	},
	"bad-settings-change-nothing": func(w *world) {
		w.withDialogs()
		long := strings.Repeat("x", 600)
		w.update("conv/unknown", DialogUpdate{Pinned: new(true)})
		w.update(myInbox, DialogUpdate{Pinned: new(true)})
		w.update(group, DialogUpdate{Muted: new(false), MutedUntilMillis: 5})
		w.update(group, DialogUpdate{Muted: new(true), MutedUntilMillis: settings.MaxMillis + 1})
		w.update(group, DialogUpdate{Attributes: map[string]string{"": "x"}})
		w.update(group, DialogUpdate{Attributes: map[string]string{"a": long, "b": long}})
		w.called("")
		w.update(group, DialogUpdate{Pinned: new(true), Attributes: map[string]string{"a": long}})
		w.cluster.updateDialogs(&pb.DialogUpdate{Timeline: group, SetAttributes: map[string]string{"b": long}})
		w.settle()
		w.told("refused conv/a INVALID_ARGUMENT")
		w.has(group, "pinned b:xxxxxxxx")
	},
	"a-setting-and-a-mute-are-one-state": func(w *world) {
		w.withDialogs()
		w.disconnect()
		w.update(group, DialogUpdate{Muted: new(false)})
		w.setMute(group, true)
		w.setMute(second, true)
		w.update(second, DialogUpdate{Muted: new(false)})
		w.setMute("conv/c", true)
		w.do(input{Do: "discard", Timeline: mySettings, ID: "m6"})
		for range 2 {
			w.has(group, "muted=0")
			w.sums(tidemark.UnreadTotals{Unread: 3, Badge: 2, UnreadDialogs: 3, BadgeDialogs: 2})
			w.settle()
		}
	},
	"an-overtaken-dialog-outlasts-a-restart": func(w *world) {
		w.withDialogs()
		w.cluster.logs[group].title = "Climbing"
		w.syncing()
		ended := &pb.Problem{Title: "DIVERGED", Status: 409, Metadata: map[string]string{"timeline": group}}
		w.do(input{Do: "receive"}, &pb.GatewayFrame{Content: &pb.GatewayFrame_Ended{Ended: ended}})
		w.answer()
		w.restart()
		w.settle()
		w.has(group, "title=Climbing")
	},
	"a-sync-waits-for-the-inbox": func(w *world) {
		w.withDialogs()
		w.join("conv/d", "writer", 1)
		w.write("conv/d", "bob", 1)
		w.syncing()
		w.settle()
		w.told("joined conv/d writer 1", "arrived conv/d 1 m4 text-m4")
	},
	"a-forgotten-dialog-comes-back-whole": func(w *world) {
		w.withDialogs()
		w.cluster.updateDialogs(&pb.DialogUpdate{Timeline: group, Muted: new(true)})
		for _, back := range []func(){w.restart, func() { w.write(group, "bob", 1) }} {
			w.settle()
			w.do(input{Do: "forget", Timeline: group})
			back()
			w.settle()
			w.has(group, "muted=0")
		}
		w.dismiss(group, tidemark.EventRemoved)
		w.deliver(0)
		w.do(input{Do: "forget", Timeline: group})
		w.settle()
		w.restart()
		w.called("sync_dialogs subscribe")
		w.join(group, "writer", 3)
		w.settle()
		w.has(group, "muted=0")
	},
	"a-grant-ends-a-refusal": func(w *world) {
		w.withDialogs()
		w.show(group)
		w.bar(group, true)
		w.do(input{Do: "mark_read", Timeline: group, Last: 1})
		w.update(group, DialogUpdate{Pinned: new(true)})
		w.settle()
		w.neverTold(Left)
		w.bar(group, false)
		w.settle()
		w.checkDialogs()
		w.has(group, "read=1", "pinned")
		// The grant is back before its refusal has come, and the token does not show it.
		w.cluster.logs[second].barred = true
		w.do(input{Do: "mark_read", Timeline: second, Last: 1})
		w.serve()
		w.cluster.logs[second].barred = false
		w.do(input{Do: "receive"}, dialogsChanged(true))
		w.settle()
	},
	"a-lost-grant-keeps-what-is-unsent": func(w *world) {
		w.withDialogs()
		w.restart()
		w.bar(group, true)
		w.do(input{Do: "hide", Timeline: group})
		w.update(group, DialogUpdate{Muted: new(true)})
		w.settle()
		w.bar(group, false)
		w.settle()
		w.told("left conv/a", "joined conv/a writer 1")
		w.has(group, "hidden", "muted=0")
	},
	"the-device-waits-while-dialogs-are-reconciled": func(w *world) {
		w.withDialogs()
		w.cluster.upgrading = true
		w.update(group, DialogUpdate{Pinned: new(true)})
		w.restart()
		w.submit(Append, group, "mine", 0)
		w.write(second, "bob", 1)
		w.settleFor(2500)
		calls := strings.Join(w.session.calls, " ")
		w.require(calls == "list_cursors sync_dialogs sync_dialogs sync_dialogs", "the requests were %q", calls)
		w.has(group, "pinned", "unsent")
		w.cluster.upgrading = false
		w.settle()
		w.told("arrived conv/b 2 m5 text-m5", "arrived conv/a 2 mine own-m4")
		w.require(w.cluster.dialogs()[group].Pinned, "the cluster was not told")
	},
	"a-flood-of-pushes-is-skipped": func(w *world) {
		w.configure(func(s *script) { s.MaxBehind = 2 })
		w.settle()
		w.disconnect()
		for range 7 {
			w.pushTo(myInbox, &pb.Message{})
		}
		for w.connect(); len(w.requests) > 0; w.answer() {
			w.serve()
		}
		w.deliver(0, 1, 2)
		w.settle()
		w.told("skipped inbox/alice 4 7")
	},
}
