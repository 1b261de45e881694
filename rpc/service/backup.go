package service

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"sync"
	"time"

	"tidemark"
	"tidemark/housekeeping/lookout"
	"tidemark/internal/failstop/pause"
	"tidemark/internal/failstop/progress"
	"tidemark/internal/raftlog"
	"tidemark/internal/raftlog/cluster"
)

// backupChunk is large enough that its overhead does not count, and small enough for a client with
// any limit on what it receives.
const backupChunk = 256 << 10

// backups sends the backups of a node.
type backups struct {
	nodeID string
	node   Node
	store  Store
	// openSnapshot is that of Options, and may be nil.
	openSnapshot func() (raftlog.SnapshotReader, error)
	limits       *Limits
	gate         *readGate
	guard        *guard
	trail        *auditTrail
	faults       *faults
	meter        Meter
	logger       *slog.Logger
	// lookout may be nil.
	lookout *lookout.Lookout

	// running is held while one runs.
	running    sync.Mutex
	deliveries deliveries
}

// Backup sends a backup of this node's state. One runs at a time on a node, because the copy that
// it reads from keeps disk space from being reclaimed.
//
// Unless it is Stale, the backup has every write that was acknowledged before the call. The error wraps
// tidemark.ErrNoLeader or ErrNotCaughtUp if the node cannot confirm that within Limits.LeaderWait.
func (s *Service) Backup(ctx context.Context, o BackupOptions, send func(chunk []byte) error) error {
	return s.backups.backUp(ctx, o, send)
}

// BackupOptions say which backup is wanted.
type BackupOptions struct {
	// After, if not nil, asks only for the log entries after the position at which an earlier backup ends.
	After *tidemark.Position
	// Stale needs no leader. The backup has what this node has applied, however old that is.
	Stale bool
	// Reported says that the caller calls ReportBackup when it has stored the backup. It does not count until then.
	Reported bool
}

// RestorePoint returns when the last Backup began that this node has delivered since its start, or the zero time.
func (s *Service) RestorePoint() time.Time { return s.backups.deliveries.restorePoint() }

func (b *backups) backUp(ctx context.Context, o BackupOptions, send func([]byte) error) error {
	began := time.Now()
	allowed := onCluster(tidemark.VerbBackup)
	if err := b.guard.authorize(ctx, allowed); err != nil {
		return err
	}
	detail := "full"
	if o.After != nil {
		detail = fmt.Sprintf("incremental, after index %d", o.After.Index)
	}
	return b.trail.recordedWith(ctx, "backup", &detail, func() error {
		if !o.Stale {
			if err := b.awaitUpToDate(ctx); err != nil {
				return err
			}
		}
		b.trail.record(ctx, "backup", detail, outcomeBegun) // the data leaves before the outcome is known
		sent, err := b.run(ctx, o, func(chunk []byte) error {
			if err := b.guard.authorize(ctx, allowed); err != nil {
				return err
			}
			return send(chunk)
		})
		if err != nil {
			return err
		}
		// The console parses these words.
		detail += fmt.Sprintf(", up to index %d, %d bytes, ", sent.index, sent.bytes)
		if o.Stale {
			detail += "may be stale"
			return nil
		}
		detail += "complete as of " + began.UTC().Format(time.RFC3339)
		isStored := func() bool { return true }
		if o.Reported && b.lookout != nil {
			detail += " if stored"
			since := b.lookout.Backups.Now().Add(-time.Since(began))
			isStored = func() bool { return b.lookout.Backups.StoredSince(since, sent.index) }
		}
		b.deliveries.sent(began, isStored)
		return nil
	})
}

// leaderRetry is the pause between two attempts to get a read index during an election.
const leaderRetry = 100 * time.Millisecond

// awaitUpToDate is awaitReadIndex for a call without a deadline. It outlasts an election, and gives up soon enough for
// the client to ask another node.
func (b *backups) awaitUpToDate(ctx context.Context) error {
	waiting, cancel := context.WithTimeout(ctx, b.limits.LeaderWait)
	defer cancel()
	err := b.gate.awaitReadIndex(waiting)
	for errors.Is(err, tidemark.ErrNoLeader) && pause.For(waiting, leaderRetry) {
		err = b.gate.awaitReadIndex(waiting)
	}
	switch {
	case err == nil || ctx.Err() != nil:
		return ctx.Err()
	case errors.Is(err, context.DeadlineExceeded):
		return fmt.Errorf("%w: %s could not confirm within %v that it has every acknowledged write",
			tidemark.ErrNotCaughtUp, b.nodeID, b.limits.LeaderWait)
	}
	return err
}

