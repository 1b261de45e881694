package pebblestore

import (
	"slices"

	"tidemark"
)

// checkRevision checks a revised message. Its newest revision entry must exist and must describe its present
// content. A redacted message must be counted as redacted. If the revision entry was not imported yet, there is
// nothing to compare with.
func (c *checker) checkRevision(h *tidemark.Head, m *tidemark.Message) error {
	at := m.Revision.SeqID
	if at == 0 {
		return nil
	}
	key := appendMessageKey(nil, h.Number, at)
	record, err := c.look.recordOf(h.Number, at)
	if err != nil {
		return err
	}
	if record == nil {
		return damaged(key, "message %d says that its revision %d is there", m.SeqID, m.Revision.Number)
	}
	entry, err := decodeMessage(h.Timeline, key, record)
	if err != nil {
		return err
	}
	want := tidemark.Revises{SeqID: m.SeqID, Number: m.Revision.Number, Redacted: m.Revision.Redacted}
	if !m.Revision.Redacted {
		want.Content = m.Hash(tidemark.HashPayload(m.Payload))
	}
	// A message that was recalled expires without another entry.
	want.Expired = m.Revision.Expired && entry.Revises != nil && entry.Revises.Expired
	if entry.Revises == nil || *entry.Revises != want || entry.ServerTime != m.Revision.Time {
		return damaged(key, "it is not revision %d of message %d, or not of its content", m.Revision.Number, m.SeqID)
	}
	if !m.Revision.Redacted {
		return nil
	}
	return c.expectRedacted(h.Number, m.SeqID)
}

func (c *checker) expectRedacted(number uint64, seq tidemark.SeqID) error {
	key := appendMarkKey(nil, tableRedacted, number, everyone, markEntries, uint64(seq))
	_, found, err := c.look.find(key)
	if err == nil && !found {
		err = damaged(key, "entry is missing")
	}
	return err
}

// checkDeliveries checks that each delivery list belongs to a message. The entries that it names must refer to that
// message as long as the inbox keeps them, and must be counted as redacted if the message is.
func (c *checker) checkDeliveries(h *tidemark.Head) error {
	w := c.walkers[tableDelivery]
	for ; w.at(h.Number); w.next() {
		key := slices.Clone(w.iter.Key())
		_, seq, ok := splitMessageKey(key)
		if !ok || seq < h.First && seq >= c.remains.first || seq > h.Last {
			return damaged(key, "there is no such message")
		}
		record, err := w.value()
		if err != nil {
			return err
		}
		list, err := decodeDeliveries(key, record)
		if err != nil {
			return err
		}
		if seq < h.First {
			continue
		}
		source, err := c.look.message(h.Timeline, h.Number, seq)
		if isArchived(err) && source.SeqID == 0 {
			return damaged(key, "its message is archived")
		}
		if unlessArchived(err) != nil {
			return err
		}
		for _, delivery := range list {
			if err := c.checkDelivery(key, delivery, h.Number, &source); unlessArchived(err) != nil {
				return err
			}
		}
	}
	return w.ended()
}

func (c *checker) checkDelivery(key []byte, delivery Delivery, number uint64, source *tidemark.Message) error {
	if delivery.Inbox >= c.next {
		return damaged(key, "there is no timeline number %d", delivery.Inbox)
	}
	id, err := c.look.timelineID(delivery.Inbox)
	if err != nil {
		return err
	}
	inbox, found, err := c.look.anyHead(id)
	if err != nil {
		return err
	}
	if !found || delivery.SeqID > inbox.Last {
		return damaged(key, "inbox %q has no message %d", id, delivery.SeqID)
	}
	if delivery.SeqID < inbox.First {
		return nil
	}
	at := appendMessageKey(nil, delivery.Inbox, delivery.SeqID)
	record, err := c.look.record(delivery.Inbox, delivery.SeqID)
	if err != nil {
		return err
	}
	m, r, err := decodeRecord(id, at, record)
	if err != nil {
		return err
	}
	if source.Revises != nil && m.Revises != nil && m.Revises.Compacted {
		return nil
	}
	if r.number != number || r.seq != source.SeqID {
		return damaged(key, "message %d of inbox %q does not refer to it", delivery.SeqID, id)
	}
	if source.Revision != nil && source.Revision.Redacted {
		return c.expectRedacted(delivery.Inbox, delivery.SeqID)
	}
	return nil
}

// marksOf is what an index of marks has for one user, or for everyone.
type marksOf struct {
	user string
	// messages counts the entries, and inBlock counts them by block, without those that the head counts.
	messages uint64
	inBlock  map[uint64]int64
}

