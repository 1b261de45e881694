package fsm

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
	"tidemark/testbed/crashfs"
)

// stateMachine is a copy of raftnode.StateMachine, which this package must not import.
type stateMachine interface {
	ApplyBatch(entries []raftlog.Entry) [][]any
	Applied() raftlog.Applied
	WaitApplied(ctx context.Context, index uint64) error
	Sync() error
	DurableIndex() uint64
	OpenSnapshot() (raftlog.SnapshotReader, error)
	ReceiveSnapshot() (raftlog.SnapshotWriter, error)
	InstallSnapshot(raftlog.SnapshotWriter) error
	SetMembership(raftlog.Applied) error
}

var _ stateMachine = (*Machine)(nil)

func TestDedupeHasNoWindow(t *testing.T) {
	t.Parallel()
	b := newBench(t, crashfs.New())
	first := b.mustApply(entryOf(1, appendOf("t", "m0", "first")))[0][0].(AppendResult)
	const entries, each = 200, 100
	for e := range entries {
		commands := make([][]byte, each)
		for i := range commands {
			commands[i] = appendOf("t", fmt.Sprintf("m%d", 1+e*each+i), "later")
		}
		b.mustApply(entryOf(uint64(2+e), commands...))
	}
	b.reopen()
	century := entryOf(3_000_000_000, appendOf("t", "m0", "first"), appendOf("t", "m0", "other"))
	results := b.mustApply(century)[0]
	first.Duplicate = true
	if results[0] != any(first) {
		t.Errorf("a late retry got %+v, want %+v", results[0], first)
	}
	if err := results[1].(AppendResult).Err; !errors.Is(err, tidemark.ErrMessageIDConflict) {
		t.Errorf("late other content got %v", err)
	}
	if head := b.heads()[0]; head.Last != 1+entries*each {
		t.Errorf("last SeqID is %d", head.Last)
	}
}

// The error for a message id that is taken names the message and the fields that differ.
func TestConflictsNameTheDifference(t *testing.T) {
	t.Parallel()
	b := newBench(t, crashfs.New())
	first := tidemark.Draft{Timeline: "t", ID: "m", Sender: "alice", Type: "text", Payload: []byte("x"), ClientTime: 5}
	b.next(appendOf("t", "other", "x"), Append{Draft: first}.Encode())
	check := func(command []byte, seq tidemark.SeqID, fields ...string) {
		t.Helper()
		var err error
		switch result := b.next(command)[0].(type) {
		case AppendResult:
			err = result.Err
		case ReviseResult:
			err = result.Err
		}
		var conflict *tidemark.MessageIDConflictError
		if !errors.As(err, &conflict) || !errors.Is(err, tidemark.ErrMessageIDConflict) || conflict.SeqID != seq || !slices.Equal(conflict.Fields, fields) {
			t.Errorf("got %v, want a conflict with message %d by %v", err, seq, fields)
		}
	}
	with := func(change func(*tidemark.Draft)) []byte {
		draft := first
		change(&draft)
		return Append{Draft: draft}.Encode()
	}
	check(with(func(d *tidemark.Draft) { d.ClientTime = tidemark.NoTime }), 2, "client_time")
	check(with(func(d *tidemark.Draft) { d.Sender, d.Payload = "alice#phone", []byte("x\n") }), 2, "sender")
	check(with(func(d *tidemark.Draft) { d.Type, d.Attributes = "", tidemark.Attributes{{Key: "k"}} }), 2, "type", "attributes")

	edit := Revise{Draft: tidemark.Draft{Timeline: "t", ID: "edit", Payload: []byte("y"), ClientTime: tidemark.NoTime}, SeqID: 2}
	if result := b.next(edit.Encode())[0].(ReviseResult); result.Err != nil {
		t.Fatal(result.Err)
	}
	// The original content is gone, but its hash is kept, so a retry is still recognized.
	if result := b.next(Append{Draft: first}.Encode())[0].(AppendResult); !result.Duplicate {
		t.Errorf("a retry after an edit got %+v", result)
	}
	check(with(func(d *tidemark.Draft) { d.Payload = []byte("z") }), 2)
	check(with(func(d *tidemark.Draft) { d.ID = "edit" }), 3)
	edit.Draft.Payload = []byte("z")
	check(edit.Encode(), 3, "content")
	edit.SeqID = 1
	check(edit.Encode(), 3, "seq_id")
	edit.Draft.ID = "m"
	check(edit.Encode(), 2)
}

