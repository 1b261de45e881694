package chat

import (
	"net/http"
	"slices"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/must"
)

func (s site) wantNotices(id string, want ...string) {
	s.Helper()
	var got []string
	for _, m := range must.Get(s.admin.Read(s.Context(), tidemark.TimelineID(id))).Messages {
		got = append(got, string(m.Payload))
	}
	if !slices.Equal(got, want) {
		s.Errorf("the notices are %q; want %q", got, want)
	}
}

func testTimer(s site) {
	const lasting = `{"conversation": %q, "seconds": %s}`
	lea, lou := s.signIn("lea"), s.signIn("lou")
	wantTimer := func(id string, want time.Duration) {
		s.Helper()
		head := must.Get(s.admin.Timeline(s.Context(), tidemark.TimelineID(id)))
		if got := tidemark.TimerOf(head.Attributes); got != want {
			s.Errorf("the timer is %v; want %v", got, want)
		}
	}
	id := s.ok(lea, "conversations", `{"title": "Brief", "members": ["lou"]}`)
	s.ok(lea, "timer", lasting, id, "86400")
	s.ok(lea, "timer", lasting, id, "86400")
	s.want(http.StatusForbidden, lou, "timer", lasting, id, "3600")
	for _, seconds := range []string{"null", "-1", "1.5", "9999999999"} {
		s.want(http.StatusBadRequest, lea, "timer", lasting, id, seconds)
	}
	wantTimer(id, 24*time.Hour)
	s.ok(lea, "timer", lasting, id, "0")
	wantTimer(id, 0)
	s.wantNotices(id, "lea created the group", "lea set new messages to disappear after 1 day",
		"lea turned disappearing messages off")

	direct := s.ok(lea, "conversations", `{"members": ["lou"]}`)
	s.ok(lou, "timer", lasting, direct, "5400")
	s.want(http.StatusForbidden, s.signIn("lex"), "timer", lasting, direct, "0")
	wantTimer(direct, 90*time.Minute)
	s.wantNotices(direct, "lou set new messages to disappear after 90 minutes")
}

func testPermissions(s site) {
	const setting = `{"conversation": %q, %q: %t}`
	pam, pat := s.signIn("pam"), s.signIn("pat")
	id := s.ok(pam, "conversations", `{"title": "News", "members": ["pat"]}`)
	s.ok(pam, "permissions", setting, id, "readers_react", true)
	s.ok(pam, "permissions", setting, id, "readers_react", true)
	s.ok(pam, "permissions", setting, id, "moderators_mention_all", true)
	s.want(http.StatusForbidden, pat, "permissions", setting, id, "moderators_mention_all", false)
	s.want(http.StatusBadRequest, pam, "permissions", inGroup, id)
	if c := must.Get(s.admin.Conversation(s.Context(), tidemark.TimelineID(id))); !c.ReadersReact || !c.ModeratorsMentionAll {
		s.Errorf("the settings are %+v", c)
	}
	s.wantNotices(id, "pam created the group", "pam let readers react", "pam kept @all to moderators")
}

func testBlocks(s site) {
	const toBo = `{"conversation": %q, "members": ["bo"]}`
	bix := s.signIn("bix")
	direct := tidemark.TimelineID(s.ok(bix, "conversations", `{"members": ["bo"]}`))
	must.Get(s.admin.SetParticipants(s.Context(), direct, tidemark.ParticipantChange{Direct: new(false)}))
	must.Get(0, Setup(s.Context(), s.admin))
	if !must.Get(s.admin.Conversation(s.Context(), direct)).Direct {
		s.Error("an imported conversation has not become direct")
	}
	must.Get(s.admin.UpdateBlocks(s.Context(), "user:bo", tidemark.BlockChange{Block: []tidemark.Principal{"user:bix"}}))
	s.want(http.StatusForbidden, bix, "timer", `{"conversation": %q, "seconds": 1}`, direct)
	s.want(http.StatusForbidden, bix, "conversations", `{"title": "Offers", "members": ["bo"]}`)
	id := s.ok(bix, "conversations", `{"title": "Offers", "members": ["bay"]}`)
	if text := s.want(http.StatusForbidden, bix, "members", toBo, id); string(text) != "this cannot be delivered\n" {
		s.Errorf("the blocked user reads %q", text)
	}
	s.ok(s.signIn("bay"), "members", toBo, id)
}

func testTakeDown(s site) {
	id := tidemark.TimelineID(s.ok(s.signIn("tom"), "conversations", `{"members": ["tia"]}`))
	sent := must.Get(s.admin.Append(s.Context(), client.Draft{Timeline: id, Sender: "user:tom", Payload: []byte("abuse")}))
	for range 2 {
		must.Get(0, s.backend.TakeDown(s.Context(), id, sent.SeqID))
	}
	if m := must.Get(s.admin.Get(s.Context(), id, sent.SeqID)); len(m.Payload) > 0 {
		s.Errorf("the message still says %q", m.Payload)
	}
}
