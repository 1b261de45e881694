package search

import (
	"strings"
	"testing"

	"tidemark"
	"tidemark/client"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/rpctest"
)

func TestAParticipantFindsOnlyItsParticipation(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, rpctest.Options{Secure: true})
	must(w.Access().Grant(w.ctx, tidemark.Grant{
		Subject: tidemark.Everyone.Subject(), Verbs: tidemark.ParticipantVerbs, Scope: "conv/", Participants: true,
	}))
	join := func(id tidemark.TimelineID, first tidemark.SeqID) {
		change := tidemark.ParticipantChange{Add: []tidemark.Join{{User: "bob", First: first}}}
		must(w.SetParticipants(w.ctx, id, change))
	}
	for _, id := range []tidemark.TimelineID{"conv/late", "conv/other", "conv/whole"} {
		w.say(id, "plan before")
	}
	join("conv/late", 0)
	join("conv/whole", 1)
	w.say("conv/late", "plan after")
	must(w.Revise(w.ctx, "conv/late", 1, client.Content{Payload: []byte("plan edited")}))
	o := w.options()
	o.Credentials = w.admin
	s := w.open(o)
	w.update(s)
	bob := &world{t: t, ctx: w.signedIn(s, "bob")}
	bob.expect(s, words("plan"), "conv/late:2 conv/whole:1")
	bob.expect(s, words("edited"), "")
	bob.expect(s, &pb.SearchRequest{Query: "plan", Timeline: "conv/late"}, "conv/late:2")
	if total := pages(bob.ctx, words("before"), s)[0].GetTotal(); total != 1 {
		t.Errorf("the total is %d", total)
	}
	must(w.SetParticipants(w.ctx, "conv/late", tidemark.ParticipantChange{Remove: []tidemark.Principal{"bob"}}))
	bob.expect(s, words("plan"), "conv/whole:1")
}

// frontendWorld has conversations that bob has joined late, left and never joined, and one plain timeline.
func frontendWorld(t *testing.T, secure bool) (*world, *Server) {
	t.Parallel()
	w := newWorld(t, 1, rpctest.Options{Secure: secure})
	for _, id := range []tidemark.TimelineID{"conv/late", "conv/left", "conv/other", "conv/plain"} {
		w.say(id, "plan before")
		must(w.UpdateTimeline(w.ctx, id, map[string]string{"title": "plan"}))
	}
	for id, user := range map[tidemark.TimelineID]tidemark.Principal{
		"conv/late": "bob", "conv/left": "bob", "conv/other": "ann",
	} {
		must(w.SetParticipants(w.ctx, id, tidemark.ParticipantChange{Add: []tidemark.Join{{User: user}}}))
	}
	for _, id := range []tidemark.TimelineID{"conv/left", "conv/other", "conv/late"} {
		w.say(id, "plan after")
	}
	must(w.SetParticipants(w.ctx, "conv/left", tidemark.ParticipantChange{Remove: []tidemark.Principal{"bob"}}))
	return w, w.open(w.options())
}

func TestAFrontendFindsWhatItsReaderMaySee(t *testing.T) {
	w, s := frontendWorld(t, true)
	must(w.Access().Grant(w.ctx, tidemark.Grant{
		Subject: "frontend", Verbs: tidemark.AsUserVerbs, Scope: "conv/", AsUser: true,
	}))
	frontend := &world{t: t, ctx: w.signedIn(s, "frontend")}
	for _, s.maxListed = range []int{1, maxListed} {
		for reader, want := range map[string]string{
			"": "conv/plain:1", "eve": "conv/plain:1", "ann": "conv/other:2 conv/plain:1",
			"bob": "conv/late:2 conv/plain:1", "bob#phone": "conv/late:2 conv/plain:1",
		} {
			r := &pb.SearchRequest{Query: "plan", Reader: reader, PageSize: 1}
			frontend.expect(s, r, want)
			count := len(strings.Fields(want))
			total := pages(frontend.ctx, r, s)[0].Total
			if s.maxListed == 1 && total != nil || s.maxListed > 1 && (total == nil || *total != uint64(count)) {
				t.Errorf("%q with %d listed has the total %v", reader, s.maxListed, total)
			}
			r.Timelines = true
			if found := names(pages(frontend.ctx, r, s)); len(found) != count {
				t.Errorf("%q finds the timelines %v", reader, found)
			}
			frontend.expect(s, &pb.SearchRequest{Query: "plan", Reader: reader, Timeline: "conv/left"}, "")
		}
	}
	frontend.expect(s, &pb.SearchRequest{Query: "plan", Reader: "bob", Timeline: "conv/late"}, "conv/late:2")
	frontend.expect(s, &pb.SearchRequest{Query: "plan", Timeline: "conv/late"}, "")
}

func TestAReaderHasItsViewWithoutSecurity(t *testing.T) {
	w, s := frontendWorld(t, false)
	r := &pb.SearchRequest{Query: "after", Reader: "bob"}
	w.expect(s, r, "conv/late:2 conv/other:2")
	if total := pages(w.ctx, r, s)[0].GetTotal(); total != 2 {
		t.Errorf("the total is %d", total)
	}
	w.expect(s, &pb.SearchRequest{Query: "before", Reader: "bob"}, "conv/plain:1 conv/other:1")
}
