package tail

import (
	"slices"
	"sync"
	"sync/atomic"

	"tidemark"
	"tidemark/internal/query"
)

// Tails wakes the subscriptions of all Tail streams of a node when their timelines
// change. It hears of that as the watcher of the store's commits.
// All methods are safe for concurrent use.
//
// Whoever applies only leaves the commit behind; a goroutine of its own
// finds who waits for them. So a timeline with 100,000 subscriptions holds up no append.
//
// Nothing is missed: a subscription is entered before its timeline is read for the first
// time, and what is committed after that is told after it.
type Tails struct {
	// subscriptions counts those of the whole node.
	subscriptions atomic.Int64
	followed      topicFilter

	// mu guards what was told and not passed on yet. all stands for every timeline.
	mu      sync.Mutex
	all     bool
	told    chan struct{}
	commits []*query.Commit
	// bytes is the size of commits.
	bytes int

	// topicsMu guards the topics and all that is in them. It is taken before the
	// lock of a stream.
	topicsMu sync.Mutex
	topics   map[tidemark.TimelineID]*topic
	// streams is memory that wake uses again.
	streams []*tailStream
	recent  recentCommits
}

// topic is a timeline that somebody waits for.
type topic struct {
	timeline      tidemark.TimelineID
	subscriptions []*subscription
}

// NewTails returns one that nobody waits on.
func NewTails() *Tails {
	return &Tails{told: make(chan struct{}, 1), topics: make(map[tidemark.TimelineID]*topic)}
}

// Follows implements query.CommitWatcher.
func (t *Tails) Follows(id tidemark.TimelineID) bool {
	return t.subscriptions.Load() > 0 && t.followed.count(id).Load() > 0
}

// Committed implements query.CommitWatcher.
func (t *Tails) Committed(c *query.Commit) {
	t.mu.Lock()
	if c == nil || t.bytes > maxKeptBytes {
		t.all = true
	} else {
		t.commits = append(t.commits, c)
		t.bytes += c.Bytes
	}
	t.mu.Unlock()
	signal(t.told)
}

// run passes on what was told until stop is closed.
func (t *Tails) run(stop <-chan struct{}) {
	var commits []*query.Commit
	for {
		select {
		case <-t.told:
		case <-stop:
			return
		}
		var all bool
		t.mu.Lock()
		commits, t.commits, t.bytes = t.commits, commits[:0], 0
		all, t.all = t.all, false
		t.mu.Unlock()
		t.wake(commits, all)
		clear(commits)
	}
}

// wake queues the subscriptions of the timelines, and then wakes their streams. Each stream thus
// finds all that was committed together, and sends it in one response.
func (t *Tails) wake(commits []*query.Commit, all bool) {
	t.topicsMu.Lock()
	defer t.topicsMu.Unlock()
	streams := t.streams[:0]
	if all {
		for _, topic := range t.topics {
			streams = topic.enqueue(streams)
		}
	}
	for _, commit := range commits {
		streams = t.announce(commit, streams)
	}
	for _, stream := range streams {
		stream.woken = false
		signal(stream.wake)
	}
	clear(streams)
	t.streams = streams
}

// announce gives news to the subscriptions of a commit, and adds their streams to those that will be woken. Trails are
// queued at once instead, before any stream sees the news: trailsAreSent relies on that.
func (t *Tails) announce(commit *query.Commit, streams []*tailStream) []*tailStream {
	kept := t.recent.keep(commit)
	var reached []*tailStream
	for i := range commit.Timelines {
		growth := &commit.Timelines[i]
		topic := t.topics[growth.Timeline]
		if topic == nil {
			continue
		}
		if slices.Contains(trails[:], topic.timeline) {
			streams = topic.enqueue(streams)
			continue
		}
		for _, s := range topic.subscriptions {
			if len(s.stream.arrivals) == 0 {
				reached = append(reached, s.stream)
			}
			s.stream.arrivals = append(s.stream.arrivals, arrival{s, news{kept, i, growth.Last}, growth.Inbox})
		}
	}
	for _, stream := range reached {
		stream.takeArrivals()
		streams = withStream(streams, stream)
	}
	return streams
}

// withStream adds a stream to those that will be woken, unless it is one of them.
func withStream(streams []*tailStream, stream *tailStream) []*tailStream {
	if stream.woken {
		return streams
	}
	stream.woken = true
	return append(streams, stream)
}

// enqueue queues the subscriptions, and adds their streams to those that will be woken.
func (t *topic) enqueue(streams []*tailStream) []*tailStream {
	for _, s := range t.subscriptions {
		if s.stream.enqueue(s) {
			streams = withStream(streams, s.stream)
		}
	}
	return streams
}

// enter makes the subscription one that is woken. It reports false, and does nothing, if
// the node has as many as it may.
func (t *Tails) enter(s *subscription, timeline tidemark.TimelineID, most int64) bool {
	if t.subscriptions.Add(1) > most {
		t.subscriptions.Add(-1)
		return false
	}
	t.topicsMu.Lock()
	defer t.topicsMu.Unlock()
	of := t.topics[timeline]
	if of == nil {
		of = &topic{timeline: timeline}
		t.topics[timeline] = of
		t.followed.count(timeline).Add(1)
	}
	s.topic, s.topicIndex = of, int32(len(of.subscriptions))
	of.subscriptions = append(of.subscriptions, s)
	return true
}

// leave undoes enter.
func (t *Tails) leave(s *subscription) {
	t.topicsMu.Lock()
	defer t.topicsMu.Unlock()
	of := s.topic
	last := len(of.subscriptions) - 1
	of.subscriptions[s.topicIndex] = of.subscriptions[last]
	of.subscriptions[s.topicIndex].topicIndex = s.topicIndex
	of.subscriptions[last] = nil
	if of.subscriptions = of.subscriptions[:last]; last == 0 {
		delete(t.topics, of.timeline)
		t.followed.count(of.timeline).Add(-1)
	}
	t.subscriptions.Add(-1)
}

// signal makes the one that waits on c look again.
func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
