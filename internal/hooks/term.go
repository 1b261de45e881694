package hooks

import (
	"context"
	"errors"
	"sync"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/failstop/pause"
	"tidemark/internal/hooks/delivery"
	"tidemark/internal/hooks/hook"
	"tidemark/internal/hooks/webhook"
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

// term is the time for which this server is active.
type term struct {
	*delivery.Term
	server *Server
}

// beginTerm takes over from the server that has reported the state. remembered is the last state that this server has
// seen before. The error wraps tidemark.ErrSequenceConflict if another server has begun a term since head was read.
func (s *Server) beginTerm(ctx context.Context, head *client.Timeline, former, remembered State) (t *term, err error) {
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

// lead runs the streams until ctx ends, another server takes over, the cluster takes no report for a lease, or its
// history changes.
func (t *term) lead(ctx context.Context) error {
	// After a restore, the next term goes on from the restored positions, queues and notices. These fit together.
	if !t.History.IsZero() {
		ctx = client.IfHistoryOf(ctx, tidemark.Position{History: t.History})
	}
	leading, end := context.WithCancelCause(ctx)
	defer end(nil)
	if err := t.report(leading, false); err != nil {
		return unlessReplaced(err)
	}
	t.Logger.Info("this server is active", "term", t.Number)
	t.server.active.Store(t)
	defer t.server.active.Store(nil)
	t.server.setReady(nil)
	var running sync.WaitGroup
	for _, s := range t.Streams {
		running.Go(func() { end(s.Run(leading, t.server.roundOf(s))) })
	}
	for pause.For(leading, t.Options.Lease/reportsPerLease) {
		if err := t.report(leading, false); err != nil {
			end(err)
		}
	}
	running.Wait()
	t.Metrics.Notices.Set(0)
	if ctx.Err() == nil {
		t.Logger.Warn("this server stands by", "cause", context.Cause(leading))
		return unlessReplaced(context.Cause(leading))
	}
	last, cancel := context.WithTimeout(context.WithoutCancel(ctx), lastReportTimeout)
	defer cancel()
	if err := t.report(last, true); unlessReplaced(err) != nil {
		t.Logger.Warn("cannot store the last position; the next server repeats some events", "error", err)
	}
	return nil
}

func unlessReplaced(err error) error {
	if errors.Is(err, errReplaced) || errors.Is(err, tidemark.ErrHistoryChanged) {
		return nil
	}
	return err
}

// roundOf returns what a stream repeats.
func (s *Server) roundOf(stream *delivery.Stream) delivery.Round {
	switch stream.Name {
	case hook.StreamChanges:
		return webhook.Changes(stream)
	case hook.StreamPresence:
		return webhook.Presence(stream)
	case hook.StreamUndelivered:
		return s.notifier.Round(stream)
	case hook.StreamHeld:
		return stream.RetryHeld
	}
	return stream.Resend
}

// report stores the state. The reply tells whether this server is still the active one.
func (t *term) report(ctx context.Context, stopped bool) error {
	// With the pause before it, a report ends before the lease does.
	ctx, cancel := context.WithTimeout(ctx, t.Options.Lease*(reportsPerLease-2)/reportsPerLease)
	defer cancel()
	state := t.CurrentState()
	state.Stopped = stopped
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
