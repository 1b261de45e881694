package pebblestore

import (
	"encoding/binary"
	"fmt"
	"math"
	"slices"
	"strings"

	"tidemark"
)

// The index of users leads from a user to the timelines in which it has sent a message, or whose recipient set has its
// inbox. With the index of readers, it has every timeline in which Traces can find something. A message costs it
// nothing unless it is the first of its sender in the timeline.
//
// An entry for messages has a twin in the table of authors, under the timeline's number, by which a deletion finds it.
// Both stay as long as the timeline does: the ordinals of a sender continue after a trim, so its next message would not
// count as its first.

// UserIndexLevel is the feature level from which the store has the index of users, and jobs that erase users.
const UserIndexLevel uint32 = 18

// traceKind says why a timeline is in the index of a user. The values are stored, and are bits of sentRow.indexed.
type traceKind byte

const (
	traceSent traceKind = 1 << iota
	traceSilent
	traceRecipient
)

func traceKindOf(m *tidemark.Message) traceKind {
	if m.Silent {
		return traceSilent
	}
	return traceSent
}

// userEntry is an entry of the index of users.
type userEntry struct {
	user   userKey
	number uint64
	kind   traceKind
}

func (e userEntry) key(b []byte) []byte {
	return append(binary.BigEndian.AppendUint64(e.user.append(append(b, tableUser)), e.number), byte(e.kind))
}

func (e userEntry) authorKey(b []byte) []byte {
	return append(e.user.append(appendNumberPrefix(b, tableAuthor, e.number)), byte(e.kind))
}

// splitUserKey reads a key of either table.
func splitUserKey(key []byte) (e userEntry, ok bool) {
	d := decoder{rest: key[1:]}
	if key[0] == tableAuthor {
		e = userEntry{number: d.u64(), user: d.userKey(), kind: traceKind(d.u8())}
	} else {
		e = userEntry{user: d.userKey(), number: d.u64(), kind: traceKind(d.u8())}
	}
	known := e.kind == traceSent || e.kind == traceSilent || e.kind == traceRecipient && key[0] == tableUser
	return e, known && !d.bad && len(d.rest) == 0
}

func describeUserKey(key []byte) string {
	e, ok := splitUserKey(key)
	if !ok {
		return ""
	}
	what := "index entry of user"
	if key[0] == tableAuthor {
		what = "author"
	}
	return fmt.Sprintf("%s %q, kind %d, of timeline number %d", what, e.user.append(nil)[1:], e.kind, e.number)
}

// decodeAuthor also returns the SeqID at which the entry was written. It is among the remains of a deletion if that
// lies before their first one.
func decodeAuthor(key, value []byte) (userEntry, tidemark.SeqID, error) {
	e, ok := splitUserKey(key)
	d := decoder{rest: value, bad: !ok}
	seq := tidemark.SeqID(d.uvarint())
	return e, seq, d.finish(key)
}

// hasAuthor reports whether an entry for messages exists, and is not among the remains of a deletion.
func (v *rows) hasAuthor(e userEntry) (bool, error) {
	v.key = e.authorKey(v.key[:0])
	value, found, err := v.find(v.key)
	if !found {
		return false, err
	}
	_, seq, err := decodeAuthor(v.key, value)
	if err != nil {
		return false, err
	}
	left, err := v.remains(e.number)
	return seq >= left.first, err
}

func (b *stage) putAuthor(e userEntry, seq tidemark.SeqID) {
	b.key = e.authorKey(b.key[:0])
	b.value = binary.AppendUvarint(b.value[:0], uint64(seq))
	b.engine.Set(b.key, b.value)
	b.engine.Set(e.key(b.key[:0]), nil)
}

func isInbox(id tidemark.TimelineID) bool { return strings.HasPrefix(string(id), tidemark.InboxPrefix) }

// indexSender follows countSent for a message. first is its result. That says nothing about the sender of a silent
// message, nor in an inbox, whose references have ordinals too and are not indexed.
func (b *Batch) indexSender(number uint64, m *tidemark.Message, first bool) {
	if !first && !m.Silent && !isInbox(b.found.timeline) {
		return
	}
	user := tidemark.UserOf(m.Sender)
	if user == "" || b.err != nil || b.Level() < UserIndexLevel {
		return
	}
	row, err := b.sent(number, user)
	kind := traceKindOf(m)
	if err != nil || row.indexed&kind != 0 {
		b.fail(err)
		return
	}
	row.indexed |= kind
	e, exists := userEntry{b.store.writer.lastUser.keyOf(user), number, kind}, false
	if !first || m.Silent {
		exists, err = b.view.hasAuthor(e)
		b.fail(err)
	}
	if !exists {
		b.putAuthor(e, m.SeqID)
	}
}

