package transfer_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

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

// postAt returns a post of the room. Those of posts have the seconds 1 to 3.
func postAt(user string, second int) string {
	const post = `{"type":"post","post":{"team":"t","channel":"c","user":%q,"message":"secret","create_at":%d}}`
	return fmt.Sprintf(post+"\n", user, 1709633700000+1000*second)
}

func (s *site) wantParticipants(want string) {
	s.Helper()
	var got []string
	for p, err := range s.c.Participants(s.Context(), room) {
		s.must(p, err)
		got = append(got, string(p.User))
	}
	if strings.Join(got, " ") != want {
		s.Errorf("the participants are %q, want %q", got, want)
	}
}

func TestHistoryOfErasedUsersOpensNoTrimmedConversation(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.erase("ann", "cy")
	var live []client.Message
	for i, second := range []int64{-1, 0, 9} {
		live = append(live, client.Message{
			Draft: client.Draft{ID: tidemark.MessageID(fmt.Sprint("m", i)), Sender: "dee", Payload: []byte("secret")},
			SeqID: tidemark.SeqID(i + 1), ServerTime: time.Unix(1709633700+second, 0),
		})
	}
	s.must(s.c.Import(t.Context(), room, tidemark.Digest{}, live))
	s.must(s.c.Trim(t.Context(), room, 2))
	wantTexts(t, s.move(keeping, chats.ReadMattermost, bulkHead+posts()), "0 new", "another conversation")
	s.wantParticipants("")
}

func TestHistoryOfErasedUsersOpensNoConversationOfAnotherImport(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.erase("ann", "cy")
	other := strings.ReplaceAll(bulkHead, "bob", "dee") + postAt("dee", 0) + postAt("dee", 9)
	wantTexts(t, s.move(keeping, chats.ReadMattermost, other), "2 new")
	got := s.move(keeping, chats.ReadMattermost, bulkHead+posts())
	s.wantParticipants("dee")
	wantTexts(t, got, "0 new", "another conversation")
}

func TestHistoryOfErasedUsersCanBeImportedAgain(t *testing.T) {
	for _, erasedFirst := range []bool{false, true} {
		t.Run(fmt.Sprint("erased first: ", erasedFirst), func(t *testing.T) {
			t.Parallel()
			s := newSite(t)
			if erasedFirst {
				s.erase("ann", "cy")
			}
			s.move(keeping, chats.ReadMattermost, bulkHead+posts())
			if !erasedFirst {
				s.erase("ann", "cy")
			}
			for range 2 {
				mustAppend(t.Context(), t, s.c, client.Draft{Timeline: room, Sender: "bob", Payload: []byte("live")})
			}
			s.imports(keeping, posts(), 0, 0)
			s.must(s.c.Trim(t.Context(), room, 2))
			s.imports(keeping, posts(), 0, 0)
			s.wantParticipants("bob")
		})
	}
}
