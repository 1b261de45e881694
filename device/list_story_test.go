package device

import (
	"fmt"

	"tidemark"
	"tidemark/device/internal/ledger"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/must"
)

// listedWith gives the user a conversation with messages, and has the device list it.
func (w *world) listedWith(id string, n int) {
	w.write(id, "bob", n)
	w.markElsewhere(id, 0, 1)
	w.settle()
	w.events = nil
}

func (w *world) text(id string, seq uint64) string {
	return string(w.cluster.logs[id].entries[seq-1].Payload)
}

var listStories = map[string]func(*world){
	"silent-messages-are-neither-unread-nor-the-preview": func(w *world) {
		w.listedWith(group, 1)
		w.show(group)
		activity := w.ledger.Timelines[group].ActivityMillis
		w.whisper(group)
		w.settle()
		w.told("arrived conv/a 2 m2 +1")
		w.has(group, "unread=1", "newest=1:text-m1")
		w.require(w.ledger.Timelines[group].ActivityMillis == activity, "it has moved in the list")
		w.submit(Edit, group, "edit", 2)
		w.sees(group, 1, "[1,2] loading=false older=false")
		_, kept := w.cluster.logs[group].entries[1].Attributes[tidemark.SilentAttribute]
		w.require(kept, "the edit is not silent")
	},
	"a-window-counts-messages": func(w *world) {
		w.write(group, "bob", 3)
		for n := range 12 {
			w.revise(group, 3, fmt.Sprint("edit-", n))
		}
		w.listedWith(group, 0)
		w.sees(group, 1, "[3] loading=false older=true")
		w.pulled(5)
		w.sees(group, 2, "[2,3] loading=false older=true")
		w.sees(group, 9, "[1,2,3] loading=false older=false")
	},
	"the-list-has-previews": func(w *world) {
		w.join(group, "moderator", 1)
		w.cluster.logs[group].title = "Climbing"
		w.listedWith(group, 2)
		w.has(group, "[]", "newest=2:text-m2", "title=Climbing", "role=moderator")
		w.pulled(0)
		w.do(input{Do: "restart"})
		w.has(group, "newest=2:text-m2")
		w.connect()
		w.revise(group, 2, "better")
		w.settle()
		w.has(group, "newest=2:better")
		w.revise(group, 2, "")
		w.settle()
		w.storeLacks("better")
	},
	"previews-that-do-not-fit": func(w *world) {
		w.listedWith(group, 1)
		w.cluster.previewRoom = 1
		for _, id := range []string{"conv/b", "conv/c"} {
			w.write(id, "bob", 1)
			w.cluster.logs[id].title = id
		}
		w.settle()
		w.has("conv/b", "title=conv/b")
		w.has("conv/c", "title=conv/c")
	},
	"retention-takes-what-was-read": func(w *world) {
		w.listedWith(group, 3)
		w.sees(group, 3, "[1,2,3] loading=false older=false")
		w.do(input{Do: "mark_read", Timeline: group, Last: 3})
		w.settle()
		w.cluster.logs[group].first = 3
		w.do(input{Do: "follow", Timeline: group, Priority: OnScreen})
		w.settle()
		w.told("trimmed conv/a 1 3")
		w.storeLacks("text-m2")
	},
	"nothing-below-the-floor-arrives": func(w *world) {
		w.write(group, "bob", 3)
		w.markElsewhere(group, 0, 3)
		w.news = nil
		w.do(input{Do: "follow", Timeline: group, Priority: OnScreen})
		for w.connect(); len(w.requests) > 0; w.answer() { // the subscriptions are quicker than the answers
			w.serve()
			w.do(input{Do: "receive"}, w.news...)
			w.news = nil
		}
		w.told("arrived conv/a 3 m3 text-m3")
	},
	"an-old-edit-conflicts": func(w *world) {
		w.configure(func(s *script) { s.ConditionalEdits = true })
		w.listedWith(group, 1)
		w.disconnect()
		w.submit(Edit, group, "a", 1)
		w.submit(Edit, group, "b", 1)
		w.settle()
		w.require(w.text(group, 1) == "own-m3", "the device has conflicted with itself")
		w.disconnect()
		w.submit(Edit, group, "c", 1)
		w.revise(group, 1, "laptop")
		w.events = nil
		w.settle()
		w.told("outbox conv/a c sending 0", "outbox conv/a c rejected 0 REVISION_CONFLICT")
		w.has(group, "newest=1:laptop")
		w.do(input{Do: "retry", Timeline: group, ID: "c"})
		w.settle()
		w.require(w.text(group, 1) == "own-m4", "a retry does not overwrite")
	},
	"far-behind-the-newest-come-first": func(w *world) {
		w.configure(func(s *script) { s.MaxBehind = 5 })
		w.listedWith("conv/b", 1)
		w.listedWith(group, 1)
		w.show(group)
		w.has(group, "[1-1]")
		w.disconnect()
		w.revise(group, 1, "")
		w.write(group, "bob", 20)
		w.write("conv/b", "bob", 1)
		w.join("conv/c", "writer", 1)
		w.sees(group, 2, "[21,22] loading=false older=true")
		w.has(group, "[21-22]", "unread=20", "newest=22:text-m23")
		w.told("skipped conv/a 2 22", "skipped inbox/alice 3 25", "joined conv/c writer 1",
			"arrived conv/b 2 m24 text-m24")
		w.sees(group, 4, "[19,20,21,22] loading=false older=true")
	},
	"mark-as-unread": func(w *world) {
		w.listedWith(group, 3)
		w.do(input{Do: "mark_read", Timeline: group, Last: 3})
		w.settle()
		w.disconnect()
		w.do(input{Do: "mark_unread", Timeline: group, Last: 3})
		w.do(input{Do: "restart"})
		w.settle()
		w.has(group, "read=2", "unread=1")
		w.require(w.cluster.logs[group].cursors[me].read == 2, "the cluster was not told")
		w.markUnreadElsewhere(group, 1)
		w.settle()
		w.has(group, "read=0", "unread=3")
	},
	"clear-and-hide": func(w *world) {
		w.listedWith(group, 2)
		w.disconnect()
		w.do(input{Do: "clear", Timeline: group})
		w.storeLacks("text-m2")
		w.settle()
		w.require(w.cluster.logs[group].cursors[me].floor == 3 && !w.ledger.Timelines[group].Hidden, "it is not cleared")
		w.do(input{Do: "hide", Timeline: group})
		w.whisper(group)
		w.settle()
		w.do(input{Do: "forget", Timeline: group}) // the device is like a new one
		w.disconnect()
		w.settle()
		w.has(group, "unread=0", "hidden")
		w.write(group, "bob", 1)
		w.sees(group, 9, "[3,4] loading=false older=false")
		w.require(!w.ledger.Timelines[group].Hidden, "a message has not brought it back")
		w.markElsewhere(group, 0, 5)
		w.cluster.logs[group].cursors[w.ledger.HiddenReader()] = modelCursor{floor: 5}
		w.receipt(group, w.ledger.HiddenReader())
		w.settle()
		w.has(group, "[]", "hidden")
	},
	"earlier-pushes-are-in-the-window-of-the-inbox": func(w *world) {
		w.pushTo(myInbox, &pb.Message{Payload: []byte("before")})
		w.settle()
		w.disconnect()
		w.pushTo(myInbox, &pb.Message{Payload: []byte("while-away")})
		w.settle()
		w.sees(myInbox, 10, "[1,2] loading=false older=false")
		w.told("arrived inbox/alice 2 m2 while-away", "loaded inbox/alice 1 1")
		earlier := must.Get(w.Messages(myInbox, record.Only(1)))[0]
		w.require(string(earlier.GetPayload()) == "before", "the window has %v", earlier)
	},
	"pushes-and-broadcasts": func(w *world) {
		w.configure(func(s *script) { s.Pushes = true })
		w.write(ledger.Broadcast, "backend", 1)
		w.pushTo("inbox/alice/phone", &pb.Message{Payload: []byte("early")})
		w.settle()
		w.write(ledger.Broadcast, "backend", 1)
		w.settle()
		w.disconnect()
		w.write(ledger.Broadcast, "backend", 1)
		w.settle()
		w.neverTold(Unread)
		w.told("arrived inbox/alice/phone 1 m2 early", "arrived broadcast 2 m3 text-m3",
			"arrived broadcast 3 m4 text-m4")
		w.require(len(w.cluster.logs[ledger.Broadcast].cursors) == 0, "a broadcast was acknowledged")
	},
}
