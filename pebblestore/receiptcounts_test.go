package pebblestore_test

import (
	"fmt"
	"testing"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/pebblestore"
	"tidemark/testbed/must"
)

// audience is a conversation with one message, which its participants have stored.
type audience struct {
	t     *testing.T
	store *pebblestore.Store
}

func newAudience(t *testing.T, users int) audience {
	a := audience{t, must.Get(pebblestore.Open(t.TempDir()+"/store", pebblestore.DefaultOptions()))}
	t.Cleanup(func() { mustClose(t, a.store) })
	commit(t, a.store, 1, draft("group", "m", "x"))
	commitWith(t, a.store, 2, func(b *pebblestore.Batch) error {
		b.PutConversation(1, &tidemark.Conversation{Version: 1, Count: uint64(users)})
		return nil
	})
	a.set(0, users, 0)
	return a
}

// set gives some users a read mark in one batch.
func (a audience) set(from, to int, read tidemark.SeqID) {
	commitWith(a.t, a.store, a.store.Applied().Index+1, func(b *pebblestore.Batch) error {
		for i := from; i < to; i++ {
			b.PutCursor(1, tidemark.Cursor{Reader: tidemark.ReaderID(fmt.Sprint("u", i)), Delivered: 1, Read: read})
		}
		return nil
	})
}

func (a audience) count() *query.ReceiptCounts { return must.Get(a.store.ReceiptCounts("group", 1)) }

func TestACountOfReadersDoesNotGrowWithTheMembers(t *testing.T) {
	cost := func(users int) float64 {
		a, read := newAudience(t, users), 0
		return testing.AllocsPerRun(50, func() {
			a.set(read, read+1, 1)
			if read++; a.count().Read[0].Users != uint64(read) {
				t.Fatalf("%d have read, but the counts are %+v", read, a.count())
			}
		})
	}
	few, many := cost(200), cost(10_000)
	if t.Logf("allocations for a mark and a count: %v with 200, %v with 10,000", few, many); many > few+1000 {
		t.Error("the count scans the cursors")
	}
}

func TestCountsOfReadersAreThoseOfTheirView(t *testing.T) {
	const users = 200
	a, done := newAudience(t, users), make(chan struct{})
	began := a.store.Applied().Index
	go func() {
		defer close(done)
		for i := range users {
			a.set(i, i+1, 1)
		}
	}()
	for at := began; at < began+users && !t.Failed(); {
		counts := a.count()
		if at = counts.Applied; counts.Read[0].Users != at-began {
			t.Errorf("after %d marks the counts are %+v", at-began, counts)
		}
	}
	<-done

	a.set(0, users-1, 0) // all whom the tally has kept as the highest
	if counts := a.count(); counts.Read[0].Users != 1 || counts.Highest[0].User != "u199" {
		t.Errorf("got %+v", counts)
	}
	for i := range 5 { // more moves than the cache keeps
		a.set(0, users, tidemark.SeqID(1-i%2))
	}
	if counts := a.count(); counts.Read[0].Users != users {
		t.Errorf("got %+v", counts)
	}
}
