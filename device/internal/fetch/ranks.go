package fetch

import (
	"slices"

	"tidemark/device/internal/ledger"
	"tidemark/device/internal/record"
)

// Of the pulls for which several ranks wait, one in lowerShare is for a lower one.
const lowerShare = 8

// IsPulledOnly reports whether a timeline gets no subscription now, because that would push a low rank ahead of others.
// The list tells of a channel's posts. Any other timeline is subscribed to when pulls have brought it up to date.
func IsPulledOnly(t *ledger.Timeline) bool {
	return t.Rank() == ledger.Low && t.Priority != record.OnScreen &&
		(t.Channel && t.Listed || !t.Subscribed && behind(t) > 0)
}

// byRank groups timelines, the highest rank first. It keeps their order, and no group is empty.
func byRank(timelines []*ledger.Timeline) [][]*ledger.Timeline {
	groups := make([][]*ledger.Timeline, ledger.High+1)
	for _, t := range timelines {
		groups[ledger.High-t.Rank()] = append(groups[ledger.High-t.Rank()], t)
	}
	return slices.DeleteFunc(groups, func(group []*ledger.Timeline) bool { return len(group) == 0 })
}

// inTurn returns the timelines of the next pull: those for which the user waits, and those of one rank.
func (x *Fetcher) inTurn(timelines []*ledger.Timeline) []*ledger.Timeline {
	isAwaited := func(t *ledger.Timeline) bool { return t.Priority == record.OnScreen || len(t.Wanted) > 0 }
	groups := byRank(slices.DeleteFunc(slices.Clone(timelines), isAwaited))
	if len(groups) < 2 {
		return timelines
	}
	turn := groups[0]
	switch x.contests++; {
	case x.contests%(lowerShare*lowerShare) == 0:
		turn = groups[len(groups)-1]
	case x.contests%lowerShare == 0:
		turn = groups[1]
	}
	return slices.DeleteFunc(timelines, func(t *ledger.Timeline) bool {
		return !isAwaited(t) && t.Rank() != turn[0].Rank()
	})
}
