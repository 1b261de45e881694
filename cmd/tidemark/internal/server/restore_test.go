package server

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"tidemark"
	"tidemark/cmd/tidemark/internal/backup"
	"tidemark/fsm"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
	"tidemark/node"
	"tidemark/pebblestore"
	"tidemark/raftnode"
	"tidemark/raftnode/increment"
	"tidemark/raftnode/logstore"
)

// source is a state machine with its whole log, and the state after each entry.
type source struct {
	t       testing.TB
	rng     *rand.Rand
	dir     string
	store   *pebblestore.Store
	machine *fsm.Machine
	log     []raftlog.Entry
	times   []tidemark.Time
	// states are keyed by the index of the log entry.
	states map[uint64][32]byte
	clock  int64
}

func openStore(t testing.TB, dir string) *pebblestore.Store {
	t.Helper()
	options := pebblestore.DefaultOptions()
	options.BlockCacheBytes, options.MemtableBytes, options.FilterBytes = 1<<20, 1<<20, 0
	store, err := pebblestore.Open(dir, options)
	if err != nil {
		t.Fatal(err)
	}
	return store
}

// newSource returns a cluster with a name, at the newest feature level.
func newSource(t testing.TB, seed uint64) *source {
	t.Helper()
	return newSourceOf(t, seed, tidemark.ClusterID{byte(seed), 1}, fsm.Level)
}

func newSourceOf(t testing.TB, seed uint64, cluster tidemark.ClusterID, level uint32) *source {
	t.Helper()
	s := &source{t: t, rng: rand.New(rand.NewPCG(seed, 0)), dir: t.TempDir(), states: map[uint64][32]byte{}, clock: 1e18}
	s.store = openStore(t, filepath.Join(s.dir, "source"))
	t.Cleanup(func() {
		if err := s.store.Close(); err != nil {
			t.Error(err)
		}
	})
	s.machine = fsm.New(s.store, fsm.Options{Fatal: func(err error) { panic(err) }})
	members := raft.EncodeConfiguration(raft.Configuration{Servers: []raft.Server{{ID: "old", Address: "127.0.0.1:1"}}})
	s.add(raftlog.Entry{Index: 1, Kind: raftlog.EntryMembership, Data: members, Cluster: cluster}, 0)
	s.apply(fsm.RaiseLevel{Level: level}.Encode())
	return s
}

// apply adds an entry with the commands. The leaders' clocks go back now and then, and Raft uses
// some indexes for itself.
func (s *source) apply(commands ...[]byte) {
	last := &s.log[len(s.log)-1]
	s.clock += s.rng.Int64N(3e9)
	e := raftlog.Entry{Index: last.Index + 1 + s.rng.Uint64N(3)/2, Term: last.Term, Kind: raftlog.EntryCommands}
	if s.rng.IntN(20) == 0 {
		e.Term++
		s.clock -= s.rng.Int64N(10e9)
	}
	at := tidemark.Time(s.clock)
	e.Data = fsm.AppendEntry(nil, at.Go(), commands)
	s.add(e, at)
}

func (s *source) add(e raftlog.Entry, at tidemark.Time) {
	s.t.Helper()
	e.Term = max(e.Term, 1)
	if n := len(s.log); n > 0 {
		s.states[s.log[n-1].Index] = stateBefore(s.t, s.store, s.machine, e)
	} else {
		s.machine.ApplyBatch([]raftlog.Entry{e})
	}
	s.log, s.times = append(s.log, e), append(s.times, at)
}

// stateBefore applies an entry, and returns the digest of all records as they were before it.
func stateBefore(t testing.TB, store *pebblestore.Store, machine *fsm.Machine, e raftlog.Entry) (digest [32]byte) {
	t.Helper()
	if err := store.ArmPin("test", store.Applied().Index); err != nil {
		t.Fatal(err)
	}
	machine.ApplyBatch([]raftlog.Entry{e})
	part, err := store.PinnedPart(t.Context(), "test", nil, 1<<20)
	if err != nil || part.More {
		t.Fatal(part.More, err)
	}
	store.Unpin("test")
	return part.Digest
}

