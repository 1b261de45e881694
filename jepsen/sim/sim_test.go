package sim

import (
	"cmp"
	"flag"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"tidemark/jepsen/checker"
	"tidemark/jepsen/history"
	"tidemark/testbed/bubble"
	"tidemark/testbed/depth"
)

var (
	seeds     = flag.Int("sim.seeds", 0, "how many seeds to simulate; 0 follows the depth")
	first     = flag.Uint64("sim.seed", 1, "the first seed")
	minutes   = flag.Float64("sim.minutes", 0.2, "virtual minutes of work for each seed")
	nodes     = flag.Int("sim.nodes", 0, "nodes; 0 is three and five in turn")
	transfers = flag.Int("sim.transfers", 1, "how many seeds to simulate of followers that need long transfers")
	logStore  = flag.String("sim.logstore", "half", "which seeds keep the Raft log with package logstore: all, half (two of four) or none")
	logs      = flag.Bool("sim.log", false, "show what the nodes log")
	out       = flag.String("sim.out", "", "write the history of a seed that failed into this directory")
)

var fewFlushes = flag.Bool("sim.fewflushes", false, "give all seeds large memtables, which halves their time")

// judge runs one simulation and returns what is wrong with it.
func judge(t *testing.T, o Options) (*Result, checker.Verdict) {
	t.Helper()
	if *logs {
		o.Logger = slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelDebug}))
	}
	dir := t.TempDir()
	var result *Result
	bubble.RunBare(t, func(*testing.T) { result = Run(o, dir) })
	return result, checker.Judge(result.History, checker.All())
}

// totals is what all seeds together did.
type totals struct {
	mu                                    sync.Mutex
	first                                 uint64
	begun                                 time.Time
	seeds, failed                         int
	virtual, served                       time.Duration
	operations, acknowledged, faults      int
	fannedOut, counts                     int
	tailed, synced, trimmed               int
	removals, tagged, expired             int
	starts, selfEnded, asides             int
	calls, lost, late, doubled, overtaken int64
	packets, delayed                      int64
	shortcuts                             shortcuts
	campaigns                             map[string]int
}

func (s *totals) add(r *Result, acknowledged int, failed bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.seeds++
	if failed {
		s.failed++
	}
	s.virtual += r.Virtual
	s.served += r.serving.Judged
	s.operations += len(r.History.Operations)
	s.acknowledged += acknowledged
	for i := range r.History.Operations {
		op := &r.History.Operations[i]
		switch {
		case op.Outcome != history.OK:
		case op.Kind == history.KindFanOut:
			s.fannedOut++
		case op.Kind == history.KindCursors:
			s.counts += len(op.Cursors)
		case op.Kind == history.KindTail:
			s.tailed += len(op.Messages)
		case op.Kind == history.KindAck && len(op.Acks) == 1 && strings.HasSuffix(op.Reader, syncSuffix):
			s.synced++
		case op.Kind == history.KindFinalKept && op.FirstSeqID > 1:
			s.trimmed++
		}
	}
	for cause, n := range r.Campaigns {
		s.campaigns[cause] += n
	}
	s.faults += len(r.History.Faults)
	s.removals += r.scenarios.Removals
	s.tagged += min(r.scenarios.TagPages, r.scenarios.TagCounts)
	s.expired += r.scenarios.Expired
	s.shortcuts.add(r.shortcuts)
	s.starts += r.Starts
	s.selfEnded += r.SelfEnded
	s.asides += r.Asides
	w := r.Traffic
	s.packets, s.delayed = s.packets+w.Packets.Load(), s.delayed+w.Delayed.Load()
	s.calls, s.lost, s.late = s.calls+w.Calls.Load(), s.lost+w.Lost.Load(), s.late+w.Late.Load()
	s.doubled, s.overtaken = s.doubled+w.Doubled.Load(), s.overtaken+w.Overtaken.Load()
}

func (s *totals) summarize() {
	wall := time.Since(s.begun)
	summary.add(fmt.Sprintf("seeds %d to %d: %d green, %d red; %.2f virtual hours in %v, %.1f virtual hours a minute",
		s.first, s.first+uint64(s.seeds)-1, s.seeds-s.failed, s.failed, s.virtual.Hours(), wall.Round(100*time.Millisecond), s.virtual.Hours()/wall.Minutes()))
	summary.add(fmt.Sprintf("seeds: %d operations judged, %d appends acknowledged, %d faults, %d processes started, %d of which ended themselves as they must",
		s.operations, s.acknowledged, s.faults, s.starts, s.selfEnded))
	summary.add(fmt.Sprintf("seeds: for %v a majority was up and had to serve", s.served.Round(time.Second)))
	summary.add(fmt.Sprintf("seeds: %d times a node waited for disk space", s.asides))
	summary.add(fmt.Sprintf("seeds: elections begun at once, by cause: %v", s.campaigns))
	summary.add(fmt.Sprintf("seeds: %d small questions; commits learned: %d from read indexes, %d announced",
		s.shortcuts.questions, s.shortcuts.fromReads, s.shortcuts.announced))
	summary.add(fmt.Sprintf("seeds: %d fan-outs acknowledged, %d unread counts judged", s.fannedOut, s.counts))
	summary.add(fmt.Sprintf("seeds: %d messages tailed, %d syncs with an acknowledgement, %d timelines trimmed by a policy", s.tailed, s.synced, s.trimmed))
	summary.add(fmt.Sprintf("seeds: %d removals shown, %d pages of tags and as many counts, %d messages expired", s.removals, s.tagged, s.expired))
	summary.add(fmt.Sprintf("seeds: %d packets, %d delayed; %d calls of Raft, %d lost, %d late, %d doubled, %d overtaken by later ones",
		s.packets, s.delayed, s.calls, s.lost, s.late, s.doubled, s.overtaken))
}

