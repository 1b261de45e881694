package pebblestore

import (
	"bytes"

	"tidemark"
)

// checkParticipants counts the participants of a timeline, and looks for each one in its user's index.
func (c *checker) checkParticipants(h *tidemark.Head) error {
	w := c.walkers[tableParticipant]
	count := uint64(0)
	for ; w.at(h.Number); w.next() {
		key := w.iter.Key()
		record, err := w.value()
		if err != nil {
			return err
		}
		p, err := decodeParticipant(key, record)
		if err != nil {
			return err
		}
		if p.First > h.Last+1 {
			return damaged(key, "its first message %d is past the last message %d", p.First, h.Last)
		}
		if p.First > h.First {
			switch previous, err := c.look.digestBefore(h, p.First); {
			case isArchived(err):
			case err != nil:
				return err
			case previous != p.previous:
				return damaged(key, "its digest is not that of entry %d", p.First-1)
			}
		}
		entry := appendParticipationKey(nil, tidemark.Principal(key[numberPrefixBytes:]), h.Timeline)
		indexed, _, err := c.look.find(entry)
		if err != nil {
			return err
		}
		if !bytes.Equal(indexed, record) {
			return damaged(entry, "entry is missing, or not that of the participant")
		}
		if err := c.onCheckParticipant(h, tidemark.ReaderID(key[numberPrefixBytes:])); err != nil {
			return err
		}
		count++
	}
	if err := w.ended(); err != nil {
		return err
	}
	c.participants += count
	conversation, err := c.look.conversation(h.Number)
	if err == nil && conversation.Count != count {
		err = damaged(appendNumberPrefix(nil, tableConversation, h.Number), "it has %d participants, and there are %d",
			conversation.Count, count)
	}
	return err
}

// checkParticipations counts the entries of the users' index. Each participant has its own entry, so there are no
// others if the counts are equal.
func (c *checker) checkParticipations() error {
	key := []byte{tableParticipation}
	count, err := c.countKeys(tableParticipation)
	if err == nil && count != c.participants {
		err = damaged(key, "there are %d entries in the users' indexes and %d participants", count, c.participants)
	}
	return err
}
