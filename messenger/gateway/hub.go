package gateway

import (
	"slices"
	"sync"
	"sync/atomic"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/api/relay"
	"tidemark/internal/api/textstream"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	// shards is the number of tails. Each follows up to 100,000 timelines.
	shards = 8
	// A shard takes new sessions up to roomyFeeds, and further subscriptions of its sessions up to fullFeeds.
	roomyFeeds, fullFeeds = 50_000, 95_000
)

// hub serves the subscriptions of all sessions from a few tails of the cluster.
//
// A feed is one subscription of a tail, with the sessions' subscriptions that it serves. Each of those begins on a
// feed of its own, at its own position. When that has caught up and stands at the same SeqId as the timeline's
// shared feed, its member moves over. A subscription therefore gets exactly what a tail of the cluster would send.
// The hub keeps only the stock of a backlog, and never decides what is missing.
type hub struct {
	shards [shards]shard
}

// shard is one tail. The hub fills one after the other, because a node sends a message once on each. The subscriptions
// of a session share a shard, where the entry of an inbox precedes the message in its conversation.
type shard struct {
	tail *client.Tail
	// trail is the tail's subscription to the audit trail, or nil. The node sends each change of access in there
	// before any message that was appended after it.
	trail *client.Subscription
	// removals is the same for the removal trail.
	removals *client.Subscription
	// load is the number of feeds.
	load      atomic.Int64
	reactions *reactions

	// mu guards the maps, the feeds, and the fields of subscriptions that say so.
	mu     sync.Mutex
	feeds  map[*client.Subscription]*feed
	shared map[feedKey]*feed
}

// place is a position in a timeline. digest is zero if it is not known.
type place struct {
	seq    tidemark.SeqID
	digest tidemark.Digest
}

// isAt reports whether a device at p is known to have come as far as a feed.
func (p place) isAt(feed place) bool { return p == feed || p == place{seq: feed.seq} }

// feedKey says which subscriptions can share a feed. Those without reactions have their own, so a like costs nothing
// for each of them.
type feedKey struct {
	timeline         tidemark.TimelineID
	withoutReactions bool
}

type feed struct {
	key      feedKey
	upstream *client.Subscription
	// at is how far the feed has come, and sent what all members have been offered. Only reactions lie between them.
	at, sent place
	members  []*subscription
	// live says that the feed has caught up. Before that it has one member.
	live bool
	// trimmed says that its last event was a trim or a deletion.
	trimmed bool
	// joining are, of a shared feed, the other live feeds of its timeline. Those without members have ended.
	joining []*feed
	stock   stock
}

// subscription is one timeline that a session follows.
type subscription struct {
	session  *session
	timeline tidemark.TimelineID
	// These are set before the subscription begins. first is the first SeqId that the user may see. isInbox says that
	// the timeline is the user's inbox. screen is nil unless it is an open conversation.
	first   tidemark.SeqID
	shard   *shard
	isInbox bool
	screen  *screen
	// subscriber says that the user is in the audience of a channel.
	subscriber bool
	// These are those of pb.Follow.
	withoutReactions, background bool

	// shard.mu guards these. The subscription is feed.members[index], or else waits at from, or ended.
	feed   *feed
	index  int
	from   place
	newest bool
	ended  bool
	// missedCounts says that its backlog has changed counts of reactions.
	missedCounts bool

	// session.mu guards these. Unless head is 0, messages up to it were left out, and the device has yet to be told.
	catchingUp bool
	head       tidemark.SeqID
	progress   progress
	posts      postNotices
	// lead is how much of its backlog was queued, up to maxBacklogBytes. The beginning of a backlog has precedence.
	lead int
	// deferred are the gaps of the inbox that were left to this subscription. skipped is the last head so far.
	deferred []span
	skipped  tidemark.SeqID
	// streamed has what the device has got of the streamed texts.
	streamed textstream.Recent[sentText]
}

// newHub starts the tails. In a cluster with certificates, each also follows the two trails after a SeqId.
func newHub(g *Gateway, trailAfter, removalsAfter tidemark.SeqID) (*hub, error) {
	h := &hub{}
	for i := range h.shards {
		tail, err := g.cluster.own.Tail()
		if err != nil {
			return nil, err
		}
		s := &h.shards[i]
		s.init(tail)
		s.reactions = g.reactions
		if g.cluster.secure {
			s.trail, err = tail.Follow(
				tidemark.AuditTrail, client.After(trailAfter), client.Priority(client.PriorityHigh))
			if err != nil {
				return nil, err
			}
			s.removals, err = tail.Follow(
				tidemark.RemovalTrail, client.After(removalsAfter), client.Priority(client.PriorityHigh))
			if err != nil {
				return nil, err
			}
		}
		g.background.Go(func() { g.stop(s.run(g)) })
	}
	return h, nil
}

