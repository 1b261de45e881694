package fetch

import (
	"cmp"
	"slices"
	"time"

	"tidemark/device/internal/ledger"
	"tidemark/device/internal/record"
)

// The inbox does not bring the posts of a channel. The device subscribes to the most active ones in the background. A
// post in another one costs a sync of the dialogs and a pull.
const (
	maxChannels = 16
	// channelLead is how much newer a post must be to take over a subscription. Busy channels must not take turns.
	channelLead = 10 * time.Minute
)

// ChooseChannels lets some timelines compete for the subscriptions.
func (x *Fetcher) ChooseChannels(timelines []*ledger.Timeline) {
	x.channels = slices.DeleteFunc(x.channels, func(t *ledger.Timeline) bool { return !x.mayChoose(t) })
	for _, t := range timelines {
		if !x.mayChoose(t) || slices.Contains(x.channels, t) {
			continue
		}
		x.channels = append(x.channels, t)
		if len(x.channels) > maxChannels {
			slices.SortStableFunc(x.channels, func(a, b *ledger.Timeline) int { return cmp.Compare(rank(b), rank(a)) })
			if last := x.channels[maxChannels]; last.Unwatched {
				x.link.Unfollow(last)
			}
			x.channels = x.channels[:maxChannels]
		}
	}
}

func (x *Fetcher) mayChoose(t *ledger.Timeline) bool {
	return t.Channel && t.Listed && t.Priority == record.Background && !t.Refused && !t.Unfollowable &&
		!IsPulledOnly(t) && x.link.CatchesUp() && x.ledger.Timelines[t.ID] == t
}

func rank(t *ledger.Timeline) int64 {
	if t.Subscribed {
		return t.ActivityMillis + channelLead.Milliseconds()
	}
	return t.ActivityMillis
}

// IsChosen reports whether a timeline is one of those channels.
func (x *Fetcher) IsChosen(t *ledger.Timeline) bool { return slices.Contains(x.channels, t) }
