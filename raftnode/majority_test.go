package raftnode

import (
	"context"
	"errors"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"tidemark"
	"tidemark/raftnode/peer"
	"tidemark/testbed/bubble"
)

// answerLinks delays the answers to questions, by the address of the node that answers.
type answerLinks struct {
	gates sync.Map
	// lossy drops all further questions.
	lossy atomic.Bool
}

func (l *answerLinks) of(node *testNode) *gate { return l.at(node.address) }

func (l *answerLinks) at(address string) *gate {
	g, _ := l.gates.LoadOrStore(address, new(gate))
	return g.(*gate)
}

func (l *answerLinks) tune(cfg *Config) {
	dial := cfg.DialContext
	cfg.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := dial(ctx, network, address)
		if err != nil {
			return nil, err
		}
		return &answerConn{Conn: conn, gate: l.at(address), lossy: &l.lossy}, nil
	}
}

type answerConn struct {
	net.Conn
	gate  *gate
	lossy *atomic.Bool
	kind  atomic.Int32
}

func (c *answerConn) Write(b []byte) (int, error) {
	if c.kind.Load() == 0 { // the preface
		c.kind.Store(int32(b[5]))
	}
	if kind := peer.Kind(c.kind.Load()); c.lossy.Load() && (kind == peer.KindQuestions || kind == peer.KindGRPC) {
		return len(b), nil
	}
	return c.Conn.Write(b)
}

func (c *answerConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if peer.Kind(c.kind.Load()) == peer.KindQuestions {
		c.gate.pass()
	}
	return n, err
}

// questionsFor returns how many small questions a node sends for a read index, and how long that takes.
func questionsFor(t *testing.T, node *testNode) (questions int, took time.Duration) {
	t.Helper()
	before, elapsed := counterValue(t, node.metrics.reads.SmallQuestions), stopwatch(t)
	if _, err := node.ReadIndex(testContext(t)); err != nil {
		t.Fatal(err)
	}
	return int(counterValue(t, node.metrics.reads.SmallQuestions) - before), elapsed()
}

func TestRoundAsksAMajorityAndTurnsFromSlowVoters(t *testing.T) {
	bubble.Run(t, testRoundAsksAMajorityAndTurnsFromSlowVoters)
}

func testRoundAsksAMajorityAndTurnsFromSlowVoters(t *testing.T) {
	for _, size := range []int{3, 5} {
		var links answerLinks
		c, leader := timedCluster(t, size, links.tune)
		followers, need := c.followers(leader), size/2
		questionsFor(t, leader)
		for i, slow := range [][]*testNode{followers[:need], followers[need:], followers[:need]} {
			for _, node := range slow {
				links.of(node).close()
			}
			// At first it is open which voters were the fastest.
			if questions, took := questionsFor(t, leader); took > time.Millisecond || i > 0 && questions != size-1 {
				t.Errorf("of %d voters, turning from the slow ones took %d questions and %v", size, questions, took)
			}
			if questions, took := questionsFor(t, leader); questions != need || took != 0 {
				t.Errorf("of %d voters, the next round took %d questions and %v", size, questions, took)
			}
			for _, node := range slow {
				links.of(node).open()
			}
		}
	}
}

func TestRoundTurnsFromADeadVoterWithoutWaiting(t *testing.T) {
	bubble.Run(t, testRoundTurnsFromADeadVoterWithoutWaiting)
}

func testRoundTurnsFromADeadVoterWithoutWaiting(t *testing.T) {
	var links answerLinks
	c, leader := timedCluster(t, 3, links.tune)
	links.of(c.nodes["n3"]).close()
	questionsFor(t, leader)
	links.of(c.nodes["n3"]).open()
	c.stop("n2")
	if _, took := questionsFor(t, leader); took != 0 {
		t.Errorf("the round took %v", took)
	}
}

// The followers have answered a round that was given up. Those answers arrive during the next one, whose own
// questions are lost.
func TestRoundCountsNoAnswerToAnEarlierOne(t *testing.T) {
	bubble.Run(t, testRoundCountsNoAnswerToAnEarlierOne)
}

func testRoundCountsNoAnswerToAnEarlierOne(t *testing.T) {
	var links answerLinks
	c, leader := timedCluster(t, 3, links.tune)
	for _, node := range c.followers(leader) {
		links.of(node).close()
		time.AfterFunc(20*time.Millisecond, links.of(node).open)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
	defer cancel()
	elapsed := stopwatch(t)
	if _, err := leader.ReadIndex(ctx); !errors.Is(err, context.DeadlineExceeded) || elapsed() != 10*time.Millisecond {
		t.Fatalf("a round with a deadline ended after %v: %v", elapsed(), err)
	}
	for _, node := range c.followers(leader) {
		if links.of(node).waiting() != 1 {
			t.Fatalf("no answer of %s is on its way", node.id)
		}
	}
	defer links.lossy.Store(false)
	links.lossy.Store(true)
	if index, err := leader.ReadIndex(testContext(t)); !errors.Is(err, tidemark.ErrNoLeader) {
		t.Errorf("got the read index %d, %v", index, err)
	}
}
