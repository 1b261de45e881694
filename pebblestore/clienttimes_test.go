package pebblestore

import (
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"tidemark"
	"tidemark/internal/raftlog"
)

func TestATimeSetCoversAllThatWasAdded(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 2))
	for range 2000 {
		var set timeSet
		var added []tickRange
		for range 1 + random.IntN(12) {
			a, b := tidemark.Time(random.Uint64())>>random.IntN(50), tidemark.Time(random.Uint64())>>random.IntN(50)
			b = []tidemark.Time{a, a, a, a, a, b, math.MaxInt64, tidemark.NoTime + 1}[random.IntN(8)]
			added = append(added, ticksOf(min(a, b), max(a, b)))
			set.add(added[len(added)-1])
		}
		for _, r := range added {
			if !set.covers(r) || !set.meets(r) {
				t.Fatalf("%v lacks %v of %v", set, r, added)
			}
		}
		if got, err := decodeClientTimes(nil, set.append([]byte{recordVersion})); got != set || err != nil {
			t.Fatalf("%v is decoded as %v: %v", set, got, err)
		}
	}
}

// withClientTimes has the entries 1 to 1,100 in timeline a. Their client times are their SeqIDs in hours.
func withClientTimes(t *testing.T, fs vfs.FS) *Store {
	s := newStore(t, fs, 5)
	b := s.NewBatch()
	b.SetLevel(ClientTimeLevel)
	h, _, err := b.Head("a")
	for seq := h.Last + 1; seq <= 1100; seq++ {
		m := tidemark.Message{SeqID: seq, ServerTime: 1}
		m.Timeline, m.ID = "a", tidemark.MessageID(fmt.Sprint(seq))
		m.ClientTime = tidemark.Time(seq) * tidemark.Time(time.Hour)
		content := m.Hash(tidemark.HashPayload(nil))
		m.Digest = tidemark.NextDigest(h.Digest, seq, 1, m.ID, content)
		b.PutMessage(h.Number, &m, content)
		h.Last, h.Digest, h.Bytes = seq, m.Digest, h.Bytes+uint64(m.Size())
	}
	b.PutHead(h)
	b.SetApplied(raftlog.Applied{Index: 6})
	if err := errors.Join(err, b.Commit()); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Check(nil); err != nil {
		t.Fatal(err)
	}
	return s
}

func TestCheckSeesAWrongIndexOfClientTimes(t *testing.T) {
	t.Parallel()
	narrow := (&timeSet{ticksOf(0, 0)}).append([]byte{recordVersion})
	wide := (&timeSet{ticksOf(0, math.MaxInt64)}).append([]byte{recordVersion})
	for name, damage := range map[string]struct {
		tier  tier
		last  tidemark.SeqID
		value []byte
	}{
		"a missing block":            {0, 127, nil},
		"a missing larger block":     {1, 1023, nil},
		"a block that lacks times":   {0, 127, narrow},
		"a larger one that does":     {1, 1023, narrow},
		"a block with no time":       {0, 127, []byte{recordVersion, 0}},
		"a record of an open block":  {1, 2047, wide},
		"a block that ends too soon": {0, 100, wide},
		"a tier that is too high":    {tiers, 127, wide},
	} {
		fs := vfs.NewMem()
		key := appendClientTimesKey(nil, 1, damage.tier, damage.last)
		if err := checkDamaged(t, withClientTimes(t, fs), fs, key, damage.value); !errors.Is(err, tidemark.ErrCorrupt) {
			t.Errorf("%s: got %v, want ErrCorrupt", name, err)
		}
	}
}
