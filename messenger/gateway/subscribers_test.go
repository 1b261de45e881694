package gateway

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/client"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
)

// offers returns a group of the writer ann and the readers bob, cy and secret, with a post of ann.
func offers(t *testing.T) *tokenWorld {
	w := newTokenWorld(t, 1, nil)
	w.change(tidemark.ParticipantChange{Messenger: true, Add: []tidemark.Join{
		{User: "ann"}, {User: "bob", Role: tidemark.Reader}, {User: "cy", Role: tidemark.Reader},
		{User: "secret", Role: tidemark.Reader},
	}})
	w.post("ann")
	return w
}

func (w *tokenWorld) becomeChannel() { w.change(tidemark.ParticipantChange{FanOut: new(false)}) }

func (w *tokenWorld) user(name string) *client.Client { return w.as(w.token(name, time.Hour)) }

// react has a user like an entry with its own token, and read it.
func (w *tokenWorld) react(user string, target tidemark.SeqID) {
	c := w.user(user)
	must.Get(c.React(within(w.t), "conv/1", user+"#phone", tidemark.Reaction{Target: target, Key: "like"}))
	must.Get(c.Ack(within(w.t), tidemark.ReaderID(user), client.AckItem{Timeline: "conv/1", Read: target}))
}

// heard returns the frames of the next seconds, and whether they name the user secret.
func (d *device) heard() (frames []*pb.GatewayFrame, named bool) {
	time.Sleep(2 * countsTick) // of virtual time
	d.write(`"id": 999, "ping": {}`)
	for f := d.read(); f.GetId() != 999; f = d.read() {
		frames = append(frames, f)
		named = named || bytes.Contains(must.Get(proto.Marshal(f)), []byte("secret"))
	}
	return frames, named
}

func TestNoAnswerOfANodeNamesAnotherSubscriber(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := offers(t)
		w.react("secret", 1)
		w.becomeChannel()
		own := w.post("bob") // as a backend may post for a subscriber
		w.react("secret", own.SeqID)
		w.react("bob", 1)
		must.Get(w.sdk.Redact(within(t), "conv/1", 2))
		const id = "conv/1"
		byTimeline := &pb.ListCursorsRequest_Timeline{Timeline: id}
		for _, call := range []struct {
			method         string
			request, reply proto.Message
		}{
			{"ListParticipants", &pb.ListParticipantsRequest{By: &pb.ListParticipantsRequest_Timeline{Timeline: id}},
				&pb.ListParticipantsResponse{}},
			{"ListCursors", &pb.ListCursorsRequest{By: byTimeline}, &pb.ListCursorsResponse{}},
			{"ListCursors", &pb.ListCursorsRequest{By: byTimeline, ReadAtLeast: 1}, &pb.ListCursorsResponse{}},
			{"ListCursors", &pb.ListCursorsRequest{By: byTimeline, CountsAbove: new(uint32(1))}, &pb.ListCursorsResponse{}},
			{"Get", &pb.GetRequest{Timeline: id, By: &pb.GetRequest_SeqId{SeqId: 2}}, &pb.GetResponse{}},
			{"Read", &pb.ReadRequest{Timeline: id}, &pb.ReadResponse{}},
			{"Read", &pb.ReadRequest{Timeline: id, Tags: []string{"react/3/like"}}, &pb.ReadResponse{}},
			{"Sync", &pb.SyncRequest{Have: []*pb.SyncPosition{{Timeline: id}}}, &pb.SyncResponse{}},
		} {
			for user, want := range map[string]bool{"bob": false, "ann": true} {
				method := "/tidemark.v1.TimelineService/" + call.method
				must.Get(0, w.user(user).Forward(within(t), method, call.request, call.reply))
				if named := bytes.Contains(must.Get(proto.Marshal(call.reply)), []byte("secret")); named != want {
					t.Errorf("%s gets for %s %v: %v", user, call.method, call.request, call.reply)
				}
			}
		}

		bob := w.user("bob")
		for _, seq := range []tidemark.SeqID{1, 4} {
			if e := fmt.Sprintf("%+v", must.Get(bob.Explain(within(t), id, seq))); strings.Contains(e, "secret") {
				t.Errorf("a subscriber gets %s", e)
			}
		}
		var senders []string
		digest := tidemark.InitialDigest(id)
		for _, m := range must.Get(bob.Read(within(t), id)).Messages {
			if digest = must.Get(m.NextDigest(digest)); digest != m.Digest {
				t.Errorf("the chain breaks at %+v", m)
			}
			senders = append(senders, m.Sender)
		}
		if want := []string{"ann", "", "bob", "", "bob#phone", ""}; !slices.Equal(senders, want) {
			t.Errorf("the senders are %q", senders)
		}
		if page := must.Get(bob.Read(within(t), id, client.SentBy("secret"))); len(page.Messages) > 0 {
			t.Errorf("the filter confirms a name: %+v", page)
		}
		if inbox := must.Get(bob.Read(within(t), "inbox/bob")); strings.Contains(fmt.Sprint(inbox.Messages), "secret") {
			t.Errorf("the inbox has %+v", inbox.Messages)
		}
		var listed []tidemark.Principal
		for p, err := range bob.Participants(within(t), id) {
			listed = append(listed, must.Get(p, err).User)
		}
		if count := must.Get(bob.Conversation(within(t), id)).Count; count != 4 || fmt.Sprint(listed) != "[bob]" {
			t.Errorf("a subscriber gets %v of %d participants", listed, count)
		}
		if _, err := bob.ExplainForUser(within(t), id, 1, "", "secret"); !errors.Is(err, tidemark.ErrPermissionDenied) {
			t.Errorf("a question about another user gets %v", err)
		}
	})
}

