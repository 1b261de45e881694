package gateway

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/failstop/pause"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	// reactionTick is how long the reactions of a conversation are gathered for one count.
	reactionTick = 250 * time.Millisecond
	// maxRecalled bounds the redacted entries that are looked up in one tick.
	maxRecalled = 4
)

// reactions sends new counts to the open conversations that leave out reactions. A conversation costs one count in a
// tick, however many look at it. Its methods are safe for concurrent use, and take no other lock.
type reactions struct {
	ctx context.Context
	// cluster reads with the gateway's rights.
	cluster *client.Client

	mu      sync.Mutex
	tallies map[tidemark.TimelineID]*tally
}

// tally is a conversation with viewers. reactions.mu guards it.
type tally struct {
	// viewers has true for those that have lost a frame.
	viewers map[*subscription]bool
	changed changedCounts
	// heard is the last entry that a tail has brought. advanced has a token after it has risen.
	heard    tidemark.SeqID
	advanced chan struct{}
	// due says that the next tick has work, and running that a goroutine waits for it.
	due, running bool
}

// changedCounts says which counts may have changed in a tick.
type changedCounts struct {
	// targets are the newest messages with new reactions, in rising order.
	targets []uint64
	// recalled are redacted entries. A redacted reaction does not tell its target.
	recalled   []tidemark.SeqID
	incomplete bool
}

func (c *changedCounts) add(m *client.Message) (added bool) {
	target, recalled := uint64(targetOf(m)), recalledBy(m)
	if at, known := slices.BinarySearch(c.targets, target); target != 0 && !known {
		c.targets = slices.Insert(c.targets, at, target)
	}
	switch {
	case len(c.targets) > tidemark.MaxCountedTags:
		c.targets = slices.Delete(c.targets, 0, 1)
		c.incomplete = true
	case recalled != 0 && len(c.recalled) < maxRecalled:
		c.recalled = append(c.recalled, recalled)
	case recalled != 0:
		c.incomplete = true
	}
	return target != 0 || recalled != 0
}

// getsCounts reports whether the subscription gets frames "reacted".
func (sub *subscription) getsCounts() bool { return sub.withoutReactions && sub.screen != nil }

// add makes a subscription a viewer. Its feed is live after a SeqId.
func (r *reactions) add(sub *subscription, last tidemark.SeqID) {
	r.mu.Lock()
	defer r.mu.Unlock()
	t := r.tallies[sub.timeline]
	if t == nil {
		t = &tally{viewers: map[*subscription]bool{}, advanced: make(chan struct{}, 1)}
		r.tallies[sub.timeline] = t
	}
	t.viewers[sub] = false
	t.advance(last)
}

func (r *reactions) remove(sub *subscription) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if t := r.tallies[sub.timeline]; t != nil {
		if delete(t.viewers, sub); len(t.viewers) == 0 {
			delete(r.tallies, sub.timeline)
		}
	}
}

func (t *tally) advance(last tidemark.SeqID) {
	t.heard = max(t.heard, last)
	select {
	case t.advanced <- struct{}{}:
	default:
	}
}

// hear takes the next entries of a live feed.
func (r *reactions) hear(e *excerpt) {
	r.mu.Lock()
	defer r.mu.Unlock()
	t := r.tallies[e.timeline]
	if t == nil {
		return
	}
	for i := range e.messages {
		t.due = t.changed.add(&e.messages[i]) || t.due
	}
	t.advance(e.end().seq)
	if t.due && !t.running {
		t.running = true
		go r.run(e.timeline, t)
	}
}

// run does one tick after the other, until one has no work.
func (r *reactions) run(id tidemark.TimelineID, t *tally) {
	for pause.For(r.ctx, reactionTick) {
		changed, heard, due := r.take(t)
		if !due {
			return
		}
		reacted, err := r.count(id, t, changed)
		if err != nil { // the devices ask for themselves, and know when to retry
			reacted = &pb.Reacted{Incomplete: true}
		}
		reacted.Timeline = string(id)
		reacted.LastSeqId = max(reacted.GetLastSeqId(), uint64(heard))
		r.send(t, reactedFrame(reacted))
	}
}

