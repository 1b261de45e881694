package search

import (
	"crypto/rand"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/longstop"
	"tidemark/testbed/rpctest"
)

func TestAUserDoesNotFindWhatItHasDeleted(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, rpctest.Options{Secure: true})
	everyone := tidemark.Everyone.Subject()
	must(w.Access().Grant(w.ctx, tidemark.Grant{
		Subject: everyone, Verbs: tidemark.ParticipantVerbs, Scope: "conv/", Participants: true,
	}))
	must(w.Access().Grant(w.ctx, tidemark.Grant{Subject: everyone, Verbs: tidemark.VerbRead, Scope: "open/"}))
	both := []tidemark.TimelineID{"conv/1", "open/1"}
	change := func(c tidemark.ParticipantChange) {
		for _, id := range both {
			must(w.SetParticipants(w.ctx, id, c))
		}
	}
	change(tidemark.ParticipantChange{Add: []tidemark.Join{{User: "bob"}, {User: "carol"}}})
	for _, id := range both {
		w.say(id, "plan one", "plan two")
	}
	must(w.UpdateDialogs(w.ctx, "bob",
		tidemark.DialogUpdate{Timeline: "conv/1", HideBefore: 2}, tidemark.DialogUpdate{Timeline: "open/1", Floor: 2}))
	s := w.open(w.options())
	bob, carol := &world{t: t, ctx: w.signedIn(s, "bob")}, &world{t: t, ctx: w.signedIn(s, "carol")}
	carol.expect(s, words("one"), "open/1:1 conv/1:1")
	bob.expect(s, &pb.SearchRequest{Timeline: "conv/1"}, "conv/1:2")
	if total := pages(bob.ctx, words("plan"), s)[0].GetTotal(); total != 2 {
		t.Errorf("the total is %d", total)
	}
	expect := func(want string) {
		t.Helper()
		for _, s.maxListed = range []int{1, maxListed} {
			bob.expect(s, words("plan"), want)
		}
	}
	expect("open/1:2 conv/1:2")
	change(tidemark.ParticipantChange{Remove: []tidemark.Principal{"bob"}})
	expect("open/1:2")
	change(tidemark.ParticipantChange{Add: []tidemark.Join{{User: "bob", First: 1}}})
	expect("open/1:2 conv/1:2")
}

func TestTimedMessageIsNoHitWhileItsRemovalIsLate(t *testing.T) {
	t.Parallel()
	var clock longstop.Clock
	w, secret := newWorld(t, 1, clock.Options()), rand.Text()
	w.say("c", "root")
	reply := client.Draft{Timeline: "c", Timer: tidemark.Timer{Given: true, Seconds: 3600}}
	sent := must(w.Append(w.ctx, must(reply.Tagged(tidemark.ThreadTag(1)))))
	w.say("c", "lasting")
	s := w.open(w.options())
	must(w.Revise(w.ctx, "c", 2, client.Content{Payload: []byte(secret)}))
	w.update(s)
	expiry := sent.ServerTime.Add(time.Hour)
	hits := pages(w.ctx, words(secret), s)[0].GetHits()
	if len(hits) != 1 || hits[0].GetThreadSeqId() != 1 || !hits[0].GetExpiresAt().AsTime().Equal(expiry) {
		t.Errorf("the hits are %v", hits)
	}
	s.now = func() time.Time { return expiry }
	w.expect(s, words(""), "c:3 c:1")
	if total := pages(w.ctx, words(""), s)[0].GetTotal(); total != 2 {
		t.Errorf("the total is %d", total)
	}

	clock.Pass(w.cluster)
	o := w.options()
	o.AttributesInterval = time.Nanosecond
	built := w.open(o)
	w.update(built)
	w.expect(built, words(""), "c:3 c:1")
	if from := built.progress.Load().WithheldFrom; from["c"] != 2 {
		t.Errorf("the index waits for %v", from)
	}
}

func TestTimedMessageLeavesTheFiles(t *testing.T) {
	t.Parallel()
	w, secret := newWorld(t, 1, rpctest.Options{}), rand.Text()
	w.say("c", "lasting")
	o := w.options()
	o.PurgeInterval = 50 * time.Millisecond
	s := w.open(o)
	draft := client.Draft{Timeline: "c", Payload: []byte(secret), Timer: tidemark.Timer{Given: true, Seconds: 1}}
	sent := must(w.Append(w.ctx, draft))
	// Reading the message back could come after its expiry.
	b := s.index.newBatch()
	b.putMessage(&client.Message{Draft: draft, SeqID: sent.SeqID, ServerTime: sent.ServerTime})
	check(b.write(nil))
	eventually(t, "the index holds the secret", func() bool { return holds(s, secret) })
	w.run(s)
	eventually(t, "the secret has left the files", func() bool { return !holds(s, secret) })
	w.expect(s, words(""), "c:1")
}
