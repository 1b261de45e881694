package device_test

import (
	"context"
	"slices"
	"testing"

	"tidemark"
	"tidemark/client"
	"tidemark/device"
	"tidemark/testbed/bare"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
)

// messenger is a secure cluster with the two grants of a messenger, and a gateway.
type messenger struct {
	*cluster
	t    *testing.T
	dial device.Dialer
}

func newMessenger(t *testing.T) *messenger {
	t.Parallel()
	c, everyone := newCluster(t, 1, rpctest.Options{Secure: true}), tidemark.Everyone.Subject()
	for _, grant := range []tidemark.Grant{
		{Subject: everyone, Verbs: tidemark.Reader.Verbs(), Scope: "inbox/{sub}"},
		{Subject: everyone, Verbs: tidemark.Reader.Verbs(), Scope: "broadcast"},
		{Subject: everyone, Verbs: tidemark.ParticipantVerbs, Scope: "conv/", Participants: true},
	} {
		must.Get(c.sdk.Access().Grant(within(t), grant))
	}
	return &messenger{c, t, device.WebSocket(nil, c.gateway().URL)}
}

// app returns one that is not open yet.
func (m *messenger) app(user, name string) *app {
	key := must.Get(m.sdk.Access().CreateKey(within(m.t), user+"-"+name, tidemark.Principal(user), 0))
	a := newApp(m.t, m.dial, user, name)
	a.options.Token = func(context.Context) (string, error) { return key.Key, nil }
	return a
}

func (m *messenger) add(id tidemark.TimelineID, joins ...tidemark.Join) {
	ctx := within(m.t)
	must.Get(m.sdk.SetParticipants(ctx, id, bare.IfNew(ctx, m.sdk, id, tidemark.ParticipantChange{Add: joins})))
}

func (m *messenger) remove(id tidemark.TimelineID, users ...tidemark.Principal) {
	must.Get(m.sdk.SetParticipants(within(m.t), id, tidemark.ParticipantChange{Remove: users}))
}

// lists waits until the list has a conversation, or lacks it.
func (a *app) lists(id string, has bool) {
	a.t.Helper()
	until(a.t, "the list", a.Timelines(within(a.t)), func(list []device.Timeline) bool {
		return slices.ContainsFunc(list, func(t device.Timeline) bool { return t.ID == id }) == has
	})
}

func TestClusterParticipation(t *testing.T) {
	m := newMessenger(t)
	m.add("conv/home", tidemark.Join{User: "bob"})
	m.add(room, tidemark.Join{User: "alice"})
	m.write(room, "old")
	bob := m.app("bob", "phone").start()
	m.add(room, tidemark.Join{User: "bob"})
	if e := bob.told(device.Joined, 1)[0]; e.Timeline != room || e.Role != "writer" || e.To != 2 {
		t.Errorf("the join is told as %+v", e)
	}
	must.Get(0, bob.Follow(room, device.OnScreen))
	m.write(room, "new", "secret")
	bob.shows(room, "new", "secret")
	m.add(room, tidemark.Join{User: "bob", Role: tidemark.Moderator, First: 1})
	bob.told(device.Changed, 1)
	bob.shows(room, "old", "new", "secret")

	bob.Close()
	m.remove(room, "bob")
	m.write(room, "without bob")
	must.Get(m.sdk.Revise(within(t), room, 2, client.Content{Payload: []byte("edited")}))
	must.Get(m.sdk.Revise(within(t), room, 3, client.Content{Payload: []byte("edited too")}))
	must.Get(m.sdk.Redact(within(t), room, 3))
	bob.open().told(device.Left, 1)
	bob.shows(room, "old", "new", "")

	m.add(room, tidemark.Join{User: "bob"})
	bob.told(device.Joined, 2)
	bob.say(room, "back")
	bob.shows(room, "back")
	must.Get(bob.Leave(room))
	bob.told(device.Left, 2)
	must.Get(0, bob.Forget(room))
	bob.lists(room, false)
	must.Get(m.sdk.DeleteTimeline(within(t), "conv/home"))
	bob.told(device.Deleted, 1)
	bob.got("new", "secret", "back")
}

func TestClusterListsPreviews(t *testing.T) {
	m := newMessenger(t)
	// Together they are larger than an answer of a gateway.
	rooms, long := []tidemark.TimelineID{"conv/1", "conv/2", "conv/3"}, string(make([]byte, 150<<10))
	for _, id := range rooms {
		m.add(id, tidemark.Join{User: "alice"}, tidemark.Join{User: "bob", Role: tidemark.Reader})
		m.write(id, long)
	}
	alice := m.app("alice", "phone").start()
	alice.say(room, "hello")
	must.Get(alice.Send(room, device.Content{Payload: []byte("+1"), Silent: true}))
	alice.shows(room, long, "hello", "+1")
	must.Get(alice.Edit(room, 3, device.Content{Payload: []byte("+2")}))
	alice.shows(room, long, "hello", "+2")

	bob := m.app("bob", "phone").start()
	bob.knows("conv/3", "a preview", func(t device.Timeline) bool { return len(t.Newest.GetPayload()) == len(long) })
	bob.knows(room, "a preview", func(t device.Timeline) bool {
		return string(t.Newest.GetPayload()) == "hello" && t.Newest.GetAttributes() == nil && t.Unread == 2 &&
			t.Role == "reader"
	})
	if bob.Stats().Pulls != 0 {
		t.Errorf("the list has cost %+v", bob.Stats())
	}
}

