package exchange_test

import (
	"strings"
	"testing"

	"tidemark"
	"tidemark/internal/exchange"
	"tidemark/internal/exchange/sorter"
)

func TestDialogQueueReturnsAllByTimeline(t *testing.T) {
	const size = 4000
	dialog := exchange.Dialog{User: "bob", Attributes: map[string]string{"draft": strings.Repeat("x", size)}}
	for _, n := range []int{10, sorter.DefaultMemory/size + 10} {
		var q exchange.DialogQueue
		defer q.Close()
		for i := range n {
			timeline := []tidemark.TimelineID{"b", "a"}[i%2]
			if err := q.Add(&exchange.QueuedDialog{Timeline: timeline, Line: i, Dialog: dialog}); err != nil {
				t.Fatal(err)
			}
		}
		var last exchange.QueuedDialog
		visited, disordered := 0, 0
		err := q.Each(t.Context(), func(d *exchange.QueuedDialog) error {
			if d.Timeline < last.Timeline || d.Timeline == last.Timeline && d.Line < last.Line {
				disordered++
			}
			last = *d
			visited++
			return nil
		})
		if err != nil || visited != n || disordered > 0 {
			t.Errorf("got %d of %d dialogs, %d out of order: %v", visited, n, disordered, err)
		}
	}
}
