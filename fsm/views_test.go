//go:build !race

package fsm

import (
	"errors"
	"flag"
	"fmt"
	"testing"

	"tidemark"
	"tidemark/internal/erasure"
	"tidemark/internal/query"
)

const viewsFixture = "testdata/level-22-views.snapshot"

var writeViews = flag.Bool("write-views", false, "write "+viewsFixture+" if it is missing")

func forUser(sender string, timeline, id string) Append {
	a := Append{Draft: draft(timeline, id, "text"), AsUser: true}
	a.Draft.Sender = sender
	return a
}

func boundRead(reader tidemark.ReaderID, id tidemark.TimelineID, binding query.Binding) Ack {
	return Ack{Reader: reader, Items: []AckItem{{Timeline: id, Read: seq(1), Binding: binding}}}
}

// withRemovals has Ann in conv/1 from the start, Dave from its second message on, and Bob until then. conv/2 was Ann's,
// and is deleted. room/1 never had participants.
func withRemovals(t *testing.T, level uint32) *bench {
	b := newDialogBench(t, level)
	b.next(joinOf("conv/1", "ann", "bob"), appendOf("conv/1", "m1", "first"), removalOf("conv/1", "bob"),
		joinOf("conv/1", "dave"), appendOf("conv/1", "m2", "second"), appendOf("room/1", "m1", "plain"),
		joinOf("conv/2", "ann"), DeleteTimeline{Timeline: "conv/2"}.Encode())
	return b
}

// viewAs returns the first SeqID that a call gets which names a user, or how it fails.
func (b *bench) viewAs(user tidemark.Principal, binding query.Binding, id tidemark.TimelineID) string {
	viewer := query.Viewer{User: user, Named: user != "", Binding: binding.In}
	page, err := b.store.SeenBy(viewer).Read(query.Range{Timeline: id, Limit: 10, MaxBytes: 1 << 10})
	switch {
	case errors.Is(err, tidemark.ErrPermissionDenied):
		return "denied"
	case errors.Is(err, tidemark.ErrTimelineNotFound):
		return "missing"
	}
	b.succeed(err)
	return fmt.Sprint(page.Head.First)
}

func (b *bench) wantViews(binding query.Binding, id tidemark.TimelineID, want string) {
	b.t.Helper()
	var got []string
	for _, user := range []tidemark.Principal{"ann", "dave", "bob", "eve", ""} {
		got = append(got, b.viewAs(user, binding, id))
	}
	if fmt.Sprint(got) != "["+want+"]" {
		b.t.Errorf("with the binding %d, ann, dave, bob, eve and nobody get %v of %s, want %s", binding, got, id, want)
	}
}

func TestWhoseViewACallHas(t *testing.T) {
	t.Parallel()
	today := withRemovals(t, LevelViews)
	today.next(ChangeAccess{AccessChange: tidemark.AccessChange{Action: tidemark.GrantVerbs, Grant: tidemark.Grant{
		Subject: "frontend", Verbs: tidemark.VerbRead, Scope: "conv/", AsUser: true,
	}}, FirstAdmin: "admin", Author: Author{Principal: "admin"}}.Encode())
	b := storedIn(t, viewsFixture, *writeViews, today)
	if p := b.store.Access().Permissions("frontend"); p.On("conv/1") != 0 || p.ForUsers().On("conv/1") == 0 {
		t.Error("the grant is lost, or has become an ordinary one")
	}
	b.wantViews(query.IfKnown, "conv/1", "1 2 denied 1 1")
	b.wantViews(query.InConversations, "conv/1", "1 2 denied denied denied")
	b.wantViews(query.InConversations, "room/1", "1 1 1 1 1")
	b.wantViews(query.InConversations, "room/2", "missing missing missing missing missing")
	b.wantViews(query.AsParticipant, "room/1", "denied denied denied denied denied")

	// A deleted conversation stays one, also when an append has created its timeline again.
	b.wantViews(query.InConversations, "conv/2", "denied denied denied denied denied")
	b.wantOutcome(forUser("ann", "conv/2", "back"), tidemark.ErrPermissionDenied)
	b.next(appendOf("conv/2", "again", "text"))
	b.wantViews(query.InConversations, "conv/2", "denied denied denied denied denied")
	b.wantViews(query.IfKnown, "conv/2", "denied 1 1 1 1")

	// A removal outlasts the user's inbox and the timeline, and ends with the user's erasure.
	b.next(DeleteTimeline{Timeline: "inbox/bob"}.Encode())
	b.wantViews(query.IfKnown, "conv/1", "1 2 denied 1 1")
	b.check()
	job := b.erasure(EraseUser{User: "bob"}.Encode()).Job
	b.next(RecordErasure{User: "bob", Version: job.Version, Progress: erasure.Progress{Phase: erasure.Done}}.Encode())
	b.wantViews(query.IfKnown, "conv/1", "1 2 1 1 1")
	b.wantViews(query.IfKnown, "conv/2", "denied 1 1 1 1")
	b.reopen()
	b.check()
}

