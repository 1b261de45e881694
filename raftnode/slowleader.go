package raftnode

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"tidemark/internal/failstop/pause"
	"tidemark/raftnode/internal/membership"
	"tidemark/raftnode/internal/slowness"
	"tidemark/raftnode/logstore"
	"tidemark/raftnode/peer"
)

const (
	// restAfterHandOver is the least time between two transfers of one node. A node that is slow only while it
	// leads would otherwise send leadership round and round.
	restAfterHandOver = 10 * time.Minute
	// sampleTime is the mean time between two samples of the wait for a processor.
	sampleTime = 250 * time.Millisecond
)

// slowLeader transfers leadership while this node stays far slower than a majority. Package slowness has the rule.
type slowLeader struct {
	*environment
	leadership *leadership
	// resign asks the other voters to elect another leader.
	resign func(term uint64, why string)

	// restsUntil is the earliest time of the next transfer. It belongs to run.
	restsUntil time.Time
	note       atomic.Pointer[slowNote]
}

// slowNote is a line for the status, and its end.
type slowNote struct {
	text  string
	until time.Time
}

// status says that this node leads although it is slow, or has lately given up leadership for that reason, or is "".
func (s *slowLeader) status() string {
	if note := s.note.Load(); note != nil && time.Now().Before(note.until) {
		return note.text
	}
	return ""
}

// run measures this node, and judges it while it leads.
func (s *slowLeader) run() {
	var term uint64
	var row slowness.Row
	for s.sampleWaits() {
		if running := s.leadership.fsm.running(); running >= slowness.Period {
			s.delays.Add(slowness.Apply, running)
		}
		delay, wrote := s.delays.EndPeriod()
		if now := s.leadership.raft.CurrentTerm(); now != term || !s.leadership.Leads(now) {
			term, row = now, slowness.Row{}
		} else if verdict := s.judge(delay); row.Add(verdict != nil, wrote) {
			s.handOver(verdict, term)
		}
	}
}

// watchApplying resigns if one batch blocks this leader, while another voter has applied all that is committed. The
// watchdog reports nothing if the batch waits for a store that makes progress, and a compaction can take minutes. One
// such voter is enough, because this node still stores entries, and so counts for the successor's majority.
func (s *slowLeader) watchApplying() {
	l := s.leadership
	for pause.For(s.ctx, s.cfg.checkInterval()) {
		term, commit := l.raft.CurrentTerm(), l.raft.CommitIndex()
		isBlocked := func() bool {
			return l.fsm.running() >= s.cfg.StandstillWarning && l.Leads(term) && !l.hasResigned(term)
		}
		if !isBlocked() {
			continue
		}
		ctx, cancel := l.peers.clients.Within(s.ctx, s.cfg.checkInterval(), 1)
		infos := l.peers.surveyVoters(ctx, l.members.configuration())
		cancel()
		for id, info := range infos {
			if info.AppliedIndex >= commit && isBlocked() {
				s.resign(term, fmt.Sprintf("it applied nothing for %v, and %s is ahead", s.cfg.StandstillWarning, id))
			}
		}
	}
}

// sampleWaits measures for one period how late this process wakes. The times are random, so that they cannot keep step
// with a CPU quota. It reports false if the node stops.
func (s *slowLeader) sampleWaits() bool {
	for end := time.Now().Add(slowness.Period); time.Now().Before(end); {
		due := time.Now().Add(min(rand.N(2*sampleTime), time.Until(end)))
		if !pause.For(s.ctx, time.Until(due)) {
			return false
		}
		s.delays.Add(slowness.Wait, max(time.Since(due), 0))
	}
	return true
}

