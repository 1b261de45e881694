//go:build linux

package hunt

import (
	"slices"
	"strings"
	"time"

	"tidemark/internal/planted"
	"tidemark/jepsen/internal/archived"
	"tidemark/jepsen/internal/hooked"
	"tidemark/jepsen/internal/participation"
	"tidemark/jepsen/internal/scenario"
	"tidemark/jepsen/run"
)

// Search says by which run a bug is found.
type Search struct {
	// Bug is planted in all nodes; in the control there is none, and the run passes.
	Bug planted.Bug
	// Mix names nemeses and mixes of them.
	Mix []string
	// Checkers are those that are there for this bug. One of them must find it.
	Checkers []string
	// Duration is how long the nemeses work.
	Duration time.Duration
	// Adjust changes further options; nil leaves them.
	Adjust func(*run.Options)
}

// Name tells the search from others.
func (s Search) Name() string {
	bug := s.Bug
	if bug == "" {
		bug = "control"
	}
	return string(bug) + "-by-" + strings.Join(s.Mix, "-")
}

// lost are the checkers for acknowledged messages that are gone, or that one node does
// not have.
var lost = []string{"lost-append", "vanished-message", "seq-mismatch", "replica-divergence"}

// aged are the checkers for messages and changes that are gone although they are young.
var aged = []string{"retention", "change-feed"}

