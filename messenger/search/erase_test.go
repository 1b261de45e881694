package search

import (
	"crypto/rand"
	"errors"
	"net/http"
	"strings"
	"testing"
	"time"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/rpctest"
)

// The server has not read the redaction when the call begins, and its next purge is an hour away.
func TestEraseWaitsForTheFeedAndPurges(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, rpctest.Options{})
	secret := rand.Text()
	w.say("c", secret, "kept")
	o := w.options()
	o.PurgeInterval = time.Hour
	s := w.open(o)
	eventually(t, "the index holds the secret", func() bool { return holds(s, secret) })
	w.run(s)
	must(w.Redact(w.ctx, "c", 1))
	called := time.Now()
	must(dialSearch(t, listen(t, s)).EraseIndex(w.ctx, &pb.EraseIndexRequest{}))
	if holds(s, secret) {
		t.Error("the index still holds the secret")
	}
	if age := s.erasure.unerasedSeconds(); age > time.Since(called).Seconds() {
		t.Errorf("the metric says that text from %v seconds ago may be left", age)
	}
}

func TestOnlyAnAdminErases(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, rpctest.Options{Secure: true})
	s := w.open(w.restricted())
	w.run(s)
	if err := s.erase(w.signedIn(s, "alice")); !errors.Is(err, tidemark.ErrPermissionDenied) {
		t.Errorf("a reader gets %v", err)
	}
	must(w.Access().Grant(w.ctx, tidemark.Grant{Subject: "root", Verbs: tidemark.VerbAdmin}))
	if err := s.erase(w.signedIn(s, "root")); err != nil {
		t.Errorf("an admin gets %v", err)
	}
}

func TestEraseDoesNotWaitForABuild(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, rpctest.Options{})
	s := must(Open(w.ctx, w.options()))
	defer s.Close()
	if err := s.erase(w.ctx); err == nil || !strings.Contains(err.Error(), "is being built") {
		t.Errorf("got %v", err)
	}
}

func TestARestartDoesNotHideALatePurge(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, rpctest.Options{})
	w.say("c", "hello")
	o := w.options()
	s := w.open(o)
	for _, since := range []string{"the first start", "a purge"} {
		want := s.erasure.through.Load()
		check(s.Close())
		s = w.open(o)
		if got := s.erasure.through.Load(); got != want {
			t.Errorf("after a restart the metric counts from %v behind %s", time.Duration(got-want), since)
		}
		check(s.purge(w.ctx))
		if s.erasure.through.Load() <= want {
			t.Error("a purge does not count")
		}
	}
}

func TestEraseByHTTP(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, rpctest.Options{})
	secret := rand.Text()
	w.say("c", secret, "kept")
	o := w.options()
	o.PurgeInterval = time.Hour
	s := w.open(o)
	eventually(t, "the index holds the secret", func() bool { return holds(s, secret) })
	w.run(s)
	must(w.Redact(w.ctx, "c", 1))
	answer := must(http.Post("http://"+listen(t, s)+erasePath, "application/json", strings.NewReader("{}")))
	defer answer.Body.Close()
	if answer.StatusCode != http.StatusOK || holds(s, secret) {
		t.Errorf("got %s, and the index holds the secret: %v", answer.Status, holds(s, secret))
	}
}