func TestClusterMarksReachAllDevices(t *testing.T) {
	m := newMessenger(t)
	m.add(room, tidemark.Join{User: "bob"})
	m.write(room, "1", "2", "3")
	phone, laptop := m.app("bob", "phone").start(), m.app("bob", "laptop").start()
	laptop.hasUnread(room, 3)
	m.awaitDevices(t, "bob", 2)
	must.Get(0, phone.MarkRead(room, 3))
	laptop.hasUnread(room, 0)
	must.Get(0, phone.MarkUnread(room, 3))
	phone.hasUnread(room, 1)
	laptop.hasUnread(room, 1)
	must.Get(0, phone.Clear(room))
	laptop.shows(room)
	laptop.lists(room, true)
	must.Get(0, phone.Hide(room))
	laptop.lists(room, false)
	tablet := m.app("bob", "tablet").open()
	tablet.knows(room, "it is hidden", func(t device.Timeline) bool { return t.Hidden })
	m.write(room, "4")
	for _, a := range []*app{phone, laptop, tablet} {
		a.lists(room, true)
		a.shows(room, "4")
		a.hasUnread(room, 1)
	}
}

func TestClusterEditsConflict(t *testing.T) {
	m := newMessenger(t)
	m.add(room, tidemark.Join{User: "bob"})
	phone := m.app("bob", "phone")
	phone.start().say(room, "first")
	phone.shows(room, "first")
	phone.SetOnline(false)
	phone.reaches(device.Offline)
	must.Get(m.sdk.Revise(within(t), room, 1, client.Content{Payload: []byte("laptop")}))
	id := must.Get(phone.Submit(device.Operation{
		Kind: device.Edit, Timeline: room, Target: 1, Payload: []byte("phone"), ExpectedRevision: new(uint64(0)),
	}))
	phone.SetOnline(true)
	until(t, "a conflict", phone.Window(within(t), room, 0, 1), func(w device.Window) bool {
		return len(w.Pending) == 1 && w.Pending[0].Reason == "REVISION_CONFLICT" &&
			slices.Equal(textsOf(w.Messages), []string{"laptop"})
	})
	must.Get(0, phone.Retry(room, id))
	phone.shows(room, "phone")
}

func TestClusterPushes(t *testing.T) {
	m := newMessenger(t)
	m.add(room, tidemark.Join{User: "bob"})
	m.write("inbox/bob/phone", "before the first start")
	bob := m.app("bob", "phone")
	bob.start().told(device.Arrived, 1)
	bob.knows("broadcast", "it is followed", func(t device.Timeline) bool { return t.Priority > 0 && !t.FromNow })
	m.write("broadcast", "now")
	bob.told(device.Arrived, 2)
	bob.Close()
	m.write("broadcast", "while away")
	bob.open().got("before the first start", "now", "while away")
	bob.lists("broadcast", false)
}

func TestClusterSkips(t *testing.T) {
	m := newMessenger(t)
	m.add(room, tidemark.Join{User: "bob"})
	m.add("conv/gone", tidemark.Join{User: "bob"})
	bob := m.app("bob", "phone")
	bob.options.MaxBehind = 20
	must.Get(0, bob.start().Follow(room, device.OnScreen))
	m.write(room, "0")
	bob.shows(room, "0")
	bob.Close()
	m.remove("conv/gone", "bob")
	m.write(room, numbers(1, 100)...)
	until(t, "the newest", bob.open().Window(within(t), room, 0, 5), func(w device.Window) bool {
		return slices.Equal(textsOf(w.Messages), numbers(96, 100)) && w.Timeline.Unread == 101
	})
	bob.told(device.Left, 1)
	bob.shows(room, numbers(0, 100)...)
	bob.got("0")
}

func TestClusterRecallsReachThoseWhoHaveLeft(t *testing.T) {
	m := newMessenger(t)
	const history, channel = "conv/history", "conv/channel"
	must.Get(m.sdk.SetParticipants(within(t), channel, tidemark.ParticipantChange{FanOut: new(false)}))
	for _, id := range []tidemark.TimelineID{history, channel} {
		m.write(id, "before the removal", "after the removal", "kept")
		m.add(id, tidemark.Join{User: "bob", First: 1})
	}
	bob := m.app("bob", "phone").start()
	for _, id := range []string{history, channel} {
		bob.shows(id, "before the removal", "after the removal", "kept")
	}
	bob.Close()
	for _, id := range []tidemark.TimelineID{history, channel} {
		must.Get(m.sdk.Redact(within(t), id, 1))
		m.remove(id, "bob")
		must.Get(m.sdk.Redact(within(t), id, 2))
	}
	bob.open().told(device.Left, 2)
	bob.shows(history, "", "", "kept")
	bob.shows(channel, "", "", "kept")
	must.Get(m.sdk.DeleteTimeline(within(t), history))
	bob.shows(history)
}
