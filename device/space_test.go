package device

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/must"
)

var spaceStories = map[string]func(*world){
	"evicted-messages-are-fetched-again": func(w *world) {
		w.settle()
		w.write(group, "bob", 4)
		w.settle()
		w.do(input{Do: "evict", Timeline: group})
		row := w.ledger.Timelines[group]
		w.require(len(row.Intervals) == 0 && row.Unread == 4 && row.Newest.GetSeqId() == 4, "got %v", row.Timeline)
		w.revise(group, 2, "")
		w.settle()
		w.watchNewest(group, 4)
		w.require(len(w.lastWindow.Messages) == 4 && w.lastWindow.Messages[1].Payload == nil, "it shows %s", w.seen)
		w.checkEqual()
	},
	"a-full-budget-spares-the-first-message-of-a-window": func(w *world) {
		o := w.beyondBudget()
		w.submit(Append, group, "own", 0)
		w.keepsInView(o, "own")
	},
	"a-full-budget-spares-what-comes-at-once": func(w *world) {
		o := w.beyondBudget()
		w.write(group, "bob", 1)
		w.settle()
		w.disconnect()
		w.write(group, "bob", 2)
		w.submit(Append, group, "own", 0)
		w.keepsInView(o, "own")
	},
}

// beyondBudget observes the empty group on a device that evicts all that it may.
func (w *world) beyondBudget() *observed {
	w.configure(func(s *script) { s.MaxStoreBytes = 1 })
	w.settle()
	w.join(group, "writer", 1)
	w.settle()
	o := w.observe(group, View{Count: 5})
	w.settle()
	return o
}

// keepsInView requires that a window has a message of the user in exactly one list after each step, until it is stored.
// All news come in one step, which is followed by a tick before the observer looks.
func (w *world) keepsInView(o *observed, id string) {
	if !w.connected {
		w.connect()
	}
	for {
		w.look()
		pending := slices.ContainsFunc(o.window.Pending, func(op Operation) bool { return op.ID == id })
		stored := slices.ContainsFunc(o.window.Messages, func(m *pb.Message) bool { return m.MessageId == id })
		w.require(pending != stored, "%s is not in one list of %s", id, describeWindow(o.window))
		switch {
		case len(w.requests) > 0:
			w.serve()
		case len(w.answers) > 0:
			w.answer()
		case len(w.news) > 0:
			all := w.news
			w.news = nil
			w.do(input{Do: "receive"}, all...)
			w.do(input{Do: "tick"})
		default:
			w.require(stored, "%s stays pending", id)
			w.settle()
			return
		}
	}
}

// watchNewest reads a window as its observer would, until it is whole.
func (w *world) watchNewest(id string, count int) {
	for range 4 {
		w.settle()
		w.do(input{Do: "window", Timeline: id, Count: count})
	}
	w.require(!w.lastWindow.Loading, "the window is still loading: %s", w.seen)
}

// checkUsage compares the count of bytes with the store.
func (w *world) checkUsage() (stored int64) {
	must.Get(0, w.ledger.Scan("m", func(key string, value []byte) error {
		stored += int64(len(key) + len(value))
		return nil
	}))
	w.require(w.Usage().Bytes == stored, "the usage is %v, and the store has %d", w.Usage(), stored)
	return stored
}

func (w *world) restartWithBudget(bytes int64) {
	w.config.MaxStoreBytes, w.connected = bytes, false
	w.do(input{Do: "restart"})
}

// flood writes messages, and lets the device take them.
func (w *world) flood(id string, n int) {
	for ; n > 0; n -= 100 {
		w.write(id, "bob", min(n, 100))
		w.settle()
	}
}

func (w *world) stores(id string, first, last uint64) bool {
	return w.ledger.Timelines[id].Intervals.Covers(record.Span(first, last))
}

func TestTheBudgetTakesTheOldestOfTheLargest(t *testing.T) {
	const budget = 20_000
	w := newWorld(script{})
	w.show("hall")
	w.show("room")
	w.flood("hall", 10)
	w.flood("room", 400)
	for id, old := range w.ledger.Timelines { // the format without Bytes
		old.Bytes = 0
		must.Get(0, w.store.Commit(&Batch{Puts: map[string][]byte{"t" + id: record.Encode(old.Timeline)}}))
	}
	w.restartWithBudget(budget)
	w.require(w.checkUsage() > 2*budget, "it has evicted while it was offline")
	w.settle()
	for range 3 {
		used := w.checkUsage()
		w.require(used <= budget && used > budget*3/4, "it stores %d bytes", used)
		w.watchNewest("room", 20)
		w.flood("room", 100)
	}
	w.require(w.stores("hall", 1, 10) && w.stores("room", 650, 700), "it has evicted the wrong messages")
	large := w.observe("room", View{Count: 500}) // a window may need more than the budget
	w.settle()
	w.require(len(large.window.Messages) == 500, "it shows %d messages", len(large.window.Messages))
}

