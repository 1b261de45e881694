package raftnode

import (
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"tidemark"
	"tidemark/internal/failstop/pause"
	"tidemark/raftnode/internal/election"
	"tidemark/raftnode/internal/membership"
	"tidemark/raftnode/peer"
)

// A leader stays in office while a majority answers its heartbeats, even if no entry gets through. So each node
// watches the outcome, whatever the cause may be. It does not serve while
//
//   - a commit is due, and its commit index does not move;
//   - it leads, and no majority accepts its requests, which shows the fault before anybody writes;
//   - its leader says one of these.
//
// The leader refuses new commands meanwhile. No stall needs one to end: either an entry is waiting already, or the
// requests without entries show that a majority accepts the log again.
//
// Like the watchdog, it counts checks: a process that was paused has missed them.

// stallChecks is how many of the watchdog's intervals commits may stall: three seconds by default. That is longer
// than a disk pauses, and than a failover takes.
const stallChecks = 3

func (c *Config) stallTime() time.Duration { return stallChecks * c.checkInterval() }

// restTime is how long an idle leader sends only heartbeats: the shortest time between two of those, and short enough
// for each check to see a request that was accepted.
func (c *Config) restTime() time.Duration { return min(c.HeartbeatTimeout/10, c.checkInterval()/2) }

// commitWatch knows whether the cluster commits.
type commitWatch struct {
	*environment
	raft        *raft.Raft
	members     *memberView
	peers       *surveyor
	replication *replication

	// leaderStale is the highest staleness that the leader has reported in the last checks.
	leaderStale atomic.Int64
	// stall is nil while entries are committed, or none is due.
	stall atomic.Pointer[stall]
}

// stall says why nothing was committed after an index.
type stall struct {
	commit uint64
	err    error
	// led is the term in which this node has found it as the leader, and otherwise 0. found is when.
	led   uint64
	found time.Time
}

// cannotCommit is the error of a cluster whose leader commits nothing. Clients treat it as one without a leader.
type cannotCommit struct{ text string }

func (e cannotCommit) Error() string { return e.text }
func (cannotCommit) Unwrap() error   { return tidemark.ErrNoLeader }

func cannotCommitf(format string, args ...any) error {
	return cannotCommit{"the cluster cannot commit: " + fmt.Sprintf(format, args...)}
}

// stalled returns nil unless commits have stalled. The next commit ends a stall at once.
func (w *commitWatch) stalled() error {
	if s := w.stall.Load(); s != nil && s.commit == w.raft.CommitIndex() {
		return s.err
	}
	return nil
}

// ofCluster is stalled, but nil if only this node lacks the commits. Whether it keeps up is for pace to say.
func (w *commitWatch) ofCluster() error {
	if err := w.stalled(); !errors.Is(err, tidemark.ErrNotCaughtUp) {
		return err
	}
	return nil
}

// refusal returns why this node, as the leader, could not commit a command now. It is cheap while all is well.
func (w *commitWatch) refusal() error {
	s := w.stall.Load()
	if s == nil && !w.replication.anyFar.Load() {
		return nil
	}
	voters, term := membership.Voters(w.members.configuration()), w.raft.CurrentTerm()
	if s != nil && s.led == term && s.commit == w.raft.CommitIndex() {
		if w.raft.LastIndex() > s.commit || w.replication.majorityAccepted(voters, term, s.found) != nil {
			return s.err
		}
	}
	// Catching up is known to take long, so there is no need to wait for the checks.
	if err := w.replication.majorityNear(voters, term); err != nil {
		return cannotCommitf("no majority accepts the log: %v", err)
	}
	return nil
}

// leaderStaleness returns how stale the leader has lately been; 0 if this node follows none.
func (w *commitWatch) leaderStaleness() time.Duration { return time.Duration(w.leaderStale.Load()) }

// commitCheck is what one check has found.
type commitCheck struct {
	at           time.Time
	commit, last uint64
	// led is the term if this node leads, and otherwise 0.
	led uint64
	// leader is the answer of the leader, if this node follows one; nil if there was none.
	leader *peer.Info
}

// isDue reports whether the commit index should move. A node that hears of no leader cannot know, and assumes so.
func (c commitCheck) isDue() bool {
	return c.last > c.commit || c.led == 0 && (c.leader == nil || c.leader.CommitIndex > c.commit)
}

// run keeps stall up to date. It calls refuseQueued while this node leads and cannot commit.
func (w *commitWatch) run(refuseQueued func(error)) {
	var checks []commitCheck
	for pause.For(w.ctx, w.cfg.checkInterval()) {
		now := w.check()
		checks = append(checks[max(len(checks)-stallChecks, 0):], now)
		w.leaderStale.Store(int64(stalestLeader(checks)))
		err := w.judge(checks)
		if err == nil {
			w.stall.Store(nil)
			continue
		}
		w.stall.Store(&stall{commit: now.commit, err: err, led: now.led, found: now.at})
		if refusal := w.refusal(); refusal != nil {
			refuseQueued(refusal)
		}
		// A missing leader has its own log lines.
		if w.ofCluster() != nil && (now.led != 0 || now.leader != nil) {
			w.failures.Warn(w.logger, "commits", "this node does not serve, because commits have stalled", "error", err)
		}
	}
}

func stalestLeader(checks []commitCheck) (staleness time.Duration) {
	for _, c := range checks {
		if c.leader != nil {
			staleness = max(staleness, c.leader.Staleness)
		}
	}
	return staleness
}

func (w *commitWatch) check() commitCheck {
	c := commitCheck{at: time.Now(), commit: w.raft.CommitIndex(), last: w.raft.LastIndex()}
	if w.raft.State() == raft.Leader {
		c.led = w.raft.CurrentTerm()
	} else if address, id := w.raft.LeaderWithID(); id != "" {
		info, err := w.peers.askInfo(w.ctx, string(id), string(address))
		if err == nil && info.Role == election.LeaderRole {
			c.leader = &info
		}
	}
	return c
}

// judge returns why commits have stalled, or nil. checks are the latest ones, the oldest first.
func (w *commitWatch) judge(checks []commitCheck) error {
	first, now := checks[0], checks[len(checks)-1]
	if now.leader != nil && now.leader.CommitStall != "" {
		return cannotCommit{fmt.Sprintf("its leader, %s, says: %s", now.leader.NodeID, now.leader.CommitStall)}
	}
	if len(checks) <= stallChecks {
		return nil
	}
	if now.led != 0 && now.led == first.led {
		voters := membership.Voters(w.members.configuration())
		if err := w.replication.majorityAccepted(voters, w.raft.CurrentTerm(), first.at); err != nil {
			return cannotCommitf("no majority accepts the log: %v", err)
		}
	}
	if slices.ContainsFunc(checks, func(c commitCheck) bool { return c.commit != now.commit || !c.isDue() }) {
		return nil
	}
	switch {
	case now.leader != nil && now.leader.CommitIndex > now.commit:
		return fmt.Errorf("%w: %s has committed entry %d, and this node has been at %d for over %s",
			tidemark.ErrNotCaughtUp, now.leader.NodeID, now.leader.CommitIndex, now.commit, w.cfg.stallTime())
	case now.leader == nil && now.led == 0:
		return fmt.Errorf("%w: none has answered for over %s", tidemark.ErrNoLeader, w.cfg.stallTime())
	}
	return cannotCommitf("entry %d has been waiting for a majority for over %s", now.commit+1, w.cfg.stallTime())
}
