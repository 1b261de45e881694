package election

import (
	"context"
	"log/slog"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"github.com/prometheus/client_golang/prometheus"

	"tidemark/raftnode/internal/membership"
	"tidemark/raftnode/peer"
	"tidemark/testbed/bubble"
	"tidemark/testbed/wait"
)

// follower is all of node n1 but its Elections. It knows no leader until the test names one, whom it then hears.
type follower struct {
	Raft
	Transport
	Leadership
	leader    atomic.Value
	campaigns atomic.Int32
	// preVotes says that the library's timer has fired. They go on while distant is set, as behind slow links.
	preVotes, distant atomic.Bool
}

func (*follower) CurrentTerm() uint64               { return 1 }
func (*follower) LastIndex() uint64                 { return 1 }
func (*follower) Term(uint64) (uint64, bool, error) { return 1, true, nil }
func (*follower) Busy() time.Duration               { return 0 }
func (*follower) VotePending() bool                 { return false }
func (*follower) Leads(uint64) bool                 { return false }
func (*follower) Heard(string) peer.Heard           { return peer.Heard{At: time.Now(), Streams: 1} }

func (f *follower) LeaderWithID() (raft.ServerAddress, raft.ServerID) {
	id, _ := f.leader.Load().(raft.ServerID)
	return "", id
}

func (f *follower) State() raft.RaftState {
	if f.preVotes.Load() {
		return raft.Candidate
	}
	return raft.Follower
}

func (f *follower) StepDown(context.Context, uint64) { f.preVotes.Store(f.distant.Load()) }

func (f *follower) Campaign(context.Context) error {
	if f.State() == raft.Follower {
		f.campaigns.Add(1)
	}
	return nil
}

// scriptedVoter is another node. It refuses until the test makes it willing.
type scriptedVoter struct {
	peer.Service
	silent  bool
	willing atomic.Bool
	asked   atomic.Int32
	// held, unless nil, gets a value at a request for support. The answer waits until the test sends one back.
	held chan struct{}
}

func (v *scriptedVoter) Canvass(ctx context.Context, c peer.Candidate) (bool, string, error) {
	if v.held != nil && !c.Poll && !c.Stands {
		v.held <- struct{}{}
		<-v.held
	}
	willing := v.willing.Load()
	v.asked.Add(1)
	if v.silent {
		<-ctx.Done()
	}
	return willing, "of a test", ctx.Err()
}

func (v *scriptedVoter) awaitQuestion(t *testing.T) {
	t.Helper()
	wait.Until(t, time.Minute, "the voter is asked", func() bool { return v.asked.Load() > 0 })
}

func openMux(t *testing.T, id string) *peer.Mux {
	t.Helper()
	registry, err := peer.OpenRegistry(filepath.Join(t.TempDir(), "peers"))
	if err != nil {
		t.Fatal(err)
	}
	mux, err := peer.Listen(peer.Config{
		NodeID: id, Incarnation: id, Registry: registry, IsMember: func(string) bool { return true },
		Listener: bubble.Listen(t), DialContext: bubble.Dialer(t),
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = mux.Close() })
	return mux
}

// runAmong runs the Elections of n1 in a cluster of three.
func runAmong(t *testing.T, n2, n3 *scriptedVoter) (*Elections, *follower) {
	t.Helper()
	own := openMux(t, "n1")
	servers := []raft.Server{membership.Server("n1", own.Advertise(), raft.Voter)}
	for id, voter := range map[string]*scriptedVoter{"n2": n2, "n3": n3} {
		mux := openMux(t, id)
		t.Cleanup(peer.NewServer(mux, voter).Stop)
		servers = append(servers, membership.Server(id, mux.Advertise(), raft.Voter))
	}
	counter := prometheus.NewCounterVec(prometheus.CounterOpts{Name: "unread"}, []string{"label"})
	e := New(Config{
		NodeID: "n1", HeartbeatTimeout: time.Second, ElectionTimeout: time.Second,
		Logger: slog.New(slog.DiscardHandler), Metrics: Metrics{Campaigns: counter, Canvasses: counter},
	})
	var running sync.WaitGroup
	node, clients := &follower{}, peer.NewClients(own)
	e.Attach(Node{
		Context: t.Context(), Go: running.Go,
		Raft: node, Transport: node, Log: node, Leadership: node, Clients: clients,
		Members:   func() raft.Configuration { return raft.Configuration{Servers: servers} },
		TakesPart: func() bool { return true },
	})
	running.Go(e.Run)
	t.Cleanup(func() {
		running.Wait()
		_ = clients.Close()
	})
	return e, node
}

