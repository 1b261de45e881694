package gateway

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"

	"tidemark"
	"tidemark/client"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
)

const (
	openQuietly   = `"open": {"follow": {"timeline": "conv/1", "without_reactions": true, "after_seq_id": %d}}`
	followQuietly = `"subscribe": {"timelines": [{"timeline": "conv/1", "without_reactions": true, ` +
		`"background": true, "after_seq_id": %d}]}`
	followInbox = `"subscribe": {"timelines": [{"timeline": "inbox/%s", "newest": true}]}`
)

func describeCounts(f *pb.GatewayFrame) (words []string) {
	for _, s := range f.GetReacted().GetSummaries() {
		words = append(words, fmt.Sprint(s.GetSeqId(), ":"))
		for _, r := range s.GetReactions() {
			words[len(words)-1] += fmt.Sprint(r.GetKey(), "=", r.GetCount())
		}
	}
	if f.GetReacted().GetIncomplete() {
		words = append(words, fmt.Sprint("incomplete at ", f.GetReacted().GetLastSeqId()))
	}
	for _, r := range cmp.Or(f.GetReceiptCounts(), f.GetOpened().GetReceiptCounts()).GetRead() {
		words = append(words, fmt.Sprint(r.GetSeqId(), " by ", r.GetUsers()))
	}
	return words
}

// crowd returns a world in which conv/1 has ann, bob and further participants.
func crowd(t *testing.T, members int) *tokenWorld {
	w := newTokenWorld(t, 1, nil)
	joins := []tidemark.Join{{User: "ann"}, {User: "bob"}}
	for i := len(joins); i < members; i++ {
		joins = append(joins, tidemark.Join{User: tidemark.Principal(fmt.Sprint("u", i))})
	}
	w.invite("conv/1", joins...)
	return w
}

func (w *world) change(c tidemark.ParticipantChange) {
	must.Get(w.sdk.SetParticipants(within(w.t), "conv/1", c))
}

// post appends to conv/1, with fan-out if the conversation always has that.
func (w *world) post(sender string, tags ...string) *client.AppendResult {
	attributes := must.Get(tidemark.WithTags(nil, tags...))
	return must.Get(w.sdk.Append(within(w.t), client.Draft{Timeline: "conv/1", Sender: sender, Attributes: attributes}))
}

// signedIn returns a session of version 2 that has made a request, and has not read its answer.
func (w *tokenWorld) signedIn(user, request string, args ...any) *device {
	d := w.site.dial(ProtobufProtocolV2)
	d.send(helloV2+`"frames": []`, w.token(user, time.Hour), user)
	d.story()
	d.send(request, args...)
	return d
}

// settled is signedIn, and reads all that the request brings.
func (w *tokenWorld) settled(user, request string, args ...any) *device {
	d := w.signedIn(user, request, args...)
	d.story()
	return d
}

// intercept replaces the gateway by one that passes each request of its own to a function first.
func (w *tokenWorld) intercept(before func(request any) error) {
	call := func(ctx context.Context, method string, request, reply any, conn *grpc.ClientConn,
		invoke grpc.UnaryInvoker, options ...grpc.CallOption,
	) error {
		if err := before(request); err != nil {
			return err
		}
		return invoke(ctx, method, request, reply, conn, options...)
	}
	w.site = w.gateway(func(o *Options) { o.DialOptions = append(o.DialOptions, grpc.WithChainUnaryInterceptor(call)) })
}

// congest makes a user's session look as if its device had much to read, until the result is called.
func (s *site) congest(user string) (relieve func()) {
	session := s.sessionsOf(user)[0]
	session.cork(true)
	session.mu.Lock()
	defer session.mu.Unlock()
	session.out.unsent += maxUnsentBytes
	return func() { session.cork(false) }
}

