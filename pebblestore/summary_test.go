package pebblestore_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"tidemark"
	"tidemark/internal/raftlog"
	"tidemark/pebblestore"
	"tidemark/pebblestore/storetest"
	"tidemark/testbed/depth"
)

func raiseToSummaries(tb testing.TB, s *pebblestore.Store) { raiseTo(tb, s, pebblestore.SummaryLevel) }

func raiseTo(tb testing.TB, s *pebblestore.Store, level uint32) {
	tb.Helper()
	b := s.NewBatch()
	b.SetLevel(level)
	b.SetApplied(raftlog.Applied{Index: s.Applied().Index + 1, Term: 1})
	if err := b.Commit(); err != nil {
		tb.Fatal(err)
	}
}

func stateDigest(t *testing.T, s *pebblestore.Store) [32]byte {
	t.Helper()
	if err := s.ArmPin("test", s.Applied().Index); err != nil {
		t.Fatal(err)
	}
	s.TakePin()
	defer s.Unpin("test")
	part, err := s.PinnedPart(t.Context(), "test", nil, 1<<30)
	if err != nil || part.More {
		t.Fatal(part.More, err)
	}
	return part.Digest
}

// Two stores get the same appends, trims and deletions, before and after summaries and lean forms begin. One has all in
// memory. The other remembers nothing, flushes at random, and looks up ahead. Both find exactly the duplicates, and end
// up equal.
func TestSummariesChangeNoResult(t *testing.T) {
	t.Parallel()
	for seed := range depth.Seeds(4) {
		warm := summarize(t, seed, false)
		if cold := summarize(t, seed, true); cold != warm {
			t.Errorf("seed %d: the states differ", seed)
		}
	}
}

func summarize(t *testing.T, seed uint64, cold bool) [32]byte {
	random, flushes := rand.New(rand.NewPCG(seed, 1)), rand.New(rand.NewPCG(seed, 2))
	options := storetest.Options(t, vfs.NewMem())
	if cold {
		options.ResidentBytes, options.FilterBytes = 0, 0
	}
	s := storetest.OpenAt(t, storetest.Dir, options)
	users := []string{"", "ann", "bob", "eve", strings.Repeat("long", 5) + "a", strings.Repeat("long", 5) + "b"}
	has := make(map[tidemark.TimelineID]map[tidemark.MessageID]tidemark.SeqID)
	for round := range 60 {
		if round == 20 {
			raiseToSummaries(t, s)
		}
		if round == 20+10*int(seed) {
			raiseTo(t, s, pebblestore.LeanLevel)
		}
		var drafts []tidemark.Draft
		var upcoming []pebblestore.Upcoming
		for range 24 {
			// Ids mostly rise, and some are equal in all that a ceiling has.
			sent := max(0, round-random.IntN(3)*random.IntN(9))
			id := fmt.Sprintf("%04d0000-0000-0000-0000-00000000000%c", sent, "aA"[random.IntN(2)])
			d := draft(tidemark.TimelineID(fmt.Sprint("t", random.IntN(40))), id, "text")
			d.Sender = users[(len(d.Timeline)+int(d.Timeline[1])+int(id[3])%3)%len(users)]
			drafts = append(drafts, d)
			upcoming = append(upcoming, pebblestore.Upcoming{Timeline: d.Timeline, ID: d.ID, User: d.Sender})
		}
		b := s.NewBatch()
		if cold {
			b.Prefetch(upcoming)
		}
		for _, d := range drafts {
			if random.IntN(20) == 0 {
				remove(t, b, d.Timeline, has[d.Timeline], random.IntN(4))
			}
			seq, duplicate, err := appendDraft(b, d, tidemark.Time(round))
			if want, known := has[d.Timeline][d.ID]; err != nil || duplicate != known || known && seq != want {
				t.Fatalf("seed %d, %s in %s: %d, duplicate %v, %v; want %d",
					seed, d.ID, d.Timeline, seq, duplicate, err, want)
			}
			if has[d.Timeline] == nil {
				has[d.Timeline] = make(map[tidemark.MessageID]tidemark.SeqID)
			}
			has[d.Timeline][d.ID] = seq
		}
		b.SetApplied(raftlog.Applied{Index: s.Applied().Index + 1, Term: 1})
		err := b.Commit()
		if err == nil && cold && flushes.IntN(4) == 0 {
			err = s.Sync()
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return stateDigest(t, s)
}

// remove trims so many messages, or deletes the timeline for 0.
func remove(
	t *testing.T, b *pebblestore.Batch, id tidemark.TimelineID, has map[tidemark.MessageID]tidemark.SeqID, n int,
) {
	t.Helper()
	h, found, err := b.Head(id)
	switch {
	case err != nil || !found || h.Entries() == 0:
	case n == 0:
		_, _, err = b.DeleteTimeline(&h, 0)
	default:
		_, err = b.Trim(&h, min(h.First+tidemark.SeqID(n), h.Last+1), 0)
	}
	if err != nil {
		t.Fatal(err)
	}
	if found {
		b.PutHead(h)
	}
	for message, seq := range has {
		if seq < h.First {
			delete(has, message)
		}
	}
}
