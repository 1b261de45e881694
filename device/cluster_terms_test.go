package device_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"tidemark"
	"tidemark/device"
	"tidemark/testbed/must"
)

// pair has Alice and Bob in a direct conversation with the settings of a messenger.
func (c *cluster) pair() {
	change := tidemark.ParticipantChange{
		Add: []tidemark.Join{{User: "alice"}, {User: "bob"}}, Messenger: true, Direct: new(true),
	}
	must.Get(c.sdk.SetParticipants(within(c.t), room, change))
}

func (a *app) reply(text string, tags ...string) {
	must.Get(a.Send(room, device.Content{Payload: []byte(text), Tags: tags}))
}

func (a *app) hasThreads(n int) {
	a.t.Helper()
	until(a.t, fmt.Sprint(n, " threads"), a.Threads(within(a.t)), func(all []device.Thread) bool { return len(all) == n })
}

func (a *app) hasBlocked(users ...string) {
	a.t.Helper()
	until(a.t, "the blocks", a.Blocks(within(a.t)), func(all []string) bool { return slices.Equal(all, users) })
}

func TestClusterTimers(t *testing.T) {
	byEachTransport(t, func(t *testing.T, c *cluster, dial device.Dialer) {
		c.pair()
		c.write(room, "old")
		must.Get(c.sdk.SetTimer(within(t), room, time.Second))
		alice, bob := newApp(t, dial, "alice", "phone").start(), newApp(t, dial, "bob", "phone").start()
		alice.knows(room, "the timer", func(t device.Timeline) bool { return t.TimerSeconds != nil })
		alice.SetOnline(false)
		alice.say(room, "secret root", "secret")
		lasting := device.Content{Payload: []byte("reply"), Tags: []string{"thread/2"}, TimerSeconds: new(uint32(0))}
		must.Get(alice.Send(room, lasting))
		must.Get(c.sdk.SetTimer(within(t), room, 0))
		alice.SetOnline(true)
		bob.knows(room, "both expiries", func(t device.Timeline) bool { return t.Complete == 6 })
		for _, a := range []*app{alice, bob, newApp(t, dial, "bob", "laptop").start()} {
			if w := a.shows(room, "old", "", "reply"); !w.Messages[1].GetRevision().GetExpired() {
				t.Errorf("the root is %v", w.Messages[1])
			}
			a.knows(room, "the old preview", func(t device.Timeline) bool { return t.Newest.GetSeqId() == 1 })
		}
		bob.hasUnread(room, 1)
	})
}

func TestClusterCollapsedThreads(t *testing.T) {
	m := newMessenger(t)
	m.pair()
	const n = tidemark.MaxDialogThreads + 2
	m.write(room, numbers(1, n)...)
	alice, phone, laptop := m.app("alice", "phone").start(), m.app("bob", "phone").start(), m.app("bob", "laptop").start()
	for root := range tidemark.SeqID(n) {
		alice.reply("yes", tidemark.ThreadTag(root+1), "@bob")
	}
	phone.hasThreads(n)
	phone.knows(room, "all replies", func(t device.Timeline) bool { return t.Complete == 2*n })
	must.Get(0, phone.MarkMainRead(room, 2*n))
	must.Get(0, phone.MarkTagRead(room, "thread/1", 2*n))
	must.Get(0, phone.LeaveThread(room, 2))
	must.Get(alice.Recall(room, n+3))
	must.Get(0, phone.SetNotificationLevel(room, tidemark.NotifyNothing, time.Time{}))
	laptop.knows(room, "the rest", func(t device.Timeline) bool {
		return t.Unread == n-3 && len(t.UnreadThreads) == n-3 && t.Newest.GetSeqId() == n &&
			t.NotificationLevel == tidemark.NotifyNothing
	})
	must.Get(0, phone.FollowThread(room, 2))
	tablet := m.app("bob", "tablet").start()
	tablet.views(device.View{WithoutReplies: true, Count: 99}, "the main line", func(w device.Window) bool {
		return slices.Equal(textsOf(w.Messages), numbers(1, n)) && w.Summaries[2].Following
	})
	tablet.views(device.View{Tag: "thread/3", Count: 9}, "the placeholder", func(w device.Window) bool {
		return len(w.Messages) == 1 && w.Tagged.Count == 0
	})
	must.Get(0, phone.MarkRead(room, 2*n))
	laptop.hasUnread(room, 0)
	tablet.hasThreads(0)
}

func TestClusterBlocks(t *testing.T) {
	m := newMessenger(t)
	m.pair()
	alice, phone, laptop := m.app("alice", "phone").start(), m.app("bob", "phone").start(), m.app("bob", "laptop").start()
	alice.say(room, "hi")
	phone.shows(room, "hi")
	phone.SetOnline(false)
	must.Get(0, phone.Block("alice"))
	if w := phone.shows(room, "hi"); !slices.Equal(w.Blocked, []uint64{1}) || !w.Timeline.Direct {
		t.Errorf("the window is %+v", w)
	}
	phone.SetOnline(true)
	laptop.hasBlocked("alice")
	alice.say(room, "again")
	refused := until(t, "the refusal", alice.Outbox(within(t)), func(ops []device.Operation) bool {
		return len(ops) == 1 && ops[0].Reason == "PERMISSION_DENIED"
	})
	must.Get(0, laptop.Unblock("alice"))
	phone.hasBlocked()
	must.Get(0, alice.Retry(room, refused[0].ID))
	phone.shows(room, "hi", "again")

	phone.SetOnline(false)
	all := slices.Sorted(slices.Values(numbers(1, tidemark.MaxBlocks)))
	for _, user := range all {
		must.Get(0, phone.Block(user))
	}
	if err := phone.Block("alice"); !errors.Is(err, tidemark.ErrInvalid) {
		t.Errorf("one block too many got %v", err)
	}
	phone.SetOnline(true)
	laptop.hasBlocked(all...)
}

func TestClusterHidingAfterLeaving(t *testing.T) {
	m := newMessenger(t)
	m.pair()
	m.write(room, "hi")
	phone, laptop := m.app("bob", "phone").start(), m.app("bob", "laptop").start()
	laptop.shows(room, "hi")
	must.Get(phone.Leave(room))
	phone.told(device.Left, 1)
	must.Get(0, phone.Hide(room))
	laptop.knows(room, "the deletion", func(t device.Timeline) bool { return t.Hidden && len(t.Intervals) == 0 })
}