// step does one random thing that users and operators do.
func (s *source) step() {
	r := s.rng
	timeline := tidemark.TimelineID(fmt.Sprintf("conv/%d", r.IntN(4)))
	id := tidemark.MessageID(fmt.Sprint(len(s.log)))
	sender := fmt.Sprintf("user%d", r.IntN(3))
	seq := tidemark.SeqID(1 + r.Uint64N(30))
	draft := tidemark.Draft{Timeline: timeline, ID: id, Sender: sender, Payload: []byte("payload " + id), ClientTime: tidemark.NoTime}
	inbox := tidemark.TimelineID("inbox/" + sender)
	switch r.IntN(24) {
	case 0:
		s.apply(fsm.SetRecipients{Timeline: timeline, Change: tidemark.RecipientChange{Add: []tidemark.TimelineID{"inbox/a", inbox}}}.Encode())
	case 1, 2:
		s.apply(fsm.Revise{Draft: draft, SeqID: seq}.Encode())
	case 3:
		s.apply(fsm.Revise{Draft: tidemark.Draft{Timeline: timeline, ID: id, Sender: sender, ClientTime: tidemark.NoTime}, SeqID: seq, Redact: true}.Encode())
	case 4:
		s.apply(fsm.Trim{Timeline: timeline, First: seq / 3}.Encode())
	case 5:
		s.apply(fsm.UpdateTimeline{Timeline: timeline, Set: tidemark.Attributes{{Key: "topic", Value: string(id)}}}.Encode())
	case 6:
		s.apply(fsm.SetPolicy{Policy: tidemark.Policy{Prefix: string(timeline), MaxMessages: r.Uint64N(9), CursorMaxIdle: 48 * time.Hour, CompactRevisionsAfter: time.Hour}}.Encode())
	case 7, 8:
		s.apply(fsm.Ack{Reader: tidemark.ReaderID(sender), Items: []fsm.AckItem{{Timeline: timeline, Read: &seq}}}.Encode())
	case 9: // a sign of life, which is written once a day
		s.clock += r.Int64N(int64(2 * tidemark.CursorLifeInterval))
		s.apply(fsm.Ack{Reader: tidemark.ReaderID(sender), Items: []fsm.AckItem{{Timeline: timeline}}}.Encode())
	case 10, 11: // references whose message is gone, and revision entries that are compacted
		s.apply(fsm.Tidy{Timeline: inbox, First: 1, Last: 50, Compact: true}.Encode(), fsm.Tidy{Timeline: timeline, First: 1, Last: 50, Compact: true}.Encode())
	case 12:
		s.apply(fsm.DeleteCursors{Cursors: []fsm.CursorName{{Timeline: timeline, Reader: tidemark.ReaderID(sender)}}, IdleSince: tidemark.NoTime}.Encode())
	case 13:
		if r.IntN(4) == 0 {
			s.apply(fsm.DeleteTimeline{Timeline: timeline}.Encode())
		}
	default:
		s.apply(fsm.Append{Draft: draft, FanOut: tidemark.FanOut{Recipients: r.IntN(2) == 0}}.Encode(), fsm.Noop{}.Encode())
	}
}

func (s *source) file(kind string, write func(io.Writer) error) string {
	s.t.Helper()
	name := filepath.Join(s.dir, fmt.Sprintf("%06d-%s", s.machine.Applied().Index, kind))
	file, err := os.Create(name)
	if err != nil {
		s.t.Fatal(err)
	}
	if err := errors.Join(write(file), file.Close()); err != nil {
		s.t.Fatal(err)
	}
	return name
}

func (s *source) fullBackup() string {
	return s.file("full", func(w io.Writer) error {
		snapshot, err := s.machine.OpenSnapshot()
		if err != nil {
			return err
		}
		_, err = io.Copy(w, snapshot)
		return errors.Join(err, snapshot.Close())
	})
}

func (s *source) increment(after uint64) string {
	return s.file("increment", func(w io.Writer) error {
		a := s.machine.Applied()
		var encoder increment.Encoder
		b := encoder.Header(nil, &increment.Header{History: a.History, After: after, To: a.Index, Time: a.Time})
		for i := range s.log {
			if s.log[i].Index > after {
				b = encoder.Entry(b, &s.log[i])
			}
		}
		_, err := w.Write(encoder.End(b))
		return err
	})
}

// asOf returns the last entry before the first one with a later time.
func (s *source) asOf(at tidemark.Time) (index uint64) {
	for i, stamp := range s.times {
		if stamp > at {
			break
		}
		index = s.log[i].Index
	}
	return index
}

// restored restores files for the node n1 of a cluster of one.
func restored(t testing.TB, dir string, files []string, until backup.Until) (Restored, error) {
	t.Helper()
	cfg := DefaultConfig()
	cfg.NodeID, cfg.DataDir, cfg.InitialCluster = "n1", dir, map[string]string{"n1": "127.0.0.1:7401"}
	var opened []backup.File
	for _, name := range files {
		file, err := backup.Open(name)
		if err != nil {
			return Restored{}, err
		}
		opened = append(opened, file)
	}
	return Restore(cfg, opened, until, slog.New(slog.DiscardHandler))
}