// judge compares the answers of this leader with those that each voter would give in its place.
func (s *slowLeader) judge(delay time.Duration) *slowness.Verdict {
	own := delay + s.distance()
	if own < slowness.Floor {
		return nil
	}
	c, others := s.leadership.members.configuration(), map[string]time.Duration{}
	for id, info := range s.leadership.peers.surveyVoters(s.ctx, c) {
		if info.Delay > 0 {
			others[id] = info.Delay + info.Distance
		}
	}
	return slowness.Judge(own, others, len(membership.Voters(c)))
}

// distance returns the round trip in which this node reaches a majority that needs no other leader.
func (s *slowLeader) distance() time.Duration {
	l := s.leadership
	_, leader := l.raft.LeaderWithID()
	voters := membership.Voters(l.members.configuration())
	roundTrips := []time.Duration{0}
	for _, v := range voters {
		if took := l.peers.clients.RoundTrip(string(v.ID)); took > 0 && v.ID != leader {
			roundTrips = append(roundTrips, took)
		}
	}
	slices.Sort(roundTrips)
	return roundTrips[min(len(voters)/2, len(roundTrips)-1)]
}

// slowMembers returns a line for the status about each member that is far slower than a majority of the voters.
func slowMembers(c raft.Configuration, infos map[string]peer.Info) (lines []string) {
	voters, delays := membership.VoterIDs(c), map[string]time.Duration{}
	for _, id := range voters {
		if delay := infos[id].Delay; delay > 0 {
			delays[id] = delay
		}
	}
	for _, member := range c.Servers {
		if verdict := slowness.Judge(infos[string(member.ID)].Delay, delays, len(voters)); verdict != nil {
			lines = append(lines, fmt.Sprintf("%s is slow: %v; check its CPU and its disk", member.ID, verdict))
		}
	}
	return lines
}

func (s *slowLeader) handOver(verdict *slowness.Verdict, term uint64) {
	if time.Now().Before(s.restsUntil) {
		s.stay(verdict, "it tries no transfer before "+s.restsUntil.UTC().Format(time.RFC3339))
		return
	}
	successor := s.leadership.firstFit(s.ctx, verdict.Faster)
	if successor == "" {
		s.stay(verdict, "each faster voter is drained, behind or short of disk space")
		return
	}
	s.logger.Warn("this node stays far slower than a majority; transferring leadership",
		"to", successor, "own_answer", verdict.Own, "majority_answer", verdict.Majority)
	_, err := s.leadership.transferOnRequest(s.ctx, successor)
	switch {
	case s.leadership.Leads(term): // a transfer waits for the entries in flight, and this node may be too slow for that
		s.resign(term, fmt.Sprintf("%v, and a transfer has failed: %v", verdict, err))
	case s.leadership.handedOver.Load() != term: // it has lost its leadership in another way
		return
	}
	s.metrics.slowTransfers.Inc()
	s.restsUntil = time.Now().Add(restAfterHandOver)
	s.note.Store(&slowNote{
		text:  fmt.Sprintf("this node gave up leadership at %s: %v", time.Now().UTC().Format(time.RFC3339), verdict),
		until: s.restsUntil,
	})
}

// stay reports why this node still leads.
func (s *slowLeader) stay(verdict *slowness.Verdict, why string) {
	s.failures.Warn(s.logger, "slow", "this node stays far slower than a majority, but still leads",
		"own_answer", verdict.Own, "majority_answer", verdict.Majority, "reason", why)
	s.note.Store(&slowNote{
		text:  fmt.Sprintf("this node leads although %v; %s", verdict, why),
		until: time.Now().Add(3 * slowness.Period),
	})
}

// timedAppends returns a Config.OpenLogs whose logs report their appends to a meter.
func timedAppends(open func(logstore.Options) (Logs, error), m *slowness.Meter) func(logstore.Options) (Logs, error) {
	return func(o logstore.Options) (Logs, error) {
		others := o.OnAppend
		o.OnAppend = func(entries, bytes int, took time.Duration) {
			others(entries, bytes, took)
			m.Add(slowness.Append, took)
		}
		return open(o)
	}
}
