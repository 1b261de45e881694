package hooks

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/failstop/pause"
	"tidemark/internal/overload/ratelog"
)

const (
	// reportsPerLease is how often in a lease the active server reports, and the others look.
	reportsPerLease = 10
	// readAhead is two pages of the change feed. What a node sends ahead is dropped when the feed is opened anew.
	readAhead = 512 << 10
)

// Server is one server of a hook. It is active, or stands by.
type Server struct {
	options  *Options
	logger   *slog.Logger
	lines    ratelog.Lines[string]
	cluster  *client.Client
	unread   unreadCalls
	expiry   expiryGuard
	endpoint *endpoint
	metrics  *metrics
	// lastLedger is that of this server's last term, in lastHistory. It outlasts a restore of an older backup.
	lastLedger  *ledger
	lastHistory tidemark.History
	// principal is the sender of what the server appends. Any other one would need the verb append-as.
	principal string
	// active is nil while the server stands by.
	active  atomic.Pointer[term]
	unready atomic.Pointer[error]
}

// New checks the options, and returns a server that does nothing before Run.
func New(o Options) (s *Server, err error) {
	if err := o.Check(); err != nil {
		return nil, err
	}
	o.Events = slices.Compact(slices.Sorted(slices.Values(o.Events)))
	s = &Server{options: &o, logger: o.Logger.With("hook", o.Name)}
	s.setReady(errors.New("the server has not reached the cluster yet"))
	own := []client.Option{
		client.WithLogger(o.Logger), client.WithObserver(s.observe), client.WithWithheld(),
		client.WithDialOptions(grpc.WithStaticStreamWindowSize(readAhead)),
		client.WithDialOptions(grpc.WithChainUnaryInterceptor(s.unread.observe)),
	}
	if s.cluster, err = o.Credentials.Client(o.Endpoints, append(own, o.ClientOptions...)...); err != nil {
		return nil, err
	}
	s.unread.cluster = s.cluster
	s.unread.prefix = o.Prefix
	s.expiry.cluster = s.cluster
	s.metrics = newMetrics(s)
	s.endpoint = newEndpoint(s.options, s.metrics)
	return s, nil
}

// Close disconnects from the cluster. Call it after Run has returned.
func (s *Server) Close() error {
	s.endpoint.http.CloseIdleConnections()
	return s.cluster.Close()
}

// Ready returns nil while the cluster answers and has a position of the hook: no later event can be missed. It does
// not depend on the endpoint, or on which server is active.
func (s *Server) Ready() error { return *s.unready.Load() }

func (s *Server) setReady(err error) { s.unready.Store(&err) }

// Run works until ctx ends, and then returns nil. It waits for a cluster that is down. It returns an error only if the
// cluster refuses the server at its first contact.
func (s *Server) Run(ctx context.Context) error {
	var watch standby
	for admitted := false; ctx.Err() == nil; pause.For(ctx, s.options.Lease/reportsPerLease) {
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
			s.setReady(err)
			s.lines.Warn(s.logger, "cluster", "cannot keep the state of the hook in the cluster", "error", err)
		}
	}
	return nil
}

// signIn learns the server's principal, and finds missing grants. The cluster would answer some calls without them, and
// leave out inboxes or unread counts in silence.
func (s *Server) signIn(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, s.options.Lease)
	defer cancel()
	me, err := s.cluster.Access().WhoAmI(ctx)
	if err != nil {
		return err
	}
	s.principal = me.GetPrincipal()
	const read, ackAny = tidemark.VerbRead, tidemark.VerbAckAny
	type need struct {
		verbs tidemark.Verbs
		// The verbs are needed on all timelines with the prefix, of which one is tried.
		prefix string
	}
	o := s.options
	needs := []need{
		{read | tidemark.VerbAppend | tidemark.VerbTrim | tidemark.VerbRecipients, string(timelineOf(o.Name)) + "/"},
	}
	if o.wantsChanges() || o.wants(TypeUndelivered) {
		needs = append(needs, need{read | tidemark.VerbChanges, o.Prefix})
	}
	if o.wants(TypeUndelivered) {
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
	if o.wants(TypePresence) {
		return s.checkGrant(ctx, tidemark.VerbAudit, "", "on the cluster, for the event presence")
	}
	return nil
}

func (s *Server) checkGrant(ctx context.Context, verbs tidemark.Verbs, id tidemark.TimelineID, where string) error {
	has, err := s.cluster.Access().Can(ctx, "", id)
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
	state State
}

// isFree reports whether no other server is active.
func (w *standby) isFree(head *client.Timeline, state *State, lease time.Duration) bool {
	if report := head.Attributes[stateAttribute]; w.since.IsZero() || head.Last != w.term || report != w.report {
		w.term = head.Last
		w.report = report
		w.since = time.Now()
	}
	return head.Count == 0 || head.Last == w.own || state.Stopped && state.Term == head.Last ||
		time.Since(w.since) >= max(lease, seconds(state.LeaseSeconds))
}

// leadIfFree takes over if no other server is active, and then returns when the term ends.
func (s *Server) leadIfFree(ctx context.Context, watch *standby) error {
	asking, cancel := context.WithTimeout(ctx, s.options.Lease)
	defer cancel()
	id := timelineOf(s.options.Name)
	head, err := s.cluster.Timeline(asking, id)
	if errors.Is(err, tidemark.ErrTimelineNotFound) {
		// This creates the timeline, and tells where its SeqIDs continue if it was deleted.
		head, err = s.cluster.UpdateTimeline(asking, id, map[string]string{"kind": "hook"})
	}
	if err != nil {
		return err
	}
	state, err := stateOf(&head)
	if err != nil {
		return err
	}
	if !watch.isFree(&head, &state, s.options.Lease) {
		if state.Term > 0 {
			watch.state = state
			s.setReady(nil)
		}
		return nil
	}
	t, err := s.beginTerm(asking, &head, state, watch.state)
	if errors.Is(err, tidemark.ErrSequenceConflict) { // another server was faster
		return nil
	}
	if err != nil {
		return err
	}
	watch.own = t.number
	defer func() { watch.state = t.currentState() }()
	return t.lead(ctx)
}
