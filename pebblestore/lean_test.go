package pebblestore

import (
	"errors"
	"fmt"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"tidemark"
	"tidemark/internal/raftlog"
)

func uuidOf(seq tidemark.SeqID) tidemark.MessageID {
	return tidemark.MessageID(fmt.Sprintf("0190abcd-0000-7000-8000-%012d", uint64(seq)))
}

// leanStore has one timeline of 200 messages, which ann and bob have sent in turn.
func leanStore(t *testing.T, fs vfs.FS) *Store {
	s, err := Open("store", testOptions(fs))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { mustClose(t, s) })
	b := s.NewBatch()
	b.SetLevel(LeanLevel)
	h := b.CreateTimeline("a", 0)
	for h.Last < 200 {
		h.Last++
		m := tidemark.Message{SeqID: h.Last, Draft: tidemark.Draft{ID: uuidOf(h.Last), Sender: []string{"bob", "ann"}[h.Last%2]}}
		m.Digest = m.ChainDigest(h.Digest)
		b.PutMessage(h.Number, &m, appended(&m))
		h.Digest = m.Digest
		h.Bytes += uint64(m.Size())
	}
	b.PutHead(h)
	b.SetApplied(raftlog.Applied{Index: 1})
	if err := errors.Join(b.Commit(), second(s.Check(nil))); err != nil {
		t.Fatal(err)
	}
	return s
}

func TestTwoSendersWriteFewKeysAndATrimRemovesThem(t *testing.T) {
	t.Parallel()
	s := leanStore(t, vfs.NewMem())
	keys := func(table byte) int {
		n, err := viewed(s, func(v *view) (n int, err error) {
			err = v.scan([]byte{table}, []byte{table}, func(_, _ []byte) (bool, error) {
				n++
				return true, nil
			})
			return n, err
		})
		if err != nil {
			t.Fatal(err)
		}
		return n
	}
	if keys(tableSender) != 0 || keys(tableSpan) != 6 {
		t.Errorf("there are %d keys of senders, and %d spans", keys(tableSender), keys(tableSpan))
	}
	b := s.NewBatch()
	h, _, _ := b.Head("a")
	_, err := b.Trim(&h, 195, 0)
	b.PutHead(h)
	b.SetApplied(raftlog.Applied{Index: 2})
	if err := errors.Join(err, b.Commit(), second(s.Check(nil))); err != nil || keys(tableSpan) != 2 {
		t.Errorf("the trim leaves %d spans, %v", keys(tableSpan), err)
	}
}

func TestCheckFindsDamageInLeanForms(t *testing.T) {
	t.Parallel()
	head := func(change func(*summary)) [2][]byte {
		record, err := viewed(leanStore(t, vfs.NewMem()), func(v *view) ([]byte, error) {
			h, s, _, err := v.storedHead("a")
			change(&s)
			return appendHead(nil, &h, &s), err
		})
		if err != nil {
			t.Fatal(err)
		}
		return [2][]byte{appendHeadKey(nil, "a"), record}
	}
	first, inTurn := appendSpanKey(nil, 1, keyOfUser("ann"), 63), span{entries: 0x5555555555555555}
	for name, write := range map[string][2][]byte{
		"no span":              {first, nil},
		"another ordinal":      {first, inTurn.appendEntries([]byte{33})},
		"other entries":        {first, span{entries: inTurn.entries ^ 6}.appendEntries([]byte{32})},
		"span of a stranger":   {appendSpanKey(nil, 1, keyOfUser("eve"), 5), {1, 0}},
		"id of another entry":  {appendDedupeKey(nil, 1, spell(uuidOf(5), true)), {6}},
		"id in both spellings": {appendDedupeKey(nil, 1, spell(uuidOf(5), false)), {5}},
		"another count":        head(func(s *summary) { s.nonMessages++ }),
		"another beginning":    head(func(s *summary) { s.leanFrom++ }),
		"another open span":    head(func(s *summary) { s.senders[0].entries |= 2 }),
	} {
		fs := vfs.NewMem()
		if err := checkDamaged(t, leanStore(t, fs), fs, write[0], write[1]); !errors.Is(err, tidemark.ErrCorrupt) {
			t.Errorf("%s: got %v, want ErrCorrupt", name, err)
		}
	}
}

func TestOnlyTheCanonicalSpellingIsPacked(t *testing.T) {
	t.Parallel()
	packed := 0
	for at := range uuidTextBytes {
		for c := range 256 {
			id := []byte(uuidOf(1))
			id[at] = byte(c)
			if u, ok := packUUID(tidemark.MessageID(id)); ok {
				packed++
				if string(u.text(nil)) != string(id) {
					t.Errorf("%q comes back as %q", id, u.text(nil))
				}
			}
		}
	}
	if packed != 32*16+4 {
		t.Errorf("%d spellings are packed", packed)
	}
}
