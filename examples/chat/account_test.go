package chat

import (
	"net/http"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/must"
	"tidemark/testbed/wait"
)

func testSignOut(s site) {
	laptop, phone, other := s.session("sue", "laptop"), s.session("sue", "phone"), s.session("tom", "phone")
	token := s.ok(laptop, "token", "{}")
	s.want(http.StatusBadRequest, token, "sign-out", `{"device": "a#b"}`)
	s.ok(token, "sign-out", `{"device": "phone", "user": "tom"}`)
	s.want(http.StatusUnauthorized, phone, "token", "{}")
	s.ok(other, "token", "{}")
	s.ok(token, "sign-out", "{}")
	s.want(http.StatusUnauthorized, laptop, "token", "{}")
	s.signIn("sue")
}

func testDeleteAccount(s site) {
	const user = UserPrefix + "una"
	token := s.signIn("una")
	id := s.ok(s.signIn("vic"), "conversations", `{"title": "Ours", "members": ["una"]}`)
	draft := client.Draft{Timeline: tidemark.TimelineID(id), Sender: user, Payload: []byte("my address")}
	sent := must.Get(s.admin.Append(s.Context(), draft))
	s.ok(token, "delete-account", `{"user": "vic"}`)
	s.want(http.StatusUnauthorized, token, "conversations", `{"title": "Mine"}`)
	wait.Until(s.T, time.Minute, "the erasure ends", func() bool {
		job, _, err := s.backend.cluster.UserErasure(s.Context(), user)
		return !must.Get(job, err).Ended.IsZero()
	})
	s.wantMembers(id, "vic:moderator")
	if m := must.Get(s.admin.Get(s.Context(), draft.Timeline, sent.SeqID)); len(m.Payload) > 0 {
		s.Errorf("the message still says %q", m.Payload)
	}
	if record := must.Get(s.backend.attributes(s.Context(), userRecord(user))); len(record) > 0 {
		s.Errorf("the backend still has %v", record)
	}
}
