package gateway

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// maxSubscriptions bounds those of one session.
const maxSubscriptions = 1024

// subscribeAll answers each subscription that is refused with a frame of its own. It returns an error for all of
// them if one is not valid, or for the rest if the cluster does not answer.
func (s *session) subscribeAll(asked []*pb.Follow) error {
	if len(asked) > maxSubscriptions {
		return tidemark.Invalid("timelines", "has %d items; limit is %d", len(asked), maxSubscriptions)
	}
	subscriptions := make([]*subscription, len(asked))
	for i, follow := range asked {
		var err error
		if subscriptions[i], err = s.newSubscription(follow); err != nil {
			return err
		}
	}
	for some := range slices.Chunk(subscriptions, maxSessionChecks) {
		if err := s.subscribeTogether(some); err != nil {
			return err
		}
	}
	return nil
}

func (s *session) subscribeTogether(subscriptions []*subscription) error {
	var timelines []tidemark.TimelineID
	for _, sub := range subscriptions {
		timelines = append(timelines, sub.timeline)
		s.choseBroadcast = s.choseBroadcast || sub.timeline == broadcastTimeline
	}
	s.askPermits(timelines...)
	s.permits.used = true
	for _, sub := range subscriptions {
		switch err := s.subscribe(sub); {
		case isRefusal(err):
			s.send(s.endedFrame(string(sub.timeline), err))
		case err != nil:
			return err
		}
	}
	return nil
}

func (s *session) newSubscription(asked *pb.Follow) (*subscription, error) {
	sub := &subscription{
		session: s, timeline: tidemark.TimelineID(asked.GetTimeline()), newest: asked.GetNewest(),
		from:             place{seq: tidemark.SeqID(asked.GetAfterSeqId())},
		withoutReactions: asked.GetWithoutReactions(), background: asked.GetBackground(),
		posts: postNotices{skipped: asked.GetNewest()},
	}
	switch digest := asked.GetDigest(); {
	case len(digest) > 0 && (len(digest) != len(sub.from.digest) || sub.from.seq == 0):
		return nil, tidemark.Invalid("digest", "must be the %d bytes of after_seq_id, or empty", len(sub.from.digest))
	case sub.newest && sub.from.seq != 0:
		return nil, tidemark.Invalid("newest", "must not be given with after_seq_id")
	case s.protocol == version1 && (sub.withoutReactions || sub.background):
		return nil, tidemark.Invalid("without_reactions", "and background need version 2 of the protocol")
	case sub.withoutReactions && strings.HasPrefix(asked.GetTimeline(), inboxPrefix):
		return nil, tidemark.Invalid("without_reactions", "is for conversations, and not for an inbox")
	}
	copy(sub.from.digest[:], asked.GetDigest())
	return sub, sub.timeline.Validate("timeline")
}

var errTooManySubscriptions = fmt.Errorf("%w: a session has at most %d subscriptions",
	tidemark.ErrPermissionDenied, maxSubscriptions)

// subscribe replaces any subscription to the same timeline, so a request can be repeated. It follows askPermits.
func (s *session) subscribe(sub *subscription) error {
	g := s.gateway
	changes, permit := s.permits.changes, s.permits.find(sub.timeline)
	if permit.err == nil && !sub.newest {
		s.inheritPosts(sub)
	}
	s.unsubscribe(sub.timeline)
	if permit.err != nil {
		return permit.err
	}
	if sub.from.seq > 0 {
		g.metrics.resumes.Inc()
	}
	sub.first = permit.First(tidemark.VerbTail)
	sub.subscriber = isSubscriber(&permit.Decision)
	sub.isInbox = sub.timeline == tidemark.InboxOf(tidemark.Principal(s.user))
	skips := !sub.newest && sub.from.seq < sub.first-1
	if skips {
		sub.from = place{seq: sub.first - 1}
	}
	s.mu.Lock()
	closed, full, fromNow := s.closed, s.subscriptions.admit(sub), sub.newest
	if !closed && full == nil {
		sub.shard = g.hub.shardBeside(s.subscriptions)
		g.countInterest(sub, 1)
		if s.missedChange(changes) {
			s.doubts.add(sub)
			s.startChecker()
		}
		if skips {
			s.enqueue(trimmedFrame(sub.timeline, sub.first))
		}
		if s.subscriptions = append(s.subscriptions, sub); !fromNow {
			s.out.await(sub)
			s.out.lineup.expect(sub, time.Now())
			s.startWriter()
		}
	}
	s.mu.Unlock()
	switch {
	case closed:
		return tidemark.ErrStopping
	case full != nil:
		return full
	case fromNow: // it has no backlog, and would miss what comes while it waits
		g.hub.start(sub)
	}
	return nil
}

func (s *session) subscriptionTo(id tidemark.TimelineID) *subscription {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.subscriptions.find(id)
}

func (s *session) unsubscribe(id tidemark.TimelineID) {
	if sub := s.subscriptionTo(id); sub != nil {
		s.gateway.hub.end(sub)
		s.mu.Lock()
		defer s.mu.Unlock()
		s.forget(sub)
	}
}

// subscribeToBroadcast follows broadcasts from now on, unless the device follows them already, has made its
// own choice, or may not.
func (s *session) subscribeToBroadcast() error {
	if s.choseBroadcast || s.subscriptionTo(broadcastTimeline) != nil {
		return nil
	}
	s.askPermits(broadcastTimeline)
	if err := s.subscribe(&subscription{session: s, timeline: broadcastTimeline, newest: true}); !isRefusal(err) {
		return err
	}
	return nil
}
