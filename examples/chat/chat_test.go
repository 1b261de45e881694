package chat

import (
	"crypto/ed25519"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/must"
)

func TestBackend(t *testing.T) {
	t.Parallel()
	s := secureSite(t)
	for name, test := range map[string]func(site){
		"tokens": testTokens, "revocation": testRevocation, "roles": testRoles, "direct": testDirect,
		"open groups": testOpenGroups, "stale decision": testStaleDecision, "attachments": testAttachments,
		"bad input": testBadInput, "subscriptions": testSubscriptions, "dialogs": testDialogs,
		"sign out": testSignOut, "delete account": testDeleteAccount, "timer": testTimer, "bot": testBot,
		"permissions": testPermissions, "blocks": testBlocks, "take down": testTakeDown,
	} {
		t.Run(name, func(t *testing.T) { test(site{t, s.backend, s.admin}) })
	}
}

func testTokens(s site) {
	_, otherKey, _ := ed25519.GenerateKey(nil)
	other := &Backend{config: Config{Key: otherKey}}
	ann := newClaims("ann", "laptop", time.Now())
	forged := must.Get(other.sign(ann, Audience, time.Hour))
	expired := must.Get(s.backend.sign(ann, Audience, -time.Second))
	session := s.session("ann", "laptop")
	for _, path := range strings.Fields("conversations open-groups join leave members remove rename timer permissions upload download sign-out delete-account") {
		for _, token := range []string{"", forged, expired, session} {
			s.want(http.StatusUnauthorized, token, path, `{"title": "Mine", "user": "ann"}`)
		}
	}
	s.want(http.StatusUnauthorized, s.signIn("ann"), "token", "{}")

	// Neither the backend nor a user who calls itself admin is one.
	id := s.ok(s.signIn("admin"), "conversations", `{"title": "Mine"}`)
	for _, p := range []tidemark.Principal{Service, UserPrefix + "admin"} {
		verbs := must.Get(s.admin.Access().Can(s.Context(), p, tidemark.TimelineID(id)))
		if verbs == 0 || verbs&(tidemark.VerbAdmin|tidemark.VerbAppendAs) != 0 {
			s.Errorf("%s may %v", p, verbs)
		}
	}
}

func testRevocation(s site) {
	laptop, phone := s.session("rita", "laptop"), s.session("rita", "phone")
	stolen := s.ok(phone, "token", "{}")
	must.Get(s.admin.Access().SignOut(s.Context(), UserPrefix+"rita", "phone"))
	s.want(http.StatusUnauthorized, stolen, "conversations", `{"title": "Mine"}`)
	s.want(http.StatusUnauthorized, phone, "token", "{}")
	s.ok(s.ok(laptop, "token", "{}"), "conversations", `{"title": "Mine"}`)
	must.Get(s.admin.Access().RevokePrincipal(s.Context(), UserPrefix+"rita"))
	s.want(http.StatusUnauthorized, laptop, "token", "{}")
}

const (
	inGroup  = `{"conversation": %q}`
	withUser = `{"conversation": %q, "user": %q}`
	adding   = `{"conversation": %q, "members": [%q]}`
)

func testDialogs(s site) {
	owner, newcomer := s.signIn("olga"), s.signIn("nick")
	id := s.ok(owner, "conversations", `{"title": "Before"}`)
	plain := client.Draft{Timeline: tidemark.TimelineID(id), Sender: "bot"}
	if sent := must.Get(s.admin.Append(s.Context(), plain)); sent.Inboxes != 1 {
		s.Errorf("a plain append reaches %d inboxes", sent.Inboxes)
	}
	s.ok(owner, "members", adding, id, "nick")
	const titled = `{"conversation": %q, "title": %q}`
	s.ok(owner, "rename", titled, id, "After")
	s.want(http.StatusForbidden, newcomer, "rename", titled, id, "Mine")
	s.want(http.StatusBadRequest, owner, "rename", titled, id, " ")
	d := must.Get(s.admin.ListDialogs(s.Context(), UserPrefix+"nick", "", client.DialogPreviews())).Dialogs[0]
	if d.Unread != 0 || d.First != 1 || d.Preview.Attributes["title"] != "After" {
		s.Errorf("a newcomer has %+v with %+v", d, d.Preview)
	}
}

