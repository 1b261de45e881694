package election

import (
	"context"
	"math/rand/v2"
	"strconv"
	"time"

	"github.com/hashicorp/raft"

	"tidemark/internal/failstop/pause"
	"tidemark/raftnode/internal/membership"
	"tidemark/raftnode/peer"
)

const (
	// canvassTimeout is how long voters have to answer, beside the round trips.
	canvassTimeout = 250 * time.Millisecond
	// campaignTimeout is much shorter than ElectionSupportTime: a node that has not started its
	// election by then must ask for support again.
	campaignTimeout = 150 * time.Millisecond
)

// mayStand reports whether this node may begin a canvass. A candidate has an election of its own.
func (e *Elections) mayStand() bool {
	return e.Raft.State() == raft.Follower && e.mayCampaign()
}

// mayCampaign reports whether Raft can start an election now. A main loop that waits for the disk does not see a
// TimeoutNow. Another candidate's vote request comes first.
func (e *Elections) mayCampaign() bool {
	if e.Raft.State() == raft.Leader || e.Log.Busy() >= campaignTimeout || e.Transport.VotePending() {
		return false
	}
	return membership.IsVoter(e.Members(), e.cfg.NodeID) && e.TakesPart()
}

// stand asks the voters for support, and starts an election if a majority agrees.
//
// It polls them first, which binds nobody. A voter supports one candidate at a time, so a candidate
// that cannot win must not ask for support: it would take voters from one that can, again and again.
func (e *Elections) stand(cause string) {
	leader, term := e.detector.leader()
	self := e.Candidate()
	self.Leader, self.Cause, self.Poll = leader, cause, true
	willing, slowest := e.ask(self, e.pollTimeout())
	if !willing {
		e.cfg.Metrics.Canvasses.WithLabelValues("false").Inc()
		return
	}

	self = e.Candidate()
	self.Leader, self.Cause = leader, cause
	timeout := max(e.patience(canvassTimeout, 1), 2*slowest)
	if !e.Canvass.Begin(self, timeout) {
		return
	}
	defer e.Canvass.withdraw()
	if !e.stillLeaderless(term) {
		return
	}
	e.refused.begin(term + 1)
	supported, _ := e.ask(self, timeout)
	e.cfg.Metrics.Canvasses.WithLabelValues(strconv.FormatBool(supported)).Inc()
	if supported && e.stillLeaderless(term) && e.mayCampaign() && e.Canvass.Decide() {
		e.campaign(self, term, timeout)
	}
}

// stillLeaderless reports whether the leader is still gone, and no election has begun after term.
func (e *Elections) stillLeaderless(term uint64) bool {
	return e.detector.gone(0) != "" && e.Raft.CurrentTerm() == term
}

// campaign starts the election that a majority supports.
func (e *Elections) campaign(self peer.Candidate, term uint64, timeout time.Duration) {
	e.cfg.Logger.Warn("starting an election early", "cause", self.Cause, "leader", self.Leader, "term", term)
	e.cfg.Metrics.Campaigns.WithLabelValues(self.Cause).Inc()
	if e.cfg.OnCampaign != nil {
		e.cfg.OnCampaign(Campaign{Node: e.cfg.NodeID, Leader: self.Leader, Cause: self.Cause, Term: term})
	}
	if self.Leader != "" {
		e.Transport.Disconnect(self.Leader)
	}
	self.Stands = true
	e.Go(func() { e.ask(self, timeout) }) // extends their support for the length of the election
	ctx, cancel := context.WithTimeout(e.Context, campaignTimeout)
	defer cancel()
	if e.Raft.State() == raft.Candidate {
		// The library's timer has begun pre-votes during the canvass, and a candidate ignores TimeoutNow.
		e.Transport.StepDown(ctx, term)
	}
	if err := e.Transport.Campaign(ctx); err != nil {
		e.cfg.Logger.Warn("cannot start an election: raft's main loop is busy", "error", err)
	}
}

// pollTimeout returns how long the voters have to answer the next poll. Every fourth time it is much
// longer, for voters that are slow or need a new connection. If it always were, a voter that is back would not be
// asked again soon.
func (e *Elections) pollTimeout() time.Duration {
	if e.tries.Add(1)%4 == 0 {
		return e.patience(max(canvassTimeout, e.cfg.ElectionTimeout/2), voteRoundTrips+1)
	}
	return e.patience(canvassTimeout, 1)
}

// rest waits for a random time, so that nodes that have asked at the same moment do not do it
// again. It reports false if ctx has ended.
func (e *Elections) rest(ctx context.Context) bool {
	return pause.For(ctx, e.interval()+rand.N(2*e.interval()))
}

// answer is a voter's answer to a canvass. A call that failed counts as a refusal.
type answer struct {
	voter   raft.ServerID
	granted bool
	took    time.Duration
}

// ask reports whether a majority of the voters, this node included, agrees to self, and the longest
// time that one of them took for it.
func (e *Elections) ask(self peer.Candidate, timeout time.Duration) (agreed bool, slowest time.Duration) {
	voters := membership.Voters(e.Members())
	ctx, cancel := context.WithTimeout(e.Context, timeout)
	defer cancel()
	answers := make(chan answer)
	for _, voter := range voters {
		go e.askVoter(ctx, voter, self, answers)
	}
	majority, granted := len(voters)/2+1, 0
	refusing := map[raft.ServerID]bool{}
	for granted < majority && len(voters)-len(refusing) >= majority {
		select {
		case a := <-answers:
			if !a.granted {
				refusing[a.voter] = true
				continue
			}
			delete(refusing, a.voter)
			granted++
			slowest = max(slowest, a.took)
		case <-ctx.Done():
			return false, 0
		}
	}
	return granted >= majority, slowest
}

// askVoter sends the answers of one voter. A poll is repeated until the voter agrees: its reasons
// may end long before the wait for a silent voter does.
func (e *Elections) askVoter(ctx context.Context, voter raft.Server, self peer.Candidate, answers chan<- answer) {
	for {
		asked := time.Now()
		granted := e.grants(ctx, voter, self)
		select {
		case answers <- answer{voter.ID, granted, time.Since(asked)}:
		case <-ctx.Done():
			return
		}
		if granted || !self.Poll || !e.rest(ctx) {
			return
		}
	}
}

func (e *Elections) grants(ctx context.Context, voter raft.Server, self peer.Candidate) bool {
	if string(voter.ID) == e.cfg.NodeID {
		return true
	}
	client, err := e.Clients.Get(string(voter.ID), string(voter.Address))
	if err != nil {
		return false
	}
	granted, reason, err := client.Canvass(ctx, self)
	if !granted {
		e.cfg.Logger.Debug("no support for an election", "peer", voter.ID, "cause", self.Cause, "poll", self.Poll,
			"reason", reason, "error", err)
	}
	return granted
}
