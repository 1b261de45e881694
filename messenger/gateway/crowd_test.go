package gateway

import (
	"context"
	"fmt"
	"runtime"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/overload"
	"tidemark/internal/raftlog"
	"tidemark/messenger/gateway/internal/turns"
	"tidemark/rpc"
	"tidemark/rpc/service"
	"tidemark/testbed/bubble"
	"tidemark/testbed/depth"
	"tidemark/testbed/must"
)

// takeAllTurns leaves a queue only the places of those who move up.
func takeAllTurns(q *turns.Queue) (taken []turns.Turn) {
	for turn, ok := q.Try(); ok; turn, ok = q.Try() {
		taken = append(taken, turn)
	}
	return taken
}

// laggingNode answers writes late.
type laggingNode struct {
	service.Node
	lag *atomic.Int64
}

func (n laggingNode) Propose(ctx context.Context, command []byte) (raftlog.Proposal, error) {
	time.Sleep(time.Duration(n.lag.Load()))
	return n.Node.Propose(ctx, command)
}

func (n laggingNode) NewPipeline() raftlog.Pipeline { return n }

func (n laggingNode) ProposeAsync(group ...[]byte) raftlog.Pending {
	return laggingGroup{n.Node.NewPipeline().ProposeAsync(group...), time.Now().Add(time.Duration(n.lag.Load()))}
}

type laggingGroup struct {
	raftlog.Pending
	until time.Time
}

func (g laggingGroup) Wait(ctx context.Context) (raftlog.Proposal, error) {
	time.Sleep(time.Until(g.until))
	return g.Pending.Wait(ctx)
}

const crowded = "conv/crowd"

// crowdWorld has a large conversation whose members are all connected. Every fourth one speaks protocol version 1.
// The first two users also have conv/pair.
type crowdWorld struct {
	*tokenWorld
	lag     atomic.Int64
	members []*crowdDevice
	// reports is how many each member sends after a post, and last is the SeqId of that post.
	reports int
	last    tidemark.SeqID
}

type crowdDevice struct {
	*device
	name     string
	released bool
	// number is that of the last report. unanswered counts the acks of a device of version 1.
	number, unanswered int
}

func newCrowdWorld(t *testing.T, nodes, members, reports int, fanOut bool) *crowdWorld {
	w := &crowdWorld{reports: reports}
	w.tokenWorld = newTokenWorld(t, nodes, func(_ string, o *rpc.Options) { o.Node = laggingNode{o.Node, &w.lag} })
	joins := make([]tidemark.Join, members)
	for i := range joins {
		joins[i].User = tidemark.Principal(fmt.Sprint("u", i))
	}
	for some := range slices.Chunk(joins, tidemark.MaxParticipantChanges) {
		change := tidemark.ParticipantChange{Add: some, Messenger: true, FanOut: &fanOut}
		must.Get(w.sdk.SetParticipants(within(t), crowded, change))
	}
	w.invite("conv/pair", joins[:2]...)
	for i, join := range joins {
		m := &crowdDevice{name: string(join.User), released: i%4 == 3}
		m.device = w.site.dial(map[bool]string{false: ProtobufProtocolV2, true: ProtobufProtocol}[m.released])
		if f := m.ask(`"hello": {"token": %q, "device": "d"}`, w.token(m.name, time.Hour)); f.GetWelcome() == nil {
			t.Fatal(f)
		}
		w.members = append(w.members, m)
	}
	return w
}

func (w *crowdWorld) post() {
	w.last = must.Get(w.sdk.Append(within(w.t), client.Draft{Timeline: crowded, Sender: "news"})).SeqID
}

// rush has all members report a new post as stored and read, to a cluster that takes a time for each write.
func (w *crowdWorld) rush(lag time.Duration) {
	w.post()
	w.lag.Store(int64(lag))
	for _, m := range w.members {
		for range w.reports {
			m.report(crowded, w.last)
		}
	}
	time.Sleep(time.Millisecond)
}

func (m *crowdDevice) report(timeline string, seq tidemark.SeqID) {
	if m.released {
		m.write(`"id": 8, "ack": {"reader": "%s#d", "items": [{"timeline": %q, "delivered_seq_id": %d}]}`,
			m.name, timeline, seq)
		m.unanswered++
		return
	}
	m.number++
	m.write(`"report": {"number": %d, "marks": [{"timeline": %q, "stored_seq_id": %d, "read_seq_id": %[3]d}]}`,
		m.number, timeline, seq)
}

