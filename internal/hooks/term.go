package hooks

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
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
	streams map[string]*stream
	// resendThrough is the resendAttribute as of the last report.
	resendThrough atomic.Uint64

	stateMu sync.Mutex
	// state lacks what the streams know.
	state State
	// gapsFrom has the position of each stream's last gap, which is counted once however often it is sent.
	gapsFrom map[string]string
}

// beginTerm takes over from the server that has reported the state. Its error wraps tidemark.ErrSequenceConflict if
// another server has begun a term since head was read.
func (s *Server) beginTerm(ctx context.Context, head *client.Timeline, former State) (*term, error) {
	o := s.options
	t := &term{Server: s, streams: map[string]*stream{}, gapsFrom: map[string]string{}, state: former}
	// The positions come before the message. A server that stalls in between could otherwise store a later "now" than
	// its successor has begun at.
	for name, wanted := range map[string]bool{
		StreamChanges: o.wantsChanges(), StreamUndelivered: o.wants(TypeUndelivered),
		streamPresence: o.wants(TypePresence), streamResend: true,
	} {
		if !wanted {
			continue
		}
		t.streams[name] = &stream{term: t, name: name, limit: o.Batch, complete: time.Now()}
		if err := t.streams[name].resume(ctx, &former); err != nil {
			return nil, err
		}
	}
	draft := client.Draft{Timeline: head.ID, Sender: s.principal, Type: termType, Payload: []byte(o.Instance)}
	appended, err := s.cluster.Append(ctx, draft, client.ExpectLastSeqID(head.Last))
	if err != nil {
		return nil, err
	}
	t.number = appended.SeqID
	if head.Count > 2*keptTerms {
		_, _ = s.cluster.TrimToNewest(ctx, head.ID, keptTerms) // the next term tries again
	}
	if former.Term > 0 && former.Prefix != o.Prefix {
		s.logger.Warn("the hook continues with another prefix", "was", former.Prefix, "prefix", o.Prefix)
	}
	return t, nil
}

func (s *stream) followsFeed() bool { return s.name == StreamChanges || s.name == StreamUndelivered }

// resume sets the position at which the stream begins.
func (s *stream) resume(ctx context.Context, former *State) (err error) {
	if p, known := former.Streams[s.name]; known {
		s.complete = former.ReportedAt.Add(-seconds(p.LagSeconds))
		s.position, err = tidemark.ParseChangePositionText("position of the stream "+s.name, p.Position)
		return err
	}
	if !s.followsFeed() || s.options.FromStart && former.Term == 0 {
		return nil
	}
	// Whatever the first batch has is younger than the hook, but the hook is not ready yet.
	feed, err := s.cluster.Changes(client.ChangesFromNow(), client.ChangesOf(s.options.Prefix))
	if err != nil {
		return err
	}
	defer feed.Close()
	batch, err := feed.Next(ctx)
	s.position = batch.Position
	return err
}

// lead runs the streams until ctx ends, another server takes over, or the cluster takes no report for a lease.
func (t *term) lead(ctx context.Context) error {
	leading, end := context.WithCancel(ctx)
	defer end()
	if err := t.report(leading, false); err != nil {
		return unlessReplaced(err)
	}
	t.logger.Info("this server is active", "term", t.number)
	t.active.Store(t)
	defer t.active.Store(nil)
	t.setReady(nil)
	var running sync.WaitGroup
	for _, s := range t.streams {
		running.Go(func() { s.run(leading, s.round()) })
	}
	var err error
	for err == nil && pause.For(ctx, t.options.Lease/reportsPerLease) {
		err = t.report(ctx, false)
	}
	end()
	running.Wait()
	t.metrics.notices.Set(0)
	if ctx.Err() == nil {
		t.logger.Warn("this server stands by", "cause", err)
		return unlessReplaced(err)
	}
	last, cancel := context.WithTimeout(context.WithoutCancel(ctx), lastReportTimeout)
	defer cancel()
	if err := t.report(last, true); unlessReplaced(err) != nil {
		t.logger.Warn("cannot store the last position; the next server repeats some events", "error", err)
	}
	return nil
}

func unlessReplaced(err error) error {
	if errors.Is(err, errReplaced) {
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
		return (&undelivered{stream: s}).follow
	case streamPresence:
		return (&presence{stream: s, online: map[string]int{}}).sendChanged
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
	text, err := json.Marshal(state)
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
	state.Failing = false
	for name, s := range t.streams {
		progress, failing := s.progress()
		state.Failing = state.Failing || failing
		if s.followsFeed() {
			state.Streams[name] = progress
		}
	}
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
		if from, noted := t.gapsFrom[gap.Stream]; noted && from == gap.From {
			return
		}
		t.gapsFrom[gap.Stream] = gap.From
		s.Gaps++
		s.LastGapAt = time.Now().UTC()
		t.metrics.gaps.Inc()
		t.logger.Error("the change feed no longer has the next events; they are lost to this hook",
			"stream", gap.Stream, "reason", gap.Reason, "from", gap.From)
	})
}
