package sim

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/query"
	"tidemark/rpc/service"
	"tidemark/testbed/bubble"
	"tidemark/testbed/depth"
)

const (
	// agedFor is how old messages and changes get in a clockedCluster.
	agedFor = 20 * time.Second
	// agedEarly is how much earlier they may go: the clocks of a majority are that close to the cluster clock.
	agedEarly = 3 * time.Second
)

// clockedCluster is a cluster that trims what is old, while one client appends to a timeline.
type clockedCluster struct {
	*Cluster
	t *testing.T
	// feed is the change feed's id.
	feed uint64
	// sent are the messages of the timeline, from SeqID 1 on.
	sent []agedMessage
}

// agedMessage was acknowledged at a true time. Index is its place in the log.
type agedMessage struct {
	at    time.Time
	stamp tidemark.Time
	index uint64
}

const agedTimeline tidemark.TimelineID = "aged"

// withClocks forms a cluster in virtual time, and hands it to the test. In the end what is old must be trimmed.
func withClocks(t *testing.T, nodes int, test func(*clockedCluster)) {
	t.Helper()
	dir := t.TempDir()
	bubble.RunBare(t, func(t *testing.T) {
		options := Options{Nodes: nodes, MaxAge: agedFor, SnapshotInterval: 10 * time.Second, TrailingTime: time.Minute, Logger: slog.New(slog.DiscardHandler)}
		c := &clockedCluster{Cluster: newCluster(options, dir, rand.New(rand.NewPCG(1, 0))), t: t}
		for _, node := range c.Nodes {
			if err := node.start(); err != nil {
				t.Fatal(err)
			}
		}
		c.setPolicies(nil)
		end, err := c.leading().running().store.ChangesEnd()
		if err != nil {
			t.Fatal(err)
		}
		c.feed = end.Feed
		test(c)
		c.live(2 * agedFor)
		if first, changes := c.firsts(c.leading().running()); first < 10 || changes <= c.sent[0].index {
			t.Errorf("what is old is not trimmed: messages begin at %d, changes at %d", first, changes)
		}
		for _, node := range c.Nodes {
			if err := node.stop(); err != nil {
				t.Error(err)
			}
		}
		c.reaping.Wait()
		for _, err := range c.failures {
			t.Error(err)
		}
	})
}

// leading waits for a leader.
func (c *clockedCluster) leading() *Node {
	c.t.Helper()
	for range 600 {
		if leader := c.leader(); leader != nil {
			return leader
		}
		time.Sleep(100 * time.Millisecond)
	}
	c.t.Fatal("no leader within a minute")
	return nil
}

// other is a node that does not lead.
func (c *clockedCluster) other() *Node {
	return c.Nodes[(slices.Index(c.Nodes, c.leading())+1)%len(c.Nodes)]
}

// lead hands leadership to a node.
func (c *clockedCluster) lead(node *Node) {
	c.t.Helper()
	for range 100 {
		if leader := c.leading(); leader == node {
			return
		} else if p := leader.running(); p != nil {
			ctx, cancel := context.WithTimeout(p.ctx, 10*time.Second)
			_, _ = p.raft.TransferLeadership(ctx, node.ID) // it may not have caught up yet
			cancel()
		}
		time.Sleep(time.Second)
	}
	c.t.Fatalf("%s does not lead", node.ID)
}

// live appends for a time, and looks at what is trimmed.
func (c *clockedCluster) live(d time.Duration) {
	c.t.Helper()
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(500 * time.Millisecond) {
		c.append()
		for _, node := range c.Nodes {
			if p := node.running(); p != nil {
				c.look(p)
			}
		}
	}
}

// append appends one message, and judges its server time by that of the one before.
func (c *clockedCluster) append() {
	c.t.Helper()
	draft := tidemark.Draft{Timeline: agedTimeline, ID: tidemark.MessageID(fmt.Sprint(time.Now().UnixNano())), Sender: "a", ClientTime: tidemark.NoTime}
	leader := c.leader()
	if leader == nil {
		return
	}
	var w service.Written[fsm.AppendResult]
	err := leader.do(func(ctx context.Context, s *service.Service) (err error) {
		w, err = s.Append(ctx, &fsm.Append{Draft: draft})
		return err
	})
	if err != nil {
		return // it leads no longer
	}
	result := w.Result
	if int(result.SeqID) > len(c.sent)+1 { // an append of which nobody heard
		c.sent = append(c.sent, make([]agedMessage, int(result.SeqID)-len(c.sent)-1)...)
	}
	m := agedMessage{time.Now(), result.ServerTime, w.Position.Index}
	if n := len(c.sent); n > 0 && !c.sent[n-1].at.IsZero() {
		passed, stamped := m.at.Sub(c.sent[n-1].at), time.Duration(m.stamp-c.sent[n-1].stamp)
		if stamped < 0 || (stamped-passed).Abs() > passed/4+time.Second {
			c.t.Errorf("in %v the server time goes on by %v", passed, stamped)
		}
	}
	c.sent = append(c.sent, m)
}

// look finds what a node has trimmed too early.
func (c *clockedCluster) look(p *instance) {
	c.t.Helper()
	first, changes := c.firsts(p)
	for i, m := range c.sent {
		if age := time.Since(m.at); age < agedFor-agedEarly && (tidemark.SeqID(i+1) < first || m.index < changes) {
			c.t.Fatalf("on %s messages begin at %d and changes at %d, and message %d, of log entry %d, is %v old", p.name, first, changes, i+1, m.index, age)
		}
	}
}

