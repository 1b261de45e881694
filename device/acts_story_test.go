package device

import (
	"maps"
	"strings"

	"tidemark"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// texts returns those of an optimistic window at the end of the group, and the ids of its pending operations.
func (w *world) texts(count int) string {
	w.do(input{Do: "window", Timeline: group, Count: count, Optimistic: true})
	return strings.TrimSpace(describeTexts(w.lastWindow))
}

func (w *world) reads(want string) {
	got := w.texts(9)
	w.require(got == want, "the window has %s, want %s", got, want)
}

func (w *world) previews(want string) {
	got := w.screen().row(group).PendingNewest
	w.require(got != nil && describeText(got) == want, "the pending preview is %v, want %s", got, want)
}

func (w *world) merge(id string, target uint64, payload []byte, attributes map[string]string) {
	w.do(input{Do: "submit", Operation: &Operation{
		Kind: Edit, ID: id, Timeline: group, Target: target, Payload: payload, Attributes: attributes,
	}})
}

func (w *world) succeeded() {
	w.require(!w.script.Steps[len(w.script.Steps)-1].Fails, "the step has failed")
}

// rejoin has the user removed and added again, a minute later than all before.
func (w *world) rejoin() {
	w.cluster.clock += 60e9
	w.dismiss(group, tidemark.EventRemoved)
	w.cluster.clock += 1e9
	w.join(group, "writer", 1)
}

// until hands the device each frame alone, the answers first, until a condition holds.
func (w *world) until(done func() bool) {
	for steps := 0; !done(); steps++ {
		w.require(steps < 200, "the device never gets there")
		switch {
		case len(w.answers) > 0:
			w.answer()
		case len(w.news) > 0:
			w.deliver(0)
		case len(w.requests) > 0:
			w.serve()
		default:
			w.pass(500)
		}
	}
}

var actStories = map[string]func(*world){
	"a-skipped-message-stays-pending": func(w *world) {
		w.away(3)
		w.write(group, "bob", 6)
		w.queue("mine")
		w.connect()
		w.until(func() bool { return w.ledger.Timelines[group].Complete == 8 })
		w.restart()
		w.reads("texts=[text-m1] pending=[mine]")
		w.restart() // no window asks for the message now
		w.settle()
		w.require(len(w.Outbox()) == 0, "the outbox has %+v", w.Outbox())
		w.has(group, "[1-1,8-8]")
	},
	"a-page-ends-an-unanswered-message": func(w *world) {
		w.configure(func(s *script) { s.MaxAttempts = 1 })
		w.away(3)
		w.write(group, "bob", 6)
		w.queue("mine")
		w.connect()
		w.loseAnswers()
		w.settle()
		w.endedWith("mine", "GAVE_UP")
		w.texts(1)
		w.settle()
		w.require(w.texts(1) == "texts=[mine] pending=[]", "the window is %s", w.seen)
	},
	"a-hidden-conversation-leads-to-its-outbox": func(w *world) {
		w.withBob("hello")
		w.at(0, "hide")
		w.settle()
		w.disconnect()
		w.queue("again")
		w.previews("again")
		w.dismiss(group, tidemark.EventRemoved)
		w.settle()
		w.endedWith("again", "PERMISSION_DENIED")
		w.previews("again")
		w.at(0, "hide") // only the user gives a text up
		w.previews("again")
		w.do(input{Do: "discard", Timeline: group, ID: "again"})
		w.shows("badge=0 rows=[] outbox=[]")
		w.settle()
	},
	"edits-and-recalls-show-at-once": func(w *world) {
		w.withBob("one", "two")
		w.disconnect()
		w.act(Edit, "first", 1)
		w.act(Edit, "second", 2)
		w.previews("second")
		w.act(Recall, "recall", 2)
		w.previews("-")
		w.reads("texts=[first,-] pending=[first,second,recall]")
		stored, _ := w.window(group, View{Count: 9})
		w.require(describeText(stored.Messages[1]) == "two", "a plain window has %v", stored.Messages)
		w.revise(group, 1, "theirs")
		w.settle()
		w.reads("texts=[theirs,-] pending=[first]")
	},
	"intentions-outlast-unrelated-changes": func(w *world) {
		w.withVersions()
		w.update(group, DialogUpdate{Muted: new(true), Pinned: new(true), Attributes: map[string]string{"a": "mine"}})
		w.do(input{Do: "block", ID: "bob"})
		w.disconnect()
		w.cluster.updateBlocks([]string{"carol"}, nil)
		w.cluster.updateDialogs(&pb.DialogUpdate{Timeline: group, FollowThreads: []uint64{4}})
		w.updateElsewhere(group, DialogUpdate{Attributes: map[string]string{"a": "theirs", "b": "theirs"}})
		w.settle()
		w.has(group, "muted=0", "pinned", "a:theirs")
		w.hasBlocked("bob carol")
		w.told(outdated)
		w.at(1, "leave_thread")
		w.disconnect()
		w.updateElsewhere(group, DialogUpdate{Pinned: new(false)})
		w.settle()
		w.require(w.cluster.logs[group].cursors[me].follows[1] == 0, "the user still follows the thread")
		w.neverTold(Refused)
	},
	"a-removal-drops-a-setting-with-an-event": func(w *world) {
		w.withVersions()
		w.disconnect()
		w.rejoin()
		w.update(group, DialogUpdate{Muted: new(true)})
		w.settle()
		w.has(group, "muted=0")
		w.neverTold(Refused)
		w.disconnect()
		w.update(group, DialogUpdate{Muted: new(false)})
		w.dismiss(group, tidemark.EventRemoved)
		w.settle()
		w.told(outdated)
	},
	"a-leave-yields-only-to-a-newer-join": func(w *world) {
		w.withVersions()
		w.disconnect()
		w.act(Leave, "early", 0)
		w.rejoin()
		w.settle()
		w.endedWith("early", record.Outdated)
		w.do(input{Do: "retry", Timeline: group, ID: "early"})
		w.takesPart(false)
		w.join(group, "writer", 1)
		w.settle()
		w.disconnect()
		w.rejoin()
		w.setClock(600_000)
		w.act(Leave, "late", 0)
		w.takesPart(false)
	},
	"a-call-has-an-effect-or-an-event": func(w *world) {
		w.withBob("hello")
		w.queue("regret")
		w.do(input{Do: "discard", Timeline: group, ID: "regret"})
		w.disconnect()
		w.holds("hello")
		for _, do := range []string{"discard", "retry"} {
			w.do(input{Do: do, Timeline: group, ID: "hello"}) // a second tap
			w.succeeded()
		}
		w.do(input{Do: "mark_read", Timeline: "conv/unknown"}) // of an empty window
		w.succeeded()
		w.neverTold(Refused)
		for _, do := range []string{"clear", "hide", "load", "mark_read", "mark_main_read", "mark_tag_read", "mark_unread"} {
			w.do(input{Do: do, Timeline: "conv/unknown", Tag: "thread/1", Last: 1})
			w.told("refused conv/unknown UNKNOWN_TIMELINE")
		}
		w.queue("gone") // its request has left, so it arrives and is recalled
		w.do(input{Do: "discard", Timeline: group, ID: "gone"})
		w.holds("hello -")
		w.reads("texts=[hello,-] pending=[]")
		w.dismiss(group, tidemark.EventRemoved)
		w.settle()
		w.at(1, "mark_unread")
		w.told(outdated)
	},
	"a-removal-tells-of-a-sent-message-that-cannot-show": func(w *world) {
		w.away(3)
		w.write(group, "bob", 6)
		w.queue("mine")
		w.connect()
		w.until(func() bool { return w.ledger.Timelines[group].Complete == 8 })
		w.disconnect()
		w.dismiss(group, tidemark.EventRemoved)
		w.settle()
		w.told("removed conv/a mine sent 8 LEFT")
	},
	"an-edit-keeps-what-it-does-not-name": func(w *world) {
		w.withBob()
		w.do(input{Do: "submit", Operation: &Operation{
			Kind: Append, ID: "photo", Timeline: group, Type: "image", Payload: []byte("caption"),
			Attributes: map[string]string{"file": "cat", "alt": "a cat", tidemark.SaltAttribute: strings.Repeat("a", 22)},
		}})
		w.settle()
		w.disconnect()
		w.merge("caption", 1, []byte("better"), nil)
		w.merge("alt", 1, nil, map[string]string{"alt": "", "size": "9"})
		w.merge("absent", 9, []byte("lost"), nil)
		w.failed()
		w.holds("better")
		m := w.cluster.resolve(group, 1)
		w.require(m.Type == "image" && maps.Equal(m.Attributes, map[string]string{"file": "cat", "size": "9"}),
			"the cluster has %v", m)
	},
}
