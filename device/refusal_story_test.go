package device

import (
	"slices"

	pb "tidemark/rpc/tidemarkv1"
)

// refuse has the gateway answer the next request with a problem.
func (w *world) refuse(p *pb.Problem) {
	f := w.requests[0]
	w.require(f.GetAppend() != nil || f.GetRevise() != nil, "the next request is %v", f)
	w.requests = w.requests[1:]
	w.do(input{Do: "receive"}, &pb.GatewayFrame{Id: f.Id, Content: &pb.GatewayFrame_Problem{Problem: p}})
}

var refusalStories = map[string]func(*world){
	"a-refusal-has-its-reason": func(w *world) {
		w.show("room")
		w.submit(Append, "room", "a", 0)
		w.submit(Append, "room", "b", 0)
		w.events = nil
		w.refuse(&pb.Problem{Title: "REFUSED", Status: 403, Detail: "No links, s'il vous plaît"})
		w.settle()
		w.told("outbox room a rejected 0 REFUSED No links, s'il vous plaît", "outbox room b sending 0",
			"outbox room b sent 1")

		// The text of a refused edit outlasts a restart, and that of a message does not outlast its retry.
		w.submit(Edit, "room", "edit", 1)
		w.refuse(&pb.Problem{Title: "REFUSED", Status: 403, Detail: "Too late"})
		w.connected = false
		w.do(input{Do: "restart"})
		w.events = nil
		w.do(input{Do: "discard", Timeline: "room", ID: "edit"})
		w.do(input{Do: "retry", Timeline: "room", ID: "a"})
		w.told("removed room edit rejected 0 REFUSED Too late", "outbox room a queued 0")
		w.settle()
	},
	"a-device-that-must-wait-still-reads": func(w *world) {
		w.show("room")
		w.submit(Append, "room", "a", 0)
		w.submit(Append, "room", "b", 0)
		for _, p := range []*pb.Problem{
			{Title: "RATE_LIMITED", Status: 429, Detail: "later", RetryAfterMillis: new(uint32(5000))},
			{Title: "CHECK_UNAVAILABLE", Status: 503, Detail: "later", RetryAfterMillis: new(uint32(5000))},
		} {
			w.events = nil
			w.refuse(p)
			w.write("room", "bob", 1)
			w.deliver(0)
			w.pass(4999)
			w.require(len(w.requests) > 0, "what it has stored is not acknowledged")
			for len(w.requests) > 0 {
				w.require(w.requests[0].GetAppend() == nil, "it sends before its time")
				w.serve()
				w.answer()
			}
			w.pass(1)
			w.told("outbox room a queued 0", "outbox room a sending 0")
		}
		w.settle()
		isSent := func(e string) bool { return e == "outbox room a sent 3" || e == "outbox room b sent 4" }
		w.events = slices.DeleteFunc(w.events, func(e string) bool { return !isSent(e) })
		w.told("outbox room a sent 3", "outbox room b sent 4")
	},
}
