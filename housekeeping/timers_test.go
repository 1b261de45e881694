package housekeeping

import (
	"bytes"
	"context"
	"fmt"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
	"tidemark/pebblestore/storetest"
)

func setTimer(id tidemark.TimelineID, seconds int) []byte {
	update := fsm.UpdateTimeline{Timeline: id, Remove: []string{tidemark.TimerAttribute}}
	if seconds != 0 {
		update.Set, update.Remove = tidemark.Attributes{{Key: tidemark.TimerAttribute, Value: fmt.Sprint(seconds)}}, nil
	}
	return update.Encode()
}

// runTimers needs a bubble. It returns when a pass has proposed nothing.
func runTimers(t *testing.T, node Node, n *soleNode) {
	t.Helper()
	k := New(Options{Node: node, Store: n.store})
	for before := uint64(0); before != n.store.Applied().Index; synctest.Wait() {
		before = n.store.Applied().Index
		k.timers.Work(t.Context())
	}
	if job := k.statusOf("timers"); job.Failures > 0 {
		t.Fatalf("the job is %+v", job)
	}
}

// messages returns those of a timeline that are no revision entries.
func (n *soleNode) messages(t *testing.T, id tidemark.TimelineID) (all []tidemark.Message) {
	t.Helper()
	head, err := n.store.Head(id)
	if err != nil || head.Entries() == 0 {
		return nil
	}
	page, err := n.store.Read(query.Range{Timeline: id, Seq: head.First, Limit: 1000, MaxBytes: 4 << 20})
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range page.Messages {
		if m.Revises == nil && (m.Source == nil || !m.Source.Gone) {
			all = append(all, m)
		}
	}
	return all
}

func (n *soleNode) countExpired(t *testing.T, id tidemark.TimelineID) (count int) {
	for _, m := range n.messages(t, id) {
		if m.Revision != nil && m.Revision.Expired {
			count++
		}
	}
	return count
}

func TestEachMessageExpiresAsItsSenderWasPromised(t *testing.T) {
	t.Parallel()
	synctest.Test(t, testEachMessageExpiresAsItsSenderWasPromised)
}

func testEachMessageExpiresAsItsSenderWasPromised(t *testing.T) {
	n, random := newSoleNode(t, storetest.Open(t, nil)), rand.New(rand.NewPCG(3, 4))
	timers, promised := map[tidemark.TimelineID]int{}, map[tidemark.MessageID]tidemark.Time{}
	for step := range 400 {
		id := tidemark.TimelineID(fmt.Sprint("conv/", random.IntN(2)))
		head, _ := n.store.Head(id)
		recent := head.Last - min(head.Last, tidemark.SeqID(random.IntN(4)))
		d := tidemark.Draft{Timeline: id, ID: tidemark.MessageID(fmt.Sprint(step)), Sender: "ann", ClientTime: tidemark.NoTime}
		switch kind := random.IntN(40); {
		case kind == 0:
			n.apply(fsm.DeleteTimeline{Timeline: id}.Encode())
			timers[id] = 0
		case kind < 3:
			n.apply(fsm.Trim{Timeline: id, First: recent}.Encode())
		case kind < 9:
			timers[id] = random.IntN(3) * 5
			n.apply(setTimer(id, timers[id]))
		case kind < 17:
			n.apply(fsm.Revise{Draft: d, SeqID: recent, Redact: kind < 13}.Encode())
		default:
			seconds := timers[id]
			if kind < 23 {
				seconds = random.IntN(3) * 4
				d.Timer = tidemark.Timer{Given: true, Seconds: uint32(seconds)}
			} else if kind < 26 {
				seconds = 3
				d.Timer.At = timeOf(n.now.Add(3 * time.Second))
			}
			if seconds != 0 {
				promised[d.ID] = timeOf(n.now.Add(time.Duration(seconds) * time.Second))
			}
			d.Payload = []byte("text")
			n.apply(fsm.Append{Draft: d, FanOut: tidemark.FanOut{Inboxes: []tidemark.TimelineID{"inbox/bob"}}}.Encode())
		}
		n.now = n.now.Add(time.Duration(random.IntN(2)) * time.Second)
		runTimers(t, n, n)
		for _, m := range append(n.messages(t, id), n.messages(t, "inbox/bob")...) {
			due := promised[m.ID] != 0 && promised[m.ID] <= timeOf(n.now)
			if m.ExpiresAt != promised[m.ID] || due != (m.Revision != nil && m.Revision.Expired) || due && m.Payload != nil {
				t.Fatalf("step %d: %+v with %+v was promised %d, and it is %d", step, m, m.Revision, promised[m.ID], timeOf(n.now))
			}
		}
		if step%40 == 0 {
			describe(t, n.store)
		}
	}
}

