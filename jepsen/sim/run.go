package sim

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/jepsen/checker"
	"tidemark/jepsen/history"
	"tidemark/jepsen/internal/scenario"
	"tidemark/jepsen/majority"
)

// Bug is a mistake that is made on purpose, to see that it is found.
type Bug string

// The bugs that can be planted.
const (
	// BugEarlyAck acknowledges what is not synced yet.
	BugEarlyAck Bug = "early-ack"
	// BugNoReadIndex answers linearizable reads from what the node holds.
	BugNoReadIndex Bug = "no-read-index"
	// BugNoDedupe does not recognize a retry.
	BugNoDedupe Bug = "no-dedupe"
	// BugTwoWriteVotes writes the term and the candidate of a vote one after the other.
	BugTwoWriteVotes Bug = "two-write-votes"
)

// Options say what to simulate. Zero stands for the default.
type Options struct {
	// Seed decides what is done to the cluster, and when. It does not decide how
	// goroutines interleave.
	Seed uint64
	// Nodes and Clients are how many there are; defaults 3 and 5.
	Nodes, Clients int
	// Duration is how long clients and nemeses work, in virtual time; default one minute.
	Duration time.Duration
	// SnapshotInterval and TrailingTime are small, so that followers need snapshots;
	// the default depends on Seed.
	SnapshotInterval, TrailingTime time.Duration
	// LogStore keeps the Raft log with package logstore, on real files, in place of logDisk.
	LogStore bool
	// FailingSyncs makes failed syncs of the log the only fault, with the smallest segments. Among all faults, few
	// of them hit the append that fills a segment. It needs LogStore.
	FailingSyncs bool
	// Transfers has followers fall so far behind that they need snapshots, whose transfer takes minutes, and
	// nothing else be done to the cluster. A round takes some four minutes.
	Transfers bool
	// Installs has followers need a snapshot, and lose answers or crash around its install. Nothing else is done
	// to the cluster.
	Installs bool
	// outages has all nodes lose power at once, and nothing else. Their memtables are too large to fill in a run.
	outages bool
	// removals turns security on, and plays only the scenario of that name. All nodes crash at once, and return
	// alone. Their memtables are as those of outages. The history has only the faults.
	removals bool
	// silence names mixes of silenceFaults, separated by spaces, which are the only faults then. Each client appends
	// through one node, and the time without an acknowledgement is bounded. A slice would make Options incomparable.
	silence string
	// storms sends waves of heavy commands while processes end, and nothing else is done to the cluster.
	storms bool
	// deposals replaces the leader without its knowledge, again and again, and nothing else is done to the cluster.
	deposals bool
	// fewFlushes has memtables as those of outages. A crash then leaves more to replay, and a run takes half the time.
	fewFlushes bool
	// backlog names the one of backlogFaults that is the only fault.
	backlog string
	// backlogs has backlogFaults in place of otherFaults. It does not go with Identity.
	backlogs bool
	// fullDisks has disks fill up and processes end, and nothing else.
	fullDisks bool
	// smallDisks has the nodes' own files fill their disks, and makes the last node a standby that is yet to be added.
	// It is for a cluster that a test drives, with logDisk.
	smallDisks bool
	// Identity has nodes lose their disks, or come back with older ones, beside everything else.
	Identity bool
	// MaxAge is how old messages and changes get before they are trimmed. The default, a day, is more than a run
	// takes: whatever is trimmed was too young.
	MaxAge time.Duration
	// Bug is planted if not empty.
	Bug Bug
	// Logger gets what the floors log; nil discards it.
	Logger *slog.Logger
}

// Result is what a run left.
type Result struct {
	History *history.History
	// Failures are what no history shows: nodes that did not start or catch up, or
	// ended themselves, and stores that are damaged.
	Failures []error
	// ReadBack says that all nodes held the same in the end and were read back.
	ReadBack bool
	// SelfEnded counts the processes that ended themselves for a reason that is in order.
	SelfEnded int
	// Asides counts the times that a node began to wait for disk space.
	Asides int
	// Virtual is how long it took, in virtual time.
	Virtual time.Duration
	// Starts counts the processes, and Terms is the last term.
	Starts int
	Terms  uint64
	// Transfers are what Options.Transfers did.
	Transfers Transfers
	// InstallMishaps counts the lost answers and crashes of Options.Installs.
	InstallMishaps int
	// Campaigns counts the elections that nodes began at once, by cause.
	Campaigns map[string]int
	// Traffic is what the network did.
	Traffic *Traffic

	// scenarios says how much the checkers of the scenarios had to judge. What they find is in Failures.
	scenarios scenario.Counts
	// serving says how much the check of a majority had to judge. What it finds is in Failures.
	serving majority.Verdict
	// shortcuts counts how often the nodes took the quick ways of reads.
	shortcuts shortcuts
	// storms is what Options.storms did, and heaviest the most records that an entry of several commands wrote.
	storms   storms
	heaviest int
}