func TestARemovalOfAnEarlierLevelCounts(t *testing.T) {
	t.Parallel()
	b := withRemovals(t, LevelViews-1)
	b.wantViews(query.IfKnown, "conv/1", "1 2 denied 1 1")
	b.wantOutcome(boundRead("bob", "conv/1", query.Whole), nil) // as an old log entry has done
	b.next(RaiseLevel{Level: LevelViews}.Encode())
	b.wantOutcome(boundRead("bob", "conv/1", query.IfKnown), tidemark.ErrPermissionDenied)
	b.wantOutcome(boundRead("indexer", "conv/1", query.IfKnown), nil)
	scope := query.DialogScope{User: "bob", Binding: query.IfKnown.In, Rights: "service"}
	page, err := b.store.Dialogs(&query.DialogQuery{DialogScope: scope, Limit: 10, MaxBytes: 1 << 10}, nil, true)
	if b.succeed(err); len(page.Dialogs) != 0 {
		t.Errorf("the cursor that the removed user has got again shows the dialogs %+v", page.Dialogs)
	}
}

func TestGatewaysHearOfTheLevelOfViews(t *testing.T) {
	t.Parallel()
	b := withRemovals(t, LevelViews-1)
	b.next(Act{ID: "first", Who: "admin", Action: "grant", Outcome: "done"}.Encode()) // only a secure cluster has trails
	b.next(RaiseLevel{Level: LevelViews}.Encode())
	if last := b.lastOf(tidemark.RemovalTrail); last.Type != "views" {
		t.Errorf("the removal trail ends with %+v", last)
	}
}

func TestAFrontendWritesAsTheSender(t *testing.T) {
	t.Parallel()
	b := withRemovals(t, LevelViews)
	denied := tidemark.ErrPermissionDenied
	for _, sender := range []string{"bob", "bob#phone", "eve", ""} {
		b.wantOutcome(forUser(sender, "conv/1", "no"), denied)
		b.wantOutcome(Revise{Draft: forUser(sender, "conv/1", "no").Draft, SeqID: 2, AsUser: true}, denied)
		b.wantOutcome(forUser(sender, "room/1", "by "+sender), nil)
	}
	for reader, want := range map[tidemark.ReaderID]error{"ann#phone": nil, "bob#phone": denied, "eve": denied} {
		b.wantOutcome(boundRead(reader, "conv/1", query.InConversations), want)
		b.wantOutcome(boundRead(reader, "room/1", query.InConversations), nil)
	}
	listing := forUser("ann", "conv/1", "m3")
	listing.FanOut.Inboxes = []tidemark.TimelineID{"inbox/eve"}
	b.wantOutcome(listing, denied)
	if r := b.next(forUser("ann#phone", "conv/1", "m3").Encode())[0].(AppendResult); r.Err != nil || r.Inboxes != 2 {
		t.Errorf("a participant's message has the result %+v, want two inboxes", r)
	}
	b.wantOutcome(Revise{Draft: forUser("dave", "conv/1", "e1").Draft, SeqID: 3, AsUser: true}, denied)
	b.wantOutcome(Revise{Draft: forUser("ann", "conv/1", "e1").Draft, SeqID: 3, AsUser: true}, nil)

	// The log's order decides, also within one entry, and a retry keeps its first result.
	results := b.next(forUser("eve", "room/1", "before").Encode(), joinOf("room/1", "ann"),
		forUser("eve", "room/1", "after").Encode(), forUser("eve", "room/1", "before").Encode())
	before, after, retry := results[0].(AppendResult), results[2].(AppendResult), results[3].(AppendResult)
	if before.Err != nil || !errors.Is(after.Err, denied) || !retry.Duplicate {
		t.Errorf("around the first join, an outsider's appends have the results %+v", results)
	}
	b.check()
}
