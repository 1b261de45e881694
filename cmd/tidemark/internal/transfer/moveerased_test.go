package transfer_test

import (
	"testing"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/transfer"
	"tidemark/internal/exchange/chats"
)

// erase gives users an inbox, and erases them.
func (s *site) erase(users ...tidemark.Principal) {
	s.Helper()
	for _, user := range users {
		mustAppend(s.Context(), s.T, s.c, client.Draft{Timeline: tidemark.InboxOf(user)})
		s.must(s.c.EraseUser(s.Context(), user, nil))
	}
}

func TestANewTimelineGetsNothingOfAnErasedUser(t *testing.T) {
	withAndWithoutTimes(t, func(s *site, run transfer.Move) {
		s.erase("cy")
		s.imports(run, posts("bob +1", "cy +1"), 2, 1, "messages of erased users:2")
		s.shows("root @all 👍1; other")
	})
}

func TestHistoryOfErasedUsersOpensNoOtherConversation(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.erase("ann", "cy")
	mustAppend(t.Context(), t, s.c, client.Draft{Timeline: room, Sender: "dee", Payload: []byte("secret")})
	wantTexts(t, s.move(keeping, chats.ReadMattermost, bulkHead+posts()), "0 new", "it has other messages")
	if head, err := s.c.Timeline(t.Context(), room); err != nil || head.Participants != 0 {
		t.Errorf("%+v, %v", head, err)
	}
}
