package housekeeping

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"tidemark"
	"tidemark/fsm"
	"tidemark/housekeeping/jobs"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
	"tidemark/pebblestore"
	"tidemark/pebblestore/storetest"
	"tidemark/testbed/depth"
)

// soleNode applies each command at once, at a time that the test sets.
type soleNode struct {
	Node
	store   *pebblestore.Store
	machine *fsm.Machine
	now     time.Time
	// applying lets several goroutines propose.
	applying sync.Mutex
}

func newSoleNode(tb testing.TB, store *pebblestore.Store) *soleNode {
	return newSoleNodeAt(tb, store, 0)
}

// newSoleNodeAt takes a feature level, or 0 for the present one.
func newSoleNodeAt(tb testing.TB, store *pebblestore.Store, level uint32) *soleNode {
	n := &soleNode{store: store, now: time.Unix(1_800_000_000, 0)}
	n.machine = fsm.New(store, fsm.Options{Fatal: func(err error) { tb.Fatal(err) }})
	n.apply(fsm.RaiseLevel{Level: cmp.Or(level, fsm.Level)}.Encode())
	return n
}

func (n *soleNode) apply(commands ...[]byte) []any {
	n.applying.Lock()
	defer n.applying.Unlock()
	entry := raftlog.Entry{
		Index: n.store.Applied().Index + 1, Term: 1, Kind: raftlog.EntryCommands,
		Data: fsm.AppendEntry(nil, n.now, commands),
	}
	return n.machine.ApplyBatch([]raftlog.Entry{entry})[0]
}

// applied is a proposal whose outcome is known at once.
type applied struct {
	results []any
	err     error
}

func (applied) Done() <-chan struct{} {
	done := make(chan struct{})
	close(done)
	return done
}

func (a applied) Wait(context.Context) (raftlog.Proposal, error) {
	return raftlog.Proposal{Results: a.results}, a.err
}

func (n *soleNode) Propose(ctx context.Context, command []byte) (raftlog.Proposal, error) {
	return applied{results: n.apply(command)}.Wait(ctx)
}

type solePipeline struct {
	raftlog.Pipeline
	node *soleNode
}

func (n *soleNode) NewPipeline() raftlog.Pipeline { return solePipeline{node: n} }

func (p solePipeline) ProposeAsync(commands ...[]byte) raftlog.Pending {
	return applied{results: p.node.apply(commands...)}
}

func (n *soleNode) IsLeader() bool                 { return true }
func (n *soleNode) AgreedTime() (time.Time, error) { return n.now, nil }

func appendTo(timeline string, id any, fanOut ...tidemark.TimelineID) []byte {
	draft := tidemark.Draft{
		Timeline: tidemark.TimelineID(timeline), ID: tidemark.MessageID(fmt.Sprint(id)), Sender: "ann",
		Payload: []byte("text"), ClientTime: tidemark.NoTime,
	}
	return fsm.Append{Draft: draft, FanOut: tidemark.FanOut{Inboxes: fanOut}}.Encode()
}

// doRound does what each Interval brings, without any backoff.
func (k *Keeper) doRound(ctx context.Context) {
	for _, job := range []*jobs.Worker{k.cleaner.job, k.retention.job, k.search} {
		job.Retry()
		job.Work(ctx)
	}
}

// statusOf returns the status of a job.
func (k *Keeper) statusOf(name string) jobs.Status {
	all := k.Jobs()
	return all[slices.IndexFunc(all, func(s jobs.Status) bool { return s.Name == name })]
}

// unscheduled never knows which timelines were written, so each round lists all of them.
type unscheduled struct{ Store }

func (unscheduled) TakeTouched([]string) (numbers []uint64, complete bool) { return nil, false }

// NextDue hides the store's estimates too, which the schedule relies on.
func (unscheduled) NextDue(tidemark.TimelineID, *tidemark.Policy, tidemark.Time) (uint64, tidemark.Time, bool, error) {
	return 0, 0, false, nil
}