// catchUp is how long the nodes have, once all is healed, to hold the same.
const catchUp = 2 * time.Minute

// Run forms a cluster, has it used and injured, heals it, and reads it back. It
// must be called in a bubble of testing/synctest. dir gets a few small files.
func Run(o Options, dir string) *Result {
	rng := rand.New(rand.NewPCG(o.Seed, 0))
	o.Nodes, o.Clients = cmp.Or(o.Nodes, 3), cmp.Or(o.Clients, 5)
	o.Duration, o.MaxAge = cmp.Or(o.Duration, time.Minute), cmp.Or(o.MaxAge, 24*time.Hour)
	o.SnapshotInterval = cmp.Or(o.SnapshotInterval, time.Second+time.Duration(rng.Int64N(int64(4*time.Second))))
	if o.Transfers || o.Installs {
		o.TrailingTime = cmp.Or(o.TrailingTime, transferTrailing)
	}
	o.TrailingTime = cmp.Or(o.TrailingTime,
		[]time.Duration{time.Second, 10 * time.Second, 10 * time.Minute}[rng.IntN(3)])
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	begun := time.Now()
	cluster := newCluster(o, dir, rng)
	r := &run{cluster: cluster, rng: rng, recorder: history.NewRecorder(history.Meta{Name: "sim", Seed: o.Seed})}
	for _, node := range cluster.Nodes {
		r.recorder.Amend(func(m *history.Meta) {
			m.Nodes, m.ReadBack = append(m.Nodes, node.ID), append(m.ReadBack, node.ID)
		})
		if err := node.start(); err != nil {
			cluster.noteFailure(err)
		}
	}
	if o.Transfers {
		if err := r.fill(); err != nil {
			cluster.noteFailure(err)
		}
	}
	r.work()
	result := &Result{ReadBack: r.finish(), Traffic: &cluster.Network.Traffic}
	for _, node := range cluster.Nodes {
		result.Starts += node.starts
		if p := node.running(); p != nil {
			result.Terms = max(result.Terms, p.machine.Applied().Term)
		}
	}
	for _, node := range cluster.Nodes {
		if err := node.stop(); err != nil {
			cluster.noteFailure(err)
		}
	}
	cluster.reaping.Wait()
	result.Virtual = time.Since(begun)
	result.History = r.recorder.History()
	cluster.mu.Lock()
	defer cluster.mu.Unlock()
	result.Failures, result.SelfEnded, result.Transfers = cluster.failures, cluster.restarts, cluster.transfers
	result.Asides = int(cluster.asides.Load())
	result.InstallMishaps = cluster.mishaps
	result.storms, result.serving = r.storms, r.serving
	result.heaviest = cluster.heaviest
	result.shortcuts = cluster.shortcuts
	result.Campaigns = maps.Clone(cluster.campaigns)
	r.judgeScenarios(result)
	return result
}

type run struct {
	cluster  *Cluster
	rng      *rand.Rand
	recorder *history.Recorder
	pool     *pool
	// feeds are those of the clients.
	feeds   []*feed
	tailers []*tailer
	stage   *scenario.Stage
	storms  storms
	serving majority.Verdict
}

// afterwards is how long clients work on when all is healed.
const afterwards = 12 * time.Second

// work has clients and nemeses work side by side. It returns when all is healed.
func (r *run) work() {
	r.pool = &pool{last: map[tidemark.TimelineID]tidemark.SeqID{}}
	for i := range 6 {
		r.pool.timelines = append(r.pool.timelines, tidemark.TimelineID(fmt.Sprintf("conv/%d", i)))
	}
	options := &r.cluster.options
	stopNemeses, stopClients := make(chan struct{}), make(chan struct{})
	var injuring, working sync.WaitGroup
	if !options.removals {
		r.startClients(&working, stopClients)
	}
	if options.Identity {
		n := r.nemesis()
		injuring.Go(func() {
			if r.cluster.awaitFormed(stopNemeses) {
				n.work(stopNemeses, identityFaults)
			}
		})
	}
	for _, faults := range options.nemeses() {
		n := r.nemesis()
		injuring.Go(func() { n.work(stopNemeses, faults) })
	}
	for _, mix := range strings.Fields(options.silence) {
		n := r.nemesis()
		injuring.Go(func() { n.workSteadily(stopNemeses, silenceFaults[mix]) })
		r.recorder.Amend(func(m *history.Meta) { m.Formed, m.SilenceBound = options.Nodes, checker.DefaultSilence })
	}
	supervisor := r.nemesis()
	working.Go(func() { supervisor.revive(stopClients) })
	working.Go(func() { r.play(stopClients) })
	working.Go(func() { r.serving = r.watchServing(stopClients) })
	if options.storms {
		injuring.Go(func() { r.storms = r.cluster.storm(stopNemeses) })
	}
	if options.mixed() {
		working.Go(func() { r.cluster.setPolicies(stopClients) })
		r.startTailers(&working, stopClients)
	}
	time.Sleep(options.Duration)
	close(stopNemeses)
	injuring.Wait()
	time.Sleep(afterwards)
	r.recorder.Amend(func(m *history.Meta) { m.LoadEnded = r.recorder.Now() })
	close(stopClients)
	working.Wait()
}

