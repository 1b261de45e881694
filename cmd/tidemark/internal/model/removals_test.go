package model

import (
	"errors"
	"slices"
	"time"

	"tidemark"
	"tidemark/testbed/wait"
)

// These are the steps by which an operator removes data.

const archiveAfter = time.Second

func trimInbox(w *world) bool {
	s := w.someSite()
	u, n, seq := someDelivery(w, s)
	if n == 0 {
		return false
	}
	w.log(s, "the inbox of %s is trimmed to %d", u, seq+1)
	must(s.admin.Trim(w.ctx, tidemark.InboxOf(u), seq+1))
	s.inboxes[u] = s.inboxes[u][n:]
	return true
}

func trimRoom(w *world) bool {
	s := w.someSite()
	r := w.someRoom(s)
	if r.first > r.last() {
		return false
	}
	r.first += 1 + seqID(w.IntN(int(r.last()+1-r.first)))
	w.log(s, "%s is trimmed to %d", r.id, r.first)
	must(s.admin.Trim(w.ctx, r.id, r.first))
	return true
}

// deleteRoom takes the larger of two rooms, because a large deletion leaves work for later.
func deleteRoom(w *world) bool {
	s := w.someSite()
	r := w.someRoom(s)
	if other := w.someRoom(s); len(other.messages(other.first)) > len(r.messages(r.first)) {
		r = other
	}
	if !r.exists {
		return false
	}
	w.log(s, "%s is deleted at %d", r.id, r.last())
	must(s.admin.DeleteTimeline(w.ctx, r.id))
	s.delete(r, s.wasTold(w))
	return true
}

// wasTold asks whether an inbox has more than the reference knows.
func (s *site) wasTold(w *world) func(user) bool {
	return func(u user) bool {
		lines, _ := s.readInbox(w, u)
		return len(lines) > len(s.inboxes[u])
	}
}

func setPolicy(w *world) bool {
	p := tidemark.Policy{Prefix: string(pick(w, roomIDs)), Exact: true}
	switch w.IntN(4) {
	case 0:
		p.MaxMessages = 10 + w.Uint64N(20)
	case 1:
		p.MaxAge = 24 * time.Hour
		p.KeepAtLeast = w.Uint64N(4)
	}
	if !w.chance(4) {
		p.ArchiveAfter = archiveAfter
		p.KeepHot = 1 + w.Uint64N(4)
	}
	if w.chance(3) {
		p.CompactRevisionsAfter = round
	}
	applyPolicy(w, w.someSite(), p)
	return true
}

func applyPolicy(w *world, s *site, p tidemark.Policy) {
	w.log(s, "the policy of %s is: max age %v, max messages %d, keep %d, archive after %v, compact after %v",
		p.Prefix, p.MaxAge, p.MaxMessages, p.KeepAtLeast, p.ArchiveAfter, p.CompactRevisionsAfter)
	check(s.admin.SetPolicy(w.ctx, p))
	if s.policies[p.Prefix] = p; p.Empty() {
		delete(s.policies, p.Prefix)
	}
}

// eraseByJob has the cluster erase a user, and sometimes crashes the leader that has just taken the job.
func eraseByJob(w *world, s *site, u user) {
	started := must(s.admin.StartUserErasure(w.ctx, u)).Started
	if w.chance(3) {
		leader := s.cluster.Leader()
		w.log(s, "%s crashes", leader.ID)
		leader.Crash()
		leader.Start()
		s.cluster.WaitReady()
	}
	wait.Until(w.t, time.Minute, "the erasure ends", func() bool {
		job, _, err := s.admin.UserErasure(w.ctx, u)
		if check(err); !job.Started.Equal(started) || errors.Is(job.Err, tidemark.ErrArchiveDamaged) {
			failf("the erasure of %s is %+v", u, job)
		}
		return !job.Ended.IsZero()
	})
	if _, err := s.clients[u].Access().WhoAmI(w.ctx); !errors.Is(err, tidemark.ErrUnauthenticated) {
		failf("the key of %s gets %v after the erasure", u, err)
	}
	// The user signs up again. Its new key has the old secret, which the backups know too.
	must(s.admin.Access().RevokeKey(w.ctx, string(u)))
	must(s.admin.Access().AddKey(w.ctx, string(u), u, tidemark.HashAPIKey(w.keys[u]), 0))
}

// eraseUser erases an account. Its user may sign up again, with an empty phone.
func eraseUser(w *world) bool {
	s, u := w.live, pick(w, users)
	w.log(s, "%s is erased", u)
	for i, p := range w.phones {
		if p.user == u {
			check(p.Logout())
			defer func() { w.phones[i] = newPhone(w, u) }()
		}
	}
	if t := w.tablets[u]; t != nil {
		check(t.Logout())
		defer func() { w.tablets[u] = newTablet(w, u) }()
	}
	changes := s.changesDuring(w, func() { eraseByJob(w, s, u) })
	for _, id := range roomIDs {
		r := s.rooms[id]
		delete(r.mutes, u)
		if s.remove(r, u); r.left[u] > 0 {
			r.left[u] = 0
		}
		delete(r.kept, u)
	}
	for _, other := range users {
		s.setBlock(block{u, other}, false)
	}
	for _, c := range changes {
		if c.Kind == tidemark.ChangeParticipant {
			continue
		}
		r := s.rooms[c.Timeline]
		if m := c.Message; m == nil || m.Revises == nil || !m.Revises.Redacted || !r.at(m.Revises.SeqID).isBy(u) {
			failf("the erasure of %s has made the change %+v", u, c)
		}
		s.revise(r, c.Message.Revises.SeqID, "")
	}
	if _, known := s.inboxes[u]; known { // without an inbox, nothing tells of the erasure
		s.erased[u] = true
	}
	delete(s.inboxes, u)
	for _, r := range s.rooms {
		kept := func(seq seqID) bool { return r.at(seq).isBy(u) && !r.at(seq).recalled }
		if messages := r.messages(r.first); slices.ContainsFunc(messages, kept) {
			failf("%s still has a message of %s", r.id, u)
		}
	}
	return true
}