// slowNode never answers a command for the timelines that begin with "conv/slow".
type slowNode struct{ *soleNode }

func (n slowNode) NewPipeline() raftlog.Pipeline { return n }

func (n slowNode) ProposeAsync(commands ...[]byte) raftlog.Pending {
	if bytes.Contains(commands[0], []byte("conv/slow")) {
		return unanswered{}
	}
	return applied{results: n.apply(commands...)}
}

type unanswered struct{ raftlog.Pending }

func (unanswered) Wait(ctx context.Context) (raftlog.Proposal, error) {
	<-ctx.Done()
	return raftlog.Proposal{}, ctx.Err()
}

// The groups wait for their turns with all the room that groups of their size have.
func TestABacklogOfTimersHoldsUpNoOtherConversation(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := newSoleNode(t, roomyStore(t))
		for i := range 2 + flightEntries/turnEntries {
			id := tidemark.TimelineID(fmt.Sprint("conv/slow", i))
			n.apply(setTimer(id, 1))
			n.fillGroup(id, 2*smallReach, turnEntries/commandEntries)
		}
		commands := [][]byte{setTimer("conv/busy", 2), setTimer("conv/quiet", 3), appendTo("conv/quiet", 1)}
		const busy = 1010 // more than one turn takes
		for i := range busy {
			commands = append(commands, appendTo("conv/busy", i))
		}
		n.apply(commands...)
		n.now = n.now.Add(time.Minute)
		runTimers(t, doubtingNode{n}, n)
		if count := n.countExpired(t, "conv/busy"); count != 0 {
			t.Fatalf("%d messages have expired by a clock in doubt", count)
		}
		defer runJobs(t, New(Options{Node: slowNode{n}, Store: n.store}))()
		time.Sleep(time.Second)
		synctest.Wait()
		n.wantEntries(t, "conv/busy", 2*busy)
		n.wantEntries(t, "conv/quiet", 2)
	})
}

// More conversations are due than may have a turn at a time.
func TestManyLaggingConversationsSlowAllTimedMessages(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := newSoleNode(t, roomyStore(t))
		timed := func(id any) *fsm.Append {
			return &fsm.Append{Draft: tidemark.Draft{
				Timeline: tidemark.TimelineID(fmt.Sprint("conv/", id)), ID: "m", Timer: tidemark.Timer{Given: true, Seconds: 1},
				ClientTime: tidemark.NoTime,
			}}
		}
		for i := range maxTurns + 10 {
			n.apply(timed(i).Encode())
		}
		k, lasting := New(Options{Node: n, Store: n.store}), timed("new")
		lasting.Draft.Timer = tidemark.Timer{}
		want := func(k *Keeper, a *fsm.Append, slowed bool, what string) {
			t.Helper()
			if time.Sleep(lagLookAge); k.TimersLagFor(a) != slowed {
				t.Errorf("%s is slowed: %v", what, !slowed)
			}
		}
		n.now = n.now.Add(2 * time.Second)
		want(k, timed("new"), false, "a message just after a poll")
		n.now = n.now.Add(2 * time.Second)
		want(k, timed("new"), true, "a new message")
		want(k, timed(0), false, "a retry")
		want(k, lasting, false, "a lasting message")
		want(New(Options{Node: doubtingNode{n}, Store: n.store}), timed("new"), false, "a message while the clocks disagree")
		defer runJobs(t, k)()
		time.Sleep(time.Second)
		want(k, timed("new"), false, "a message after the poll")
		if job := k.statusOf("timers"); job.Backlog != 0 {
			t.Errorf("after one poll, the job is %+v", job)
		}
	})
}

