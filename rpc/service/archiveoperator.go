package service

import (
	"context"
	"encoding/binary"
	"fmt"
	"time"

	"tidemark"
	"tidemark/housekeeping/archive"
	"tidemark/internal/auth/authn"
	"tidemark/internal/overload/ratelog"
	"tidemark/internal/query"
)

// ArchiveOperator has the calls of operators about the archive. All methods are safe for concurrent use.
type ArchiveOperator struct {
	nodeID string
	node   Node
	store  Store
	// archive may be nil.
	archive     *archive.Archive
	gate        *readGate
	guard       *guard
	leader      *leaderWatch
	proposer    *proposer
	trail       *auditTrail
	collections *collections

	// thaws spaces the records of a thaw that goes on, by caller and prefix.
	thaws ratelog.Lines[[2]string]
}

// ArchiveStatus is the answer of ArchiveOperator.Status.
type ArchiveStatus struct {
	archive.Status
	NodeID             string
	Leader, Configured bool
	// Policies counts those that archive.
	Policies int
	Now      time.Time
}

// Status describes the archive as this node knows it. The location and the object store's own words may name hosts,
// paths and accounts, so only operators get them, and the other owners in the location.
func (o *ArchiveOperator) Status(ctx context.Context, _ struct{}) (status ArchiveStatus, err error) {
	status = ArchiveStatus{NodeID: o.nodeID, Leader: o.node.IsLeader(), Configured: o.configured(), Now: o.node.Now()}
	policies, _, err := o.store.Policies()
	for i := range policies {
		if policies[i].ArchiveAfter > 0 {
			status.Policies++
		}
	}
	if err == nil && o.archive != nil {
		status.Status, err = o.archive.Status()
	}
	if !o.guard.allows(ctx, operates) {
		status.Location, status.Failure.Text, status.Neighbors = "", "", nil
	}
	return status, err
}

func (o *ArchiveOperator) configured() bool { return o.archive != nil && o.archive.Configured() }

// RunWalk asks for one step of a walk over the runs of the timelines with a prefix.
type RunWalk struct{ Prefix, PageToken string }

// RunStep is what one step has done.
type RunStep struct {
	// Runs went well. They have Entries together, in objects of Stored bytes.
	Runs, Entries, Stored uint64
	Problems              []archive.Problem
	// The step has Passed so many of the Total runs that there were before it, whatever their timelines.
	Passed, Total uint64
	NextPageToken string
}

// runStepper is archive.Archive.Verify, or its like.
type runStepper func(context.Context, string, query.RunPosition) (query.RunPage, []archive.Problem, error)

// runCursor is a RunWalk that is valid.
type runCursor struct {
	prefix      string
	query       string
	from        query.RunPosition
	consistency Consistency
}

func (w RunWalk) parse(job string) (c runCursor, err error) {
	c.prefix, c.query = w.Prefix, job+"\x00"+w.Prefix
	if err := validateIfGiven("prefix", tidemark.TimelineID(w.Prefix)); err != nil {
		return c, err
	}
	after, err := parsePageToken(w.PageToken, c.query, &c.consistency)
	if after == nil {
		return c, err
	}
	if len(after) != 16 {
		return c, errNoPageToken
	}
	c.from.Number = binary.BigEndian.Uint64(after)
	c.from.Seq = tidemark.SeqID(binary.BigEndian.Uint64(after[8:]))
	return c, nil
}

// Verify checks the objects of the next runs, with this node's access to the bucket.
func (o *ArchiveOperator) Verify(ctx context.Context, w RunWalk) (RunStep, error) {
	cursor, err := w.parse("verify")
	if err != nil {
		return RunStep{}, err
	}
	if _, _, err := o.guard.awaitAllowed(ctx, &cursor.consistency, onCluster(tidemark.VerbAudit)); err != nil {
		return RunStep{}, err
	}
	ctx, cancel := beforeDeadline(ctx)
	defer cancel()
	return o.step(ctx, &cursor, o.archive.Verify)
}

// Thaw brings the next runs back into the store. The audit trail gets the first step, and then one a minute.
func (o *ArchiveOperator) Thaw(ctx context.Context, w RunWalk) (RunStep, error) {
	cursor, err := w.parse("thaw")
	if err != nil {
		return RunStep{}, err
	}
	if err := o.guard.authorize(ctx, onCluster(tidemark.VerbAdmin)); err != nil {
		return RunStep{}, err
	}
	return onLeader(ctx, o.leader, func(ctx context.Context) (step RunStep, err error) {
		if _, err := o.gate.await(ctx, &cursor.consistency); err != nil {
			return step, err
		}
		thaw := func() (err error) {
			step, err = o.step(ctx, &cursor, o.thaw)
			return err
		}
		caller := authn.CallerOf(ctx)
		if caller == nil {
			err = thaw()
		} else if _, due := o.thaws.Due([2]string{caller.Who(), w.Prefix}); due || w.PageToken == "" {
			err = o.trail.recorded(ctx, "archive.thaw", fmt.Sprintf("runs with the prefix %q", w.Prefix), thaw)
		} else {
			err = thaw()
		}
		return step, err
	})
}

