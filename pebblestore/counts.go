package pebblestore

import (
	"encoding/binary"
	"sort"

	"tidemark"
	"tidemark/internal/planted"
)

// counter counts the entries of one timeline, whichever forms they have.
type counter struct {
	view   *view
	number uint64
	// first is that of the head, whatever a viewer sees.
	first   tidemark.SeqID
	summary summary
}

// counter returns that of a head. It costs no lookup if the view has read no other head since.
func (v *view) counter(h *tidemark.Head) (counter, error) {
	if v.pending != nil {
		if row := v.pending.peek(string(h.Timeline)); row != nil {
			return counter{v, row.number, row.first, row.summary}, nil
		}
	}
	if v.recent.number != h.Number {
		if _, _, err := v.anyHead(h.Timeline); err != nil {
			return counter{}, err
		}
	}
	if v.recent.number != h.Number {
		return counter{}, damaged(appendHeadKey(nil, h.Timeline), "it does not have the number %d", h.Number)
	}
	c := v.recent
	c.view = v
	return c, nil
}

// onlyMessages reports whether the timeline is known to have no revision entry and no reference that is gone.
func (c *counter) onlyMessages() bool { return c.summary.leanFrom != 0 && c.summary.nonMessages == 0 }

// sentFrom counts the messages of a user from a SeqID on.
func (c *counter) sentFrom(user string, seq tidemark.SeqID) (keyed uint64, err error) {
	s, name := &c.summary, keyOfUser(user)
	if last, known := s.lastSent(name); known && last == 0 {
		return 0, nil
	}
	if !s.isLean(seq) {
		keyed, err = c.view.keyedFrom(c.number, user, seq)
	}
	if err != nil || s.leanFrom == 0 {
		return keyed, err
	}
	spanned, err := c.view.spannedFrom(c.number, name, s.sender(name), seq)
	return keyed + spanned, err
}

// listSent returns up to limit messages of a user from a SeqID on.
func (c *counter) listSent(user string, from tidemark.SeqID, limit int) (seqs []tidemark.SeqID, err error) {
	s, name := &c.summary, keyOfUser(user)
	if !s.isLean(from) {
		err = c.view.scanSeries(appendSenderKey(nil, c.number, user, from), func(key, _ []byte) (bool, error) {
			seqs = append(seqs, tidemark.SeqID(binary.BigEndian.Uint64(key[len(key)-8:])))
			return len(seqs) < limit, nil
		})
	}
	if err == nil && s.leanFrom != 0 {
		err = c.view.scanSeries(appendSpanKey(nil, c.number, name, from), func(key, value []byte) (bool, error) {
			written, err := decodeSpan(key, value)
			seqs = written.appendSeqs(seqs, from)
			return len(seqs) < limit, err
		})
	}
	seqs = s.sender(name).appendSeqs(seqs, from)
	return seqs[:min(len(seqs), limit)], err
}

// firstVisible returns the first entry that counts for the reader of a cursor. h is the head as that reader sees it.
func firstVisible(h *tidemark.Head, c *tidemark.Cursor) tidemark.SeqID { return max(h.First, c.Floor) }

// unread counts what the reader of the cursor has not read; see query.CursorPage.
func (v *view) unread(h *tidemark.Head, c *tidemark.Cursor) (uint64, error) {
	from := max(c.Read+1, firstVisible(h, c))
	if from > h.Last {
		return 0, nil
	}
	user := c.Reader.User()
	if planted.Is(planted.UnreadByDevice) {
		user = string(c.Reader)
	}
	entries, err := v.counter(h)
	if err != nil {
		return 0, err
	}
	not, err := entries.unreadToNobody(user, from)
	if err != nil {
		return 0, err
	}
	for _, sender := range [...]string{user, silentUser} {
		if sender == "" {
			continue
		}
		own, err := entries.sentFrom(sender, from)
		if err != nil {
			return 0, err
		}
		not += own
	}
	twice, err := entries.loneFrom(h.Timeline, user, from) // as gone or redacted, and as the user's own
	if err != nil {
		return 0, err
	}
	all := uint64(h.Last-from) + 1
	if not -= twice; not > all {
		return 0, damaged(appendSenderPrefix(nil, h.Number, c.Reader.User()), "%d entries for %d messages", not, all)
	}
	return all - not, nil
}

// unreadToNobody counts, from a SeqID on, the entries that are unread to nobody: revision entries and,
// unless the user sent them or they are silent, redacted messages and references whose message is gone.
// A redaction has a revision entry, or a reference to it, behind the message in the same timeline. Without
// one there is no redaction.
func (c *counter) unreadToNobody(user string, from tidemark.SeqID) (uint64, error) {
	if c.onlyMessages() {
		return 0, nil
	}
	v, number := c.view, c.number
	count, err := v.keyedFrom(number, revisions, from)
	if err != nil {
		return 0, err
	}
	if count > 0 && !planted.Is(planted.UnreadRedacted) {
		redacted, err := c.redactedOfOthers(user, from)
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
func (v *view) others(h *tidemark.Head, from tidemark.SeqID) (uint64, error) {
	c, err := v.counter(h)
	if err != nil || c.onlyMessages() || c.summary.leanFrom != 0 && from == c.first {
		return c.summary.nonMessages, err
	}
	return v.countNonMessages(h.Number, from)
}

// countNonMessages is others without the count in the head.
func (v *view) countNonMessages(number uint64, from tidemark.SeqID) (uint64, error) {
	count, err := v.keyedFrom(number, revisions, from)
	if err != nil {
		return 0, err
	}
	gone, err := v.markedFrom(tableGone, number, everyone, from)
	return count + gone, err
}

// countOthers completes a head for callers of the Store.
func (v *view) countOthers(h *tidemark.Head) (err error) {
	if h.Entries() > 0 {
		h.NonMessages, err = v.others(h, h.First)
	}
	return err
}

// newest returns the first of the newest count messages, or the oldest message if there are no more.
// Entries before that one went with the messages that they belonged to. Without a message the result is
// Last+1.
func (v *view) newest(h *tidemark.Head, count uint64) (tidemark.SeqID, error) {
	all, err := v.others(h, h.First)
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
		others, err = v.others(h, seq)
		return uint64(h.Last-seq)+1-others < count
	})
	return h.First + tidemark.SeqID(fewer-1), err
}

// aloudFrom counts the messages that are not silent, from a SeqID on.
func (v *view) aloudFrom(h *tidemark.Head, from tidemark.SeqID) (uint64, error) {
	if from > h.Last {
		return 0, nil
	}
	c, err := v.counter(h)
	if err != nil {
		return 0, err
	}
	silent, err := c.sentFrom(silentUser, from)
	if err != nil || c.onlyMessages() {
		return uint64(h.Last-from) + 1 - silent, err
	}
	entries, err := v.keyedFrom(h.Number, revisions, from)
	if err != nil {
		return 0, err
	}
	gone, err := v.markedOfOthers(tableGone, h.Number, from, silentUser)
	return uint64(h.Last-from) + 1 - entries - silent - gone, err
}