// In either version of the protocol, a window must not fetch and lose its entries in turn.
func TestWindowsComeToRestBeyondTheBudget(t *testing.T) {
	for seed := range max(*askedScripts, 10) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			d := &dice{Rand: rand.New(rand.NewPCG(uint64(seed), 2)), world: newWorld(script{})}
			d.terms, d.newer = seed%4 >= 2, seed%2 == 1
			d.version2, d.recording = d.newer, false
			d.restartWithBudget(1)
			d.tellStory(t, func(*world) {
				d.join(group, "writer", 1)
				d.write(group, "bob", 1)
				d.clutter(80)
				d.settle()
				for range 5 {
					d.wander()
					d.checkUsage()
				}
			})
		})
	}
}

func TestTheBudgetOutwaitsAWindowThatWasClosedWhileLoading(t *testing.T) {
	const budget = 20_000
	w := newWorld(script{})
	w.show("hall")
	w.show("room")
	w.flood("hall", 10)
	w.flood("room", 400)
	w.restartWithBudget(budget)
	w.settle()
	slightlyTooMany := (budget-w.checkUsage())/(w.Usage().Timelines["hall"]/10) + 5
	w.do(input{Do: "window", Timeline: "room", Last: 100, Count: int(slightlyTooMany)})
	w.require(w.lastWindow.Loading, "the window has %s", w.seen)
	w.settle()
	w.require(w.checkUsage() <= budget, "it stores %v", w.Usage())
	w.require(w.stores("hall", 1, 10), "the quiet conversation has paid for the window")
}

func TestTheBudgetOutwaitsAWindowThatWasClosedAtTheEnd(t *testing.T) {
	const budget = 20_000
	w := newWorld(script{MaxStoreBytes: budget})
	w.show("hall")
	w.show("room")
	w.flood("hall", 10)
	w.flood("room", 10)
	w.watchNewest("room", 5)
	w.write("room", "bob", 400)
	w.settle()
	w.require(w.checkUsage() <= budget, "it stores %v", w.Usage())
	w.require(w.stores("hall", 1, 10), "the quiet conversation has paid for the window")
}

func TestAWindowBeyondTheEndSparesNoLaterMessages(t *testing.T) {
	const budget = 20_000
	w := newWorld(script{})
	w.restartWithBudget(budget)
	w.show("room")
	w.flood("room", 10)
	w.do(input{Do: "window", Timeline: "room", Last: 1 << 40, Count: 5})
	w.flood("room", 400)
	w.require(w.checkUsage() <= budget, "it stores %v", w.Usage())
}

func TestTheBudgetSparesWhatWouldBeLost(t *testing.T) {
	w := newWorld(script{})
	w.settle()
	w.join(group, "writer", 1)
	w.flood(group, 5)
	w.cluster.dismiss(group, "removed")
	w.push()
	w.show("room")
	w.flood("room", 20)
	w.restartWithBudget(1)
	w.KeepUnconsumed("ro")
	w.ledger.Timelines["room"].Consumed = 8
	w.settle()
	_, err := w.Evict(w.ledger.Now, group)
	w.require(err != nil && w.stores(group, 1, 5), "a conversation that the user has left is evicted")
	w.require(w.stores("room", 9, 20) && !w.stores("room", 8, 8), "it has %v", w.ledger.Timelines["room"].Intervals)
}

func TestTheInboxDropsOldReferences(t *testing.T) {
	w := newWorld(script{})
	w.settle()
	w.flood("conv/a", 100)
	w.join("conv/b", "writer", 1)
	w.flood("conv/a", 100)
	backup := w.cluster.clone()
	w.submit(Append, "conv/a", "lost", 0)
	w.flood("conv/a", 1400)
	kept := must.Get(w.Messages(w.Inbox(), record.Everything))
	w.require(len(kept) < 1300 && w.stores(w.Inbox(), 101, 101), "the inbox keeps %d entries", len(kept))
	w.events = nil
	w.restore(backup)
	w.write("conv/b", "bob", 1)
	w.settle()
	w.require(w.cluster.newest("conv/a").GetMessageId() == "lost", "a restore from before them loses a message")
	w.checkEqual()
	w.checkUsage()
}

func TestProgress(t *testing.T) {
	for _, version2 := range []bool{false, true} {
		w := newWorld(script{Pushes: true})
		w.version2 = version2
		w.require(w.Progress() == Progress{Sent: true}, "a new device has %+v", w.Progress())
		w.flood(group, 1)
		w.disconnect()
		w.write(group, "bob", 20)
		w.submit(Append, "conv/b", "queued", 0)
		w.require(w.Progress() == Progress{ListLoaded: true}, "offline it has %+v", w.Progress())
		w.connect()
		for steps := 0; w.Progress() != (Progress{true, true, true}); steps++ {
			w.require(steps < 1000, "it stays at %+v", w.Progress())
			w.require(!w.Progress().CaughtUp || w.stores(group, 2, 21), "it has caught up without the messages")
			switch {
			case len(w.answers) > 0:
				w.answer()
			case len(w.requests) > 0:
				w.serve()
			case len(w.news) > 0:
				w.deliver(0)
			default:
				w.pass(100)
			}
		}
		w.require(w.stores(group, 2, 21) && w.cluster.log("conv/b").last() == 1, "it is done too early")
		w.at(21, "mark_read")
		w.require(!w.Progress().Sent, "a read mark counts as sent")
		w.settle()
		w.require(w.Progress().Sent, "the read mark stays unsent")
	}
}