// run passes on the events of the tail, and returns why it cannot go on.
func (s *shard) run(g *Gateway) error {
	for {
		event, err := s.tail.Next(g.ctx)
		switch {
		case err != nil:
			return err
		case g.trail.outdated(g.cluster.own):
			return ErrNewHistory
		case event.Subscription != s.trail && event.Subscription != s.removals:
			s.dispatch(&event)
		case event.Err != nil:
			return trailError(event.Err)
		case event.Subscription == s.trail:
			g.hear(&event)
		default:
			g.hearRemovals(&event)
		}
	}
}

func (s *shard) init(tail *client.Tail) {
	s.tail, s.feeds, s.shared = tail, map[*client.Subscription]*feed{}, map[feedKey]*feed{}
}

// shardBeside returns the shard for another subscription of a session.
func (h *hub) shardBeside(others subscriptions) *shard {
	if len(others) > 0 && others[0].shard.load.Load() < fullFeeds {
		return others[0].shard
	}
	emptiest := &h.shards[0]
	for i := range h.shards {
		s := &h.shards[i]
		if s.load.Load() < roomyFeeds {
			return s
		}
		if s.load.Load() < emptiest.load.Load() {
			emptiest = s
		}
	}
	return emptiest
}

// start begins to serve a subscription that is new or paused.
func (h *hub) start(sub *subscription) {
	s := sub.shard
	s.mu.Lock()
	defer s.mu.Unlock()
	if sub.ended {
		return
	}
	// A digest that the shared feed cannot confirm is left to the node. So is the news of a deletion.
	key := feedKey{sub.timeline, sub.withoutReactions}
	if f := s.shared[key]; f != nil && !f.trimmed &&
		(sub.newest || sub.from.isAt(f.at) || sub.from.isAt(f.sent) || plantedGatewaySkip(sub, f)) {
		f.add(sub)
		s.goLive(sub)
		return
	}
	from := client.AfterDigest(client.Digest{SeqID: sub.from.seq, Digest: sub.from.digest})
	if sub.newest {
		from = client.FromNow()
	}
	upstream, err := s.tail.Follow(sub.timeline, from)
	if err != nil { // the id is valid, so the tail is full or closed
		sub.ended = true
		sub.session.ended(sub, tidemark.ErrOverloaded)
		return
	}
	f := &feed{key: key, upstream: upstream, at: sub.from, sent: sub.from}
	s.feeds[upstream] = f
	s.load.Add(1)
	f.add(sub)
}

// goLive tells a subscription that its feed has caught up.
func (s *shard) goLive(sub *subscription) {
	f := sub.feed
	last := max(sub.from.seq, f.sent.seq) // a device would pull the reactions after it
	if sub.newest || !sub.withoutReactions {
		last = f.at.seq
	}
	sub.session.caughtUp(sub, last)
	if !sub.getsCounts() {
		return
	}
	s.reactions.add(sub, f.at.seq)
	if sub.missedCounts || sub.newest || last < f.at.seq { // the device may have read its page before these entries
		reacted := &pb.Reacted{Timeline: string(sub.timeline), LastSeqId: uint64(f.at.seq), Incomplete: true}
		sub.session.send(reactedFrame(reacted))
	}
}

// end ends a subscription for good. Nothing is offered to it afterwards.
func (h *hub) end(sub *subscription) {
	s := sub.shard
	s.mu.Lock()
	defer s.mu.Unlock()
	sub.ended = true
	s.detach(sub)
}

// eachLive calls visit with the live subscriptions to a timeline.
func (h *hub) eachLive(id tidemark.TimelineID, visit func(*subscription)) {
	for i := range h.shards {
		if s := &h.shards[i]; s.load.Load() > 0 {
			s.eachLive(feedKey{id, false}, visit)
			s.eachLive(feedKey{id, true}, visit)
		}
	}
}

func (s *shard) eachLive(key feedKey, visit func(*subscription)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	shared := s.shared[key]
	if shared == nil {
		return
	}
	for _, f := range append([]*feed{shared}, shared.joining...) {
		for _, sub := range f.members {
			visit(sub)
		}
	}
}

func (f *feed) add(sub *subscription) {
	sub.feed, sub.index = f, len(f.members)
	f.members = append(f.members, sub)
}