// mixed reports whether a run has all kinds of work. The others save the time of tails, policies and flushes.
func (o *Options) mixed() bool { return !o.removals && !o.storms && o.silence == "" }

// nemeses returns the faults of each nemesis.
func (o *Options) nemeses() [][]fault {
	switch {
	case o.silence != "":
		return nil
	case o.storms:
		return [][]fault{processFaults}
	case o.deposals:
		return [][]fault{deposalFaults}
	case o.removals:
		return [][]fault{aloneFaults}
	case o.fullDisks:
		return [][]fault{{fullDiskFault}, processFaults}
	case o.outages:
		return [][]fault{{outageFault}}
	case o.FailingSyncs:
		return [][]fault{{syncFault}}
	case o.Installs:
		return [][]fault{installFaults}
	case o.Transfers:
		return [][]fault{transferFaults}
	case o.backlog != "":
		i := slices.IndexFunc(backlogFaults, func(f fault) bool { return f.name == o.backlog })
		return [][]fault{{backlogFaults[i]}}
	}
	all := [][]fault{networkFaults, processFaults, otherFaults}
	if o.backlogs {
		all[2] = backlogFaults
	}
	if o.LogStore {
		all = append(all, logFaults)
	}
	return all
}

func (r *run) startClients(working *sync.WaitGroup, stop <-chan struct{}) {
	for i := range r.cluster.options.Clients {
		name := clientName(i)
		c := &client{
			cluster: r.cluster, pool: r.pool, name: name, process: r.recorder.NewProcess(name),
			rng:  rand.New(rand.NewPCG(r.rng.Uint64(), 6)),
			feed: newFeed(r.recorder, r.pool.timelines),
		}
		c.syncer = newSyncer(c, r.recorder)
		r.feeds = append(r.feeds, c.feed)
		if nodes := r.cluster.Nodes; r.cluster.options.silence != "" {
			working.Go(func() { c.probe(stop, nodes[i%len(nodes)]) })
		} else {
			working.Go(func() { c.work(stop) })
		}
	}
}

func (r *run) startTailers(working *sync.WaitGroup, stop <-chan struct{}) {
	for range tailers {
		t := newTailer(r.cluster, r.recorder, r.pool.timelines, rand.New(rand.NewPCG(r.rng.Uint64(), 9)))
		r.tailers = append(r.tailers, t)
		working.Go(func() { t.work(stop) })
	}
}

func clientName(i int) string { return fmt.Sprintf("c%d", i+1) }

func (r *run) nemesis() *nemesis {
	return &nemesis{cluster: r.cluster, recorder: r.recorder, rng: rand.New(rand.NewPCG(r.rng.Uint64(), 7))}
}

// finish reads everything back, and reports whether the nodes have settled for that.
func (r *run) finish() bool {
	if !r.settle() {
		return false
	}
	r.finishScenarios()
	if !r.settle() {
		return false
	}
	if !r.cluster.options.removals {
		r.readBack()
	}
	return true
}

// settle heals everything and waits until all nodes hold the same.
func (r *run) settle() bool {
	r.cluster.Network.Heal()
	supervisor := r.nemesis()
	for _, node := range r.cluster.Nodes {
		supervisor.boot(node)
	}
	deadline := time.Now().Add(catchUp)
	for {
		why := r.settled()
		if why == nil {
			return true
		}
		if time.Now().After(deadline) {
			r.cluster.noteFailure(fmt.Errorf("%v after everything was healed: %w", catchUp, why))
			return false
		}
		time.Sleep(200 * time.Millisecond)
	}
}

