package pebblestore

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"

	"tidemark"
	"tidemark/pebblestore/engine"
)

// An index of marks counts the marked entries of a timeline from any SeqID on, of all users and of each
// one, without reading messages. There are two. One marks redacted messages, and the entries of inboxes
// that refer to them. The other one marks entries of inboxes whose message is gone. Each index has an
// entry for each mark, and the number of marks in each block of 1,024 SeqIDs. Both exist once for
// everyone, and once for the user who sent the message, if it has one; but see lonemarks.go and inboxmarks.go.
//
// A count from a SeqID on consists of the entries of its own block from there on, and the counts of the
// blocks after it. The count of a block is therefore only used as a whole, and need not be right any more
// once its first messages are trimmed.

// everyone is the name under which all marks are counted. No user has it.
const everyone = ""

// redactedUser is the user of marks of gone references whose message was redacted; those are marked as
// redacted too. It is not UTF-8, so nobody has this name.
const redactedUser = "\xff"

// markBlockBits makes a block 1,024 SeqIDs.
const markBlockBits = 10

// Kinds of keys in an index of marks.
const (
	markEntries byte = iota
	markBlocks
)

func appendMarkPrefix(b []byte, table byte, number uint64, user string, kind byte) []byte {
	b = append(appendNumberPrefix(b, table, number), byte(len(user)))
	return append(append(b, user...), kind)
}

// appendMarkKey is the key of a mark, or of a block's count.
func appendMarkKey(b []byte, table byte, number uint64, user string, kind byte, at uint64) []byte {
	return binary.BigEndian.AppendUint64(appendMarkPrefix(b, table, number, user, kind), at)
}

func splitMarkKey(key []byte) (number uint64, user string, kind byte, at uint64, ok bool) {
	number, rest, ok := splitNumber(key)
	if !ok || len(rest) < 1 || len(rest) != 1+int(rest[0])+1+8 {
		return 0, "", 0, 0, false
	}
	end := 1 + int(rest[0])
	return number, string(rest[1:end]), rest[end], binary.BigEndian.Uint64(rest[end+1:]), rest[end] <= markBlocks
}

func describeMarkKey(key []byte) string {
	what := "redacted"
	if key[0] == tableGone {
		what = "gone"
	}
	number, user, kind, at, ok := splitMarkKey(key)
	switch {
	case !ok:
		return ""
	case kind == markBlocks:
		return fmt.Sprintf("count of %s messages of %q in block %d of timeline number %d", what, user, at, number)
	default:
		return fmt.Sprintf("mark of %s message %d of %q of timeline number %d", what, at, user, number)
	}
}

// PutRedacted counts a message as redacted. user is who sent it, or "". The message must not be counted
// yet.
func (b *Batch) PutRedacted(number uint64, seq tidemark.SeqID, user string) error {
	return b.mark(tableRedacted, number, seq, user)
}

func (b *Batch) mark(table byte, number uint64, seq tidemark.SeqID, user string) error {
	b.touched = append(b.touched, number)
	if table == tableGone { // a redaction comes with an entry
		b.fail(b.onMarkGone(number))
		b.fail(b.countGone(number, 1))
	}
	// The mark for everyone names the user whose entries a trim deletes with it.
	value := []byte(user)
	if err := b.markFor(everyone, table, number, seq, value); err != nil || user == "" || isLone(value) {
		return err
	}
	return b.markFor(user, table, number, seq, nil)
}

// markFor writes the entry under one name, and counts it in its block.
func (b *stage) markFor(name string, table byte, number uint64, seq tidemark.SeqID, value []byte) error {
	b.engine.Set(appendMarkKey(b.key[:0], table, number, name, markEntries, uint64(seq)), value)
	return b.addToBlock(name, table, number, uint64(seq)>>markBlockBits, 1)
}

