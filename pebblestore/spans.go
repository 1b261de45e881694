package pebblestore

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math/bits"

	"tidemark"
	"tidemark/pebblestore/engine"
)

// The index of spans is the lean form of the index of senders. It counts and lists the entries that have a name, and
// knows nothing else about names: one that is not UTF-8, as silentUser, counts something other than a sender.
//
// The last two senders of a timeline keep their newest span open in its head. A span is written when it is full, or
// when its sender leaves the head, and never changes after that.

// span has the entries of one name among up to 64 consecutive SeqIDs. The spans of a name do not overlap.
type span struct {
	// last is the newest entry, or 0 if there is none. Bit i of entries stands for the SeqID last-i.
	last    tidemark.SeqID
	entries uint64
	// ordinal counts all entries of the name in the timeline, up to the end of the span.
	ordinal uint64
}

const spanSeqs = 64

func (s span) first() tidemark.SeqID { return s.last + 1 - tidemark.SeqID(bits.Len64(s.entries)) }

// before returns the ordinal that the span continues.
func (s span) before() uint64 { return s.ordinal - s.countFrom(0) }

// from returns the bits of the entries from a SeqID on.
func (s span) from(seq tidemark.SeqID) uint64 {
	if seq > s.last {
		return 0
	}
	return s.entries & (2<<(s.last-seq) - 1)
}

func (s span) countFrom(seq tidemark.SeqID) uint64 { return uint64(bits.OnesCount64(s.from(seq))) }

func (s span) has(seq tidemark.SeqID) bool { return seq <= s.last && s.entries>>(s.last-seq)&1 == 1 }

// appendSeqs appends the entries from a SeqID on, in order.
func (s span) appendSeqs(seqs []tidemark.SeqID, from tidemark.SeqID) []tidemark.SeqID {
	for rest := s.from(from); rest != 0; {
		oldest := bits.Len64(rest) - 1
		seqs = append(seqs, s.last-tidemark.SeqID(oldest))
		rest &^= 1 << oldest
	}
	return seqs
}

// add adds a later entry. If that does not fit, the span begins anew, and add returns what it had.
func (s *span) add(seq tidemark.SeqID) (closed span) {
	if s.last != 0 && seq-s.first() >= spanSeqs {
		closed = *s
		s.entries = 0
	}
	s.entries = s.entries<<(seq-s.last) | 1
	s.last = seq
	return closed
}

// appendEntries leaves out the bit of the last entry, which is always set.
func (s span) appendEntries(b []byte) []byte { return binary.AppendUvarint(b, s.entries>>1) }

// spanEntries completes a span that has its other fields.
func (d *decoder) spanEntries(s *span) {
	earlier := d.uvarint()
	s.entries = earlier<<1 | 1
	width := tidemark.SeqID(bits.Len64(earlier)) + 1
	d.bad = d.bad || width > spanSeqs || width > s.last || s.countFrom(0) > s.ordinal
}

func appendSpanPrefix(b []byte, number uint64, name userKey) []byte {
	return name.append(appendNumberPrefix(b, tableSpan, number))
}

func appendSpanKey(b []byte, number uint64, name userKey, last tidemark.SeqID) []byte {
	return binary.BigEndian.AppendUint64(appendSpanPrefix(b, number, name), uint64(last))
}

func splitSpanKey(key []byte) (number uint64, name userKey, last tidemark.SeqID, ok bool) {
	number, rest, ok := splitNumber(key)
	d := decoder{rest: rest, bad: !ok}
	name = d.userKey()
	last = tidemark.SeqID(d.u64())
	return number, name, last, !d.bad && len(d.rest) == 0
}

func describeSpanKey(key []byte) string {
	number, name, last, ok := splitSpanKey(key)
	if !ok {
		return ""
	}
	return fmt.Sprintf("span of sender %q up to entry %d of timeline number %d", name.append(nil)[1:], last, number)
}

func decodeSpan(key, value []byte) (span, error) {
	_, _, last, ok := splitSpanKey(key)
	d := decoder{rest: value, bad: !ok}
	s := span{last: last, ordinal: d.uvarint()}
	d.spanEntries(&s)
	return s, d.finish(key)
}

// putSpan writes a span, unless it is empty.
func (b *stage) putSpan(number uint64, name userKey, s span) {
	if s.last != 0 {
		b.key = appendSpanKey(b.key[:0], number, name, s.last)
		b.value = s.appendEntries(binary.AppendUvarint(b.value[:0], s.ordinal))
		b.engine.Set(b.key, b.value)
	}
}

// spanHere returns the span at the iterator's position, or an empty one.
func (v *rows) spanHere(positioned bool) (span, error) {
	if !positioned {
		return span{}, v.err(v.key)
	}
	value, err := v.value()
	if err != nil {
		return span{}, err
	}
	return decodeSpan(v.iter.Key(), value)
}

// spanFrom returns the first written span of a name that ends at a SeqID or later, or an empty one.
func (v *rows) spanFrom(number uint64, name userKey, seq tidemark.SeqID) (span, error) {
	v.key = appendSpanKey(v.key[:0], number, name, seq)
	return v.spanHere(v.iter.SeekGE(v.key, engine.SameSeries))
}

// lastSpan returns the last written span of a name, or an empty one.
func (v *rows) lastSpan(number uint64, name userKey) (span, error) {
	v.key = appendSpanKey(v.key[:0], number, name, ^tidemark.SeqID(0))
	return v.spanHere(v.iter.SeekLT(v.key, engine.SameSeries))
}

// spannedFrom counts the entries in the spans of a name from a SeqID on. open is the one in the head, or empty.
func (v *rows) spannedFrom(number uint64, name userKey, open span, seq tidemark.SeqID) (uint64, error) {
	if open.last != 0 && (seq >= open.first() || open.before() == 0) {
		return open.countFrom(seq), nil
	}
	first, err := v.spanFrom(number, name, seq)
	if err != nil || first.last == 0 {
		return open.countFrom(seq), err
	}
	last := open
	if last.last == 0 {
		if !v.iter.Next() { // few entries follow a read mark
			return first.countFrom(seq), v.err(v.key)
		}
		if last, err = v.lastSpan(number, name); err != nil {
			return 0, err
		}
	}
	if last.ordinal < first.ordinal {
		return 0, damaged(v.key, "ordinals go from %d to %d", first.ordinal, last.ordinal)
	}
	return last.ordinal - first.ordinal + first.countFrom(seq), nil
}

// trimSeries deletes the keys of a series before end, except for the last of them, whose ordinal later ones continue.
func (b *stage) trimSeries(end []byte) error {
	iter := b.view.iter
	if iter.SeekLT(end, engine.SameSeries) {
		if kept := bytes.Clone(iter.Key()); iter.Prev() {
			start := binary.BigEndian.AppendUint64(bytes.Clone(end[:len(end)-8]), 0)
			b.engine.DeleteRange(engine.Range{Start: start, End: kept})
		}
	}
	return b.view.err(end)
}
