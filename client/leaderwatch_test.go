package client_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/bubble"
)

// Writes leave a node that does not answer when another node reports that it leads, long before the
// first one counts as stalled.
func TestWritesFollowALeaderThatTellsOfItself(t *testing.T) {
	bubble.Run(t, testWritesFollowALeaderThatTellsOfItself)
}

func testWritesFollowALeaderThatTellsOfItself(t *testing.T) {
	c := newCluster(t, 3)
	c.reportRoles()
	cl := dial(t, c.endpoints(), client.WithStallTimeout(time.Hour))
	mustAppend(t, cl, draft("first"))
	c.nodes[0].script("AppendStream", fault{mute: true, skip: true})
	c.nodes[0].script("AppendBatch", fault{mute: true, skip: true})
	pending, err := cl.AppendAsync(testContext(t), draft("second"))
	if err != nil {
		t.Fatal(err)
	}
	batch := make(chan error, 1)
	go func() {
		_, err := cl.AppendBatch(testContext(t), []client.Draft{{Timeline: "conv/2", ID: "b", Payload: []byte("x")}})
		batch <- err
	}()
	eventually(t, "both have reached the leader", func() bool { return c.nodes[0].count("AppendStream") == 2 && c.nodes[0].count("AppendBatch") == 1 })
	c.lead(1)
	if result, err := pending.Wait(testContext(t)); err != nil || result.SeqID != 2 {
		t.Errorf("append: %+v, %v", result, err)
	}
	if err := <-batch; err != nil {
		t.Errorf("batch: %v", err)
	}
}

// An idle stream moves to the next leader. A busy stream first receives its answers.
func TestStreamFollowsTheLeader(t *testing.T) { bubble.Run(t, testStreamFollowsTheLeader) }
func testStreamFollowsTheLeader(t *testing.T) {
	c := newCluster(t, 3)
	c.reportRoles()
	cl := dial(t, c.endpoints(), client.WithStallTimeout(time.Hour), client.WithLeaderRefresh(time.Hour))
	for i := range 6 {
		leader := i % 3
		c.lead(leader)
		before := c.nodes[leader].count("AppendStream")
		eventually(t, fmt.Sprintf("an append reaches node %d directly", leader), func() bool {
			mustAppend(t, cl, client.Draft{Timeline: "conv/3", Payload: []byte("x")})
			return c.nodes[leader].count("AppendStream") > before
		})
	}
}

// A pause between attempts ends when a node reports that it leads.
func TestPausesEndWithTheElection(t *testing.T) { bubble.Run(t, testPausesEndWithTheElection) }
func testPausesEndWithTheElection(t *testing.T) {
	c := newCluster(t, 2)
	c.reportRoles()
	cl := dial(t, c.endpoints(), client.WithRetryBackoff(time.Hour, time.Hour))
	mustAppend(t, cl, draft("first"))
	c.lead(-1)
	failing := make(chan error, 2)
	go func() {
		_, err := cl.Append(testContext(t), draft("second"))
		failing <- err
	}()
	go func() {
		_, err := cl.AppendBatch(testContext(t), []client.Draft{{Timeline: "conv/2", ID: "b", Payload: []byte("x")}})
		failing <- err
	}()
	eventually(t, "both were refused", func() bool {
		return c.nodes[0].count("AppendStream")+c.nodes[1].count("AppendStream") >= 2 && c.nodes[0].count("AppendBatch")+c.nodes[1].count("AppendBatch") >= 1
	})
	leader := 0
	eventually(t, "both have an outcome", func() bool {
		// A pause may begin after the report.
		leader = 1 - leader
		c.lead(leader)
		return len(failing) == 2
	})
	for range 2 {
		if err := <-failing; err != nil {
			t.Error(err)
		}
	}
}

// A leader that is cut off names itself until it notices. Writes do not return to it while its
// successor reports that it leads.
func TestLeaderThatWasReplacedIsNotBelieved(t *testing.T) {
	bubble.Run(t, testLeaderThatWasReplacedIsNotBelieved)
}