// addToBlock raises the count of a block under one name.
func (b *stage) addToBlock(name string, table byte, number, block, marks uint64) error {
	b.key = appendMarkKey(b.key[:0], table, number, name, markBlocks, block)
	before, found, err := b.view.find(b.key)
	if err != nil {
		return err
	}
	count := uint64(0)
	if found {
		if count, err = decodeCount(b.key, before); err != nil {
			return err
		}
	}
	b.engine.Set(b.key, binary.AppendUvarint(b.value[:0], count+marks))
	return nil
}

// decodeCount decodes the count of a block, which is not 0.
func decodeCount(key, value []byte) (uint64, error) {
	d := decoder{rest: value}
	count := d.uvarint()
	d.bad = d.bad || count == 0
	return count, d.finish(key)
}

// isMarked reports whether a retained entry is marked.
func (v *view) isMarked(table byte, number uint64, seq tidemark.SeqID) (bool, error) {
	v.key = appendMarkKey(v.key[:0], table, number, everyone, markEntries, uint64(seq))
	_, found, err := v.find(v.key)
	return found, err
}

// markedFrom counts the marks under a name from a SeqID on.
func (v *view) markedFrom(table byte, number uint64, user string, seq tidemark.SeqID) (count uint64, err error) {
	block := uint64(seq) >> markBlockBits
	end := appendMarkKey(nil, table, number, user, markEntries, (block+1)<<markBlockBits)
	from := appendMarkKey(nil, table, number, user, markEntries, uint64(seq))
	some := false
	err = v.scanSeries(from, func(key, _ []byte) (bool, error) {
		if some = true; bytes.Compare(key, end) >= 0 {
			return false, nil
		}
		count++
		return true, nil
	})
	if err != nil || !some {
		return 0, err
	}
	from = appendMarkKey(nil, table, number, user, markBlocks, block+1)
	err = v.scanSeries(from, func(key, value []byte) (bool, error) {
		inBlock, err := decodeCount(key, value)
		count += inBlock
		return true, err
	})
	return count, err
}

// markedOfOthers counts the marks from a SeqID on, without those of some users ("" for none).
func (v *view) markedOfOthers(table byte, number uint64, seq tidemark.SeqID, users ...string) (uint64, error) {
	count, err := v.markedFrom(table, number, everyone, seq)
	if err != nil {
		return 0, err
	}
	return v.withoutMarksOf(count, table, number, seq, users...)
}

// withoutMarksOf takes the marks of some users from the count of all marks from a SeqID on.
func (v *view) withoutMarksOf(
	count uint64, table byte, number uint64, seq tidemark.SeqID, users ...string,
) (uint64, error) {
	for _, user := range users {
		if user == "" || count == 0 {
			continue
		}
		own, err := v.markedFrom(table, number, user, seq)
		if err != nil {
			return 0, err
		}
		count -= own
	}
	return count, nil
}

// trimMarks deletes the marks of the entries from a SeqID on, up to before another one, which becomes the
// first of the timeline, and the counts of the blocks that end before it.
func (b *stage) trimMarks(table byte, number uint64, from, to tidemark.SeqID) error {
	users := make(map[string]bool)
	end := appendMarkKey(nil, table, number, everyone, markEntries, uint64(to))
	first := appendMarkKey(nil, table, number, everyone, markEntries, uint64(from))
	err := b.view.scanSeries(first, func(key, value []byte) (bool, error) {
		if bytes.Compare(key, end) >= 0 {
			return false, nil
		}
		if users[everyone] = true; !isLone(value) {
			users[string(value)] = true
		}
		return true, nil
	})
	if err != nil || len(users) == 0 {
		return err
	}
	for _, user := range slices.Sorted(maps.Keys(users)) {
		for kind, upTo := range []uint64{markEntries: uint64(to), markBlocks: uint64(to) >> markBlockBits} {
			b.engine.DeleteRange(engine.Range{
				Start: appendMarkKey(nil, table, number, user, byte(kind), 0),
				End:   appendMarkKey(nil, table, number, user, byte(kind), upTo),
			})
		}
	}
	return nil
}
