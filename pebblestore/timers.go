package pebblestore

import (
	"cmp"
	"encoding/binary"
	"math"
	"time"

	"tidemark"
	"tidemark/internal/query"
)

// Each timeline lists its messages that will expire, by their time. The queue has each such timeline once, by its
// first one, so the backlog of one conversation holds up no other. A trim leaves its messages in the list, and their
// expiry then does nothing.

// importPause is how long nothing expires in a timeline after an import. The entry of an expiry would take the SeqID
// that the import's next message needs. It decides what a command does, so it must not change.
const importPause = 10 * time.Second

// timerRecord is zero for a timeline that has no timer and no message that will expire.
type timerRecord struct {
	timer time.Duration
	// due is the timeline's time in the queue, or 0.
	due tidemark.Time
	// imported is the time of the last import while due was set.
	imported tidemark.Time
}

// pauses also ends if the clock was set back.
func (r timerRecord) pauses(now tidemark.Time) bool {
	return r.imported != 0 && time.Duration(now-r.imported).Abs() < importPause
}

func (v *rows) timer(number uint64) (r timerRecord, err error) {
	v.key = appendNumberPrefix(v.key[:0], tableTimer, number)
	record, found, err := v.find(v.key)
	if err != nil || !found {
		return r, err
	}
	d := decoder{rest: record}
	if err := d.version(v.key); err != nil {
		return r, err
	}
	r = timerRecord{timer: time.Duration(d.uvarint()), due: d.time(), imported: d.time()}
	d.bad = d.bad || r == timerRecord{} || r.timer < 0 || r.due < 0
	return r, d.finish(v.key)
}

func timedKey(number uint64, m query.Timed) []byte {
	key := appendNumberPrefix(make([]byte, 0, 1+3*8), tableTimed, number)
	return binary.BigEndian.AppendUint64(appendTime(key, m.Due), uint64(m.SeqID))
}

func decodeTimed(key, value []byte) (query.Timed, error) {
	_, rest, ok := splitNumber(key)
	d := decoder{rest: rest, bad: !ok || len(value) > 0}
	m := query.Timed{Due: d.time(), SeqID: tidemark.SeqID(d.u64())}
	return m, d.finish(key)
}

// timed returns up to limit messages of a timeline's list that expire between two times, both included.
func (v *rows) timed(number uint64, from, to tidemark.Time, limit int) (list []query.Timed, err error) {
	start := timedKey(number, query.Timed{Due: from})
	err = v.scan(start[:1+8], start, func(key, value []byte) (bool, error) {
		m, err := decodeTimed(key, value)
		if err != nil || m.Due > to {
			return false, err
		}
		list = append(list, m)
		return len(list) < limit, nil
	})
	return list, err
}

// TimerBatch is the only writer of timers, and of the messages that will expire.
type TimerBatch struct{ batch *Batch }

// Timers returns the part of the batch that concerns timers.
func (b *Batch) Timers() TimerBatch { return TimerBatch{b} }

func (t TimerBatch) record(number uint64) (timerRecord, error) {
	b := t.batch
	b.view.key = appendNumberPrefix(b.view.key[:0], tableTimer, number)
	if b.err != nil || !b.engine.MayHave(b.view.key) {
		return timerRecord{}, b.err
	}
	return b.view.timer(number)
}

// Of returns the timer of a timeline, or 0.
func (t TimerBatch) Of(number uint64) (time.Duration, error) {
	r, err := t.record(number)
	return r.timer, err
}

// Set sets the timer of a timeline, or with 0 removes it. The caller sets tidemark.TimerAttribute to match.
func (t TimerBatch) Set(number uint64, timer time.Duration) error {
	return t.edit(number, func(r *timerRecord) { r.timer = timer })
}

// Imported pauses the expiry in a timeline that has just got entries by an import.
func (t TimerBatch) Imported(number uint64, now tidemark.Time) error {
	return t.edit(number, func(r *timerRecord) { r.imported = now })
}

// Take removes a message from its timeline's list. It returns false if it is not there, or if the expiry pauses.
func (t TimerBatch) Take(number uint64, m query.Timed, now tidemark.Time) (bool, error) {
	b, key := t.batch, timedKey(number, m)
	r, err := t.record(number)
	if err != nil || r.due == 0 || r.pauses(now) {
		return false, err
	}
	if _, found, err := b.view.find(key); !found {
		return false, err
	}
	b.engine.Delete(key)
	next, err := b.view.timed(number, r.due, math.MaxInt64, 1)
	if err != nil {
		return false, err
	}
	return true, t.edit(number, func(r *timerRecord) {
		r.due = 0
		if len(next) > 0 {
			r.due = next[0].Due
		}
	})
}

