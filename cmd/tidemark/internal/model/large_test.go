package model

import (
	"slices"

	"tidemark"
)

// This is the part of the reference that has large conversations.

const (
	// smallRoom is the most members of a room with fan-out, once it has channel_above, and of one with named receipts.
	smallRoom = 2
	// maxBehind is that of the phone of withSkippingPhone.
	maxBehind = 4
)

var withSkippingPhone, withoutDevices = users[1], users[3]

// scale has the settings of a room for many members.
type scale struct {
	// mayOutgrow says that it has channel_above, and outgrown that a join has turned its fan-out off.
	mayOutgrow, outgrown bool
	quiet                bool
	limits               tidemark.ReactionLimits
}

func (r *room) isChannel() bool { return r.id == channel || r.outgrown }

func (r *room) isSubscriber(u user) bool {
	return r.isChannel() && r.members[u].role == tidemark.Reader
}

// outgrow follows a join. A hook that is behind may take the last messages that have reached nobody for posts.
func (r *room) outgrow() {
	if !r.mayOutgrow || len(r.members) <= smallRoom {
		return
	}
	r.outgrown = true
	for i := range r.entries {
		e := &r.entries[i]
		e.posted = e.posted || !slices.ContainsFunc(e.recipients, func(u user) bool { return !e.isBy(u) && !e.names(u) })
	}
}

// end returns the last entry that each device must reach. Only quiet reactions follow it.
func (r *room) end() seqID {
	seq := r.last()
	for seq >= r.first && r.at(seq).quiet {
		seq--
	}
	return seq
}

// isUnmarkable reports whether an entry is a reaction that a device may never get, or put no mark at.
func (r *room) isUnmarkable(seq seqID) bool { return r.everQuiet && r.at(seq).reaction.Target != 0 }

// reaches reports whether a new entry goes to the inbox of a member. An edit comes after its message has changed.
func (r *room) reaches(e *entry, u user) bool {
	message, first := e, r.members[u].first
	if e.revises != 0 {
		message = r.at(e.revises)
	}
	switch {
	case e.recalled || e.revises != 0 && e.revises < first:
		return false
	case e.quiet:
		target := r.at(e.reaction.Target)
		isAuthor := target.isBy(u) || target.revises != 0 // see hasUnsureAuthor
		mayLearnSender := !r.isSubscriber(u) && !slices.Contains(e.blockers, u)
		return first <= e.reaction.Target && (e.isBy(u) || isAuthor && mayLearnSender)
	case r.isChannel():
		return slices.Contains(message.recipients, u) || message.names(u) && message.isUnreadTo(u)
	}
	return !e.plain
}

// hasUnsureAuthor reports whether the cluster knows the sender of an entry only until that is archived.
func (e *entry) hasUnsureAuthor() bool { return e.silent || e.recalled || e.revises != 0 }

// refusalOfLimits is for an entry that nothing else refuses.
func (r *room) refusalOfLimits(u user, e *entry) error {
	like := e.reaction
	if like.Target == 0 || like.Removed {
		return nil
	}
	var own []string
	for _, given := range r.recount(r.first).beside(u, like.Target).Reactions {
		if given.Own {
			own = append(own, given.Key)
		}
	}
	isForeign := r.limits.Keys != "" && !slices.Contains(r.limits.KeyList(), like.Key)
	isFull := r.limits.PerUser > 0 && len(own) >= int(r.limits.PerUser)
	if !slices.Contains(own, like.Key) && (isForeign || isFull) {
		return tidemark.ErrInvalid
	}
	return nil
}

// endingAt returns a clear or a hide as a device has made it, which has that floor now. It covers only the quiet
// reactions that the device had heard of.
func (r *room) endingAt(floor seqID, u user, c dialogChange) dialogChange {
	if c.action != clearing && c.action != hiding || r.end() == r.last() {
		return c
	}
	if floor <= r.end() || floor > r.last()+1 {
		failf("a device of %s clears %s before %d; want %d to %d", u, r.id, floor, r.end()+1, r.last()+1)
	}
	c.seq, c.floor = floor, floor
	if floor <= r.visible(r.members[u]) {
		c.floor = 0
	}
	return c
}

// crossing is a threshold with a direction.
type crossing string

const (
	toChannel    crossing = "a group becomes a channel"
	toGroup      crossing = "a channel becomes a group"
	toCounts     crossing = "the receipts of an open room become counts"
	toNames      crossing = "the counts of an open room become receipts"
	toQuiet      crossing = "reactions become quiet"
	toLoud       crossing = "reactions fan out again"
	aboveLimit   crossing = "a reaction is one too many"
	belowLimit   crossing = "a user makes room for a reaction"
	beyondBehind crossing = "a returning phone skips"
	withinBehind crossing = "a returning phone takes every message"
)

// requireCrossings fails unless the seed has crossed each threshold in both directions.
func (w *world) requireCrossings() {
	all := []crossing{
		toChannel, toGroup, toCounts, toNames, toQuiet, toLoud, aboveLimit, belowLimit, beyondBehind, withinBehind,
	}
	for _, c := range all {
		if !w.crossed[c] {
			failf("it never happens that %s", c)
		}
	}
}
