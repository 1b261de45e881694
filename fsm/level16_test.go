//go:build !race

package fsm

import (
	"errors"
	"flag"
	"fmt"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"tidemark"
	"tidemark/internal/raftlog"
)

const level16Fixture = "testdata/level-16.snapshot"

var writeLevel16 = flag.Bool("write-level-16", false, "write "+level16Fixture+" if it is missing")

// drift makes each kind of disagreement that a cluster below LevelDialogs allows.
func drift() [][]byte {
	return [][]byte{
		joinOf("conv/deaf", "bob"), SetRecipients{"conv/deaf", tidemark.RecipientChange{Replace: true}}.Encode(),
		joinOf("conv/unlisted", "bob"), leaveOf("bob", "conv/unlisted"), fanOutTo("conv/unlisted", "m"),
		joinOf("conv/hidden", "bob"), fanOutTo("conv/hidden", "m"), floorOf("bob", "conv/hidden", 2),
		floorOf("bob#tidemark.hidden", "conv/hidden", 2),
		appendOf("plain", "m", ""), floorOf("bob", "plain", 1),
		settingOf("bob", "plain", "1", true), settingOf("bob", "conv/unlisted", "2", true),
	}
}

// wantRepaired expects that bob has unmuted conv/unlisted since drift.
func (b *bench) wantRepaired() {
	b.t.Helper()
	bob := b.copyOf("bob")
	b.next(fanOutTo("conv/deaf", "later"))
	bob.wantChanges(b, "a message", 1, 1)
	want := tidemark.UnreadTotals{Unread: 3, Badge: 2, UnreadDialogs: 3, BadgeDialogs: 2}
	if bob.has.Totals != want || !bob.dialogs["conv/hidden"].Hidden || b.lastOf("inbox/bob").ID != "later" {
		b.t.Errorf("bob has the totals %+v, and the dialogs %+v", bob.has.Totals, bob.dialogs)
	}
}

func TestReconcilingGoesOnAfterCrashes(t *testing.T) {
	t.Parallel()
	b := newDialogBench(t, 15)
	b.next(joinOf("conv/large", manyUsers(700)...), leaveOf("u99", "conv/large"))
	b.next(drift()...)
	b.succeed(b.store.Sync())
	log := []raftlog.Entry{entryOf(4, RaiseLevel{Level: LevelDialogs}.Encode(), settingOf("bob", "conv/unlisted", "3", false))}
	for b.mustApply(log...); b.store.DialogsReady() != nil; b.mustApply(log...) {
		if _, err := b.store.Dialogs(dialogsOf("bob", 1), nil, false); !errors.Is(err, tidemark.ErrUpgradeIncomplete) {
			t.Fatalf("a list is answered too early: %v", err)
		}
		if len(log)%2 == 0 {
			b.succeed(b.store.Sync())
		}
		b.crash(vfs.CrashCloneCfg{})
		b.check()
		log = append(log, entryOf(uint64(4+len(log)), TendDialogs{}.Encode()))
	}
	if len(log) < 4 || len(b.listOf("u99")) != 1 {
		t.Errorf("after %d steps, u99 has the list %q", len(log), b.listOf("u99"))
	}
	b.wantRepaired()
}

func TestARecreatedDialogHasTheMarksThatAreLeft(t *testing.T) {
	t.Parallel()
	b := newDialogBench(t, 15)
	b.next(joinOf("conv/1", "ann", "bob"), fanOutTo("conv/1", "m"), floorOf("ann#tidemark.hidden", "conv/1", 2),
		readUpTo("bob#phone", "conv/1", 1), leaveOf("ann", "conv/1"), leaveOf("bob", "conv/1"))
	b.next(RaiseLevel{Level: LevelDialogs}.Encode())
	if ann, bob := b.copyOf("ann").dialogs["conv/1"], b.copyOf("bob").dialogs["conv/1"]; !ann.Hidden || bob.Read != 1 {
		t.Errorf("ann has %+v, and bob %+v", ann.Dialog, bob.Dialog)
	}
}

func TestReconcilingWaitsForArchivedSettings(t *testing.T) {
	t.Parallel()
	for _, lost := range []bool{false, true} {
		b := newArchiveBench(t)
		fillArchivedSettings(b)
		archived, ok := b.next(RaiseLevel{Level: LevelDialogs}.Encode(), TendDialogs{}.Encode())[1].(ArchivedResult)
		if !ok || b.store.DialogsReady() == nil {
			t.Fatal("the step has not asked for the run")
		}
		if lost {
			b.next(TendDialogs{Number: archived.Run.Object.Number, Skip: archived.Run.Object.Last}.Encode())
		} else {
			b.next(Thaw{Object: archived.Run.Object.String(), Content: b.contents[archived.Run.Object]}.Encode(), TendDialogs{}.Encode())
		}
		if d := b.copyOf("bob").dialogs; d["conv/0"].Muted == lost || !d["conv/2"].Muted {
			t.Errorf("lost %t: the dialogs are %+v", lost, d)
		}
	}
}

func fillArchivedSettings(b *archiveBench) {
	b.do(RaiseLevel{Level: 15}.Encode(), NameCluster{ID: level15Owner.Cluster}.Encode(), TendArchive{Begin: true}.Encode())
	b.do(inEach(3, func(id tidemark.TimelineID) []byte { return joinOf(id, "bob") })...)
	b.do(inEach(3, func(id tidemark.TimelineID) []byte { return settingOf("bob", id, string(id), true) })...)
	b.archive("settings/bob")
}

// What was stored at feature level 16 opens, and the same log still makes the same records.
func TestLevel16Fixture(t *testing.T) {
	t.Parallel()
	today := newDialogBench(t, 15)
	today.next(drift()...)
	today.next(RaiseLevel{Level: 16}.Encode(), settingOf("bob", "conv/unlisted", "3", false), someJoin.Encode(),
		joinOf("c", "ann"), removalOf("c", "bob"), updateOf("ann", tidemark.DialogUpdate{
			Timeline: "c", Muted: new(true), MutedUntil: 99e9, Pinned: new(true), MarkedUnread: new(true),
			SetAttributes: tidemark.Attributes{{Key: "k", Value: "v"}},
		}))
	b := storedIn(t, level16Fixture, *writeLevel16, today)
	_, got := splitApplied(b.dump())
	if _, want := splitApplied(today.dump()); got != want {
		t.Errorf("the stored records are\n%s\nand today's\n%s", got, want)
	}
	b.wantRepaired()
	d := b.copyOf("ann").dialogs["c"].Dialog
	if d.MutedUntil != 99e9 || !d.Pinned || !d.MarkedUnread || fmt.Sprint(d.Attributes) != "[{k v}]" {
		t.Errorf("ann has %+v", d)
	}
	always, err := b.store.AlwaysFansOut("c")
	if result := b.next(appendOf("c", "m", ""))[0].(AppendResult); err != nil || !always || result.Inboxes != 1 {
		t.Errorf("a plain append has the result %+v; always %t, %v", result, always, err)
	}
}
