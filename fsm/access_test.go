package fsm

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"reflect"
	"slices"
	"testing"
	"time"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/testbed/crashfs"
)

func accessBench(t *testing.T) *bench {
	b := newBench(t, crashfs.New())
	b.next(RaiseLevel{Level: Level}.Encode())
	return b
}

func granting(action tidemark.AccessAction, subject tidemark.Subject, verbs tidemark.Verbs, deny bool) ChangeAccess {
	return ChangeAccess{AccessChange: tidemark.AccessChange{Action: action,
		Grant: tidemark.Grant{Subject: subject, Verbs: verbs, Deny: deny}}}
}

func changing(action tidemark.AccessAction, principal tidemark.Principal, name string, hash byte) ChangeAccess {
	return ChangeAccess{AccessChange: tidemark.AccessChange{Action: action, Principal: principal, Name: name,
		Hash: tidemark.KeyHash{hash}}}
}

func (b *bench) records() []tidemark.AccessRecord {
	return slices.Collect(b.store.Access().Records("", ""))
}

// All steps are in one entry, so each must see those before it. The rules in memory are those on the disk.
func TestChangesOfAccess(t *testing.T) {
	t.Parallel()
	const admin, grant, revoke = tidemark.VerbAdmin, tidemark.GrantVerbs, tidemark.RevokeVerbs
	first := changing(tidemark.RevokeKey, "", "none", 0)
	first.FirstAdmin = "nobody"
	claim := changing(tidemark.CreateKey, "root", "k", 1)
	claim.FirstAdmin = "root"
	late := granting(grant, "a", tidemark.VerbRead|tidemark.VerbTail, false)
	late.FirstAdmin = "late"
	steps := []struct {
		change ChangeAccess
		want   error
	}{
		{first, tidemark.ErrAccessRecordNotFound}, // and makes no admin
		{claim, nil},
		{late, nil}, // and makes no admin
		{granting(revoke, "a", tidemark.VerbRead|tidemark.VerbAck, false), tidemark.ErrAccessRecordNotFound},
		{granting(revoke, "a", tidemark.VerbRead, true), tidemark.ErrAccessRecordNotFound},
		{granting(revoke, "a", tidemark.VerbRead, false), nil},
		{granting(revoke, "root", admin, false), tidemark.ErrLastAdmin},
		{granting(grant, "root", admin, true), tidemark.ErrLastAdmin},
		{changing(tidemark.RevokePrincipal, "root", "", 0), tidemark.ErrLastAdmin},
		{granting(grant, "role:ops", admin, false), nil},
		{granting(revoke, "root", admin, false), tidemark.ErrLastAdmin}, // nobody has the role
		{changing(tidemark.AssignRole, "carol", "ops", 0), nil},
		{changing(tidemark.RevokePrincipal, "root", "", 0), nil},
		{granting(revoke, "root", admin, false), nil},
		{changing(tidemark.UnassignRole, "carol", "ops", 0), tidemark.ErrLastAdmin},
		{granting(grant, "role:banned", admin, true), nil},
		{changing(tidemark.AssignRole, "carol", "banned", 0), tidemark.ErrLastAdmin},
		{changing(tidemark.UnassignRole, "carol", "banned", 0), tidemark.ErrAccessRecordNotFound},
		{changing(tidemark.CreateKey, "a", "k", 2), tidemark.ErrKeyExists},
		{changing(tidemark.CreateKey, "a", "other", 1), tidemark.ErrKeyExists},
		{changing(tidemark.CreateKey, "a", "other", 0), tidemark.ErrInvalid},
		{changing(tidemark.CreateKey, "a\x00", "other", 2), tidemark.ErrInvalid},
		{changing(tidemark.RotateKey, "", "other", 2), tidemark.ErrAccessRecordNotFound},
	}
	var commands [][]byte
	for _, step := range steps {
		commands = append(commands, step.change.Encode())
	}
	b := accessBench(t)
	for i, result := range b.next(commands...) {
		if err := result.(ChangeAccessResult).Err; !errors.Is(err, steps[i].want) {
			t.Errorf("step %d, %s %s: got %v, want %v", i, steps[i].change.Action, &steps[i].change.AccessChange, err,
				steps[i].want)
		}
	}
	before := b.records()
	if rules := b.store.Access(); len(before) != 6 || rules.Permissions("a").OnCluster() != tidemark.VerbTail ||
		!rules.IsAdmin("carol") {
		t.Errorf("there are %d records", len(before))
	}
	if b.reopen(); !reflect.DeepEqual(b.records(), before) {
		t.Errorf("after a restart: %v", b.records())
	}
	other := accessBench(t)
	other.next(granting(grant, "stale", admin, false).Encode())
	copyState(t, b, other)
	if !reflect.DeepEqual(other.records(), before) {
		t.Errorf("after a snapshot: %v", other.records())
	}
}

