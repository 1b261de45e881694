package delivery

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/messenger/hooks/hook"
)

// maxErrorRunes keeps a State within the 4 KiB of attributes, also if JSON escapes every character.
const maxErrorRunes = 200

// Term is the time for which one server is active.
type Term struct {
	*Link
	// Number and History must be set before a stream runs.
	Number  tidemark.SeqID
	History tidemark.History
	// Workers has this server's streams of notifications, and Streams all others.
	Streams, Workers []*Stream
	// firstFeed is the change feed in which the workers have begun.
	firstFeed uint64
	held      *heldQueues
	// resendThrough and skipped are the ResendAttribute and the SkipAttribute as of the last report.
	resendThrough atomic.Uint64
	skipped       atomic.Pointer[[]string]

	stateMu sync.Mutex
	// state lacks what the streams know.
	state hook.State
	// assistants has the last report of each other server of the division.
	assistants []hook.State
	// lastGaps has the reason and start of each stream's last gap, which is counted once however often it is sent.
	lastGaps map[string]string
}

// NewTerm continues from the state that the former server has reported. remembered is the last state that this server
// has seen before.
func (s *Link) NewTerm(ctx context.Context, former, remembered hook.State) (t *Term, err error) {
	t = &Term{Link: s, lastGaps: map[string]string{}, state: former}
	t.state.Stopped = false
	t.state.Division = nil
	if err := t.openStreams(ctx, &former, &remembered); err != nil {
		return nil, err
	}
	// The queues come after the positions, so they have every held event that a position has passed.
	t.held, err = loadHeld(ctx, s.Cluster, s.Options.Name)
	return t, err
}

// Obey takes the requests of operators from the head of the hook's timeline.
func (t *Term) Obey(head *client.Timeline) {
	through, _ := strconv.ParseUint(head.Attributes[hook.ResendAttribute], 10, 64) // anything else asks for nothing
	t.resendThrough.Store(through)
	t.skipped.Store(new(strings.Fields(head.Attributes[hook.SkipAttribute])))
}

// CurrentState returns what the server would report now.
func (t *Term) CurrentState() hook.State {
	o := t.Options
	t.stateMu.Lock()
	state := t.state
	assistants := slices.Clone(t.assistants)
	t.stateMu.Unlock()
	address, _ := hook.ParseURL(o.URL) // Check has parsed it
	state.Server = o.Instance
	state.Term = t.Number
	state.ReportedAt = time.Now().UTC()
	state.LeaseSeconds = o.Lease.Seconds()
	state.Endpoint = address.Scheme + "://" + address.Host
	state.Prefix = o.Prefix
	state.Events = o.Events
	state.Streams = map[string]hook.Progress{}
	state.Held = t.held.count()
	state.Failing = false
	state.Blocked = nil
	for _, s := range slices.Concat(t.Streams, t.Workers) {
		s.addTo(&state)
	}
	for i := range assistants {
		t.addAssistant(&state, &assistants[i])
	}
	slices.SortFunc(state.Blocked, func(a, b hook.Blocked) int { return a.Since.Compare(b.Since) })
	return state
}

func (t *Term) changeState(change func(*hook.State)) {
	t.stateMu.Lock()
	defer t.stateMu.Unlock()
	change(&t.state)
}

func (t *Term) noteError(stream string, err error) {
	t.Lines.Warn(t.Logger, stream, "an attempt has failed, and will be repeated", "stream", stream, "error", err)
	t.changeState(func(s *hook.State) {
		s.LastError = fmt.Sprintf("%.*s", maxErrorRunes, err)
		s.LastErrorAt = time.Now().UTC()
	})
}

// noteGap raises the alarm before the endpoint has heard of the gap: it may be down.
func (t *Term) noteGap(gap *hook.Event) {
	t.changeState(func(s *hook.State) {
		key := gap.Reason + " " + gap.From
		if t.lastGaps[gap.Stream] == key {
			return
		}
		t.lastGaps[gap.Stream] = key
		s.Gaps++
		s.LastGapAt = time.Now().UTC()
		t.Metrics.Gaps.Inc()
		t.Logger.Error("the hook has a gap: its endpoint may lack events, or have some that the cluster has lost",
			"stream", gap.Stream, "reason", gap.Reason, "from", gap.From)
	})
}
