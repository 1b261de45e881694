//go:build linux

package run

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/failstop/pause"
	"tidemark/jepsen/history"
	"tidemark/jepsen/host"
	"tidemark/jepsen/workload"
)

const (
	// markTimeout is how long the last append of a run may take.
	markTimeout = 30 * time.Second
	// readBackTimeout is how long it may take until all of one node was read.
	readBackTimeout = 3 * time.Minute
	// runningInterval is how often it is seen whether that node still runs.
	runningInterval = 100 * time.Millisecond
	// markTimeline gets the last append of a run, whose position every node must reach.
	markTimeline = "jepsen/end"
)

// readBack reads all timelines and all cursors from every member, once it has
// applied everything that the run wrote.
func (r *run) readBack(ctx context.Context) error {
	nodes := r.members(ctx)
	r.mu.Lock()
	everyNode := slices.Clone(r.everyNode)
	r.mu.Unlock()
	r.recorder.Amend(func(meta *history.Meta) {
		for _, n := range nodes {
			meta.ReadBack = append(meta.ReadBack, string(n.ID()))
		}
		meta.Nodes = everyNode
	})
	end, err := r.mark(ctx)
	if err != nil {
		r.troubles.note("not-recovered", "cluster", fmt.Errorf("the last append after everything was healed: %w", err))
		return ctx.Err()
	}
	if r.uses("restore") {
		r.troubles.note("not-backed-up", "cluster", r.backUpAll(ctx, end))
	}
	var caughtUp []host.Node
	for _, n := range nodes {
		if err := r.readBackFrom(ctx, r.host, n, end); err != nil {
			r.troubles.note("not-caught-up", string(n.ID()), err)
		} else {
			caughtUp = append(caughtUp, n)
		}
	}
	r.finishScenarios(ctx, caughtUp)
	if err := errors.Join(ctx.Err(), r.audit(ctx)); err != nil {
		return err
	}
	if r.uses("restore") {
		r.troubles.note("not-restored", "cluster", r.restore(ctx))
	}
	return ctx.Err()
}

// uses reports whether a workload is part of the run.
func (r *run) uses(name string) bool {
	return len(r.Workloads) == 0 || slices.Contains(r.Workloads, name)
}

// audit compares what all members hold after the run. What it finds is for the checker, and
// so is that it never succeeds.
func (r *run) audit(ctx context.Context) error {
	if r.uses("audit") {
		process := r.recorder.NewProcess("audit")
		_ = untilDone(ctx, func() error {
			return workload.Audit(ctx, process, r.operator, "operator", history.KindFinalAudit, markTimeout,
				&r.env.Tally)
		})
	}
	return ctx.Err()
}

// What a node does for one client at a time is tried again for longer than it takes until the
// node gives up one that has gone, which may be a minute.
const (
	oneAtATimeTries    = 20
	oneAtATimeInterval = 5 * time.Second
)

func untilDone(ctx context.Context, do func() error) (err error) {
	for range oneAtATimeTries {
		if err = do(); err == nil || ctx.Err() != nil {
			return err
		}
		pause.For(ctx, oneAtATimeInterval)
	}
	return err
}

// members are the nodes of the host that belong to the cluster, as it says.
func (r *run) members(ctx context.Context) []host.Node {
	ctx, cancel := context.WithTimeout(ctx, markTimeout)
	defer cancel()
	status, err := r.operator.Cluster().Status(ctx)
	if err != nil {
		r.troubles.note("not-recovered", "cluster", fmt.Errorf("who the members are: %w", err))
		return r.host.Nodes()
	}
	var nodes []host.Node
	for _, n := range r.host.Nodes() {
		for _, member := range status.GetMembers() {
			if member.GetNodeId() == string(n.ID()) {
				nodes = append(nodes, n)
			}
		}
	}
	return nodes
}

// mark makes the last append of the run, and returns its position.
func (r *run) mark(ctx context.Context) (tidemark.Position, error) {
	ctx, cancel := context.WithTimeout(ctx, markTimeout)
	defer cancel()
	return workload.Mark(ctx, r.recorder, r.operator, markTimeline)
}

