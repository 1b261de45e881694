package transfer_test

import (
	"testing"

	"tidemark"
	"tidemark/cmd/tidemark/internal/transfer"
)

func (s *site) joinFrom(first tidemark.SeqID, users ...tidemark.Principal) {
	s.Helper()
	change := tidemark.ParticipantChange{Messenger: true}
	for _, user := range users {
		change.Add = append(change.Add, tidemark.Join{User: user, First: first})
	}
	s.must(s.c.SetParticipants(s.Context(), room, change))
}

// formersExport has bob delete before its removal, and cy after it. dee has come back without the history.
func formersExport(t *testing.T) string {
	s := newSite(t)
	users := []tidemark.Principal{"bob", "cy", "dee", "eve"}
	s.joinFrom(1, users...)
	s.say("recalled")
	s.must(s.c.Redact(t.Context(), room, 1))
	s.say("one")
	s.update("bob", tidemark.DialogUpdate{Floor: 4})
	s.update("dee", tidemark.DialogUpdate{Floor: 4})
	s.say("two")
	s.must(s.c.SetParticipants(t.Context(), room, tidemark.ParticipantChange{Remove: users}))
	s.update("cy", tidemark.DialogUpdate{HideBefore: 5})
	s.joinFrom(0, "dee")
	return s.exportDialogs(room)
}

func TestWhatFormerParticipantsHaveDeletedStaysDeleted(t *testing.T) {
	file := formersExport(t)
	eachWay(t, func(s *site, way string) {
		for range 2 {
			wantTexts(s.T, s.load(way, file), "", "0 rejected, <nil>")
		}
		if d, err := transfer.FindDialog(s.Context(), s.c, "bob", room); d != nil || err != nil {
			s.Errorf("a former participant has the dialog %+v, %v", d, err)
		}
		s.joinFrom(1, "bob", "cy", "dee", "eve")
		s.sees("bob", "[two] 1 unread, 0 in threads")
		s.sees("cy", "[] 0 unread, 0 in threads, hidden")
		s.sees("dee", "[two] 1 unread, 0 in threads")
		s.sees("eve", "[one two] 2 unread, 0 in threads")
	})
}

func TestKeptDeletionsMeetWhatTheClusterHas(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.joinFrom(1, "bob", "cy")
	s.must(s.c.SetParticipants(t.Context(), room, tidemark.ParticipantChange{Remove: []tidemark.Principal{"cy"}}))
	s.must(s.c.DeleteTimeline(t.Context(), "inbox/cy"))
	wantTexts(t, s.load("history", formersExport(t)), "4 new", "0 rejected, <nil>")
	s.sees("bob", "[two] 1 unread, 0 in threads")
	if inbox, err := s.c.Timeline(t.Context(), "inbox/cy"); err == nil {
		t.Errorf("an erased user has %+v", inbox)
	}
}
