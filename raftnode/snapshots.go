package raftnode

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"tidemark"
	"tidemark/internal/diskbudget"
	"tidemark/internal/failstop/progress"
	"tidemark/internal/raftlog"
	"tidemark/raftnode/internal/membership"
)

// snapshotStore presents the state machine to Raft as its only snapshot.
//
//   - List returns the state machine's Applied record. The record is written in the same batch as
//     the data, so it always matches the data. During the replay at a start it returns where that will end.
//   - Open streams a checkpoint of the state machine. The metadata that it returns belongs to that
//     checkpoint, which is newer than what List returned.
//   - A received snapshot consists of Create, Write…, Close, Open and FSM.Restore. Until Restore it
//     is built next to the state, and List does not show it. A crash before the swap leaves the old
//     state, and a crash after it the new one.
type snapshotStore struct {
	machine   StateMachine
	retention *retention
	// installed adapts the log to a state that was just installed.
	installed func(index, term uint64) error
	// missed is called with the new members before a restored state replaces the current one, if
	// the members differ from those that this node has followed.
	missed func(raft.Configuration)
	// receive reports progress while a snapshot is received or installed.
	receive *progress.Work
	logger  *slog.Logger
	metrics *Metrics
	fatal   func(error)

	// replayed is the record that the state has after the replay at the start. due returns the last entry that the
	// node will apply without any further word from Raft.
	replayed raftlog.Applied
	due      func() uint64
	// kept waits for the rest of its transfer; see resume.go.
	kept    *keptSnapshot
	arrival *arrival

	mu      sync.Mutex
	serial  uint64
	pending map[string]*snapshotSink
	// opened is the received snapshot that Raft is about to restore.
	opened *snapshotSink
	// streams counts the snapshots that are being sent.
	streams  int
	installs []time.Time
}

var _ raft.SnapshotStore = (*snapshotStore)(nil)

// currentID is the snapshot id of the state machine's current state.
const currentID = "current"

func newSnapshotStore(cfg *Config, keep *retention) *snapshotStore {
	return &snapshotStore{
		machine:   cfg.Machine,
		retention: keep,
		installed: func(uint64, uint64) error { return nil },
		missed:    func(raft.Configuration) {},
		receive:   new(progress.Work),
		kept:      new(keptSnapshot),
		arrival:   new(arrival),
		logger:    cfg.Logger,
		metrics:   cfg.Metrics,
		fatal:     cfg.Fatal,
		pending:   map[string]*snapshotSink{},
	}
}

func snapshotMeta(id string, a raftlog.Applied, size int64) (*raft.SnapshotMeta, error) {
	configuration, err := membership.Decode(a.Membership)
	if err != nil {
		return nil, err
	}
	return &raft.SnapshotMeta{
		Version:            raft.SnapshotVersionMax,
		ID:                 id,
		Index:              a.Index,
		Term:               a.Term,
		Configuration:      configuration,
		ConfigurationIndex: a.MembershipIndex,
		Size:               size,
	}, nil
}

// List implements raft.SnapshotStore.
func (s *snapshotStore) List() ([]*raft.SnapshotMeta, error) {
	a := s.machine.Applied()
	if a.Index < s.replayed.Index {
		a = s.replayed
	}
	if a.Index == 0 {
		return nil, nil
	}
	meta, err := snapshotMeta(currentID, a, 0)
	if err != nil {
		return nil, err
	}
	return []*raft.SnapshotMeta{meta}, nil
}

// Open implements raft.SnapshotStore.
func (s *snapshotStore) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	if id != currentID {
		s.mu.Lock()
		defer s.mu.Unlock()
		sink := s.pending[id]
		if sink == nil {
			return nil, nil, fmt.Errorf("no snapshot %s was received", id)
		}
		delete(s.pending, id)
		s.opened = sink
		meta := sink.meta
		return &meta, io.NopCloser(emptyReader{}), nil
	}
	// Hold the log first: the entries after the checkpoint could be deleted as soon as it has its
	// index.
	hold := s.retention.hold(s.machine.Applied().Index)
	reader, err := s.machine.OpenSnapshot()
	if err != nil {
		s.retention.release(hold)
		return nil, nil, fmt.Errorf("open a checkpoint of the state machine: %w", err)
	}
	meta, err := snapshotMeta(id, reader.Applied(), reader.Size())
	if err != nil {
		s.retention.release(hold)
		return nil, nil, errors.Join(err, reader.Close())
	}
	s.retention.settle(hold, meta.Index)
	s.retention.await(hold)
	s.mu.Lock()
	s.streams++
	s.mu.Unlock()
	s.metrics.snapshotsSent.Inc()
	checkpoint := diskbudget.NewCheckpoint(reader)
	return meta, &snapshotStream{Checkpoint: checkpoint, store: s, hold: hold, meta: meta, opened: time.Now()}, nil
}