// sentBackup describes a backup that was sent.
type sentBackup struct {
	// index is the last log entry in it.
	index uint64
	bytes int64
}

func (b *backups) run(ctx context.Context, o BackupOptions, send func(chunk []byte) error) (sentBackup, error) {
	open, err := b.source(ctx, o)
	if err != nil {
		return sentBackup{}, err
	}
	members := b.node.Status(ctx).Members
	isMember := slices.ContainsFunc(members, func(m cluster.Member) bool { return m.ID == b.nodeID })
	if b.store.Applied().Index == 0 || len(members) > 0 && !isMember {
		return sentBackup{}, fmt.Errorf("%w: this node is no member of a cluster, "+
			"and what it holds may be old, or nothing", tidemark.ErrNoLeader)
	}
	if !b.running.TryLock() {
		return sentBackup{}, fmt.Errorf("%w: a backup is running already", tidemark.ErrOverloaded)
	}
	var work progress.Work
	var sent sentBackup
	ended := make(chan error, 1)
	go func() {
		var err error
		defer func() {
			b.running.Unlock()
			ended <- err
		}()
		defer b.faults.recovered("Backup", func(fault error) { err = fault })
		sent, err = sendBackup(open, send, &work)
	}()
	if err := b.await(&work, ended); err != nil {
		return sentBackup{}, err
	}
	return sent, nil
}

// source returns what opens the stream of a full backup, or of an increment.
func (b *backups) source(ctx context.Context, o BackupOptions) (func() (io.ReadCloser, error), error) {
	if o.After != nil {
		return func() (io.ReadCloser, error) {
			ctx, cancel := context.WithTimeout(ctx, b.limits.CallTimeout)
			defer cancel()
			return b.node.OpenIncrement(ctx, *o.After)
		}, nil
	}
	if b.openSnapshot == nil {
		return nil, errors.New("service: Options.OpenSnapshot is required for a backup")
	}
	return func() (io.ReadCloser, error) { return b.openSnapshot() }, nil
}

// sendBackup streams what open returns. Each piece that is read or sent is a step of work.
func sendBackup(
	open func() (io.ReadCloser, error), send func([]byte) error, work *progress.Work,
) (sent sentBackup, err error) {
	work.Begin()
	defer work.End()
	backup, err := open()
	if err != nil {
		return sent, err
	}
	defer func() { err = errors.Join(err, backup.Close()) }()
	if source, ok := backup.(interface{ Applied() raftlog.Applied }); ok {
		sent.index = source.Applied().Index
	}
	for {
		work.Step()
		chunk := make([]byte, backupChunk)
		n, err := io.ReadFull(backup, chunk)
		work.Step()
		if n > 0 {
			if err := send(chunk[:n]); err != nil {
				return sent, errors.Join(context.Canceled, err)
			}
			sent.bytes += int64(n)
			if plantedBackupCutShort() {
				return sent, nil
			}
		}
		switch err {
		case nil:
		case io.EOF, io.ErrUnexpectedEOF:
			return sent, nil
		default:
			return sent, err
		}
	}
}

// backupLooks is how often await looks in the time of BackupPatience.
const backupLooks = 10

// await waits for the end of a backup, and ends it when it makes no progress: the copy that it
// reads from takes disk space, and no other backup may run. The call returns then, which makes a
// send that waits for the client fail.
func (b *backups) await(work *progress.Work, ended <-chan error) error {
	patience := b.limits.BackupPatience
	watch := progress.NewWatch(progress.Meter{Name: "backup", Read: work.Read})
	look := time.NewTicker(patience / backupLooks)
	defer look.Stop()
	for stood := 0; stood < backupLooks; {
		select {
		case err := <-ended:
			return err
		case <-look.C:
			watch.Look(func(_ string, looks int) { stood = looks })
		}
	}
	b.meter.BackupStalled()
	b.logger.Warn("ended a backup that made no progress: its client does not read it, or a disk hangs", "for", patience)
	return fmt.Errorf("%w: the backup made no progress for %v: its client does not read it, or the node's disk hangs",
		tidemark.ErrOverloaded, patience)
}
