package device

import "strings"

const offers, alerts = "conv/a-offers", "conv/z-alerts"

// withRanks has a low, a normal and a high channel.
func (w *world) withRanks(maxBehind uint64) {
	w.joinLarge(maxBehind, false, offers, hall, alerts)
	for id, priority := range map[string]string{offers: "low", hall: "no such priority", alerts: "high"} {
		w.cluster.logs[id].channel, w.cluster.logs[id].priority = true, priority
	}
	w.rest()
}

func (w *world) subscribesTo(id string, want bool) {
	w.settle()
	_, has := w.tails[id]
	w.require(has == want, "the gateway follows %v", w.tails)
}

var rankStories = map[string]func(*world){
	"higher-priorities-are-pulled-first-and-starve-none": func(w *world) {
		w.withRanks(0)
		w.disconnect()
		w.write(offers, "bob", 3)
		w.write(hall, "bob", 3)
		w.write(alerts, "bob", 9)
		w.syncLimit = 1
		w.settle()
		var order strings.Builder
		for _, event := range w.events {
			if id, arrived := strings.CutPrefix(event, "arrived conv/"); arrived {
				order.WriteByte(id[0])
			}
		}
		w.require(order.String() == "zzzzzzzhzzhhaaa", "the messages came in the order %s", &order)
	},
	"a-low-channel-has-a-subscription-only-on-the-screen": func(w *world) {
		w.withRanks(0)
		w.subscribesTo(offers, false)
		w.do(input{Do: "follow", Timeline: offers, Priority: Followed})
		w.write(offers, "bob", 1)
		w.subscribesTo(offers, false)
		w.has(offers, "[1-2]")
		w.show(offers)
		w.subscribesTo(offers, true)
		w.do(input{Do: "follow", Timeline: offers, Priority: Followed})
		w.subscribesTo(offers, false)
		w.cluster.logs[offers].priority, w.cluster.logs[hall].priority = "", "low"
		w.subscribesTo(offers, true)
		w.subscribesTo(hall, false)
	},
	"a-low-priority-gets-the-rest-of-the-budget": func(w *world) {
		w.withRanks(6)
		w.disconnect()
		w.write(offers, "bob", 9)
		w.write(hall, "bob", 5)
		w.settle()
		w.has(hall, "[1-6]")
		w.has(offers, "[1-1]", "complete=10")
	},
}
