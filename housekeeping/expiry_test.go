package housekeeping

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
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
)

func setLifetime(id string, seconds int) []byte {
	update := fsm.UpdateTimeline{Timeline: tidemark.TimelineID(id)}
	if seconds == 0 {
		update.Remove = []string{tidemark.LifetimeAttribute}
	} else {
		update.Set = tidemark.Attributes{{Key: tidemark.LifetimeAttribute, Value: fmt.Sprint(seconds)}}
	}
	return update.Encode()
}

// expireOnce is the first second of a new leader.
func expireOnce(t *testing.T, n Node, s *pebblestore.Store) {
	t.Helper()
	k := New(Options{Node: n, Store: s})
	for k.expiry.Work(t.Context()) {
	}
	if job := k.statusOf("expiry"); job.Failures > 0 {
		t.Fatalf("the job is %+v", job)
	}
}

func (n *soleNode) wantEntries(t *testing.T, id string, want int) {
	t.Helper()
	got := 0
	if head, err := n.store.Head(tidemark.TimelineID(id)); err == nil {
		got = int(head.Entries())
	}
	if got != want {
		t.Fatalf("%s has %d entries at index %d; want %d", id, got, n.store.Applied().Index, want)
	}
}

func TestExactlyTheExpiredEntriesGo(t *testing.T) {
	t.Parallel()
	n := newSoleNode(t, storetest.Open(t, nil))
	n.apply(fsm.SetPolicy{Policy: tidemark.Policy{Prefix: "conv/0", AckedByAll: true, KeepAtLeast: 100}}.Encode())
	random := rand.New(rand.NewPCG(1, 2))
	times, lifetimes := map[string][]time.Time{}, map[string]int{}
	for step := range 400 {
		var commands [][]byte
		for i := range random.IntN(5) {
			switch id := fmt.Sprint("conv/", random.IntN(3)); random.IntN(12) {
			case 0:
				commands = append(commands, fsm.DeleteTimeline{Timeline: tidemark.TimelineID(id)}.Encode())
				times[id], lifetimes[id] = nil, 0
			case 1, 2, 3:
				lifetimes[id] = random.IntN(8)
				commands = append(commands, setLifetime(id, lifetimes[id]))
			default:
				commands = append(commands, appendTo(id, fmt.Sprint(step, "-", i), "inbox/bob"))
				times[id] = append(times[id], n.now)
			}
		}
		if len(commands) > 0 {
			n.apply(commands...)
		}
		n.now = n.now.Add(time.Duration(random.IntN(3)) * time.Second)
		want := n.store.Applied().Index
		expireOnce(t, n, n.store)
		for id, before := range times {
			times[id] = slices.DeleteFunc(before, func(at time.Time) bool {
				return lifetimes[id] > 0 && n.now.Sub(at) >= time.Duration(lifetimes[id])*time.Second
			})
			n.wantEntries(t, id, len(times[id]))
			want += uint64(min(1, len(before)-len(times[id])))
		}
		if got := n.store.Applied().Index; got != want {
			t.Fatalf("step %d ends at index %d; one command for each due timeline gives %d", step, got, want)
		}
		if step%40 == 0 {
			describe(t, n.store)
		}
	}
}

func TestImportedEntriesExpireByTheirOwnTimes(t *testing.T) {
	t.Parallel()
	n := newSoleNode(t, storetest.Open(t, nil))
	history := fsm.Import{Timeline: "conv/1", First: 1}
	for i, at := range []time.Time{time.Unix(-1000, 0), n.now.Add(-time.Hour), n.now.Add(-time.Second)} {
		draft := tidemark.Draft{ID: tidemark.MessageID(fmt.Sprint(i)), ClientTime: tidemark.NoTime}
		history.Items = append(history.Items, fsm.ImportItem{Draft: draft, ServerTime: timeOf(at)})
	}
	n.apply(setLifetime("conv/1", 60), history.Encode())
	n.wantEntries(t, "conv/1", 3)
	expireOnce(t, n, n.store)
	n.wantEntries(t, "conv/1", 1)
}