func testLeaderThatWasReplacedIsNotBelieved(t *testing.T) {
	c := newCluster(t, 3)
	c.reportRoles()
	cl := dial(t, c.endpoints(), client.WithStallTimeout(400*time.Millisecond), client.WithLeaderRefresh(time.Millisecond))
	mustAppend(t, cl, draft("first"))
	for _, n := range c.nodes {
		n.setBelief(0, 1)
	}
	c.lead(1)
	eventually(t, "writes reach the successor", func() bool {
		mustAppend(t, cl, client.Draft{Timeline: "conv/1", Payload: []byte("x")})
		return c.nodes[1].count("AppendStream") > 0
	})
	streams, asked := c.nodes[0].count("AppendStream"), c.nodes[0].count("Status")
	eventually(t, "the first leader was asked again", func() bool {
		mustAppend(t, cl, client.Draft{Timeline: "conv/1", Payload: []byte("x")})
		return c.nodes[0].count("Status") > asked+5
	})
	if again := c.nodes[0].count("AppendStream"); again != streams {
		t.Errorf("%d streams went back to the leader that was replaced", again-streams)
	}
}

// A write that is not repeatable stays where it is when another node leads. If the client cut it
// off, its outcome would be unknown.
func TestWriteThatIsNotRepeatableIsNotCutOff(t *testing.T) {
	bubble.Run(t, testWriteThatIsNotRepeatableIsNotCutOff)
}

func testWriteThatIsNotRepeatableIsNotCutOff(t *testing.T) {
	c := newCluster(t, 2)
	c.reportRoles()
	cl := dial(t, c.endpoints(), client.WithStallTimeout(time.Minute))
	mustAppend(t, cl, draft("first"))
	c.nodes[0].script("Ack", fault{delay: time.Second}) // longer than suspectAfter
	done := make(chan error, 1)
	go func() {
		_, err := cl.Rewind(testContext(t), "bob", client.RewindItem{Timeline: "conv/1", Read: new(tidemark.SeqID)})
		done <- err
	}()
	eventually(t, "it has reached the node", func() bool { return c.nodes[0].count("Ack") == 1 })
	c.lead(1)
	if err := <-done; err != nil {
		t.Error(err)
	}
}

// A leader that the client left because it did not answer is asked for its status before reads
// notice.
func TestLeaderThatWasLeftIsAskedWhetherItIsWell(t *testing.T) {
	bubble.Run(t, testLeaderThatWasLeftIsAskedWhetherItIsWell)
}

func testLeaderThatWasLeftIsAskedWhetherItIsWell(t *testing.T) {
	c := newCluster(t, 2)
	c.reportRoles()
	cl := dial(t, c.endpoints(), client.WithStallTimeout(time.Minute))
	mustAppend(t, cl, draft("first"))
	// The first node to answer names the leader and the members. The client may not have asked the
	// others yet.
	eventually(t, "the members are known", func() bool { return c.nodes[0].count("Status")+c.nodes[1].count("Status") > 0 })
	for _, method := range []string{"AppendStream", "Read"} {
		c.nodes[0].script(method, slices.Repeat([]fault{{mute: true, skip: true}}, 100)...)
	}
	c.nodes[0].script("Status", slices.Repeat([]fault{{mute: true, skip: true}}, 100)...)
	pending, err := cl.AppendAsync(testContext(t), draft("second"))
	if err != nil {
		t.Fatal(err)
	}
	eventually(t, "it has reached the leader", func() bool { return c.nodes[0].count("AppendStream") == 2 })
	c.lead(1)
	if _, err := pending.Wait(testContext(t)); err != nil {
		t.Fatal(err)
	}
	eventually(t, "reads avoid it", func() bool {
		before := c.nodes[0].count("Read")
		for range 4 {
			ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
			_, _ = cl.Read(ctx, "conv/1")
			cancel()
		}
		return c.nodes[0].count("Read") == before
	})
}