func TestNoFrameNamesAnotherSubscriber(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := offers(t)
		w.becomeChannel()
		w.react("secret", 1)
		const open, watch = `"open": {"follow": {"timeline": "conv/1"}}`, `"watch": {"receipts": ["conv/1"]}`
		ann, bob := w.signedIn("ann", open), w.signedIn("bob", open)
		old := w.layer("cy", fmt.Sprintf(followInbox, "cy"), watch)
		w.react("secret", w.post("ann").SeqID)
		w.react("bob", 1)
		w.post("ann", "@cy")
		if _, named := ann.heard(); !named {
			t.Error("a writer does not learn who has reacted")
		}
		frames, named := bob.heard()
		if named {
			t.Errorf("a subscriber gets %v", frames)
		}
		stored := must.Get(w.user("bob").Read(within(t), "conv/1")).Messages
		pushed := 0
		for _, f := range frames {
			for _, m := range f.GetMessages().GetMessages() {
				pushed++
				want := stored[m.GetSeqId()-1]
				hash := m.GetRevision().GetOriginalContentHash()
				if m.GetSender() != want.Sender || want.Revision != nil && !bytes.Equal(hash, want.Revision.Original[:]) {
					t.Errorf("the gateway sends %v, and a node %+v", m, want)
				}
			}
		}
		if pushed != len(stored) {
			t.Errorf("the subscriber gets %d of %d entries: %v", pushed, len(stored), frames)
		}
		if frames, named := old.heard(); named || !strings.Contains(fmt.Sprint(frames), "react/3/like") {
			t.Errorf("a device of version 1 gets %v", frames)
		}
	})
}

func TestBecomingASubscriberEndsTheViewOfAGroup(t *testing.T) {
	for name, change := range map[string][2]tidemark.ParticipantChange{
		"fan-out ends":    {{}, {FanOut: new(false)}},
		"the group grows": {{ChannelAbove: new(uint64(4))}, {Add: []tidemark.Join{{User: "di"}}}},
		"a new role": {
			{FanOut: new(false), Add: []tidemark.Join{{User: "bob", Role: tidemark.Writer}, {User: "cy", Role: tidemark.Writer}}},
			{Add: []tidemark.Join{{User: "bob", Role: tidemark.Reader}, {User: "cy", Role: tidemark.Reader}}},
		},
	} {
		t.Run(name, func(t *testing.T) {
			bubble.Run(t, func(t *testing.T) {
				w := offers(t)
				w.change(change[0])
				follower, watcher := w.settled("bob", followAll), w.layer("cy", `"watch": {"receipts": ["conv/1"]}`)
				w.change(change[1])
				w.react("secret", 1)
				frames, named := follower.heard()
				isStale := func(f *pb.GatewayFrame) bool { return f.GetEnded().GetTitle() == "STALE" }
				if named || !slices.ContainsFunc(frames, isStale) {
					t.Errorf("the subscription gets %v", frames)
				}
				if frames, named := watcher.heard(); named {
					t.Errorf("the watch gets %v", frames)
				}
			})
		})
	}
}
