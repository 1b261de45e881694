package pebblestore

import (
	"encoding/binary"
	"fmt"
	"sort"
	"unsafe"

	"tidemark"
	"tidemark/internal/planted"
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

// countSent writes the entry of a message.
func (b *Batch) countSent(number uint64, user string, seq tidemark.SeqID) {
	head, err := b.summarized(number)
	if err != nil {
		b.fail(err)
		return
	}
	sent, err := b.sent(number, user)
	if err != nil {
		b.fail(err)
		return
	}
	sent.ordinal++
	if head != nil && user != revisions {
		head.summary.sent(b.store.writer.lastUser.keyOf(user), sent.ordinal)
	}
	b.key = appendSenderKey(b.key[:0], number, user, seq)
	binary.PutUvarint(b.engine.PutAt(&sent.entries, b.key, uvarintSize(sent.ordinal)), sent.ordinal)
}

// sentRow is what the writer remembers of a user in a timeline.
type sentRow struct {
	// ordinal is that of the user's last message, or 0.
	ordinal uint64
	// entries says where the entries of the user were written last.
	entries engine.Hint
	// first and role are those of a participant who has appended. The role is 0 if they are not known.
	first tidemark.SeqID
	role  tidemark.ParticipantRole
}

// sent returns the row of a user in a timeline, for the caller to change. It is good until the batch ends.
func (b *stage) sent(number uint64, user string) (*sentRow, error) {
	w := &b.store.writer
	name := b.sentName(number, user)
	if row := w.sent.find(name); row != nil {
		return row, nil
	}
	last, known := b.knownSummary(number).lastSent(w.lastUser.keyOf(user))
	if !known {
		var err error
		if last, err = b.view.lastSent(number, user); err != nil {
			return nil, err
		}
	}
	row := w.sent.add(name)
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

// lastSent returns the ordinal of the user's last message in the timeline, or 0.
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

// sentFrom counts the messages of a user from a SeqID on.
func (v *view) sentFrom(number uint64, user string, seq tidemark.SeqID) (uint64, error) {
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

// unread counts what the reader of the cursor has not read; see tidemark.CursorPage.
func (v *view) unread(h *tidemark.Head, c *tidemark.Cursor) (uint64, error) {
	from := max(c.Read+1, firstVisible(h, c))
	if from > h.Last {
		return 0, nil
	}
	user := c.Reader.User()
	if planted.Is(planted.UnreadByDevice) {
		user = string(c.Reader)
	}
	not, err := v.unreadToNobody(h.Number, user, from)
	if err != nil {
		return 0, err
	}
	for _, sender := range [...]string{user, silentUser} {
		if sender == "" {
			continue
		}
		own, err := v.sentFrom(h.Number, sender, from)
		if err != nil {
			return 0, err
		}
		not += own
	}
	all := uint64(h.Last-from) + 1
	if not > all {
		return 0, damaged(appendSenderPrefix(nil, h.Number, c.Reader.User()), "%d entries for %d messages", not, all)
	}
	return all - not, nil
}

// unreadToNobody counts, from a SeqID on, the entries that are unread to nobody: revision entries and,
// unless the user sent them or they are silent, redacted messages and references whose message is gone.
// A redaction has a revision entry, or a reference to it, behind the message in the same timeline. Without
// one there is no redaction.
func (v *view) unreadToNobody(number uint64, user string, from tidemark.SeqID) (uint64, error) {
	count, err := v.sentFrom(number, revisions, from)
	if err != nil {
		return 0, err
	}
	if count > 0 && !planted.Is(planted.UnreadRedacted) {
		redacted, err := v.markedOfOthers(tableRedacted, number, from, user, silentUser)
		if err != nil {
			return 0, err
		}
		count += redacted
	}
	gone, err := v.markedOfOthers(tableGone, number, from, user, redactedUser, silentUser)
	return count + gone, err
}

// others counts, from a SeqID on, the entries that are not messages: revision entries, and references
// whose message is gone.
func (v *view) others(number uint64, from tidemark.SeqID) (uint64, error) {
	count, err := v.sentFrom(number, revisions, from)
	if err != nil {
		return 0, err
	}
	gone, err := v.markedFrom(tableGone, number, everyone, from)
	return count + gone, err
}

// countOthers completes a head for callers of the Store.
func (v *view) countOthers(h *tidemark.Head) (err error) {
	if h.Entries() > 0 {
		h.NonMessages, err = v.others(h.Number, h.First)
	}
	return err
}

// newest returns the first of the newest count messages, or the oldest message if there are no more.
// Entries before that one went with the messages that they belonged to. Without a message the result is
// Last+1.
func (v *view) newest(h *tidemark.Head, count uint64) (tidemark.SeqID, error) {
	all, err := v.others(h.Number, h.First)
	if err != nil {
		return 0, err
	}
	// Without other entries behind it, it is this one. Each of them moves it further back.
	count = min(count, h.Entries()-all)
	at := h.Last + 1 - tidemark.SeqID(count)
	if all == 0 || count == 0 {
		return at, nil
	}
	fewer := sort.Search(int(at-h.First)+1, func(i int) bool {
		if err != nil {
			return true
		}
		var others uint64
		seq := h.First + tidemark.SeqID(i)
		others, err = v.others(h.Number, seq)
		return uint64(h.Last-seq)+1-others < count
	})
	return h.First + tidemark.SeqID(fewer-1), err
}
