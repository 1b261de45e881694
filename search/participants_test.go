package search

import (
	"testing"

	"tidemark"
	"tidemark/client"
	"tidemark/rpc/rpctest"
	pb "tidemark/rpc/tidemarkv1"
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