func TestAnOlderAttributeDeletesNothing(t *testing.T) {
	t.Parallel()
	s := storetest.Open(t, nil)
	n := &soleNode{store: s, machine: fsm.New(s, fsm.Options{}), now: time.Unix(1_800_000_000, 0)}
	n.apply(fsm.RaiseLevel{Level: fsm.LevelLifetimes - 1}.Encode(), setLifetime("conv/1", 1), appendTo("conv/1", 1))
	title := fsm.UpdateTimeline{Timeline: "conv/1", Set: tidemark.Attributes{{Key: "title", Value: "tides"}}}
	n.apply(fsm.RaiseLevel{Level: fsm.LevelLifetimes}.Encode(), title.Encode())
	n.now = n.now.Add(time.Hour)
	expireOnce(t, n, s)
	n.wantEntries(t, "conv/1", 1)
	n.apply(setLifetime("conv/1", 1))
	expireOnce(t, n, s)
	n.wantEntries(t, "conv/1", 0)
}

type doubtingNode struct{ *soleNode }

func (n doubtingNode) AgreedTime() (time.Time, error) { return n.now, errors.New("clocks disagree") }

func TestNothingExpiresWhileTheClocksDisagree(t *testing.T) {
	t.Parallel()
	n := withLifetimes(t, storetest.Open(t, nil), 100)
	n.now = n.now.Add(time.Hour)
	expireOnce(t, doubtingNode{n}, n.store)
	n.wantEntries(t, "conv/1", 1)
}

// withLifetimes has conversations with one message each, which expires after a minute. count is a multiple of 100.
func withLifetimes(tb testing.TB, s *pebblestore.Store, count int) *soleNode {
	n := newSoleNode(tb, s)
	for first := 0; first < count; first += 100 {
		var commands [][]byte
		for i := range 100 {
			id := fmt.Sprint("conv/", first+i)
			commands = append(commands, setLifetime(id, 60), appendTo(id, "first"))
		}
		n.apply(commands...)
	}
	return n
}

// stuckStore cannot read the timelines up to a number.
type stuckStore struct {
	*pebblestore.Store
	upTo uint64
	// read has the numbers of the others, as they were read.
	read []uint64
}

func (s *stuckStore) Expired(number uint64, now tidemark.Time) (query.Expired, error) {
	if number <= s.upTo {
		return query.Expired{}, errors.New("unreadable")
	}
	s.read = append(s.read, number)
	return s.Store.Expired(number, now)
}

func TestNoTimelineHoldsUpAnother(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := withLifetimes(t, storetest.Open(t, nil), 300)
		var long [][]byte
		for i := range raftlog.MaxTrimMessages {
			long = append(long, appendTo("conv/200", i))
		}
		n.apply(long...)
		n.now = n.now.Add(time.Hour)
		store := &stuckStore{Store: n.store, upTo: 200}
		k := New(Options{Node: n, Store: store})
		k.expiry.Work(t.Context())
		n.wantEntries(t, "conv/199", 1)
		n.wantEntries(t, "conv/200", 0)
		n.wantEntries(t, "conv/299", 0)
		if len(store.read) != 101 || store.read[100] != 201 {
			t.Errorf("the long history does not take its second turn after the others: %v", store.read)
		}
		if job := k.statusOf("expiry"); job.Backlog != 200 || job.Failures != 200 || job.Age != 59*time.Minute {
			t.Errorf("the job is %+v", job)
		}
		store.upTo = 0
		<-time.After(jobs.Backoff)
		k.expiry.Work(t.Context())
		n.wantEntries(t, "conv/199", 0)
	})
}

// BenchmarkIdleLifetimes compares a round and a pass in which nothing is due, with 100,000 lifetimes and with 100.
func BenchmarkIdleLifetimes(b *testing.B) {
	const rounds = 100
	var idle [2]func()
	for i, count := range []int{100, 100_000} {
		options := pebblestore.DefaultOptions()
		options.FS = vfs.NewMem()
		store, err := pebblestore.Open("store", options)
		if err != nil {
			b.Fatal(err)
		}
		b.Cleanup(func() { store.Close() })
		keeper := New(Options{Node: withLifetimes(b, store, count), Store: store})
		if err := store.Sync(); err != nil {
			b.Fatal(err)
		}
		idle[i] = func() {
			keeper.doRound(b.Context())
			keeper.expiry.Work(b.Context())
		}
	}
	var took [2]time.Duration
	for b.Loop() {
		for i := range idle {
			began := time.Now()
			for range rounds {
				idle[i]()
			}
			took[i] += time.Since(began)
		}
	}
	b.ReportMetric(float64(took[0])/float64(b.N*rounds), "ns/round-of-100")
	b.ReportMetric(float64(took[1])/float64(b.N*rounds), "ns/round-of-100000")
	b.ReportMetric(float64(took[1])/float64(took[0]), "ratio")
}