func (r *reactions) take(t *tally) (changed changedCounts, heard tidemark.SeqID, due bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	changed, t.changed = t.changed, changedCounts{}
	t.running = t.due && len(t.viewers) > 0
	t.due = false
	return changed, t.heard, t.running
}

func (r *reactions) count(id tidemark.TimelineID, t *tally, changed changedCounts) (*pb.Reacted, error) {
	ctx, cancel := context.WithTimeout(r.ctx, callTimeout)
	defer cancel()
	mayBeReaction := func(seq tidemark.SeqID) bool {
		m, err := r.cluster.Get(ctx, id, seq)
		return err != nil || m.Silent
	}
	reacted := &pb.Reacted{Incomplete: changed.incomplete || slices.ContainsFunc(changed.recalled, mayBeReaction)}
	if len(changed.targets) == 0 {
		return reacted, nil
	}
	request, counts := &pb.CountTagsRequest{Timeline: string(id), SeqIds: changed.targets}, &pb.CountTagsResponse{}
	if err := r.cluster.Forward(ctx, pb.TimelineService_CountTags_FullMethodName, request, counts); err != nil {
		return nil, err
	}
	reacted.LastSeqId = counts.GetLastSeqId()
	reacted.Summaries = sharedSummaries(changed.targets, counts.GetSummaries())
	return reacted, r.awaitTail(ctx, t, tidemark.SeqID(counts.GetLastSeqId()))
}

// sharedSummaries returns one for each target, also if it has no reaction left, with what is the same for all users.
func sharedSummaries(targets []uint64, counted []*pb.MessageSummary) (summaries []*pb.MessageSummary) {
	byTarget := map[uint64][]*pb.ReactionCount{}
	for _, summary := range counted {
		for _, reaction := range summary.GetReactions() {
			reaction.Own = false
		}
		byTarget[summary.GetSeqId()] = summary.GetReactions()
	}
	for _, seq := range targets {
		summaries = append(summaries, &pb.MessageSummary{SeqId: seq, Reactions: byTarget[seq]})
	}
	return summaries
}

// awaitTail waits until a tail has brought an entry. The gateway has then acted on every loss of access before it, so
// no viewer gets a count from after its removal.
func (r *reactions) awaitTail(ctx context.Context, t *tally, last tidemark.SeqID) error {
	for {
		r.mu.Lock()
		heard := t.heard
		r.mu.Unlock()
		if heard >= last {
			return nil
		}
		select {
		case <-t.advanced:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (r *reactions) send(t *tally, shared *frame) {
	r.mu.Lock()
	viewers := maps.Clone(t.viewers)
	r.mu.Unlock()
	for sub, lost := range viewers {
		f := reactedFor(shared, sub.first, lost)
		viewers[sub] = f != nil && !sub.offerSpare(f)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for sub := range t.viewers {
		t.viewers[sub] = viewers[sub]
		t.due = t.due || viewers[sub]
	}
}

// reactedFor returns the frame for a viewer who sees the messages from first on, or nil if it has no news.
func reactedFor(shared *frame, first tidemark.SeqID, lost bool) *frame {
	all := shared.content.GetReacted()
	visible, incomplete := all.GetSummaries(), lost || all.GetIncomplete()
	for len(visible) > 0 && visible[0].GetSeqId() < uint64(first) {
		visible = visible[1:]
	}
	switch {
	case len(visible) == 0 && !incomplete:
		return nil
	case len(visible) == len(all.GetSummaries()) && !lost:
		return shared
	}
	return reactedFrame(&pb.Reacted{
		Timeline: all.GetTimeline(), LastSeqId: all.GetLastSeqId(), Summaries: visible, Incomplete: incomplete,
	})
}

func reactedFrame(reacted *pb.Reacted) *frame {
	return newFrame(&pb.GatewayFrame{Content: &pb.GatewayFrame_Reacted{Reacted: reacted}})
}

// offerSpare queues a frame that must not take the room of messages, and reports whether there was room.
func (sub *subscription) offerSpare(f *frame) bool {
	s := sub.session
	s.mu.Lock()
	defer s.mu.Unlock()
	room := s.out.hasSpareRoom()
	if room && s.subscriptions.find(sub.timeline) == sub {
		s.enqueue(f)
	}
	return room
}
