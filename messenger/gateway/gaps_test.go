package gateway

import (
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/api/reasons"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
)

const followAll = `"subscribe": {"timelines": [{"timeline": "conv/1"}]}`

// quietGroup returns a world in which conv/1 has quiet reactions and a post of ann. That is entry 2 of each inbox.
func quietGroup(t *testing.T, members int) *tokenWorld {
	w := crowd(t, members)
	w.change(tidemark.ParticipantChange{QuietReactions: new(true), AlwaysFanOut: new(true)})
	w.post("ann")
	return w
}

// layer returns a session that has begun as a device layer of version 1 does, and has made some requests.
func (w *tokenWorld) layer(user string, requests ...string) *device {
	d := w.site.connect(`"token": %q, "device": "d"`, w.token(user, time.Hour))
	d.ok(`"list_cursors": {"reader": %q, "timelines": ["inbox/%[1]s"]}`, user)
	for _, request := range requests {
		d.ok("%s", request)
	}
	d.story()
	return d
}

func (w *world) expel(users ...tidemark.Principal) {
	w.change(tidemark.ParticipantChange{Remove: users})
}

// like adds reactions of as many users to the first message.
func (w *world) like(users int) {
	attributes := must.Get(tidemark.WithTags(nil, "react/1/a"))
	var last *client.Pending
	for i := range users {
		like := client.Draft{Timeline: "conv/1", Sender: fmt.Sprint("fan", i), Attributes: attributes}
		last = must.Get(w.sdk.AppendAsync(within(w.t), like))
	}
	must.Get(last.Wait(within(w.t)))
}

func TestOnlyDeviceLayersOfVersion1GetTheReactionsOfAGap(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := quietGroup(t, 4)
		ann, bob := w.layer("ann", fmt.Sprintf(followInbox, "ann")), w.layer("bob", fmt.Sprintf(followInbox, "bob"))
		present := w.settled("u2", `"sync_dialogs": {"user": "u2"}, "frames": [{"id": 8, `+followInbox+`}]`, "u2")
		raw := w.site.connect(`"token": %q, "device": "d"`, w.token("u3", time.Hour))
		raw.ok(followInbox, "u3")
		raw.ok(`"sync_dialogs": {"user": "u3"}`)
		raw.story()
		w.like(3)
		ann.story()
		bob.wants("")
		w.post("ann")
		bob.wants("messages conv/1:2 conv/1:3 after 1 conv/1:4 after 1; messages inbox/bob:3 after 1")
		ann.wants("messages inbox/ann:6 after 1") // the author has had them
		present.wants("messages inbox/u2:3 after 1")
		raw.wants("messages inbox/u3:3 after 1")

		w.like(gapMessages + 1)
		w.post("ann")
		bob.news = nil
		bob.receive(5, 6+gapMessages)
		bob.wants("messages inbox/bob:4 after 5")
	})
}

func TestGapsAreSuppliedUpToARemoval(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := quietGroup(t, 2)
		for i := range 3 {
			if i == 2 {
				w.expel("bob")
			}
			w.like(1)
			w.post("ann")
		}
		bob := w.layer("bob")
		bob.ok(`"subscribe": {"timelines": [{"timeline": "inbox/bob", "after_seq_id": 1}]}`)
		bob.parts, bob.news = bob.news, nil
		bob.wants("messages inbox/bob:2; messages conv/1:2; messages inbox/bob:3 after 1; messages conv/1:4; " +
			"messages inbox/bob:4 after 3 inbox/bob:5; caught_up")

		bob = w.layer("bob")
		for after, want := range []string{"; 1 true", "messages conv/1:2; 1 true", "messages conv/1:4; 2 false"} {
			bob.news = nil
			pulled := bob.ask(`"sync": {"reader": "bob", "have": [{"timeline": "inbox/bob", "after_seq_id": %d, `+
				`"only": [{"first": %d, "last": 5}]}]}`, after+1, after+2).GetSync().GetTimelines()[0]
			got := ""
			for _, f := range bob.news {
				got += describe(f)
			}
			if got += fmt.Sprint("; ", len(pulled.GetMessages()), pulled.GetHasMore()); got != want {
				t.Errorf("got %s, want %s", got, want)
			}
		}
	})
}

