package sim

import (
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
	"github.com/hashicorp/raft"

	"tidemark/raftnode"
	"tidemark/raftnode/logstore"
)

// logDisk is where a node's Raft log, term and vote lie. It behaves as package
// logstore does on a disk: a write has happened when its call returns, one that is
// under way when the power fails has happened in part or not at all, a vote is one
// write, and a call that takes too long ends the process.
type logDisk struct {
	faults *diskFaults
	// made says that a store was opened here before.
	made bool

	mu  sync.Mutex
	rng *rand.Rand
	// entries are those that a reader sees, from first on. Those after synced
	// are lost when the power fails; only an early acknowledgement leaves any.
	first   uint64
	entries []raft.Log
	synced  uint64
	// writing is what a call of StoreLogs is writing now.
	writing []raft.Log
	// tail is what a leader wrote while its followers write theirs.
	tail   unsyncedTail
	stable map[string][]byte
	// voteTerm waits for the candidate of the same vote.
	voteTerm []byte
}

// diskFaults is what is wrong with a disk. It survives the processes.
type diskFaults struct {
	// earlyAck plants a bug: appends are acknowledged before they are synced.
	earlyAck bool
	// twoWriteVotes plants a bug: term and candidate of a vote are two writes.
	twoWriteVotes bool

	mu sync.Mutex
	// fsync is how long a sync takes at most.
	fsync time.Duration
	// hangs is closed when a disk that hangs goes on.
	hangs chan struct{}
	// changed is when one of these did last.
	changed time.Time
	// crashIn counts the changes to the store's files until crashing is called; nil is never.
	crashIn  int
	crashing func()
}

// errNotFound has the text by which raft knows that a key is not there.
var errNotFound = errors.New("not found")

// errHangs is why a process ends whose disk does not answer.
var errHangs = errors.New("the disk hangs")

const (
	usualFsync = 4 * time.Millisecond
	// lazySync is how much later an early acknowledgement is made true.
	lazySync = 300 * time.Millisecond
)

func (f *diskFaults) setFsync(d time.Duration) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.fsync, f.changed = d, time.Now()
}

// crashAfter has crash be called amid the store's work: before the last of so many changes to its files, by
// who makes it.
func (f *diskFaults) crashAfter(changes int, crash func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.crashIn, f.crashing = changes, crash
}

// storeOperation is an errorfs.InjectorFunc.
func (f *diskFaults) storeOperation(op errorfs.Op) error {
	if op.Kind.ReadOrWrite() != errorfs.OpIsWrite {
		return nil
	}
	var crash func()
	f.mu.Lock()
	if f.crashing != nil {
		if f.crashIn--; f.crashIn <= 0 {
			crash, f.crashing = f.crashing, nil
		}
	}
	f.mu.Unlock()
	if crash != nil {
		crash()
	}
	return nil
}

// hang makes every write wait until the function that it returns is called.
func (f *diskFaults) hang() (goOn func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	hangs := make(chan struct{})
	f.hangs, f.changed = hangs, time.Now()
	return sync.OnceFunc(func() {
		f.mu.Lock()
		defer f.mu.Unlock()
		f.hangs, f.changed = nil, time.Now()
		close(hangs)
	})
}

// sync takes the time of an fsync.
func (f *diskFaults) sync() {
	f.mu.Lock()
	took, hangs := f.fsync, f.hangs
	f.mu.Unlock()
	time.Sleep(rand.N(took) + took/8)
	if hangs != nil {
		<-hangs
	}
}

// awaitAnswer returns when the disk does not hang any more.
func (f *diskFaults) awaitAnswer() {
	f.mu.Lock()
	hangs := f.hangs
	f.mu.Unlock()
	if hangs != nil {
		<-hangs
	}
}

func newLogDisk(rng *rand.Rand, faults *diskFaults) *logDisk {
	return &logDisk{rng: rng, faults: faults, stable: map[string][]byte{}}
}

// crash returns what a crash leaves on the disk. After a loss of power that is what
// was synced, and none, some or all of what was not, in order. All of it is there though nobody was told so;
// an entry that is there in part is none, because its checksum is wrong.
func (d *logDisk) crash(power bool) logMedium {
	d.mu.Lock()
	defer d.mu.Unlock()
	left := newLogDisk(rand.New(rand.NewPCG(d.rng.Uint64(), 3)), d.faults)
	left.made, left.first, left.stable = d.made, d.first, maps.Clone(d.stable)
	entries := d.entries
	if power && d.last() > d.synced {
		keep := d.rng.Uint64N(d.last() - d.synced + 1)
		entries = entries[:max(d.synced+keep+1, d.first)-d.first]
	}
	left.entries = slices.Clone(entries)
	if len(left.entries) == len(d.entries) && len(d.writing) > 0 &&
		(len(entries) == 0 || d.writing[0].Index == d.last()+1) {
		torn := d.writing[:d.rng.IntN(len(d.writing)+1)]
		if len(left.entries) == 0 && len(torn) > 0 {
			left.first = torn[0].Index
		}
		left.entries = append(left.entries, torn...)
	}
	if len(left.entries) == 0 {
		left.first = 0
	}
	left.synced = left.last()
	return left
}

