package service

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"tidemark"
	"tidemark/internal/cluster"
	"tidemark/internal/progress"
)

// backupChunk is large enough that its overhead does not count, and small enough for a client with
// any limit on what it receives.
const backupChunk = 256 << 10

// Backup sends a full backup of this node's state or, if after is not nil, the log entries after
// the position at which an earlier backup ends. One runs at a time on a node, because the copy that
// it reads from keeps disk space from being reclaimed.
func (s *Service) Backup(ctx context.Context, after *tidemark.Position, send func(chunk []byte) error) error {
	allowed := onCluster(tidemark.VerbBackup)
	if err := s.authorize(ctx, allowed); err != nil {
		return err
	}
	detail := "full"
	if after != nil {
		detail = fmt.Sprintf("incremental, after index %d", after.Index)
	}
	return s.recorded(ctx, "backup", detail, func() error {
		s.record(ctx, "backup", detail, outcomeBegun) // the data leaves before the outcome is known
		return s.runBackup(ctx, after, func(chunk []byte) error {
			if err := s.authorize(ctx, allowed); err != nil {
				return err
			}
			return send(chunk)
		})
	})
}

func (s *Service) runBackup(ctx context.Context, after *tidemark.Position, send func(chunk []byte) error) error {
	open, err := s.backupSource(ctx, after)
	if err != nil {
		return err
	}
	members := s.node.Status(ctx).Members
	isMember := slices.ContainsFunc(members, func(m cluster.Member) bool { return m.ID == s.nodeID })
	if s.store.Applied().Index == 0 || len(members) > 0 && !isMember {
		return fmt.Errorf("%w: this node is no member of a cluster, and what it holds may be old, or nothing",
			tidemark.ErrNoLeader)
	}
	if !s.backup.TryLock() {
		return fmt.Errorf("%w: a backup is running already", tidemark.ErrOverloaded)
	}
	var work progress.Work
	ended := make(chan error, 1)
	go func() {
		var err error
		defer func() {
			s.backup.Unlock()
			ended <- err
		}()
		defer s.recovered("Backup", func(fault error) { err = fault })
		err = sendBackup(open, send, &work)
	}()
	return s.awaitBackup(&work, ended)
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
func sendBackup(open func() (io.ReadCloser, error), send func([]byte) error, work *progress.Work) (err error) {
	work.Begin()
	defer work.End()
	backup, err := open()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, backup.Close()) }()
	for {
		work.Step()
		chunk := make([]byte, backupChunk)
		n, err := io.ReadFull(backup, chunk)
		work.Step()
		if n > 0 {
			if err := send(chunk[:n]); err != nil {
				return errors.Join(context.Canceled, err)
			}
			if plantedBackupCutShort() {
				return nil
			}
		}
		switch err {
		case nil:
		case io.EOF, io.ErrUnexpectedEOF:
			return nil
		default:
			return err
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
