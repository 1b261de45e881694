package device

import (
	"fmt"
	"strings"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// amend gives the message with an id a new text.
func (w *world) amend(timeline, id, text string) {
	w.do(input{Do: "submit", Operation: &Operation{
		Kind: Edit, ID: "to-" + text, Timeline: timeline, TargetID: id, Payload: []byte(text),
	}})
}

// atEachCut queues a message, and calls act after each further frame, in turns before and after the connection breaks.
func (w *world) atEachCut(act, check func(id string)) {
	for round, more := 0, true; more; round++ {
		id, left := fmt.Sprint("cut", round), round/3
		w.queue(id)
		for ; left > 0 && len(w.Outbox()) > 0; left-- {
			switch {
			case len(w.requests) > 0:
				w.serve()
			case len(w.answers) > 0:
				w.answer()
			default:
				w.deliver(0)
			}
		}
		more = left == 0
		if round%3 == 1 {
			w.disconnect()
		}
		if act(id); round%3 == 2 {
			w.restart()
		}
		check(id)
	}
}

// ends lets everything arrive, and calls check after each step.
func (w *world) ends(check func()) {
	w.afterStep = check
	w.settle()
	w.afterStep = nil
	w.require(len(w.Outbox()) == 0, "the outbox has %+v", w.Outbox())
}

func (w *world) hasNoRow() {
	w.require(w.screen().row(group).ID == "", "the screen has %s", w.screen())
}

func amendsAtEachCut(w *world) {
	w.withBob()
	w.atEachCut(func(id string) { w.amend(group, id, "new-"+id) }, func(id string) {
		w.ends(func() {
			shown, _ := w.window(group, View{Count: 99, Optimistic: true})
			var texts []string
			for _, m := range shown.Messages {
				texts = append(texts, string(m.Payload))
			}
			for _, op := range shown.Pending {
				if op.Kind == Append {
					texts = append(texts, string(op.Payload))
				}
			}
			all := strings.Join(texts, " ")
			w.require(strings.Count(all, "cut") == strings.Count(all, "new-") && strings.HasSuffix(all, id) &&
				strings.Count(all, "cut") == len(texts) && strings.Count(all+" ", id+" ") == 1, "the window has %s", all)
		})
		got := w.cluster.find(group, id)
		w.require(string(got.GetPayload()) == "new-"+id, "the cluster has %v", got)
	})
}

func discardsAtEachCut(w *world) {
	w.withBob()
	waited := false
	w.atEachCut(func(id string) {
		waited = len(w.Outbox()) > 0
		w.do(input{Do: "discard", Timeline: group, ID: id})
	}, func(id string) {
		w.ends(nil)
		got := w.cluster.find(group, id)
		w.require(got == nil || got.GetRevision().GetRedacted() == waited, "the cluster has %v", got)
	})
}

func hidesAtEachCut(w *world) {
	w.withBob("hello")
	w.atEachCut(func(string) { w.at(0, "hide") }, func(id string) {
		w.ends(w.hasNoRow)
		w.require(w.cluster.find(group, id) != nil && w.dialog(group).Hidden, "the cluster has %v", w.dialog(group))
	})
}

// discardsAndHidesAtEachCut deletes a chat in which a discarded message may still arrive.
func discardsAndHidesAtEachCut(w *world) {
	w.withBob("hello")
	w.atEachCut(func(id string) {
		w.do(input{Do: "discard", Timeline: group, ID: id})
		w.at(0, "hide")
	}, func(string) { w.ends(w.hasNoRow) })
}

func withVersion2(story func(*world)) func(*world) {
	return func(w *world) {
		w.version2 = true
		story(w)
	}
}

var regretStories = map[string]func(*world){
	"cuts-around-an-amendment":    amendsAtEachCut,
	"cuts-around-a-discard":       discardsAtEachCut,
	"cuts-around-a-hide":          hidesAtEachCut,
	"v2-cuts-around-an-amendment": withVersion2(amendsAtEachCut),
	"v2-cuts-around-a-discard":    withVersion2(discardsAtEachCut),
	"v2-cuts-around-a-hide":       withVersion2(hidesAtEachCut),

	"cuts-around-a-discard-and-a-hide":    discardsAndHidesAtEachCut,
	"v2-cuts-around-a-discard-and-a-hide": withVersion2(discardsAndHidesAtEachCut),

	"a-waiting-message-is-amended-in-place": func(w *world) {
		w.withBob("root")
		w.disconnect()
		w.sendTagged(group, "reply", "thread/1", "@bob")
		w.amend(group, "reply", "first")
		w.amend(group, "reply", "second")
		w.amend(group, "absent", "lost")
		w.failed()
		w.previews("second")
		w.holds("root second")
		m := w.cluster.find(group, "reply")
		w.require(m.Revision == nil && TagsOf(m).Thread == 1 && TagsOf(m).Has("@bob"), "the cluster has %v", m)
	},
	"an-amendment-outlasts-a-refusal": func(w *world) {
		w.withBob()
		refused := &pb.Problem{Title: "REFUSED", Status: 403, Detail: "No links"}
		w.queue("a")
		w.refuse(refused)
		w.amend(group, "a", "polite")
		w.holds("polite")
		w.queue("b")
		w.amend(group, "b", "early") // the refusal is about the old text
		w.refuse(refused)
		w.holds("polite early")
	},
	"an-amendment-edits-no-message-of-another-sender": func(w *world) {
		w.withBob()
		w.queue("taken")
		w.disconnect()
		w.cluster.append(&pb.AppendRequest{Timeline: group, MessageId: "taken", Sender: "bob", Payload: []byte("bob's")})
		w.amend(group, "taken", "mine")
		w.holds("bob's", "mine MESSAGE_ID_CONFLICT")
	},
	"regrets-outlast-a-restart": func(w *world) {
		w.version2 = true
		w.withBob()
		w.queue("typo", "regret")
		w.loseAnswers()
		w.amend(group, "typo", "fixed")
		w.do(input{Do: "discard", Timeline: group, ID: "regret"})
		w.at(0, "hide")
		w.restart()
		w.holds("fixed -")
	},
	"a-discard-spares-a-later-submission": func(w *world) {
		w.withBob()
		w.queue("again")
		w.disconnect()
		w.do(input{Do: "discard", Timeline: group, ID: "again"})
		w.queue("again")
		w.holds("again")
	},
	"a-deleted-chat-sends-its-waiting-messages": func(w *world) {
		w.withBob("hello")
		w.disconnect()
		w.queue("bye", "for good")
		w.at(0, "hide")
		w.hasNoRow()
		w.reads("texts=[] pending=[]")
		w.connect()
		w.roundTrip()
		w.loseAnswers()
		w.restart()
		w.ends(w.hasNoRow)
		w.holds("hello bye for good")
		w.write(group, "bob", 1)
		w.settle()
		w.reads("texts=[text-m1] pending=[]")
	},
	"a-deleted-chat-returns-with-a-message-that-was-given-up": func(w *world) {
		w.configure(func(s *script) { s.MaxAgeMillis = 3000 })
		w.withBob("hello")
		w.disconnect()
		w.queue("bye")
		w.at(0, "hide")
		w.pass(3000)
		w.restart()
		w.previews("bye")
		w.do(input{Do: "retry", Timeline: group, ID: "bye"})
		w.settle()
		w.reads("texts=[bye] pending=[]")
	},
	"a-clear-covers-only-what-the-user-has-seen": func(w *world) {
		w.withBob("hello")
		w.disconnect()
		w.queue("cleared")
		w.at(0, "clear")
		w.queue("kept")
		w.settle()
		w.reads("texts=[kept] pending=[]")
		w.disconnect()
		w.queue("bye")
		w.at(0, "hide")
		w.write(group, "bob", 1)
		w.settle()
		w.reads("texts=[text-m1,bye] pending=[]")
		w.disconnect()
		w.queue("failing")
		w.at(0, "hide")
		w.dismiss(group, tidemark.EventRemoved)
		w.settle()
		w.previews("failing")
	},
	"an-act-that-is-done-is-a-success": func(w *world) {
		w.withBob("one", "two", "three")
		w.disconnect()
		w.act(Recall, "recall", 1)
		w.act(Recall, "twice", 1)
		w.act(Recall, "elsewhere", 2)
		w.revise(group, 2, "")
		w.act(Edit, "same", 3)
		w.revise(group, 3, "same")
		w.holds("- - same")
		w.sendTagged(group, "like", "react/1/k")
		w.refuse(&pb.Problem{Title: "REDACTED", Status: 409})
		w.disconnect()
		w.at(0, "hide")
		w.at(0, "hide")
		w.act(Leave, "leave", 0)
		w.act(Leave, "leave-twice", 0)
		w.ends(func() {
			w.require(w.outbox.Operation(group, "leave-twice") == nil || w.screen().row(group).ID == "",
				"the screen has %s", w.screen())
		})
		w.act(Leave, "leave-late", 0)
		w.holds("- - same")
		w.neverTold(Refused)
	},
	"a-repeated-submission-is-sent-once": func(w *world) {
		w.withBob()
		w.disconnect()
		typed := input{Do: "submit", Operation: &Operation{
			Kind: Append, ID: "typed", Timeline: group, Payload: []byte("typed"), ClientTime: "1970-01-01T00:00:01Z",
		}}
		w.do(typed)
		w.restart()
		w.do(typed)
		w.succeeded()
		w.submit(Append, group, "typed", 0)
		w.failed()
		w.holds("typed")
		w.pass(1000)
		w.do(typed)
		w.reads("texts=[typed] pending=[]")
	},
	"a-failure-shows-in-the-list": func(w *world) {
		w.withBob("hello")
		w.disconnect()
		w.act(Edit, "mine", 1)
		w.revise(group, 1, "theirs")
		w.write(group, "bob", 3)
		w.settle()
		w.shows("badge=3 rows=[conv/a:3:5!1] outbox=[mine!conflict]")
		w.require(w.texts(1) == "texts=[text-m4] pending=[mine]", "the window is %s", w.seen)
		w.do(input{Do: "retry", Timeline: group, ID: "mine"})
		w.holds("mine text-m2 text-m3 text-m4")
		w.join(group, "reader", 1)
		w.settle()
		w.queue("late")
		w.refuse(denied(group))
		w.shows("badge=3 rows=[conv/a:3:5>late!1] outbox=[late!read-only]")
		w.dismiss(group, tidemark.EventRemoved)
		w.settle()
		w.shows("badge=0 rows=[conv/a:0:5>late!1] outbox=[late!left]")
	},
}

// changeMind has the user of a settled device write, and take that back in some way while the network misbehaves.
func (d *dice) changeMind() {
	const id = "conv/a"
	if d.dialog(id) == nil || d.cluster.refuses(id) || len(d.Outbox()) > 0 || d.config.MaxAttempts > 0 ||
		d.config.MaxAge > 0 {
		return
	}
	misbehave := func() {
		for range d.IntN(12) {
			if d.notice(); d.IntN(8) == 0 {
				d.disconnect()
			}
			d.network()
		}
	}
	name := d.newID()
	d.submit(Append, id, name, 0)
	misbehave()
	var check func()
	waits, choice := len(d.Outbox()) > 0, d.IntN(3)
	switch choice {
	case 0:
		d.amend(id, name, "first")
		misbehave()
		d.amend(id, name, "amended")
	case 1:
		d.do(input{Do: "discard", Timeline: id, ID: name})
	default:
		d.do(input{Do: "hide", Timeline: id})
		check = func() { d.require(d.screen().row(id).ID == "", "a deleted chat is back: %s", d.screen()) }
	}
	d.afterStep = check
	misbehave()
	d.syncLimit = 0
	d.ends(check)
	m := d.cluster.find(id, name)
	holds := []bool{string(m.GetPayload()) == "amended", m == nil || m.GetRevision().GetRedacted() == waits, m != nil}
	d.require(holds[choice], "after the change of mind %d, the cluster has %v", choice, m)
}