func (d *logDisk) blank(string) logMedium {
	d.mu.Lock()
	defer d.mu.Unlock()
	return newLogDisk(rand.New(rand.NewPCG(d.rng.Uint64(), 3)), d.faults)
}

// last is the index of the last entry, or 0. The caller holds mu.
func (d *logDisk) last() uint64 {
	if len(d.entries) == 0 {
		return 0
	}
	return d.first + uint64(len(d.entries)) - 1
}

func (d *logDisk) get(index uint64) (raft.Log, bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if len(d.entries) == 0 || index < d.first || index > d.last() {
		return raft.Log{}, false
	}
	return d.entries[index-d.first], true
}

// open is a raftnode.Config.OpenLogs.
func (d *logDisk) open(o logstore.Options) (raftnode.Logs, error) {
	if o.MustExist && !d.made {
		return nil, fmt.Errorf("this node had a log, and there is none")
	}
	d.made = true
	return &openLogs{disk: d, o: o, syncTime: syncTime{faults: d.faults, fatal: o.Fatal}}, nil
}

// openLogs is a logDisk that a process has open.
type openLogs struct {
	disk *logDisk
	o    logstore.Options
	syncTime
}

var _ raftnode.Logs = (*openLogs)(nil)

func (l *openLogs) Log() raft.LogStore        { return raftLog{l} }
func (l *openLogs) Stable() raft.StableStore  { return raftStable{l} }
func (l *openLogs) DiskBytes() (int64, error) { return 64 << 20, nil } // one preallocated segment
func (l *openLogs) Close() error              { return l.AwaitSynced(math.MaxUint64) }

func (l *openLogs) FirstIndex() uint64 {
	l.disk.mu.Lock()
	defer l.disk.mu.Unlock()
	if len(l.disk.entries) == 0 {
		return 0
	}
	return l.disk.first
}

func (l *openLogs) LastIndex() uint64 {
	l.disk.mu.Lock()
	defer l.disk.mu.Unlock()
	return l.disk.last()
}

func (l *openLogs) Term(index uint64) (uint64, bool, error) {
	entry, ok := l.disk.get(index)
	return entry.Term, ok, nil
}

func (l *openLogs) SnapshotInstalled(index, term uint64) (conflict bool, err error) {
	if durable := l.o.Durable(); durable < index {
		return false, fmt.Errorf("the state machine is durable up to %d, not up to the snapshot's %d", durable, index)
	}
	first, last := l.FirstIndex(), l.LastIndex()
	switch {
	case first == 0 || first == index+1:
		return false, nil
	case first > index:
		return false, logstore.ErrSnapshotTooOld
	case last >= index:
		if entry, _ := l.disk.get(index); entry.Term == term {
			return false, nil
		}
		conflict = true
	}
	return conflict, l.Reset()
}

func (l *openLogs) AwaitSynced(index uint64) error {
	l.disk.tail.await(index)
	return nil
}

// awaitSync waits until what StoreUnsynced wrote is synced: nothing is written behind it before.
func (l *openLogs) awaitSync() { l.disk.tail.await(math.MaxUint64) }

func (l *openLogs) Synced(index uint64) uint64 { return l.disk.tail.synced(index) }

func (l *openLogs) StoreUnsynced(logs []*raft.Log) error {
	d := l.disk
	if d.faults.earlyAck || len(logs) == 0 {
		return l.Log().StoreLogs(logs)
	}
	entries := copied(logs)
	last := entries[len(entries)-1].Index
	l.awaitSync()
	d.mu.Lock()
	defer d.mu.Unlock()
	if err := d.follows(entries); err != nil {
		l.o.Fatal(err)
		return err
	}
	d.add(entries)
	synced := d.tail.begin(entries[0].Index)
	go func() {
		defer synced()
		l.write("append")
		d.markSynced(last)
	}()
	return nil
}

func copied(logs []*raft.Log) []raft.Log {
	entries := make([]raft.Log, len(logs))
	for i, entry := range logs {
		entries[i] = *entry
	}
	return entries
}

// follows is nil if the entries can be appended. The caller holds mu.
func (d *logDisk) follows(entries []raft.Log) error {
	if next := d.last() + 1; next > 1 && entries[0].Index != next {
		return fmt.Errorf("entry %d cannot follow entry %d", entries[0].Index, next-1)
	}
	return nil
}

