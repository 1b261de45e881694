package model

import (
	"fmt"
	"sync"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/raftlog"
)

// storm sends more deliveries at once than a log entry may hold, while their group still grows. A node fails the test
// when it stops, if it has applied an entry of several commands that wrote more than the bound. The crowd is no part
// of the reference, so this comes after the last judge.
func storm(w *world) {
	const crowd, inboxes = "crowd/all", 200
	const posts = 2 * raftlog.MaxEntryWeight / inboxes
	var change tidemark.RecipientChange
	for i := range inboxes {
		change.Add = append(change.Add, tidemark.TimelineID(fmt.Sprint("crowd/", i)))
	}
	admin := w.live.admin
	must(admin.SetRecipients(w.ctx, crowd, change))
	var callers sync.WaitGroup
	callers.Go(func() {
		late := tidemark.RecipientChange{Add: []tidemark.TimelineID{"crowd/late"}}
		if _, err := admin.SetRecipients(w.ctx, crowd, late); err != nil {
			w.t.Errorf("a join in the storm: %v", err)
		}
	})
	for range posts {
		callers.Go(func() {
			if sent, err := admin.Append(w.ctx, client.Draft{Timeline: crowd}, client.FanOut()); sent.Inboxes < inboxes {
				w.t.Errorf("a post of the storm reached %d inboxes: %v", sent.Inboxes, err)
			}
		})
	}
	callers.Wait()
}