// Searches are all searches in the order in which they are made: the control, each
// bug by the nemesis that finds it best, and then bugs by other nemeses.
var Searches = []Search{
	{Bug: "", Mix: []string{"kill", "partition"}, Duration: 12 * time.Second},

	{Bug: planted.EarlyAck, Mix: []string{"part-kill"}, Checkers: lost, Duration: 2 * time.Minute, Adjust: oneScript},
	{Bug: planted.NoReadIndex, Mix: []string{"none"}, Checkers: []string{"stale-read"}, Duration: 4 * time.Second},
	{
		Bug: planted.NoDedupe, Mix: []string{"none"}, Checkers: []string{"duplicate-message"},
		Duration: 4 * time.Second,
	},
	{
		Bug: planted.HeartbeatFastPath, Mix: []string{"usurp"}, Checkers: []string{logMismatch},
		Duration: 20 * time.Second, Adjust: hushable,
	},
	{
		Bug: planted.CursorRegress, Mix: []string{"none"}, Checkers: []string{"cursor-regress"},
		Duration: 4 * time.Second,
	},
	{
		Bug: planted.TimeRegress, Mix: []string{"clock"}, Checkers: []string{"digest-chain"},
		Duration: 12 * time.Second, Adjust: hasty,
	},
	{
		Bug: planted.LeaderClock, Mix: []string{"clock-days"}, Checkers: aged, Duration: 12 * time.Second,
		Adjust: hasty,
	},
	{
		Bug: planted.AppliedOutsideBatch, Mix: []string{"power-all"}, Checkers: lost, Duration: 20 * time.Second,
		Adjust: flushing,
	},
	{
		Bug: planted.RestoreWithoutRename, Mix: []string{"install"},
		Checkers: append([]string{"session-violation", "stale-read", "gap", "page-contiguity"}, lost...),
		Duration: 30 * time.Second, Adjust: hasty,
	},
	{
		Bug: planted.UnverifiedLog, Mix: []string{"log-corrupt"}, Checkers: []string{logMismatch},
		Duration: 25 * time.Second, Adjust: keepLogs,
	},
	{
		Bug: planted.RefusedInFlight, Mix: []string{"transfer"}, Checkers: []string{"failed-append-visible"},
		Duration: 15 * time.Second, Adjust: hasty,
	},
	{
		Bug: planted.ClockLease, Mix: []string{"cut-leader"}, Checkers: []string{"stale-read"},
		Duration: 15 * time.Second,
	},
	{
		// A leader that was paused takes its data for current, until it hears that its successor was elected.
		Bug: planted.OldAnswer, Mix: []string{"pause-leader"}, Checkers: []string{"stale-read", "staleness-bound"},
		Duration: 20 * time.Second, Adjust: impatientReaders,
	},
	{
		Bug: planted.CommitOfOtherTerm, Mix: []string{"cut-leader"}, Checkers: lost, Duration: 30 * time.Second,
	},
	{
		Bug: planted.FreshOnArrival, Mix: []string{"slow"}, Checkers: []string{"staleness-bound"},
		Duration: 15 * time.Second, Adjust: hasty,
	},
	{
		Bug: planted.SnapshotWithoutCursors, Mix: []string{"replace"},
		Checkers: []string{"cursor-regress", "replica-divergence"}, Duration: 15 * time.Second, Adjust: hasty,
	},
	{
		Bug: planted.UngatedChange, Mix: []string{"rolling-upgrade"},
		Checkers: []string{"seq-mismatch", "replica-divergence", "digest-chain"}, Duration: 20 * time.Second,
		Adjust: hasty,
	},
	{
		Bug: planted.UnreadByDevice, Mix: []string{"none"}, Checkers: []string{"unread-count"},
		Duration: 4 * time.Second,
	},
	{
		Bug: planted.FanOutInTwo, Mix: []string{"kill"}, Checkers: []string{"fan-out"}, Duration: 12 * time.Second,
		Adjust: hasty,
	},
	{
		Bug: planted.CrashForgetsRemoval, Mix: []string{"kill-alone"},
		Checkers: []string{scenario.TextReturned, scenario.AccessReturned}, Duration: 25 * time.Second,
		Adjust: withRemovals,
	},
	{
		Bug: planted.TrimOneTooFar, Mix: []string{"none"}, Checkers: []string{"retention"}, Duration: 8 * time.Second,
		Adjust: only("retention"),
	},
	{
		Bug: planted.SessionForgets, Mix: []string{"slow"}, Checkers: []string{"session-violation"},
		Duration: 12 * time.Second, Adjust: hasty,
	},
	{
		Bug: planted.ChangesSkip, Mix: []string{"none"}, Checkers: []string{"change-feed"},
		Duration: 20 * time.Second, Adjust: only("batch", "changes"),
	},
	{
		Bug: planted.UnreadRedacted, Mix: []string{"none"}, Checkers: []string{"unread-count"},
		Duration: 8 * time.Second,
	},
	{
		Bug: planted.FalseConflict, Mix: []string{"none"}, Checkers: []string{"false-conflict"},
		Duration: 4 * time.Second,
	},
	{
		Bug: planted.SnapshotBesideInstall, Mix: []string{"install-backup"},
		Checkers: []string{"standstill", unexpectedExit}, Duration: 60 * time.Second, Adjust: hasty,
	},
	{
		Bug: planted.SettleLate, Mix: []string{"eio-power"}, Checkers: []string{logUnread, unexpectedExit},
		Duration: 40 * time.Second, Adjust: smallestSegments,
	},
	{Bug: planted.BackupCutShort, Mix: []string{"none"}, Checkers: []string{"backup"}, Duration: 4 * time.Second},
	{
		Bug: planted.IncrementOneShort, Mix: []string{"none"}, Checkers: lost, Duration: 6 * time.Second,
		Adjust: backedUp,
	},
	{
		// A node that was paused applies many entries at once.
		Bug: planted.PinAmidBatch, Mix: []string{"pause-one"}, Checkers: []string{"audit"}, Duration: 8 * time.Second,
		Adjust: crowd("stream", "batch", "audit"),
	},
	{
		Bug: planted.DeleteRestarts, Mix: []string{"none"}, Checkers: []string{"deletion"},
		Duration: 10 * time.Second,
	},
	{Bug: planted.ImportUnchecked, Mix: []string{"none"}, Checkers: []string{"import"}, Duration: 10 * time.Second},
	{
		Bug: planted.AttributesReplaced, Mix: []string{"none"}, Checkers: []string{"attributes"},
		Duration: 8 * time.Second,
	},
	{Bug: planted.ExplainNext, Mix: []string{"none"}, Checkers: []string{"explanation"}, Duration: 8 * time.Second},
	{
		Bug: planted.HoldOneShort, Mix: []string{"install-paused"}, Checkers: []string{"snapshots-for-ever"},
		Duration: 60 * time.Second, Adjust: hasty,
	},
	{
		Bug: planted.FormsAlone, Mix: []string{"wiped-majority"}, Checkers: append([]string{"identity"}, lost...),
		Duration: 40 * time.Second, Adjust: hasty,
	},
	{
		Bug: planted.RolledBackUnseen, Mix: []string{"rolled-back"},
		Checkers: append([]string{"identity"}, lost...), Duration: 40 * time.Second, Adjust: hasty,
	},
	{
		Bug: planted.TailSkip, Mix: []string{"kill"}, Checkers: []string{"tail-continuity"},
		Duration: 12 * time.Second, Adjust: hasty,
	},
	{
		Bug: planted.GatewaySkip, Mix: []string{"kill"}, Checkers: []string{"tail-continuity"},
		Duration: 12 * time.Second, Adjust: throughGateways,
	},
	{
		Bug: planted.RemovalUnheard, Mix: []string{"none"}, Checkers: []string{participation.Leak},
		Duration: 20 * time.Second, Adjust: withParticipants,
	},
	{
		Bug: planted.SessionsMixed, Mix: []string{"none"}, Checkers: []string{participation.Leak},
		Duration: 20 * time.Second, Adjust: withParticipants,
	},
	{
		Bug: planted.HooksPositionEarly, Mix: []string{"transfer"}, Checkers: []string{hooked.Lost},
		Duration: 20 * time.Second, Adjust: withHooks,
	},
	{
		Bug: planted.ArchivedUnverified, Mix: []string{"none"}, Checkers: []string{archived.Lost},
		Duration: 20 * time.Second, Adjust: withArchive,
	},
	{
		Bug: planted.CollectedEarly, Mix: []string{"none"}, Checkers: []string{archived.Early},
		Duration: 20 * time.Second, Adjust: withArchive,
	},

	{
		Bug: planted.IncrementOneShort, Mix: []string{"kill", "partition"}, Checkers: lost,
		Duration: 15 * time.Second, Adjust: backedUp,
	},
	{Bug: planted.EarlyAck, Mix: []string{"pause-kill"}, Checkers: lost, Duration: 2 * time.Minute, Adjust: oneScript},
	{
		Bug: planted.EarlyAck, Mix: []string{"power-all"}, Checkers: lost, Duration: 12 * time.Second,
		Adjust: appendsOnly,
	},
	{
		Bug: planted.AppliedOutsideBatch, Mix: []string{"kill-all"}, Checkers: lost, Duration: 20 * time.Second,
		Adjust: flushing,
	},
	{
		Bug: planted.AppliedOutsideBatch, Mix: []string{"disk-failing"}, Checkers: lost, Duration: 15 * time.Second,
		Adjust: hasty,
	},
	{
		Bug: planted.RefusedInFlight, Mix: []string{"rolling-restart"}, Checkers: []string{"failed-append-visible"},
		Duration: 20 * time.Second, Adjust: hasty,
	},
	{
		Bug: planted.LeaderClock, Mix: []string{"clock-days-next"}, Checkers: aged, Duration: 15 * time.Second,
		Adjust: hasty,
	},
	{
		Bug: planted.ClockLease, Mix: []string{"one-way"}, Checkers: []string{"stale-read"},
		Duration: 20 * time.Second,
	},
	{
		Bug: planted.ClockLease, Mix: []string{"pause-leader"}, Checkers: []string{"stale-read"},
		Duration: 20 * time.Second,
	},
	{
		Bug: planted.FreshOnArrival, Mix: []string{"lossy"}, Checkers: []string{"staleness-bound"},
		Duration: 15 * time.Second, Adjust: hasty,
	},
	{
		Bug: planted.SnapshotWithoutCursors, Mix: []string{"remove"},
		Checkers: []string{"cursor-regress", "replica-divergence"}, Duration: 15 * time.Second, Adjust: hasty,
	},
	{
		Bug: planted.SnapshotWithoutCursors, Mix: []string{"grow-shrink"},
		Checkers: []string{"cursor-regress", "replica-divergence"}, Duration: 15 * time.Second, Adjust: hasty,
	},
}