// A keeper with a schedule leaves the same state after each round as one that looks at every timeline.
//
// It needs a bubble, where work takes no time. A keeper that has worked for jobs.Slice applies its trims at once,
// and an inbox that it looks at afterwards has fewer messages, so the two would come to different ends.
func TestScheduleMissesNothing(t *testing.T) {
	t.Parallel()
	synctest.Test(t, testScheduleMissesNothing)
}

func testScheduleMissesNothing(t *testing.T) {
	policies := []tidemark.Policy{
		{Prefix: "age/", MaxAge: 5 * time.Hour, KeepAtLeast: 2},
		{Prefix: "age/1", MaxAge: 9 * time.Hour, AckedByAll: true, CursorMaxIdle: 3 * time.Hour},
		{Prefix: "count/", MaxMessages: 3, CompactRevisionsAfter: 2 * time.Hour},
		{Prefix: "edits/", CompactRevisionsAfter: 4 * time.Hour, CursorMaxIdle: 2 * time.Hour},
		{Prefix: "inbox/", MaxMessages: 6},
	}
	for seed := range depth.Seeds(3) {
		random := rand.New(rand.NewPCG(seed, 1))
		scheduled, all := newSoleNode(t, storetest.Open(t, nil)), newSoleNode(t, storetest.Open(t, nil))
		keepers := []*Keeper{
			New(Options{Node: scheduled, Store: scheduled.store}),
			New(Options{Node: all, Store: unscheduled{all.store}}),
		}
		both := func(command []byte) {
			scheduled.apply(command)
			all.apply(command)
		}
		for _, p := range policies {
			both(fsm.SetPolicy{Policy: p}.Encode())
		}
		for round := range 120 {
			for i := range random.IntN(8) * random.IntN(2) {
				both(randomWrite(random, all.store, fmt.Sprint(round, "-", i)))
			}
			scheduled.now = scheduled.now.Add(time.Duration(random.IntN(3)) * 30 * time.Minute)
			all.now = scheduled.now
			// A command of one round can make another timeline due, in an order that differs between the two.
			for range 3 {
				for _, keeper := range keepers {
					keeper.doRound(t.Context())
				}
			}
			if got, want := describe(t, scheduled.store), describe(t, all.store); got != want {
				t.Fatalf("seed %d, round %d:\n%s\nwant\n%s", seed, round, got, want)
			}
		}
	}
}

func randomWrite(random *rand.Rand, s *pebblestore.Store, id string) []byte {
	timeline := fmt.Sprint([]string{"age/", "count/", "edits/"}[random.IntN(3)], random.IntN(2))
	head, err := s.Head(tidemark.TimelineID(timeline))
	if err != nil || head.Entries() == 0 {
		return appendTo(timeline, id)
	}
	seq := head.First + tidemark.SeqID(random.Uint64N(head.Entries()))
	switch random.IntN(4) {
	case 0:
		item := fsm.AckItem{Timeline: head.Timeline, Delivered: &seq}
		reader := tidemark.ReaderID(fmt.Sprint("reader", random.IntN(2)))
		return fsm.Ack{Reader: reader, Items: []fsm.AckItem{item}}.Encode()
	case 1:
		edit := tidemark.Draft{
			Timeline: head.Timeline, ID: tidemark.MessageID(id), Payload: []byte(id), ClientTime: tidemark.NoTime,
		}
		return fsm.Revise{Draft: edit, SeqID: head.First}.Encode()
	}
	return appendTo(timeline, id, "inbox/bob")
}

// describe says what retention has left of each timeline.
func describe(t *testing.T, s *pebblestore.Store) (text string) {
	t.Helper()
	err := query.EachTimeline(s, "", func(id tidemark.TimelineID) error {
		head, err := s.Head(id)
		if err != nil {
			return err
		}
		first, last, err := s.Superseded(id, 0, 0, 1<<62)
		text += fmt.Sprintf("%s: %d to %d, superseded %d to %d\n", id, head.First, head.Last, first, last)
		return err
	})
	report, checkErr := s.Check(nil)
	if err != nil || checkErr != nil {
		t.Fatal(err, checkErr)
	}
	return text + fmt.Sprint(report.Cursors, " cursors")
}

