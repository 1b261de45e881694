package gateway

import (
	"context"
	"slices"

	pb "tidemark/rpc/tidemarkv1"
)

// judgeUpdates counts each mute against the rate of its user, because it appends a message to the user's settings. The
// other updates overwrite one record, as an acknowledgement does.
func (g *guard) judgeUpdates(ctx context.Context, request *pb.UpdateDialogsRequest) error {
	mutes := 0
	for _, update := range request.GetUpdates() {
		if update.Muted != nil || update.GetNotificationLevel() != 0 {
			mutes++
		}
	}
	if g == nil || g.rates == nil || mutes == 0 {
		return nil
	}
	s, _ := ctx.Value(sessionKey{}).(*session)
	user, err := g.userOf(ctx, s, request.GetUser())
	if err != nil || slices.Contains(g.unchecked, user) {
		return err
	}
	// A device does not know the burst, and must be able to send what it has gathered while offline.
	counted := min(mutes, g.rates.burst)
	_, wait, err := g.spend(ctx, user, request, cost{entries: counted, messages: counted})
	if wait > 0 {
		g.metrics.rateLimited.Add(float64(mutes))
		return rateLimited("mutes", wait)
	}
	return err
}
