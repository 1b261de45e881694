package pebblestore

import (
	"tidemark"
)

// indexed is what the two indexes of senders have of a timeline.
type indexed struct {
	// entries counts those that are retained.
	entries uint64
	// recent has the last written span of each sender in the summary. Of an entry with a key it has the ordinal.
	recent [len(summary{}.senders)]span
	// strangers says that there are other senders too.
	strangers bool
}

func (c *checker) noteSender(name userKey, last span) {
	for i := range c.summary.senders {
		if c.summary.senders[i].user == name {
			c.indexed.recent[i] = last
			return
		}
	}
	c.indexed.strangers = true
}

func (c *checker) checkSender(h *tidemark.Head, seq tidemark.SeqID, user string) error {
	c.sent++
	if c.summary.isSpanned(user, seq) {
		name := keyOfUser(user)
		if c.summary.sender(name).has(seq) {
			return nil
		}
		s, err := c.look.spanFrom(h.Number, name, seq)
		if err == nil && !s.has(seq) {
			err = damaged(appendSpanKey(nil, h.Number, name, seq), "entry is missing")
		}
		return err
	}
	return c.mustHave(appendSenderKey(nil, h.Number, user, seq))
}

// countSenders counts the entries of a timeline that have keys of their own, and follows the ordinals of each user.
func (c *checker) countSenders(h *tidemark.Head) error {
	w := c.walkers[tableSender]
	before, user := uint64(0), ""
	c.indexed = indexed{}
	for ; w.at(h.Number); w.next() {
		key := w.iter.Key()
		_, name, seq, ok := splitSenderKey(key)
		if !ok {
			return damaged(key, "key is malformed")
		}
		value, err := w.value()
		if err != nil {
			return err
		}
		ordinal, run, err := decodeSent(key, value)
		if err != nil {
			return err
		}
		same := before > 0 && name == user
		if same && ordinal != before+run || !same && h.First == 1 && ordinal != run || run > 1 && name != revisions {
			return damaged(key, "ordinal is %d, of %d, after %d", ordinal, run, before)
		}
		if seq >= h.First {
			c.indexed.entries += min(run, uint64(seq-h.First)+1)
		} else if same {
			return damaged(key, "it is of a message that is gone, and not the first of its user")
		}
		user, before = name, ordinal
		if name != revisions {
			c.noteSender(keyOfUser(name), span{ordinal: ordinal})
		}
	}
	return w.ended()
}

// countSpans follows countSenders. Each message is in one of the indexes, so these have no others if they have as many.
func (c *checker) countSpans(h *tidemark.Head) error {
	w := c.walkers[tableSpan]
	var before recentSender
	for ; w.at(h.Number); w.next() {
		s, err := w.spanHere(true)
		if err != nil {
			return err
		}
		_, name, _, _ := splitSpanKey(w.iter.Key())
		if name != before.user {
			before = recentSender{user: name}
			if h.First > 1 || !c.summary.isLean(1) { // it may continue what is trimmed, or the other index
				before.ordinal = s.before()
			}
		}
		if err := c.countSpan(h, w.iter.Key(), s, before.span); err != nil {
			return err
		}
		before.span = s
		c.noteSender(name, s)
	}
	if err := w.ended(); err != nil {
		return err
	}
	if err := c.checkSummary(h); err != nil || c.indexed.entries == c.sent {
		return err
	}
	return damaged(appendNumberPrefix(nil, tableSender, h.Number),
		"there are %d entries of senders for %d messages", c.indexed.entries, c.sent)
}

// countSpan checks that a span, which may be empty, continues another one.
func (c *checker) countSpan(h *tidemark.Head, key []byte, s, before span) error {
	if s.before() != before.ordinal {
		return damaged(key, "it has the ordinal %d for a sender whose last one is %d", s.before(), before.ordinal)
	}
	if s.last != 0 && (s.first() <= before.last || !c.summary.isLean(s.first()) || s.last > h.Last) {
		return damaged(key, "its span from %d to %d has no place after %d", s.first(), s.last, before.last)
	}
	c.indexed.entries += s.countFrom(h.First)
	return nil
}

// checkSummary compares the senders and the count in a summary with the indexes.
func (c *checker) checkSummary(h *tidemark.Head) error {
	s, key := &c.summary, appendHeadKey(nil, h.Timeline)
	for i := range s.senders {
		if err := c.countSpan(h, key, s.senders[i].span, c.indexed.recent[i]); err != nil {
			return err
		}
	}
	if s.allSenders && c.indexed.strangers {
		return damaged(key, "it says that it names all senders, and there are more")
	}
	if s.leanFrom == 0 {
		return nil
	}
	count, err := c.look.countNonMessages(h.Number, h.First)
	if err == nil && count != s.nonMessages {
		err = damaged(key, "it counts %d entries that are no messages; there are %d", s.nonMessages, count)
	}
	return err
}