// detach takes a subscription from its feed, and ends the feed if it was the last member. The last member takes
// its index.
func (s *shard) detach(sub *subscription) {
	f := sub.feed
	if f == nil {
		return
	}
	last := len(f.members) - 1
	f.members[sub.index], f.members[last].index = f.members[last], sub.index
	f.members[last], sub.feed = nil, nil
	if f.members = f.members[:last]; last > 0 {
		return
	}
	f.upstream.Unfollow()
	delete(s.feeds, f.upstream)
	s.load.Add(-1)
	if s.shared[f.key] != f {
		return
	}
	delete(s.shared, f.key)
	if others := slices.DeleteFunc(f.joining, hasEnded); len(others) > 0 {
		s.shared[f.key], others[0].joining = others[0], others[1:]
	}
}

func hasEnded(f *feed) bool { return len(f.members) == 0 }

func (s *shard) dispatch(event *client.TailEvent) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch f := s.feeds[event.Subscription]; {
	case f == nil: // it has ended, and the event was on its way
	case f.live:
		s.apply(f, event, 0, len(event.Messages))
	default:
		s.stockUp(f, event)
	}
}

// apply offers an event to the members of a feed. Of its messages, it takes those between two indexes.
func (s *shard) apply(f *feed, event *client.TailEvent, from, to int) {
	id, err := event.Subscription.Timeline, event.Err
	switch {
	case len(event.Messages) > 0:
		shown := f.excerpt(event)
		if to-from < len(event.Messages) {
			shown = shown.part(from, to)
		}
		if err = s.publishMessages(f, &shown); err == nil {
			f.trimmed = false
			s.advance(f, shown.end())
		}
	case event.Trimmed != 0:
		f.trimmed = true
		s.publish(f, trimmedFrame(id, event.Trimmed), &excerpt{}, place{seq: event.Trimmed - 1})
		s.advance(f, f.sent)
	case event.CaughtUp && !f.live:
		if f.live = true; f.at.seq != event.Last {
			f.at.seq = event.Last
			f.sent = f.at
		}
		s.goLive(f.members[0])
		if shared := s.shared[f.key]; shared == nil {
			s.shared[f.key] = f
		} else if !s.merge(f, shared) {
			shared.joining = append(shared.joining, f)
		}
	}
	for err != nil && len(f.members) > 0 {
		sub := f.members[len(f.members)-1]
		sub.ended = true
		s.detach(sub)
		sub.session.ended(sub, relay.Told(err))
	}
}

// publishMessages offers the members of a feed those of its next messages that they have asked for.
func (s *shard) publishMessages(f *feed, shown *excerpt) error {
	switch {
	case !f.key.withoutReactions:
		return s.publishRun(f, shown)
	case f.live:
		s.reactions.hear(shown)
	case slices.ContainsFunc(shown.messages, changesCounts):
		f.members[0].missedCounts = true
	}
	for run := range shown.withoutReactions(f.sent.seq) {
		if err := s.publishRun(f, &run); err != nil || hasEnded(f) {
			return err
		}
	}
	return nil
}

func (s *shard) publishRun(f *feed, run *excerpt) error {
	news, err := run.frame()
	if err == nil {
		s.publish(f, news, run, run.end())
	}
	return err
}

// publish offers a frame to the members of a feed. shown has the frame's messages.
func (s *shard) publish(f *feed, news *frame, shown *excerpt, after place) {
	if f.live {
		for _, sub := range f.members {
			offer{sub: sub, news: news, shown: shown, last: after.seq, live: true}.make()
		}
	} else if sub := f.members[0]; !(offer{sub: sub, news: news, shown: shown}).make() {
		// A device that catches up sets the pace. The cluster is asked again when it has read what it has.
		s.suspend(sub)
	}
	f.sent = after
}

// advance moves a feed past an event, and merges the live feeds that meet there.
func (s *shard) advance(f *feed, after place) {
	if f.at = after; !f.live {
		return
	}
	if shared := s.shared[f.key]; shared != f {
		s.merge(f, shared)
	} else {
		f.joining = slices.DeleteFunc(f.joining, func(other *feed) bool { return hasEnded(other) || s.merge(other, f) })
	}
}

// merge moves the members of a live feed to the shared one if both have come equally far, and reports whether it did.
func (s *shard) merge(f, shared *feed) bool {
	if f.at.seq != shared.at.seq {
		return false
	}
	shared.trimmed = shared.trimmed || f.trimmed
	if f.sent.seq < shared.sent.seq { // the next gap must reach back far enough for all members
		shared.sent = f.sent
	}
	for len(f.members) > 0 {
		sub := f.members[0]
		s.detach(sub)
		shared.add(sub)
	}
	return true
}
