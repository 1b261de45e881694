package raftnode

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/gob"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"slices"
	"sync"
	"time"

	"tidemark"
	"tidemark/internal/raftlog"
)

// fakeNoop is the command without effect.
var fakeNoop = []byte{0}

// fakeName is the prefix of the command that gives the cluster its id.
var fakeName = []byte("name ")

// appendFake implements Config.AppendEntry: the time, then each command with its length.
func appendFake(b []byte, at time.Time, commands [][]byte) []byte {
	b = binary.BigEndian.AppendUint64(b, uint64(at.UnixNano()))
	for _, c := range commands {
		b = binary.AppendUvarint(b, uint64(len(c)))
		b = append(b, c...)
	}
	return b
}

func timeOfFake(data []byte) (tidemark.Time, error) {
	return tidemark.Time(binary.BigEndian.Uint64(data)), nil
}

func decodeFake(data []byte) (commands [][]byte) {
	for data = data[8:]; len(data) > 0; {
		n, w := binary.Uvarint(data)
		commands = append(commands, data[w:w+int(n)])
		data = data[w+int(n):]
	}
	return commands
}

// fakeState is the state of a fakeMachine.
type fakeState struct {
	Applied  raftlog.Applied
	Commands []string
}

func (s fakeState) clone() fakeState {
	s.Commands = slices.Clone(s.Commands)
	return s
}

// fakeMachine is a state machine in memory that remembers every command. It survives the node that
// uses it. crash takes back what was not synced.
type fakeMachine struct {
	mu       sync.Mutex
	state    fakeState
	durable  fakeState
	progress chan struct{}
	// indexes are those of all applied entries, which shows whether one is applied twice.
	indexes []uint64
	// open counts the open snapshots.
	open int

	// Hooks for single tests. They may be nil.
	beforeApply    func()
	entryTime      func() time.Duration
	beforeInstall  func() error
	afterInstall   func()
	snapshotReader func(io.Reader) io.Reader
}

var _ StateMachine = (*fakeMachine)(nil)

func newFakeMachine() *fakeMachine { return &fakeMachine{progress: make(chan struct{})} }

func (m *fakeMachine) ApplyBatch(entries []raftlog.Entry) [][]any {
	m.mu.Lock()
	before, entryTime := m.beforeApply, m.entryTime
	m.mu.Unlock()
	if before != nil {
		before()
	}
	if entryTime != nil {
		time.Sleep(time.Duration(len(entries)) * entryTime())
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	results := make([][]any, len(entries))
	for i, e := range entries {
		if e.Index <= m.state.Applied.Index {
			continue
		}
		m.indexes = append(m.indexes, e.Index)
		m.state.Applied.Index, m.state.Applied.Term = e.Index, e.Term
		if e.Kind == raftlog.EntryMembership {
			m.state.Applied.Membership, m.state.Applied.MembershipIndex = e.Data, e.Index
			if !e.Cluster.IsZero() {
				m.state.Applied.History = tidemark.History{Cluster: e.Cluster, Epoch: 1}
			}
			continue
		}
		for _, c := range decodeFake(e.Data) {
			if id, names := bytes.CutPrefix(c, fakeName); names {
				if m.state.Applied.History.Cluster.IsZero() {
					m.state.Applied.History = tidemark.History{Cluster: tidemark.ClusterID(id), Epoch: 1}
				}
			} else if !bytes.Equal(c, fakeNoop) {
				m.state.Commands = append(m.state.Commands, string(c))
			}
			results[i] = append(results[i], len(m.state.Commands))
		}
	}
	m.announce()
	return results
}

func (m *fakeMachine) announce() {
	close(m.progress)
	m.progress = make(chan struct{})
}

func (m *fakeMachine) Applied() raftlog.Applied {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.state.Applied
}

func (m *fakeMachine) WaitApplied(ctx context.Context, index uint64) error {
	for {
		m.mu.Lock()
		progress, have := m.progress, m.state.Applied.Index
		m.mu.Unlock()
		if have >= index {
			return nil
		}
		select {
		case <-progress:
		case <-ctx.Done():
			return fmt.Errorf("%w: %w", tidemark.ErrNotCaughtUp, context.Cause(ctx))
		}
	}
}

func (m *fakeMachine) Sync() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.durable = m.state.clone()
	return nil
}

func (m *fakeMachine) DurableIndex() uint64 {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.durable.Applied.Index
}

func (m *fakeMachine) SetMembership(a raftlog.Applied) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.state.Applied = a
	m.durable = m.state.clone()
	return nil
}

// crash takes back what was not synced.
func (m *fakeMachine) crash() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.state = m.durable.clone()
	m.indexes = nil
}

func (m *fakeMachine) commands() []string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Clone(m.state.Commands)
}

// fakeSnapshot is a checksum followed by the state as a gob. JSON would take the race detector a second for some
// megabytes, which the watchdog would rightly call a standstill.
type fakeSnapshot struct {
	io.Reader
	machine *fakeMachine
	applied raftlog.Applied
	size    int64
	once    sync.Once
}

func (m *fakeMachine) OpenSnapshot() (raftlog.SnapshotReader, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	var body bytes.Buffer
	if err := gob.NewEncoder(&body).Encode(m.state); err != nil {
		return nil, err
	}
	data := append(binary.BigEndian.AppendUint32(nil, crc32.ChecksumIEEE(body.Bytes())), body.Bytes()...)
	m.open++
	var r io.Reader = bytes.NewReader(data)
	if m.snapshotReader != nil {
		r = m.snapshotReader(r)
	}
	return &fakeSnapshot{Reader: r, machine: m, applied: m.state.Applied, size: int64(len(data))}, nil
}

func (s *fakeSnapshot) Applied() raftlog.Applied { return s.applied }
func (s *fakeSnapshot) Size() int64              { return s.size }
func (s *fakeSnapshot) Close() error {
	s.once.Do(func() {
		s.machine.mu.Lock()
		s.machine.open--
		s.machine.mu.Unlock()
	})
	return nil
}

type fakeIncoming struct {
	bytes.Buffer
	state   fakeState
	aborted bool
}

func (m *fakeMachine) ReceiveSnapshot() (raftlog.SnapshotWriter, error) { return &fakeIncoming{}, nil }

func (w *fakeIncoming) Finish() (raftlog.Applied, error) {
	data := w.Bytes()
	if len(data) < 4 || binary.BigEndian.Uint32(data) != crc32.ChecksumIEEE(data[4:]) {
		return raftlog.Applied{}, tidemark.ErrCorrupt
	}
	err := gob.NewDecoder(bytes.NewReader(data[4:])).Decode(&w.state)
	return w.state.Applied, err
}

func (w *fakeIncoming) Abort() error { w.aborted = true; return nil }

func (m *fakeMachine) InstallSnapshot(w raftlog.SnapshotWriter) error {
	if m.beforeInstall != nil {
		if err := m.beforeInstall(); err != nil {
			return err
		}
	}
	incoming, ok := w.(*fakeIncoming)
	if !ok || incoming.state.Applied.Index == 0 {
		return errors.New("not a finished snapshot")
	}
	m.mu.Lock()
	m.state = incoming.state.clone()
	m.state.Applied.InstalledIndex = m.state.Applied.Index
	m.durable = m.state.clone()
	m.announce()
	m.mu.Unlock()
	if m.afterInstall != nil {
		m.afterInstall()
	}
	return nil
}
