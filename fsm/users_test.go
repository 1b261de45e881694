//go:build !race

package fsm

import (
	"errors"
	"flag"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"tidemark"
	"tidemark/internal/auth/access"
	"tidemark/internal/erasure"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
	"tidemark/pebblestore"
	"tidemark/testbed/depth"
	"tidemark/testbed/wait"
)

const (
	level18Fixture = "testdata/level-18.snapshot"
	longUser       = "user:with-a-name-that-is-hashed"
)

var writeLevel18 = flag.Bool("write-level-18", false, "write "+level18Fixture+" if it is missing")

// sentBy returns an append whose id is unique for the timeline, the sender and n.
func sentBy(sender, timeline string, n int) Append {
	d := draft(timeline, fmt.Sprint(sender, "-", n), "text")
	d.Sender = sender
	return Append{Draft: d}
}

func silently(a Append) Append {
	a.Draft.Attributes = tidemark.Attributes{{Key: tidemark.SilentAttribute}}
	return a
}

func deliveredTo(inbox tidemark.TimelineID, a Append) Append {
	a.FanOut.Inboxes = []tidemark.TimelineID{inbox}
	return a
}

// traces returns what the search finds of a user, and how many steps it took.
func (b *bench) traces(user tidemark.Principal) (found string, steps int) {
	b.t.Helper()
	var lines []string
	for page := (query.TracePage{More: true}); page.More; steps++ {
		var err error
		page, err = b.store.Traces(user, page.Next)
		b.succeed(err)
		for _, t := range page.Traces {
			lines = append(lines, fmt.Sprint(t.Timeline, t.Sent, t.Readers, t.Recipient))
		}
	}
	return strings.Join(lines, "; "), steps
}

func (b *bench) chores() erasure.Chores {
	b.t.Helper()
	chores, err := b.store.UserChores()
	b.succeed(err)
	return chores
}

// leaveTraces leaves each kind of trace of a user. Three others follow it, so that it is in no head.
func leaveTraces(user string) [][]byte {
	inbox := tidemark.InboxOf(tidemark.Principal(user))
	commands := [][]byte{
		joinOf("left", tidemark.Principal(user)), sentBy(user+"#phone", "left", 0).Encode(),
		removalOf("left", tidemark.Principal(user)),
		silently(sentBy(user, "silent", 0)).Encode(),
		deliveredTo("inbox/ann", sentBy(user, "source", 0)).Encode(), sentBy(user, "inbox/ann", 1).Encode(),
		deliveredTo("digest", sentBy(user, "source", 2)).Encode(), sentBy(user, "digest", 3).Encode(),
		sentBy(user, "trimmed", 0).Encode(), Trim{"trimmed", 2}.Encode(),
		appendOf("read", "m", ""), readUpTo(user+"#tablet", "read", 1),
		SetRecipients{"set", tidemark.RecipientChange{Add: []tidemark.TimelineID{inbox}}}.Encode(),
	}
	for _, other := range []string{"ann", "cy", "di"} {
		commands = append(commands, sentBy(other, "left", 0).Encode(), sentBy(other, "trimmed", 0).Encode())
	}
	return append(commands, sentBy(user, "last", 0).Encode())
}

// wantTraces expects those of leaveTraces, and that a message after the trimmed one is found too.
func (b *bench) wantTraces(user string) {
	b.t.Helper()
	b.next(sentBy(user, "trimmed", 1).Encode())
	want := "left[1] [] false; silent[1] [] false; source[1 2] [] false; inbox/ann[2] [] false; digest[2] [] false; " +
		"trimmed[5] [] false; read[] [" + user + "#tablet] false; set[] [] true; last[1] [] false"
	if got, _ := b.traces(tidemark.Principal(user)); got != want {
		b.t.Errorf("the traces are\n%s\nwant\n%s", got, want)
	}
}

func unrelated(from, to int) (commands [][]byte) {
	for i := from; i < to; i++ {
		id := fmt.Sprint("other/", i)
		commands = append(commands, sentBy(fmt.Sprint("u", i%100), id, 0).Encode(),
			readUpTo(fmt.Sprintf("u%02d#phone", i%100), tidemark.TimelineID(id), 1))
	}
	return commands
}

