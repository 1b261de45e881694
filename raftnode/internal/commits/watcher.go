package commits

import (
	"context"
	"sync/atomic"
	"time"

	"tidemark/raftnode/internal/question"
)

// A Watcher that cannot ask waits from firstPause up to longestPause, or until the leader changes. The first pauses
// are those for a dial.
const (
	firstPause   = time.Millisecond
	longestPause = time.Second
)

// WatcherConfig is all that a Watcher knows of its node.
type WatcherConfig struct {
	NodeID string
	Raft   Raft
	// LeaderChanged returns a channel that is closed when the leader changes.
	LeaderChanged func() <-chan struct{}
	// Questions must not be those of reads: the leader holds an answer back, and answers the questions of a connection
	// in order.
	Questions *question.Pool
	// Learn takes each report of the leader. It must not block.
	Learn func(Entry)
}

// Watcher keeps asking the leader for its next commit while this follower serves a stream of new entries. If it fails,
// the follower still learns of each commit after CommitTimeout. Its methods are safe for concurrent use.
type Watcher struct {
	cfg     WatcherConfig
	streams atomic.Int64
	wake    chan struct{}
}

// NewWatcher returns a Watcher that needs a goroutine in Run.
func NewWatcher(cfg WatcherConfig) *Watcher { return &Watcher{cfg: cfg, wake: make(chan struct{}, 1)} }

// Watch counts a stream until end is called, which must happen once.
func (w *Watcher) Watch() (end func()) {
	if w.streams.Add(1) == 1 {
		signal(w.wake)
	}
	return func() { w.streams.Add(-1) }
}

// Run returns when ctx ends.
func (w *Watcher) Run(ctx context.Context) {
	var reported uint64
	for pause := firstPause; ctx.Err() == nil; {
		changed := w.cfg.LeaderChanged()
		var again <-chan time.Time
		address, id := w.cfg.Raft.LeaderWithID()
		if w.streams.Load() > 0 && id != "" && string(id) != w.cfg.NodeID {
			conn := w.cfg.Questions.Get(string(id), string(address))
			if committed, ok := w.ask(ctx, conn, reported, changed); ok {
				w.cfg.Learn(committed)
				reported = committed.Index
				pause = firstPause
				continue
			}
			again = time.After(pause)
			pause = min(2*pause, longestPause)
		}
		select {
		case <-again:
		case <-changed:
			pause = firstPause
		case <-w.wake:
		case <-ctx.Done():
		}
	}
}

// ask returns the leader's next commit. It gives up if there is no connection, or when the leader changes.
func (w *Watcher) ask(
	ctx context.Context, conn *question.Conn, reported uint64, changed <-chan struct{},
) (committed Entry, ok bool) {
	if conn == nil {
		return Entry{}, false
	}
	answers := make(chan Entry, 1)
	q := question.Question{Kind: question.Commit, Argument: max(reported, w.cfg.Raft.CommitIndex())}
	conn.Ask(q, func(a question.Answer, err error) {
		if err == nil {
			answers <- Entry{a.Index, a.Term}
		}
		close(answers)
	})
	select {
	case committed, ok = <-answers:
	case <-changed:
	case <-ctx.Done():
	}
	return committed, ok
}

func signal(wake chan<- struct{}) {
	select {
	case wake <- struct{}{}:
	default:
	}
}
