package pebblestore

import (
	"cmp"

	"tidemark"
	"tidemark/internal/query"
)

// checkTimed checks a timeline's timer, its list of messages that will expire, and its item in the queue.
func (c *checker) checkTimed(h *tidemark.Head) error {
	var first tidemark.Time
	w := c.walkers[tableTimed]
	for ; w.at(h.Number); w.next() {
		value, err := w.value()
		if err != nil {
			return err
		}
		listed, err := decodeTimed(w.iter.Key(), value)
		if err == nil && listed.SeqID >= h.First {
			err = unlessArchived(c.checkListed(h, listed))
		}
		if err != nil {
			return err
		}
		first = cmp.Or(first, listed.Due)
	}
	return cmp.Or(w.ended(), c.checkTimer(h, first))
}

func (c *checker) checkListed(h *tidemark.Head, listed query.Timed) error {
	m, err := c.look.message(h.Timeline, h.Number, listed.SeqID)
	if err == nil && (m.Revises != nil || m.ExpiresAt != listed.Due) {
		err = damaged(timedKey(h.Number, listed), "the message does not expire then")
	}
	return err
}

// checkWillExpire is the reverse of checkListed, for a message that is no reference.
func (c *checker) checkWillExpire(number uint64, m *tidemark.Message) error {
	if !awaitsExpiry(m) {
		return nil
	}
	return c.mustFind(timedKey(number, query.Timed{Due: m.ExpiresAt, SeqID: m.SeqID}))
}

func (c *checker) checkTimer(h *tidemark.Head, first tidemark.Time) error {
	r, err := c.look.timer(h.Number)
	if err != nil || r == (timerRecord{}) && first == 0 {
		return err
	}
	attributes, err := c.look.attributes(h.Number)
	switch key := appendNumberPrefix(nil, tableTimer, h.Number); {
	case err != nil:
		return err
	case r.timer != 0 && r.timer != tidemark.TimerOf(attributes.Map()):
		return damaged(key, "is %v, which the timeline's attribute does not say", r.timer)
	case r.due != first:
		return damaged(key, "is due at %d, and its first message at %d", r.due, first)
	case r.due == 0:
		return nil
	}
	return c.mustFind(expiryKey(tableTimerQueue, query.Expiry{Due: r.due, Number: h.Number}))
}

func (c *checker) mustFind(key []byte) error {
	_, err := c.required(key)
	return err
}

// checkTimers checks that each timer has a timeline, and that each item of the queue is that of a timer.
func (c *checker) checkTimers() error {
	timers, queue := []byte{tableTimer}, []byte{tableTimerQueue}
	err := c.numbers.scan(timers, timers, func(key, _ []byte) (bool, error) {
		if number, rest, ok := splitNumber(key); !ok || len(rest) != 0 || number == 0 || number >= c.next {
			return false, damaged(key, "there is no such timeline")
		}
		return true, nil
	})
	if err != nil {
		return err
	}
	return c.numbers.scan(queue, queue, func(key, value []byte) (bool, error) {
		item, err := decodeExpiry(key, value)
		if err != nil {
			return false, err
		}
		r, err := c.look.timer(item.Number)
		if err == nil && (r.due == 0 || r.due != item.Due) {
			err = damaged(key, "its timeline is due at %d", r.due)
		}
		return true, err
	})
}