// sending reports whether a snapshot is being sent.
func (s *snapshotStore) sending() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.streams > 0
}

type emptyReader struct{}

func (emptyReader) Read([]byte) (int, error) { return 0, io.EOF }

// snapshotStream is a checkpoint that is being sent to a follower. Raft closes it when the follower
// has installed it. The log after it is kept until then, and for some time afterwards. Otherwise a
// follower of a busy leader would need the next snapshot as soon as it has this one.
type snapshotStream struct {
	*diskbudget.Checkpoint
	store *snapshotStore
	hold  *hold
	// meta is what Raft knows of the snapshot; see sender.InstallSnapshot.
	meta   *raft.SnapshotMeta
	opened time.Time
	// read counts the bytes that were sent.
	read int64
	once sync.Once
	err  error
}

func (r *snapshotStream) Read(p []byte) (int, error) {
	n, err := r.Checkpoint.Read(p)
	r.read += int64(n)
	r.store.retention.extend(r.hold)
	r.store.metrics.snapshotBytesSent.Add(float64(n))
	if errors.Is(err, tidemark.ErrCorrupt) {
		// Raft would only try again, forever, and the node would go on with its damaged data.
		r.store.fatal(fmt.Errorf("send a snapshot: %w", err))
	}
	return n, err
}

func (r *snapshotStream) Close() error {
	r.once.Do(func() {
		r.store.retention.answered(r.hold)
		r.store.mu.Lock()
		r.store.streams--
		r.store.mu.Unlock()
		r.err = r.Checkpoint.Close()
	})
	return r.err
}

// Create implements raft.SnapshotStore.
func (s *snapshotStore) Create(version raft.SnapshotVersion, index, term uint64, configuration raft.Configuration,
	configurationIndex uint64, _ raft.Transport) (raft.SnapshotSink, error) {
	s.mu.Lock()
	s.serial++
	id := fmt.Sprintf("%d-%d-%d", term, index, s.serial)
	s.mu.Unlock()
	return &snapshotSink{store: s, meta: raft.SnapshotMeta{
		Version: version, ID: id, Index: index, Term: term,
		Configuration: configuration, ConfigurationIndex: configurationIndex,
	}}, nil
}

// snapshotSink receives a snapshot.
type snapshotSink struct {
	store  *snapshotStore
	meta   raft.SnapshotMeta
	writer raftlog.SnapshotWriter
	closed bool
	// got is what writer has taken. failed says that it has refused something.
	got    received
	failed bool
	// broken is an earlier transfer that this one may continue, and first has the bytes that will tell.
	broken *brokenSnapshot
	first  []byte
}

// ID implements raft.SnapshotSink.
func (s *snapshotSink) ID() string { return s.meta.ID }

// Write implements raft.SnapshotSink.
func (s *snapshotSink) Write(p []byte) (int, error) {
	if s.writer == nil && s.broken == nil {
		s.broken = s.store.kept.take()
	}
	if s.broken == nil {
		return s.write(p)
	}
	rest, err := s.resume(p)
	if err == nil && len(rest) > 0 {
		_, err = s.write(rest)
	}
	return len(p), err
}

func (s *snapshotSink) write(p []byte) (int, error) {
	if s.writer == nil {
		if have := s.store.due(); s.meta.Index < have {
			return 0, fmt.Errorf("the leader's snapshot is at index %d, but this node has committed %d",
				s.meta.Index, have)
		}
		writer, err := s.store.machine.ReceiveSnapshot()
		if err != nil {
			s.store.arrival.fail(err)
			return 0, fmt.Errorf("receive a snapshot: %w", err)
		}
		s.writer = writer
		s.store.arrival.begin()
		s.store.receive.Begin()
	}
	n, err := s.writer.Write(p)
	_, _ = s.got.Write(p[:n])
	if err != nil {
		s.failed = true
		s.store.arrival.fail(err)
	}
	s.store.receive.Step()
	s.store.arrival.add(n)
	s.meta.Size += int64(n)
	s.store.metrics.snapshotBytesReceived.Add(float64(n))
	return n, err
}

// Close implements raft.SnapshotSink. A received snapshot is then verified and durable, but not yet
// the state.
func (s *snapshotSink) Close() error {
	if s.closed {
		return nil
	}
	s.closed = true
	if s.writer == nil {
		s.keepBroken()
		return fmt.Errorf("the received snapshot is empty")
	}
	defer s.store.receive.End()
	a, err := s.writer.Finish()
	if err == nil && (a.Index != s.meta.Index || a.Term != s.meta.Term ||
		a.MembershipIndex != s.meta.ConfigurationIndex) {
		err = fmt.Errorf("%w: the received snapshot has index %d, term %d and membership index %d; "+
			"its sender announced %d, %d and %d", tidemark.ErrCorrupt,
			a.Index, a.Term, a.MembershipIndex, s.meta.Index, s.meta.Term, s.meta.ConfigurationIndex)
	}
	if err != nil {
		defer s.store.arrival.setActive(false)
		s.store.arrival.fail(err)
		return errors.Join(fmt.Errorf("verify the received snapshot: %w", err), s.writer.Abort())
	}
	s.store.mu.Lock()
	defer s.store.mu.Unlock()
	s.store.pending[s.meta.ID] = s
	return nil
}

