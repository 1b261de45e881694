package chat

import (
	"net/http"
	"slices"
	"time"

	"tidemark"
	"tidemark/internal/testbed/must"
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

func testLifetime(s site) {
	const lasting = `{"conversation": %q, "seconds": %s}`
	lea, lou := s.signIn("lea"), s.signIn("lou")
	wantLifetime := func(id string, want time.Duration) {
		s.Helper()
		head := must.Get(s.admin.Timeline(s.Context(), tidemark.TimelineID(id)))
		if got := tidemark.LifetimeOf(head.Attributes); got != want {
			s.Errorf("the lifetime is %v; want %v", got, want)
		}
	}
	id := s.ok(lea, "conversations", `{"title": "Brief", "members": ["lou"]}`)
	s.ok(lea, "lifetime", lasting, id, "86400")
	s.ok(lea, "lifetime", lasting, id, "86400")
	s.want(http.StatusForbidden, lou, "lifetime", lasting, id, "3600")
	for _, seconds := range []string{"null", "-1", "1.5", "9999999999"} {
		s.want(http.StatusBadRequest, lea, "lifetime", lasting, id, seconds)
	}
	wantLifetime(id, 24*time.Hour)
	s.ok(lea, "lifetime", lasting, id, "0")
	wantLifetime(id, 0)
	s.wantNotices(id, "lea created the group", "lea set messages to disappear after 1 day",
		"lea turned disappearing messages off")

	direct := s.ok(lea, "conversations", `{"members": ["lou"]}`)
	s.ok(lou, "lifetime", lasting, direct, "5400")
	s.want(http.StatusForbidden, s.signIn("lex"), "lifetime", lasting, direct, "0")
	wantLifetime(direct, 90*time.Minute)
	s.wantNotices(direct, "lou set messages to disappear after 90 minutes")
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
