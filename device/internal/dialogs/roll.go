package dialogs

import (
	"maps"
	"slices"

	"tidemark/device/internal/ledger"
)

// roll has the timelines that the device knew when it asked for the list. Keeping it costs only what has changed.
type roll struct {
	// announced has their Announced at that time.
	announced map[string]uint64
	// shown are those that a page has had since. changed are those that had changed since the last sync's end.
	shown, changed map[string]bool
}

// begin precedes the request for the first page.
func (r *roll) begin(l *ledger.Ledger) {
	ids := maps.Keys(l.ChangedSinceList)
	if r.announced == nil {
		r.announced, r.changed, ids = map[string]uint64{}, map[string]bool{}, maps.Keys(l.Timelines)
	}
	for id := range ids {
		delete(r.announced, id)
		if t := l.Timelines[id]; t != nil {
			r.announced[id], r.changed[id] = t.Announced, true
			t.Overtaken = false
		}
	}
	r.shown, l.ChangedSinceList = map[string]bool{}, map[string]bool{}
}

// show takes a timeline off the roll.
func (r *roll) show(id string) (announced uint64, known bool) {
	if r.shown == nil || r.shown[id] {
		return 0, false
	}
	r.shown[id] = true
	announced, known = r.announced[id]
	return announced, known
}

// end returns the sorted ids of the timelines that no page has shown: all, or only the changed ones.
func (r *roll) end(l *ledger.Ledger, all bool) []string {
	ids := maps.Keys(r.announced)
	if !all {
		maps.Copy(r.changed, l.ChangedSinceList)
		ids = maps.Keys(r.changed)
	}
	r.changed = map[string]bool{}
	return slices.DeleteFunc(slices.Sorted(ids), func(id string) bool {
		_, known := r.announced[id]
		return !known || r.shown[id]
	})
}