// thaw proposes as a client's write does, so that overload and a full disk refuse it.
func (o *ArchiveOperator) thaw(
	ctx context.Context, prefix string, from query.RunPosition,
) (query.RunPage, []archive.Problem, error) {
	if err := o.proposer.admission.enterProposer(ctx, 1); err != nil {
		return query.RunPage{}, nil, err
	}
	defer o.proposer.admission.proposals.release(ctx, 1)
	return o.archive.ThawAll(ctx, o.proposer.node, prefix, from)
}

func (o *ArchiveOperator) step(ctx context.Context, c *runCursor, do runStepper) (RunStep, error) {
	if o.archive == nil {
		return RunStep{}, archive.ErrNotConfigured
	}
	before, err := o.archive.Status()
	if err != nil {
		return RunStep{}, err
	}
	page, problems, err := do(ctx, c.prefix, c.from)
	if err != nil {
		return RunStep{}, err
	}
	step := RunStep{Problems: problems, Passed: page.Passed, Total: before.State.Runs}
	bad := make(map[query.Object]bool)
	for i := range problems {
		bad[problems[i].Run.Object] = true
	}
	for i := range page.Runs {
		if run := &page.Runs[i]; !bad[run.Object] {
			step.Runs++
			step.Entries += run.Entries()
			step.Stored += run.Stored
		}
	}
	if page.More {
		next := binary.BigEndian.AppendUint64(nil, page.Next.Number)
		step.NextPageToken = o.gate.pageToken(c.query, binary.BigEndian.AppendUint64(next, uint64(page.Next.Seq)))
	}
	return step, nil
}

// Claim allows the cluster to write to its archive, and returns its name there; see archive.Archive.Allow.
func (o *ArchiveOperator) Claim(ctx context.Context, _ struct{}) (tidemark.History, error) {
	if err := o.guard.authorize(ctx, onCluster(tidemark.VerbAdmin)); err != nil {
		return tidemark.History{}, err
	}
	return onLeader(ctx, o.leader, func(ctx context.Context) (name tidemark.History, err error) {
		if !o.configured() {
			return name, archive.ErrNotConfigured
		}
		err = o.trail.recorded(ctx, "archive.claim", "the leader's location", func() (err error) {
			ctx, cancel := beforeDeadline(ctx)
			defer cancel()
			name, err = o.archive.Allow(ctx)
			return err
		})
		return name, err
	})
}

// Adopt has the cluster collect the garbage of another owner; see archive.Archive.Adopt.
func (o *ArchiveOperator) Adopt(ctx context.Context, owner string) (struct{}, error) {
	if _, ok := query.ParseOwner(owner); !ok {
		return struct{}{}, tidemark.Invalid("owner", "must be CLUSTER_ID.EPOCH, as the status of the archive lists it")
	}
	if err := o.guard.authorize(ctx, onCluster(tidemark.VerbAdmin)); err != nil {
		return struct{}{}, err
	}
	return onLeader(ctx, o.leader, func(ctx context.Context) (struct{}, error) {
		if !o.configured() {
			return struct{}{}, archive.ErrNotConfigured
		}
		return struct{}{}, o.trail.recorded(ctx, "archive.adopt", owner, func() error {
			ctx, cancel := beforeDeadline(ctx)
			defer cancel()
			return o.archive.Adopt(ctx, owner)
		})
	})
}

// Collect begins a collection unless this leader knows it, and returns when it is done, or after a moment.
func (o *ArchiveOperator) Collect(ctx context.Context, r CollectRequest) (Collected, error) {
	if err := r.validate(); err != nil {
		return Collected{}, err
	}
	if err := o.guard.authorize(ctx, onCluster(tidemark.VerbAdmin)); err != nil {
		return Collected{}, err
	}
	return onLeader(ctx, o.leader, func(ctx context.Context) (Collected, error) {
		if !o.configured() {
			return Collected{}, archive.ErrNotConfigured
		}
		collected, err := o.collections.follow(ctx, r)
		if err != nil {
			return collected, err
		}
		status, err := o.archive.Status()
		collected.NodeID = o.nodeID
		collected.Garbage = status.State.Garbage
		return collected, err
	})
}

// Close ends the collection that runs, and waits for it. No call may run or follow.
func (o *ArchiveOperator) Close() { o.collections.close() }

// beforeDeadline ends early enough for the caller to learn that it was the object store that did not answer.
func beforeDeadline(ctx context.Context) (context.Context, context.CancelFunc) {
	deadline, ok := ctx.Deadline()
	if !ok {
		return context.WithCancel(ctx)
	}
	return context.WithTimeout(ctx, time.Until(deadline)*3/4)
}
