package gateway

import (
	"encoding/base64"
	"fmt"
	"strings"
	"testing"

	"tidemark"
	"tidemark/client"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/must"
)

// follower connects a device that follows conv/0 to conv/n-1, and waits until all have caught up.
func (s *site) follower(token string, n int) *device {
	s.t.Helper()
	var follows []string
	for i := range n {
		follows = append(follows, fmt.Sprintf(`{"timeline": "conv/%d", "newest": true}`, i))
	}
	d := s.connect(`"token": %q, "device": "d", "subscribe": [%s]`, token, strings.Join(follows, ","))
	for range n {
		if f := d.next(); f.GetCaughtUp() == nil {
			s.t.Fatalf("got %v", f)
		}
	}
	return d
}

// endsWithoutMessages reads until the session, or the subscription to a timeline, has ended.
func (d *device) endsWithoutMessages(what, timeline string) {
	d.t.Helper()
	for {
		f := d.next()
		if f.GetMessages() != nil {
			d.t.Errorf("%s: a message comes afterwards: %v", what, f)
		}
		if f.GetGoodbye() != nil || f.GetEnded().GetMetadata()["timeline"] == timeline {
			return
		}
	}
}

// Each device has many subscriptions, and a read in flight that waits for a position far ahead.
func TestNothingIsDeliveredAfterARevocation(t *testing.T) {
	t.Parallel()
	const subscriptions, last = 40, "conv/39"
	w := secureWorld(t, 3)
	s, admin, ctx := w.gateway(nil), w.sdk.Access(), within(t)
	deny := func(subject tidemark.Subject, scope string) (client.AccessChanged, error) {
		return admin.Grant(ctx, tidemark.Grant{Subject: subject, Verbs: tidemark.VerbTail, Scope: scope, Deny: true})
	}
	must.Get(deny("role:banned", "conv/"))
	must.Get(admin.AssignRole(ctx, "of a role", "guests"))
	for user, revoke := range map[tidemark.Principal]func() (client.AccessChanged, error){
		"denied to x": func() (client.AccessChanged, error) { return deny("denied to x", last) },
		"of a role":   func() (client.AccessChanged, error) { return deny("role:guests", "") },
		"banned":      func() (client.AccessChanged, error) { return admin.AssignRole(ctx, "banned", "banned") },
		"signed out":  func() (client.AccessChanged, error) { return admin.RevokePrincipal(ctx, "signed out") },
		"key, lost":   func() (client.AccessChanged, error) { return admin.RevokeKey(ctx, "key, lost") },
	} {
		d := s.follower(w.key(string(user), user, 0), subscriptions)
		ahead := w.sdk.Position()
		ahead.Index += 1 << 30
		d.send(`"read": {"timeline": "conv/0", "consistency": {"session": {"position": %q}}}`,
			base64.StdEncoding.EncodeToString(ahead.Token()))
		must.Get(revoke())
		w.append(last, 3, 1)
		d.endsWithoutMessages(string(user), last)
	}
}

// What is queued while a session is checked arrives afterwards, whole and in order.
func TestOtherSubscriptionsLoseNothingByARevocation(t *testing.T) {
	t.Parallel()
	w := secureWorld(t, 1)
	s := w.gateway(nil)
	d := s.follower(w.key("a", "alice", 0), 2)
	for round := range uint64(5) {
		role := tidemark.Role(fmt.Sprint("r", round))
		must.Get(w.sdk.Access().AssignRole(within(t), "alice", role))
		w.append("conv/1", 4, 1)
		d.receive(4*round, 4*round+4)
	}
	if f := d.ask(`"ping": {}`); f.GetPong() == nil {
		t.Errorf("got %v", f)
	}
}

func TestOnlyChangesOfAccessCauseChecks(t *testing.T) {
	t.Parallel()
	w := secureWorld(t, 1)
	s, ctx := w.gateway(nil), within(t)
	d := s.follower(w.key("a", "alice", 0), 1)
	w.append("conv/0", 1, 1)
	d.receive(0, 1)
	before := s.accessChanges.Load()
	w.append("inbox/bob", 2, 1)
	must.Get(w.sdk.Trim(ctx, "inbox/bob", 2))
	must.Get(w.sdk.DeleteTimeline(ctx, "inbox/bob"))
	w.key("b", "bob", 0)
	must.Get(w.sdk.Access().RevokePrincipal(ctx, "alice"))
	var f *pb.GatewayFrame
	for f.GetGoodbye() == nil {
		f = d.next()
	}
	if n := s.accessChanges.Load() - before; n != 1 {
		t.Errorf("%d acts count as changes of access, want 1", n)
	}
}
