package device_test

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/device"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/must"
)

func (a *app) sums(want tidemark.UnreadTotals) {
	a.t.Helper()
	until(a.t, fmt.Sprintf("%+v", want), a.Totals(within(a.t)), func(got tidemark.UnreadTotals) bool {
		return got == want
	})
}

func TestClusterSettingsReachAllDevices(t *testing.T) {
	byEachTransport(t, func(t *testing.T, c *cluster, dial device.Dialer) {
		for _, id := range []tidemark.TimelineID{room, "conv/2", "conv/3", "conv/4"} {
			c.join(id, "bob")
			c.write(id, "hello")
		}
		phone, laptop := newApp(t, dial, "bob", "phone").start(), newApp(t, dial, "bob", "laptop").start()
		phone.SetOnline(false)
		end := time.Now().Add(time.Hour)
		must.Get(0, phone.MarkRead(room, 1))
		must.Get(0, phone.SetMarkedUnread(room, true))
		must.Get(0, phone.Pin(room, true))
		must.Get(0, phone.SetDialogAttributes(room, map[string]string{"folder": "work"}))
		must.Get(0, phone.MuteUntil("conv/2", end))
		must.Get(phone.Set("mute/conv/3", []byte("true")))
		must.Get(0, phone.Mute("conv/4", true))
		want := tidemark.UnreadTotals{Unread: 3, UnreadDialogs: 4, BadgeDialogs: 1}
		phone.sums(want)
		phone.Close()
		phone.open()
		laptop.sums(want)
		list := until(t, "the settings", laptop.Timelines(within(t)), func(list []device.Timeline) bool {
			return list[0].ID == room && list[0].MarkedUnread && list[0].DialogAttributes["folder"] == "work" &&
				slices.ContainsFunc(list, func(t device.Timeline) bool { return t.MutedUntilMillis == end.UnixMilli() })
		})
		for _, id := range []string{room, "conv/3"} {
			if got := (&device.Folder{Timelines: []string{id}}).Badge(list); got != (device.Badge{Dot: true}) {
				t.Errorf("a folder with %s has %+v", id, got)
			}
		}
		if got := must.Get(c.sdk.ListDialogs(within(t), "bob", "")).Totals; got != want {
			t.Errorf("the cluster has %+v", got)
		}
	})
}

func TestClusterCallsReachTheList(t *testing.T) {
	m := newMessenger(t)
	m.add(room, tidemark.Join{User: "bob"})
	bob := m.app("bob", "phone").start()
	for _, pinned := range []bool{true, false, true, false} { // a notice of the start may bring the first ones
		update := &pb.UpdateDialogsRequest{User: "bob", Updates: []*pb.DialogUpdate{{Timeline: room, Pinned: &pinned}}}
		must.Get(bob.Call(within(t), &pb.DeviceFrame{Request: &pb.DeviceFrame_UpdateDialogs{UpdateDialogs: update}}))
		bob.knows(room, "the pin has changed", func(t device.Timeline) bool { return t.Pinned == pinned })
	}
}

// meter counts the answers about the list.
type meter struct {
	device.Conn
	calls, bytes atomic.Int64
}

func (m *meter) Receive(ctx context.Context) (*pb.GatewayFrame, error) {
	f, err := m.Conn.Receive(ctx)
	if f.GetSyncDialogs() != nil || f.GetListCursors() != nil {
		m.calls.Add(1)
		m.bytes.Add(int64(proto.Size(f)))
	}
	return f, err
}

func TestClusterAppStartIsOneSmallCall(t *testing.T) {
	m := newMessenger(t)
	for n := range 40 {
		m.add(tidemark.TimelineID(fmt.Sprint("conv/", n)), tidemark.Join{User: "bob"})
	}
	bob, counted := m.app("bob", "phone").start(), &meter{}
	m.awaitDevices(t, "bob", 1)
	bob.Close()
	m.awaitDevices(t, "bob", 0)
	bob.options.Dial = func(ctx context.Context) (_ device.Conn, err error) {
		counted.Conn, err = m.dial(ctx)
		return counted, err
	}
	bob.open()
	eventually(t, "the first answer", func() bool { return counted.calls.Load() > 0 })
	// If the mark comes before the leader knows this session, the leader cannot tell whose it is, and asks for a sync.
	m.awaitDevices(t, "bob", 1)
	m.write(room, "hello")
	bob.got("hello")
	must.Get(0, bob.MarkRead(room, 1))
	bob.knows(room, "the mark is sent", func(t device.Timeline) bool { return t.ReadAcked == 1 && t.Delivered == 1 })
	t.Logf("%d answers with %d bytes", counted.calls.Load(), counted.bytes.Load())
	if counted.calls.Load() != 1 || counted.bytes.Load() > 300 {
		t.Error("want one answer without dialogs")
	}
}

func TestClusterRefusalsEndWithTheirReason(t *testing.T) {
	m := newMessenger(t)
	const hall = "hall"
	grant := tidemark.Grant{Subject: "bob", Verbs: tidemark.ParticipantVerbs, Scope: hall}
	must.Get(m.sdk.Access().Grant(within(t), grant))
	m.join(hall, "bob")
	m.write(hall, "hello")
	bob := m.app("bob", "phone").start()
	must.Get(0, bob.Follow(hall, device.OnScreen))
	bob.shows(hall, "hello")
	must.Get(m.sdk.Access().Revoke(within(t), grant))
	bob.told(device.Refused, 1)
	bob.sums(tidemark.UnreadTotals{})
	must.Get(0, bob.MarkRead(hall, 1))
	must.Get(m.sdk.Access().Grant(within(t), grant))
	bob.knows(hall, "the mark is sent", func(t device.Timeline) bool { return t.ReadAcked == 1 && t.Listed })
	typist := m.app("bob", "laptop").start()
	eventually(t, "a signal comes", func() bool {
		signal := &pb.SignalRequest{Timelines: []string{hall}, Sender: "bob#laptop", Type: "typing"}
		must.Get(typist.Call(within(t), &pb.DeviceFrame{Request: &pb.DeviceFrame_Signal{Signal: signal}}))
		return slices.ContainsFunc(bob.told(device.News, 0), func(e device.Event) bool {
			return e.Frame.GetSignal() != nil
		})
	})
}

func TestClusterDevicesKnowAConversationByItsDialog(t *testing.T) {
	byEachTransport(t, func(t *testing.T, c *cluster, dial device.Dialer) {
		c.join(room, "bob")
		phone := newApp(t, dial, "bob", "phone").start()
		must.Get(0, phone.Sync(within(t)))
		// No entry of the inbox tells of the dialog in room/1, and the user has none in orders/1.
		c.join("room/1", "bob")
		inbox := tidemark.RecipientChange{Add: []tidemark.TimelineID{"inbox/bob"}}
		must.Get(c.sdk.SetRecipients(within(t), "orders/1", inbox))
		join := tidemark.ParticipantChange{Add: []tidemark.Join{{User: "bob"}}, FanOut: new(true)}
		must.Get(c.sdk.SetParticipants(within(t), "room/2", join))
		for _, id := range []tidemark.TimelineID{"room/1", "orders/1", "room/2"} {
			c.write(id, string(id))
		}
		must.Get(0, phone.Sync(within(t)))
		var places []string
		for _, e := range phone.told(device.Arrived, 3) {
			places = append(places, e.Timeline)
		}
		if slices.Sort(places); !slices.Equal(places, []string{"inbox/bob", "room/1", "room/2"}) {
			t.Errorf("the messages have arrived in %q", places)
		}
	})
}
