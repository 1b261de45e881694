package device

import "fmt"

// These stories are about conversations whose ids do not begin with Config.Conversations.
var roomStories = map[string]func(*world){
	"a-dialog-makes-a-conversation": func(w *world) {
		w.join("room/1", "writer", 1)
		w.settle()
		w.write("room/1", "bob", 1)
		w.settle()
		w.told("arrived room/1 1 m1 text-m1")
		w.pulled(0)
		w.do(input{Do: "hide", Timeline: "room/1"})
		w.settle()
		w.storesText("text-m1", false)
	},
	"a-message-comes-before-the-first-list": func(w *world) {
		w.join("room/1", "writer", 1)
		for w.connect(); !w.link.Live; {
			switch {
			case len(w.requests) > 0:
				w.serve()
			case len(w.answers) > 0:
				w.answer()
			default:
				w.write("room/1", "bob", 1)
				w.deliver(0, 1)
			}
		}
		w.require(w.ledger.Timelines["room/1"] == nil, "the dialog has come first")
		w.settle()
		w.told("arrived room/1 1 m1 text-m1")
	},
	"a-message-is-sent-before-its-dialog": func(w *world) {
		w.version2 = true
		w.settle()
		w.write("room/1", "bob", 1)
		w.markElsewhere("room/1", 0, 1)
		w.news = w.news[:1] // the notice of the dialog comes later
		w.submit(Append, "room/1", "mine", 0)
		w.deliver(0)
		w.settle()
		w.told("arrived room/1 1 m1 text-m1", "arrived room/1 2 mine own-m2")
	},
	"a-push-becomes-a-message-of-a-conversation": func(w *world) {
		w.settle()
		w.write("room/1", "bob", 1)
		w.settle()
		w.told("arrived inbox/alice 1 m1 text-m1")
		w.join("room/1", "writer", 1)
		w.settle()
		w.revise("room/1", 1, "")
		w.settle()
		w.storesText("text-m1", false)
	},
	"a-redaction-follows-a-removal-from-a-room": func(w *world) {
		w.join("room/1", "writer", 1)
		w.settle()
		w.write("room/1", "bob", 1)
		w.cluster.dismiss("room/1", "removed")
		w.push()
		w.settle()
		w.connected = false
		w.do(input{Do: "restart"})
		w.revise("room/1", 1, "")
		w.settle()
		w.told("arrived room/1 1 m1 text-m1", "revised room/1 1 text-m1 to")
		w.storesText("text-m1", false)
	},
	"a-removal-shows-that-a-room-was-a-conversation": func(w *world) {
		w.join("room/1", "writer", 1)
		w.settle()
		w.do(input{Do: "forget", Timeline: "room/1"})
		w.disconnect()
		w.write("room/1", "bob", 1)
		w.cluster.dismiss("room/1", "removed")
		w.settle()
		w.told("arrived room/1 1 m1 text-m1")
	},
	"a-catch-up-waits-for-unknown-sources": func(w *world) {
		w.script.MaxBehind, w.config.MaxBehind = 4, 4
		w.version2 = true
		w.do(input{Do: "restart"})
		w.join("conv/a", "writer", 1)
		w.settle()
		w.write("conv/a", "bob", 1)
		w.settle()
		w.disconnect()
		w.events = nil
		w.write("room/1", "bob", 2)
		w.write("room/2", "bob", 1)
		for i := range 6 {
			w.revise("conv/a", 1, fmt.Sprint("edit-", i))
		}
		w.settle()
		w.told("arrived inbox/alice 3 m2 text-m2", "arrived inbox/alice 4 m3 text-m3",
			"arrived inbox/alice 5 m4 text-m4")
	},
}