// A voter that changes its mind need not wait until the poll has given up on a silent one.
func TestPollAsksARefusingVoterAgain(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		hesitant := &scriptedVoter{}
		_, node := runAmong(t, hesitant, &scriptedVoter{silent: true})
		hesitant.awaitQuestion(t)
		hesitant.willing.Store(true)
		began := time.Now()
		wait.Until(t, time.Minute, "the node stands", func() bool { return node.campaigns.Load() > 0 })
		if took := time.Since(began); took > canvassTimeout/2 {
			t.Errorf("the election began %s after a majority was willing", took)
		}
	})
}

// A node that waits for silent voters still notices a new leader, and helps nobody to depose it.
func TestLeaderIsNoticedDuringAPoll(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		silent := &scriptedVoter{silent: true}
		e, node := runAmong(t, silent, &scriptedVoter{silent: true})
		refuses := func() bool {
			granted, _ := e.Answer(peer.Candidate{ID: "n3", LastTerm: 1, LastIndex: 1, Poll: true})
			return !granted
		}
		silent.awaitQuestion(t)
		if refuses() {
			t.Fatal("the node refuses a candidate although it knows no leader")
		}
		node.leader.Store(raft.ServerID("n2"))
		began := time.Now()
		wait.Until(t, time.Minute, "the node refuses", refuses)
		if took := time.Since(began); took > canvassTimeout/2 {
			t.Errorf("the node would have supported a candidate for %s after it heard a leader", took)
		}
	})
}

func TestSupporterGivesItsCandidateAHeadStart(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		candidate := &scriptedVoter{}
		e, _ := runAmong(t, candidate, &scriptedVoter{})
		began := time.Now()
		if ok, reason := e.Canvass.Support(peer.Candidate{ID: "n2", LastTerm: 1, LastIndex: 1}, e.Candidate()); !ok {
			t.Fatal(reason)
		}
		candidate.awaitQuestion(t)
		if took := time.Since(began); took < supportTime+headStart {
			t.Errorf("the node asked for itself %s after it gave its support", took)
		}
	})
}

// Pre-votes would take further round trips, in which the supporter becomes a candidate too.
func TestTheLibrarysTimerDoesNotEndACanvass(t *testing.T) {
	for name, answerLater := range map[string]bool{"during the canvass": true, "with the answer": false} {
		bubble.Subtest(t, name, func(t *testing.T) {
			supporter := &scriptedVoter{held: make(chan struct{})}
			supporter.willing.Store(true)
			_, node := runAmong(t, supporter, &scriptedVoter{silent: true})
			<-supporter.held
			node.preVotes.Store(true)
			if answerLater {
				wait.Until(t, canvassTimeout/2, "the pre-votes end", func() bool { return !node.preVotes.Load() })
			}
			supporter.held <- struct{}{}
			wait.Until(t, canvassTimeout/2, "the node stands", func() bool { return node.campaigns.Load() > 0 })
		})
	}
}

// Pre-votes that wait for a dead voter must not keep a bare majority from its election.
func TestLongPreVotesYieldToACandidate(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		silent := &scriptedVoter{silent: true}
		e, node := runAmong(t, silent, &scriptedVoter{silent: true})
		silent.awaitQuestion(t)
		node.distant.Store(true)
		node.preVotes.Store(true)
		began := time.Now()
		wait.Until(t, time.Minute, "the node would support another", func() bool {
			granted, _ := e.Answer(peer.Candidate{ID: "n3", LastTerm: 1, LastIndex: 1, Poll: true})
			return granted
		})
		if took := time.Since(began); took < preVoteTimeout || took > 2*preVoteTimeout {
			t.Errorf("the node refused for %s", took)
		}
	})
}