// Backups and increments of a random history restore every state in between, record by record: by
// log index and by time.
func TestRestoreToAnyMoment(t *testing.T) {
	s := newSource(t, 7)
	var files []string
	last := uint64(0)
	for range 40 {
		s.step()
	}
	first := s.machine.Applied()
	for round := range 8 {
		if round%4 == 0 {
			files = append(files, s.fullBackup())
			last = max(last, first.Index)
		}
		for range 30 {
			s.step()
		}
		files = append(files, s.increment(last))
		last = s.machine.Applied().Index
	}
	s.apply(fsm.Noop{}.Encode()) // so that the state behind the last backup is known
	s.rng.Shuffle(len(files), func(i, j int) { files[i], files[j] = files[j], files[i] })

	for trial := range 12 {
		until := backup.Until{Index: first.Index + s.rng.Uint64N(last-first.Index+1)}
		want := until.Index
		switch {
		case trial == 0:
			until, want = backup.Until{}, last
		case trial%2 == 0:
			until = backup.Until{Time: first.Time + tidemark.Time(s.rng.Int64N(int64(s.machine.Applied().Time-first.Time)))}
			want = s.asOf(until.Time)
		}
		until.UndoRemovals = trial > 0
		for s.states[want] == [32]byte{} {
			want-- // an index that Raft has kept for itself
		}
		dir := filepath.Join(t.TempDir(), "data")
		r, err := restored(t, dir, files, until)
		if err != nil {
			t.Fatalf("until %v: %v", until, err)
		}
		if r.Parent != (tidemark.Position{History: first.History, Index: want}) {
			t.Errorf("until %v: restored %v, want index %d", until, r.Parent, want)
		}
		if trial == 0 && len(r.Aging) == 0 {
			t.Error("it does not say that policies remove the cursors of idle readers")
		}
		wantState(t, dir, r.Parent, s.states[want])
	}
}

// wantState checks a restored store, and compares all its records.
func wantState(t testing.TB, dir string, parent tidemark.Position, want [32]byte) {
	t.Helper()
	store := openStore(t, node.StoreDir(dir))
	defer store.Close()
	if _, err := store.Check(nil); err != nil {
		t.Error(err)
	}
	a := store.Applied()
	if a.Parent != parent || a.Index != parent.Index || a.InstalledIndex != a.Index || !a.History.Cluster.IsZero() {
		t.Errorf("applied is %+v, want what was restored at %v", a, parent)
	}
	machine := fsm.New(store, fsm.Options{Fatal: func(err error) { panic(err) }})
	next := raftlog.Entry{Index: a.Index + 1, Term: a.Term, Kind: raftlog.EntryCommands, Data: fsm.AppendEntry(nil, tidemark.Time(0).Go(), [][]byte{fsm.Noop{}.Encode()})}
	if got := stateBefore(t, store, machine, next); got != want {
		t.Errorf("what was restored at %v is not what was there", parent)
	}
}

// A consumer of the change feed that is not past the restored position continues in the new
// cluster. One that has seen more gets an error.
func TestChangeFeedOfARestoredCluster(t *testing.T) {
	s := newSource(t, 3)
	for range 40 {
		s.step()
	}
	page := func(store *pebblestore.Store, from tidemark.ChangePosition) (query.ChangesPage, error) {
		return store.Changes(query.ChangesQuery{From: from, MaxChanges: 10, MaxBytes: 1 << 20})
	}
	seen, err := page(s.store, tidemark.ChangePosition{})
	if err != nil || len(seen.Changes) != 10 {
		t.Fatal(len(seen.Changes), err)
	}
	want, err := page(s.store, seen.Next)
	if err != nil {
		t.Fatal(err)
	}
	end, err := s.store.ChangesEnd()
	if err != nil {
		t.Fatal(err)
	}
	full := s.fullBackup()
	for range 10 {
		s.step()
	}
	beyond, err := s.store.ChangesEnd()
	if err != nil {
		t.Fatal(err)
	}

	dir := filepath.Join(t.TempDir(), "data")
	if _, err := restored(t, dir, []string{full}, backup.Until{}); err != nil {
		t.Fatal(err)
	}
	store := openStore(t, node.StoreDir(dir))
	defer store.Close()
	machine := fsm.New(store, fsm.Options{Fatal: func(err error) { panic(err) }})
	a := store.Applied()
	name := raftlog.Entry{Index: a.Index + 1, Term: a.Term, Kind: raftlog.EntryCommands,
		Data: fsm.AppendEntry(nil, tidemark.Time(s.clock).Go(), [][]byte{fsm.NameCluster{ID: tidemark.ClusterID{9}}.Encode()})}
	machine.ApplyBatch([]raftlog.Entry{name})

	got, err := page(store, seen.Next)
	if err != nil || len(got.Changes) != len(want.Changes) || got.Next.Feed == seen.Next.Feed {
		t.Fatalf("%d changes, next %+v, %v", len(got.Changes), got.Next, err)
	}
	for i := range got.Changes {
		if g, w := &got.Changes[i], &want.Changes[i]; g.Kind != w.Kind || g.Timeline != w.Timeline || g.Seq != w.Seq || g.Position.Index != w.Position.Index {
			t.Errorf("change %d is %+v, want %+v", i, g, w)
		}
	}
	if nothing, err := page(store, end); err != nil || len(nothing.Changes) > 0 {
		t.Errorf("from where the backup ends: %d changes, %v", len(nothing.Changes), err)
	}
	if _, err := page(store, beyond); !errors.Is(err, tidemark.ErrHistoryChanged) {
		t.Errorf("of one that has seen more: %v", err)
	}
}