// Cancel implements raft.SnapshotSink.
func (s *snapshotSink) Cancel() error {
	s.keepBroken()
	if s.closed || s.writer == nil {
		return nil
	}
	s.closed = true
	defer s.store.receive.End()
	defer s.store.arrival.setActive(false)
	if s.failed || s.got.bytes < leastResumed {
		return s.writer.Abort()
	}
	s.store.keep(s.writer, s.got, s.meta.Index)
	return nil
}

// keepBroken returns an earlier transfer to the store if this one ends before it is known whether it continues that.
func (s *snapshotSink) keepBroken() {
	if s.broken != nil {
		s.store.keep(s.broken.writer, s.broken.received, s.broken.index)
		s.broken = nil
	}
}

// install replaces the state with the snapshot that Raft opened last.
func (s *snapshotStore) install() error {
	s.receive.Begin()
	defer s.receive.End()
	defer s.arrival.setActive(false)
	s.mu.Lock()
	sink := s.opened
	s.opened = nil
	s.mu.Unlock()
	if sink == nil {
		return errors.New("no received snapshot was opened")
	}
	have := s.machine.Applied()
	if sink.meta.Index < have.Index {
		return s.skip(sink, have)
	}
	start := time.Now()
	if sink.meta.ConfigurationIndex != have.MembershipIndex {
		s.missed(sink.meta.Configuration)
	}
	if err := s.machine.InstallSnapshot(sink.writer); err != nil {
		return err
	}
	s.retention.restart(sink.meta.Index)
	if err := s.installed(sink.meta.Index, sink.meta.Term); err != nil {
		return err
	}
	s.logger.Info("installed a snapshot from the leader", "index", sink.meta.Index, "term", sink.meta.Term,
		"bytes", sink.meta.Size, "swap", time.Since(start))
	s.countInstall(start, s.arrival.installed())
	return nil
}

// skip drops a snapshot that is older than the state: the state machine has applied entries that
// Raft had passed on before the snapshot. Raft passes them on again after it, and the state machine
// skips them, so it never goes back. But Raft now uses the members in the snapshot. If the skipped
// entries contain newer members, only a restart makes Raft see them.
func (s *snapshotStore) skip(sink *snapshotSink, have raftlog.Applied) error {
	err := sink.writer.Abort()
	if have.MembershipIndex > sink.meta.ConfigurationIndex {
		err = errors.Join(err, fmt.Errorf("%w: a snapshot at %d arrived after the membership had changed at %d",
			ErrRestart, sink.meta.Index, have.MembershipIndex))
	}
	s.logger.Info("dropped a snapshot that is older than the state", "index", sink.meta.Index,
		"applied_index", have.Index)
	return err
}

// maxInstallsPerMinute is how many snapshots a follower may install in a minute before the node
// raises an alarm. A follower that needs the next snapshot as soon as it has the last one never
// catches up (hashicorp/raft #697).
const maxInstallsPerMinute = 3

// countInstall also raises the alarm if this is not the first install in a row, without keeping up in between. The
// install of a large store takes hours.
func (s *snapshotStore) countInstall(now time.Time, inARow int) {
	s.metrics.snapshotsInstalled.Inc()
	s.mu.Lock()
	s.installs = append(s.installs, now)
	for now.Sub(s.installs[0]) > time.Minute {
		s.installs = s.installs[1:]
	}
	n := len(s.installs)
	s.mu.Unlock()
	if n > maxInstallsPerMinute || inARow > 1 {
		s.metrics.installAlarms.Inc()
		s.logger.Error("this node keeps installing snapshots and does not catch up; "+
			"raise --trailing-bytes on all nodes, or compare its log with the leader's; "+
			"`tidemark rebuild` lets it join again, and keeps its data directory",
			"installs_in_a_minute", n, "installs_in_a_row", inARow)
	}
}

// close drops the received snapshots that Raft never restored.
func (s *snapshotStore) close() error {
	errs := []error{s.kept.drop(nil)}
	s.mu.Lock()
	defer s.mu.Unlock()
	for id, sink := range s.pending {
		errs = append(errs, sink.writer.Abort())
		delete(s.pending, id)
	}
	return errors.Join(errs...)
}
