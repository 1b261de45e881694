package pebblestore

import (
	"bytes"
	"encoding/binary"
	"fmt"

	"tidemark"
)

// DedupeEntry is what the store keeps for a message id.
type DedupeEntry struct {
	// SeqID is the SeqID of the first append with the id.
	SeqID tidemark.SeqID
	// Content is the beginning of the message's ContentHash. 16 bytes of SHA-256 distinguish contents as well as
	// the digest chain does.
	Content [16]byte
	// Gone says that the message was trimmed, compacted or lost, and only its id is kept. Content is then not set.
	Gone bool
}

// Matches reports whether the message with the id has this content.
func (e DedupeEntry) Matches(content tidemark.ContentHash) bool {
	return e.Content == [16]byte(content[:16])
}

// appended is the content hash that a message had before any revision.
func appended(m *tidemark.Message) tidemark.ContentHash {
	if m.Revision != nil {
		return m.Revision.Original
	}
	return m.Hash(tidemark.HashPayload(m.Payload))
}

// dedupeEntryBytes is the size of an entry with its hash. A lean one is shorter: it has only the SeqID.
const dedupeEntryBytes = 8 + 16

// storedDedupe is a dedupe entry as the store has it. Its SeqID is 0 if there is none.
type storedDedupe struct {
	DedupeEntry
	// lean says that Content is not set, because the message's record implies it or has left the store.
	lean bool
}

// dedupeOf returns the entry of a message. The record of a revision entry does not imply its request.
func dedupeOf(m *tidemark.Message, s *summary, content []byte) (e storedDedupe) {
	e.SeqID = m.SeqID
	if e.lean = s.isLean(m.SeqID) && m.Revises == nil; !e.lean {
		copy(e.Content[:], content)
	}
	return e
}

func (e storedDedupe) append(b []byte) []byte {
	if e.lean {
		return binary.AppendUvarint(b, uint64(e.SeqID))
	}
	return append(binary.BigEndian.AppendUint64(b, uint64(e.SeqID)), e.Content[:]...)
}

func decodeDedupe(key, record []byte) (e storedDedupe, err error) {
	d := decoder{rest: record}
	if e.lean = len(record) != dedupeEntryBytes; e.lean {
		e.SeqID = tidemark.SeqID(d.uvarint())
	} else {
		e.SeqID = tidemark.SeqID(d.u64())
		copy(e.Content[:], d.take(len(e.Content)))
	}
	if err = d.finish(key); err == nil && e.SeqID == 0 {
		err = damaged(key, "entry points to no message")
	}
	return e, err
}

// packedMark precedes a packed id in a key. No id has a control character.
const packedMark = 0x01

func appendDedupeKey(b []byte, number uint64, id storedID) []byte {
	b = appendNumberPrefix(b, tableDedupe, number)
	if id.packed {
		return append(append(b, packedMark), id.uuid[:]...)
	}
	return append(b, id.text...)
}

// appendShadow makes the key of a dedupe entry one that no lookup finds: no id has the byte 0, and all packed ones
// have the same length.
func appendShadow(key []byte, seq tidemark.SeqID) []byte {
	return binary.BigEndian.AppendUint64(append(key, 0), uint64(seq))
}

// isShadow reports whether appendShadow has made a key.
func isShadow(key []byte) bool {
	id := key[numberPrefixBytes:]
	if id[0] == packedMark {
		return len(id) > 1+len(uuid{})
	}
	return bytes.IndexByte(id, 0) >= 0
}

// idOfDedupeKey returns the id in the key of a dedupe entry.
func idOfDedupeKey(key []byte) tidemark.MessageID {
	id := key[numberPrefixBytes:]
	if len(id) > len(uuid{}) && id[0] == packedMark {
		return (*uuid)(id[1:]).text(nil)
	}
	id, _, _ = bytes.Cut(id, []byte{0})
	return tidemark.MessageID(id)
}

func describeDedupeKey(key []byte) string {
	number, _, ok := splitNumber(key)
	if !ok {
		return ""
	}
	return fmt.Sprintf("dedupe entry %q of timeline number %d", idOfDedupeKey(key), number)
}

