package raftnode

import (
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"tidemark/raftnode/internal/election"
	"tidemark/testbed/bubble"
)

// A node that was alone for a long time has a leader soon after a majority returns. Its log is the
// longest, and the library has made it a candidate, which waits for a timeout or two before it
// tries again.
func TestMajorityThatIsBackElectsSoon(t *testing.T) {
	bubble.Run(t, testMajorityThatIsBackElectsSoon)
}

func testMajorityThatIsBackElectsSoon(t *testing.T) {
	const timeout = 4 * time.Second
	c, _ := patientCluster(t, 3, timeout, nil)
	alone := c.leader()
	others := c.followers(alone)
	c.stop(others[0].id)
	c.fill("only on two", 10)
	c.stop(others[1].id)
	eventually(t, "the library has made it a candidate", func() bool { return alone.raft.State() == raft.Candidate })
	c.restart(others[0].id)
	elapsed := stopwatch(t)
	c.propose("after")
	if took := elapsed(); took >= timeout*3/4 {
		t.Errorf("it took %s", took)
	}
}

// A voter whose log has grown since it agreed refuses its vote. It then starts an election itself.
// It waits neither for the support of the voters to end nor for the losing candidate to try again.
func TestRefusedVoteEndsTheElection(t *testing.T) { bubble.Run(t, testRefusedVoteEndsTheElection) }

func testRefusedVoteEndsTheElection(t *testing.T) {
	for _, members := range []int{3, 5} {
		c, _ := patientCluster(t, members, 5*time.Second, nil)
		c.agree()
		leader := c.leader()
		others := c.followers(leader)
		// Half of the others get one more entry. The first of them is the voter, and the rest stops
		// with the leader.
		behind, ahead := others[:members/2], others[members/2:]
		for _, node := range behind {
			c.network.isolate(node.id)
		}
		c.propose("only the voter has it")
		for _, node := range append(ahead[1:], leader) {
			c.network.isolate(node.id)
		}
		for _, node := range behind {
			c.network.heal(node.id)
		}
		candidate, voter := behind[0], ahead[0]
		before := candidate.elections.Candidate()
		for _, node := range append(behind[1:], voter) {
			eventually(t, "what it said before the first leader was there is over", func() bool {
				ok, _ := node.elections.Canvass.Support(before, before)
				return ok && node.elections.Canvass.Extend(candidate.id)
			})
		}
		eventually(t, "the candidate supports nobody else any more", func() bool { return candidate.elections.Canvass.Begin(before, 0) })
		elapsed := stopwatch(t)
		if !candidate.elections.Canvass.Decide() {
			t.Fatal("the candidate supports another one")
		}
		if err := candidate.transport.Campaign(testContext(t)); err != nil {
			t.Fatal(err)
		}
		eventually(t, "the voter leads", func() bool { return voter.IsLeader() })
		if took := elapsed(); took >= election.ElectionSupportTime {
			t.Errorf("%d members: it took %s", members, took)
		}
	}
}
