package device

import (
	"errors"
	"testing"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/must"
)

// withVersions is withThreads in version 2, with the main line read.
func (w *world) withVersions() {
	w.version2 = true
	w.withThreads()
	w.observed = nil
	w.at(4, "mark_main_read")
	w.settle()
}

// threadTexts are the payloads of withThreads. Its replies have none.
const threadTexts = "text-m1   text-m4 "

const outdated = "refused " + group + " OUTDATED"

// changeAll makes one change of each kind that has no id.
func (w *world) changeAll() {
	w.eachChange(func() {})
}

// hasChanged requires that the cluster gets all of those, or none.
func (w *world) hasChanged(want bool) {
	w.settle()
	c := w.cluster.logs[group].cursors[me]
	got := [4]bool{c.read < 4, c.pinned, c.follows[1] == 0, len(w.cluster.blocks) > 0}
	w.require(got == [4]bool{want, want, want, want}, "unread, pinned, left and blocked are %v", got)
	w.require(w.Progress() == Progress{true, true, true}, "the progress is %+v", w.Progress())
}

func (w *world) undoAll() {
	w.markElsewhere(group, 4, 0)
	w.cluster.updateDialogs(&pb.DialogUpdate{Timeline: group, Pinned: new(false), FollowThreads: []uint64{1}})
	w.cluster.updateBlocks(nil, []string{"bob"})
}

// eachChange has the changes of changeAll one by one.
func (w *world) eachChange(then func()) {
	for _, in := range []input{
		{Do: "mark_unread", Timeline: group, Last: 4},
		{Do: "update_dialog", Timeline: group, Update: &DialogUpdate{Pinned: new(true)}},
		{Do: "leave_thread", Timeline: group, Last: 1},
		{Do: "block", ID: "bob"},
	} {
		w.do(in)
		then()
	}
}

// withOldCopy has a backup with intentions of each kind, which the user has since carried out or undone.
func (w *world) withOldCopy() {
	w.withVersions()
	w.disconnect()
	w.queue("sent", "regret")
	w.changeAll()
	w.backUp()
	w.do(input{Do: "discard", Timeline: group, ID: "regret"})
	w.hasChanged(true)
	w.undoAll()
}

func (w *world) takesPart(want bool) {
	w.settle()
	role := w.cluster.logs[group].role
	w.require((role != "") == want && len(w.Outbox()) == 0, "the role is %q, and the outbox %+v", role, w.Outbox())
}

// yields requires that a leave fails after a newer join, and discards it.
func (w *world) yields(id string) {
	w.settle()
	w.endedWith(id, "OUTDATED")
	w.do(input{Do: "discard", Timeline: group, ID: id})
}

func (w *world) hasRead(want uint64) {
	w.settle()
	w.require(w.dialog(group).ReadSeqId == want, "the cluster has %v, want the mark %d", w.dialog(group), want)
}

