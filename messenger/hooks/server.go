package hooks

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/failstop/pause"
	"tidemark/messenger/hooks/hook"
	"tidemark/messenger/hooks/internal/delivery"
	"tidemark/messenger/hooks/internal/notify"
)

// reportsPerLease is how often in a lease the active server reports, and the others look.
const reportsPerLease = 10

// Server is one server of a hook. It is active, or stands by. Its workers may notify in both cases.
type Server struct {
	*delivery.Link
	notifier  *notify.Notifier
	roster    *roster
	assistant assistant
	// active is nil while the server stands by.
	active  atomic.Pointer[term]
	unready atomic.Pointer[error]
}

// New checks the options, and returns a server that does nothing before Run.
func New(o hook.Options) (s *Server, err error) {
	if err := o.Check(); err != nil {
		return nil, err
	}
	if o.ChannelPosts == hook.ChannelsTopic { // no other event says that the posts of a deleted channel are gone
		o.Events = append(slices.Clone(o.Events), hook.TypeDeleted)
	}
	o.Events = slices.Compact(slices.Sorted(slices.Values(o.Events)))
	s = &Server{Link: &delivery.Link{Options: &o, Logger: o.Logger.With("hook", o.Name)}}
	s.setReady(errors.New("the server has not reached the cluster yet"))
	s.Metrics = hook.NewMetrics(&o, s.activeState)
	notifier := notify.New(s.Link)
	s.notifier = notifier
	s.roster = newRoster(s.Link)
	s.assistant.server = s
	if err := s.Connect(notifier); err != nil {
		return nil, err
	}
	return s, nil
}

func (s *Server) activeState() *hook.State {
	if t := s.active.Load(); t != nil {
		return new(t.CurrentState())
	}
	return nil
}

// Ready returns nil while the cluster answers and has a position of the hook: no later event can be missed. It does
// not depend on the endpoint, or on which server is active.
func (s *Server) Ready() error { return *s.unready.Load() }

func (s *Server) setReady(err error) { s.unready.Store(&err) }

// Run works until ctx ends, and then returns nil. It waits for a cluster that is down. It returns an error only if the
// cluster refuses the server at its first contact.
func (s *Server) Run(ctx context.Context) error {
	var watch standby
	for admitted := false; ctx.Err() == nil; pause.For(ctx, s.Options.Lease/reportsPerLease) {
		var err error
		if !admitted {
			err = s.signIn(ctx)
			if errors.Is(err, tidemark.ErrPermissionDenied) || errors.Is(err, tidemark.ErrUnauthenticated) {
				return err
			}
		}
		if err == nil {
			admitted = true
			err = s.leadIfFree(ctx, &watch)
		}
		if err != nil && ctx.Err() == nil {
			s.assistant.stop()
			s.setReady(err)
			s.Lines.Warn(s.Logger, "cluster", "cannot keep the state of the hook in the cluster", "error", err)
		}
	}
	s.assistant.stop()
	last, cancel := context.WithTimeout(context.WithoutCancel(ctx), lastReportTimeout)
	defer cancel()
	s.roster.leave(last)
	return nil
}

// signIn learns the server's principal, and finds missing grants. The cluster would answer some calls without them, and
// leave out inboxes or unread counts in silence.
func (s *Server) signIn(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, s.Options.Lease)
	defer cancel()
	me, err := s.Cluster.Access().WhoAmI(ctx)
	if err != nil {
		return err
	}
	s.Principal = me.GetPrincipal()
	const read, ackAny = tidemark.VerbRead, tidemark.VerbAckAny
	type need struct {
		verbs tidemark.Verbs
		// The verbs are needed on all timelines with the prefix, of which one is tried.
		prefix string
	}
	o := s.Options
	needs := []need{
		{read | tidemark.VerbAppend | tidemark.VerbTrim | tidemark.VerbRecipients, hook.Prefix + o.Name + "/"},
	}
	if o.WantsChanges() || o.Wants(hook.TypeUndelivered) {
		needs = append(needs, need{read | tidemark.VerbChanges, o.Prefix})
	}
	if o.Wants(hook.TypeUndelivered) {
		needs = append(needs,
			need{ackAny, o.Prefix}, need{read | ackAny, tidemark.InboxPrefix}, need{read, tidemark.SettingsPrefix})
	}
	for _, n := range needs {
		id := tidemark.TimelineID(n.prefix)
		if len(id) < tidemark.MaxTimelineIDBytes {
			id += "x"
		}
		where := fmt.Sprintf("on all timelines that begin with %q", n.prefix)
		if err := s.checkGrant(ctx, n.verbs, id, where); err != nil {
			return err
		}
	}
	if o.Wants(hook.TypePresence) {
		return s.checkGrant(ctx, tidemark.VerbAudit, "", "on the cluster, for the event presence")
	}
	return nil
}

func (s *Server) checkGrant(ctx context.Context, verbs tidemark.Verbs, id tidemark.TimelineID, where string) error {
	has, err := s.Cluster.Access().Can(ctx, "", id)
	if missing := verbs &^ has; err == nil && missing != 0 {
		return fmt.Errorf("%w: the hook server needs %v %s", tidemark.ErrPermissionDenied, missing, where)
	}
	return err
}

// standby watches the reports of the active server. It goes by its own clock alone.
type standby struct {
	term   tidemark.SeqID
	report string
	since  time.Time
	// own is the last term of this server.
	own tidemark.SeqID
	// state is the last one that this server has had or seen. It outlasts a restore of an older backup.
	state hook.State
}

// isFree reports whether no other server is active.
func (w *standby) isFree(head *client.Timeline, state *hook.State, lease time.Duration) bool {
	if report := head.Attributes[hook.StateAttribute]; w.since.IsZero() || head.Last != w.term || report != w.report {
		w.term = head.Last
		w.report = report
		w.since = time.Now()
	}
	return head.Count == 0 || head.Last == w.own || state.Stopped && state.Term == head.Last ||
		time.Since(w.since) >= max(lease, hook.Seconds(state.LeaseSeconds))
}

// leadIfFree takes over if no other server is active, and then returns when the term ends.
func (s *Server) leadIfFree(ctx context.Context, watch *standby) error {
	asking, cancel := context.WithTimeout(ctx, s.Options.Lease)
	defer cancel()
	id := hook.TimelineOf(s.Options.Name)
	head, err := s.Cluster.Timeline(asking, id)
	if errors.Is(err, tidemark.ErrTimelineNotFound) {
		// This creates the timeline, and tells where its SeqIDs continue if it was deleted.
		head, err = s.Cluster.UpdateTimeline(asking, id, map[string]string{"kind": "hook"})
	}
	if err != nil {
		return err
	}
	state, err := hook.StateOf(&head)
	if err != nil {
		return err
	}
	if !watch.isFree(&head, &state, s.Options.Lease) {
		if state.Term > 0 {
			watch.state = state
			s.setReady(nil)
		}
		if s.Options.Workers == 0 {
			return nil
		}
		return s.assistant.follow(ctx, &head, &state)
	}
	s.assistant.stop()
	t, err := s.beginTerm(asking, &head, state, watch.state)
	if errors.Is(err, tidemark.ErrSequenceConflict) { // another server was faster
		return nil
	}
	if err != nil {
		return err
	}
	watch.own = t.Number
	defer func() { watch.state = t.CurrentState() }()
	return t.lead(ctx)
}
