package model

import (
	"fmt"
	"slices"
	"time"

	"tidemark"
	"tidemark/client"
)

// No message expires within a step, so each step knows where its room ends. A message with a short timer lives
// through the steps of a few seconds. The world then waits for its end, before one more step could reach that.
const (
	shortTimer  = longestStep + 8*time.Second
	longTimer   = time.Hour
	longestStep = 20 * time.Second
	// briefTimer ends within the grace of a backup, and within its step.
	briefTimer = 4 * time.Second
)

var timers = []time.Duration{0, shortTimer, shortTimer - time.Second, longTimer, 2 * longTimer}

func fixedTimer(d time.Duration) tidemark.Timer {
	return tidemark.Timer{Given: true, Seconds: uint32(d / time.Second)}
}

func (s *site) setTimer(w *world, r *room, timer time.Duration) {
	w.log(s, "%s gets the timer %v", r.id, timer)
	must(s.admin.SetTimer(w.ctx, r.id, timer))
	r.timer = timer
}

// switchTimer sets, changes or ends a timer.
func switchTimer(w *world) bool {
	s := w.someSite()
	r := w.someRoom(s)
	if len(r.members) == 0 {
		return false
	}
	s.setTimer(w, r, pick(w, timers))
	for range 2 {
		s.appendAsBackend(w, r, true)
	}
	return true
}

// learnExpiries asks for the server times of the new messages with timers, which only the cluster knows.
func (s *site) learnExpiries(w *world) {
	for _, r := range s.rooms {
		isNew := func(e entry) bool { return e.timer.Seconds > 0 && e.expires.IsZero() }
		i := slices.IndexFunc(r.entries[r.first-1:], isNew)
		if i < 0 {
			continue
		}
		for m, err := range s.admin.Messages(w.ctx, r.id, client.From(r.first+seqID(i))) {
			if check(err); m.SeqID <= r.last() && isNew(*r.at(m.SeqID)) {
				e := r.at(m.SeqID)
				e.expires = m.ServerTime.Add(time.Duration(e.timer.Seconds) * time.Second)
				w.expiries[e.id] = e.expires
			}
		}
	}
}

// passExpiries waits for all short timers, if one of them runs out within some time. It ends those of the rooms, since
// waiting costs CPU time.
func (w *world) passExpiries(within time.Duration) {
	first, last := longTimer, time.Duration(0)
	for _, at := range w.expiries {
		if left := time.Until(at); left > 0 && left <= shortTimer {
			first = min(first, left)
			last = max(last, left)
		}
	}
	if first > within {
		return
	}
	for _, s := range w.judged() {
		for _, id := range roomIDs {
			if r := s.rooms[id]; r.timer > 0 && r.timer <= shortTimer {
				s.setTimer(w, r, pick(w, []time.Duration{0, longTimer}))
			}
		}
	}
	w.log(w.live, "the short timers run out")
	time.Sleep(last)
	for _, s := range w.judged() {
		s.takeExpiries(w)
	}
	w.afterStep()
	w.live.retryAppend(w)
	for _, p := range w.phones {
		// A phone needs no network for that.
		await(func() error { return p.lacks(w.live.texts((*entry).isDue), "has expired") })
	}
}

func (e *entry) isDue() bool { return !e.expires.IsZero() && !e.expires.After(time.Now()) }

// takeExpiries waits until the cluster has redacted what is due, in any order, and nothing else.
func (s *site) takeExpiries(w *world) {
	for _, r := range s.rooms {
		isLate := func(e entry) bool { return e.isDue() && !e.expired }
		await(func() error {
			if i := slices.IndexFunc(r.entries[r.first-1:], isLate); i >= 0 {
				s.readExpiries(w, r, r.first+seqID(i))
			}
			if i := slices.IndexFunc(r.entries[r.first-1:], isLate); i >= 0 {
				return fmt.Errorf("message %d of %s in %s has not expired", r.first+seqID(i), r.id, s.name)
			}
			return nil
		})
	}
}

func (s *site) readExpiries(w *world, r *room, from seqID) {
	for m, err := range s.admin.Messages(w.ctx, r.id, client.From(from)) {
		switch {
		case err != nil: // a read is refused while the leader is late
		case m.SeqID <= r.last():
			if e := r.at(m.SeqID); e.recalled && e.isDue() { // that takes no further entry
				e.expired = m.Revision.Expired
			}
		case m.Revises == nil || !m.Revises.Expired || m.Sender != "":
			failf("nobody has asked for the entry %+v", m)
		default:
			seq := m.Revises.SeqID
			if e := r.at(seq); !e.isDue() || e.recalled || m.ServerTime.Before(e.expires) {
				failf("%+v of %s expires at %v", e, r.id, m.ServerTime)
			}
			s.revise(r, seq, "")
			r.at(seq).expired = true
			r.at(r.last()).expired = true
		}
	}
}

// expireAcrossRestore restores a backup from before two expiries. It has the first message, which must expire again,
// and lacks the second, which its phone must not send again.
func expireAcrossRestore(w *world) bool {
	s, p := w.live, pick(w, w.phones)
	r := w.someRoom(s)
	if !p.online || s.refusalOfEntry(r, p.user, &entry{}) != nil {
		return false
	}
	w.passExpiries(shortTimer)
	s.setTimer(w, r, briefTimer)
	p.awaitEnd(w, r)
	s.appendAsBackend(w, r, true)
	s.awaitRetention(w)
	s.learnExpiries(w)
	takeBackup(w)
	p.send(w, r, newBurst(w)[0])
	s.awaitRetention(w)
	s.learnExpiries(w)
	w.passExpiries(shortTimer)
	restoreFrom(w, w.backups)
	return true
}

// awaitTimer waits until the user of a connected phone sees the timer of a room.
func (p *phone) awaitTimer(r *room) {
	await(func() error {
		if seen := p.seenTimer(r.id); r.has(p.user) && seen.Given && seen != fixedTimer(r.timer) {
			return fmt.Errorf("%s shows the timer %+v in %s; want %v", p, seen, r.id, r.timer)
		}
		return nil
	})
}

// promise gives a message that a phone sends by itself the terms that its user has seen.
func (p *phone) promise(w *world, e *entry) {
	timer, isNew := p.timers[e.id]
	if delete(p.timers, e.id); isNew {
		e.timer = timer
		return
	}
	e.timer = fixedTimer(0)
	if e.expires = w.expiries[e.id]; e.isDue() {
		failf("%s sends %s again, which has expired", p, e.text)
	}
}