// The backup of a cluster without a name can be restored too. The new cluster gets a name.
func TestRestoreAnOlderBackup(t *testing.T) {
	s := newSourceOf(t, 1, tidemark.ClusterID{}, fsm.LevelClusterNames-1)
	for i := range 3 {
		s.apply(fsm.Append{Draft: tidemark.Draft{Timeline: "conv/1", ID: tidemark.MessageID(fmt.Sprint(i)), ClientTime: tidemark.NoTime}}.Encode())
	}
	dir := filepath.Join(t.TempDir(), "data")
	r, err := restored(t, dir, []string{s.fullBackup()}, backup.Until{})
	if err != nil {
		t.Fatal(err)
	}
	store := openStore(t, node.StoreDir(dir))
	defer store.Close()
	machine := fsm.New(store, fsm.Options{Fatal: func(err error) { panic(err) }})
	a := store.Applied()
	name := tidemark.ClusterID{9}
	machine.ApplyBatch([]raftlog.Entry{{Index: a.Index + 1, Term: a.Term, Kind: raftlog.EntryCommands,
		Data: fsm.AppendEntry(nil, tidemark.Time(s.clock).Go(), [][]byte{fsm.RaiseLevel{Level: fsm.Level}.Encode(), fsm.NameCluster{ID: name}.Encode()})}})
	if a = store.Applied(); a.History != (tidemark.History{Cluster: name, Epoch: 1}) || a.Parent != r.Parent || r.Parent.Index != s.machine.Applied().Index {
		t.Errorf("applied is %+v, restored from %v", a, r.Parent)
	}
	if head, err := store.Head("conv/1"); err != nil || head.Last != 3 {
		t.Errorf("the timeline ends at %d, %v", head.Last, err)
	}
}

// Every change to a file is detected, and the directory stays empty.
func FuzzRestore(f *testing.F) {
	s := newSource(f, 5)
	for range 20 {
		s.step()
	}
	names := []string{s.fullBackup()}
	start := s.machine.Applied().Index
	for range 20 {
		s.step()
	}
	names = append(names, s.increment(start))
	whole := make([][]byte, len(names))
	for i, name := range names {
		var err error
		if whole[i], err = os.ReadFile(name); err != nil {
			f.Fatal(err)
		}
	}
	f.Add(false, uint32(0), []byte{})
	f.Add(true, uint32(90), []byte{1})
	f.Add(false, uint32(1<<31), []byte("x"))
	f.Fuzz(func(t *testing.T, second bool, at uint32, with []byte) {
		dir := t.TempDir()
		files, which := slices.Clone(names), 0
		if second {
			which = 1
		}
		// An empty change truncates the file, any other overwrites a part of it.
		changed := bytes.Clone(whole[which])
		offset := int(at) % len(changed)
		if len(with) == 0 {
			changed = changed[:offset]
		} else {
			changed = append(changed[:offset], append(with, changed[min(len(changed), offset+len(with)):]...)...)
		}
		files[which] = filepath.Join(dir, "changed")
		if err := os.WriteFile(files[which], changed, 0o600); err != nil {
			t.Fatal(err)
		}
		data := filepath.Join(dir, "data")
		_, err := restored(t, data, files, backup.Until{})
		if (err == nil) != bytes.Equal(changed, whole[which]) {
			t.Fatalf("restoring it: %v", err)
		}
		if err == nil {
			return
		}
		left, readErr := os.ReadDir(data)
		if len(left) > 1 || readErr != nil && !errors.Is(readErr, os.ErrNotExist) {
			t.Errorf("after %v there is still %v, %v", err, left, readErr)
		}
		directory, claimErr := raftnode.Claim(data, "n1", logstore.WAL)
		if claimErr != nil {
			t.Fatalf("after %v: %v", err, claimErr)
		}
		if err := directory.Close(); err != nil {
			t.Error(err)
		}
	})
}