func TestTheIndexHasEachTraceWhateverLevelWroteIt(t *testing.T) {
	t.Parallel()
	for _, level := range []uint32{LevelParticipants, LevelDialogs, LevelLean, LevelUserErasure} {
		for _, user := range []string{"bob", longUser} {
			b := newDialogBench(t, level)
			b.next(leaveTraces(user)...)
			b.next(RaiseLevel{Level: LevelUserErasure}.Encode())
			if chores := b.chores(); chores.Timelines != 0 {
				t.Fatalf("the index of a small store is incomplete: %+v", chores)
			}
			b.wantTraces(user)
		}
	}
}

func TestASearchCostsTheSameBesideManyTimelines(t *testing.T) {
	t.Parallel()
	cost := func(level uint32, others int) (seeks uint64, steps int) {
		b := newDialogBench(t, level)
		b.makeRoom() // or the number of tables depends on how far the compactions have come
		b.next(unrelated(0, others/2)...)
		b.next(leaveTraces("bob")...)
		b.next(unrelated(others/2, others)...)
		b.wantTraces("bob")
		b.reopen()
		// A lookup takes a seek until its filter is there.
		wait.Until(t, time.Minute, "the filters", func() bool { return b.store.Metrics().FiltersLoading == 0 })
		before := b.store.Metrics().TableSeeks
		_, steps = b.traces("bob")
		return b.store.Metrics().TableSeeks - before, steps
	}
	few, _ := cost(LevelUserErasure, 10)
	many, steps := cost(LevelUserErasure, 5000)
	scan, _ := cost(LevelLean, 5000)
	t.Logf("%d seeks beside 10 timelines, %d beside 5,000, and %d without the index", few, many, scan)
	if many > few+10 || steps != 1 || scan < 5000 {
		t.Errorf("%d seeks beside 10 timelines, %d in %d steps beside 5,000, and %d without the index", few, many, steps, scan)
	}
}

// indexKeys counts the entries of the index of users, with their twins.
func (b *bench) indexKeys() int {
	return len(regexp.MustCompile(`(?m)^2[89]`).FindAllString(b.dump(), -1))
}

func TestOnlyTheFirstMessageOfASenderIsIndexed(t *testing.T) {
	t.Parallel()
	b := newDialogBench(t, LevelUserErasure)
	round := func(n int) {
		for _, user := range []string{"ann", "bob", "cy#phone", "cy#laptop"} {
			b.next(deliveredTo("inbox/di", sentBy(user, "conv", n)).Encode(), silently(sentBy(user, "conv", -1-n)).Encode(),
				sentBy(user, "inbox/ed", n).Encode())
		}
	}
	index := func() []string { return regexp.MustCompile(`(?m)^2[89].*`).FindAllString(b.dump(), -1) }
	round(0)
	first := index() // a twin has the SeqID at which it was written
	round(1)
	round(2)
	if later := index(); len(first) != 3*3*2 || !slices.Equal(first, later) {
		t.Errorf("the first messages have written\n%q\nand now there is\n%q", first, later)
	}
}

func TestADeletionCleansTheIndexInSteps(t *testing.T) {
	t.Parallel()
	b := newDialogBench(t, LevelUserErasure)
	var commands [][]byte
	for i := range 10_500 {
		commands = append(commands, sentBy(fmt.Sprintf("u%05d", i), "channel", 0).Encode())
	}
	b.next(commands...)
	b.next(silently(sentBy("u10401", "channel", 1)).Encode(), joinOf("channel", "ann"))
	b.next(DeleteTimeline{Timeline: "channel"}.Encode())
	b.check()
	// The entries of these two are among the remains, and must outlast them.
	b.next(sentBy("u10400", "channel", 2).Encode(), silently(sentBy("u10401", "channel", 2)).Encode())
	if steps := b.cleanUp(); steps != 2 {
		t.Errorf("the rest took %d steps", steps)
	}
	for user, want := range map[tidemark.Principal]string{
		"u10400": "channel[10502] [] false", "u10401": "channel[10503] [] false", "u10402": "",
	} {
		if got, _ := b.traces(user); got != want {
			t.Errorf("%s has the traces %q, want %q", user, got, want)
		}
	}
	if n := b.indexKeys(); n != 4 {
		t.Errorf("the index has %d keys", n)
	}
}

