package model

import (
	"context"
	"fmt"
	"math"

	"tidemark"
	"tidemark/device"
	pb "tidemark/rpc/tidemarkv1"
)

// tablet is a user's second device, whose app knows only cursors and settings. The app is installed anew after a
// restore.
type tablet struct {
	*device.Device
	user user
	// screen is the open room, or empty.
	screen roomID
}

func newTablet(w *world, u user) *tablet {
	dial := device.WebSocket(w.webClient(u != withOldPhone), "http://"+w.gateway.address)
	t := &tablet{user: u, Device: must(device.Open(device.Options{
		Config: device.Config{User: string(u), Device: "tablet", WithoutPushes: true},
		Store:  &device.Memory{},
		Token:  func(context.Context) (string, error) { return w.keys[u], nil },
		Dial: func(ctx context.Context) (device.Conn, error) {
			conn, err := dial(ctx)
			if u == withOldestTablet {
				conn = withoutDialogs{conn}
			}
			return conn, err
		},
	}))}
	w.t.Cleanup(t.Close)
	check(t.Follow(t.Settings(), device.Followed))
	return t
}

func (t *tablet) knowsDialogs() bool { return t.user != withOldestTablet }

type withoutDialogs struct{ device.Conn }

func (c withoutDialogs) Receive(ctx context.Context) (*pb.GatewayFrame, error) {
	frame, err := c.Conn.Receive(ctx)
	if welcome := frame.GetWelcome(); welcome != nil {
		welcome.KnowsDialogs = false
	}
	return frame, err
}

func (t *tablet) timeline(w *world, id roomID) device.Timeline {
	return now(t.Window(w.ctx, string(id), 0, 0)).Timeline
}

// judge lets the tablet reconnect once. Only then does it learn of titles, trims and messages without fan-out.
func (t *tablet) judge(w *world) {
	if t.compareList(w) != nil {
		t.SetOnline(true)
		await(func() error { return t.compareList(w) })
	}
	if r := w.live.rooms[t.screen]; r != nil && r.has(t.user) {
		await(func() error {
			shown := now(t.Window(w.ctx, string(r.id), 0, math.MaxInt)).Messages
			return r.compareShown(string(t.user)+"#tablet", t.knowsDialogs(), shown, r.visible(r.members[t.user]))
		})
	}
}

func (t *tablet) show(w *world, r *room) {
	w.log(w.live, "%s#tablet shows %s in place of %q", t.user, r.id, t.screen)
	t.judge(w)
	if t.screen != "" {
		check(t.Follow(string(t.screen), device.Background))
	}
	t.screen = r.id
	check(t.Follow(string(r.id), device.OnScreen))
}

// sendBurst returns when the cluster has the messages.
func (t *tablet) sendBurst(w *world, r *room, burst []entry) {
	w.log(w.live, "%s#tablet queues %d messages for %s, from %s on", t.user, len(burst), r.id, burst[0].text)
	t.judge(w)
	t.SetOnline(false)
	for _, e := range burst {
		must(t.Submit(device.Operation{
			Kind: device.Append, ID: string(e.id), Timeline: string(r.id), Payload: []byte(e.text),
		}))
		e.sender = string(t.user) + "#tablet"
		w.live.add(r, e)
		w.learn()
	}
	t.SetOnline(true)
	await(func() error {
		for _, op := range now(t.Outbox(w.ctx)) {
			if op.State != device.Sent {
				return fmt.Errorf("%s#tablet has not sent %+v", t.user, op)
			}
		}
		return nil
	})
}

func (t *tablet) compareList(w *world) error {
	settings := map[string]string{}
	for _, m := range now(t.Window(w.ctx, t.Settings(), 0, math.MaxInt)).Messages {
		settings[m.GetType()] = string(m.GetPayload())
	}
	for _, id := range roomIDs {
		shown := t.timeline(w, id)
		got := row{
			room: id, role: shown.Role, visible: seqID(shown.Floor), read: seqID(shown.Read), unread: shown.Unread,
			title: shown.Attributes["title"], hidden: shown.Hidden, muted: settings["mute/"+shown.ID] == "true",
		}
		if m := shown.Newest; m != nil {
			got.newest = entryLine(seqID(m.GetSeqId()), string(m.GetPayload()))
		}
		r := w.live.rooms[id]
		want := r.releasedRow(t.user, got)
		if t.knowsDialogs() {
			want = r.row(t.user)
			got.terms = termsOf(shown)
		}
		want.extras = extras{terms: want.terms}
		want.mentions = tidemark.Mentions{}
		if shown.Listed != r.has(t.user) || shown.Listed && !want.allows(got) {
			return fmt.Errorf("%s#tablet:\n got %+v\nwant %+v\nfrom %+v", t.user, got, want, shown)
		}
	}
	return nil
}

// change returns the change as the tablet has made it, when the cluster has it.
func (t *tablet) change(w *world, r *room, c dialogChange) dialogChange {
	w.log(w.live, "%s#tablet changes %s: %+v", t.user, r.id, c)
	t.SetOnline(true)
	await(func() error {
		if shown := t.timeline(w, r.id); seqID(shown.Complete) < r.end() || seqID(shown.Complete) > r.last() {
			return fmt.Errorf("%s#tablet lacks entry %d: %+v", t.user, r.last(), shown)
		}
		return t.compareList(w)
	})
	if c.action == muting {
		must(t.Set("mute/"+string(r.id), fmt.Append(nil, c.on)))
	} else {
		check(moveMarks(t, string(r.id), c))
	}
	await(func() error {
		shown, outbox := t.timeline(w, r.id), now(t.Outbox(w.ctx))
		if len(outbox) > 0 || shown.Read > shown.ReadAcked || shown.Rewound || shown.Cleared > 0 || shown.Hiding ||
			owesTerms(shown) {
			return fmt.Errorf("%s#tablet has not sent its change: %+v, %+v", t.user, shown, outbox)
		}
		return nil
	})
	return r.endingAt(seqID(t.timeline(w, r.id).Floor), t.user, c)
}

// readEverything opens each room of the list, with the replies among the other messages, and marks its last message.
func (t *tablet) readEverything(w *world) {
	t.judge(w)
	for _, id := range roomIDs {
		r := w.live.rooms[id]
		if shown := t.timeline(w, id); !shown.Listed || shown.Hidden || r.row(t.user).unread == 0 {
			continue
		}
		t.show(w, r)
		t.judge(w)
		mark := dialogChange{action: reading, seq: lastOf(now(t.Window(w.ctx, string(id), 0, math.MaxInt)).Messages)}
		if mark.seq > r.members[t.user].read || mark.seq > 0 && t.knowsDialogs() {
			t.change(w, r, mark)
			r.changeDialog(t.user, mark)
		}
	}
}