func (c *checker) checkRedacted(h *tidemark.Head) error { return c.checkMarks(h, tableRedacted) }
func (c *checker) checkGone(h *tidemark.Head) error     { return c.checkMarks(h, tableGone) }

// countedInHead returns the start of marksOf.inBlock for everyone.
func (c *checker) countedInHead(table byte) map[uint64]int64 {
	if open := c.summary.redacted; table == tableRedacted {
		return map[uint64]int64{open.block: -int64(open.count)}
	}
	return map[uint64]int64{}
}

// checkMarks checks an index of marks. Each marked message has one entry for everyone and one under the name of its
// user, there are no other entries, and the counts of the blocks are right. The count of a block may include
// trimmed messages.
func (c *checker) checkMarks(h *tidemark.Head, table byte) error {
	w := c.walkers[table]
	want := make(map[string]uint64) // entries by user, from those of everyone
	got := marksOf{inBlock: c.countedInHead(table)}
	finish := func() error {
		if got.user != everyone && got.messages != want[got.user] {
			return damaged(appendMarkPrefix(nil, table, h.Number, got.user, markEntries),
				"there are %d entries; %d messages are marked", got.messages, want[got.user])
		}
		delete(want, got.user)
		for block, count := range got.inBlock {
			if count != 0 && block > uint64(h.First)>>markBlockBits {
				return damaged(appendMarkKey(nil, table, h.Number, got.user, markBlocks, block),
					"count of %d is missing", count)
			}
		}
		return nil
	}
	for ; w.at(h.Number); w.next() {
		key := slices.Clone(w.iter.Key())
		_, user, kind, at, ok := splitMarkKey(key)
		if !ok {
			return damaged(key, "key is malformed")
		}
		value, err := w.value()
		if err != nil {
			return err
		}
		if user != got.user {
			if err := finish(); err != nil {
				return err
			}
			got = marksOf{user: user, inBlock: make(map[uint64]int64)}
		}
		if kind == markBlocks {
			count, err := decodeCount(key, value)
			if err != nil {
				return err
			}
			whole := at > uint64(h.First)>>markBlockBits
			if have := got.inBlock[at]; whole && int64(count) != have || int64(count) < have {
				return damaged(key, "it is %d, and the block has %d marked messages", count, have)
			}
			delete(got.inBlock, at)
			continue
		}
		got.messages++
		got.inBlock[at>>markBlockBits]++
		if user == everyone && !isLone(value) {
			want[string(value)]++
		}
		if err := c.checkMark(h, key, user, tidemark.SeqID(at), value); unlessArchived(err) != nil {
			return err
		}
	}
	if err := w.ended(); err != nil {
		return err
	}
	if err := finish(); err != nil {
		return err
	}
	delete(want, everyone)
	for user, count := range want {
		return damaged(appendMarkPrefix(nil, table, h.Number, user, markEntries), "%d entries are missing", count)
	}
	return nil
}

// checkMark checks one entry of an index of marks.
func (c *checker) checkMark(h *tidemark.Head, key []byte, user string, seq tidemark.SeqID, value []byte) error {
	if user != everyone {
		if len(value) != 0 {
			return damaged(key, "entry is malformed")
		}
		return nil
	}
	if seq < h.First || seq > h.Last {
		return damaged(key, "there is no such message")
	}
	at := appendMessageKey(nil, h.Number, seq)
	record, err := c.look.record(h.Number, seq)
	if err != nil {
		return err
	}
	stored, r, err := decodeRecord(h.Timeline, at, record)
	if err != nil {
		return err
	}
	sender, _ := sentBy(&stored, r)
	m, err := c.look.decode(h.Timeline, at, record)
	if err != nil {
		return err
	}
	marked := m.Source != nil && m.Source.Gone
	if key[0] == tableRedacted {
		marked = marked || m.Revision != nil && m.Revision.Redacted
	} else if string(value) == redactedUser {
		sender = redactedUser
	}
	if isLone(value) && isOthersInbox(h.Timeline, sender) {
		sender = lonePrefix + sender
	}
	if !marked || m.Revises != nil || string(value) != sender {
		return damaged(key, "message %d is not to be marked, or was not sent by %q", seq, value)
	}
	return nil
}

// sentBy returns the name under which the index of senders counts a record, if it does.
func sentBy(stored *tidemark.Message, r reference) (user string, counted bool) {
	switch {
	case r != (reference{}):
		return r.user, r.user != "" || r.revision
	case stored.Revises != nil:
		return revisions, true
	}
	user = CountedUser(stored)
	return user, user != ""
}