func TestOlderDataIsIndexedInStepsAndFoundMeanwhile(t *testing.T) {
	t.Parallel()
	b := newDialogBench(t, LevelLean)
	b.next(unrelated(0, 1200)...)
	var crowd [][]byte
	for i := range 2500 {
		crowd = append(crowd, sentBy(fmt.Sprint("c", i), "crowd", 0).Encode(), sentBy(fmt.Sprint("c", i), "inbox/crowd", 0).Encode())
	}
	b.next(crowd...)
	b.next(leaveTraces("bob")...)
	b.next(unrelated(1200, 2400)...)
	b.succeed(b.store.Sync())
	want, _ := b.traces("bob")
	want += "; new[1] [] false"
	start := b.machine.Applied().Index + 1
	log := []raftlog.Entry{entryOf(start, RaiseLevel{Level: LevelUserErasure}.Encode(), sentBy("bob", "new", 0).Encode())}
	for b.mustApply(log...); b.chores().Timelines > 0; b.mustApply(log...) {
		if got, _ := b.traces("bob"); got != want {
			t.Fatalf("after %d steps the traces are\n%s\nwant\n%s", len(log), got, want)
		}
		b.check()
		if len(log)%2 == 0 {
			b.succeed(b.store.Sync())
		}
		b.crash(vfs.CrashCloneCfg{})
		log = append(log, entryOf(start+uint64(len(log)), TendUsers{}.Encode()))
	}
	if got, steps := b.traces("bob"); got != want || steps != 1 || len(log) < 4 {
		t.Errorf("after %d steps the traces take %d steps, and are\n%s", len(log), steps, got)
	}
}

func TestArchivedSendersAreIndexedWithoutTheArchive(t *testing.T) {
	t.Parallel()
	b := newArchiveBench(t)
	b.do(RaiseLevel{Level: LevelLean}.Encode(), NameCluster{ID: level15Owner.Cluster}.Encode(), TendArchive{Begin: true}.Encode())
	b.do(silently(sentBy("bob", "conv", 0)).Encode(), sentBy("cy", "conv", 0).Encode(), sentBy("ann", "conv", 0).Encode())
	b.archive("conv")
	b.do(RaiseLevel{Level: LevelUserErasure}.Encode())
	b.check()
	for object, content := range b.contents {
		b.do(Thaw{Object: object.String(), Content: content}.Encode())
	}
	bob, _ := b.traces("bob")
	cy, _ := b.traces("cy")
	if len(b.contents) != 1 || bob != "conv[1] [] false" || cy != "conv[2] [] false" {
		t.Errorf("after the thaw of %d runs, bob has the traces %q, and cy %q", len(b.contents), bob, cy)
	}
}

func TestCheckFindsASenderThatTheIndexLacks(t *testing.T) {
	t.Parallel()
	for _, command := range [][]byte{
		sentBy("bob", "conv", 0).Encode(), silently(sentBy("bob", "conv", 0)).Encode(), joinOf("conv", "bob"),
	} {
		b := newDialogBench(t, LevelLean)
		b.next(command)
		alter := func(change func(*pebblestore.Batch)) {
			batch := b.store.NewBatch()
			change(batch)
			batch.SetApplied(b.store.Applied())
			b.succeed(batch.Commit())
		}
		alter(func(batch *pebblestore.Batch) { batch.SetLevel(LevelUserErasure) })
		if _, err := b.store.Check(nil); !errors.Is(err, tidemark.ErrCorrupt) || !strings.Contains(err.Error(), `"bob"`) {
			t.Errorf("the check says %v", err)
		}
		alter(func(batch *pebblestore.Batch) { b.succeed(batch.BeginUserIndex()) })
	}
}

func (b *bench) erasure(command []byte) ErasureResult { return b.next(command)[0].(ErasureResult) }

