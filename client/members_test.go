package client_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"tidemark/client"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
)

// seed stores a message in conv/1 without a client, whose calls the nodes would count with those of the one under test.
func (c *cluster) seed(t *testing.T) {
	t.Helper()
	if _, err := c.append(&pb.AppendRequest{Timeline: "conv/1", MessageId: "m"}); err != nil {
		t.Fatal(err)
	}
}

// join adds a member.
func (c *cluster) join(t *testing.T) {
	t.Helper()
	n := c.newNode(t, len(c.nodes), "127.0.0.1:0")
	c.mu.Lock()
	defer c.mu.Unlock()
	c.nodes = append(c.nodes, n)
}

// The client reaches the leader at the given endpoint, whatever address the leader advertises.
func TestEndpointIsKnownByItsID(t *testing.T) { bubble.Run(t, testEndpointIsKnownByItsID) }
func testEndpointIsKnownByItsID(t *testing.T) {
	c := newCluster(t, 2)
	c.lead(1)
	c.nodes[0].advertise(unused(t))
	c.nodes[1].advertise(unused(t))
	cl := dial(t, c.endpoints())
	mustAppend(t, cl, draft("m1"))
	if n := c.nodes[1].count("AppendStream"); n != 1 {
		t.Errorf("leader got %d appends", n)
	}
}

// A client that only reads learns about members that join while it runs. In the end it needs none
// of the endpoints that it was given.
func TestReaderOutlivesItsEndpoints(t *testing.T) { bubble.Run(t, testReaderOutlivesItsEndpoints) }
func testReaderOutlivesItsEndpoints(t *testing.T) {
	c := newCluster(t, 2)
	c.seed(t)
	cl := dial(t, c.endpoints())
	read := func() error {
		_, err := cl.Read(testContext(t), "conv/1", client.Local(time.Minute))
		return err
	}
	if err := read(); err != nil {
		t.Fatal(err)
	}
	synctest.Wait() // the first round of questions is over, so only a later one can name the third node
	c.join(t)
	asked := c.nodes[1].count("Status")
	c.nodes[0].server.Stop()
	eventually(t, "the client asks who the members are", func() bool { return read() == nil && c.nodes[1].count("Status") > asked })
	c.nodes[1].server.GracefulStop() // the node has answered
	if err := read(); err != nil {
		t.Errorf("with the third node alone: %v", err)
	}
	if c.nodes[2].count("Read") == 0 {
		t.Error("nobody read from the third node")
	}
}

// One endpoint is enough even for a client that only reads and whose endpoint fails later.
func TestReaderOutlivesItsOnlyEndpoint(t *testing.T) {
	bubble.Run(t, testReaderOutlivesItsOnlyEndpoint)
}

func testReaderOutlivesItsOnlyEndpoint(t *testing.T) {
	c := newCluster(t, 3)
	c.seed(t)
	cl := dial(t, c.endpoints()[:1])
	if _, err := cl.Read(testContext(t), "conv/1"); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the endpoint was asked who the members are", func() bool { return c.nodes[0].count("Status") > 0 })
	c.nodes[0].server.GracefulStop() // the node has answered
	if _, err := cl.Read(testContext(t), "conv/1"); err != nil {
		t.Errorf("with the other nodes: %v", err)
	}
}

// The same holds for a client whose first call is a write to the leader, if the leader reports its
// role at once and its members late.
func TestWriterOutlivesItsOnlyEndpoint(t *testing.T) {
	bubble.Run(t, testWriterOutlivesItsOnlyEndpoint)
}

func testWriterOutlivesItsOnlyEndpoint(t *testing.T) {
	c := newCluster(t, 2)
	c.seed(t)
	c.reportRoles()
	c.nodes[0].script("Status", fault{delay: 200 * time.Millisecond})
	cl := dial(t, c.endpoints()[:1])
	ack := func() error {
		_, err := cl.Ack(testContext(t), "bob", client.AckItem{Timeline: "conv/1"})
		return err
	}
	if err := ack(); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the client listens to the other member", func() bool { return c.nodes[1].gate.connections() > 0 })
	c.lead(1)
	c.nodes[0].server.Stop()
	if err := ack(); err != nil {
		t.Errorf("with the other node: %v", err)
	}
}

// An operator's client learns the members from Status.
func TestStatusTeachesMembers(t *testing.T) { bubble.Run(t, testStatusTeachesMembers) }
func testStatusTeachesMembers(t *testing.T) {
	c := newCluster(t, 2)
	cl := dial(t, c.endpoints()[:1])
	if _, err := cl.Cluster().Status(testContext(t)); err != nil {
		t.Fatal(err)
	}
	c.nodes[0].server.Stop()
	if _, err := cl.Cluster().Status(testContext(t)); err != nil {
		t.Errorf("without the only endpoint that was given: %v", err)
	}
}

// A client outlives all members that it was given or has discovered: it forgets former members to
// make room for new ones.
func TestMembersComeAndGo(t *testing.T) { bubble.Run(t, testMembersComeAndGo) }
func testMembersComeAndGo(t *testing.T) {
	c := newCluster(t, 1)
	cl := dial(t, c.endpoints())
	report := func(members ...*pb.Member) {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.absent = members
	}
	for i := range 200 {
		report(&pb.Member{NodeId: fmt.Sprint("gone", i), ClientAddress: fmt.Sprintf("127.0.0.1:%d", 1+i)})
		if _, err := cl.Cluster().Status(testContext(t)); err != nil {
			t.Fatal(err)
		}
	}
	last := c.newNode(t, 1, "127.0.0.1:0")
	report(&pb.Member{NodeId: nodeID(1), ClientAddress: last.address})
	if _, err := cl.Cluster().Status(testContext(t)); err != nil {
		t.Fatal(err)
	}
	c.nodes[0].server.Stop()
	if _, err := cl.Cluster().Status(testContext(t)); err != nil {
		t.Errorf("of 202 members the last is left: %v", err)
	}
}
