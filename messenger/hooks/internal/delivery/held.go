package delivery

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/failstop/pause"
	"tidemark/messenger/hooks/hook"
)

const (
	// maxHeldQueues bounds the timelines that are held. Beyond it, a bad event holds up its stream.
	maxHeldQueues = 1000
	// skippedAnswer stands for the endpoint's answer in a refused event that an operator has given up.
	skippedAnswer = "skipped by an operator"
)

// subjectOf names what an event is in order with: its timeline, or for presence and a badge its user.
func subjectOf(e *hook.Event) string { return cmp.Or(string(e.Timeline), e.User, e.Type) }

// heldQueues are the timelines whose events wait behind a bad one. Each has a queue in the cluster, so the stream's
// position can pass them. It is safe for concurrent use.
type heldQueues struct {
	name string

	mu     sync.Mutex
	queues map[tidemark.TimelineID]*heldQueue
}

// heldQueue has the events of one stream and subject, without content. Its first event is the bad one.
type heldQueue struct {
	id tidemark.TimelineID
	// writers and writes count the appends in flight and those that have ended. heldQueues.mu guards both.
	writers, writes int

	// Only the stream of held events uses the rest.
	size    requestSize
	blocked hook.Blocked
	// moved says that an event was settled in this term. Until then, the first one is known to be bad.
	moved   bool
	backoff time.Duration
	due     time.Time
}

// loadHeld finds the queues that have events.
func loadHeld(ctx context.Context, c *client.Client, name string) (*heldQueues, error) {
	h := &heldQueues{name: name, queues: map[tidemark.TimelineID]*heldQueue{}}
	for head, err := range c.Timelines(ctx, hook.HeldPrefixOf(name)) {
		if err != nil {
			return nil, err
		}
		if head.Count > 0 {
			h.queue(head.ID)
		}
	}
	return h, nil
}

// queueOf returns the timeline of the queue for an event.
func (h *heldQueues) queueOf(stream string, e *hook.Event) tidemark.TimelineID {
	id := hook.HeldPrefixOf(h.name) + stream + "/" + subjectOf(e)
	if len(id) > tidemark.MaxTimelineIDBytes {
		id = hook.HeldPrefixOf(h.name) + hook.IDOf(id)
	}
	return tidemark.TimelineID(id)
}

// queue returns a queue, which it adds if necessary. The caller holds mu.
func (h *heldQueues) queue(id tidemark.TimelineID) *heldQueue {
	if h.queues[id] == nil {
		h.queues[id] = &heldQueue{id: id, size: requestSize{limit: 1}}
	}
	return h.queues[id]
}

func (h *heldQueues) count() int {
	h.mu.Lock()
	defer h.mu.Unlock()
	return len(h.queues)
}

func (h *heldQueues) isFull() bool { return h.count() >= maxHeldQueues }

// among returns the ids of the events that must go to a queue, or nil if there is no queue.
func (h *heldQueues) among(stream string, events []hook.Event) map[string]bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	if len(h.queues) == 0 {
		return nil
	}
	held := map[string]bool{}
	for i := range events {
		if h.queues[h.queueOf(stream, &events[i])] != nil {
			held[events[i].ID] = true
		}
	}
	return held
}

// beginWrite keeps the queues of the drafts from being released until end is called.
func (h *heldQueues) beginWrite(drafts []client.Draft) (end func()) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for i := range drafts {
		h.queue(drafts[i].Timeline).writers++
	}
	return func() {
		h.mu.Lock()
		defer h.mu.Unlock()
		for i := range drafts {
			q := h.queues[drafts[i].Timeline]
			q.writers--
			q.writes++
		}
	}
}

// beginRead returns what releases a queue if the read finds it empty. That fails if an append has overlapped the read.
func (h *heldQueues) beginRead(q *heldQueue) (release func()) {
	h.mu.Lock()
	defer h.mu.Unlock()
	writes := q.writes
	return func() {
		h.mu.Lock()
		defer h.mu.Unlock()
		if q.writers == 0 && q.writes == writes {
			delete(h.queues, q.id)
		}
	}
}

func (h *heldQueues) all() []*heldQueue {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Collect(maps.Values(h.queues))
}

// hold appends events to their queues.
func (s *Stream) hold(ctx context.Context, events []hook.Event) error {
	drafts := make([]client.Draft, len(events))
	for i := range events {
		e := &events[i]
		var err error
		if drafts[i], err = s.draftOf(e, s.held.queueOf(s.Name, e)); err != nil {
			return err
		}
	}
	defer s.held.beginWrite(drafts)()
	if err := s.keep(ctx, drafts); err != nil {
		return fmt.Errorf("cannot hold events: %w", err)
	}
	return nil
}

// RetryHeld is a round of StreamHeld. It makes one attempt for each queue whose pause has ended.
func (s *Stream) RetryHeld(ctx context.Context) error {
	busy := false
	for _, q := range s.held.all() {
		if time.Now().Before(q.due) && !s.isSkipped(q.blocked.ID) {
			continue
		}
		n, err := s.sendQueued(ctx, q)
		if ctx.Err() != nil {
			return nil
		}
		if err != nil {
			s.noteError(s.Name, err)
			q.due = time.Now().Add(s.lengthen(&q.backoff))
		} else if n > 0 {
			busy = true
			q.moved = true
			q.blocked = hook.Blocked{}
			q.backoff = 0
			q.due = time.Time{}
		}
		s.publishHeld()
	}
	if !busy {
		pause.For(ctx, firstBackoff)
	}
	return nil
}

func (q *heldQueue) blame(e *hook.Event) {
	if q.blocked.ID != e.ID {
		q.blocked = blockedAs(e)
		q.blocked.Held = true
	}
}

// publishHeld names the bad events of all queues in the status.
func (s *Stream) publishHeld() {
	var blocked []hook.Blocked
	for _, q := range s.held.all() {
		if q.blocked.ID != "" {
			blocked = append(blocked, q.blocked)
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.blocked = blocked
}

// sendQueued settles the first events of a queue, and returns their number. It releases a queue that is empty.
func (s *Stream) sendQueued(ctx context.Context, q *heldQueue) (n int, err error) {
	release := s.held.beginRead(q)
	first, events, err := s.readKept(ctx, q.id, q.size.limit)
	if err != nil {
		return 0, err
	}
	if len(events) == 0 {
		release()
		return 0, nil
	}
	if !q.moved {
		q.blame(&events[0])
		s.publishHeld()
	}
	if s.isSkipped(events[0].ID) {
		n, err = s.giveUp(ctx, q)
	} else if n, err = s.sendKept(ctx, &q.size, events); err != nil && n == 1 {
		q.blame(&events[0])
	}
	if err != nil || n == 0 {
		return 0, err
	}
	_, err = s.Cluster.Trim(ctx, q.id, first+tidemark.SeqID(n))
	return n, err
}

// giveUp keeps the first event of a queue as refused, and returns how many it has kept. The notifications of other
// users about the same message go with it.
func (s *Stream) giveUp(ctx context.Context, q *heldQueue) (n int, err error) {
	_, events, err := s.readKept(ctx, q.id, tidemark.MaxPageMessages)
	if err != nil || len(events) == 0 || !s.isSkipped(events[0].ID) {
		return 0, err
	}
	bad := &events[0]
	n = 1
	for n < len(events) && bad.Inbox != "" && events[n].Type == bad.Type && events[n].SeqID == bad.SeqID {
		n++
	}
	return n, s.keepRefused(ctx, events[:n], skippedAnswer)
}
