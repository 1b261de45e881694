package gateway

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"golang.org/x/sync/singleflight"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/api/relay"
	pb "tidemark/rpc/tidemarkv1"
)

// A device layer on protocol version 1 stores a post from its inbox only if it has every earlier entry of the
// conversation. It would pull the quiet reactions before the post, but cannot once its user is removed. The gateway
// therefore sends them ahead of the inbox entry. A frame with a gap holds their place in the queue, and the writer
// reads them when it gets there.

const (
	// maxSupplied bounds the conversations whose last gap a session remembers. Beyond it reactions come twice.
	maxSupplied = 256
	// maxDeferred bounds the entries for which a device waits on its subscription. It keeps 1,024 that come early.
	maxDeferred = 512
	// gapMessages bounds one read of a gap.
	gapMessages = 500
)

// gap is reactions of a conversation.
type gap struct {
	timeline tidemark.TimelineID
	span
}

func (g gap) empty() bool { return g.first > g.last }

func (g gap) frame() *frame { return &frame{gap: &g, size: frameOverhead} }

// supplies is what a session knows of the gaps that it has supplied. session.mu guards it.
type supplies struct {
	// wanted says that the device has begun as a device layer does. Other clients get only what they ask for.
	wanted bool
	// last has the last gap of each conversation, with the entry after it. The author of a post gets each reaction by
	// the inbox, and all of those name the same beginning.
	last map[tidemark.TimelineID]span
}

// lacking returns the part of a gap that the device has not got.
func (p *supplies) lacking(g gap) gap {
	if had := p.last[g.timeline]; had.first == g.first && had.last <= g.last {
		g.first = had.last + 1
	}
	return g
}

func (p *supplies) note(g gap) {
	if p.last == nil || len(p.last) >= maxSupplied {
		p.last = map[tidemark.TimelineID]span{}
	}
	p.last[g.timeline] = span{g.first, g.last + 1}
}

// noteGreeting recognizes a device layer. Before it subscribes to its inbox, it syncs its dialogs or asks for
// its cursor in there.
func (s *session) noteGreeting(r *pb.DeviceFrame) {
	if s.protocol != version1 {
		return
	}
	inbox := inboxPrefix + s.user
	if r.GetSyncDialogs() != nil || slices.Equal(r.GetListCursors().GetTimelines(), []string{inbox}) {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.supplies.wanted = s.supplies.wanted || s.subscriptions.find(tidemark.TimelineID(inbox)) == nil
	}
}

// supply returns the frames that must precede the inbox entry after a gap. The caller holds mu.
func (s *session) supply(whole gap) []*frame {
	g := s.supplies.lacking(whole)
	s.supplies.note(whole)
	if g.empty() {
		return nil
	}
	if sub := s.subscriptions.find(g.timeline); sub != nil {
		return sub.deferGap(g.span)
	}
	return []*frame{g.frame()}
}

// deferGap leaves a gap to the subscription, so that each entry comes once. If that has skipped some of it, or is far
// behind the inbox, it returns all the gaps that wait.
func (sub *subscription) deferGap(reactions span) []*frame {
	sub.deferred = append(sub.deferred, reactions)
	if sub.pruneDeferred(); len(sub.deferred) == 0 {
		return nil
	}
	oldest := sub.deferred[0].first
	if oldest > sub.skipped && reactions.last < oldest+maxDeferred && len(sub.deferred) < maxDeferred {
		return nil
	}
	return sub.takeDeferred()
}

// pruneDeferred forgets the reactions that the writer has taken from the subscription.
func (sub *subscription) pruneDeferred() {
	unsent := sub.progress.last + 1
	for _, f := range sub.session.out.frames {
		if f.page != nil && f.page.timeline == sub.timeline {
			unsent = min(unsent, f.page.first)
		}
	}
	for i, deferred := range sub.deferred {
		if deferred.first > sub.skipped {
			sub.deferred[i].first = max(deferred.first, unsent)
		}
	}
	sub.deferred = slices.DeleteFunc(sub.deferred, func(s span) bool { return s.first > s.last })
}

func (sub *subscription) takeDeferred() (frames []*frame) {
	for _, deferred := range sub.deferred {
		frames = append(frames, gap{sub.timeline, deferred}.frame())
	}
	sub.deferred = nil
	return frames
}

// supplyBefore is supply for a message of a subscription.
func (sub *subscription) supplyBefore(m *client.Message) []*frame {
	if m.Gap == nil || !sub.isInbox || !sub.session.supplies.wanted || m.Source == nil || m.Source.Gone {
		return nil
	}
	return sub.session.supply(gap{m.Source.Timeline, span{m.Gap.After + 1, m.Source.SeqID - 1}})
}

