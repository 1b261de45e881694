package gateway

import (
	"context"
	"errors"
	"math"
	"slices"
	"strings"
	"time"

	"tidemark"
	"tidemark/client"
)

// The hub follows each timeline with the gateway's own rights, and shares what it gets. This file keeps from a
// participant what lies before its join or after its removal.
//
// Every tail of the hub follows the removal trail as it does the audit trail, so the gateway acts on a removal before
// it gets any later message. A removal names its users, and costs the sessions of others nothing.

// removalWait bounds how long signals and receipts wait for the removals before them. They may be lost.
const removalWait = time.Second

// hearRemovals is hear for an event of the removal trail.
func (g *Gateway) hearRemovals(event *client.TailEvent) {
	t := &g.trail
	t.mu.Lock()
	defer t.mu.Unlock()
	before := t.removals
	if event.Trimmed > t.removals+1 { // anybody may have been in there
		t.removals = event.Trimmed - 1
		g.apply(anyChange)
	}
	for i := range event.Messages {
		if removal := &event.Messages[i]; removal.SeqID > t.removals {
			t.removals = removal.SeqID
			g.applyRemoval(removal)
		}
	}
	if t.removals != before {
		close(t.removalsHeard)
		t.removalsHeard = make(chan struct{})
	}
}

func (g *Gateway) applyRemoval(removal *client.Message) {
	timeline := removal.Attributes["timeline"]
	switch removal.Type {
	case tidemark.RemovalOfUsers:
		g.removals.Add(1)
		g.audiences.doubt(timeline)
		users := strings.Split(strings.TrimSuffix(string(removal.Payload), "\n"), "\n")
		for _, s := range g.sessionsOfAll(plantedRemovalUnheard(users)) {
			s.doubtParticipation(tidemark.TimelineID(timeline))
		}
	case tidemark.RemovalOfReadMarks:
		g.apply(change{grants: true, scope: timeline, ofReadMarks: true})
	default:
		g.apply(anyChange)
	}
}

// awaitRemovals reports whether the gateway has acted on the removal trail up to a SeqId, within removalWait.
func (g *Gateway) awaitRemovals(last tidemark.SeqID) bool {
	t := &g.trail
	if last == 0 || !g.cluster.secure {
		return true
	}
	for late := time.After(removalWait); ; {
		t.mu.Lock()
		heard, more := t.removals >= last, t.removalsHeard
		t.mu.Unlock()
		if heard {
			return true
		}
		select {
		case <-more:
		case <-late:
			return false
		}
	}
}

// catchUpWithRemovals returns nil when the gateway has acted on all removals so far. What it has read before the call
// then reaches nobody who was removed before that read.
func (g *Gateway) catchUpWithRemovals(ctx context.Context) error {
	if !g.cluster.secure {
		return nil
	}
	trail, err := g.cluster.own.Timeline(ctx, tidemark.RemovalTrail)
	switch {
	case errors.Is(err, tidemark.ErrTimelineNotFound):
		return nil
	case err == nil && !g.awaitRemovals(trail.Last):
		return tidemark.ErrStale
	}
	return err
}

// narrowed returns the frames that a participant gets for the messages. To the participant the timeline is trimmed
// before first, as it is in the answers of a node.
func (e *excerpt) narrowed(first tidemark.SeqID) (frames []*frame) {
	own := *e
	own.encoded = nil
	for len(own.messages) > 0 && own.messages[0].SeqID < first {
		own.previous = own.messages[0].Digest
		own.messages = own.messages[1:]
		frames = []*frame{trimmedFrame(e.timeline, first)}
	}
	if len(own.messages) == 0 {
		return frames
	}
	own.messages = slices.Clone(own.messages)
	for i := range own.messages {
		m := &own.messages[i]
		m.Gap = gapFrom(m, first)
		if m.Source == nil && m.Revises != nil && m.Revises.SeqID != 0 && m.Revises.SeqID < first {
			m.Type = ""
			m.Payload = nil
			m.Attributes = nil
			m.Withheld = nil
			m.Revises = new(*m.Revises) // the other members get the original
			m.Revises.Gone = true
			m.Revises.Superseded = false
		}
	}
	return append(frames, own.frameOrHead())
}

// oldestShown returns the lowest SeqId of which messages may show something.
func oldestShown(messages []client.Message) tidemark.SeqID {
	oldest := tidemark.SeqID(math.MaxUint64)
	for i := range messages {
		m := &messages[i]
		oldest = min(oldest, m.SeqID)
		if m.Source == nil && m.Gap != nil {
			oldest = min(oldest, m.Gap.After+1)
		}
		if m.Source == nil && m.Revises != nil && !m.Revises.Compacted {
			oldest = min(oldest, m.Revises.SeqID)
		}
	}
	return oldest
}

// showsBefore reports whether the excerpt has something of a message before a SeqId.
func (e *excerpt) showsBefore(first tidemark.SeqID) bool { return e.oldest != 0 && e.oldest < first }

// may is cluster.may for what the gateway goes on serving.
func (g *Gateway) may(
	ctx context.Context, token string, verb tidemark.Verbs, id tidemark.TimelineID,
) (client.Decision, error) {
	d, err := g.cluster.may(ctx, token, verb, id)
	if err != nil {
		return d, err
	}
	return d, allows(&d, verb)
}
