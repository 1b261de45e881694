package pebblestore

import (
	"encoding/binary"
	"errors"
	"math"
	"time"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
)

// A lifetime has a record beside its attribute, so an attribute of that name from before TagLevel deletes nothing.
// Each timeline with a lifetime and an entry is in a queue, by the expiry of its oldest entry. The queue is a part of
// the replicated state, so a new leader searches nothing. Only an append to an empty timeline has to change it.

// lifetimeRecord is zero for a timeline without a lifetime.
type lifetimeRecord struct {
	lifetime time.Duration
	// due is the timeline's time in the queue, or 0 while it is empty. It is early if the oldest entry was compacted
	// since, which gives that entry a later time.
	due tidemark.Time
}

// expiryKey is for the queue of lifetimes, and for that of timers.
func expiryKey(table byte, e query.Expiry) []byte {
	return binary.BigEndian.AppendUint64(appendTime(append(make([]byte, 0, 1+8+8), table), e.Due), e.Number)
}

// moveInQueue gives a timeline another time in one of those queues. It is not there with the time 0.
func (b *Batch) moveInQueue(table byte, number uint64, from, to tidemark.Time) {
	if from == to {
		return
	}
	b.changesUpkeep = true
	if from != 0 {
		b.engine.Delete(expiryKey(table, query.Expiry{Due: from, Number: number}))
	}
	if to != 0 {
		b.enqueue(1, expiryKey(table, query.Expiry{Due: to, Number: number}), nil)
	}
}

func decodeExpiry(key, value []byte) (query.Expiry, error) {
	if len(key) != 1+8+8 || len(value) > 0 {
		return query.Expiry{}, damaged(key, "entry is malformed")
	}
	due := tidemark.Time(binary.BigEndian.Uint64(key[1:]))
	return query.Expiry{Due: due, Number: binary.BigEndian.Uint64(key[1+8:])}, nil
}

func (v *rows) lifetime(number uint64) (r lifetimeRecord, err error) {
	v.key = appendNumberPrefix(v.key[:0], tableLifetime, number)
	record, found, err := v.find(v.key)
	if err != nil || !found {
		return r, err
	}
	d := decoder{rest: record}
	if err := d.version(v.key); err != nil {
		return r, err
	}
	r = lifetimeRecord{lifetime: time.Duration(d.uvarint()), due: d.time()}
	d.bad = d.bad || r.lifetime < time.Second || r.due < 0
	return r, d.finish(v.key)
}

// firstExpiry returns when the oldest entry expires, or 0 if none will. It needs no content of a run.
func (v *rows) firstExpiry(h *tidemark.Head, lifetime time.Duration) (_ tidemark.Time, err error) {
	if lifetime == 0 || h.Entries() == 0 {
		return 0, nil
	}
	oldest := h.LastTime // an append then reads no entry
	if h.Entries() > 1 {
		oldest, err = v.timeOf(h.Number, h.First, func(run *query.Run) (tidemark.Time, bool) {
			return run.FirstTime, true
		})
	}
	return max(later(oldest, lifetime), 1), err // imports have times before 1970, which would sort last
}

// Lifetime returns that of a timeline, or 0.
func (b *Batch) Lifetime(number uint64) (time.Duration, error) {
	if b.err != nil {
		return 0, b.err
	}
	r, err := b.view.lifetime(number)
	return r.lifetime, err
}

// SetLifetime has the entries of a timeline expire, or with 0 no longer. It needs TagLevel. The caller sets
// tidemark.LifetimeAttribute to match.
func (b *Batch) SetLifetime(h *tidemark.Head, lifetime time.Duration) error {
	if b.err != nil {
		return b.err
	}
	before, err := b.view.lifetime(h.Number)
	if err != nil {
		return err
	}
	b.touched = append(b.touched, h.Number) // without a lifetime it may be archived again
	return b.putLifetime(h, before, lifetime)
}

// requeue is called when a timeline has another oldest entry, or was deleted.
func (b *Batch) requeue(h *tidemark.Head) error {
	if b.Level() < TagLevel || !h.Timeline.HasDialogs() {
		return nil
	}
	b.view.key = appendNumberPrefix(b.view.key[:0], tableLifetime, h.Number)
	if !b.engine.MayHave(b.view.key) {
		return nil
	}
	before, err := b.view.lifetime(h.Number)
	if err != nil {
		return err
	}
	if h.Deleted {
		return b.putLifetime(h, before, 0)
	}
	return b.putLifetime(h, before, before.lifetime)
}