// A reader can recompute the digests of a timeline.
func TestDigestChain(t *testing.T) {
	t.Parallel()
	b := newBench(t, crashfs.New())
	b.mustApply(entryOf(1, fullDraftOf("a").Encode(), fullDraftOf("b").Encode()), entryOf(2, appendOf("conv/42", "c", "")))
	page, err := b.store.Read(query.Range{Timeline: "conv/42", Seq: 1, Limit: 10, MaxBytes: 1 << 20})
	if err != nil {
		t.Fatal(err)
	}
	digest := tidemark.InitialDigest("conv/42")
	for _, m := range page.Messages {
		content := m.Draft.Hash(tidemark.HashPayload(m.Payload))
		digest = tidemark.NextDigest(digest, m.SeqID, m.ServerTime, m.ID, content)
		if m.Digest != digest {
			t.Errorf("message %d has digest %s, want %s", m.SeqID, m.Digest, digest)
		}
	}
	if len(page.Messages) != 3 || page.Head.Digest != digest {
		t.Errorf("%d messages, and the head's digest is %s, want %s", len(page.Messages), page.Head.Digest, digest)
	}
}

func fullDraftOf(id string) Append {
	a := fullAppend
	a.Draft.ID, a.Expected = tidemark.MessageID(id), nil
	return a
}

// A command that changes nothing writes only the applied record.
func TestWhatChangesNothingWritesNothing(t *testing.T) {
	t.Parallel()
	b := newBench(t, crashfs.New())
	retry := appendOf("t", "m", "x")
	ack := Ack{Reader: "alice", Items: []AckItem{{Timeline: "t", Delivered: seq(1)}}}.Encode()
	b.mustApply(entryOf(1, retry, ack))
	before := b.dump()
	b.mustApply(entryOf(2,
		retry, ack, Noop{}.Encode(), appendOf("t", "m", "other"), appendOf("", "m", "x"),
		Append{Draft: draft("new", "m", "x"), Expected: seq(1)}.Encode(),
		AppendBatch{Items: []Append{{Draft: draft("new", "m", "x")}, {Draft: draft("t", "m", "other")}}}.Encode(),
		Ack{Reader: "bob", Items: []AckItem{{Timeline: "t", Delivered: seq(0)}, {Timeline: "t"}}}.Encode(),
		Ack{Reader: "bob", Items: []AckItem{{Timeline: "t", Read: seq(1)}, {Timeline: "nowhere", Read: seq(1)}}}.Encode(),
	))
	applied, others := splitApplied(b.dump())
	appliedBefore, othersBefore := splitApplied(before)
	if applied == appliedBefore || others != othersBefore {
		t.Errorf("the store became\n%s\nand the applied record %s", others, applied)
	}
}

// splitApplied splits a dump into the applied record and the other records.
func splitApplied(dump string) (applied, others string) {
	for line := range strings.Lines(dump) {
		if strings.HasPrefix(line, "01 = ") {
			applied = line
		} else {
			others += line
		}
	}
	return applied, others
}

func TestSetMembership(t *testing.T) {
	t.Parallel()
	b := newBench(t, crashfs.New())
	b.mustApply(entryOf(5, appendOf("t", "m", "x")))
	want := raftlog.Applied{Index: 5, Term: 1, Membership: []byte("n1 alone"), MembershipIndex: 5}
	if err := b.machine.SetMembership(want); err != nil {
		t.Fatal(err)
	}
	b.crash(vfs.CrashCloneCfg{})
	got := b.machine.Applied()
	if fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("after a crash applied is %+v, want %+v", got, want)
	}
	if err := b.machine.SetMembership(raftlog.Applied{Index: 4, Term: 1}); err == nil || !strings.Contains(err.Error(), "index 4 is less than the applied index 5") {
		t.Errorf("going back: %v", err)
	}
	if results := b.mustApply(entryOf(6, appendOf("t", "m", "x")))[0]; !results[0].(AppendResult).Duplicate {
		t.Errorf("the data is not what it was: %+v", results)
	}
}

