package archive_test

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/klauspost/compress/zstd"

	"tidemark"
	"tidemark/fsm"
	"tidemark/housekeeping"
	"tidemark/housekeeping/archive"
	"tidemark/housekeeping/archive/bucket"
	"tidemark/housekeeping/archive/bucket/buckettest"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
	"tidemark/pebblestore"
	"tidemark/pebblestore/storetest"
	"tidemark/testbed/must"
)

const (
	round = 10 * time.Minute
	age   = 8 * time.Hour
	grace = 24 * time.Hour
	// ripe is long enough for all to leave that may.
	ripe = age + age/4 + 2*round
)

var inboxes = []tidemark.TimelineID{"inbox/ann", "inbox/bob"}

// node is a real store, state machine, archive and keeper. It applies each command at once, in virtual time.
type node struct {
	t       *testing.T
	store   *pebblestore.Store
	machine *fsm.Machine
	archive *archive.Archive
	bucket  *buckettest.Faulty
	stop    func()
	// voters, fence, home, born and keptFor go into the next start.
	voters  archive.Voters
	fence   archive.Fence
	home    string
	born    int64
	keptFor func() (time.Duration, bool)
	// full makes the disk nearly full.
	full atomic.Bool

	mu sync.Mutex
}

// inBubble runs a test with a node whose policy archives conv/ and keeps two messages.
func inBubble(t *testing.T, test func(*testing.T, *node)) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := newNode(t, buckettest.Memory())
		n.do(fsm.SetPolicy{Policy: tidemark.Policy{Prefix: "conv/", ArchiveAfter: age, KeepHot: 2}})
		test(t, n)
	})
}

func newNode(t *testing.T, b bucket.Bucket) *node {
	n := &node{t: t, store: storetest.Open(t, nil)}
	n.machine = fsm.New(n.store, fsm.Options{Fatal: func(err error) { panic(err) }})
	n.apply(fsm.RaiseLevel{Level: fsm.Level}.Encode(), fsm.NameCluster{ID: tidemark.ClusterID{1}}.Encode())
	n.start(b)
	return n
}

// start begins with an empty cache, as a new leader does.
func (n *node) start(b bucket.Bucket) {
	if n.stop != nil {
		n.stop()
	}
	cfg := archive.Config{Grace: grace, CacheBytes: 1, Voters: n.voters, Fence: n.fence, Home: n.home}
	cfg.Born, cfg.KeptFor = n.born, n.keptFor
	if b != nil {
		n.bucket = buckettest.NewFaulty(b)
		cfg.Bucket = n.bucket
	}
	a := archive.New(cfg, n.store, n, slog.New(slog.DiscardHandler))
	ctx, cancel := context.WithCancel(context.Background())
	ended := housekeeping.New(housekeeping.Options{
		Node: n, Store: n.store, Archive: a, Interval: round, OnCorrupt: func(err error) { n.t.Error(err) },
		PollInterval: round, // weeks pass in these tests
		Full:         func() error { return map[bool]error{true: tidemark.ErrDiskFull}[n.full.Load()] },
		Weigh:        n.machine.Weigh,
	}).Start(ctx)
	go a.KeepFence(ctx)
	n.archive = a
	n.stop = func() {
		cancel()
		<-ended
		a.Close()
	}
	n.t.Cleanup(n.stop)
}

// restored returns a new cluster with a copy of the state, which has no bucket yet.
func (n *node) restored(id byte) *node {
	snapshot := must.Get(n.store.OpenSnapshot())
	defer snapshot.Close()
	return restore(n.t, snapshot, id)
}

func restore(t *testing.T, snapshot io.Reader, id byte) *node {
	copied := install(t, snapshot, func(a *raftlog.Applied) {
		a.Parent, a.History = a.Position(), tidemark.History{}
	})
	copied.apply(fsm.NameCluster{ID: tidemark.ClusterID{id}}.Encode())
	return copied
}

// install returns a node with the state of a snapshot, as changed by a function. It has no bucket yet.
func install(t *testing.T, snapshot io.Reader, change func(*raftlog.Applied)) *node {
	n := &node{t: t, store: storetest.Open(t, nil)}
	in := must.Get(n.store.Receive())
	must.Get(io.Copy(in, snapshot))
	applied := must.Get(in.Finish())
	must.Get(0, n.store.Install(in))
	change(&applied)
	batch := n.store.NewBatch()
	batch.SetApplied(applied)
	must.Get(0, batch.Commit())
	n.machine = fsm.New(n.store, fsm.Options{Fatal: func(err error) { panic(err) }})
	return n
}

func (n *node) apply(commands ...[]byte) raftlog.Proposal {
	n.mu.Lock()
	defer n.mu.Unlock()
	entry := raftlog.Entry{
		Index: n.store.Applied().Index + 1, Term: 1, Kind: raftlog.EntryCommands,
		Data: fsm.AppendEntry(nil, time.Now(), commands),
	}
	return raftlog.Proposal{Results: n.machine.ApplyBatch([]raftlog.Entry{entry})[0]}
}

