package device

import (
	"bytes"
	"strings"

	"tidemark"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/must"
)

const group = "conv/a"

// configure opens the device anew with other settings, before its first step.
func (w *world) configure(change func(*script)) {
	change(&w.script)
	w.player = newPlayer(&w.script)
}

// has requires that the line of a timeline has some words.
func (w *world) has(id string, words ...string) {
	line := describeTimeline(w.ledger.Timelines[id].Timeline)
	for _, word := range words {
		w.require(strings.Contains(line+" ", " "+word+" "), "%s lacks %s", line, word)
	}
}

// sees requires what a window has when it has loaded.
func (w *world) sees(id string, count int, want string) {
	for tries := 0; tries == 0 || strings.Contains(w.seen, "loading=true"); tries++ {
		w.require(tries < 12, "the window goes on loading")
		w.settle()
		w.do(input{Do: "window", Timeline: id, Count: count})
	}
	w.require(w.seen == want, "the window is %s", w.seen)
}

func (w *world) neverTold(kind EventKind) {
	for _, e := range w.events {
		w.require(!strings.HasPrefix(e, string(kind)), "the app was told %s", e)
	}
}

func (w *world) storeLacks(text string) {
	must.Get(0, w.store.Scan("", record.LastKey, func(key string, value []byte) error {
		w.require(!bytes.Contains(value, []byte(text)), "%q still has %s", key, text)
		return nil
	}))
}

func (w *world) dismiss(id, event string) {
	w.cluster.dismiss(id, event)
	w.push()
}

// strangers has others write where the user is not.
func (w *world) strangers(id string, n int) {
	w.cluster.logs[id] = &modelLog{first: 1, cursors: map[string]modelCursor{}, removed: true}
	w.write(id, "bob", n)
}

var participationStories = map[string]func(*world){
	"a-join-a-change-and-a-removal": func(w *world) {
		w.settle()
		w.strangers(group, 2)
		w.join(group, "writer", 3)
		w.write(group, "bob", 1)
		w.settle()
		w.join(group, "reader", 3)
		w.settle()
		w.has(group, "floor=3", "unread=1", "role=reader")
		w.dismiss(group, tidemark.EventRemoved)
		w.settle()
		w.told("joined conv/a writer 3", "arrived conv/a 3 m3 text-m3", "changed conv/a reader 3", "left conv/a")
		w.has(group, "[3-3]", "unread=0", "left")
		w.sees(myInbox, 9, "[2] loading=false older=false")
	},
	"participation-is-told-after-an-absence": func(w *world) {
		w.join("conv/b", "writer", 1)
		w.write("conv/b", "bob", 1)
		w.show("conv/b")
		w.disconnect()
		w.join(group, "writer", 1)
		w.dismiss(group, tidemark.EventRemoved)
		w.dismiss("conv/b", tidemark.EventDeleted)
		w.remove("conv/b")
		w.settle()
		w.told("joined conv/a writer 1", "left conv/a", "deleted conv/b 1 0")
		w.storeLacks("text-m1")
	},
	"the-history-of-a-join-is-no-news": func(w *world) {
		w.settle()
		w.strangers(group, 3)
		w.join(group, "writer", 1)
		w.settle()
		w.write(group, "bob", 1)
		w.settle()
		w.told("arrived conv/a 4 m4 text-m4")
		w.sees(group, 9, "[1,2,3,4] loading=false older=false")
	},
	"more-history-and-a-rejoin": func(w *world) {
		w.settle()
		w.strangers(group, 2)
		w.join(group, "writer", 3)
		w.show(group)
		w.join(group, "writer", 1)
		w.deliver(1, 0) // the end of the old subscription comes last
		w.sees(group, 9, "[1,2] loading=false older=false")
		w.neverTold(Refused)
		w.dismiss(group, tidemark.EventRemoved)
		w.deliver(0)
		w.serve()
		w.deliver(1)
		w.write(group, "bob", 1)
		w.join(group, "writer", 4)
		w.settle()
		w.write(group, "bob", 1)
		w.sees(group, 9, "[4] loading=false older=false")
		_, follows := w.tails[group]
		w.require(follows && w.cluster.logs[group].cursors["alice#phone"].delivered == 4, "a refusal has stayed")
	},
	"a-join-ends-a-refusal": func(w *world) {
		w.strangers(group, 1)
		w.do(input{Do: "follow", Timeline: group, Priority: OnScreen})
		w.settle()
		w.told("refused conv/a PERMISSION_DENIED")
		w.join(group, "writer", 2)
		w.settle()
		_, follows := w.tails[group]
		w.require(follows, "the refusal has stayed")
	},
	"a-recall-reaches-a-user-who-has-left": func(w *world) {
		w.settle()
		w.join(group, "writer", 1)
		w.write(group, "bob", 1)
		w.settle()
		w.do(input{Do: "submit", Operation: &Operation{Kind: Leave, ID: "bye", Timeline: group}})
		w.settle()
		w.write(group, "bob", 1)
		w.revise(group, 1, "")
		w.settle()
		w.told("removed conv/a bye sent 0", "left conv/a", "revised conv/a 1 text-m1 to")
		w.storeLacks("text-m1")
		w.submit(Append, group, "late", 0)
		w.do(input{Do: "forget", Timeline: group})
		w.revise(group, 2, "")
		w.settle()
		w.do(input{Do: "restart"})
		w.require(w.ledger.Timelines[group] == nil && len(w.outbox.Operations()) == 0, "it was not forgotten")
	},
	"a-trimmed-inbox-is-made-up-for-by-the-list": func(w *world) {
		w.join(group, "writer", 1)
		w.join("conv/b", "writer", 1)
		w.settle()
		w.neverTold(Joined)
		w.disconnect()
		w.dismiss(group, tidemark.EventRemoved)
		w.join("conv/b", "moderator", 1)
		w.join("conv/c", "reader", 1)
		w.cluster.logs[myInbox].first = 6
		w.settle()
		w.told("changed conv/b moderator 1", "joined conv/c reader 1", "left conv/a")
	},
	"a-push-cannot-pose-as-a-removal": func(w *world) {
		w.join(group, "writer", 1)
		w.settle()
		w.pushTo(myInbox, &pb.Message{
			Type: tidemark.ParticipationType, Attributes: map[string]string{"event": "deleted", "timeline": group},
		})
		w.settle()
		w.neverTold(Deleted)
		w.told("arrived inbox/alice 2 m1")
	},
}

// pushTo has the backend push a message to an inbox.
func (w *world) pushTo(inbox string, m *pb.Message) {
	m.Timeline = "push"
	m.MessageId = w.newID()
	w.cluster.fanOut(m)
	source := &pb.Source{Timeline: m.Timeline, SeqId: m.SeqId, Digest: m.Digest}
	w.cluster.add(&pb.Message{Timeline: inbox, MessageId: m.MessageId, Source: source})
	w.push()
}