func TestAJobIsStartedOnceAndForgetsItsUser(t *testing.T) {
	t.Parallel()
	b := newDialogBench(t, LevelLean)
	start := EraseUser{User: longUser}.Encode()
	if err := b.erasure(start).Err; !errors.Is(err, tidemark.ErrUpgradeIncomplete) {
		t.Errorf("below the level: %v", err)
	}
	b.next(RaiseLevel{Level: LevelUserErasure}.Encode())
	first := b.erasure(start).Job
	record := RecordErasure{User: longUser, Version: first.Version, Progress: erasure.Progress{Phase: erasure.Searching, Messages: 7}}
	second := b.erasure(record.Encode()).Job
	if err := b.erasure(record.Encode()).Err; !errors.Is(err, tidemark.ErrInvalid) {
		t.Errorf("the record of a former leader: %v", err)
	}
	again := b.erasure(start).Job
	if again.Version != second.Version || again.Progress != second.Progress || len(b.chores().Running) != 1 {
		t.Errorf("a second start makes %+v of %+v", again, second)
	}
	b.reopen()
	record.Version = second.Version
	record.Progress = erasure.Progress{Phase: erasure.Done, Messages: 8, Searched: 2, Total: 2, Damage: "lost"}
	repeated := b.erasure(record.Encode()).Job
	if repeated.Progress != (erasure.Progress{Messages: 8}) || repeated.Started != first.Started {
		t.Fatalf("after a second start, the end of the first pass makes %+v", repeated)
	}
	record.Version = repeated.Version
	ended := b.erasure(record.Encode()).Job.Ended
	if chores := b.chores(); len(chores.Running) > 0 || chores.OldestEnd != ended || strings.Contains(b.dump(), fmt.Sprintf("%x", longUser)) {
		t.Errorf("after the end there is %+v, and\n%s", chores, b.dump())
	}
	for _, before := range []tidemark.Time{ended, ended + 1} {
		b.next(TendUsers{ForgetBefore: before}.Encode())
		if job, _, err := b.store.Erasure(longUser); err != nil || (job == nil) != (before > ended) {
			t.Errorf("of the jobs before %d, %+v is left; %v", before, job, err)
		}
	}
}

func TestJobsThatWaitHoldUpNoLaterOne(t *testing.T) {
	t.Parallel()
	b := newDialogBench(t, LevelUserErasure)
	for i := range 200 {
		job := b.erasure(EraseUser{User: tidemark.Principal(fmt.Sprint("u", i))}.Encode()).Job
		b.succeed(b.erasure(RecordErasure{User: job.User, Version: job.Version, Outage: "down"}.Encode()).Err)
	}
	b.next(EraseUser{User: "late"}.Encode())
	running := b.chores().Running
	if len(running) != 64+1 || !slices.ContainsFunc(running, func(j erasure.Job) bool { return j.User == "late" }) {
		t.Errorf("the leader gets %d jobs, of which the last is %+v", len(running), running[len(running)-1])
	}
}

func TestSignOutLeavesRoomForAdmins(t *testing.T) {
	depth.Only(t)
	t.Parallel()
	records := []tidemark.AccessRecord{
		{Grant: &tidemark.Grant{Subject: "root", Verbs: tidemark.VerbAdmin}},
		{Grant: &tidemark.Grant{Subject: "backend", Verbs: tidemark.VerbSignOut, Scope: "user:"}},
	}
	for i := 1_000_000; len(records) < 900_000-1; i++ {
		revocation := &tidemark.Revocation{Principal: tidemark.Principal(fmt.Sprint("user:", i)), NotBefore: 1}
		records = append(records, tidemark.AccessRecord{Revocation: revocation})
	}
	rules := access.NewRules(records...)
	for _, step := range []struct {
		author, revoked tidemark.Principal
		want            error
	}{
		{"backend", "user:ann", nil},
		{"backend", "user:bob", tidemark.ErrInvalid},
		{"backend", "user:ann#phone", tidemark.ErrInvalid},
		{"backend", "user:ann", nil}, // it has a record
		{"root", "user:bob", nil},
	} {
		change := changing(tidemark.RevokePrincipal, step.revoked, "", 0)
		change.Author = Author{Principal: step.author, Issued: 1}
		edits, err := planAccess(rules, &change, 2)
		if !errors.Is(err, step.want) {
			t.Errorf("%s revokes %s beside %d records: %v", step.author, step.revoked, rules.Len(), err)
		}
		for _, edit := range edits {
			rules = edit.on(rules)
		}
	}
}

