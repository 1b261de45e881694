package pebblestore

import (
	"bytes"
	"errors"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
)

// TestCheckSees damages a sound store in each way that Check promises to see, by
// writing whole and well-formed records that do not belong together.
func TestCheckSees(t *testing.T) {
	t.Parallel()
	head := func(s *Store, change func(*tidemark.Head)) []byte {
		h, err := s.Head("a")
		if err != nil {
			t.Fatal(err)
		}
		change(&h)
		return appendHead(nil, &h, &summary{})
	}
	message := func(s *Store, change func(*tidemark.Message)) []byte {
		m, _, err := s.Get("a", 1)
		if err != nil {
			t.Fatal(err)
		}
		change(&m)
		return appendMessage(nil, &m, spell(m.ID, true))
	}
	type write struct{ key, value []byte } // a nil value deletes
	summarized := func(wrong summary) func(*Store) write {
		return func(s *Store) write {
			h, _ := s.Head("a")
			return write{appendHeadKey(nil, "a"), appendHead(nil, &h, &wrong)}
		}
	}
	for name, damage := range map[string]func(s *Store) write{
		"no format":            func(*Store) write { return write{keyFormat, nil} },
		"no applied record":    func(*Store) write { return write{keyApplied, nil} },
		"no next number":       func(*Store) write { return write{keyNextNumber, nil} },
		"next number too high": func(*Store) write { return write{keyNextNumber, appendNumberKey(nil, 9)[1:]} },
		"next number too low":  func(*Store) write { return write{keyNextNumber, appendNumberKey(nil, 1)[1:]} },
		"stray low key":        func(*Store) write { return write{[]byte{tableNextNumber, 0}, []byte{1}} },
		"stray high key":       func(*Store) write { return write{[]byte{tableEnd}, []byte{1}} },
		"no head":              func(*Store) write { return write{appendHeadKey(nil, "a"), nil} },
		"second head": func(s *Store) write {
			return write{appendHeadKey(nil, "b"), head(s, func(*tidemark.Head) {})}
		},
		"no timeline number": func(*Store) write { return write{appendNumberKey(nil, 1), nil} },
		"another timeline":   func(*Store) write { return write{appendNumberKey(nil, 1), []byte("b")} },
		"last too high": func(s *Store) write {
			return write{appendHeadKey(nil, "a"), head(s, func(h *tidemark.Head) { h.Last++ })}
		},
		"bytes that do not sum": func(s *Store) write {
			return write{appendHeadKey(nil, "a"), head(s, func(h *tidemark.Head) { h.Bytes++ })}
		},
		"head of another digest": func(s *Store) write {
			return write{appendHeadKey(nil, "a"), head(s, func(h *tidemark.Head) { h.Digest[0]++ })}
		},
		"last time": func(s *Store) write {
			return write{appendHeadKey(nil, "a"), head(s, func(h *tidemark.Head) { h.LastTime++ })}
		},
		"created later": func(s *Store) write {
			return write{appendHeadKey(nil, "a"), head(s, func(h *tidemark.Head) { h.CreatedTime = 9 })}
		},
		"id above the ceiling": summarized(summary{hasCeiling: true, ceiling: prefixOf("!")}),
		"ordinal of no sender": summarized(summary{senders: [2]recentSender{{keyOfUser("nobody"), span{ordinal: 1}}}}),
		"no message":           func(*Store) write { return write{appendMessageKey(nil, 1, 1), nil} },
		"message of no timeline": func(s *Store) write {
			return write{appendMessageKey(nil, 2, 1), message(s, func(*tidemark.Message) {})}
		},
		"message past the last": func(s *Store) write {
			return write{appendMessageKey(nil, 1, 3), message(s, func(*tidemark.Message) {})}
		},
		"other payload": func(s *Store) write {
			return write{appendMessageKey(nil, 1, 1), message(s, func(m *tidemark.Message) { m.Payload[0]++ })}
		},
		"other sender": func(s *Store) write {
			return write{appendMessageKey(nil, 1, 1), message(s, func(m *tidemark.Message) { m.Sender = "mallory" })}
		},
		"no dedupe entry": func(*Store) write { return write{appendDedupeKey(nil, 1, storedID{text: "m"}), nil} },
		"second dedupe entry": func(*Store) write {
			return write{appendDedupeKey(nil, 1, storedID{text: "n"}), make([]byte, dedupeEntryBytes)}
		},
		"dedupe entry of no timeline": func(*Store) write {
			return write{appendDedupeKey(nil, 2, storedID{text: "n"}), make([]byte, dedupeEntryBytes)}
		},
		"dedupe entry of other content": func(*Store) write {
			return write{appendDedupeKey(nil, 1, storedID{text: "m"}), append(appendNumberKey(nil, 1)[1:], make([]byte, 16)...)}
		},
		"cursor past the end": func(*Store) write {
			return write{appendCursorKey(nil, 1, "alice"), appendCursor(nil, &tidemark.Cursor{Delivered: 9})}
		},
		"cursor of no timeline": func(*Store) write {
			return write{appendCursorKey(nil, 2, "alice"), appendCursor(nil, &tidemark.Cursor{})}
		},
		"cursor without index":  func(*Store) write { return write{appendReaderKey(nil, "alice", 1), nil} },
		"index without cursor":  func(*Store) write { return write{appendReaderKey(nil, "bob", 1), []byte{}} },
		"index entry malformed": func(*Store) write { return write{[]byte{tableReader, 200}, []byte{}} },
	} {
		t.Run(name, func(t *testing.T) {
			fs := vfs.NewMem()
			s := newStore(t, fs, 5)
			b := s.NewBatch()
			b.PutCursor(1, tidemark.Cursor{Reader: "alice", Delivered: 1})
			b.SetApplied(raftlog.Applied{Index: 6})
			if err := b.Commit(); err != nil {
				t.Fatal(err)
			}
			steps := map[string]bool{}
			report, err := s.Check(func(p CheckProgress) { steps[p.Step] = true })
			if err != nil || report.Messages != 1 || report.Cursors != 1 || !steps["timelines"] || !steps["readers"] {
				t.Fatalf("before the damage: %+v, %v; steps %v", report, err, steps)
			}
			w := damage(s)
			if err := checkDamaged(t, s, fs, w.key, w.value); !errors.Is(err, tidemark.ErrCorrupt) {
				t.Errorf("got %v, want ErrCorrupt", err)
			}
		})
	}
}

