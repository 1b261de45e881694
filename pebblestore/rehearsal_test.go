package pebblestore_test

import (
	"fmt"
	"testing"

	"tidemark"
	"tidemark/internal/raftlog"
	"tidemark/pebblestore"
)

// The caches of a rehearsal serve the next one, and no commit tells them of its changes.
func TestARehearsalRemembersNoMembers(t *testing.T) {
	t.Parallel()
	store := newAudience(t, 1).store
	const joins = 40
	for round := range 5 {
		commitWith(t, store, store.Applied().Index+1, func(b *pebblestore.Batch) error {
			head, _, err := b.Head("group")
			for i := range joins {
				user := tidemark.Principal(fmt.Sprint(round, "-", i))
				b.PutParticipant(&head, &tidemark.Participant{Timeline: "group", User: user, Role: tidemark.Writer, First: 1})
			}
			return err
		})
		got := 0
		writes, err := store.Rehearse(func(b *pebblestore.Batch, _ raftlog.Applied) error {
			members, err := b.Members(1)
			if err == nil {
				got = len(members.Inboxes)
			}
			return err
		})
		if want := (round + 1) * joins; writes || err != nil || got != want {
			t.Fatalf("got %d members, want %d; writes %v, error %v", got, want, writes, err)
		}
	}
}