func testRoles(s site) {
	ann, bob, cy, dee := s.signIn("ann"), s.signIn("bob"), s.signIn("cy"), s.signIn("dee")
	id := s.ok(ann, "conversations", `{"title": "Lunch", "members": ["cy"]}`)
	s.want(http.StatusForbidden, bob, "join", inGroup, id)
	s.want(http.StatusForbidden, bob, "members", adding, id, "bob")
	s.want(http.StatusForbidden, bob, "remove", withUser, id, "cy")
	s.want(http.StatusForbidden, cy, "remove", withUser, id, "ann")
	s.ok(bob, "leave", withUser, id, "ann")
	s.wantMembers(id, "ann:moderator cy:writer")
	for range 2 {
		s.ok(cy, "members", `{"conversation": %q, "members": ["bob", "dee", "ann"]}`, id)
	}
	s.ok(ann, "remove", withUser, id, "dee")
	s.want(http.StatusForbidden, dee, "members", adding, id, "dee")
	s.ok(ann, "leave", inGroup, id)
	s.wantMembers(id, "bob:writer cy:moderator")

	var notices []string
	for _, m := range must.Get(s.admin.Read(s.Context(), tidemark.TimelineID(id))).Messages {
		notices = append(notices, string(m.Payload))
	}
	const want = "ann created the group; cy added bob, dee; ann removed dee; ann left, and cy is now a moderator"
	if got := strings.Join(notices, "; "); got != want {
		s.Errorf("the notices are %q", got)
	}
	for cursor, err := range s.admin.ReaderCursors(s.Context(), UserPrefix+"cy") {
		if must.Get(cursor, err).Unread != 0 {
			s.Errorf("notices are unread: %+v", cursor)
		}
	}
}

func testDirect(s site) {
	eve, fay := s.signIn("eve"), s.signIn("fay")
	id := s.ok(eve, "conversations", `{"members": ["fay"]}`)
	if again := s.ok(fay, "conversations", `{"members": ["eve", "fay"]}`); again != id {
		s.Errorf("two people have the direct conversations %s and %s", id, again)
	}
	s.want(http.StatusBadRequest, eve, "members", adding, id, "gus")
	s.want(http.StatusForbidden, eve, "remove", withUser, id, "fay")
	s.ok(fay, "leave", inGroup, id)
	s.ok(eve, "conversations", `{"members": ["fay"]}`)
	s.wantMembers(id, "eve:writer")
}

func testOpenGroups(s site) {
	hal, ida, jo := s.signIn("hal"), s.signIn("ida"), s.signIn("jo")
	s.ok(hal, "conversations", `{"title": "Secret"}`)
	id := s.ok(hal, "conversations", `{"title": "Chess", "open": true, "members": ["jo"]}`)
	want := fmt.Sprintf(`[{"id":%q,"title":"Chess"}]`+"\n", id)
	if got := string(s.want(http.StatusOK, ida, "open-groups", "{}")); got != want {
		s.Errorf("the directory is %s", got)
	}
	s.ok(ida, "join", inGroup, id)
	s.ok(hal, "remove", withUser, id, "ida")
	s.want(http.StatusForbidden, ida, "join", inGroup, id)
	s.want(http.StatusForbidden, jo, "members", adding, id, "ida")
	s.ok(hal, "members", adding, id, "ida")
	for _, token := range []string{hal, ida, jo} {
		s.ok(token, "leave", inGroup, id)
	}
	s.ok(ida, "join", inGroup, id)
	s.wantMembers(id, "ida:moderator")
}

// A moderator who leaves while its request is under way removes nobody.
func testStaleDecision(s site) {
	kim := s.signIn("kim")
	id := s.ok(kim, "conversations", `{"title": "Race", "members": ["lee"]}`)
	err := s.backend.change(s.Context(), tidemark.TimelineID(id), func(r *roster) (d decision, _ error) {
		s.ok(kim, "leave", inGroup, id)
		d.Remove = []tidemark.Principal{UserPrefix + "lee"}
		d.notice = notice("kim removed lee")
		return d, r.need(UserPrefix+"kim", tidemark.Moderator)
	})
	if refusalOf(err).status != http.StatusForbidden {
		s.Errorf("got %v", err)
	}
	s.wantMembers(id, "lee:moderator")
}