// hasty lets faults follow each other quickly.
func hasty(o *run.Options) { o.Calm, o.Hold = time.Second, 1500*time.Millisecond }

// only has clients do nothing but what shows the bug, and that more often.
func only(workloads ...string) func(*run.Options) {
	return func(o *run.Options) { o.Workloads = workloads }
}

// crowd has them do that without much rest, so that nodes apply many entries at a time.
func crowd(workloads ...string) func(*run.Options) {
	return func(o *run.Options) { o.Workloads, o.Rate = workloads, 5*o.Rate }
}

// throughGateways has devices follow at two gateways, which fail often.
func throughGateways(o *run.Options) {
	hasty(o)
	o.Gateways, o.Workloads = 2, []string{"stream"}
}

// withParticipants has users join and leave while they chat through two gateways, beside little other load.
func withParticipants(o *run.Options) {
	o.Secure = true
	o.Gateways = 2
	o.Participants = 8
	o.Workloads = []string{"stream"}
	o.Rate = 20
}

// withRemovals has text and access taken away, beside little other load. Between two crashes, the nodes have the time
// to flush their stores and to remove some of what they have flushed.
func withRemovals(o *run.Options) {
	o.Secure = true
	o.Workloads = []string{scenario.Removal, "stream"}
	o.Rate = 20
	o.Calm = 6 * time.Second
	o.Hold = 3 * time.Second
}

