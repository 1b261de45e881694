package election

import (
	"context"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"tidemark/raftnode/internal/membership"
	"tidemark/raftnode/peer"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
)

// distantVoter answers for its clock after a round trip.
type distantVoter struct {
	peer.Service
	roundTrip time.Duration
}

func (v distantVoter) Clock(context.Context) (peer.Clocks, error) {
	time.Sleep(v.roundTrip)
	return peer.Clocks{}, nil
}

// preVoter is a node whose Raft asks for pre-votes.
type preVoter struct {
	follower
	config    raft.ReloadableConfig
	stepDowns int
}

func (*preVoter) State() raft.RaftState                     { return raft.Candidate }
func (p *preVoter) StepDown(context.Context, uint64)        { p.stepDowns++ }
func (p *preVoter) ReloadableConfig() raft.ReloadableConfig { return p.config }

func (p *preVoter) ReloadConfig(c raft.ReloadableConfig) error {
	p.config = c
	return nil
}

// atDistance returns the Elections of n1, which has measured its round trip to the voter n2. They do not run.
func atDistance(t *testing.T, roundTrip time.Duration) (*Elections, *preVoter) {
	t.Helper()
	clients, other := peer.NewClients(openMux(t, "n1")), openMux(t, "n2")
	t.Cleanup(peer.NewServer(other, distantVoter{roundTrip: roundTrip}).Stop)
	t.Cleanup(func() { _ = clients.Close() })
	for range 4 {
		must.Get(must.Get(clients.Get("n2", other.Advertise())).Clock(t.Context()))
	}
	e := New(Config{
		NodeID: "n1", HeartbeatTimeout: 2 * time.Second, ElectionTimeout: 2 * time.Second,
		Logger: slog.New(slog.DiscardHandler),
	})
	node := &preVoter{}
	members := raft.Configuration{Servers: []raft.Server{membership.Server("n2", other.Advertise(), raft.Voter)}}
	e.Attach(Node{
		Context: t.Context(), Go: func(f func()) { f() }, Raft: node, Transport: node, Clients: clients,
		Members: func() raft.Configuration { return members },
	})
	e.candidacy.Store(&candidacy{term: node.CurrentTerm()})
	return e, node
}

func TestElectionTimeoutFollowsTheRoundTrip(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		e, node := atDistance(t, 600*time.Millisecond)
		e.followDistance(&distance{electionTimeout: e.cfg.ElectionTimeout})
		if got, err := node.config.ElectionTimeout, e.TooDistant(); got != 4400*time.Millisecond || err != nil {
			t.Errorf("the election timeout is %v, and the distance: %v", got, err)
		}
	})
}

func TestALatencyThatIsTooHighIsNamed(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		e, _ := atDistance(t, 1500*time.Millisecond)
		if err := e.TooDistant(); err == nil || !strings.Contains(err.Error(), "n2 is too high: a round trip takes 1.5s") {
			t.Error(err)
		}
	})
}

func TestPreVotesTakeTheirRoundTripsUnlessAnotherIsSupported(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		e, node := atDistance(t, 600*time.Millisecond)
		e.watchCandidate()
		time.Sleep(time.Second)
		if e.watchCandidate(); node.stepDowns != 0 {
			t.Error("pre-votes are given up before they can arrive")
		}
		e.Canvass.Support(peer.Candidate{ID: "n2"}, peer.Candidate{ID: "n1"})
		time.Sleep(600 * time.Millisecond) // the candidate's next message takes as long
		if e.watchCandidate(); node.stepDowns != 1 {
			t.Error("the node competes with the candidate that it supports")
		}
	})
}
