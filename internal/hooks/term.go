package hooks

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/failstop/pause"
)

const (
	// termType is that of the message with which a server takes over.
	termType = "tidemark.hooks.term"
	// keptTerms is how many takeovers the timeline of a hook shows.
	keptTerms = 100
	// maxErrorRunes keeps a State within the 4 KiB of attributes, also if JSON escapes every character.
	maxErrorRunes = 200
	// lastReportTimeout bounds how long a server that stops waits for the cluster.
	lastReportTimeout = 5 * time.Second
)

var errReplaced = errors.New("another server has taken over")

// term is the time for which one server is active.
type term struct {
	*Server
	number  tidemark.SeqID
	history tidemark.History
	streams map[string]*stream
	held    *heldQueues
	// resendThrough and skipped are the resendAttribute and the skipAttribute as of the last report.
	resendThrough atomic.Uint64
	skipped       atomic.Pointer[[]string]
	// hasDoubts says that somebody else may have written to the journal of StreamUndelivered.
	hasDoubts atomic.Bool

	stateMu sync.Mutex
	// state lacks what the streams know.
	state State
	// lastGaps has the reason and start of each stream's last gap, which is counted once however often it is sent.
	lastGaps map[string]string
}

// beginTerm takes over from the server that has reported the state. remembered is the last state that this server has
// seen before. The error wraps tidemark.ErrSequenceConflict if another server has begun a term since head was read.
func (s *Server) beginTerm(ctx context.Context, head *client.Timeline, former, remembered State) (t *term, err error) {
	o := s.options
	t = &term{Server: s, streams: map[string]*stream{}, lastGaps: map[string]string{}, state: former}
	// The positions come before the message. A server that stalls in between could otherwise store a later "now" than
	// its successor has begun at.
	if err := t.openStreams(ctx, &former, &remembered); err != nil {
		return nil, err
	}
	// The queues come after the positions, so they have every held event that a position has passed.
	if t.held, err = loadHeld(ctx, s.cluster, o.Name); err != nil {
		return nil, err
	}
	draft := client.Draft{Timeline: head.ID, Sender: s.principal, Type: termType, Payload: []byte(o.Instance)}
	appended, err := s.cluster.Append(ctx, draft, client.ExpectLastSeqID(head.Last))
	if err != nil {
		return nil, err
	}
	t.number = appended.SeqID
	t.history = appended.Position.History
	if head.Count > 2*keptTerms {
		_, _ = s.cluster.TrimToNewest(ctx, head.ID, keptTerms) // the next term tries again
	}
	t.warnOfChanges(&former)
	return t, nil
}

// lead runs the streams until ctx ends, another server takes over, the cluster takes no report for a lease, or its
// history changes.
func (t *term) lead(ctx context.Context) error {
	// After a restore, the next term goes on from the restored positions, queues and notices. These fit together.
	if !t.history.IsZero() {
		ctx = client.IfHistoryOf(ctx, tidemark.Position{History: t.history})
	}
	leading, end := context.WithCancelCause(ctx)
	defer end(nil)
	if err := t.report(leading, false); err != nil {
		return unlessReplaced(err)
	}
	t.logger.Info("this server is active", "term", t.number)
	t.active.Store(t)
	defer t.active.Store(nil)
	t.setReady(nil)
	var running sync.WaitGroup
	for _, s := range t.streams {
		running.Go(func() { end(s.run(leading, s.round())) })
	}
	for pause.For(leading, t.options.Lease/reportsPerLease) {
		if err := t.report(leading, false); err != nil {
			end(err)
		}
	}
	running.Wait()
	t.metrics.notices.Set(0)
	if ctx.Err() == nil {
		t.logger.Warn("this server stands by", "cause", context.Cause(leading))
		return unlessReplaced(context.Cause(leading))
	}
	last, cancel := context.WithTimeout(context.WithoutCancel(ctx), lastReportTimeout)
	defer cancel()
	if err := t.report(last, true); unlessReplaced(err) != nil {
		t.logger.Warn("cannot store the last position; the next server repeats some events", "error", err)
	}
	return nil
}

func unlessReplaced(err error) error {
	if errors.Is(err, errReplaced) || errors.Is(err, tidemark.ErrHistoryChanged) {
		return nil
	}
	return err
}

// round returns what the stream repeats.
func (s *stream) round() func(context.Context) error {
	switch s.name {
	case StreamChanges:
		return s.sendChanges
	case StreamUndelivered:
		u := &undelivered{stream: s}
		s.beforeGap = u.oweSweep
		return u.follow
	case streamPresence:
		return (&presence{stream: s, online: map[string]int{}}).sendChanged
	case streamHeld:
		return s.retryHeld
	}
	return s.resend
}

// report stores the state. The reply tells whether this server is still the active one.
func (t *term) report(ctx context.Context, stopped bool) error {
	// With the pause before it, a report ends before the lease does.
	ctx, cancel := context.WithTimeout(ctx, t.options.Lease*(reportsPerLease-2)/reportsPerLease)
	defer cancel()
	state := t.currentState()
	state.Stopped = stopped
	text, err := state.encode()
	if err != nil {
		return err
	}
	attributes := map[string]string{stateAttribute: string(text)}
	head, err := t.cluster.UpdateTimeline(ctx, timelineOf(t.options.Name), attributes)
	if err != nil {
		return err
	}
	if head.Last != t.number {
		return errReplaced
	}
	through, _ := strconv.ParseUint(head.Attributes[resendAttribute], 10, 64) // anything else asks for nothing
	t.resendThrough.Store(through)
	t.skipped.Store(new(strings.Fields(head.Attributes[skipAttribute])))
	return nil
}

func (t *term) currentState() State {
	o := t.options
	t.stateMu.Lock()
	state := t.state
	t.stateMu.Unlock()
	address, _ := ParseURL(o.URL) // Check has parsed it
	state.Server = o.Instance
	state.Term = t.number
	state.ReportedAt = time.Now().UTC()
	state.LeaseSeconds = o.Lease.Seconds()
	state.Endpoint = address.Scheme + "://" + address.Host
	state.Prefix = o.Prefix
	state.Events = o.Events
	state.Streams = map[string]Progress{}
	state.Held = t.held.count()
	state.Failing = false
	state.Blocked = nil
	for _, s := range t.streams {
		s.addTo(&state)
	}
	slices.SortFunc(state.Blocked, func(a, b Blocked) int { return a.Since.Compare(b.Since) })
	return state
}

func (t *term) changeState(change func(*State)) {
	t.stateMu.Lock()
	defer t.stateMu.Unlock()
	change(&t.state)
}

func (t *term) noteError(stream string, err error) {
	t.lines.Warn(t.logger, stream, "an attempt has failed, and will be repeated", "stream", stream, "error", err)
	t.changeState(func(s *State) {
		s.LastError = fmt.Sprintf("%.*s", maxErrorRunes, err)
		s.LastErrorAt = time.Now().UTC()
	})
}

// noteGap raises the alarm before the endpoint has heard of the gap: it may be down.
func (t *term) noteGap(gap *Event) {
	t.changeState(func(s *State) {
		key := gap.Reason + " " + gap.From
		if t.lastGaps[gap.Stream] == key {
			return
		}
		t.lastGaps[gap.Stream] = key
		s.Gaps++
		s.LastGapAt = time.Now().UTC()
		t.metrics.gaps.Inc()
		t.logger.Error("the hook has a gap: its endpoint may lack events, or have some that the cluster has lost",
			"stream", gap.Stream, "reason", gap.Reason, "from", gap.From)
	})
}