func TestViewersShareOneCountOfReactions(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := crowd(t, 4)
		var counts atomic.Int64
		w.intercept(func(request any) error {
			if _, is := request.(*pb.CountTagsRequest); is {
				counts.Add(1)
			}
			return nil
		})
		w.post("ann")
		away := w.settled("u2", followQuietly, 1)
		w.post("u3", "react/1/a")
		away.wants("")
		ann, bob := w.settled("ann", openQuietly, 1), w.settled("bob", openQuietly, 2)
		w.post("ann", "react/1/a")
		last := w.post("bob", "react/1/a")
		ann.wants("reacted 1:a=3")
		bob.wants("reacted 1:a=3")
		if away.wants(""); counts.Load() != 1 {
			t.Errorf("the gateway has counted %d times", counts.Load())
		}
		w.post("ann")
		bob.wants("messages conv/1:5 after 1")
		if gap := away.read().GetMessages().GetMessages()[0].GetGap(); !bytes.Equal(gap.GetDigest(), last.Digest[:]) {
			t.Errorf("the gap is %v", gap)
		}
		w.post("ann", "react/5/a")
		w.post("ann", "unreact/5/a")
		bob.wants("reacted 5:")

		must.Get(w.sdk.Redact(within(t), "conv/1", 5))
		bob.wants("messages conv/1:8 after 5")
		must.Get(w.sdk.Redact(within(t), "conv/1", 2))
		bob.wants("messages conv/1:9; reacted incomplete at 9")

		w.post("ann", "react/1/b")
		bob.story()
		bob.send(echoedFrame, "conv/1", "m", "bob")
		bob.wants("messages conv/1:11 after 9; append 11")
	})
}

func TestABacklogWithoutReactionsSaysThatCountsHaveChanged(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := crowd(t, 2)
		for _, tags := range []string{"", "react/1/a", "", "", "react/1/b"} {
			w.post("ann", strings.Fields(tags)...)
		}
		const opened = "opened ann=0/0 bob=0/0; "
		ann := w.settled("ann", openQuietly, 5) // the shared feed begins after the last reaction
		bob := w.signedIn("bob", openQuietly, 0)
		bob.wants(opened + "messages conv/1:1; messages conv/1:3 after 1 conv/1:4; caught_up; reacted incomplete at 5")
		ann.ask(openQuietly, 4)
		if f := ann.next(); f.GetCaughtUp().GetSeqId() != 4 {
			t.Errorf("got %v", f)
		}
		ann.wants("reacted incomplete at 5")
		ann.send(openQuietly, 5)
		ann.wants(opened + "caught_up")
		ann.send(`"open": {"follow": {"timeline": "conv/1", "without_reactions": true, "newest": true}}`)
		ann.wants("caught_up; reacted incomplete at 5; opened ann=0/0 bob=0/0")
		w.post("ann")
		bob.wants("messages conv/1:6 after 4")
	})
}

func TestABacklogThatPausesKeepsItsGaps(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := crowd(t, 2)
		const posts = 12
		for range posts {
			w.append("conv/1", 1, maxBacklogBytes/2)
			w.post("ann", "react/1/a")
		}
		bob := w.signedIn("bob", followQuietly, 0)
		for have := uint64(0); have < 2*posts-1; {
			for _, m := range bob.read().GetMessages().GetMessages() {
				if m.GetGap().GetAfterSeqId() != have || m.GetSeqId() > have+2 {
					t.Fatalf("after %d comes %d with the gap %v", have, m.GetSeqId(), m.GetGap())
				}
				have = m.GetSeqId()
			}
		}
	})
}

func TestCountsAndGapsStayBetweenAJoinAndARemoval(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := crowd(t, 2)
		w.post("ann")
		ann := w.settled("ann", openQuietly, 1)
		w.post("ann", "react/1/a")
		w.invite("conv/1", tidemark.Join{User: "cy"})
		cy := w.settled("cy", openQuietly, 0)
		w.post("ann", "react/1/b")
		cy.wants("")
		w.post("ann")
		w.post("ann", "react/4/a")
		w.post("bob", "react/1/a")
		cy.wants("messages conv/1:4 after 2; reacted 4:a=1")
		ann.story()
		w.change(tidemark.ParticipantChange{Remove: []tidemark.Principal{"cy"}})
		w.post("bob", "react/4/a")
		cy.wants("ended PERMISSION_DENIED")
		ann.wants("reacted 4:a=2")
	})
}