func (t TimerBatch) appended(number uint64, m *tidemark.Message) error {
	if !awaitsExpiry(m) {
		return nil
	}
	t.batch.engine.Set(timedKey(number, query.Timed{Due: m.ExpiresAt, SeqID: m.SeqID}), nil)
	return t.edit(number, func(r *timerRecord) { r.due = min(cmp.Or(r.due, m.ExpiresAt), m.ExpiresAt) })
}

// deleting leaves the list to the range deletion of its table.
func (t TimerBatch) deleting(number uint64) error {
	return t.edit(number, func(r *timerRecord) { *r = timerRecord{} })
}

func (t TimerBatch) edit(number uint64, change func(*timerRecord)) error {
	before, err := t.record(number)
	after := before
	change(&after)
	if after.due == 0 {
		after.imported = 0
	}
	if err != nil || after == before {
		return err
	}
	t.batch.moveInQueue(tableTimerQueue, number, before.due, after.due)
	key := appendNumberPrefix(nil, tableTimer, number)
	if after == (timerRecord{}) {
		t.batch.engine.Delete(key)
		return nil
	}
	record := binary.AppendUvarint([]byte{recordVersion}, uint64(after.timer))
	t.batch.engine.Set(key, appendTime(appendTime(record, after.due), after.imported))
	return nil
}

// DueTimers is Expiries for the timelines that have a message whose timer has run out.
func (s *Store) DueTimers(after query.Expiry, now tidemark.Time, limit int) ([]query.Expiry, error) {
	first, _, err := readUpkeep(s, &s.upkeep.timers, func(v *view) ([]query.Expiry, error) {
		return v.expiries(tableTimerQueue, query.Expiry{}, math.MaxInt64, 1)
	})
	if err != nil || len(first) == 0 || first[0].Due > now {
		return nil, err
	}
	return viewed(s, func(v *view) ([]query.Expiry, error) { return v.expiries(tableTimerQueue, after, now, limit) })
}

// maxDueMessages fills about one log entry.
const maxDueMessages = 1000

// DueMessages returns the first messages of a timeline whose timers have run out: as many as reach about so many
// inboxes, and at least one. It returns none while the expiry pauses.
func (s *Store) DueMessages(number uint64, now tidemark.Time, inboxes int) (query.DueMessages, error) {
	return viewed(s, func(v *view) (due query.DueMessages, err error) {
		r, err := v.timer(number)
		if err != nil || r.due == 0 || r.pauses(now) {
			return due, err
		}
		if due.Timeline, err = v.timelineID(number); err != nil {
			return due, err
		}
		if due.Messages, err = v.timed(number, r.due, now, 1); err != nil || len(due.Messages) == 0 {
			return due, err
		}
		if due.Reach, err = v.reachOfExpiry(number, due.Messages[0].SeqID); err != nil {
			return due, err
		}
		limit := min(max(inboxes/due.Reach, 1), maxDueMessages)
		due.Messages, err = v.timed(number, r.due, now, limit)
		due.More = len(due.Messages) == limit
		return due, err
	})
}

// reachOfExpiry returns about how many timelines get an entry when a message expires.
func (v *view) reachOfExpiry(number uint64, seq tidemark.SeqID) (int, error) {
	holders, err := v.countReferences(number, seq, seq+1, 0)
	if err != nil {
		return 0, err
	}
	_, recipients, err := v.recipientSet(number)
	if err != nil {
		return 0, err
	}
	c, err := v.conversation(number)
	if err != nil {
		return 0, err
	}
	reach, err := v.reach(number)
	return 1 + max(holders, int(recipients), int(min(c.Count, MaxMembers))) + int(reach.Formers), err
}

// StartsTimer reports whether an append would now store a message that expires by a timer. It is false if the timeline
// has the message id, or if the sender has to be a participant and is none.
func (s *Store) StartsTimer(d *tidemark.Draft, asParticipant bool) (bool, error) {
	own := d.Timer.Seconds != 0 || d.Timer.At != 0
	if tags, _ := d.Tags(); tags.IsReaction() || d.Timer.Given && !own {
		return false, nil
	}
	return viewed(s, func(v *view) (bool, error) {
		h, summary, found, err := v.summarizedHead(d.Timeline)
		if err != nil || !found {
			return own && !asParticipant, err
		}
		if r, err := v.timer(h.Number); err != nil || !own && r.timer == 0 {
			return false, err
		}
		if asParticipant {
			if p, err := v.participant(&h, tidemark.Principal(tidemark.UserOf(d.Sender))); err != nil || p.Role == 0 {
				return false, err
			}
		}
		known, err := v.dedupe(h.Number, summary.spellingsOf(d.ID))
		return known.SeqID == 0, err
	})
}
