package chat

import (
	"net/http"
	"strings"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/must"
)

func testBot(s site) {
	const question = `{"conversation": %q, "seq_id": 2}`
	asks, other, stranger := s.signIn("asa"), s.signIn("otto"), s.signIn("stan")
	id := tidemark.TimelineID(s.ok(asks, "conversations", `{"title": "Help", "members": ["otto"]}`))
	must.Get(s.admin.Append(s.Context(), client.Draft{Timeline: id, Sender: "user:asa", Payload: []byte("/bot why")}))
	s.want(http.StatusForbidden, other, "ask", question, id)
	s.want(http.StatusForbidden, stranger, "ask", question, id)
	s.ok(asks, "ask", question, id)
	s.ok(asks, "ask", question, id)
	all := must.Get(s.admin.Read(s.Context(), id)).Messages
	if len(all) != 4 || !strings.HasPrefix(string(all[2].Payload), "Hello asa!") {
		s.Errorf("the conversation has %v", all)
	}
}
