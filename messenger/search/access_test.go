package search

import (
	"fmt"
	"slices"
	"testing"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/rpctest"
)

// restricted returns the options of a server that has only what it needs on conv/.
func (w *world) restricted() Options {
	o := w.options()
	o.Prefix = "conv/"
	o.Credentials.Token = must(w.Access().CreateKey(w.ctx, "search", "search", 0)).Key
	must(w.Access().Grant(w.ctx, tidemark.Grant{Subject: "search", Verbs: neededVerbs, Scope: "conv/"}))
	must(w.Access().Grant(w.ctx, tidemark.Grant{Subject: "alice", Verbs: tidemark.VerbRead}))
	return o
}

func TestIndexFollowsTheAccessOfTheServer(t *testing.T) {
	t.Parallel()
	for _, denied := range []tidemark.Verbs{tidemark.VerbRead, tidemark.VerbChanges} {
		t.Run(denied.String(), func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, 1, rpctest.Options{Secure: true})
			w.say("conv/1", "secret", "kept")
			w.say("conv/2", "other")
			o := w.restricted()
			s := w.open(o)
			alice := &world{t: t, ctx: w.signedIn(s, "alice")}
			denial := tidemark.Grant{Subject: "search", Verbs: denied, Scope: "conv/1", Deny: true}
			must(w.Access().Grant(w.ctx, denial))
			must(w.Redact(w.ctx, "conv/1", 1))
			w.say("conv/1", "meanwhile")
			w.say("conv/2", "later")
			w.update(s)
			alice.expect(s, words(""), "conv/2:2 conv/2:1")

			o.Dir = t.TempDir()
			built := w.open(o)
			alice.expect(built, words(""), "conv/2:2 conv/2:1")
			check(built.Close())

			must(w.Access().Revoke(w.ctx, denial))
			w.update(s)
			for _, s := range []*Server{s, w.open(o)} {
				alice.expect(s, words(""), "conv/2:2 conv/1:4 conv/2:1 conv/1:2")
			}
		})
	}
}

// A server that stops while it reads a timeline that it has regained reads it again.
func TestRegainingIsInterrupted(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, rpctest.Options{Secure: true})
	w.say("conv/1", "one", "two")
	o := w.restricted()
	s := w.open(o)
	at, b := *s.progress.Load(), s.index.newBatch()
	at.Exceptions = []byte(unsettled)
	at.Partial = "conv/1"
	b.remove("conv/1", 2)
	check(b.write(&at))
	check(s.Close())
	s = w.open(o)
	alice := &world{t: t, ctx: w.signedIn(s, "alice")}
	alice.expect(s, &pb.SearchRequest{}, "conv/1:2 conv/1:1")
}

func TestOnlyItsOwnExceptionsDisturbAServer(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, rpctest.Options{Secure: true})
	s := w.open(w.restricted())
	var seen []string
	for _, g := range []tidemark.Grant{
		{Subject: "alice", Verbs: neededVerbs, Scope: "conv/1", Deny: true},
		{Subject: "search", Verbs: neededVerbs, Scope: "inbox/1", Deny: true},
		{Subject: "search", Verbs: tidemark.VerbAppend, Scope: "conv/1", Deny: true},
		{Subject: "search", Verbs: neededVerbs, Scope: "conv/1"},
		{Subject: "search", Verbs: neededVerbs, Scope: "conv/2", Deny: true, Exact: true},
		{Subject: tidemark.Everyone.Subject(), Verbs: neededVerbs, Scope: "conv/2/", Deny: true},
	} {
		must(w.Access().Grant(w.ctx, g))
		w.update(s)
		seen = append(seen, fmt.Sprintf("%x", s.progress.Load().Exceptions))
	}
	if seen[3] != "" || len(slices.Compact(slices.Clone(seen))) != 3 {
		t.Errorf("the exceptions are %q", seen)
	}
}
