package raftnode

import (
	"cmp"
	"fmt"
	"math"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"tidemark/internal/failstop/pause"
	"tidemark/raftnode/internal/membership"
	"tidemark/raftnode/peer"
)

// brakeShares are the steps of the brake: the part of the time in which the proposer may have entries in flight. It
// rests for the remainder, and then loses at most a third more because its entries overlap less. So the last step
// leaves writers a fifth of their rate, and light loads lose nothing.
var brakeShares = [...]float64{1, 0.6, 0.3}

const (
	// brakeChecks without a gain on the leader tighten the brake by one step: three seconds by default.
	brakeChecks = 3
	// leftBehindChecks is how long a voter slows nobody after the last step has failed: five minutes by default.
	leftBehindChecks = 300
)

// brake asks the members for their backlog while this node leads. It slows writers for a voter that is up, does not
// keep up and does not gain, because the next failure may leave a majority that needs it. A new member counts as a
// voter here: it is no faster than the leader, so under full load it would never get its vote.
type brake struct {
	*environment
	members     *memberView
	peers       *surveyor
	replication *replication

	// current is nil while no voter slows the writers.
	current atomic.Pointer[braking]
}

// braking is a step of the brake, and the voter that needs it.
type braking struct {
	step  int
	voter string
}

// laggard is a voter that does not keep up.
type laggard struct {
	// leastLag is its smallest lag since the last step, and applied its index then. idle counts the checks since.
	leastLag, applied uint64
	idle              int
	// step is an index of brakeShares, or the length of that once the voter is left behind.
	step int
}

func (l laggard) isLeftBehind() bool { return l.step == len(brakeShares) }

// observe returns the laggard after a check that found it at an index, and lag entries behind.
func (l laggard) observe(applied, lag uint64) laggard {
	patience := brakeChecks
	if l.isLeftBehind() {
		patience = leftBehindChecks
	}
	switch l.idle++; {
	case lag < l.leastLag && !l.isLeftBehind():
		return laggard{leastLag: lag, applied: applied, step: l.step}
	case l.idle < patience:
		return l
	case l.isLeftBehind() || applied == l.applied: // no brake helps a voter that stands still
		return laggard{leastLag: lag, applied: applied}
	}
	return laggard{leastLag: lag, applied: applied, step: l.step + 1}
}

// share implements proposer.Config.Share.
func (b *brake) share() float64 {
	if now := b.current.Load(); now != nil {
		return brakeShares[now.step]
	}
	return 1
}

// note is a line for the status, or "".
func (b *brake) note() string {
	if now := b.current.Load(); now != nil {
		return fmt.Sprintf("this node writes for only %.0f %% of the time, so that %s can catch up",
			100*brakeShares[now.step], now.voter)
	}
	return ""
}

func (b *brake) run(r *raft.Raft) {
	var laggards map[string]laggard
	for pause.For(b.ctx, b.cfg.checkInterval()) {
		if r.State() == raft.Leader {
			laggards = b.check(r.CurrentTerm(), laggards)
		} else {
			laggards = nil
		}
		var tightest *braking
		for id, l := range laggards {
			if !l.isLeftBehind() && l.step > 0 && (tightest == nil || l.step > tightest.step) {
				tightest = &braking{l.step, id}
			}
		}
		b.current.Store(tightest)
	}
}

// check tells replication the backlog of each member, and returns the laggards after those of the last check.
func (b *brake) check(term uint64, before map[string]laggard) map[string]laggard {
	ctx, cancel := b.peers.clients.Within(b.ctx, b.cfg.checkInterval(), 1)
	defer cancel()
	c, own := b.members.configuration(), b.machine.Applied().Index
	infos, silent := b.peers.surveyWithErrors(ctx, c)
	laggards := map[string]laggard{}
	for id := range silent {
		if was := before[id]; was.isLeftBehind() { // a starved member often answers late
			laggards[id] = was.observe(was.applied, was.leastLag)
		}
		b.replication.update(id, term, func(member *replica) { member.backlog = 0 })
	}
	for id, info := range infos {
		if !info.Standby && lags(&info, own) {
			was := cmp.Or(before[id], laggard{leastLag: math.MaxUint64})
			if laggards[id] = was.observe(info.AppliedIndex, own-info.AppliedIndex); laggards[id].isLeftBehind() {
				b.failures.Warn(b.logger, "left behind "+id, "a member falls behind although writes were slowed; "+
					"give it more CPU time or a faster disk, or replace it", "peer", id, "reason", info.Behind)
			}
		}
		b.replication.update(id, term, func(member *replica) {
			member.backlog, member.backlogLimit = info.BacklogBytes, cmp.Or(info.BacklogLimit, math.MaxUint64)
			// A new member lags because of its snapshot, and would lag as much after another one.
			member.leftBehind = laggards[id].isLeftBehind() && membership.IsVoter(c, id)
		})
	}
	return laggards
}

// lags reports whether a member follows the log, and does not keep up with a leader that has applied an index.
func lags(info *peer.Info, applied uint64) bool {
	return info.Behind != "" && info.AppliedIndex < applied && !info.ReceivesSnapshot && !info.RefusesSnapshot
}

// roomPoll is how often the log of a member with a full backlog looks whether it may go on.
const roomPoll = 50 * time.Millisecond

// holdBack waits while a member's backlog is full, unless the majority needs the member or the log no longer reaches
// it. It reports whether the member should get a snapshot in place of the entries.
func (s *sender) holdBack(id, address string, args *raft.AppendEntriesRequest) (snapshot bool) {
	for member := s.replication.of(id, args.Term); member.isFull(); member = s.replication.of(id, args.Term) {
		first := s.logs.FirstIndex()
		if first > args.PrevLogEntry+1 || s.replication.needs(s.members.configuration(), id, args.Term) {
			break
		}
		if member.leftBehind && first > 1 {
			return true
		}
		if !pause.For(s.ctx, roomPoll) || !s.members.sends(id, address, args.Term) {
			break
		}
	}
	return false
}