var intentStories = map[string]func(*world){
	"an-old-copy-waits-for-the-user": func(w *world) {
		w.withOldCopy()
		w.openCopy("phone")
		w.queue("new")
		w.update(group, DialogUpdate{Muted: new(true)})
		w.connect()
		w.sends("list_cursors sync_dialogs")
		w.fail(false)
		w.roundTrip()
		w.require(!w.Progress().CaughtUp && !w.Progress().Sent, "the progress is %+v", w.Progress())
		w.hasChanged(false)
		w.told("refused settings/alice INHERITED", "refused conv/a INHERITED")
		w.has(group, "muted=0")
		w.holds(threadTexts+" sent new", "regret INHERITED")
	},
	"an-old-copy-is-found-out-once": func(w *world) {
		w.withOldCopy()
		w.openCopy("phone")
		w.connect()
		w.roundTrip()
		w.disconnect()
		w.endedWith("regret", "INHERITED")
		w.do(input{Do: "retry", Timeline: group, ID: "regret"})
		w.restart()
		w.holds(threadTexts + " sent regret")
	},
	"version-1-shows-an-old-copy": func(w *world) {
		w.withBob("hello")
		w.disconnect()
		w.queue("sent")
		w.act(Edit, "edited", 1)
		w.act(Recall, "recall", 1)
		w.backUp()
		w.do(input{Do: "discard", Timeline: group, ID: "recall"})
		w.settle()
		w.openCopy("phone")
		w.holds("edited sent", " INHERITED")
	},
	"a-copy-goes-on-as-a-new-device": func(w *world) {
		w.configure(func(s *script) { s.Pushes = true })
		w.withOldCopy()
		w.openCopy("tablet")
		w.require(w.ledger.Timelines[myInbox+"/phone"] == nil, "it follows the pushes to the phone")
		w.restart()
		w.hasChanged(false)
		w.holds(threadTexts+" sent", "regret INHERITED")
		w.do(input{Do: "retry", Timeline: group, ID: "regret"})
		w.queue("new")
		w.holds(threadTexts + " sent regret new")
		senders := w.cluster.find(group, "regret").Sender + " " + w.cluster.find(group, "new").Sender
		w.require(senders == "alice#phone alice#tablet", "the senders are %s", senders)
	},
	"a-window-finds-an-inherited-message": func(w *world) {
		w.configure(func(s *script) { s.MaxBehind = 8 })
		w.withOldCopy()
		w.write(group, "bob", 9)
		w.openCopy("tablet")
		w.settle()
		w.endedWith("sent", "INHERITED")
		w.observe(group, View{Count: 20})
		w.settle()
		w.require(len(w.Outbox()) == 1, "the outbox has %+v", w.Outbox())
	},
	"a-restart-is-no-copy": func(w *world) {
		w.withVersions()
		w.restart()
		w.connect()
		w.sends("sync_dialogs subscribe")
		w.settle()
		w.whisper(group)
		w.roundTrip()
		w.loseAnswers() // the cluster's cursor is ahead of the confirmed one
		w.queue("queued")
		w.changeAll()
		w.restart()
		w.hasChanged(true)
		w.holds(threadTexts + " +1 queued")
	},
	"a-wiped-store-is-no-copy": func(w *world) {
		w.withVersions()
		w.openCopy("phone")
		w.connect()
		w.serve()
		w.answer() // it knows the history, and not yet where the inbox ends
		w.disconnect()
		w.queue("queued")
		w.restart()
		w.holds(threadTexts + " queued")
	},
	"a-restore-is-no-copy": func(w *world) {
		w.withVersions()
		early := w.cluster.clone()
		w.whisper(group)
		w.settle()
		late := w.cluster.clone()
		w.restore(early)
		w.openCopy("phone") // a wiped store knows nothing of the cursor in the later backup
		w.settle()
		w.restore(late)
		w.queue("queued")
		w.restart()
		w.connect()
		w.roundTrip()
		w.restart()
		w.connect()
		for w.ledger.Timelines[myInbox].Doubt != NoDoubt {
			w.roundTrip()
		}
		w.restart()
		w.holds(threadTexts + " +1 queued")
	},
	"a-leave-ends-no-later-participation": func(w *world) {
		w.withBob("hello")
		w.do(input{Do: "submit", Operation: &Operation{Kind: Leave, ID: "lost", Timeline: group}})
		w.loseAnswers()
		w.join(group, "writer", 1)
		w.takesPart(true)
		w.dismiss(group, tidemark.EventRemoved)
		w.settle()
		w.disconnect()
		w.act(Leave, "late", 0)
		w.join(group, "writer", 1)
		w.yields("late")
		w.takesPart(true)
	},
	"the-list-tells-a-leave-of-a-later-participation": func(w *world) {
		w.withVersions()
		w.disconnect()
		w.act(Leave, "old", 0)
		w.cluster.clock += 60e9
		w.dismiss(group, tidemark.EventRemoved)
		w.join(group, "writer", 1)
		w.cluster.logs[myInbox].first = w.cluster.logs[myInbox].last() + 1
		w.yields("old")
		w.takesPart(true)
		w.dismiss(group, tidemark.EventRemoved)
		w.join(group, "writer", 1)
		w.roundTrip() // only the inbox has told of this one
		w.disconnect()
		w.act(Leave, "meant", 0)
		w.join(group, "moderator", 1)
		w.takesPart(false)
		w.at(0, "hide")
		w.require(!w.Progress().Sent, "the hide counts as sent")
		w.settle()
		w.require(w.Progress().Sent, "the hide counts as unsent")
	},
	"a-repeat-undoes-nothing": func(w *world) {
		w.withVersions()
		w.eachChange(func() {
			w.loseAnswers()
			w.undoAll()
			w.restart()
			w.hasChanged(false)
		})
		w.told(outdated, outdated, outdated, "refused settings/alice OUTDATED")
		w.eachChange(func() {
			w.fail(true)
			w.undoAll()
			w.hasChanged(false)
		})
	},
	"a-lost-change-is-repeated-after-own-ones": func(w *world) {
		w.withVersions()
		w.collapse(group, false) // no sync follows the device's own changes then
		w.at(5, "mark_read")
		w.settle()
		w.at(5, "mark_unread")
		w.roundTrip()
		w.at(4, "mark_unread")
		w.disconnect()
		w.hasRead(3)
		w.update(group, DialogUpdate{Muted: new(true)})
		w.do(input{Do: "block", ID: "carol"})
		w.roundTrip()
		w.update(group, DialogUpdate{Pinned: new(true)})
		w.do(input{Do: "block", ID: "bob"})
		w.restart()
		w.settle()
		w.has(group, "pinned")
		w.hasBlocked("bob carol")
	},
	"a-lost-setting-outlasts-an-unrelated-one": func(w *world) {
		w.withVersions()
		w.update(group, DialogUpdate{Pinned: new(true)})
		w.disconnect()
		w.updateElsewhere(group, DialogUpdate{Attributes: map[string]string{"folder": "home"}})
		w.settle()
		w.update(group, DialogUpdate{Attributes: map[string]string{"folder": "old"}})
		w.disconnect()
		w.updateElsewhere(group, DialogUpdate{Attributes: map[string]string{"folder": "work"}})
		w.settle()
		w.has(group, "pinned", "folder:work")
	},
	"only-a-change-that-does-not-hold-is-outdated": func(w *world) {
		w.withVersions()
		w.eachChange(func() {
			w.loseAnswers()
			w.settle()
		})
		w.hasChanged(true)
		for _, replaced := range []bool{true, false} {
			w.update(group, DialogUpdate{Attributes: map[string]string{"folder": "lost"}})
			w.disconnect()
			w.updateElsewhere(group, DialogUpdate{Attributes: map[string]string{"folder": "work"}})
			if replaced {
				w.update(group, DialogUpdate{Attributes: map[string]string{"folder": "home"}})
			}
			w.settle()
		}
		w.told(outdated)
	},
	"a-copy-keeps-what-a-restore-has-lost": func(w *world) {
		backup := w.withBob("hello")
		w.act(Append, "lost", 0)
		w.act(Edit, "edited", 1)
		for _, name := range []string{"second", "third"} {
			w.backUp()
			w.openCopy(name)
			w.settle()
		}
		w.restart()
		w.restore(backup)
		w.act(Edit, "better", 2)
		w.holds("hello", "edited INHERITED", "lost INHERITED", "better DIVERGED")
		w.events = nil
		w.do(input{Do: "retry", Timeline: group, ID: "better"})
		w.told("refused conv/a DIVERGED")
		w.do(input{Do: "retry", Timeline: group, ID: "edited"})
		w.do(input{Do: "retry", Timeline: group, ID: "lost"})
		w.holds("edited better")
		sender := w.cluster.find(group, "lost").Sender
		w.require(sender == "alice#phone", "the sender is %s", sender)
	},
	"a-copy-leaves-a-repeat-to-its-original": func(w *world) {
		backup := w.withBob("hello")
		w.act(Append, "lost", 0)
		w.backUp()
		w.restore(backup)
		w.whisper(group)
		w.holds("hello +1 lost")
		w.openCopy("tablet")
		w.holds("hello +1 lost")
	},
	"a-change-that-is-made-anew-is-no-repeat": func(w *world) {
		w.withVersions()
		w.eachChange(func() {
			w.loseAnswers()
			w.undoAll()
			w.at(4, "mark_read")
			w.changeAll()
			w.hasChanged(true)
			w.undoAll()
			w.hasChanged(false)
		})
	},
	"a-read-mark-yields-to-a-later-reminder": func(w *world) {
		w.withVersions()
		w.at(5, "mark_read")
		w.loseAnswers()
		w.markUnreadElsewhere(group, 4)
		w.hasRead(3)
		w.disconnect()
		w.markUnreadElsewhere(group, 1)
		w.at(4, "mark_read")
		w.updateElsewhere(group, DialogUpdate{Pinned: new(true)})
		w.hasRead(4)
		w.update(group, DialogUpdate{MarkedUnread: new(true)})
		w.settle()
		w.at(5, "mark_read")
		w.loseAnswers()
		w.updateElsewhere(group, DialogUpdate{MarkedUnread: new(true)})
		w.hasRead(5)
		w.has(group, "marked")
	},
}

func TestOnlyItsUserAdoptsAStore(t *testing.T) {
	var store Memory
	must.Get(OpenReplica(&store, Config{User: "alice", Device: "phone"}))
	for _, c := range []Config{{User: "alice", Device: "tablet"}, {User: "al", Device: "phone", AdoptCopy: true}} {
		if _, err := OpenReplica(&store, c); !errors.Is(err, ErrOtherAccount) {
			t.Errorf("%+v: %v", c, err)
		}
	}
}
