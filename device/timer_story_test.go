package device

import (
	"fmt"
	"testing"

	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/device/internal/outbox"
	pb "tidemark/rpc/tidemarkv1"
)

// withTerms has the user in a conversation with one lasting message, which the returned window shows.
func (w *world) withTerms() *observed {
	w.withTags()
	w.setClock(0)
	all := w.observe(group, View{Count: 9})
	w.settlesAt(all, "[1]")
	return all
}

func (w *world) restartWithoutTerms() {
	w.connected = false
	w.do(input{Do: "restart_without_terms"})
}

func (w *world) setTimer(seconds string) {
	w.cluster.logs[group].timer = seconds
	if w.connected {
		w.settle()
	}
}

// withSecret has a second message, which expires in 100 seconds. The timer is off again.
func (w *world) withSecret() *observed {
	all := w.withTerms()
	w.setTimer("100")
	w.write(group, "bob", 1)
	w.setTimer("")
	w.displays(all, "[1,2]")
	return all
}

// lasts requires the seconds for which the cluster keeps a message, or 0.
func (w *world) lasts(id string, want int64) {
	m := w.cluster.find(group, id)
	got := max(0, m.GetExpiresAt().GetSeconds()-m.GetServerTime().GetSeconds())
	w.require(m != nil && got == want, "the cluster has %v, want a timer of %d", m, want)
}

// afresh replaces the device by a new one of the same name. The script begins again.
func (w *world) afresh() {
	w.player, w.script.Steps, w.observed, w.connected = newPlayer(&w.script), nil, nil, false
	w.shown, w.events = map[string]uint64{}, nil
	w.setClock(0)
	w.settle()
}