func testAttachments(s site) {
	const message = `{"conversation": %q, "seq_id": %d}`
	ned, olga, pat := s.signIn("ned"), s.signIn("olga"), s.signIn("pat")
	id := s.ok(ned, "conversations", `{"title": "Photos", "members": ["olga"], "hide_history": true}`)
	send := func(user, name string) tidemark.SeqID {
		return must.Get(s.admin.Append(s.Context(), client.Draft{
			Timeline: tidemark.TimelineID(id), Sender: UserPrefix + user + "#laptop",
			Attributes: map[string]string{"attachment": name},
		})).SeqID
	}
	s.want(http.StatusForbidden, pat, "upload", inGroup, id)
	var up struct{ Attachment, URL string }
	must.Get(0, json.Unmarshal(s.want(http.StatusOK, ned, "upload", inGroup, id), &up))
	seq := send("ned", up.Attachment)
	down := s.ok(olga, "download", message, id, seq)
	if object, ok := strings.CutSuffix(up.URL, "?PUT"); !ok || down != object+"?GET" {
		s.Errorf("a file goes to %s, and comes from %s", up.URL, down)
	}
	s.want(http.StatusForbidden, pat, "download", message, id, seq)
	s.ok(ned, "members", adding, id, "pat")
	s.want(http.StatusForbidden, pat, "download", message, id, seq)
	if s.ok(pat, "download", message, id, send("pat", up.Attachment)) == down {
		s.Error("a newcomer gets a hidden file by naming it in a message of its own")
	}
	s.want(http.StatusNotFound, pat, "download", message, id, send("pat", "../"+up.Attachment))
	s.ok(ned, "remove", withUser, id, "olga")
	s.want(http.StatusForbidden, olga, "download", message, id, seq)
	must.Get(s.admin.Redact(s.Context(), tidemark.TimelineID(id), seq))
	s.want(http.StatusNotFound, ned, "download", message, id, seq)
}

func testBadInput(s site) {
	token := s.signIn("zed")
	before := must.Get(s.admin.CountTimelines(s.Context(), ""))
	for _, bad := range [][2]string{
		{"sign-in", `{"user": "a#b", "device": "laptop"}`},
		{"sign-in", `{"user": "service:chat", "device": "laptop"}`},
		{"sign-in", `{"user": "a"}`},
		{"sign-in", `{`},
		{"conversations", `{"members": ["a", "b"]}`},
		{"conversations", `{"members": ["a"], "open": true}`},
		{"conversations", `{"title": "x", "members": ["a/b"]}`},
		{"conversations", `{"title": "` + strings.Repeat("x", maxTitleSize+1) + `"}`},
		{"join", `{"conversation": "chat/users/user:zed"}`},
		{"remove", `{"conversation": "conv/none", "user": "zed"}`},
	} {
		s.want(http.StatusBadRequest, token, bad[0], "%s", bad[1])
	}
	s.want(http.StatusForbidden, token, "members", adding, "conv/none", "cy")
	s.want(http.StatusForbidden, token, "join", inGroup, "conv/none")
	for site, from := range map[string]string{origin: "cross-site", "http://rebound.example:7408": "same-origin"} {
		r := httptest.NewRequest("POST", site+"/api/sign-in", strings.NewReader(`{"user": "a", "device": "b"}`))
		r.Header.Set("Sec-Fetch-Site", from)
		if w := s.serve(r); w.Code != http.StatusForbidden {
			s.Errorf("a sign-in at %s from %s gets %d", site, from, w.Code)
		}
	}
	if after := must.Get(s.admin.CountTimelines(s.Context(), "")); after != before {
		s.Errorf("refused calls have made %d timelines", after-before)
	}
	w := s.serve(httptest.NewRequest("GET", origin+"/", nil))
	policy := w.Header().Get("Content-Security-Policy")
	if w.Code != http.StatusOK || !strings.HasSuffix(policy, "connect-src 'self' http://127.0.0.1:7405 ws://127.0.0.1:7405") {
		s.Errorf("the page has status %d and the policy %q", w.Code, policy)
	}
}