func (b *Batch) putLifetime(h *tidemark.Head, before lifetimeRecord, lifetime time.Duration) error {
	due, err := b.view.firstExpiry(h, lifetime)
	if err != nil || before == (lifetimeRecord{lifetime, due}) {
		return err
	}
	b.moveInQueue(tableExpiry, h.Number, before.due, due)
	key := appendNumberPrefix(nil, tableLifetime, h.Number)
	if lifetime == 0 {
		b.engine.Delete(key)
	} else {
		b.engine.Set(key, appendTime(binary.AppendUvarint([]byte{recordVersion}, uint64(lifetime)), due))
	}
	return nil
}

// Expiries returns up to limit items of the queue that follow after, and that are due at the time now. With the zero
// value for after, the first one really has an expired entry: its age says how late the expiry is.
func (s *Store) Expiries(after query.Expiry, now tidemark.Time, limit int) ([]query.Expiry, error) {
	if after == (query.Expiry{}) {
		first, _, err := readUpkeep(s, &s.upkeep.expiry, func(v *view) ([]query.Expiry, error) {
			return v.expiries(tableExpiry, query.Expiry{}, math.MaxInt64, 1)
		})
		if err != nil || len(first) == 0 || first[0].Due > now {
			return nil, err
		}
	}
	return viewed(s, func(v *view) ([]query.Expiry, error) {
		due, err := v.expiries(tableExpiry, after, now, limit)
		for after == (query.Expiry{}) && err == nil {
			early := 0
			for early < len(due) && v.isEarly(due[early], now) {
				early++
			}
			if early == 0 {
				break
			}
			due, err = v.expiries(tableExpiry, due[early-1], now, limit)
		}
		return due, err
	})
}

// isEarly reports whether an item is due although nothing has expired; see lifetimeRecord.due. Expired reports errors.
func (v *view) isEarly(e query.Expiry, now tidemark.Time) bool {
	r, h, err := v.lifetimeAndHead(e.Number)
	if err != nil {
		return false
	}
	due, err := v.firstExpiry(&h, r.lifetime)
	return err == nil && due > now
}

func (v *rows) expiries(table byte, after query.Expiry, now tidemark.Time, limit int) (due []query.Expiry, err error) {
	visit := func(key, value []byte) (bool, error) {
		e, err := decodeExpiry(key, value)
		if err != nil || e.Due > now {
			return false, err
		}
		due = append(due, e)
		return len(due) < limit, nil
	}
	if after == (query.Expiry{}) {
		err = v.scanQueue([]byte{table}, visit)
	} else {
		after.Number++
		err = v.scan([]byte{table}, expiryKey(table, after), visit)
	}
	return due, err
}

// Expired returns what has expired of the timeline with a number, or the zero value. Of a run that has expired in
// part it knows only the first entry, so there may be more after a trim.
func (s *Store) Expired(number uint64, now tidemark.Time) (query.Expired, error) {
	return viewed(s, func(v *view) (e query.Expired, err error) {
		r, h, err := v.lifetimeAndHead(number)
		if err != nil {
			return e, err
		}
		if due, err := v.firstExpiry(&h, r.lifetime); err != nil || due == 0 || due > now {
			return e, err
		}
		young, err := v.firstSince(&h, now-tidemark.Time(r.lifetime)+1)
		if err != nil {
			return e, err
		}
		e = query.Expired{Timeline: h.Timeline, From: h.First, Kept: max(young, h.First+1)}
		e.Step = min(e.Kept, h.First+raftlog.MaxTrimMessages)
		_, err = v.runsToTrim(number, e.Step)
		if needed, ok := errors.AsType[*query.ArchivedError](err); ok {
			e.Step = needed.Run.First
			return e, nil
		}
		return e, err
	})
}

func (v *view) lifetimeAndHead(number uint64) (r lifetimeRecord, h tidemark.Head, err error) {
	id, err := v.timelineID(number)
	if err == nil {
		h, _, err = v.anyHead(id)
	}
	if err == nil {
		r, err = v.lifetime(number)
	}
	return r, h, err
}