// overwrite closes the store, sets a key of its database, or deletes it if value is nil, and opens the store
// again.
func overwrite(t *testing.T, s *Store, fs vfs.FS, key, value []byte) (*Store, error) {
	t.Helper()
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	changeDatabase(t, fs, func(batch *pebble.Batch) error {
		if value == nil {
			return batch.Delete(key, nil)
		}
		return batch.Set(key, value, nil)
	})
	return Open("store", testOptions(fs))
}

// checkDamaged returns what Open or Check says after overwrite.
func checkDamaged(t *testing.T, s *Store, fs vfs.FS, key, value []byte) error {
	t.Helper()
	damaged, err := overwrite(t, s, fs, key, value)
	if err == nil {
		_, err = damaged.Check(nil)
		mustClose(t, damaged)
	}
	return err
}

// changeDatabase changes the database of a closed store.
func changeDatabase(t *testing.T, fs vfs.FS, change func(*pebble.Batch) error) {
	t.Helper()
	db, err := pebble.Open("store/generation-000001", &pebble.Options{FS: fs, FormatMajorVersion: pebble.FormatNewest})
	if err != nil {
		t.Fatal(err)
	}
	batch := db.NewBatch()
	if err := errors.Join(change(batch), batch.Commit(pebble.Sync), db.Close()); err != nil {
		t.Fatal(err)
	}
}

func mustClose(t *testing.T, s *Store) {
	t.Helper()
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
}

func testOptions(fs vfs.FS) Options {
	o := DefaultOptions()
	o.FS, o.BlockCacheBytes, o.MemtableBytes, o.FilterBytes = fs, 1<<20, 1<<20, 64<<10
	o.Fatal = func(message string) { panic(message) }
	return o
}

// newStore opens a store with one message.
func newStore(t *testing.T, fs vfs.FS, index uint64) *Store {
	t.Helper()
	s, err := Open("store", testOptions(fs))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
	appendOne(t, s, "m", bytes.Repeat([]byte("x"), 500), index)
	return s
}

// appendOne appends a message to timeline a.
func appendOne(t *testing.T, s *Store, id tidemark.MessageID, payload []byte, index uint64) {
	t.Helper()
	b := s.NewBatch()
	h, found, err := b.Head("a")
	if err != nil {
		t.Fatal(err)
	}
	if !found {
		h = b.CreateTimeline("a", 1)
	}
	m := tidemark.Message{Draft: tidemark.Draft{Timeline: "a", ID: id, Payload: payload, ClientTime: tidemark.NoTime}, SeqID: h.Last + 1, ServerTime: 1}
	content := m.Hash(tidemark.HashPayload(m.Payload))
	m.Digest = tidemark.NextDigest(h.Digest, m.SeqID, 1, id, content)
	b.PutMessage(h.Number, &m, content)
	h.Last, h.Digest, h.Bytes = m.SeqID, m.Digest, h.Bytes+uint64(m.Size())
	b.PutHead(h)
	b.SetApplied(raftlog.Applied{Index: index, Term: 3, Membership: []byte("n1"), MembershipIndex: 1})
	if err := b.Commit(); err != nil {
		t.Fatal(err)
	}
}

// TestReadsSeeMissingMessages: what should lie between first and last and does not
// is an error of every read that meets it, never a gap.
func TestReadsSeeMissingMessages(t *testing.T) {
	t.Parallel()
	fs := vfs.NewMem()
	s, err := overwrite(t, newStore(t, fs, 5), fs, appendMessageKey(nil, 1, 1), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer mustClose(t, s)
	r := query.Range{Timeline: "a", Seq: 1, Limit: 1, MaxBytes: 1}
	backward, byTime := r, r
	backward.Start, byTime.Start = query.StartNewest, query.StartTime
	for name, read := range map[string]func() error{
		"forward":  func() error { return second(s.Read(r)) },
		"backward": func() error { return second(s.Read(backward)) },
		"by time":  func() error { return second(s.Read(byTime)) },
		"get":      func() error { _, _, err := s.Get("a", 1); return err },
		"by id":    func() error { _, _, err := s.GetByID("a", "m"); return err },
	} {
		if err := read(); !errors.Is(err, tidemark.ErrCorrupt) {
			t.Errorf("%s: got %v, want ErrCorrupt", name, err)
		}
	}
}