// watchedStore counts the timelines and inboxes that rounds look at.
type watchedStore struct {
	*pebblestore.Store
	looks int
}

func (s *watchedStore) TrimPoint(
	id tidemark.TimelineID, p *tidemark.Policy, now tidemark.Time,
) (query.TrimPoint, error) {
	s.looks++
	return s.Store.TrimPoint(id, p, now)
}

func (s *watchedStore) Unmarked(
	id tidemark.TimelineID, from tidemark.SeqID,
) (first, last, next tidemark.SeqID, err error) {
	s.looks++
	return s.Store.Unmarked(id, from)
}

// withInboxes returns a keeper that has done its first round over inboxes with a policy by age.
func withInboxes(tb testing.TB, n *soleNode, inboxes int) (*Keeper, *watchedStore) {
	n.apply(fsm.SetPolicy{Policy: tidemark.Policy{Prefix: "inbox/", MaxAge: 24 * time.Hour}}.Encode())
	for first := 0; first < inboxes; first += 100 {
		var commands [][]byte
		for i := range 100 {
			commands = append(commands, appendTo(fmt.Sprint("inbox/", first+i), 1))
		}
		n.apply(commands...)
	}
	store := &watchedStore{Store: n.store}
	keeper := New(Options{Node: n, Store: store})
	keeper.doRound(tb.Context())
	return keeper, store
}

func TestRoundLooksOnlyAtWhatChanged(t *testing.T) {
	t.Parallel()
	n := newSoleNode(t, storetest.Open(t, nil))
	keeper, store := withInboxes(t, n, 300)
	if store.looks != 300 {
		t.Errorf("a new leader looks %d times at 300 inboxes that are settled", store.looks)
	}
	store.looks = 0
	n.apply(appendTo("inbox/7", 2), appendTo("conv/7", 2))
	for range 3 {
		n.now = n.now.Add(time.Hour)
		keeper.doRound(t.Context())
	}
	if store.looks != 1 {
		t.Errorf("%d looks after one inbox was written to", store.looks)
	}
}

// What one leader has settled, the next one does not look at. A later deletion stays unsettled.
func TestSettledIsInTheState(t *testing.T) {
	t.Parallel()
	s := storetest.Open(t, nil)
	n := &soleNode{store: s, machine: fsm.New(s, fsm.Options{}), now: time.Unix(1_800_000_000, 0)}
	n.apply(fsm.RaiseLevel{Level: fsm.LevelCleanUp - 1}.Encode(), appendTo("conv/1", 1, "inbox/bob"))
	n.apply(fsm.RaiseLevel{Level: fsm.LevelCleanUp}.Encode())
	n.apply(fsm.Settle{Index: 1}.Encode())
	for leader, want := range []int{2, 0} {
		store := &watchedStore{Store: s}
		New(Options{Node: n, Store: store}).doRound(t.Context())
		if store.looks != want {
			t.Errorf("leader %d looks at %d timelines; want %d", leader+1, store.looks, want)
		}
	}
}

// BenchmarkIdleRound is a round in which nothing is due.
func BenchmarkIdleRound(b *testing.B) {
	for _, inboxes := range []int{10_000, 1_000_000} {
		b.Run(fmt.Sprint(inboxes), func(b *testing.B) {
			options := pebblestore.DefaultOptions()
			options.FS = vfs.NewMem()
			store, err := pebblestore.Open("store", options)
			if err != nil {
				b.Fatal(err)
			}
			defer store.Close()
			keeper, _ := withInboxes(b, newSoleNode(b, store), inboxes)
			// Both sizes then read their few records from tables.
			if err := store.Sync(); err != nil {
				b.Fatal(err)
			}
			for b.Loop() {
				keeper.doRound(b.Context())
			}
		})
	}
}