func TestASubscriptionBringsAGapUnlessARemovalEndsIt(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := quietGroup(t, 2)
		bob := w.layer("bob", fmt.Sprintf(followInbox, "bob"), followAll)
		w.like(1)
		bob.wants("messages conv/1:2")
		w.post("ann")
		bob.wants("messages inbox/bob:3 after 1; messages conv/1:3 after 1")

		session := w.site.sessionsOf("bob")[0]
		session.cork(true)
		w.like(1)
		w.post("ann")
		time.Sleep(time.Second) // of virtual time
		w.expel("bob")
		time.Sleep(time.Second)
		session.cork(false)
		if got := describe(bob.read()) + "; " + describe(bob.read()); got != "messages conv/1:4; messages inbox/bob:4 after 3" {
			t.Errorf("got %s", got)
		}
	})
}

func TestAGapIsSuppliedIfTheSubscriptionHasSkippedIt(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := quietGroup(t, 2)
		bob := w.layer("bob", fmt.Sprintf(followInbox, "bob"), followAll)
		relieve := w.site.congest("bob")
		w.like(1)
		time.Sleep(time.Second) // of virtual time
		relieve()
		bob.wants("head")
		w.post("ann")
		bob.wants("messages conv/1:2; messages inbox/bob:3 after 1; messages conv/1:3 after 1")
		w.like(1)
		bob.wants("messages conv/1:4")
		w.post("ann")
		bob.wants("messages inbox/bob:4 after 3; messages conv/1:5 after 3")
	})
}

func TestNoGapIsLostHoweverManyWaitForASubscription(t *testing.T) {
	s := &session{}
	sub := &subscription{session: s, timeline: "conv/1"}
	s.subscriptions = subscriptions{sub}
	const gaps = 2000
	var sent []*frame
	for i := range tidemark.SeqID(gaps) {
		sent = append(sent, s.supply(gap{"conv/1", span{2*i + 1, 2*i + 1}})...)
	}
	sub.supplyDeferred()
	if late := len(s.out.frames); len(sent)+late != gaps || 2*late > maxDeferred {
		t.Errorf("of %d gaps, %d came before the removal, and %d with it", gaps, len(sent), late)
	}
}

func TestNoInboxEntryPassesAGapThatCannotBeRead(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := quietGroup(t, 2)
		var fails atomic.Bool
		w.intercept(func(request any) error {
			if _, reads := request.(*pb.ReadRequest); reads && fails.Load() {
				return reasons.StatusOf(tidemark.ErrOverloaded, nil).Err()
			}
			return nil
		})
		bob := w.layer("bob", fmt.Sprintf(followInbox, "bob"))
		fails.Store(true)
		w.like(1)
		w.post("ann")
		w.post("ann")
		if f := bob.read(); f.GetGoodbye() == nil || isFinal(f.GetGoodbye()) {
			t.Errorf("got %v", f)
		}
	})
}

func TestLikesCostAClosedConversationFewBytes(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := quietGroup(t, 200)
		devices := map[string]*device{
			"by the inbox": w.settled("bob", followInbox, "bob"), "in the background": w.settled("u2", followQuietly, 1),
		}
		for name, d := range devices {
			d.story()
			cost := func() int {
				w.post("ann")
				return d.cost()
			}
			alone := cost()
			w.like(200)
			liked := cost()
			if t.Logf("%s: %d bytes for a post, and %d after 200 likes", name, alone, liked); 2*liked > 3*alone {
				t.Error("that is more than 1.5 times as much")
			}
		}
	})
}

// cost returns the bytes of the next story, without the pong that ends it.
func (d *device) cost() int {
	before := d.bytes
	d.story()
	after := d.bytes
	d.wants("")
	return after - before - (d.bytes - after)
}