func TestSnapshotBecomesAnotherMachine(t *testing.T) {
	t.Parallel()
	from, to := newBench(t, crashfs.New()), newBench(t, crashfs.New())
	members := raftlog.Entry{Index: 1, Term: 1, Kind: raftlog.EntryMembership, Data: []byte("n1")}
	from.mustApply(members, entryOf(2, appendOf("a", "m1", "x"), appendOf("b", "m1", "x")))
	// The receiver holds a different timeline a, which the snapshot must replace.
	to.mustApply(entryOf(1, appendOf("a", "m9", "old"), appendOf("a", "m8", "old")))

	snapshot, err := from.machine.OpenSnapshot()
	if err != nil {
		t.Fatal(err)
	}
	incoming, err := to.machine.ReceiveSnapshot()
	if err != nil {
		t.Fatal(err)
	}
	if n, err := io.Copy(incoming, snapshot); err != nil || n != snapshot.Size() {
		t.Fatalf("copied %d of %d bytes: %v", n, snapshot.Size(), err)
	}
	if err := snapshot.Close(); err != nil {
		t.Error(err)
	}
	if applied, err := incoming.Finish(); err != nil || applied.Index != 2 {
		t.Fatalf("finished at %d: %v", applied.Index, err)
	}
	waited := make(chan error, 1)
	patience, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	defer cancel()
	go func() { waited <- to.machine.WaitApplied(patience, 2) }()
	if err := to.machine.InstallSnapshot(incoming); err != nil {
		t.Fatal(err)
	}
	if err := <-waited; err != nil {
		t.Error(err)
	}
	applied := to.machine.Applied()
	if applied.Index != 2 || applied.InstalledIndex != 2 || string(applied.Membership) != "n1" || applied.MembershipIndex != 1 {
		t.Errorf("after the installation applied is %+v", applied)
	}
	next := entryOf(3, appendOf("a", "m9", "new"), appendOf("b", "m1", "x"), appendOf("c", "m1", "x"))
	want, got := from.mustApply(next), to.mustApply(next)
	if fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("results are %+v, want %+v", got, want)
	}
	if installed := to.machine.Applied().InstalledIndex; installed != 2 {
		t.Errorf("the installed index was %d after the next entry, want 2", installed)
	}
	if want, got := renderHeads(from.heads()), renderHeads(to.heads()); got != want {
		t.Errorf("heads are\n%swant\n%s", got, want)
	}
}

type foreignWriter struct{ raftlog.SnapshotWriter }

func TestInstallRefusesForeignWriters(t *testing.T) {
	t.Parallel()
	b := newBench(t, crashfs.New())
	if err := b.machine.InstallSnapshot(foreignWriter{}); err == nil || !strings.Contains(err.Error(), "fsm.foreignWriter was not made by ReceiveSnapshot") {
		t.Errorf("got %v", err)
	}
}

// A caller that waited for an index sees the effect of its entry.
func TestWaitAppliedMeansVisible(t *testing.T) {
	t.Parallel()
	b := newBench(t, crashfs.New())
	const entries = 300
	var group sync.WaitGroup
	for range 4 {
		group.Go(func() {
			for index := uint64(1); index <= entries; index++ {
				if err := b.machine.WaitApplied(t.Context(), index); err != nil {
					t.Error(err)
					return
				}
				if applied := b.machine.Applied().Index; applied < index {
					t.Errorf("waited for %d, and applied is %d", index, applied)
				}
				if _, _, err := b.store.Get("t", tidemark.SeqID(index)); err != nil {
					t.Errorf("waited for %d: %v", index, err)
					return
				}
			}
		})
	}
	for index := uint64(1); index <= entries; index++ {
		b.mustApply(entryOf(index, appendOf("t", fmt.Sprint(index), "x")))
	}
	group.Wait()
}

// A call that is larger than one store batch is applied in several batches, which end between
// entries.
func TestLargeCalls(t *testing.T) {
	t.Parallel()
	b := newBench(t, crashfs.New())
	payload := strings.Repeat("x", rule1PayloadBytes)
	entries := make([]raftlog.Entry, 40)
	for i := range entries {
		entries[i] = entryOf(uint64(i+1), appendOf("t", fmt.Sprint(i), payload))
	}
	unknown := raftlog.Entry{Index: 41, Term: 1}
	if _, err := b.apply(append(entries, unknown)...); err == nil {
		t.Error("an unknown kind of entry did not stop the machine")
	}
	// 32 payloads of 256 KiB are just over 8 MiB with their fields.
	if applied := b.machine.Applied().Index; applied != 32 {
		t.Errorf("%d entries are in the store batches before the one with the fault, want 32", applied)
	}
	b.reopen()
	results := b.mustApply(entries...)
	for i, result := range results {
		if i < 32 {
			if result != nil {
				t.Errorf("entry %d was applied twice: %+v", i+1, result)
			}
		} else if r := result[0].(AppendResult); r.SeqID != tidemark.SeqID(i+1) || r.Err != nil {
			t.Errorf("entry %d: %+v", i+1, r)
		}
	}
}