// spellings are those that an id may have in the keys of one timeline.
type spellings struct {
	newest storedID
	// both says that a packed id may also be there as text.
	both bool
}

// spellingsOf does not ask where the entries begin, because the ids of trimmed ones may be kept.
func (s *summary) spellingsOf(id tidemark.MessageID) spellings {
	newest := spell(id, s.leanFrom != 0)
	return spellings{newest, newest.packed && s.leanFrom > 1}
}

func (s spellings) each(yield func(storedID) bool) {
	if yield(s.newest) && s.both {
		yield(storedID{text: s.newest.text})
	}
}

func (v *rows) dedupeAt(key []byte) (storedDedupe, error) {
	record, found, err := v.find(key)
	if err != nil || !found {
		return storedDedupe{}, err
	}
	return decodeDedupe(key, record)
}

// dedupe returns the entry that a retry of an id finds, and leaves its key in v.key.
func (v *rows) dedupe(number uint64, id spellings) (e storedDedupe, err error) {
	for spelling := range id.each {
		v.key = appendDedupeKey(v.key[:0], number, spelling)
		if e, err = v.dedupeAt(v.key); err != nil || e.SeqID != 0 {
			break
		}
	}
	return e, err
}

// dedupeKeyOf returns the key of the dedupe entry of a message in the store. It is good until the view is used again.
func (v *rows) dedupeKeyOf(number uint64, s *summary, id tidemark.MessageID, seq tidemark.SeqID) ([]byte, error) {
	v.key = appendDedupeKey(v.key[:0], number, spell(id, s.isLean(seq)))
	if !s.shadowed {
		return v.key, nil
	}
	entry, err := v.dedupeAt(v.key)
	if entry.SeqID != seq {
		v.key = appendShadow(v.key, seq)
	}
	return v.key, err
}

// mayHaveID reports whether only a lookup can tell that a timeline lacks an id.
func (b *stage) mayHaveID(row *headRow, id tidemark.MessageID) bool {
	if row.summary.excludes(id) {
		return false
	}
	for spelling := range row.summary.spellingsOf(id).each {
		b.key = appendDedupeKey(b.key[:0], row.number, spelling)
		if b.engine.MayHave(b.key) && (!b.store.writer.absent[absentID{row.number, id}] || b.engine.Buffered(b.key)) {
			return true
		}
	}
	return false
}

// findID is rows.dedupe for the writer.
func (b *stage) findID(row *headRow, id tidemark.MessageID) (storedDedupe, error) {
	if !b.mayHaveID(row, id) {
		return storedDedupe{}, nil
	}
	return b.view.dedupe(row.number, row.summary.spellingsOf(id))
}

// Lookup finds a message id in the timeline with the number.
func (b *Batch) Lookup(number uint64, id tidemark.MessageID) (DedupeEntry, bool, error) {
	if b.err != nil {
		return DedupeEntry{}, false, b.err
	}
	h, err := b.residentOf(number)
	if err != nil {
		return DedupeEntry{}, false, err
	}
	e, err := b.findID(h.row, id)
	if err != nil || e.SeqID == 0 {
		return DedupeEntry{}, false, err
	}
	if e.lean {
		err = b.imply(h.row, id, &e.DedupeEntry)
	}
	return e.DedupeEntry, err == nil, err
}

// imply sets the hash that a lean dedupe entry leaves out, or Gone. It needs the run of an archived message.
func (b *Batch) imply(row *headRow, id tidemark.MessageID, e *DedupeEntry) error {
	kept := b.Level() >= KeptIDLevel
	if e.Gone = kept && e.SeqID < row.first; e.Gone {
		return nil
	}
	m, err := b.Message(row.number, e.SeqID)
	if e.Gone = kept && m.Revises != nil && m.Revises.Compacted; e.Gone || err != nil {
		return err
	}
	if m.ID != id || !row.summary.isLean(e.SeqID) {
		key := appendDedupeKey(nil, row.number, storedID{text: id})
		return damaged(key, "entry is not that of message %d", e.SeqID)
	}
	content := appended(&m)
	copy(e.Content[:], content[:])
	return nil
}
