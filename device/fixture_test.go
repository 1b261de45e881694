package device

import (
	"encoding/json"
	"os"
	"testing"

	"tidemark/testbed/must"
)

// openFixture returns a device on a recorded store. Never write such a file again: a new format
// adds another.
func openFixture(name string) *world {
	var records Batch
	must.Get(0, json.Unmarshal(must.Get(os.ReadFile("testdata/"+name+".json")), &records.Puts))
	w := newWorld(script{})
	must.Get(0, w.store.Commit(&records))
	return w
}

func TestAStoreWithTagsOpensWhole(t *testing.T) {
	w := openFixture("store-with-tags")
	w.now = 60_000
	w.restart()
	all := w.observe(group, View{Count: 9})
	w.displays(all, "[2 a=2* replies=2:1:5,4,5]")
	w.require(!all.window.Loading, "the expired message is fetched")
	w.displays(w.observe(group, View{Tag: "thread/2", Count: 9}), "[4,5] tagged=2:1:5")
	w.mentioned(1, 5)
	w.pass(60_000)
	w.displays(all, "[]")
	w.require(len(w.outbox.Operations()) == 0, "the reaction has not expired")
}

func TestAStoreWithTermsOpensWhole(t *testing.T) {
	w := openFixture("store-with-terms")
	w.restart()
	main := w.observe(group, View{WithoutReplies: true, Count: 9})
	w.displays(main, "[1 replies=2:2:2 following,4 replies=1:1:5 following,6 blocked]")
	w.has(group, "unread=3", "timer=100", "level=nothing", "threads=2[1:2:1]", "unsent")
	op := w.Outbox()[0]
	w.require(*op.TimerSeconds == 100 && op.TargetID == "m4", "the outbox has %+v", op)
	w.pass(101_000)
	w.storesText("text-m6", false)
}

func TestAStoreWithIntentionsOpensWhole(t *testing.T) {
	w := openFixture("store-with-intentions")
	w.restart()
	w.endedWith("regret", "INHERITED")
	w.hasBlocked("bob")
	ops, c := w.Outbox(), w.ledger.Timelines[group]
	w.require(ops[0].Sender == "alice#phone" && ops[1].JoinedMillis == 1_800_000_000_001, "the outbox has %+v", ops)
	w.require(*c.Attempted.Settings.Pinned && c.Dialog.SettingsVersion == 3 && c.Dialog.Rewinds == 1, "it has %+v", c)
	w.require(len(w.ledger.Account.Former) == 1, "the account is %+v", w.ledger.Account)
}

func TestAStoreWithShelvesOpensWhole(t *testing.T) {
	w := openFixture("store-with-shelves")
	w.restart()
	w.has(hall, "channel", "quiet=2[k0,k1]")
	all, _ := w.window(hall, View{Count: 200})
	w.require(len(all.Messages) == 166 && !all.Loading, "the window is %s", describeWindow(all))
}

// The inbox of this store has the content of both messages of room/1. The user has cleared the first.
func TestAStoreWithCopiesOfAConversationDropsThem(t *testing.T) {
	w := openFixture("store-with-copies")
	w.storesText("text-m1", true)
	w.restart()
	w.storesText("text-m1", false)
	w.displays(w.observe("room/1", View{Count: 9}), "[2]")
}

func TestAStoreWithRegretsOpensWhole(t *testing.T) {
	w := openFixture("store-with-regrets")
	w.restart()
	w.shows("badge=0 rows=[] outbox=[typo]")
	op, c := w.Outbox()[0], w.ledger.Timelines[group]
	w.require(op.EditID == "to-fixed" && string(op.Payload) == "fixed", "the outbox has %+v", op)
	w.require(len(c.Withdrawn) == 1 && c.Withdrawn[0] == "regret", "%v are withdrawn", c.Withdrawn)
}
