package hooks

import (
	"context"
	"errors"
	"sync"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/failstop/pause"
	"tidemark/messenger/hooks/hook"
	"tidemark/messenger/hooks/internal/delivery"
	"tidemark/messenger/hooks/internal/webhook"
)

const (
	// termType is that of the message with which a server takes over.
	termType = "tidemark.hooks.term"
	// keptTerms is how many takeovers the timeline of a hook shows.
	keptTerms = 100
	// lastReportTimeout bounds how long a server that stops waits for the cluster.
	lastReportTimeout = 5 * time.Second
)

var errReplaced = errors.New("another server has taken over")

// term is the time for which one server is active, as this server takes part in it.
type term struct {
	*delivery.Term
	server *Server
	// seats is nil until the users are divided.
	seats []hook.Seat

	// The streams run until ctx ends.
	ctx     context.Context
	end     context.CancelCauseFunc
	running sync.WaitGroup
}

// beginTerm takes over from the server that has reported the state. remembered is the last state that this server has
// seen before. The error wraps tidemark.ErrSequenceConflict if another server has begun a term since head was read.
func (s *Server) beginTerm(
	ctx context.Context, head *client.Timeline, former, remembered hook.State,
) (t *term, err error) {
	o := s.Options
	t = &term{server: s}
	// The positions come before the message. A server that stalls in between could otherwise store a later "now" than
	// its successor has begun at.
	if t.Term, err = s.NewTerm(ctx, former, remembered); err != nil {
		return nil, err
	}
	draft := client.Draft{Timeline: head.ID, Sender: s.Principal, Type: termType, Payload: []byte(o.Instance)}
	appended, err := s.Cluster.Append(ctx, draft, client.ExpectLastSeqID(head.Last))
	if err != nil {
		return nil, err
	}
	t.Number = appended.SeqID
	t.History = appended.Position.History
	if head.Count > 2*keptTerms {
		_, _ = s.Cluster.TrimToNewest(ctx, head.ID, keptTerms) // the next term tries again
	}
	t.WarnOfChanges(&former)
	return t, nil
}

// inHistory binds calls to the term's history. After a restore, the next term goes on from the restored positions,
// queues and notices. These fit together.
func (t *term) inHistory(ctx context.Context) context.Context {
	if t.History.IsZero() {
		return ctx
	}
	return client.IfHistoryOf(ctx, tidemark.Position{History: t.History})
}

func (t *term) open(ctx context.Context) { t.ctx, t.end = context.WithCancelCause(t.inHistory(ctx)) }

func (t *term) start(s *delivery.Stream, round delivery.Round) {
	t.running.Go(func() { t.end(s.Run(t.ctx, round)) })
}

// startWorkers gives this server's workers the shares from first on.
func (t *term) startWorkers(first, shares int) {
	for i, round := range t.server.notifier.Rounds(t.Term, first, shares) {
		t.start(t.Workers[i], round)
	}
	t.Metrics.Workers.Set(float64(len(t.Workers)))
}

// close ends the streams, and waits for them.
func (t *term) close() {
	t.end(nil)
	t.running.Wait()
	t.Metrics.Notices.Set(0)
	t.Metrics.Posts.Set(0)
	t.Metrics.Workers.Set(0)
}

// lead runs the streams until ctx ends, another server takes over, the cluster takes no report for a lease, its
// history changes, or the users must be divided anew.
func (t *term) lead(ctx context.Context) error {
	t.open(ctx)
	if err := t.renew(); err != nil {
		t.close()
		return unlessReplaced(err)
	}
	t.Logger.Info("this server is active", "term", t.Number)
	t.server.active.Store(t)
	defer t.server.active.Store(nil)
	t.server.setReady(nil)
	for _, s := range t.Streams {
		t.start(s, roundOf(s))
	}
	if t.Options.Workers == 0 {
		t.startWorkers(0, 1)
	}
	for pause.For(t.ctx, t.Options.Lease/reportsPerLease) {
		if err := t.renew(); err != nil {
			t.end(err)
		}
	}
	t.close()
	if cause := context.Cause(t.ctx); ctx.Err() == nil && !errors.Is(cause, errRegrouped) {
		t.Logger.Warn("this server stands by", "cause", cause)
		return unlessReplaced(cause)
	}
	t.handOver(ctx.Err() != nil)
	return nil
}

// renew keeps the lease.
func (t *term) renew() error {
	// With the pause before it, a report ends before the lease does.
	ctx, cancel := context.WithTimeout(t.ctx, t.Options.Lease*(reportsPerLease-2)/reportsPerLease)
	defer cancel()
	if t.Options.Workers > 0 {
		if err := t.coordinate(ctx); err != nil {
			return err
		}
	}
	return t.report(ctx, t.CurrentState())
}

// handOver makes the last report, which stops the workers of the other servers.
func (t *term) handOver(stopped bool) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(t.ctx), min(lastReportTimeout, t.Options.Lease))
	defer cancel()
	if stopped {
		t.server.roster.leave(ctx)
	}
	state := t.CurrentState()
	state.Stopped = stopped
	state.Division = nil
	if err := t.report(ctx, state); unlessReplaced(err) != nil {
		t.Logger.Warn("cannot store the last position; the next server repeats some events", "error", err)
	}
}

func unlessReplaced(err error) error {
	if errors.Is(err, errReplaced) || errors.Is(err, tidemark.ErrHistoryChanged) {
		return nil
	}
	return err
}

// roundOf returns what a stream repeats.
func roundOf(stream *delivery.Stream) delivery.Round {
	switch stream.Name {
	case hook.StreamChanges:
		return webhook.Changes(stream)
	case hook.StreamPresence:
		return webhook.Presence(stream)
	case hook.StreamHeld:
		return stream.RetryHeld
	}
	return stream.Resend
}

// report stores the state. The reply tells whether this server is still the active one.
func (t *term) report(ctx context.Context, state hook.State) error {
	text, err := state.Encode()
	if err != nil {
		return err
	}
	attributes := map[string]string{hook.StateAttribute: string(text)}
	head, err := t.Cluster.UpdateTimeline(ctx, hook.TimelineOf(t.Options.Name), attributes)
	if err != nil {
		return err
	}
	if head.Last != t.Number {
		return errReplaced
	}
	t.Obey(&head)
	return nil
}