// firsts are the first message and the first log entry with changes that a node has kept.
func (c *clockedCluster) firsts(p *instance) (message tidemark.SeqID, changes uint64) {
	c.t.Helper()
	head, err := p.store.Head(agedTimeline)
	if err != nil && !errors.Is(err, tidemark.ErrTimelineNotFound) && !errors.Is(err, tidemark.ErrStopping) {
		c.t.Fatal(err)
	}
	_, err = p.store.Changes(query.ChangesQuery{From: tidemark.ChangePosition{Feed: c.feed, Index: 1}, MaxChanges: 1, MaxBytes: 1 << 20})
	if trimmed, ok := errors.AsType[*tidemark.ChangesTrimmedError](err); ok {
		changes = trimmed.First.Index
	}
	return head.First, changes
}

// agreed says whether the leader may say what is old.
func (c *clockedCluster) agreed() bool {
	_, err := c.leading().running().raft.AgreedTime()
	return err == nil
}

// The clock of one node is off by ten days, of the leader or of another one, which then leads, or is started again. That
// never trims what is younger than the policy says, and server times go on as before.
func TestOneWrongClock(t *testing.T) {
	t.Parallel()
	for _, wrong := range []time.Duration{mostClockStep, -mostClockStep} {
		t.Run(wrong.String(), func(t *testing.T) {
			t.Parallel()
			withClocks(t, 3, func(c *clockedCluster) {
				c.live(5 * time.Second)
				for range depth.Pick(1, 2) {
					leader, other := c.leading(), c.other()
					leader.clock.set(wrong)
					c.live(7 * time.Second)
					leader.clock.set(0)
					c.live(7 * time.Second)
					other.clock.set(wrong)
					c.lead(other)
					c.live(7 * time.Second)
					other.running().die(true)
					c.live(7 * time.Second)
					if err := other.start(); err != nil {
						t.Fatal(err)
					}
					c.lead(other)
					c.live(7 * time.Second)
					if !c.agreed() {
						t.Error("two of three clocks are right, and are not believed")
					}
					other.clock.set(0)
				}
				// All end at once, and one begins with a wrong clock.
				c.Nodes[0].clock.set(wrong)
				for _, node := range c.Nodes {
					node.running().die(true)
				}
				for _, node := range c.Nodes {
					if err := node.start(); err != nil {
						t.Fatal(err)
					}
				}
				c.live(7 * time.Second)
			})
		})
	}
}

// A node that is alone has only its own clock. If that is stepped nothing is trimmed by age.
func TestWrongClockOfALoneNode(t *testing.T) {
	t.Parallel()
	withClocks(t, 1, func(c *clockedCluster) {
		c.live(5 * time.Second)
		c.Nodes[0].clock.set(mostClockStep)
		c.live(10 * time.Second)
		if c.agreed() {
			t.Error("a clock that was stepped is believed")
		}
		c.Nodes[0].clock.set(0)
	})
}

// If all clocks are stepped, server times follow slowly, also under the next leader, and nothing is trimmed by age.
func TestAllClocksAreStepped(t *testing.T) {
	t.Parallel()
	withClocks(t, 3, func(c *clockedCluster) {
		c.live(5 * time.Second)
		for _, node := range c.Nodes {
			node.clock.set(mostClockStep)
		}
		c.live(5 * time.Second)
		c.lead(c.other())
		c.live(5 * time.Second)
		if c.agreed() {
			t.Error("clocks that were stepped are believed")
		}
		for _, node := range c.Nodes {
			node.clock.set(0)
		}
	})
}

// All machines lose power, and start with clocks that a time service puts right only later. Nothing is trimmed by age
// meanwhile, and an operator can have the cluster clock put right, too.
func TestAllStartWithWrongClocks(t *testing.T) {
	t.Parallel()
	withClocks(t, 3, func(c *clockedCluster) {
		c.live(5 * time.Second)
		for _, node := range c.Nodes {
			node.running().die(true)
			node.clock.set(mostClockStep)
		}
		for _, node := range c.Nodes {
			if err := node.start(); err != nil {
				t.Fatal(err)
			}
		}
		time.Sleep(20 * time.Second)
		for _, node := range c.Nodes {
			c.look(node.running())
			node.clock.set(0)
		}
		if c.agreed() {
			t.Error("clocks that were wrong at the start are believed")
		}
		leader := c.leading().running()
		moved, err := leader.raft.ResetClock(leader.ctx)
		if off := moved + mostClockStep; err != nil || off.Abs() > time.Second {
			t.Errorf("the clock was reset by %v, %v", moved, err)
		}
	})
}

// A leap second that some members smear and others step keeps nothing from being trimmed.
func TestLeapSecondIsSmeared(t *testing.T) {
	t.Parallel()
	withClocks(t, 3, func(c *clockedCluster) {
		for smeared := time.Duration(0); smeared < time.Second; smeared += 50 * time.Millisecond {
			c.Nodes[0].clock.set(-smeared)
			c.Nodes[1].clock.set(-time.Second)
			c.live(3 * time.Second)
			if !c.agreed() {
				t.Errorf("clocks that differ by a second are not believed, when %v are smeared", smeared)
			}
		}
	})
}

// A machine that was suspended, and whose clocks stood still, goes by the others before it leads.
func TestSuspendedMachine(t *testing.T) {
	t.Parallel()
	withClocks(t, 3, func(c *clockedCluster) {
		c.live(5 * time.Second)
		asleep := c.leading()
		n := nemesis{cluster: c.Cluster}
		n.pairs(func(from, to *Node) {
			if from == asleep || to == asleep {
				c.Network.SetLink(from.ID, to.ID, pausedLink)
			}
		})
		resume := asleep.clock.suspend()
		c.live(40 * time.Second)
		resume()
		c.Network.Heal()
		c.live(5 * time.Second)
		c.lead(asleep)
		c.live(5 * time.Second)
	})
}
