package search

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/rpctest"
)

// signedIn returns the context of queries by a new key of a principal.
func (w *world) signedIn(s *Server, p tidemark.Principal) context.Context {
	return must(s.cluster.signIn(w.ctx, "Bearer "+must(w.Access().CreateKey(w.ctx, string(p), p, 0)).Key))
}

// probes are requests for words that are in readable timelines, in hidden ones, and in both.
func probes() (all []*pb.SearchRequest) {
	for _, query := range []string{
		"", "plan", "plan merger", "merger", "takeover", `"the plan"`, "plan -merger", "mer*", "tak*",
	} {
		for _, order := range []pb.SearchOrder{pb.SearchOrder_SEARCH_ORDER_NEWEST, pb.SearchOrder_SEARCH_ORDER_SCORE} {
			all = append(all, &pb.SearchRequest{Query: query, Order: order, PageSize: 2})
		}
		all = append(all, &pb.SearchRequest{Query: query, Timelines: true, PageSize: 1})
	}
	for _, id := range []string{"conv/board", "conv/board/x", "inbox/alicex", "inbox/", "solo/x", "conv/1", "_audit"} {
		all = append(all, &pb.SearchRequest{Prefix: id}, &pb.SearchRequest{Timeline: id})
	}
	return append(all, &pb.SearchRequest{Sender: "alice"}, &pb.SearchRequest{Attributes: map[string]string{"t": "plan"}})
}

// Nothing leaks if no answer depends on what the caller may not read. Therefore every page, with its hits, scores,
// snippets, total and token, must stay the same while hidden timelines are created, filled and deleted. The test runs
// for a caller whose timelines can be listed, and for one that has too many.
func TestNothingLeaks(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, rpctest.Options{Secure: true})
	for _, g := range []tidemark.Grant{
		{Subject: "alice", Scope: "conv/"},
		{Subject: "alice", Scope: "conv/board", Deny: true},
		{Subject: "alice", Scope: "solo", Exact: true},
		{Subject: tidemark.Everyone.Subject(), Scope: "inbox/{sub}"},
	} {
		g.Verbs = tidemark.VerbRead
		must(w.Access().Grant(w.ctx, g))
	}
	must(w.Access().Grant(w.ctx, tidemark.Grant{Subject: "alice", Verbs: tidemark.VerbAppend | tidemark.VerbTail}))
	fill := func(ids []tidemark.TimelineID, texts ...string) {
		for _, id := range ids {
			w.say(id, texts...)
			must(w.UpdateTimeline(w.ctx, id, map[string]string{"t": "plan", "u": texts[0]}))
		}
	}
	readable := []tidemark.TimelineID{"conv/1", "conv/boardgames", "inbox/alice", "solo"}
	hidden := []tidemark.TimelineID{"conv/board", "conv/board/x", "inbox/alicex", "inbox/bob", "solo/x", "conv"}
	fill(readable, "the plan", "a plan for a merger")
	s := w.open(w.options())
	alice := w.signedIn(s, "alice")
	answers := func() (all [][]*pb.SearchResponse) {
		w.update(s)
		for _, s.maxListed = range []int{2, maxListed} {
			for _, r := range probes() {
				all = append(all, pages(alice, r, s))
			}
		}
		for _, page := range slices.Concat(all...) {
			page.Lag = nil // it is a matter of clocks
		}
		return all
	}
	before := answers()
	asked, listed := before[0], before[len(probes())]
	if len(names(listed)) != 8 || !slices.Equal(names(asked), names(listed)) ||
		asked[0].Total != nil || listed[0].GetTotal() != 8 {
		t.Fatalf("alice does not find her 8 messages:\n%v\n%v", asked, listed)
	}
	same := func(when string) {
		for i, after := range answers() {
			if !slices.EqualFunc(before[i], after, func(a, b *pb.SearchResponse) bool { return proto.Equal(a, b) }) {
				t.Errorf("%s, {%v} has changed from\n%v to\n%v", when, probes()[i%len(probes())], before[i], after)
			}
		}
	}
	fill(hidden, slices.Repeat([]string{"takeover", "merger merit", "plan plan", "the plan merger"}, 10)...)
	same("with hidden messages")
	if got := must(s.search(w.signedIn(s, "bob"), words("takeover"))); got.GetTotal() != 10 {
		t.Errorf("the hidden messages are not in the index: bob gets %v", got)
	}
	for _, id := range hidden[1:] {
		must(w.DeleteTimeline(w.ctx, id))
	}
	same("after hidden deletions")
}

func TestCallersAreJudgedForEachQuery(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, rpctest.Options{Secure: true})
	w.say("c", "one", "two")
	s := w.open(w.options())
	grant := tidemark.Grant{Subject: "alice", Verbs: tidemark.VerbRead}
	must(w.Access().Grant(w.ctx, grant))
	alice, r := w.signedIn(s, "alice"), &pb.SearchRequest{PageSize: 1}
	r.PageToken = must(s.search(alice, r)).GetNextPageToken()
	must(w.Access().Revoke(w.ctx, grant))
	if got := must(s.search(alice, r)); r.PageToken == "" || len(got.GetHits()) > 0 || got.GetTotal() > 0 {
		t.Errorf("with the token %q of an earlier page, alice gets %v", r.PageToken, got)
	}
	must(w.Access().RevokeKey(w.ctx, "alice"))
	if _, err := s.search(alice, r); !strings.Contains(fmt.Sprint(err), "Unauthenticated") {
		t.Errorf("with a revoked key: %v", err)
	}
	// The server has the certificate of an admin, and no caller may get its rights.
	address := listen(t, s)
	for _, authorization := range []string{"", "Bearer", "Bearer ", "Basic YTpi", "Bearer " + tidemark.NewAPIKey()} {
		if status, body, _ := post(t, address, "{}", "Authorization", authorization); status != 401 {
			t.Errorf("Authorization %q: %d %s", authorization, status, body)
		}
	}
	if _, err := dialSearch(t, address).Search(w.ctx, r); !strings.Contains(fmt.Sprint(err), "Unauthenticated") {
		t.Errorf("by gRPC without a token: %v", err)
	}
}

func TestServerNeedsItsGrants(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, rpctest.Options{Secure: true})
	o := w.options()
	o.Prefix, o.Credentials.Token = "conv/", must(w.Access().CreateKey(w.ctx, "search", "search", 0)).Key
	changes := tidemark.Grant{Subject: "search", Verbs: tidemark.VerbChanges, Scope: "conv/"}
	must(w.Access().Grant(w.ctx, changes))
	if _, err := Open(w.ctx, o); !errors.Is(err, tidemark.ErrPermissionDenied) {
		t.Errorf("without read: %v", err)
	}
	must(w.Access().Grant(w.ctx, tidemark.Grant{Subject: "search", Verbs: tidemark.VerbRead, Scope: "conv/"}))
	s := w.open(o)
	must(w.Access().Revoke(w.ctx, changes))
	if err := s.Run(w.ctx); !errors.Is(err, tidemark.ErrPermissionDenied) {
		t.Errorf("after it has lost changes: %v", err)
	}
}