func TestAnExpiryTakesNoSeqIDAmidAnImport(t *testing.T) {
	t.Parallel()
	synctest.Test(t, testAnExpiryTakesNoSeqIDAmidAnImport)
}

func testAnExpiryTakesNoSeqIDAmidAnImport(t *testing.T) {
	n := newSoleNode(t, storetest.Open(t, nil))
	past := timeOf(n.now.Add(-time.Hour))
	n.apply(setTimer("conv/1", 1))
	for i, expiry := range []tidemark.Time{past + 1, 0, past + 1} {
		draft := tidemark.Draft{ID: tidemark.MessageID(fmt.Sprint(i)), ClientTime: tidemark.NoTime}
		part := fsm.Import{Timeline: "conv/1", First: tidemark.SeqID(i + 1)}
		part.Items = []fsm.ImportItem{{Draft: draft, ServerTime: past, ExpiresAt: expiry}}
		if i == 2 { // as an importer brings what is due
			part.Items[0].Revision = &tidemark.Revision{Number: 1, Redacted: true, Time: past}
		}
		late := fsm.Expire{Timeline: "conv/1", SeqID: 1, Due: past + 1}
		if err := n.apply(part.Encode(), late.Encode())[0].(fsm.ImportResult).Err; err != nil {
			t.Fatal(err)
		}
		n.now = n.now.Add(6 * time.Second)
		runTimers(t, n, n)
	}
	n.now = n.now.Add(6 * time.Second)
	runTimers(t, n, n)
	if count := n.countExpired(t, "conv/1"); count != 2 {
		t.Errorf("%d messages have expired, and not the two with an expiry", count)
	}
	n.wantEntries(t, "conv/1", 5)
}

func TestOneUsersOverdueMessagesSlowNoOtherUser(t *testing.T) {
	t.Parallel()
	timed := func(id any, sender string) *fsm.Append {
		return &fsm.Append{Draft: tidemark.Draft{
			Timeline: tidemark.TimelineID(fmt.Sprint("conv/", id)), ID: "m", Sender: sender,
			Timer: tidemark.Timer{Given: true, Seconds: 1}, ClientTime: tidemark.NoTime,
		}}
	}
	for senders, slowsOthers := range map[string]bool{"eve#%d": false, "user%d": true} {
		n := newSoleNode(t, roomyStore(t))
		var commands [][]byte
		for i := range manyLagging {
			commands = append(commands, timed(i, fmt.Sprintf(senders, i)).Encode())
		}
		n.apply(commands...)
		n.now = n.now.Add(time.Minute)
		k := New(Options{Node: n, Store: n.store})
		if !k.TimersLagFor(timed("new", "eve")) || k.TimersLagFor(timed("new", "ann")) != slowsOthers {
			t.Errorf("after messages of %s, eve is not slowed, or ann is: %v", senders, !slowsOthers)
		}
	}
}

// distantNode takes a round trip for each command of a pipeline.
type distantNode struct{ *soleNode }

func (n distantNode) NewPipeline() raftlog.Pipeline { return n }

func (n distantNode) ProposeAsync(commands ...[]byte) raftlog.Pending {
	time.Sleep(100 * time.Millisecond)
	return applied{results: n.apply(commands...)}
}

func TestLifetimesDoNotRestBesideClients(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := newSoleNode(t, roomyStore(t))
		n.apply(setLifetime("conv/1", 1))
		for part := range 4 {
			var posts [][]byte
			for i := range raftlog.MaxTrimMessages {
				posts = append(posts, appendTo("conv/1", part*raftlog.MaxTrimMessages+i))
			}
			n.apply(posts...)
		}
		n.now = n.now.Add(time.Minute)
		began := time.Now()
		asked := func() uint64 { return uint64(time.Since(began)) }
		for k := New(Options{Node: distantNode{n}, Store: n.store, Asked: asked}); k.expiry.Work(t.Context()); {
		}
		n.wantEntries(t, "conv/1", 0)
		if took := time.Since(began); took > 500*time.Millisecond {
			t.Errorf("four trims have taken %v", took)
		}
	})
}
