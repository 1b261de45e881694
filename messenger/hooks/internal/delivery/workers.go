package delivery

import (
	"cmp"
	"context"
	"slices"
	"time"

	"tidemark"
	"tidemark/messenger/hooks/hook"
)

// The state has one position for all workers: that of the slowest. Any server can continue from it, with any number of
// workers.

// addWorkers gives each worker a stream that begins where another does.
func (t *Term) addWorkers(from *Stream) {
	t.firstFeed = from.feed
	for range max(1, t.Options.Workers) {
		s := newStream(t, from.Name)
		s.AdvanceApart(from.position, from.ahead)
		s.feed = from.feed
		s.narrowed = from.narrowed
		s.complete = from.complete
		t.Workers = append(t.Workers, s)
	}
}

// JoinTerm returns this server's part in the term of another, whose state has a division. It has only workers.
func (s *Link) JoinTerm(ctx context.Context, state hook.State) (*Term, error) {
	position, err := tidemark.ParsePosition("history of the division", state.Division.History)
	if err != nil {
		return nil, err
	}
	t, err := s.NewTerm(ctx, state, hook.State{})
	if err != nil {
		return nil, err
	}
	t.Number = state.Term
	t.History = position.History
	t.Streams = nil
	return t, nil
}

// Divide publishes who notifies. Call it before a worker runs: the others count as being here until they report.
func (t *Term) Divide(seats []hook.Seat) {
	start := hook.State{Streams: map[string]hook.Progress{}, ReportedAt: time.Now()}
	t.Workers[0].addTo(&start)
	t.changeState(func(s *hook.State) {
		s.Division = &hook.Division{History: tidemark.Position{History: t.History}.Token(), Seats: seats}
		t.assistants = slices.Repeat([]hook.State{start}, len(seats)-1)
	})
}

// Hear takes the report of the server in a seat other than the first.
func (t *Term) Hear(seat int, report hook.State) {
	t.changeState(func(s *hook.State) {
		t.assistants[seat-1] = report
		if report.LastErrorAt.After(s.LastErrorAt) {
			s.LastError = report.LastError
			s.LastErrorAt = report.LastErrorAt
		}
	})
}

func (t *Term) addAssistant(state, report *hook.State) {
	state.Failing = state.Failing || report.Failing
	state.Blocked = append(state.Blocked, report.Blocked...)
	if report.Gaps > state.Gaps { // most gaps are those of all workers
		state.Gaps = report.Gaps
		state.LastGapAt = report.LastGapAt
	}
	p := report.Streams[hook.StreamUndelivered]
	if silence := time.Since(report.ReportedAt); silence > t.Options.Lease {
		p.LagSeconds += silence.Round(time.Second).Seconds()
	}
	t.addProgress(state, hook.StreamUndelivered, p)
}

func (t *Term) addProgress(state *hook.State, name string, p hook.Progress) {
	if other, found := state.Streams[name]; found {
		p = slower(p, other, t.firstFeed)
	}
	state.Streams[name] = p
}

// slower returns the progress that two workers have both made. One that is still in the first feed owes a gap.
func slower(p, q hook.Progress, firstFeed uint64) hook.Progress {
	pAt, qAt := positionOf(p.Position), positionOf(q.Position)
	pFeed, qFeed := cmp.Or(pAt.Feed, p.Feed), cmp.Or(qAt.Feed, q.Feed)
	if pFeed == qFeed && qAt.Before(pAt) || pFeed != qFeed && qFeed == firstFeed {
		p, q = q, p
	}
	if ahead := cmp.Or(q.Ahead, q.Position); pFeed == qFeed && positionOf(ahead).Before(positionOf(p.Ahead)) {
		p.Ahead = ahead
	}
	p.LagSeconds = max(p.LagSeconds, q.LagSeconds)
	p.Narrowed = p.Narrowed || q.Narrowed
	return p
}

// positionOf takes a text that is no position for the oldest one.
func positionOf(text string) tidemark.ChangePosition {
	at, _ := tidemark.ParseChangePositionText("position", text)
	return at
}

// FindHeld adds the queues in which other servers have held events. The active server sends those of all.
func (t *Term) FindHeld(ctx context.Context) error {
	stored, err := loadHeld(ctx, t.Cluster, t.Options.Name)
	if err != nil {
		return err
	}
	t.held.mu.Lock()
	defer t.held.mu.Unlock()
	for id := range stored.queues {
		t.held.queue(id)
	}
	return nil
}

// ReleaseHeld forgets the queues that the active server has emptied. Only the other servers may call it.
func (t *Term) ReleaseHeld(ctx context.Context) error {
	releases := map[tidemark.TimelineID]func(){}
	for _, q := range t.held.all() {
		releases[q.id] = t.held.beginRead(q)
	}
	if len(releases) == 0 {
		return nil
	}
	stored, err := loadHeld(ctx, t.Cluster, t.Options.Name)
	if err != nil {
		return err
	}
	for id, release := range releases {
		if stored.queues[id] == nil {
			release()
		}
	}
	return nil
}