// withHooks has two servers of one hook post to a receiver, which all fail often, beside little other load.
func withHooks(o *run.Options) {
	hasty(o)
	o.Hooks = 2
	o.Workloads = []string{"stream"}
	o.Rate = 20
}

// withArchive has old messages moved to a bucket that fails often, beside little other load.
func withArchive(o *run.Options) {
	hasty(o)
	o.Archive = true
	o.Workloads = []string{"stream"}
	o.Rate = 50
}

// impatientReaders give up soon, so that they also begin reads at a node late in its pause.
func impatientReaders(o *run.Options) {
	o.Workloads, o.Patience = []string{"stream", "read"}, time.Second
}

// flushing has nodes flush their stores all the time, since each snapshot begins with that. A flush
// takes milliseconds: with one in five seconds, hardly any crash comes in the middle of one.
func flushing(o *run.Options) {
	o.Calm, o.Hold = time.Second, 200*time.Millisecond
	o.Args = append(slices.Clone(o.Args), "--snapshot-interval=20ms")
}

// keepLogs has nodes keep their whole logs, in which to look.
func keepLogs(o *run.Options) {
	hasty(o)
	o.Args = []string{"--trailing-time=1h"}
}

// hushable is keepLogs with clients that leave the log alone when they are hushed. Some workloads keep their own pace,
// and a removal makes the leader write later. A paused node would miss those entries, and could not be elected.
func hushable(o *run.Options) {
	keepLogs(o)
	o.Workloads = []string{"stream", "unary"}
}

// appendsOnly leaves a node no way to notice that it has lost the end of its log. It records the index of each removal
// beside the log, as a snapshot does in the store, and refuses to start if the log ends before. No client loses
// anything then.
func appendsOnly(o *run.Options) {
	keepLogs(o)
	o.Args = append(o.Args, "--snapshot-interval=1h")
	o.Workloads = []string{"stream", "unary"}
}

// oneScript is appendsOnly with a script that is played once and to its end, however long its waits take.
func oneScript(o *run.Options) {
	appendsOnly(o)
	o.Rounds = 1
}

// backedUp has nodes keep their whole logs, so that all backups but the first are increments.
func backedUp(o *run.Options) {
	keepLogs(o)
	o.Workloads = []string{"stream", "cursor", "restore"}
}

// smallestSegments has nodes begin a new segment of the log with every few entries.
func smallestSegments(o *run.Options) {
	hasty(o)
	o.Args = append(slices.Clone(o.Args), "--log-segment-bytes=4KiB")
}
