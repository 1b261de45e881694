package pebblestore

import (
	"encoding/binary"
	"fmt"
	"unsafe"

	"tidemark"
	"tidemark/pebblestore/engine"
)

// The index of senders has an entry for each message with a sender. Under the timeline's number, the
// sender's user and the SeqID, it says how many messages that user has sent in the timeline so far,
// including this one: the ordinal. Two lookups therefore count the messages of a user in any range. The
// ordinals are consecutive, so their difference stays right when messages before the range are trimmed.
// The last entry of a user stays even if its message is trimmed, and every replica continues after it.
//
// Revision entries have their entries under the name that no user has, and are counted in the same way.
// Of those that were compacted into one record, the last one has the only entry, which says how many
// they are.
//
// From LeanLevel on, only revision entries are added here. Messages are in spans (spans.go), whose ordinals continue.
const revisions = ""

// silentUser is the name under which silent messages are counted and marked, whoever sent them. They are then left
// out of unread counts as a reader's own messages are. It is not UTF-8, so nobody has this name.
const silentUser = "\xfe"

// CountedUser returns the name under which a message is counted and marked; "" if it has no sender.
func CountedUser(m *tidemark.Message) string {
	if m.Silent {
		return silentUser
	}
	return tidemark.UserOf(m.Sender)
}

// appendSenderPrefix appends what the entries of one user in one timeline begin with. The length comes
// first, as in appendReaderPrefix.
func appendSenderPrefix(b []byte, number uint64, user string) []byte {
	return append(append(appendNumberPrefix(b, tableSender, number), byte(len(user))), user...)
}

func appendSenderKey(b []byte, number uint64, user string, seq tidemark.SeqID) []byte {
	return binary.BigEndian.AppendUint64(appendSenderPrefix(b, number, user), uint64(seq))
}

func splitSenderKey(key []byte) (number uint64, user string, seq tidemark.SeqID, ok bool) {
	number, rest, ok := splitNumber(key)
	if !ok || len(rest) < 1 || len(rest) != 1+int(rest[0])+8 {
		return 0, "", 0, false
	}
	at := 1 + int(rest[0])
	return number, string(rest[1:at]), tidemark.SeqID(binary.BigEndian.Uint64(rest[at:])), true
}

func describeSenderKey(key []byte) string {
	number, user, seq, ok := splitSenderKey(key)
	if !ok {
		return ""
	}
	return fmt.Sprintf("entry of sender %q for message %d of timeline number %d", user, seq, number)
}

// decodeSent decodes the value of an entry that stands for a run of messages.
func decodeSent(key, value []byte) (ordinal, run uint64, err error) {
	d := decoder{rest: value}
	ordinal, run = d.uvarint(), 1
	if len(d.rest) > 0 {
		run = d.uvarint()
		d.bad = d.bad || run < 2
	}
	if err := d.finish(key); err != nil {
		return 0, 0, err
	}
	if ordinal < run {
		return 0, 0, damaged(key, "ordinal is %d, of %d messages", ordinal, run)
	}
	return ordinal, run, nil
}

// countSent adds a message to the index. s is the result of extend. It reports whether it is the user's first.
func (b *Batch) countSent(number uint64, s *summary, user string, seq tidemark.SeqID) (first bool) {
	sent, err := b.sent(number, user)
	if err != nil {
		b.fail(err)
		return false
	}
	sent.ordinal++
	if user == revisions {
		s.addNonMessages(1)
	} else {
		closed := s.sent(b.store.writer.lastUser.keyOf(user), sent.ordinal, seq)
		b.putSpan(number, closed.user, closed.span)
	}
	if !s.isSpanned(user, seq) {
		b.key = appendSenderKey(b.key[:0], number, user, seq)
		binary.PutUvarint(b.engine.Put(b.key, uvarintSize(sent.ordinal)), sent.ordinal)
	}
	return sent.ordinal == 1
}

// isSpanned reports whether an entry of a user is in a span, and has no key of its own.
func (s *summary) isSpanned(user string, seq tidemark.SeqID) bool {
	return user != revisions && s.isLean(seq)
}

// sentRow is what the writer remembers of a user in a timeline.
type sentRow struct {
	// ordinal is that of the user's last message, or 0.
	ordinal uint64
	// first and role are those of a participant who has appended. The role is 0 if they are not known.
	first tidemark.SeqID
	role  tidemark.ParticipantRole
	senderFeatures
}

// sent returns the row of a user in a timeline, for the caller to change. It is good until the batch ends.
func (b *Batch) sent(number uint64, user string) (*sentRow, error) {
	w := &b.store.writer
	if row := w.sent.find(b.sentName(number, user)); row != nil {
		return row, nil
	}
	h, err := b.residentOf(number)
	if err != nil {
		return nil, err
	}
	last, known := h.row.summary.lastSent(w.lastUser.keyOf(user))
	if !known {
		if last, err = b.view.lastOrdinal(h.row, user); err != nil {
			return nil, err
		}
	}
	row := w.sent.add(b.sentName(number, user))
	*row = sentRow{ordinal: last}
	return row, nil
}

