package model

import (
	"fmt"
	"time"

	"tidemark"
)

// Between steps a room has no lifetime, or one that ends only imported messages. Each step then knows where the room
// begins. A short lifetime begins and ends within one step.
const longLifetime = 24 * time.Hour

func (s *site) setLifetime(w *world, r *room, lifetime time.Duration) {
	w.log(s, "%s gets the lifetime %v", r.id, lifetime)
	must(s.admin.SetLifetime(w.ctx, r.id, lifetime))
	for _, u := range users {
		if lifetime != r.lifetime && !r.has(u) && r.isFormer(u, s.wasTold(w)) {
			s.notify(u, delivery{room: r.id, event: tidemark.EventRetention})
		}
	}
	r.lifetime = lifetime
}

func switchLifetime(w *world) bool {
	s := w.someSite()
	r := w.someRoom(s)
	if !r.exists {
		return false
	}
	s.setLifetime(w, r, longLifetime-r.lifetime)
	return true
}

// expireOlder lets all entries of a room expire, but for those after a pause. They may refer to the expired ones.
func expireOlder(w *world) bool {
	const gap = 3 * time.Second // the leader looks once a second
	s := w.someSite()
	r := w.someRoom(s)
	if len(r.members) == 0 || r.first > r.last() {
		return false
	}
	older := r.last()
	time.Sleep(gap)
	for range 3 {
		s.appendAsBackend(w, r, true)
	}
	s.setLifetime(w, r, gap)
	r.expired = older
	s.awaitRetention(w)
	s.setLifetime(w, r, pick(w, []time.Duration{0, longLifetime}))
	return true
}

// expireOffline lets a whole room expire on a phone that has no network.
func expireOffline(w *world) bool {
	const lifetime = 2 * time.Second
	s, p := w.live, pick(w, w.phones)
	r := w.someRoom(s)
	if !p.online || !r.has(p.user) {
		return false
	}
	p.open(w, r)
	s.appendAsBackend(w, r, true)
	s.awaitRetention(w)
	p.awaitEnd(w, r)
	s.setLifetime(w, r, lifetime)
	await(func() error {
		if t := p.timeline(r); tidemark.LifetimeOf(t.Attributes) != lifetime {
			return fmt.Errorf("%s does not know the lifetime: %+v", p, t)
		}
		return nil
	})
	w.log(s, "%s is offline until all has expired", p)
	p.SetOnline(false)
	r.expired = r.last()
	s.awaitRetention(w)
	await(func() error {
		stored := p.stored()
		for _, e := range r.entries {
			if key, found := stored[e.text]; found {
				return fmt.Errorf("%s still has %s at %q, which has expired", p, e.text, key)
			}
		}
		if t := p.timeline(r); t.Unread+t.UnreadMentions > 0 || t.Newest != nil {
			return fmt.Errorf("%s still counts what has expired: %+v", p, t)
		}
		return p.compareWindow(r, 0)
	})
	s.setLifetime(w, r, 0)
	p.SetOnline(true)
	await(func() error { return p.compareList(s.reference) })
	return true
}
