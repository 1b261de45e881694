package pebblestore

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"tidemark"
	"tidemark/internal/raftlog"
)

// A fan-out into a timeline without recipients also leaves an entry.
func TestRememberedSetsAreBounded(t *testing.T) {
	t.Parallel()
	const limit = 64 << 10
	for _, set := range []*RecipientSet{&noRecipients, {Version: 1, Inboxes: []tidemark.TimelineID{"a", "b"}}} {
		known := newRecipientSets(limit)
		for number := range uint64(100_000) {
			known.put(number, set)
		}
		if used := int64(len(known.sets)) * memoryOf(set); used != known.bytes || used > limit || used < limit/2 {
			t.Errorf("%d sets take %d bytes, and %d are counted", len(known.sets), used, known.bytes)
		}
	}
}

// There is room for far fewer sets and sizes than timelines.
func TestCountsOfRecipientsFollowEveryChange(t *testing.T) {
	t.Parallel()
	s := newStore(t, vfs.NewMem(), 1)
	s.writer.recipients = newRecipientSets(2 << 10)
	random := rand.New(rand.NewPCG(1, 2))
	want := map[tidemark.TimelineID]int{}
	remembered := 0
	for step := range 1000 {
		id := tidemark.TimelineID(fmt.Sprint("t", random.IntN(60)))
		b := s.NewBatch()
		size := changeOrUseSet(t, b, id, random)
		if random.IntN(50) == 0 {
			b.Discard()
		} else {
			b.SetApplied(raftlog.Applied{Index: uint64(step + 2), Term: 1})
			if err := b.Commit(); err != nil {
				t.Fatal(err)
			}
			want[id] = size
		}
		for id, size := range want {
			if got, err := s.CountRecipients(id); err != nil || got != uint64(size) {
				t.Fatalf("step %d: %s has %d recipients, %v; want %d", step, id, got, err, size)
			}
			if _, known := s.writer.recipients.sizes.find(id); known {
				remembered++
			}
		}
	}
	if remembered == 0 {
		t.Error("each count was read from the store")
	}
}

// changeOrUseSet returns the size of the set afterwards.
func changeOrUseSet(t *testing.T, b *Batch, id tidemark.TimelineID, random *rand.Rand) int {
	t.Helper()
	h, exists, err := b.Head(id)
	if err != nil {
		t.Fatal(err)
	}
	if !exists {
		h = b.CreateTimeline(id, 1)
	}
	set, err := b.Recipients(h.Number)
	if err != nil {
		t.Fatal(err)
	}
	switch random.IntN(6) {
	case 0:
		set = &RecipientSet{Version: set.Version + 1, Inboxes: []tidemark.TimelineID{"a", "b", "c"}[:random.IntN(4)]}
		err = b.SetRecipients(h.Number, set)
	case 1:
		set = &noRecipients
		_, _, err = b.DeleteTimeline(&h, 1)
		b.PutHead(h)
	}
	if err != nil {
		t.Fatal(err)
	}
	return len(set.Inboxes)
}