// sentName returns the key of a row of writer.sent, in b.key.
func (b *stage) sentName(number uint64, user string) string {
	b.key = append(binary.BigEndian.AppendUint64(b.key[:0], number), user...)
	if epochs := b.store.writer.sentEpochs; len(epochs) > 0 {
		b.key = binary.BigEndian.AppendUint32(b.key, epochs[number])
	}
	return unsafe.String(unsafe.SliceData(b.key), len(b.key))
}

// lastOrdinal returns that of the last message of a user who is not in the timeline's summary, or 0.
func (v *view) lastOrdinal(row *headRow, user string) (uint64, error) {
	if s := &row.summary; user == revisions && row.first == 1 && s.leanFrom != 0 && s.nonMessages == 0 {
		return 0, nil // there never was a revision entry
	}
	if s := &row.summary; s.isSpanned(user, s.leanFrom) {
		last, err := v.lastSpan(row.number, keyOfUser(user))
		if err != nil || last.ordinal > 0 || s.isLean(1) {
			return last.ordinal, err
		}
	}
	return v.lastSent(row.number, user)
}

// lastSent returns the ordinal of the user's last entry in the index of senders, or 0.
func (v *view) lastSent(number uint64, user string) (uint64, error) {
	v.key = appendSenderKey(v.key[:0], number, user, ^tidemark.SeqID(0))
	ordinal, _, err := v.sentHere(v.iter.SeekLT(v.key, engine.SameSeries))
	return ordinal, err
}

// sentHere returns the entry at the iterator's position; its ordinal is 0 if there is none.
func (v *view) sentHere(positioned bool) (ordinal, run uint64, err error) {
	if !positioned {
		return 0, 0, v.err(v.key)
	}
	value, err := v.value()
	if err != nil {
		return 0, 0, err
	}
	return decodeSent(v.iter.Key(), value)
}

// keyedFrom counts the entries of a user from a SeqID on, without those in spans.
func (v *view) keyedFrom(number uint64, user string, seq tidemark.SeqID) (uint64, error) {
	v.key = appendSenderKey(v.key[:0], number, user, seq)
	first, run, err := v.sentHere(v.iter.SeekGE(v.key, engine.SameSeries))
	if err != nil || first == 0 {
		return 0, err
	}
	if run > 1 { // of a run, the messages from the SeqID on count
		key := v.iter.Key()
		last := binary.BigEndian.Uint64(key[len(key)-8:])
		first -= min(run-1, last-uint64(seq))
	}
	last, err := v.lastSentFromHere(number, user)
	if err != nil {
		return 0, err
	}
	if last < first {
		return 0, damaged(appendSenderPrefix(nil, number, user), "ordinals go from %d to %d", first, last)
	}
	return last - first + 1, nil
}

// sentSteps is how many steps cost less than a seek.
const sentSteps = 4

// lastSentFromHere is lastSent while the iterator stands on an entry of the user. Few entries follow a read mark.
func (v *view) lastSentFromHere(number uint64, user string) (last uint64, err error) {
	for range sentSteps {
		if last, _, err = v.sentHere(true); err != nil {
			return 0, err
		}
		if !v.iter.Next() {
			return last, v.err(v.key)
		}
	}
	return v.lastSent(number, user)
}

// trimSender takes the messages of a user from h.First up to a SeqID out of both indexes.
func (b *stage) trimSender(h *tidemark.Head, s *summary, user string, upTo tidemark.SeqID) error {
	if !s.isSpanned(user, upTo) {
		return b.trimSent(h.Number, user, upTo)
	}
	if !s.isLean(h.First) {
		if err := b.trimSeries(appendSenderKey(nil, h.Number, user, s.leanFrom)); err != nil {
			return err
		}
	}
	return b.trimSeries(appendSpanKey(nil, h.Number, keyOfUser(user), upTo+1))
}

// trimSent deletes the entries of a user up to a message, except for the user's last one, however old it
// is: the ordinals continue after it.
func (b *stage) trimSent(number uint64, user string, upTo tidemark.SeqID) error {
	v := &b.view
	v.key = appendSenderKey(v.key[:0], number, user, upTo+1)
	later, _, err := v.sentHere(v.iter.SeekGE(v.key, engine.SameSeries))
	if err != nil {
		return err
	}
	end := upTo
	if later > 0 {
		end++
	}
	b.engine.DeleteRange(engine.Range{
		Start: appendSenderKey(nil, number, user, 0), End: appendSenderKey(nil, number, user, end),
	})
	return nil
}
