package hooked

import (
	"maps"
	"slices"

	"tidemark/jepsen/history"
)

// BadgesAgree reports whether the receiver has the total of each user who was notified. It needs only the arrivals and
// the badges of the record.
func (r *Record) BadgesAgree() bool {
	j := &judge{Record: r, described: map[string]int{}}
	j.checkBadges(j.deduplicate())
	return j.described[StaleBadge] == 0
}

// checkBadges goes by the version, because the receiver may take a request long after the hook has given it up.
func (j *judge) checkBadges(events []heard) {
	newest := map[string]Event{}
	for _, h := range events {
		if h.Type != TypeMessage && h.BadgeVersion >= newest[h.User].BadgeVersion {
			newest[h.User] = h.Event
		}
	}
	for _, user := range slices.Sorted(maps.Keys(j.Badges)) {
		if e, notified := newest[user]; notified && e.Badge != j.Badges[user] {
			j.add(StaleBadge, Place{}, "%s has the badge %d, and the total %d", user, e.Badge, j.Badges[user])
		}
	}
}

// checkWithdrawal wants a read mark for it. Nothing else in a run makes a notification obsolete.
func (j *judge) checkWithdrawal(h heard) {
	explains := func(a Ack) bool {
		return a.Read && a.User == h.User && a.Room == h.Room && a.Seq >= h.Seq && a.Outcome != history.Fail &&
			a.Began.Before(h.at)
	}
	if !slices.ContainsFunc(j.Acks, explains) {
		j.add(Wrong, Place{h.Room, h.Seq}, "it is withdrawn from %s, who had not read it", h.User)
	}
}