// failures waits for the outcome of all reports, and counts their problems.
func (w *crowdWorld) failures(members []*crowdDevice) map[string]int {
	problems := map[string]int{}
	for _, m := range members {
		if !m.released {
			m.write(`"id": 8`)
			m.unanswered++
		}
	}
	for _, m := range members {
		for m.unanswered > 0 {
			f := m.next()
			if f.GetId() == 8 {
				m.unanswered--
			}
			if f.GetProblem() != nil || f.GetReportFailed() != nil {
				problems[f.GetProblem().GetTitle()+f.GetReportFailed().GetProblem().GetTitle()]++
			}
		}
	}
	w.lag.Store(0)
	return problems
}

// wantStored checks that the cluster has the last post as stored by all devices.
func (w *crowdWorld) wantStored() {
	w.t.Helper()
	stored := 0
	for cursor, err := range w.sdk.TimelineCursors(within(w.t), crowded) {
		if must.Get(cursor, err).Delivered == w.last && tidemark.UserOf(string(cursor.Reader)) != string(cursor.Reader) {
			stored++
		}
	}
	if stored != len(w.members) {
		w.t.Errorf("%d of %d devices have their mark", stored, len(w.members))
	}
}

func (w *crowdWorld) wantNoFailure() {
	w.t.Helper()
	if problems := w.failures(w.members); len(problems) > 0 {
		w.t.Errorf("reports have failed: %v", problems)
	}
	w.wantStored()
}

func (w *crowdWorld) awaitEmptyQueues() {
	c := w.site.cluster.crowd
	eventually(w.t, "the queues are empty", func() bool {
		return c.marks.Waiting()+c.marks.Begun()+c.syncs.Waiting()+c.syncs.Begun() == 0
	})
}

func (m *crowdDevice) askWithin(limit time.Duration, request string, args ...any) {
	m.t.Helper()
	began := time.Now()
	if f := m.ask(request, args...); f.GetProblem() != nil || time.Since(began) > limit {
		m.t.Errorf("%s got %v after %v, want an answer within %v", m.name, describe(f), time.Since(began), limit)
	}
}

// outlastTimeout has the crowd take longer than a call may, while some of its members do other things.
func (w *crowdWorld) outlastTimeout() {
	const lag = 1500 * time.Millisecond
	began, before := time.Now(), runtime.NumGoroutine()
	w.rush(lag)
	if more := runtime.NumGoroutine() - before; more > 1000 {
		w.t.Errorf("%d more goroutines run", more)
	}
	// These are the last in the queue. In version 1 the answers come in order, so the acks must come first.
	n := len(w.members)
	opener, released := w.members[n-2], w.members[n-1]
	opener.askWithin(lag*3/2, `"open": {"follow": {"timeline": %q, "newest": true}}`, crowded)
	released.askWithin(lag*5/2, `"read": {"timeline": %q}`, crowded)
	w.members[0].askWithin(lag*3/2, appendFrame, "conv/pair", w.last, "u0")
	w.wantNoFailure()
	if took := time.Since(began); took < callTimeout {
		w.t.Errorf("the crowd took only %v", took)
	}
}

func (w *crowdWorld) changeLeader() {
	w.rush(500 * time.Millisecond)
	time.Sleep(700 * time.Millisecond)
	leader := w.Leader()
	leader.Crash()
	w.wantNoFailure()
	leader.Start()
	w.WaitReady()
}

func (w *crowdWorld) loseQuorum() {
	w.rush(500 * time.Millisecond)
	followers := w.Followers()
	for _, n := range followers {
		n.Crash()
	}
	began := time.Now()
	problems := w.failures(w.members)
	if took := time.Since(began); took > callTimeout*3/2 || problems["NO_LEADER"] == 0 || problems["OVERLOADED"] > 0 {
		w.t.Errorf("after %v the reports have failed with %v", took, problems)
	}
	w.awaitEmptyQueues()
	for _, n := range followers {
		n.Start()
	}
	w.WaitReady()
}

// drain closes all sessions while their marks wait.
func (w *crowdWorld) drain() {
	w.rush(100 * time.Millisecond)
	w.site.Drain(within(w.t), 0)
	if w.site.cluster.crowd.marks.Waiting() == 0 {
		w.t.Error("no mark waits")
	}
	w.awaitEmptyQueues()
	w.wantStored()
}

