package gateway

import (
	"context"
	"errors"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"
	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/internal/api/relay"
	pb "tidemark/rpc/tidemarkv1"
)

// judgedAtOnce bounds the items of one batch that are judged at a time.
const judgedAtOnce = 16

// guard decides which writes of devices go on to the cluster: by the rate of their user, and then by the backend.
// Every call of a device passes it in cluster.Invoke. docs/reference/hooks.md describes the rules.
type guard struct {
	cluster   *cluster
	metrics   *metrics
	unchecked []string
	// restrictsStreaming says that users may not stream text.
	restrictsStreaming bool
	// Each may be nil.
	rates, signals *appendRates
	backend        *backend
}

func newGuard(o Options, c *cluster, m *metrics) (_ *guard, err error) {
	g := &guard{cluster: c, metrics: m, unchecked: o.UncheckedUsers, restrictsStreaming: o.restrictsStreaming()}
	switch {
	case o.AppendRate > 0 && o.AppendBurst > 0:
		g.rates = newAppendRates(o.AppendRate, o.AppendBurst)
	case o.AppendRate != 0:
		return nil, tidemark.Invalid("append_rate", "must be 0, or positive with a positive burst")
	}
	switch {
	case o.SignalRate > 0 && o.SignalBurst > 0:
		g.signals = newAppendRates(o.SignalRate, o.SignalBurst)
	case o.SignalRate != 0:
		return nil, tidemark.Invalid("signal_rate", "must be 0, or positive with a positive burst")
	}
	if o.BeforeAppend.URL != "" {
		if g.backend, err = newBackend(o.BeforeAppend, m, o.Logger); err != nil {
			return nil, err
		}
	}
	return g, nil
}

// checksWrites reports whether judge has anything to do. g may be nil.
func (g *guard) checksWrites() bool { return g != nil && (g.rates != nil || g.backend != nil) }

func (g *guard) close() {
	if g != nil && g.backend != nil {
		g.backend.transport.CloseIdleConnections()
	}
}

// judge sets the refusal of each write of a request that must never be stored, and returns who pays for its deliveries,
// if anybody does. After an error nothing may be stored for now: a part of a batch would overtake the rest.
func (g *guard) judge(ctx context.Context, request proto.Message, writes []*write) (payer string, err error) {
	work, checked := costOf(request), len(writes) > 0 && !writes[0].recall
	if !checked && (g.rates == nil || work.entries == 0) {
		return "", nil
	}
	if len(writes) > tidemark.MaxBatchMessages {
		return "", tidemark.Invalid("items", "has %d items; limit is %d", len(writes), tidemark.MaxBatchMessages)
	}
	s, _ := ctx.Value(sessionKey{}).(*session)
	user, err := g.userOf(ctx, s, authorOf(request, writes))
	// Without security, a backend changes participants and takes messages down in nobody's name.
	if err != nil || slices.Contains(g.unchecked, user) || user == "" && !checked {
		return "", err
	}
	postponed := s.postponed()
	if g.rates != nil && postponed == nil {
		if checked {
			work.messages = len(writes)
		}
		var wait time.Duration
		if payer, wait, err = g.spend(ctx, user, request, work); err != nil {
			return "", err
		}
		if wait > 0 {
			g.metrics.rateLimited.Add(float64(work.entries))
			postponed = rateLimited("messages or changes", wait)
		}
	}
	switch {
	case postponed == nil && (g.backend == nil || !checked):
	case len(writes) == 0:
		err = postponed
	default:
		err = g.judgeEach(ctx, user, writes, postponed)
	}
	if temporary, ok := errors.AsType[*refusal](err); ok && s != nil {
		s.postpone(temporary)
	}
	return payer, err
}

func (g *guard) judgeEach(ctx context.Context, user string, writes []*write, postponed *refusal) error {
	ctx, cancel := context.WithTimeout(ctx, MaxBeforeAppendTimeout+callTimeout)
	defer cancel()
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(judgedAtOnce)
	for _, w := range writes {
		group.Go(func() error { return g.judgeOne(ctx, user, w, postponed) })
	}
	return group.Wait()
}

// userOf returns who writes. With certificates the cluster has confirmed that, so nobody uses up another's rate.
func (g *guard) userOf(ctx context.Context, s *session, sender string) (user string, err error) {
	switch {
	case s != nil:
		return s.user, nil
	case !g.cluster.secure:
		return tidemark.UserOf(sender[:min(len(sender), tidemark.MaxSenderBytes)]), nil
	}
	err = g.cluster.admit(ctx, pb.TimelineService_Append_FullMethodName, func(ctx context.Context) error {
		who, err := g.cluster.whoIs(ctx, tokenOf(ctx))
		user = who.GetPrincipal()
		return err
	})
	return user, err
}

// judgeOne asks the backend unless the write is refused already. It looks for an earlier attempt only after a refusal,
// so an allowed message costs the cluster nothing more.
func (g *guard) judgeOne(ctx context.Context, user string, w *write, refused *refusal) error {
	if w.refusal = w.validate(); w.refusal != nil {
		return nil
	}
	if g.backend != nil && w.edit != nil && !w.recall && !isWholeEdit(ctx) {
		w.refusal = tidemark.Invalid("content",
			"must be whole, because this gateway has a backend check it: give all of it and set replace")
		return nil
	}
	if g.backend != nil && !w.recall && w.edit.GetTargetMessageId() != "" {
		w.refusal = tidemark.Invalid("target_message_id",
			"must not be given, because this gateway has a backend check the edit: give seq_id")
		return nil
	}
	if refused == nil {
		if refused = g.backend.judge(ctx, user, w); refused == nil {
			return nil
		}
	}
	switch stored, err := g.isStored(ctx, user, &w.draft); {
	case stored:
		w.onlyAsRetry()
	case refused.retry > 0:
		return refused
	case err != nil:
		return err
	default:
		w.refusal = refused
	}
	return nil
}

// isStored reports whether the timeline has a message with the id and the sender of a draft. It reads with the
// gateway's rights, because a user may have append without read. Nobody learns of the ids of another sender by that.
func (g *guard) isStored(ctx context.Context, user string, d *tidemark.Draft) (stored bool, err error) {
	const get = pb.TimelineService_Get_FullMethodName
	request := &pb.GetRequest{Timeline: string(d.Timeline), By: &pb.GetRequest_MessageId{MessageId: string(d.ID)}}
	err = g.cluster.admit(ctx, pb.TimelineService_Append_FullMethodName, func(ctx context.Context) error {
		if !tidemark.Principal(user).Owns(d.Sender) {
			_, err := g.cluster.may(ctx, tokenOf(ctx), tidemark.VerbAppendAs, d.Timeline)
			if err != nil {
				return err
			}
		}
		reply := &pb.GetResponse{}
		err := g.cluster.devices.Forward(withOwnCredentials(ctx), get, request, reply)
		stored = err == nil && reply.GetMessage().GetSender() == d.Sender
		return err
	})
	if isRefusal(err) || errors.Is(err, tidemark.ErrMessageNotFound) || errors.Is(err, tidemark.ErrTimelineNotFound) {
		return false, nil
	}
	return stored, relay.Told(err)
}