func copyState(t *testing.T, from, to *bench) {
	t.Helper()
	snapshot, err := from.machine.OpenSnapshot()
	if err != nil {
		t.Fatal(err)
	}
	defer snapshot.Close()
	incoming, err := to.machine.ReceiveSnapshot()
	if err == nil {
		_, err = io.Copy(incoming, snapshot)
	}
	if err == nil {
		_, err = incoming.Finish()
	}
	if err = cmp.Or(err, to.machine.InstallSnapshot(incoming)); err != nil {
		t.Fatal(err)
	}
}

func TestRotationNeverProlongsAKey(t *testing.T) {
	t.Parallel()
	b := accessBench(t)
	create, rotate := changing(tidemark.CreateKey, "a", "k", 1), changing(tidemark.RotateKey, "", "k", 2)
	create.Lifetime, rotate.Overlap = time.Minute, time.Hour
	b.next(create.Encode(), rotate.Encode())
	key, old := b.store.Access().Key(tidemark.KeyHash{1})
	if key == nil || key.Principal != "a" || old.Expires != old.Issued+tidemark.Time(time.Minute) ||
		key.Current.Expires != 0 {
		t.Fatalf("got %+v", key)
	}
	b.next(changing(tidemark.RotateKey, "", "k", 3).Encode())
	for hash, want := range map[byte]bool{1: false, 2: false, 3: true} {
		if key, _ := b.store.Access().Key(tidemark.KeyHash{hash}); key != nil != want {
			t.Errorf("after a rotation without overlap, secret %d works: %v", hash, !want)
		}
	}
}

func TestARotatedSecretEndsWithTheOverlap(t *testing.T) {
	t.Parallel()
	for _, lifetime := range []time.Duration{0, 24 * time.Hour} {
		b := accessBench(t)
		create, rotate := changing(tidemark.CreateKey, "a", "k", 1), changing(tidemark.RotateKey, "", "k", 2)
		create.Lifetime, rotate.Overlap = lifetime, time.Hour
		b.next(create.Encode(), rotate.Encode())
		key, old := b.store.Access().Key(tidemark.KeyHash{1})
		if key == nil || old.Expires != key.Current.Issued+tidemark.Time(rotate.Overlap) {
			t.Errorf("a key with the lifetime %v becomes %+v", lifetime, key)
		}
	}
}

// A change that an admin has sent before it lost its rights does not apply after that.
func TestFormerAdminsChangeNothing(t *testing.T) {
	t.Parallel()
	for name, loss := range map[string]ChangeAccess{
		"grant":     granting(tidemark.RevokeVerbs, "eve", tidemark.VerbAdmin, false),
		"key":       changing(tidemark.RevokeKey, "", "k", 0),
		"principal": changing(tidemark.RevokePrincipal, "eve", "", 0),
	} {
		before, after := changing(tidemark.CreateKey, "a", "before", 2), changing(tidemark.CreateKey, "eve", "after", 3)
		before.Author = Author{Principal: "eve", Key: tidemark.KeyHash{1}}
		after.Author = before.Author
		results := accessBench(t).next(
			granting(tidemark.GrantVerbs, "root", tidemark.VerbAdmin, false).Encode(),
			granting(tidemark.GrantVerbs, "eve", tidemark.VerbAdmin, false).Encode(),
			changing(tidemark.CreateKey, "eve", "k", 1).Encode(), before.Encode(), loss.Encode(), after.Encode())
		if results[3].(ChangeAccessResult).Err != nil ||
			!errors.Is(results[5].(ChangeAccessResult).Err, tidemark.ErrPermissionDenied) {
			t.Errorf("after the loss of its %s: %v", name, results)
		}
	}
}

