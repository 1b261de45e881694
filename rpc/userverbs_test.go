package rpc_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/auth/signin"
	"tidemark/testbed/bubble"
)

var onUsers = tidemark.Grant{Verbs: tidemark.UserVerbs, Scope: "user:"}

// asUser signs in by a certificate, because a principal with a key is no end user.
func (c *secureCluster) asUser(user tidemark.Principal) *client.Client {
	files := must(c.Certificates.IssueClient(user, time.Hour))(c.t)
	return c.client(signin.Credentials{TLS: must(files.ClientConfig())(c.t)})
}

func TestABackendSignsUsersOut(t *testing.T) { bubble.Run(t, testABackendSignsUsersOut) }
func testABackendSignsUsersOut(t *testing.T) {
	c, ctx := startSecure(t), within(t)
	backend, bob := c.client(c.signIn("backend", onUsers)), c.asUser("user:bob")
	must(backend.Access().SignOut(ctx, "user:bob", "phone"))(t)
	if out := must(bob.Access().WhoAmI(ctx))(t).GetSignedOutDevices(); !slices.Equal(out, []string{"phone"}) {
		t.Errorf("the devices %q are signed out", out)
	}
	_, err := bob.Access().SignOut(ctx, "user:bob", "laptop")
	wantError(t, "a user signs its own device out", err, tidemark.ErrPermissionDenied)

	must(backend.Access().RevokePrincipal(ctx, "user:bob"))(t)
	if _, err := bob.Access().WhoAmI(ctx); err == nil {
		t.Error("the user is still signed in")
	}
	for _, act := range []string{"user:bob#phone: done", "user:bob: done"} {
		if act = "backend key principal.revoke all credentials of " + act; !slices.Contains(c.trail(), act) {
			t.Errorf("the trail lacks %q: %q", act, c.trail())
		}
	}
}

func TestTheVerbsOnUsersReachOnlyEndUsers(t *testing.T) {
	bubble.Run(t, testTheVerbsOnUsersReachOnlyEndUsers)
}

func testTheVerbsOnUsersReachOnlyEndUsers(t *testing.T) {
	c, ctx := startSecure(t), within(t)
	backend := c.client(c.signIn("backend", onUsers,
		tidemark.Grant{Verbs: tidemark.UserVerbs, Scope: "user:boss", Exact: true, Deny: true}))
	c.grant(tidemark.Grant{Subject: "user:root", Verbs: tidemark.VerbAdmin})
	c.grant(tidemark.Grant{Subject: "user:gateway", Verbs: tidemark.VerbAppendAs, Scope: "presence/"})
	c.grant(tidemark.Grant{Subject: "user:peer", Verbs: tidemark.VerbSignOut, Scope: "guest:"})
	c.grant(tidemark.Grant{Subject: "role:ops", Verbs: tidemark.VerbBackup})
	must(c.admin.Access().AssignRole(ctx, "user:olga", "ops"))(t)
	c.signIn("user:bot")
	for _, p := range []tidemark.Principal{
		"admin", "backend", "n1", "user", "users:bob", "xuser:bob",
		"user:boss", "user:root", "user:gateway", "user:peer", "user:olga", "user:bot",
	} {
		_, revoke := backend.Access().RevokePrincipal(ctx, p)
		_, signOut := backend.Access().SignOut(ctx, p, "user:phone")
		_, erase := backend.EraseUser(ctx, p, nil)
		_, _, ask := backend.UserErasure(ctx, p)
		for _, err := range []error{revoke, signOut, erase, ask} {
			wantError(t, string(p), err, tidemark.ErrPermissionDenied)
		}
	}
	must(backend.Access().SignOut(ctx, "user:boss2", "phone"))(t)
	must(c.admin.EraseUser(ctx, "user:bot", nil))(t)

	// Neither verb includes the other.
	_, err := c.client(c.signIn("a", tidemark.Grant{Verbs: tidemark.VerbSignOut, Scope: "user:"})).EraseUser(ctx, "user:x", nil)
	wantError(t, "erasing with sign-out", err, tidemark.ErrPermissionDenied)
	_, err = c.client(c.signIn("b", tidemark.Grant{Verbs: tidemark.VerbEraseUser, Scope: "user:"})).Access().RevokePrincipal(ctx, "user:x")
	wantError(t, "revoking with erase-user", err, tidemark.ErrPermissionDenied)
}

func TestTheVerbsOnUsersAllowNothingElse(t *testing.T) {
	bubble.Run(t, testTheVerbsOnUsersAllowNothingElse)
}

func testTheVerbsOnUsersAllowNothingElse(t *testing.T) {
	c, methods := startSecure(t), apiMethods()
	c.append("user:", "bob")
	conn := c.Followers()[0].Dial(c.signIn("backend", onUsers))
	for _, call := range []callRule{
		{method: "ChangeAccess", request: `{"grant": {"subject": "user:bob", "verbs": ["admin"]}}`},
		{method: "ChangeAccess", request: `{"grant": {"subject": "user:bob", "verbs": ["sign-out"], "scope": "user:"}}`},
		{method: "ChangeAccess", request: `{"revoke": {"subject": "backend", "verbs": ["sign-out"], "scope": "user:"}}`},
		{method: "ChangeAccess", request: `{"assign_role": {"principal": "user:bob", "role": "ops"}}`},
		{method: "ChangeAccess", request: `{"unassign_role": {"principal": "user:bob", "role": "ops"}}`},
		{method: "ChangeAccess", request: `{"create_key": {"name": "k", "principal": "user:bob", "hash": "` + strings.Repeat("B", 42) + `A="}}`},
		{method: "ChangeAccess", request: `{"revoke_key": "backend"}`},
		{method: "ListAccess", request: `{"kind": "ACCESS_KIND_REVOCATIONS", "owner": "user:bob"}`},
		{method: "Can", request: `{"principal": "user:bob"}`},
		{method: "FindUser", request: `{"user": "user:bob"}`},
		{method: "CloseSession", request: `{"user": "user:bob", "device": "phone"}`},
		{method: "ListDialogs", request: `{"user": "user:bob"}`},
		{method: "Read", request: `{"timeline": "user:"}`},
		{method: "DeleteTimeline", request: `{"timeline": "inbox/user:bob"}`},
	} {
		if answer := invoke(t, conn, methods[call.method], call.request); answer != "PERMISSION_DENIED" {
			t.Errorf("%s %s: %s", call.method, call.request, answer)
		}
	}
	if answer := invoke(t, conn, methods["Can"], `{"timeline": "user:"}`); strings.Contains(answer, "verbs") {
		t.Errorf("the verbs are taken for some on a timeline: %s", answer)
	}
}