// unseen returns the kinds of work that no run has shown.
func (s *totals) unseen() (kinds []string) {
	for what, n := range map[string]int{
		"fan-outs": s.fannedOut, "unread counts": s.counts, "tails": s.tailed, "syncs": s.synced, "trims by a policy": s.trimmed,
		"removals": s.removals, "tags": s.tagged, "expiry": s.expired,
		"small questions": s.shortcuts.questions, "commits from read indexes": s.shortcuts.fromReads,
		"announced commits": s.shortcuts.announced,
	} {
		if n == 0 {
			kinds = append(kinds, what)
		}
	}
	return kinds
}

// spareSeeds are simulated only if the others show nothing of a kind of work: faults can fill a short run.
const spareSeeds = 4

func TestSimulation(t *testing.T) {
	t.Parallel()
	from, asked := 0, cmp.Or(*seeds, 2)
	if *seeds == 0 && *first == 1 {
		from = depth.Pick(1, 0) // the second seed has the real log store, and checks of identity
	}
	total := &totals{first: *first + uint64(from), begun: time.Now(), campaigns: map[string]int{}}
	t.Run("asked", func(t *testing.T) { simulateSeeds(t, from, asked, total) })
	for i := asked; i < asked+spareSeeds && len(total.unseen()) > 0; i++ {
		t.Run("spare", func(t *testing.T) { simulateSeeds(t, i, i+1, total) })
	}
	total.summarize()
	for _, what := range total.unseen() {
		t.Errorf("the runs show nothing of %s", what)
	}
}

// simulateSeeds counts from the first seed.
func simulateSeeds(t *testing.T, from, end int, total *totals) {
	for i := from; i < end; i++ {
		o := Options{Seed: *first + uint64(i), Nodes: *nodes, Duration: time.Duration(*minutes * float64(time.Minute))}
		if o.Nodes == 0 {
			o.Nodes = 3 + 2*int(o.Seed%2)
		}
		o.backlogs = o.Seed%3 == 0
		o.fewFlushes = o.backlogs || *fewFlushes
		o.Identity = o.Seed%4 >= 2 && !o.backlogs
		o.LogStore = *logStore == "all" || *logStore == "half" && o.Seed/2%2 == 1
		t.Run(fmt.Sprintf("seed=%d", o.Seed), func(t *testing.T) {
			t.Parallel()
			simulate(t, o, total)
		})
	}
}

// simulate fails if anything is wrong with a run.
func simulate(t *testing.T, o Options, total *totals) {
	t.Helper()
	result, verdict := judge(t, o)
	for _, err := range result.Failures {
		t.Error(err)
	}
	for _, a := range verdict.Anomalies {
		t.Errorf("%s: %s: %s", a.Checker, a.Timeline, a.Summary)
	}
	acknowledged := 0
	for i := range result.History.Operations {
		op := &result.History.Operations[i]
		if op.Outcome == history.OK && (op.Kind == history.KindAppend || op.Kind == history.KindBatch) {
			acknowledged += len(op.Items)
		}
	}
	if acknowledged == 0 {
		t.Error("no append was acknowledged; the run shows nothing")
	}
	if t.Failed() {
		t.Log(faultsOf(result))
		if *out != "" {
			if err := history.Write(filepath.Join(*out, fmt.Sprintf("seed-%d.jsonl.gz", o.Seed)), result.History); err != nil {
				t.Error(err)
			}
		}
		summary.add(fmt.Sprintf("seeds: seed %d is red: go test ./jepsen/sim -run 'TestSimulation$' -sim.seed %d -sim.seeds 1 -sim.minutes %v", o.Seed, o.Seed, *minutes))
	}
	total.add(result, acknowledged, t.Failed())
	t.Logf("%d operations, %d appends acknowledged, %d faults, %d processes started, %d ended themselves, term %d, %v virtual",
		len(result.History.Operations), acknowledged, len(result.History.Faults), result.Starts, result.SelfEnded, result.Terms, result.Virtual.Round(time.Second))
}
