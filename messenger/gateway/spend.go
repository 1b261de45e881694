package gateway

import (
	"context"
	"errors"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/internal/api/textstream"
	pb "tidemark/rpc/tidemarkv1"
)

// spend takes the cost of a request from the rate of its user, or returns when to try again. Of a backend only the
// messages count: it acts for many users, and released ones expect no other refusal. The cluster is asked for the
// caller's rights only before such a refusal. payer is empty if they are a backend's.
func (g *guard) spend(
	ctx context.Context, user string, request proto.Message, work cost,
) (payer string, wait time.Duration, err error) {
	if burst := g.rates.burst; work.entries > burst {
		return "", 0, tidemark.Invalid("items", "has %d items; this gateway takes %d at once", work.entries, burst)
	}
	tooMany := work.checkNames(g.rates.burst)
	if tooMany == nil {
		var forWork bool
		if wait, forWork = g.rates.takeBoth(user, work.tokens(), work.messages); !forWork {
			return user, wait, nil
		}
	}
	switch backend, err := g.isBackend(ctx, request); {
	case err != nil:
		return "", 0, err
	case backend:
		return "", g.rates.take(messagesOf(user), work.messages), nil
	}
	return user, wait, tooMany
}

// isBackend reports whether the caller has a backend's rights wherever a request writes. Without security everybody has
// them, but a session is a device's.
func (g *guard) isBackend(ctx context.Context, request proto.Message) (backend bool, err error) {
	if !g.cluster.secure {
		s, _ := ctx.Value(sessionKey{}).(*session)
		return s == nil, nil
	}
	verbs := textstream.BackendVerbs
	if _, manages := request.(*pb.SetParticipantsRequest); manages {
		verbs |= tidemark.VerbRecipients
	}
	err = g.cluster.admit(ctx, pb.TimelineService_Append_FullMethodName, func(ctx context.Context) error {
		for _, id := range targetsOf(request) {
			d, err := g.cluster.may(ctx, tokenOf(ctx), 0, tidemark.TimelineID(id))
			if backend = err == nil && d.Verbs&verbs != 0; !backend {
				return err
			}
		}
		return nil
	})
	if errors.Is(err, tidemark.ErrInvalid) { // the call itself names the field
		return false, nil
	}
	return backend, err
}

// targetsOf returns the timelines whose rights decide about a write, each once.
func targetsOf(request proto.Message) (ids []string) {
	switch request := request.(type) {
	case *pb.AppendBatchRequest:
		for _, item := range request.GetItems() {
			ids = append(ids, item.GetTimeline())
		}
	case interface{ GetTimeline() string }:
		ids = append(ids, request.GetTimeline())
	case interface{ GetUser() string }:
		ids = append(ids, tidemark.SettingsPrefix+request.GetUser())
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// chargeDeliveries counts the inboxes that a write has reached against the rate of its user. Only the reply tells
// their number, so they delay the user's next writes. g may be nil.
func (g *guard) chargeDeliveries(user string, reply proto.Message) {
	if g == nil || g.rates == nil || user == "" || slices.Contains(g.unchecked, user) {
		return
	}
	if tokens := deliveriesOf(reply) / deliveriesPerEntry; tokens > 0 {
		g.rates.charge(user, tokens)
	}
}