// readBackFrom reads everything from a node on h that has applied end, or will.
func (r *run) readBackFrom(ctx context.Context, h *host.Host, n host.Node, end tidemark.Position) (err error) {
	ctx, cancel := context.WithTimeout(ctx, readBackTimeout)
	defer cancel()
	ctx, stop := whileRunning(ctx, n)
	defer stop()
	r.mu.Lock()
	c, err := r.newClient(h, []string{n.Endpoint()}, client.WithoutDiscovery())
	r.mu.Unlock()
	if err != nil {
		return err
	}
	process := r.recorder.NewProcess("read-back-" + string(n.ID()))
	var errs []error
	readers := map[string]bool{}
	for _, timeline := range append(r.env.Board.Timelines(), markTimeline) {
		if err := readTimeline(ctx, process, c, history.KindFinalRead, string(n.ID()), timeline, end); err != nil {
			return errors.Join(append(errs, err)...)
		}
		errs = append(errs, readCursors(ctx, process, c, string(n.ID()), timeline, end, readers))
	}
	read := func(kind history.Kind, timelines ...[]string) {
		for _, timeline := range slices.Concat(timelines...) {
			errs = append(errs, readTimeline(ctx, process, c, kind, string(n.ID()), timeline, end))
		}
	}
	read(history.KindFinalInbox, workload.Groups(), workload.Inboxes())
	read(history.KindFinalKept, workload.KeptTimelines())
	read(history.KindFinalRevised, workload.RevisedTimelines(), workload.RevisedInboxes())
	read(history.KindFinalDeleting, workload.DeletedTimelines())
	read(history.KindFinalImport, workload.ImportedTimelines())
	if r.Archive {
		read(history.KindFinalRevised, workload.OldRevised())
		read(history.KindFinalKept, workload.OldTrimmed())
		read(history.KindFinalDeleting, workload.OldDeleted())
	}
	for _, timeline := range workload.AttributedTimelines() {
		errs = append(errs, readAttributes(ctx, process, c, string(n.ID()), timeline, end))
	}
	if r.uses("backup") {
		errs = append(errs, untilDone(ctx, func() error {
			return workload.Backup(ctx, process, c, string(n.ID()), history.KindFinalBackup, &r.env.Tally)
		}))
	}
	for _, reader := range slices.Sorted(maps.Keys(readers)) {
		errs = append(errs, readUnread(ctx, process, c, string(n.ID()), reader, end))
	}
	return errors.Join(errs...)
}

// errEnded is why reading from a node was given up when its process had ended.
var errEnded = errors.New("the process has ended by itself")

// whileRunning ends the context when the node's process ends: without it, a client
// would ask for as long as it may.
func whileRunning(ctx context.Context, n host.Node) (context.Context, func()) {
	ctx, cancel := context.WithCancelCause(ctx)
	go func() {
		for n.Running() {
			if !pause.For(ctx, runningInterval) {
				return
			}
		}
		cancel(errEnded)
	}()
	return ctx, func() { cancel(nil) }
}

// readTimeline reads all pages of a timeline from one node. A node that has not
// come to the end of the run is not good enough, and no other one is asked.
func readTimeline(
	ctx context.Context, process *history.Process, c *client.Client, kind history.Kind, node, timeline string,
	end tidemark.Position,
) error {
	for from := tidemark.SeqID(1); ; {
		op := process.Begin(history.Operation{
			Node: node, Kind: kind, Level: history.Session, SessionAt: end.Index, Timeline: timeline,
			Start: history.FromSeq, From: uint64(from), Direction: history.Forward, Limit: tidemark.MaxPageMessages,
		})
		page, err := c.Read(ctx, tidemark.TimelineID(timeline), client.From(from),
			client.Limit(tidemark.MaxPageMessages), client.SessionAt(end))
		op.Outcome, op.Error = workload.ReadOutcome(err)
		if page != nil {
			workload.Show(op, page)
		}
		process.End(op)
		switch {
		case op.Outcome != history.OK:
			return fmt.Errorf("read %q: %w", timeline, errors.Join(err, context.Cause(ctx)))
		case page == nil || !page.More:
			return nil
		case len(page.Messages) == 0:
			return fmt.Errorf("read %q from %d: there is more, but nothing was returned", timeline, from)
		}
		from = page.Messages[len(page.Messages)-1].SeqID + 1
	}
}

func readAttributes(
	ctx context.Context, process *history.Process, c *client.Client, node, timeline string, end tidemark.Position,
) error {
	op := process.Begin(history.Operation{
		Node: node, Kind: history.KindFinalAttributes, Level: history.Session, SessionAt: end.Index, Timeline: timeline,
	})
	head, err := c.Timeline(ctx, tidemark.TimelineID(timeline), client.SessionAt(end))
	op.Outcome, op.Error = workload.ReadOutcome(err)
	op.Attributes = head.Attributes
	process.End(op)
	if op.Outcome != history.OK {
		return fmt.Errorf("read the attributes of %q: %w", timeline, errors.Join(err, context.Cause(ctx)))
	}
	return nil
}

func readCursors(
	ctx context.Context, process *history.Process, c *client.Client, node, timeline string, end tidemark.Position,
	readers map[string]bool,
) error {
	op := process.Begin(history.Operation{
		Node: node, Kind: history.KindFinalCursors, Level: history.Session, SessionAt: end.Index, Timeline: timeline,
	})
	op.Outcome, op.Error = workload.List(op,
		c.TimelineCursors(ctx, tidemark.TimelineID(timeline), client.SessionAt(end)))
	process.End(op)
	if op.Outcome != history.OK {
		return fmt.Errorf("list the cursors of %q: %s", timeline, op.Error)
	}
	for _, cursor := range op.Cursors {
		readers[cursor.Reader] = true
	}
	return nil
}

// readUnread reads what a reader has not read in all timelines.
func readUnread(
	ctx context.Context, process *history.Process, c *client.Client, node, reader string, end tidemark.Position,
) error {
	op := process.Begin(history.Operation{
		Node: node, Kind: history.KindFinalCursors, Level: history.Session, SessionAt: end.Index, Reader: reader,
	})
	op.Outcome, op.Error = workload.List(op, c.ReaderCursors(ctx, tidemark.ReaderID(reader), client.SessionAt(end)))
	process.End(op)
	if op.Outcome != history.OK {
		return fmt.Errorf("list the cursors of reader %q: %s", reader, op.Error)
	}
	return nil
}