// supplyDeferred queues the gaps that a subscription has not brought, before it loses its frames. They must precede the
// news of a removal in the inbox. The caller holds mu.
func (sub *subscription) supplyDeferred() {
	sub.pruneDeferred()
	for _, f := range slices.Backward(sub.takeDeferred()) {
		sub.session.out.addFirst(f)
	}
}

// pullsInbox reports whether supplyPulled needs the answer to a request.
func (s *session) pullsInbox(r *pb.DeviceFrame) bool {
	isInbox := func(p *pb.SyncPosition) bool { return p.GetTimeline() == inboxPrefix+s.user && len(p.GetOnly()) > 0 }
	if !slices.ContainsFunc(r.GetSync().GetHave(), isInbox) {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.supplies.wanted
}

// supplyPulled queues the gaps of the inbox entries in an answer. The device can only use a gap if it has what precedes
// it, so the answer ends before an entry whose gap follows another entry of the answer.
func (s *session) supplyPulled(answer *pb.SyncResponse) {
	isInbox := func(t *pb.SyncTimeline) bool { return t.GetTimeline().GetTimeline() == inboxPrefix+s.user }
	at := slices.IndexFunc(answer.GetTimelines(), isInbox)
	if at < 0 {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	inbox, earlier := answer.GetTimelines()[at], map[string]bool{} // "" stands for events, which may be joins
	for i, m := range inbox.GetMessages() {
		source := m.GetSource()
		if m.GetGap() != nil && source != nil && !source.GetGone() {
			reactions := span{tidemark.SeqID(m.GetGap().GetAfterSeqId() + 1), tidemark.SeqID(source.GetSeqId() - 1)}
			g := gap{tidemark.TimelineID(source.GetTimeline()), reactions}
			if (earlier[source.GetTimeline()] || earlier[""]) && !s.supplies.lacking(g).empty() {
				inbox.Messages = inbox.Messages[:i]
				inbox.HasMore = true
				answer.HasMore = true
				return
			}
			for _, f := range s.supply(g) {
				s.enqueue(f)
			}
		}
		earlier[source.GetTimeline()] = true
	}
}

// writeGap sends the reactions of a gap, as fast as the device reads. Only the writer calls it. If the cluster does not
// answer, the session ends, and the device gets the inbox entry on its next connection.
func (s *session) writeGap(rest gap) error {
	g := s.gateway
	for !rest.empty() {
		read, err := g.gaps.read(g.ctx, g.cluster, rest, s.user)
		switch {
		case err != nil && isFinal(g.door.Problem(err)),
			errors.Is(err, tidemark.ErrArchiveUnavailable), errors.Is(err, tidemark.ErrArchiveDamaged):
			return nil // the device's own pull finds out, and holds up no other conversation
		case err != nil:
			s.close(g.goodbyeOf(err))
			return err
		case read == nil:
			return nil
		}
		if err := s.writeFrames([]*frame{read}); err != nil || read.page == nil {
			return err
		}
		rest.first = read.page.last + 1
	}
	return nil
}

// gapReads lets the sessions that get a post at the same time share the reads of its gap. It keeps nothing, because a
// reaction can be redacted. It is safe for concurrent use.
type gapReads struct{ inFlight singleflight.Group }

// gapRead is the beginning of a gap, with its frame.
type gapRead struct {
	excerpt
	frame *frame
	// ofChannel says that the reader may be a subscriber, or may have been one.
	ofChannel bool
}

// read returns a user's frame with the beginning of a gap, or nil if that is trimmed.
func (r *gapReads) read(ctx context.Context, c *cluster, g gap, user string) (*frame, error) {
	shared, err, _ := r.inFlight.Do(fmt.Sprint(g), func() (any, error) {
		ctx, cancel := context.WithTimeout(ctx, callTimeout)
		defer cancel()
		page, err := c.own.Read(ctx, g.timeline, client.From(g.first),
			client.Limit(int(min(g.last-g.first+1, gapMessages))), client.MaxBytes(maxBacklogBytes))
		if err != nil || len(page.Messages) == 0 || page.Messages[0].SeqID != g.first {
			return nil, relay.Told(err)
		}
		read := &gapRead{excerpt: excerpt{timeline: g.timeline, messages: page.Messages, previous: page.PreviousDigest}}
		if c.secure {
			settings, err := c.own.Conversation(ctx, g.timeline)
			if err != nil {
				return nil, relay.Told(err)
			}
			read.ofChannel = settings.WithoutFanOut
		}
		read.frame, err = read.excerpt.frame()
		return read, err
	})
	read, _ := shared.(*gapRead)
	if err != nil || read == nil {
		return nil, err
	}
	if !read.ofChannel {
		return read.frame, nil
	}
	own, _ := read.anonymized(user)
	return own.frame()
}
