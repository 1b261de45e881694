package pebblestore

import (
	"bytes"
	"encoding/binary"

	"tidemark"
	"tidemark/pebblestore/engine"
)

// A user's read marks for tags belong to its dialog, but have keys of their own: a user may read thousands of threads.
// The mark with the zero name holds for all tags.

func appendTagMarkPrefix(b []byte, number uint64, user userKey) []byte {
	return append(appendNumberPrefix(b, tableTagMark, number), user[:]...)
}

func tagMarkKey(number uint64, user userKey, name tagName) []byte {
	return append(appendTagMarkPrefix(make([]byte, 0, tagMarkKeyBytes), number, user), name[:]...)
}

const tagMarkKeyBytes = numberPrefixBytes + len(userKey{}) + len(tagName{})

// tagMark returns how far a user has read a tag, or 0. It ignores a mark for all tags that lies before first: that one
// passes nothing, and would tell that hidden history has tags.
func (v *rows) tagMark(
	number uint64, user userKey, name tagName, first tidemark.SeqID,
) (read tidemark.SeqID, err error) {
	for _, name := range [...]tagName{{}, name} {
		key := tagMarkKey(number, user, name)
		value, found, err := v.find(key)
		var mark uint64
		if found {
			mark, err = decodeCount(key, value)
		}
		if err != nil {
			return 0, err
		}
		if name != (tagName{}) || tidemark.SeqID(mark) >= first {
			read = max(read, tidemark.SeqID(mark))
		}
	}
	return read, nil
}

// MarkAllTags makes the messages so far read under each tag, for a user who has a dialog.
func (d DialogBatch) MarkAllTags(h *tidemark.Head, user tidemark.Principal) error {
	some, err := d.batch.view.firstIn(tagSeries{number: h.Number}, h.First)
	if some != 0 {
		key := tagMarkKey(h.Number, keyOfUser(string(user)), tagName{})
		d.batch.engine.Set(key, binary.AppendUvarint(nil, uint64(h.Last)))
	}
	return err
}

// RaiseAllTags makes the messages up to a SeqID read under each tag. The user's cursor must have passed them with
// their replies, which settles collapsed threads. It writes nothing unless the mark passes a tagged message.
func (d DialogBatch) RaiseAllTags(h *tidemark.Head, user tidemark.Principal, read tidemark.SeqID) error {
	if _, found, err := d.Settings(h.Number, user); !found || err != nil {
		return err
	}
	v, reader := &d.batch.view, keyOfUser(string(user))
	before, err := v.tagMark(h.Number, reader, tagName{}, 0)
	if err != nil {
		return err
	}
	next, err := v.firstIn(tagSeries{number: h.Number}, max(h.First, before+1))
	if err != nil || next == 0 || next > read {
		return err
	}
	d.batch.engine.Set(tagMarkKey(h.Number, reader, tagName{}), binary.AppendUvarint(nil, uint64(read)))
	return d.edit(h.Number, tidemark.ReaderID(user), func(*cursorRecord) bool { return true })
}

// MarkTag raises a read mark of a user who has a dialog. It stores only a mark that passes a message which the user can
// see, so made-up tags take no space and tell nothing of hidden history.
func (d DialogBatch) MarkTag(h *tidemark.Head, user tidemark.Principal, mark tidemark.TagMark) error {
	v, reader, name := &d.batch.view, keyOfUser(string(user)), nameOfTag(mark.Tag)
	p, err := v.participant(h, user)
	if err != nil {
		return err
	}
	before, err := v.tagMark(h.Number, reader, name, 0)
	if err != nil {
		return err
	}
	next, err := v.firstIn(tagSeries{h.Number, seriesTag, name}, max(h.First, p.First, before+1))
	if err != nil || next == 0 || next > mark.Read {
		return err
	}
	key := tagMarkKey(h.Number, reader, name)
	if err := d.dropTrimmedMarks(h, key); err != nil {
		return err
	}
	d.batch.engine.Set(key, binary.AppendUvarint(nil, uint64(mark.Read)))
	if err := d.markThread(h, user, mark); err != nil {
		return err
	}
	return d.edit(h.Number, tidemark.ReaderID(user), func(*cursorRecord) bool { return true })
}

// marksLookedAt is how many of a user's other marks each new one looks at. Names are hashes, so these are a random
// sample, and marks of trimmed messages go faster than new ones come.
const marksLookedAt = 8

func (d DialogBatch) dropTrimmedMarks(h *tidemark.Head, from []byte) error {
	if h.First == 1 {
		return nil
	}
	var trimmed [][]byte
	seen := 0
	err := d.batch.view.scan(from[:len(from)-len(tagName{})], from, func(key, value []byte) (bool, error) {
		read, err := decodeCount(key, value)
		if read < uint64(h.First) {
			trimmed = append(trimmed, bytes.Clone(key))
		}
		seen++
		return seen < marksLookedAt, err
	})
	for _, key := range trimmed {
		d.batch.engine.Delete(key)
	}
	return err
}

func (d DialogBatch) dropTagMarks(number uint64, user tidemark.ReaderID) error {
	b := d.batch
	prefix := appendTagMarkPrefix(nil, number, keyOfUser(string(user)))
	if b.view.iter.SeekGE(prefix, len(prefix)) {
		end := append(bytes.Clone(prefix), bytes.Repeat([]byte{0xff}, len(tagName{})+1)...)
		b.engine.DeleteRange(engine.Range{Start: prefix, End: end})
		b.engine.PurgeRange(engine.Range{Start: prefix, End: end}, 0)
	}
	return b.view.err(prefix)
}