func (n *node) Propose(_ context.Context, command []byte) (raftlog.Proposal, error) {
	return n.apply(command), nil
}

type applied struct {
	proposal raftlog.Proposal
}

func (applied) Done() <-chan struct{} {
	done := make(chan struct{})
	close(done)
	return done
}

func (a applied) Wait(context.Context) (raftlog.Proposal, error) { return a.proposal, nil }

func (n *node) ProposeAsync(group ...[]byte) raftlog.Pending {
	return applied{proposal: n.apply(group...)}
}
func (n *node) NewPipeline() raftlog.Pipeline             { return n }
func (n *node) IsLeader() bool                            { return true }
func (n *node) AgreedTime() (time.Time, error)            { return time.Now(), nil }
func (n *node) ReadIndex(context.Context) (uint64, error) { return 0, nil }
func (n *node) WaitApplied(context.Context, uint64) error { return nil }

type command interface{ Encode() []byte }

// try applies a command, after the thaws that it asks for.
func (n *node) try(c command) (any, error) {
	for {
		result := n.apply(c.Encode()).Results[0]
		needed, ok := result.(fsm.ArchivedResult)
		if !ok {
			return result, nil
		}
		if err := n.archive.Thaw(n.t.Context(), n, &needed.Run); err != nil {
			return nil, err
		}
	}
}

func (n *node) do(c command) any {
	n.t.Helper()
	result, err := n.try(c)
	if err != nil {
		n.t.Fatal(err)
	}
	return result
}

// pass lets virtual time pass, and the work of its rounds end.
func pass(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

func draft(timeline tidemark.TimelineID, i int) tidemark.Draft {
	return tidemark.Draft{
		Timeline: timeline, ID: tidemark.MessageID(fmt.Sprint("m", i)), Sender: []string{"ann", "bob"}[i%2],
		Payload: fmt.Appendf(nil, "<text %d of %s>", i, timeline), ClientTime: tidemark.NoTime,
	}
}

// fill appends the messages from first to last.
func (n *node) fill(timeline tidemark.TimelineID, first, last int) {
	var commands [][]byte
	for i := first; i <= last; i++ {
		commands = append(commands, fsm.Append{Draft: draft(timeline, i)}.Encode())
	}
	n.apply(commands...)
}

func redaction(timeline tidemark.TimelineID, seq tidemark.SeqID) fsm.Revise {
	d := tidemark.Draft{Timeline: timeline, ID: tidemark.MessageID(fmt.Sprint("r", seq)), ClientTime: tidemark.NoTime}
	return fsm.Revise{Draft: d, SeqID: seq, Redact: true}
}

func (n *node) reads() query.Reads { return n.archive.Reads(n.t.Context(), nil) }

func (n *node) read(timeline tidemark.TimelineID, from tidemark.SeqID, limit int) (query.Page, error) {
	return n.reads().Read(query.Range{Timeline: timeline, Seq: from, Limit: limit, MaxBytes: 1 << 20})
}

func (n *node) newest(timeline tidemark.TimelineID, limit int) (query.Page, error) {
	return n.reads().Read(query.Range{Timeline: timeline, Start: query.StartNewest, Limit: limit, MaxBytes: 1 << 20})
}

func (n *node) runs() []query.Run {
	return must.Get(n.store.Archive().Runs("", query.RunPosition{}, 4096)).Runs
}

// wantRuns compares the runs of all timelines, as in "1-1000 1001-1498".
func (n *node) wantRuns(want string) {
	n.t.Helper()
	var got []string
	for _, run := range n.runs() {
		got = append(got, fmt.Sprintf("%d-%d", run.First, run.Object.Last))
	}
	if text := strings.Join(got, " "); text != want {
		n.t.Fatalf("the runs are %q, want %q", text, want)
	}
}

// objects returns the names of the runs' objects in the bucket, with their contents.
func (n *node) objects() map[string][]byte {
	decoder := must.Get(zstd.NewReader(nil, zstd.WithDecoderConcurrency(1)))
	defer decoder.Close()
	objects := make(map[string][]byte)
	for object, err := range n.bucket.Bucket.List(n.t.Context(), "") {
		if _, ok := query.ParseObject(must.Get(object, err).Name); ok {
			body := must.Get(n.bucket.Bucket.Get(n.t.Context(), object.Name))
			objects[object.Name], _ = decoder.DecodeAll(must.Get(io.ReadAll(body)), nil)
			body.Close()
		}
	}
	return objects
}

func (n *node) bucketHas(text string) bool {
	for _, content := range n.objects() {
		if bytes.Contains(content, []byte(text)) {
			return true
		}
	}
	return false
}

// wantTidy checks that the bucket has the objects of the runs, and no others.
func (n *node) wantTidy() {
	n.t.Helper()
	objects, runs := n.objects(), n.runs()
	for _, run := range runs {
		if objects[run.Object.String()] == nil {
			n.t.Errorf("the object of %s is missing", &run)
		}
	}
	if len(objects) != len(runs) {
		n.t.Errorf("there are %d objects for %d runs", len(objects), len(runs))
	}
}
