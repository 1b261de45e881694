package pebblestore

import (
	"sort"

	"tidemark"
	"tidemark/internal/planted"
	"tidemark/internal/query"
)

// Explain returns what the store has about a message, which is named by its SeqID or, if that is 0, by its id. It
// lists up to limit inboxes and cursors. It returns ErrTimelineNotFound and ErrMessageNotFound as Get does.
func (s sight) Explain(
	id tidemark.TimelineID, seq tidemark.SeqID, message tidemark.MessageID, limit int,
) (e query.Explained, err error) {
	v, err := s.view()
	if err != nil {
		return e, err
	}
	defer v.close()
	if e.Head, err = v.mustHead(id); err != nil {
		return e, err
	}
	if seq == 0 {
		if seq, err = v.seqOf(&e.Head, message); err != nil {
			return e, err
		}
	}
	if err := v.holds(&e.Head, seq); err != nil {
		return e, err
	}
	if e.Message, e.Applied, err = v.messageAndApplied(&e.Head, seq); err != nil {
		return e, err
	}
	if e.Index, err = v.entryOf(e.Head.Number, &e.Message); err != nil {
		return e, err
	}
	if err := v.explainInboxes(&e, limit); err != nil {
		return e, err
	}
	return e, v.explainCursors(&e, limit)
}

func (v *view) explainInboxes(e *query.Explained, limit int) error {
	seq := e.Message.SeqID
	if planted.Is(planted.ExplainNext) {
		seq++
	}
	list, err := v.deliveries(e.Head.Number, seq)
	if err != nil {
		return err
	}
	e.InboxCount = len(list)
	for _, delivery := range list[:min(len(list), limit)] {
		inbox, err := v.timelineID(delivery.Inbox)
		if err != nil {
			return err
		}
		head, found, err := v.head(inbox)
		if err != nil {
			return err
		}
		e.Inboxes = append(e.Inboxes,
			tidemark.InboxEntry{Inbox: inbox, SeqID: delivery.SeqID, Gone: !found || delivery.SeqID < head.First})
	}
	return nil
}

// explainCursors counts cursors. In a conversation it counts users, each by its first cursor that has the message. That
// is the user's own cursor if the user has read the message.
func (v *view) explainCursors(e *query.Explained, limit int) error {
	settings, err := v.conversation(e.Head.Number)
	if err != nil {
		return err
	}
	seq, hasMessage := e.Message.SeqID, map[string]bool{}
	return v.scanCursors(&e.Head, "", 0, func(c *tidemark.Cursor) bool {
		has, counted := hasMessage[c.Reader.User()]
		if has || c.From > seq {
			return true
		}
		if settings.Version != 0 {
			hasMessage[c.Reader.User()] = c.Delivered >= seq
		}
		if !counted {
			e.CursorCount++
		}
		if c.Read >= seq {
			e.ReadCount++
		}
		if c.Delivered < seq {
			return true
		}
		e.DeliveredCount++
		if len(e.Cursors) < limit {
			e.Cursors = append(e.Cursors, *c)
		}
		return true
	})
}

// maxEntrySearch is the number of log entries, before and after the likely one, in which a message is searched.
const maxEntrySearch = 16 << 10

// entryOf returns the log entry that appended a message, according to the change feed, or 0 if the feed does not
// have it. The leader's time of an entry is the server time of its messages, unless a clock was set back between
// two leaders. The search therefore starts where the times of the feed reach the time of the message, and looks
// back only if it finds nothing from there on.
func (v *view) entryOf(number uint64, m *tidemark.Message) (uint64, error) {
	f, err := v.mustFeed()
	if err != nil {
		return 0, nil // there is no feed
	}
	if m.Source != nil {
		return 0, nil // the feed has references by their source only
	}
	near, err := v.entryAt(f.first, v.index, m.ServerTime)
	if err != nil {
		return 0, err
	}
	found, err := v.searchEntries(number, m.SeqID, near, near+maxEntrySearch)
	if found != 0 || err != nil {
		return found, err
	}
	return v.searchEntries(number, m.SeqID, max(f.first, near-min(near, maxEntrySearch)), near)
}

// searchEntries returns the log entry that appended a message if it is in the range from..to-1, or else 0.
func (v *view) searchEntries(number uint64, seq tidemark.SeqID, from, to uint64) (found uint64, err error) {
	var runs []query.ChangeRun
	err = v.scanSeries(appendChangeKey(nil, from), func(key, record []byte) (bool, error) {
		index, ok := splitChangeKey(key)
		if !ok {
			return false, damaged(key, "key is malformed")
		}
		if index >= to {
			return false, nil
		}
		if _, runs, err = decodeChanges(key, record, runs[:0]); err != nil {
			return false, err
		}
		reached := false // then further entries have only later messages
		for i := range runs {
			r := &runs[i]
			if r.Kind == tidemark.ChangeAppended && r.Timeline == number && seq < r.Seq+tidemark.SeqID(r.Count) {
				reached = true
				if r.Seq <= seq {
					found = index
				}
			}
		}
		return !reached, nil
	})
	return found, err
}

// entryAt returns about the first entry in a range whose leader's time is at least now.
func (v *view) entryAt(from, to uint64, now tidemark.Time) (uint64, error) {
	var err error
	n := sort.Search(int(to-from+1), func(i int) bool {
		if err != nil {
			return true
		}
		reached := true // there is no change from here on
		err = v.scanSeries(appendChangeKey(nil, from+uint64(i)), func(key, record []byte) (bool, error) {
			t, err := changesTime(key, record)
			reached = t >= now
			return false, err
		})
		return reached
	})
	return from + uint64(n), err
}