func (r *run) settled() error {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	for _, node := range r.cluster.Nodes {
		p := node.running()
		if p == nil {
			return fmt.Errorf("%s does not run", node.ID)
		}
		index, err := p.raft.ReadIndex(ctx)
		if err == nil {
			err = p.raft.WaitApplied(ctx, index)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", node.ID, err)
		}
	}
	first := r.cluster.Nodes[0].running()
	for _, node := range r.cluster.Nodes[1:] {
		p := node.running()
		if first == nil || p == nil || p.machine.Applied().Index != first.machine.Applied().Index {
			return fmt.Errorf("%s and %s hold different indexes", r.cluster.Nodes[0].ID, node.ID)
		}
	}
	return nil
}

// readBack records everything that each node holds, and checks its store.
func (r *run) readBack() {
	process := r.recorder.NewProcess("final")
	for n, node := range r.cluster.Nodes {
		p := node.running()
		for _, timeline := range r.pool.timelines {
			r.readTimeline(process, p, history.KindFinalRead, timeline)
			r.readCursors(process, p, timeline)
		}
		for group := range groups {
			r.readTimeline(process, p, history.KindFinalInbox, groupID(group))
		}
		for _, inbox := range allInboxes() {
			r.readTimeline(process, p, history.KindFinalInbox, inbox)
		}
		for _, timeline := range append(revisedInboxes(), revisedID) {
			r.readTimeline(process, p, history.KindFinalRevised, timeline)
		}
		for i := range keptTimelines {
			r.readTimeline(process, p, history.KindFinalKept, keptID(i))
		}
		if n < len(r.tailers) {
			r.tailers[n].finish(p)
		}
		for _, reader := range r.devices() {
			r.readUnread(process, p, reader)
		}
		for i, feed := range r.feeds {
			if i%len(r.cluster.Nodes) == n {
				r.finishFeed(feed, p)
			}
		}
		if _, err := p.store.Check(nil); err != nil {
			r.cluster.noteFailure(fmt.Errorf("%s: %w", node.ID, err))
		}
		entries, err := readAll(p.logs)
		if err != nil {
			r.cluster.noteFailure(fmt.Errorf("%s: read back the log: %w", node.ID, err))
		}
		var previous uint64
		for i := range entries {
			entry := &entries[i]
			sum := sha256.Sum256(append([]byte{byte(entry.Type)}, entry.Data...))
			r.recorder.Log(history.LogEntry{
				Node: node.ID, Index: entry.Index, Term: entry.Term, PreviousTerm: previous,
				Hash: hex.EncodeToString(sum[:8]),
			})
			previous = entry.Term
		}
	}
}

// finalLimit is how many messages one page of a final read holds.
const finalLimit = 500

func (r *run) readTimeline(process *history.Process, p *instance, kind history.Kind, timeline tidemark.TimelineID) {
	for next := tidemark.SeqID(1); next > 0; {
		op := process.Begin(history.Operation{
			Kind: kind, Node: p.node.ID, Level: history.Local, Timeline: string(timeline),
			Start: history.FromSeq, From: uint64(next), Direction: history.Forward, Limit: finalLimit,
		})
		if kind == history.KindFinalKept {
			op.Keep = keptMessages
		}
		page, err := p.store.Read(query.Range{
			Timeline: timeline, Start: query.StartSeq, Seq: next, Limit: finalLimit, MaxBytes: 8 << 20,
		})
		next = 0
		switch {
		case errors.Is(err, tidemark.ErrTimelineNotFound):
			op.Outcome, op.Error = history.Fail, history.TimelineNotFound
		case err != nil:
			op.Outcome, op.Error = history.Fail, err.Error()
			r.cluster.noteFailure(fmt.Errorf("%s: read back %s: %w", p.node.ID, timeline, err))
		default:
			op.Outcome = history.OK
			showPage(op, &page)
			if page.More {
				next = page.Messages[len(page.Messages)-1].SeqID + 1
			}
		}
		process.End(op)
	}
}

func (r *run) readCursors(process *history.Process, p *instance, timeline tidemark.TimelineID) {
	op := process.Begin(history.Operation{
		Kind: history.KindFinalCursors, Node: p.node.ID, Level: history.Local, Timeline: string(timeline),
	})
	page, err := p.store.CursorsByTimeline(timeline, 0, "", finalLimit)
	op.Outcome = history.OK
	if errors.Is(err, tidemark.ErrTimelineNotFound) {
		op.Outcome, op.Error = history.Fail, history.TimelineNotFound
	} else if err != nil {
		op.Outcome, op.Error = history.Fail, err.Error()
		r.cluster.noteFailure(fmt.Errorf("%s: read back cursors of %s: %w", p.node.ID, timeline, err))
	}
	op.Cursors, op.More, op.AppliedIndex, op.Position = cursorsSeen(page.Cursors), page.More, page.Applied, page.Applied
	process.End(op)
}
