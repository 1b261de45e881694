package fsm

import (
	"fmt"

	"tidemark/internal/failstop/progress"
	"tidemark/internal/raftlog"
	"tidemark/pebblestore"
)

// OpenSnapshot opens a consistent copy of the state for streaming. Applying continues meanwhile.
func (m *Machine) OpenSnapshot() (raftlog.SnapshotReader, error) {
	snapshot, err := m.store.OpenSnapshot()
	if err != nil {
		return nil, fmt.Errorf("fsm: open snapshot: %w", err)
	}
	return watchedSnapshot{snapshot, &m.reading}, nil
}

// watchedSnapshot reports reads of a snapshot to a meter, so that a watchdog sees one that hangs.
type watchedSnapshot struct {
	*pebblestore.Snapshot
	reading *progress.Work
}

func (s watchedSnapshot) Read(p []byte) (int, error) {
	s.reading.Begin()
	defer s.reading.End()
	return s.Snapshot.Read(p)
}

// ReceiveSnapshot returns a writer for a stream of OpenSnapshot. The present state is not affected
// until InstallSnapshot.
func (m *Machine) ReceiveSnapshot() (raftlog.SnapshotWriter, error) {
	incoming, err := m.store.Receive()
	if err != nil {
		return nil, fmt.Errorf("fsm: receive snapshot: %w", err)
	}
	return incoming, nil
}

// InstallSnapshot replaces the state with a complete one from ReceiveSnapshot. After an error, or a
// crash at any point, the state is either the old one or the new one. The machine itself holds no
// state but the applied index.
func (m *Machine) InstallSnapshot(w raftlog.SnapshotWriter) error {
	incoming, ok := w.(*pebblestore.Incoming)
	if !ok {
		return fmt.Errorf("fsm: install snapshot: %T was not made by ReceiveSnapshot", w)
	}
	m.writing.Lock()
	defer m.writing.Unlock()
	if m.stopped != nil {
		return m.stopped
	}
	if err := m.store.Install(incoming); err != nil {
		return fmt.Errorf("fsm: install snapshot: %w", err)
	}
	m.waiters.publish(m.store.Applied().Index)
	return nil
}