// syncAll has all members sync after a post, while other calls leave no room for theirs.
func (w *crowdWorld) syncAll() {
	const syncFrame = `"sync_dialogs": {"user": %q}`
	time.Sleep(time.Minute) // the notices of earlier changes pass
	for _, m := range w.members {
		m.ask(syncFrame, m.name)
		m.news = nil
	}
	w.post()
	for _, m := range w.members {
		for m.next().GetDialogsChanged() == nil {
		}
	}
	admitted, others, held := w.site.cluster.calls.admitted, overload.Client{Class: overload.Sync}, int64(0)
	for admitted.TryTake(others, 1) == nil {
		held++
	}
	defer admitted.Release(others, held)
	taken, before := takeAllTurns(w.site.cluster.crowd.syncs), runtime.NumGoroutine()
	for _, m := range w.members {
		m.write(`"id": 8, `+syncFrame, m.name)
		m.write(`"id": 9, "sync": {"have": [{"timeline": %q, "after_seq_id": %d}]}`, crowded, w.last-1)
	}
	time.Sleep(time.Second)
	if more := runtime.NumGoroutine() - before; more > len(w.members)/2 {
		w.t.Errorf("%d more goroutines run", more)
	}
	for _, turn := range taken {
		turn.End(true)
	}
	for _, m := range w.members {
		dialogs, pulled := m.next(), m.next()
		if len(dialogs.GetSyncDialogs().GetDialogs()) == 0 || len(pulled.GetSync().GetTimelines()) != 1 {
			w.t.Fatalf("%s got %v and %v", m.name, dialogs, pulled)
		}
	}
}

func TestTheMarksOfACrowdWaitAndAreNeverRefused(t *testing.T) {
	bubble.RunAlone(t, func(t *testing.T) { newCrowdWorld(t, 1, 400, maxMarkTurns, false).outlastTimeout() })
}

func TestTheSyncsOfACrowdWaitAndAreNeverRefused(t *testing.T) {
	bubble.RunAlone(t, func(t *testing.T) { newCrowdWorld(t, 1, depth.Pick(400, 10_000), 0, false).syncAll() })
}

func TestACrowdMidway(t *testing.T) {
	for name, event := range map[string]func(*crowdWorld){
		"the leader changes": (*crowdWorld).changeLeader,
		"the quorum is lost": func(w *crowdWorld) {
			w.loseQuorum()
			w.rush(0)
			w.wantNoFailure()
		},
		"the gateway drains": (*crowdWorld).drain,
		"the gateway closes": func(w *crowdWorld) {
			w.rush(time.Second)
			w.site.Close()
			began := time.Now()
			if w.awaitEmptyQueues(); time.Since(began) > time.Second {
				w.t.Errorf("marks wait for %v after the end", time.Since(began))
			}
		},
	} {
		bubble.Subtest(t, name, func(t *testing.T) { event(newCrowdWorld(t, 3, 100, maxMarkTurns, true)) })
	}
}

func TestACrowdOfTenThousand(t *testing.T) {
	depth.Only(t)
	bubble.RunAlone(t, func(t *testing.T) {
		w := newCrowdWorld(t, 3, 10_000, 1, true)
		w.outlastTimeout()
		w.changeLeader()
		w.loseQuorum()
		w.drain()
	})
}

func TestTheMarksOfAnotherConversationPassACrowd(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		const lag = time.Second
		w := newCrowdWorld(t, 1, 160, maxMarkTurns, false)
		w.append("conv/pair", 1, 1)
		other := w.members[:1]
		w.members = w.members[1:]
		w.rush(lag)
		began := time.Now()
		other[0].report("conv/pair", 1)
		if problems := w.failures(other); len(problems) > 0 || time.Since(began) > lag*5/2 {
			t.Errorf("%v after %v", problems, time.Since(began))
		}
	})
}

func TestASyncThatWaits(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newCrowdWorld(t, 1, 4, 0, false)
		taken := takeAllTurns(w.site.cluster.crowd.syncs)
		for _, m := range w.members {
			m.write(`"id": 8, "sync_dialogs": {"user": %q}`, m.name)
		}
		began := time.Now()
		time.Sleep(time.Second)
		writer, patient, gone := w.members[0], w.members[1], w.members[2]
		writer.askWithin(time.Second/10, appendFrame, "conv/pair", "m", writer.name)
		if f := writer.next(); f.GetSyncDialogs() == nil {
			t.Errorf("the sync before a message got %v", f)
		}
		gone.conn.CloseNow()
		f := patient.next()
		if took := time.Since(began); f.GetProblem().GetTitle() != "NO_LEADER" || f.GetProblem().RetryAfterMillis == nil ||
			took < callTimeout || took > callTimeout*3/2 {
			t.Errorf("a sync without any progress got %v after %v", f, took)
		}
		patient.askWithin(time.Second/10, `"read": {"timeline": "inbox/%s"}`, patient.name)

		patient.write(`"id": 8, "sync_dialogs": {"user": %q}`, patient.name)
		time.Sleep(time.Second)
		patient.conn.CloseNow()
		time.Sleep(time.Second)
		for _, turn := range taken {
			turn.End(true)
		}
		w.awaitEmptyQueues()
	})
}
