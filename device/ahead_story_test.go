package device

import (
	"slices"
	"time"
)

// aheadOfStream has a window show the last two of 102 messages, of which the stream has brought only the first.
func (w *world) aheadOfStream() *observed {
	w.write(group, "bob", 101)
	w.connect()
	o := w.observe(group, View{Count: 2})
	for w.look(); len(w.requests) > 0; w.look() {
		for len(w.requests) > 0 {
			w.serve()
		}
		for len(w.answers) > 0 {
			w.answer()
		}
	}
	w.displays(o, "[101,102]")
	w.has(group, "complete=1")
	return o
}

var aheadStories = map[string]func(*world){
	"the-newest-page-comes-ahead-of-the-stream": func(w *world) {
		w.away(0)
		o := w.aheadOfStream()
		w.readAll()
		w.has(group, "unread=0")
		w.restart()
		w.displays(o, "[101,102]")
		w.settlesAt(o, "[101,102]")
		w.has(group, "[1-102]", "unread=0")
		w.hasRead(102)
	},
	"a-restore-takes-back-a-page-ahead": func(w *world) {
		w.away(0)
		backup := w.cluster.clone()
		o := w.aheadOfStream()
		w.restore(backup)
		w.settlesAt(o, "[1]")
		w.has(group, "[1-1]")
	},
	"rows-of-one-millisecond-keep-the-clusters-order": func(w *world) {
		w.away(0)
		w.write(group, "bob", 1)
		w.cluster.clock -= int64(time.Millisecond)
		w.write(second, "bob", 1)
		w.settle()
		w.require(w.screen().row(group).ActivityMillis == w.screen().row(second).ActivityMillis, "there is no tie")
		place := func(id string) int {
			return slices.IndexFunc(w.Timelines(), func(t Timeline) bool { return t.ID == id })
		}
		w.require(place(second) < place(group), "the list is %s", w.screen())
	},
}
