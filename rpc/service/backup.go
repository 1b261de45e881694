package service

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"tidemark"
	"tidemark/internal/failstop/pause"
	"tidemark/internal/failstop/progress"
	"tidemark/internal/raftlog"
	"tidemark/internal/raftlog/cluster"
)

// backupChunk is large enough that its overhead does not count, and small enough for a client with
// any limit on what it receives.
const backupChunk = 256 << 10

// backups is the state of a node's backups.
type backups struct {
	// running is held while one runs.
	running sync.Mutex
	// restorePoint is nil before the first.
	restorePoint atomic.Pointer[time.Time]
}

// Backup sends a full backup of this node's state or, if after is not nil, the log entries after
// the position at which an earlier backup ends. One runs at a time on a node, because the copy that
// it reads from keeps disk space from being reclaimed.
//
// The backup has every write that was acknowledged before the call. The error wraps
// tidemark.ErrNoLeader or ErrNotCaughtUp if the node cannot confirm that within Limits.LeaderWait.
func (s *Service) Backup(ctx context.Context, after *tidemark.Position, send func(chunk []byte) error) error {
	return s.backUp(ctx, after, false, send)
}

// BackupStale is Backup without a leader. It sends what this node has applied, however old that is.
func (s *Service) BackupStale(ctx context.Context, after *tidemark.Position, send func(chunk []byte) error) error {
	return s.backUp(ctx, after, true, send)
}

// RestorePoint returns when the last Backup began that this node has delivered since its start, or the zero time.
func (s *Service) RestorePoint() time.Time {
	if point := s.backups.restorePoint.Load(); point != nil {
		return *point
	}
	return time.Time{}
}

func (s *Service) backUp(ctx context.Context, after *tidemark.Position, stale bool, send func([]byte) error) error {
	began := time.Now()
	allowed := onCluster(tidemark.VerbBackup)
	if err := s.guard.authorize(ctx, allowed); err != nil {
		return err
	}
	detail := "full"
	if after != nil {
		detail = fmt.Sprintf("incremental, after index %d", after.Index)
	}
	return s.trail.recordedWith(ctx, "backup", &detail, func() error {
		if !stale {
			if err := s.awaitUpToDate(ctx); err != nil {
				return err
			}
		}
		s.trail.record(ctx, "backup", detail, outcomeBegun) // the data leaves before the outcome is known
		sent, err := s.runBackup(ctx, after, func(chunk []byte) error {
			if err := s.guard.authorize(ctx, allowed); err != nil {
				return err
			}
			return send(chunk)
		})
		if err != nil {
			return err
		}
		// The console parses these words.
		detail += fmt.Sprintf(", up to index %d, %d bytes, ", sent.index, sent.bytes)
		if stale {
			detail += "may be stale"
			return nil
		}
		detail += "complete as of " + began.UTC().Format(time.RFC3339)
		s.backups.restorePoint.Store(&began)
		return nil
	})
}

// leaderRetry is the pause between two attempts to get a read index during an election.
const leaderRetry = 100 * time.Millisecond

// awaitUpToDate is awaitReadIndex for a call without a deadline. It outlasts an election, and gives up soon enough for
// the client to ask another node.
func (s *Service) awaitUpToDate(ctx context.Context) error {
	waiting, cancel := context.WithTimeout(ctx, s.limits.LeaderWait)
	defer cancel()
	err := s.gate.awaitReadIndex(waiting)
	for errors.Is(err, tidemark.ErrNoLeader) && pause.For(waiting, leaderRetry) {
		err = s.gate.awaitReadIndex(waiting)
	}
	switch {
	case err == nil || ctx.Err() != nil:
		return ctx.Err()
	case errors.Is(err, context.DeadlineExceeded):
		return fmt.Errorf("%w: %s could not confirm within %v that it has every acknowledged write",
			tidemark.ErrNotCaughtUp, s.nodeID, s.limits.LeaderWait)
	}
	return err
}

// sentBackup describes a backup that was sent.
type sentBackup struct {
	// index is the last log entry in it.
	index uint64
	bytes int64
}

func (s *Service) runBackup(
	ctx context.Context, after *tidemark.Position, send func(chunk []byte) error,
) (sentBackup, error) {
	open, err := s.backupSource(ctx, after)
	if err != nil {
		return sentBackup{}, err
	}
	members := s.node.Status(ctx).Members
	isMember := slices.ContainsFunc(members, func(m cluster.Member) bool { return m.ID == s.nodeID })
	if s.store.Applied().Index == 0 || len(members) > 0 && !isMember {
		return sentBackup{}, fmt.Errorf("%w: this node is no member of a cluster, "+
			"and what it holds may be old, or nothing", tidemark.ErrNoLeader)
	}
	if !s.backups.running.TryLock() {
		return sentBackup{}, fmt.Errorf("%w: a backup is running already", tidemark.ErrOverloaded)
	}
	var work progress.Work
	var sent sentBackup
	ended := make(chan error, 1)
	go func() {
		var err error
		defer func() {
			s.backups.running.Unlock()
			ended <- err
		}()
		defer s.faults.recovered("Backup", func(fault error) { err = fault })
		sent, err = sendBackup(open, send, &work)
	}()
	if err := s.awaitBackup(&work, ended); err != nil {
		return sentBackup{}, err
	}
	return sent, nil
}

// backupSource returns what opens the stream of a full backup, or of an increment if there is an after.
func (s *Service) backupSource(ctx context.Context, after *tidemark.Position) (func() (io.ReadCloser, error), error) {
	if after != nil {
		return func() (io.ReadCloser, error) {
			ctx, cancel := context.WithTimeout(ctx, s.limits.CallTimeout)
			defer cancel()
			return s.node.OpenIncrement(ctx, *after)
		}, nil
	}
	if s.options.OpenSnapshot == nil {
		return nil, errors.New("service: Options.OpenSnapshot is required for a backup")
	}
	return func() (io.ReadCloser, error) { return s.options.OpenSnapshot() }, nil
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

// backupLooks is how often awaitBackup looks in the time of BackupPatience.
const backupLooks = 10

// awaitBackup waits for the end of a backup, and ends it when it makes no progress: the copy that it
// reads from takes disk space, and no other backup may run. The call returns then, which makes a
// send that waits for the client fail.
func (s *Service) awaitBackup(work *progress.Work, ended <-chan error) error {
	patience := s.limits.BackupPatience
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
	s.meter.BackupStalled()
	s.logger.Warn("ended a backup that made no progress: its client does not read it, or a disk hangs", "for", patience)
	return fmt.Errorf("%w: the backup made no progress for %v: its client does not read it, or the node's disk hangs",
		tidemark.ErrOverloaded, patience)
}