// A command that was on its way when its author lost the right must change nothing.
func TestTheVerbsOnUsersAreJudgedInLogOrder(t *testing.T) {
	t.Parallel()
	verbs := granting(tidemark.GrantVerbs, "backend", tidemark.UserVerbs, false)
	verbs.Grant.Scope = "user:"
	lost := verbs
	lost.Action = tidemark.RevokeVerbs
	backend := Author{Principal: "backend", Issued: 1}
	signOut := changing(tidemark.RevokePrincipal, "user:bob#phone", "", 0)
	signOut.Author = backend
	for name, meanwhile := range map[string][]byte{
		"nothing":               Noop{}.Encode(),
		"the grant is revoked":  lost.Encode(),
		"the author is revoked": changing(tidemark.RevokePrincipal, "backend", "", 0).Encode(),
		"the user is an admin":  granting(tidemark.GrantVerbs, "user:bob", tidemark.VerbAdmin, false).Encode(),
		"the user gets a key":   changing(tidemark.CreateKey, "user:bob", "k", 1).Encode(),
	} {
		b := accessBench(t)
		results := b.next(verbs.Encode(), meanwhile, signOut.Encode(), EraseUser{"user:bob", backend, 0}.Encode())
		for _, err := range []error{results[2].(ChangeAccessResult).Err, results[3].(ErasureResult).Err} {
			if name == "nothing" && err != nil || name != "nothing" && !errors.Is(err, tidemark.ErrPermissionDenied) {
				t.Errorf("%s: %v", name, err)
			}
		}
	}
}

// What was stored at feature level 18 opens, its pending work goes on, and the same log still makes the same records.
func TestLevel18Fixture(t *testing.T) {
	t.Parallel()
	today := newDialogBench(t, 17)
	many := SetRecipients{Timeline: "large"}
	for part := range 2 { // so many leave the next timeline to another step
		many.Change.Add = nil
		for i := range 1000 {
			many.Change.Add = append(many.Change.Add, tidemark.TimelineID(fmt.Sprint("x", part, i+1000)))
		}
		today.next(many.Encode())
	}
	today.next(sentBy("cy", "old", 0).Encode())
	verbs := granting(tidemark.GrantVerbs, "backend", tidemark.UserVerbs, false)
	verbs.Grant.Scope = "user:"
	today.next(RaiseLevel{Level: 18}.Encode(), verbs.Encode())
	today.next(leaveTraces(longUser)...)
	for user, phase := range []erasure.Phase{erasure.Searching, erasure.Done} {
		record := someRecord
		record.User = tidemark.Principal(fmt.Sprint("user:", user))
		record.Version = today.erasure(EraseUser{record.User, Author{Principal: "backend", Issued: 1}, 0}.Encode()).Job.Version
		record.Progress.Phase = phase
		today.succeed(today.erasure(record.Encode()).Err)
	}
	b := storedIn(t, level18Fixture, *writeLevel18, today)
	_, got := splitApplied(b.dump())
	if _, want := splitApplied(today.dump()); got != want {
		t.Errorf("the stored records are\n%s\nand today's\n%s", got, want)
	}
	c := b.chores()
	if c.Timelines != 2 || len(c.Running) != 1 || c.Running[0].Actor != "backend" || c.Running[0].Total != 10 || c.OldestEnd == 0 {
		t.Errorf("the chores are %+v", c)
	}
	b.next(TendUsers{}.Encode())
	b.wantTraces(longUser)
	if cy, _ := b.traces("cy"); b.chores().Timelines != 0 || !strings.HasPrefix(cy, "old[1]") {
		t.Errorf("cy has the traces %q, and the chores are %+v", cy, b.chores())
	}
	if verbs := b.store.Access().Permissions("backend").OnUser("user:bob"); verbs != tidemark.UserVerbs {
		t.Errorf("the backend has %v", verbs)
	}
}
