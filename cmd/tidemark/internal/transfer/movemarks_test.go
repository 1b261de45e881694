package transfer_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"tidemark"
	"tidemark/testbed/bubble"
)

func withOneMoreReply(file string) string {
	return strings.Replace(file, `"replies":[`,
		`"replies":[{"user":"cy","message":"new","create_at":1709633704000},`, 1)
}

func TestUpdateMakesNoCallsForEachMember(t *testing.T) {
	bubble.Run(t, testUpdateMakesNoCallsForEachMember)
}

func testUpdateMakesNoCallsForEachMember(t *testing.T) {
	s := newSite(t)
	var file string
	for i := range 300 { // They sort before bob, whose marks therefore come with a second command.
		file += fmt.Sprintf(`{"type":"user","user":{"username":"a%d",`, i) +
			`"teams":[{"name":"t","channels":[{"name":"c"}]}]}}` + "\n"
	}
	file += posts()
	s.imports(keeping, file, 3, 0)
	s.calls.Store(0)
	s.imports(updating, withOneMoreReply(file), 1, 0)
	if n := s.calls.Load(); n > 20 {
		t.Errorf("one new reply took %d calls", n)
	}
	s.unread(0)
	s.say("live", "thread/1")
	s.imports(updating, withOneMoreReply(file), 0, 0)
	s.unread(1)
}

func TestUpdateMarksPastARedaction(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.imports(keeping, posts(), 3, 0)
	s.must(s.c.Redact(t.Context(), room, 2))
	s.imports(updating, withOneMoreReply(posts()), 1, 0)
	s.unread(0)
}

func TestUpdateMarksAFollowedThread(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.imports(keeping, posts(), 3, 0)
	s.must(s.c.SetParticipants(t.Context(), room, tidemark.ParticipantChange{CollapsedThreads: new(true)}))
	s.must(s.c.UpdateDialogs(t.Context(), "bob",
		tidemark.DialogUpdate{Timeline: room, FollowThreads: []tidemark.SeqID{1}}))
	s.imports(updating, withOneMoreReply(posts()), 1, 0)
	s.unread(0)
}

func TestImportedMarksOnlyRise(t *testing.T) {
	t.Parallel()
	s, ctx := newSite(t), t.Context()
	s.imports(keeping, posts(), 3, 0)
	s.say("fourth", "thread/1")
	s.say("fifth", "thread/1")
	for i, err := range []error{
		s.c.ImportMarks(ctx, room, 6, "bob"), s.c.ImportMarks(ctx, room, 0, "bob"),
		s.c.ImportMarks(ctx, room, 4), s.c.ImportMarks(ctx, room, 4, "bob", "bob#phone"),
	} {
		if !errors.Is(err, tidemark.ErrInvalid) {
			t.Errorf("call %d: got %v", i, err)
		}
	}
	s.unread(2)
	s.must(nil, s.c.ImportMarks(ctx, room, 4, "stranger", "bob"))
	s.must(nil, s.c.ImportMarks(ctx, room, 1, "bob"))
	s.unread(1)
	wantUnread(ctx, t, s.c, "stranger", "")
}