func TestAViewerLearnsOfTheCountsThatItDidNotGet(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := crowd(t, 2)
		w.post("ann")
		ann, bob := w.settled("ann", openQuietly, 1), w.settled("bob", openQuietly, 1)
		relieve := w.site.congest("bob")
		w.post("ann", "react/1/a")
		ann.wants("reacted 1:a=1")
		relieve()
		bob.wants("reacted incomplete at 2")
		ann.wants("")
	})
}

func TestATickCountsTheNewestTargets(t *testing.T) {
	var c changedCounts
	for seq := range tidemark.MaxCountedTags + 1 {
		tags := must.Get(tidemark.WithTags(nil, fmt.Sprint("react/", seq+1, "/a")))
		c.add(&client.Message{Draft: client.Draft{Attributes: tags}, Silent: true})
	}
	if len(c.targets) != tidemark.MaxCountedTags || c.targets[0] != 2 || !c.incomplete {
		t.Errorf("got %+v", c)
	}
}

func TestSilentEntriesWakeOnlyThoseWhoLook(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := crowd(t, 40)
		w.change(tidemark.ParticipantChange{AlwaysFanOut: new(true)})
		looking := w.screen(w.site, "bob", ProtobufProtocolV2)
		closed, background := w.settled("u2", followInbox, "u2"), w.settled("u3", followQuietly, 0)
		looking.write(typingFrame, "bob")
		background.wants("")
		notice := client.Draft{Timeline: "conv/1", Attributes: map[string]string{tidemark.SilentAttribute: ""}}
		for d, waits := range map[*device]bool{looking: false, closed: true, background: true} {
			d.story()
			must.Get(w.sdk.Append(within(t), notice))
			began := time.Now()
			if f := d.read(); f.GetMessages() == nil || time.Since(began) > time.Second != waits {
				t.Errorf("got %v after %v", f, time.Since(began))
			}
			w.post("ann")
			began = time.Now()
			if d.read(); time.Since(began) > time.Second {
				t.Errorf("a post takes %v", time.Since(began))
			}
		}
	})
}

func TestASubscriptionStandsForTheNoticesOfItsPosts(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := crowd(t, 2)
		bob := w.settled("bob", followQuietly, 0)
		notice := func(want string, posted ...string) {
			t.Helper()
			bob.ask(`"sync_dialogs": {"user": "bob"}`)
			w.site.passNotices(&pb.AttachResponse{Dialogs: []*pb.DialogNotice{{User: "bob", Posted: posted}}}, false)
			bob.wants(want)
		}
		notice("dialogs_changed", "conv/1", "conv/2")
		notice("", "conv/1")
		bob.send(openQuietly, 0)
		bob.wants("opened ann=0/0 bob=0/0; caught_up")
		bob.send(`"unsubscribe": "conv/1"`)
		bob.wants("dialogs_changed; done")
		bob.send(`"subscribe": {"timelines": [{"timeline": "conv/1", "newest": true}]}`)
		bob.story()
		notice("dialogs_changed", "conv/1")
		notice("", "conv/1")
	})
}

func TestOptionsOfAFollowThatDoNotFitAreRefused(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := crowd(t, 2)
		bob := w.signedIn("bob", `"open": {"follow": {"timeline": "conv/1", "background": true}}`)
		bob.send(`"subscribe": {"timelines": [{"timeline": "inbox/bob", "without_reactions": true}]}`)
		bob.wants("problem INVALID_ARGUMENT; problem INVALID_ARGUMENT")
		ann := w.site.connect(`"token": %q, "device": "d"`, w.token("ann", time.Hour))
		ann.send(followQuietly, 0)
		ann.wants("problem INVALID_ARGUMENT")
	})
}