func (l *openLogs) Reset() error {
	l.awaitSync()
	l.disk.mu.Lock()
	defer l.disk.mu.Unlock()
	l.disk.first, l.disk.entries, l.disk.synced = 0, nil, 0
	return nil
}

// raftLog is the raft.LogStore.
type raftLog struct{ *openLogs }

func (l raftLog) FirstIndex() (uint64, error) { return l.openLogs.FirstIndex(), nil }
func (l raftLog) LastIndex() (uint64, error)  { return l.openLogs.LastIndex(), nil }

func (l raftLog) GetLog(index uint64, out *raft.Log) error {
	entry, ok := l.disk.get(index)
	if !ok {
		return raft.ErrLogNotFound
	}
	*out = entry
	return nil
}

func (l raftLog) StoreLog(entry *raft.Log) error { return l.StoreLogs([]*raft.Log{entry}) }

func (l raftLog) StoreLogs(logs []*raft.Log) error {
	if len(logs) == 0 {
		return nil
	}
	d := l.disk
	entries := copied(logs)
	last := entries[len(entries)-1].Index
	l.awaitSync()
	d.mu.Lock()
	if err := d.follows(entries); err != nil {
		d.mu.Unlock()
		l.o.Fatal(err)
		return err
	}
	if d.faults.earlyAck {
		d.add(entries)
		d.mu.Unlock()
		time.AfterFunc(lazySync, func() { d.markSynced(last) })
		return nil
	}
	d.writing = entries
	d.mu.Unlock()
	l.write("append")
	d.mu.Lock()
	d.add(entries)
	d.writing = nil
	d.mu.Unlock()
	d.markSynced(last)
	return nil
}

// add appends. The caller holds mu.
func (d *logDisk) add(entries []raft.Log) {
	if len(d.entries) == 0 {
		d.first = entries[0].Index
	}
	d.entries = append(d.entries, entries...)
}

func (d *logDisk) markSynced(index uint64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if index <= d.last() {
		d.synced = max(d.synced, index)
	}
}

// DeleteRange has the rules of package logstore: the front goes no further than the
// state machine is durable, and what is applied cannot conflict.
func (l raftLog) DeleteRange(from, to uint64) error {
	durable := l.o.Durable()
	d := l.disk
	if to >= l.openLogs.LastIndex() { // the end of the log
		l.awaitSync()
	}
	d.mu.Lock()
	last := d.last()
	switch {
	case last == 0 || from > to || to < d.first || from > last:
	case from <= d.first && to >= last && d.first > durable:
		d.first, d.entries, d.synced = 0, nil, 0
	case from <= d.first:
		if to = min(to, durable, last-1); to >= d.first {
			d.entries = slices.Clone(d.entries[to+1-d.first:])
			d.first = to + 1
		}
	case to < last || from <= durable:
		d.mu.Unlock()
		err := fmt.Errorf("delete entries %d to %d of %d to %d, durable up to %d", from, to, d.first, last, durable)
		l.o.Fatal(err)
		return err
	default:
		d.entries = slices.Clone(d.entries[:from-d.first])
		d.synced = min(d.synced, from-1)
	}
	d.mu.Unlock()
	l.write("delete")
	return nil
}

// raftStable is the raft.StableStore.
type raftStable struct{ *openLogs }

// The keys of a vote, as raft names them.
const (
	voteTermKey      = "LastVoteTerm"
	voteCandidateKey = "LastVoteCand"
)

func (l raftStable) Set(key, value []byte) error {
	l.write("write " + string(key))
	d := l.disk
	d.mu.Lock()
	defer d.mu.Unlock()
	if string(key) == voteCandidateKey && d.voteTerm != nil {
		d.stable[voteTermKey] = d.voteTerm
		d.voteTerm = nil
	}
	d.stable[string(key)] = slices.Clone(value)
	return nil
}

func (l raftStable) SetUint64(key []byte, value uint64) error {
	b := binary.BigEndian.AppendUint64(nil, value)
	if string(key) == voteTermKey && !l.disk.faults.twoWriteVotes {
		l.disk.mu.Lock()
		defer l.disk.mu.Unlock()
		l.disk.voteTerm = b
		return nil
	}
	return l.Set(key, b)
}

func (l raftStable) Get(key []byte) ([]byte, error) {
	l.disk.mu.Lock()
	defer l.disk.mu.Unlock()
	value, ok := l.disk.stable[string(key)]
	if !ok {
		return nil, errNotFound
	}
	return slices.Clone(value), nil
}

func (l raftStable) GetUint64(key []byte) (uint64, error) {
	b, err := l.Get(key)
	if err != nil {
		return 0, err
	}
	return binary.BigEndian.Uint64(b), nil
}
