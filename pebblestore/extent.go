package pebblestore

import (
	"encoding/binary"
	"math"

	"tidemark"
	"tidemark/internal/query"
)

// Extent returns the sizes that decide how much work a command on a timeline is. It counts the references to the
// messages from first up to before end, and stops when it has more than limit. With the greatest SeqID as end it counts
// the cursors in the same way. The result is zero if there is no such timeline.
func (s *Store) Extent(id tidemark.TimelineID, first, end tidemark.SeqID, limit int) (query.Extent, error) {
	return viewed(s, func(v *view) (e query.Extent, err error) {
		h, summary, found, err := v.summarizedHead(id)
		if err != nil || !found || h.Deleted {
			return e, err
		}
		e = query.Extent{First: h.First, Last: h.Last, Archived: summary.archived}
		if first = max(first, h.First); first < end {
			if e.References, err = v.countReferences(h.Number, first, end, limit); err != nil {
				return e, err
			}
		}
		if end == math.MaxUint64 {
			e.Cursors, e.Remains, err = v.countCursors(h.Number, limit)
		}
		if err != nil {
			return e, err
		}
		_, recipients, err := v.recipientSet(h.Number)
		if err != nil {
			return e, err
		}
		c, err := v.conversation(h.Number)
		if err != nil {
			return e, err
		}
		e.Recipients, e.Participants = int(recipients), int(c.Count)
		if e.Room = tidemark.MaxRecipients - e.Recipients; c.ChannelAbove != 0 && !c.WithoutFanOut {
			e.Room = max(0, min(e.Room, int(c.ChannelAbove)-e.Participants))
		}
		if c.Version == 0 {
			return e, nil
		}
		reach, err := v.reach(h.Number)
		e.Formers = int(reach.Formers)
		return e, err
	})
}

func (v *view) countCursors(number uint64, limit int) (count int, hasRemains bool, err error) {
	left, err := v.remains(number)
	if err != nil || left.first != 0 {
		return 0, true, err
	}
	err = v.cursors(number, "", "", func(*tidemark.Cursor) bool {
		count++
		return count <= limit
	})
	return count, false, err
}

func (v *view) countReferences(number uint64, first, end tidemark.SeqID, limit int) (count int, err error) {
	err = v.scanSeries(appendDeliveryKey(nil, number, first), func(key, record []byte) (bool, error) {
		if tidemark.SeqID(binary.BigEndian.Uint64(key[len(key)-8:])) >= end {
			return false, nil
		}
		count += countDeliveries(record)
		return count <= limit, nil
	})
	return count, err
}

// SettingsOf returns the conversation of a timeline, to weigh a command. It is zero if the head does not say that there
// is one.
func (s *Store) SettingsOf(id tidemark.TimelineID) (tidemark.Conversation, error) {
	return viewed(s, func(v *view) (tidemark.Conversation, error) {
		h, summary, _, err := v.summarizedHead(id)
		if err != nil || !summary.conversation {
			return tidemark.Conversation{}, err
		}
		return v.conversation(h.Number)
	})
}