// indexReference is called for the first entry of a user, if that is a reference. Outside inboxes, indexSender relies
// on each user with an ordinal being in the index.
func (b *Batch) indexReference(h *tidemark.Head, user string) {
	if !isInbox(h.Timeline) && user != revisions && user != silentUser && b.Level() >= UserIndexLevel {
		b.putAuthor(userEntry{keyOfUser(user), h.Number, traceSent}, h.Last)
	}
}

// recipientEntry returns the entry for an inbox in a recipient set, or false if it is not the inbox of a user.
func recipientEntry(number uint64, inbox tidemark.TimelineID) (userEntry, bool) {
	user, ok := strings.CutPrefix(string(inbox), tidemark.InboxPrefix)
	if !ok || user == "" || strings.Contains(user, "/") {
		return userEntry{}, false
	}
	return userEntry{keyOfUser(user), number, traceRecipient}, true
}

// indexRecipient adds or removes the entry for an inbox in a recipient set.
func (b *Batch) indexRecipient(number uint64, inbox tidemark.TimelineID, in bool) {
	switch e, ok := recipientEntry(number, inbox); {
	case !ok || b.Level() < UserIndexLevel:
	case in:
		b.engine.Set(e.key(b.key[:0]), nil)
	default:
		b.engine.Delete(e.key(b.key[:0]))
	}
}

// indexRecipients is indexRecipient for a whole set. It returns its size.
func (b *Batch) indexRecipients(number uint64, in bool) (int, error) {
	if b.Level() < UserIndexLevel {
		return 0, nil
	}
	set, err := b.view.wholeSet(number)
	if err != nil {
		return 0, err
	}
	for _, inbox := range set.Inboxes {
		b.indexRecipient(number, inbox, in)
	}
	return len(set.Inboxes), nil
}

// stepAuthors bounds one step through the remains of a deletion. It must not change.
const stepAuthors = 5000

// deleteAuthors takes the senders of deleted messages out of the index.
func (c *cleanup) deleteAuthors() error {
	b := c.batch
	if b.Level() < UserIndexLevel {
		return nil
	}
	var dead []userEntry
	prefix := appendNumberPrefix(nil, tableAuthor, c.number)
	err := b.view.scan(prefix, prefix, func(key, value []byte) (bool, error) {
		e, seq, err := decodeAuthor(key, value)
		if seq < c.first {
			dead = append(dead, e)
		}
		return len(dead) <= stepAuthors, err
	})
	if err != nil {
		return err
	}
	c.more = c.more || len(dead) > stepAuthors
	for _, e := range dead[:min(len(dead), stepAuthors)] {
		b.engine.Delete(e.authorKey(b.key[:0]))
		b.engine.Delete(e.key(b.key[:0]))
		c.writes += 2
	}
	return nil
}

// timelinesOfUser returns up to limit numbers, from a given one on, of timelines that the indexes of users and of
// readers have for a user.
func (v *rows) timelinesOfUser(user tidemark.Principal, from uint64, limit int) (numbers []uint64, err error) {
	first := userEntry{user: keyOfUser(string(user)), number: from}.key(nil)
	err = v.scan(first[:len(first)-8-1], first, func(key, _ []byte) (bool, error) {
		e, ok := splitUserKey(key)
		if !ok {
			return false, damaged(key, "key is malformed")
		}
		if len(numbers) == 0 || numbers[len(numbers)-1] != e.number {
			numbers = append(numbers, e.number)
		}
		return len(numbers) < limit, nil
	})
	if err != nil {
		return nil, err
	}
	devices, err := v.devicesOf(user, unlimited)
	if err != nil {
		return nil, err
	}
	for _, reader := range append(devices, tidemark.ReaderID(user)) {
		more, err := v.indexOfReader(reader, from, limit)
		if err != nil {
			return nil, err
		}
		numbers = append(numbers, more...)
		slices.Sort(numbers)
		numbers = slices.Compact(numbers)
		numbers = numbers[:min(len(numbers), limit)]
	}
	return numbers, nil
}

// devicesOf returns up to limit devices of a user that are in the index of readers. That is ordered by the length of
// the name first, so each length that some reader has costs up to two seeks.
func (v *rows) devicesOf(user tidemark.Principal, limit int) (devices []tidemark.ReaderID, err error) {
	prefix := string(user) + "#"
	var from []byte
	for length := len(prefix); length <= math.MaxUint8 && len(devices) < limit; {
		if len(from) == 0 {
			from = append(append(from, tableReader, byte(length)), prefix...)
		}
		if !v.iter.SeekGE(from, 1) {
			return devices, v.err(from)
		}
		switch reader, _, ok := splitReaderKey(v.iter.Key()); {
		case !ok:
			return nil, damaged(v.iter.Key(), "key is malformed")
		case len(reader) == length && strings.HasPrefix(string(reader), prefix):
			devices = append(devices, reader)
			from = appendReaderKey(nil, reader, math.MaxUint64)
		default:
			length = max(length+1, len(reader))
			from = nil
		}
	}
	return devices, nil
}
