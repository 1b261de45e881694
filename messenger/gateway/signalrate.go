package gateway

import (
	"context"
	"slices"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// judgeSignal refuses a signal that is beyond the rate of its user.
func (g *guard) judgeSignal(ctx context.Context, signal *pb.SignalRequest) error {
	if g == nil || g.signals == nil {
		return nil
	}
	s, _ := ctx.Value(sessionKey{}).(*session)
	user, err := g.userOf(ctx, s, signal.GetSender())
	// Only a backend signals in the name of others: a secure cluster asks for append-as.
	isBackend := user == "" || g.cluster.secure && !tidemark.Principal(user).Owns(signal.GetSender())
	if err != nil || isBackend || slices.Contains(g.unchecked, user) {
		return err
	}
	wait := g.signals.take(user, 1)
	if wait == 0 {
		return nil
	}
	g.metrics.signalsLimited.Inc()
	return rateLimited("signals", wait)
}