func TestRevocationWhileTheClusterClockIsBehind(t *testing.T) {
	t.Parallel()
	b := accessBench(t)
	revocation := changing(tidemark.RevokePrincipal, "a", "", 0)
	revocation.WallTime = 1 << 62
	b.next(changing(tidemark.CreateKey, "a", "old", 1).Encode(), revocation.Encode(),
		changing(tidemark.CreateKey, "a", "new", 2).Encode())
	rules := b.store.Access()
	_, older := rules.Key(tidemark.KeyHash{1})
	_, newer := rules.Key(tidemark.KeyHash{2})
	if !rules.Revoked("a", revocation.WallTime) || !rules.Revoked("a", older.Issued) ||
		rules.Revoked("a", newer.Issued) {
		t.Errorf("revoked up to %d; the keys are of %d and %d", rules.NotBefore("a"), older.Issued, newer.Issued)
	}
}

func TestLimitsOfAccess(t *testing.T) {
	t.Parallel()
	var commands [][]byte
	for i := range tidemark.MaxSubjectGrants + 1 {
		c := granting(tidemark.GrantVerbs, "a", tidemark.VerbRead, false)
		c.Grant.Scope = fmt.Sprint(i)
		commands = append(commands, c.Encode())
	}
	for i := range tidemark.MaxRoles + 1 {
		commands = append(commands, changing(tidemark.AssignRole, "a", fmt.Sprint(i), 0).Encode())
	}
	for i, result := range accessBench(t).next(commands...) {
		if err := result.(ChangeAccessResult).Err; errors.Is(err,
			tidemark.ErrInvalid) != (i == tidemark.MaxSubjectGrants || i == len(commands)-1) {
			t.Errorf("command %d: %v", i, err)
		}
	}
}

func TestActsAreRecordedWithTheirOutcomes(t *testing.T) {
	t.Parallel()
	b := accessBench(t)
	deletion := func(id tidemark.MessageID) []byte {
		return Act{ID: id, Who: "alice", Action: "delete", Detail: "t",
			Command: DeleteTimeline{Timeline: "t"}.Encode()}.Encode()
	}
	backup := Act{ID: "3", Who: "bob", Action: "backup", Detail: "full", Outcome: "begun"}.Encode()
	results := b.next(appendOf("t", "m", "x"), deletion(""), deletion("1"), deletion("2"), backup, backup)
	if !errors.Is(results[1].(ActResult).Err, tidemark.ErrInvalid) || results[2].(DeleteTimelineResult).Err != nil ||
		!errors.Is(results[3].(DeleteTimelineResult).Err, tidemark.ErrTimelineNotFound) {
		t.Errorf("got %+v", results)
	}
	page, err := b.store.Read(query.Range{Timeline: tidemark.AuditTrail, Start: query.StartSeq, Seq: 1,
		Direction: query.Forward, Limit: 9, MaxBytes: 1 << 20})
	var got []string
	for _, m := range page.Messages {
		got = append(got, fmt.Sprintf("%s %s %s", m.Sender, m.Type, m.Payload))
	}
	if want := []string{"alice delete t: done", "alice delete t: refused", "bob backup full: begun"}; err != nil ||
		!slices.Equal(got, want) {
		t.Errorf("got %q, %v", got, err)
	}
	if b.grows(deletion("1")) || b.grows(backup) || !b.grows(Act{Command: someImport.Encode()}.Encode()) {
		t.Error("an act grows as its command does")
	}
}

// A restored cluster says so in the trail that it has inherited.
func TestRestoresAreRecorded(t *testing.T) {
	t.Parallel()
	b := accessBench(t)
	b.next(Act{ID: "1", Action: "backup", Outcome: Done}.Encode())
	applied := b.machine.Applied()
	applied.Parent = tidemark.Position{History: tidemark.History{Cluster: tidemark.ClusterID{1}, Epoch: 1},
		Index: applied.Index}
	if err := b.machine.SetMembership(applied); err != nil {
		t.Fatal(err)
	}
	b.next(NameCluster{tidemark.ClusterID{2}}.Encode(), NameCluster{tidemark.ClusterID{3}}.Encode())
	head, _, _ := b.store.GetHead(tidemark.AuditTrail)
	if m, _, err := b.store.Get(tidemark.AuditTrail, 2); err != nil || m.Type != "restore" || head.Last != 2 {
		t.Errorf("got %+v of %d, %v", m, head.Last, err)
	}
}