var timerStories = map[string]func(*world){
	"a-timer-takes-only-its-message": func(w *world) {
		all := w.withSecret()
		w.disconnect()
		w.submit(Edit, group, "edit", 2)
		text := string(w.Outbox()[0].Payload)
		w.now += 101_000
		w.restart()
		w.displays(all, "[1]")
		w.storesText("text-m2", false)
		w.storesText(text, false)
		w.has(group, "unread=1", "newest=1:text-m1")
		w.cluster.logs[group].title = "a sync brings the preview again"
		w.settlesAt(all, "[1]")
		w.storesText("text-m2", false)
		w.has(group, "unread=1")
		w.expire(group, 2)
		w.settlesAt(all, "[1]")
		w.told("revised conv/a 2 text-m2 to")
	},
	"timers-end-out-of-order": func(w *world) {
		all := w.withSecret()
		w.setTimer("50")
		w.write(group, "bob", 1)
		w.revise(group, 2, "edited")
		w.settle()
		w.disconnect()
		w.pass(51_000)
		w.displays(all, "[1,2]")
		w.pass(50_000)
		w.displays(all, "[1]")
		w.storesText("edited", false)
		w.expire(group, 3)
		w.expire(group, 2)
		w.settle()
	},
	"a-wrong-clock-takes-no-message-for-good": func(w *world) {
		all := w.withSecret()
		w.setClock(999_000)
		w.revise(group, 2, "edited")
		w.settlesAt(all, "[1]")
		w.storesText("edited", false)
		w.restart()
		w.setClock(0)
		w.settlesAt(all, "[1,2]")
		w.has(group, "unread=2", "newest=2:edited")
	},
	"a-late-timer-withholds-one-message": func(w *world) {
		all := w.withSecret()
		w.disconnect()
		w.setTimer("100")
		w.write(group, "bob", 1)
		w.setTimer("")
		w.write(group, "bob", 1)
		w.revise(group, 2, "edited")
		w.withheld, w.withheldFrom = map[string]uint64{group: 3}, 2
		w.settleFor(25_000)
		w.displays(all, "[1,4]")
		w.storesText("text-m2", false)
		w.withheld = nil
		w.settlesAt(all, "[1,2,3,4]")
	},
	"an-expired-preview-gives-way": func(w *world) {
		w.withSecret()
		w.afresh()
		w.disconnect()
		w.pass(101_000)
		w.storesText("text-m2", false)
		w.has(group, "unread=1")
		w.settle()
		w.expire(group, 2)
		w.settle()
		w.has(group, "newest=1:text-m1")
	},
	"a-recalled-message-expires-without-an-entry": func(w *world) {
		w.withSecret()
		w.revise(group, 2, "")
		w.afresh()
		w.pass(101_000)
		w.expire(group, 2)
		w.settle()
		w.has(group, "newest=1:text-m1")
	},
	"an-expired-root-stays-for-its-replies": func(w *world) {
		w.withSecret()
		w.expire(group, 2)
		w.afresh()
		main := w.observe(group, View{WithoutReplies: true, Count: 9})
		w.settlesAt(main, "[1]")
		w.require(!w.ledger.Timelines[group].Intervals.Has(2), "the expired message was fetched")
		w.setTimer("100")
		w.post(group, "bob", "thread/2")
		w.settlesAt(main, "[1,2 expired replies=1:1:4]")
		w.disconnect()
		w.pass(101_000)
		w.displays(main, "[1]")
		w.expire(group, 4)
		w.setTimer("")
		w.post(group, "bob", "thread/2")
		w.settlesAt(main, "[1,2 expired replies=1:1:6]")
	},
	"an-expired-root-outlasts-a-pull-and-a-restore": func(w *world) {
		w.withSecret()
		w.post(group, "bob", "thread/2")
		w.expire(group, 2)
		w.afresh()
		w.do(input{Do: "load", Timeline: group, First: 1, Last: 4})
		w.settle()
		main := w.observe(group, View{WithoutReplies: true, Count: 9})
		w.settlesAt(main, "[1,2 expired replies=1:1:3]")
		w.restore(w.cluster.clone())
		w.settlesAt(main, "[1,2 expired replies=1:1:3]")
	},
	"a-message-has-the-timer-that-its-user-saw": func(w *world) {
		w.withTerms()
		for i, id := range []string{"unaware", "secret"} {
			w.version2 = i > 0
			w.disconnect()
			w.queue(id)
			w.setTimer([]string{"100", ""}[i])
			w.restart()
			w.settle()
		}
		w.lasts("unaware", 100)
		w.lasts("secret", 100)
		for _, op := range []Operation{
			{Kind: Append, ID: "own", TimerSeconds: new(uint32(70))},
			{Kind: Append, ID: "too long", TimerSeconds: new(uint32(4e9))},
			{Kind: Edit, ID: "edit", Target: 2, TimerSeconds: new(uint32(70))},
		} {
			op.Timeline = group
			w.do(input{Do: "submit", Operation: &op})
		}
		w.require(len(w.Outbox()) == 1, "the outbox has %v", w.Outbox())
		w.settle()
		w.lasts("own", 70)
		w.setTimer("100")
		lasting := &Operation{Kind: Append, ID: "lasting", Timeline: group, TimerSeconds: new(uint32(0))}
		w.do(input{Do: "submit", Operation: lasting})
		w.settle()
		w.lasts("lasting", 0)
	},
	"an-expired-message-arrives-once": func(w *world) {
		all := w.withTerms()
		w.setTimer("100")
		w.queue("secret")
		w.serve()
		w.disconnect()
		w.pass(101_000)
		w.expire(group, 2)
		w.holds("text-m1 -")
		w.displays(all, "[1]")
	},
	"a-restore-keeps-each-timer": func(w *world) {
		w.withTerms()
		w.setTimer("500")
		backup := w.cluster.clone()
		for _, timer := range []string{"", "50", "1000"} {
			w.setTimer(timer)
			w.act(Append, "for"+timer, 0)
		}
		before := w.cluster.find(group, "for1000").ExpiresAt
		w.restore(backup)
		w.pass(51_000)
		w.holds("text-m1 for for1000")
		w.lasts("for", 0)
		w.require(proto.Equal(w.cluster.find(group, "for1000").ExpiresAt, before), "the expiry has moved")
	},
	"a-restore-puts-a-recall-where-a-message-is-missing": func(w *world) {
		w.withTerms()
		backup := w.cluster.clone()
		w.setTimer("100")
		w.write(group, "bob", 1)
		w.settle()
		w.restore(backup)
		w.setClock(999_000)
		w.setClock(0)
		w.revise(group, 1, "")
		w.settle()
		w.storesText("text-m1", false)
	},
	"timers-and-retention-outlast-a-removal": func(w *world) {
		all := w.withTerms()
		w.disconnect()
		w.setTimer("50")
		w.write(group, "bob", 1)
		w.setTimer("")
		w.cluster.clock += 100e9
		w.write(group, "bob", 1)
		w.cluster.logs[group].lifetime = "100"
		w.cluster.dismiss(group, tidemark.EventRemoved)
		w.settlesAt(all, "[1,2,3]")
		w.pass(51_000)
		w.displays(all, "[1,3]")
		w.pass(50_000)
		w.displays(all, "[3]")
		for _, then := range [][2]string{{"0", "[3]"}, {"300", "[]"}} {
			w.cluster.tell(map[string]string{"event": tidemark.EventRetention, "timeline": group, "lifetime": then[0]})
			w.push()
			w.settle()
			w.pass(200_000)
			w.displays(all, then[1])
		}
	},
	"messages-stored-without-terms-get-them": func(w *world) {
		w.withTags()
		w.setClock(0)
		w.settle()
		w.disconnect()
		w.post(group, "bob", "thread/1")
		reply := w.cluster.logs[group].entries[1]
		reply.ThreadSeqId = 0
		w.settle()
		w.restartWithoutTerms()
		w.setTimer("100")
		w.cluster.fixTerms(reply, &pb.AppendRequest{Timeline: group})
		w.revise(group, 2, "")
		w.settlesAt(w.observe(group, View{WithoutReplies: true, Count: 9}), "[1]")
		w.has(group, "timer=100")
	},
	"a-message-with-unknown-terms-does-not-come-back-lasting": func(w *world) {
		w.withTags()
		backup := w.cluster.clone()
		w.settlesAt(w.observe(group, View{Count: 9}), "[1]")
		w.act(Append, "secret", 0)
		w.restartWithoutTerms()
		w.setTimer("100")
		w.settle()
		w.restore(backup)
		w.settle()
		w.lasts("secret", 100)
	},
	"a-reply-stays-in-its-thread": func(w *world) {
		w.withTerms()
		w.post(group, "bob", "thread/1")
		w.post(group, "bob", "thread/1")
		w.settle()
		w.revise(group, 2, "")
		w.revise(group, 3, "edited")
		w.settlesAt(w.observe(group, View{WithoutReplies: true, Count: 9}), "[1 replies=1:1:3]")
		w.settlesAt(w.observe(group, View{Tag: "thread/1", Count: 9}), "[2,3] tagged=1:1:3")
	},
	"replies-follow-their-root-after-a-restore": func(w *world) {
		all, backup := w.withTerms(), w.cluster.clone()
		w.act(Append, "root", 0)
		w.sendTagged(group, "reply", "@bob", "thread/2")
		w.settle()
		w.sendTagged(group, "like", "react/3/a")
		w.settle()
		w.restore(backup)
		w.queue("later")
		w.write(group, "carol", 1)
		w.settlesAt(all, "[1,2,3 replies=1:0:0,4 a=1*,6]")
	},
	"operations-wait-for-the-target-of-another-device": func(w *world) {
		all, backup := w.withTerms(), w.cluster.clone()
		w.write(group, "alice#laptop", 1)
		w.settle()
		w.sendTagged(group, "reply", "thread/2")
		w.settle()
		w.restore(backup)
		w.act(Edit, "edited", 2)
		w.write(group, "carol", 1)
		w.holds("text-m1 text-m3", " DIVERGED", "edited DIVERGED")
		w.restart()
		w.ids = 1 // the laptop sends its message again
		w.write(group, "alice#laptop", 1)
		w.holds("text-m1 text-m3 edited ")
		w.displays(all, "[1,2,3 replies=1:0:0,4]")
	},
	"a-returning-root-brings-no-reply-to-a-removed-user": func(w *world) {
		w.withTerms()
		w.invite(group, "dave")
		backup := w.cluster.clone()
		w.expel(group, "dave")
		w.write(group, "bob", 1)
		w.settle()
		w.sendTagged(group, "reply", "thread/2")
		w.settle()
		w.restore(backup)
		w.settle()
		w.ids = 1
		w.write(group, "bob", 1)
		w.holds("text-m1 text-m2", " "+outbox.ParticipantsChanged)
	},
}

func TestAnExpiryCostsTheSameAmongManyMessages(t *testing.T) {
	var costs []int
	for _, n := range []int{128, 384} {
		w := newWorld(script{})
		w.recording = false
		w.withTerms()
		for i, count := range []int{n, 1, n} {
			w.setTimer(fmt.Sprint(100 * (i + 1)))
			w.write(group, "alice#laptop", count)
		}
		w.settle()
		w.readAll()
		w.disconnect()
		w.now += 150_000
		w.restart()
		early := w.observe(group, View{Last: uint64(n + 2), Count: 9})
		w.displays(early, fmt.Sprintf("[1,%d]", n+2))
		counted := &countingStore{Store: &w.store}
		w.ledger.Store = counted
		w.pass(100_000)
		w.displays(early, "[1]")
		costs = append(costs, counted.read)
	}
	if costs[0] != costs[1] {
		t.Errorf("%v records were read", costs)
	}
}
