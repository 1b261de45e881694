package pebblestore

import (
	"bytes"
	"errors"
	"fmt"
	"io"

	"tidemark"
	"tidemark/internal/raftlog"
	"tidemark/pebblestore/engine"
)

// SnapshotMagic is what a snapshot stream begins with.
const SnapshotMagic = engine.SnapshotMagic

// Snapshot streams a consistent copy of a store as of the call that opened it; see raftlog.SnapshotReader. It
// is not safe for concurrent use.
type Snapshot struct {
	*engine.Snapshot
	applied raftlog.Applied
}

// Applied returns the applied record of the state that the snapshot holds.
func (s *Snapshot) Applied() raftlog.Applied { return s.applied }

// OpenSnapshot opens a consistent copy of the store for streaming, and makes the store durable up to it. Its
// cost grows with the number of tables, and not with their size. The copy takes no room until the store drops
// tables.
//
// It returns tidemark.ErrDiskFull if the copy does not fit, and tidemark.ErrStopping after Close. The store
// then continues as before.
func (s *Store) OpenSnapshot() (*Snapshot, error) {
	opened, err := s.db.OpenSnapshot()
	if err != nil {
		return nil, err
	}
	applied, err := decodeApplied(opened.Record())
	if err != nil {
		return nil, joined(err, opened.Close())
	}
	return &Snapshot{opened, applied}, nil
}

// Incoming receives a snapshot stream, and builds a new state from it beside the one in force; see
// raftlog.SnapshotWriter. Its methods may be called from any goroutine, one at a time. After an error of Write
// or Finish it is to be aborted.
type Incoming struct{ *engine.Incoming }

// Receive starts to receive a snapshot stream. The store continues as it is until Install. Several streams can
// be received at the same time.
func (s *Store) Receive() (*Incoming, error) {
	in, err := s.db.Receive()
	if err != nil {
		return nil, err
	}
	return &Incoming{in}, nil
}

// Finish verifies everything that was received, and syncs it. It returns the applied record of the received
// state, which is marked as installed at its index.
func (in *Incoming) Finish() (raftlog.Applied, error) {
	record, err := in.Incoming.Finish()
	if err != nil {
		return raftlog.Applied{}, err
	}
	return decodeApplied(record)
}

// Install replaces the present state with one that was received and finished. A crash at any point leaves the
// one or the other. Reads that are in progress keep the old state, and Install waits for them. No batch may be
// open. The received state may be of an earlier index than the present one.
//
// After an error the old state is in force, and the Incoming is to be aborted. If it is unknown which of the
// two a crash would leave, Options.Fatal is called instead.
func (s *Store) Install(in *Incoming) error {
	rules, err := readAccess(in.View())
	if err != nil {
		return err
	}
	defer s.upkeep.change()()
	defer s.fronts.forget()
	s.recorder.replacing()
	s.beforeInstall()
	defer s.afterInstall()
	// The rules come first, as in Batch.Commit.
	rules = s.access.Swap(rules)
	if err := s.db.Install(in.Incoming); err != nil {
		s.access.Store(rules)
		return err
	}
	s.shared.withdraw()
	s.writer.forget()
	s.touched.replaced()
	s.onInstall()
	defer s.recorder.replaced()
	if err := s.loadLevel(); err != nil && !errors.Is(err, tidemark.ErrStopping) {
		return fmt.Errorf("install snapshot: %w", err)
	}
	return nil
}

// installed checks that a received state is the announced one, and marks it as installed at its index.
func installed(present, announced []byte) ([]byte, error) {
	holds, err := decodeApplied(present)
	if err != nil {
		return nil, err
	}
	says, err := decodeApplied(announced)
	if err != nil {
		return nil, err
	}
	if holds.Index != says.Index || holds.Term != says.Term || holds.MembershipIndex != says.MembershipIndex ||
		!bytes.Equal(holds.Membership, says.Membership) || holds.History != says.History {
		return nil, fmt.Errorf("%w: snapshot holds index %d of term %d; its header says index %d of term %d",
			tidemark.ErrCorrupt, holds.Index, holds.Term, says.Index, says.Term)
	}
	holds.InstalledIndex = holds.Index
	return appendApplied(nil, &holds), nil
}

// ReadSnapshotHeader returns the state that a snapshot stream announces in its header.
func ReadSnapshotHeader(from io.Reader) (raftlog.Applied, error) {
	record, err := engine.ReadSnapshotHeader(from)
	if err != nil {
		return raftlog.Applied{}, err
	}
	return decodeApplied(record)
}

// VerifySnapshot reads a snapshot stream to its end, checks all of its checksums, and returns the state that it
// announces. If from is also an io.ReaderAt at its start, such as a file, VerifySnapshot reads every block of
// every table in it once more.
func VerifySnapshot(from io.Reader) (raftlog.Applied, error) {
	record, err := engine.VerifySnapshot(from, layout().Index)
	if err != nil {
		return raftlog.Applied{}, err
	}
	return decodeApplied(record)
}

// joined returns both errors, of which the first is not nil.
func joined(err, other error) error { return errors.Join(err, other) }
