package device

import (
	"cmp"
	"context"
	"iter"
	"maps"
	"slices"
	"strings"
	"time"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// Show keeps a timeline OnScreen until ctx ends. When nobody shows it any more, or the app is killed, it has the
// priority that Follow gave it. Up to 32 timelines are shown at a time.
func (d *Device) Show(ctx context.Context, timeline string) error {
	return d.hold(&interest{ctx: ctx, shown: []string{timeline}})
}

// Presence observes with how many devices some users are online. A user is absent while that is unknown, as without a
// connection. The users are watched from the call until ctx ends: up to 1,024 for all observers and Watch together.
func (d *Device) Presence(ctx context.Context, users []string) (iter.Seq[map[string]int], error) {
	users = slices.Clone(users)
	if err := d.hold(&interest{ctx: ctx, presence: users}); err != nil {
		return nil, err
	}
	return distinct(observe(ctx, d, topic{live: true, presence: true}, func() map[string]int {
		online := map[string]int{}
		for _, user := range users {
			if devices, known := d.live.online[user]; known {
				online[user] = devices
			}
		}
		return online
	}), maps.Equal, maps.Clone), nil
}

// Receipts observes the marks of each user in a timeline, from the present ones on. Of a large conversation it has only
// the highest marks, and Window.ReadBy has counts. It includes Show.
func (d *Device) Receipts(ctx context.Context, timeline string) (iter.Seq[map[string]Marks], error) {
	if err := d.hold(&interest{ctx: ctx, shown: []string{timeline}, receipts: []string{timeline}}); err != nil {
		return nil, err
	}
	return distinct(observe(ctx, d, topic{live: true, room: timeline, timeline: timeline}, func() map[string]Marks {
		marks := maps.Clone(cmp.Or(d.live.rooms[timeline], newRoom()).marks)
		// A gateway does not tell a device of its own reports.
		if t, user := d.replica.ledger.Timelines[timeline], d.options.User; t != nil && t.Complete > 0 {
			marks[user] = Marks{Delivered: max(marks[user].Delivered, t.Complete, t.Read), Read: t.Read}
		}
		return marks
	}), maps.Equal, maps.Clone), nil
}

// Typing observes the other users who type in a timeline, in byte order. It includes Show.
func (d *Device) Typing(ctx context.Context, timeline string) (iter.Seq[[]string], error) {
	if err := d.Show(ctx, timeline); err != nil {
		return nil, err
	}
	of := topic{live: true, room: timeline, blocks: true}
	return distinct(observeUntil(ctx, d, of, func() ([]string, time.Time) {
		users, next := cmp.Or(d.live.rooms[timeline], newRoom()).typists(time.Now())
		return slices.DeleteFunc(users, d.replica.blocks.Has), next
	}), slices.Equal, slices.Clone), nil
}

// SetTyping tells the others that the user types, or has stopped. Call it for each keystroke: it sends one signal in
// two seconds. A message ends the typing by itself. Without a connection it does nothing.
func (d *Device) SetTyping(timeline string, typing bool) error {
	if err := tidemark.TimelineID(timeline).Validate("timeline"); err != nil {
		return err
	}
	due := ""
	d.mu.Lock()
	err := d.unreadable()
	if d.session != nil {
		due = d.typed.signal(timeline, typing, time.Now())
	}
	d.mu.Unlock()
	if due != "" {
		_ = d.Signal(&pb.SignalRequest{Timelines: []string{timeline}, Type: due}) // the connection may just have ended
	}
	return err
}

// SetWatch replaces the users whose presence, and the timelines whose receipts, come as News, beside those that are
// observed. It holds for all connections to come. After an error nothing has changed.
func (d *Device) SetWatch(presence, receipts []string) error {
	wanted := &interest{presence: slices.Clone(presence), receipts: slices.Clone(receipts)}
	d.mu.Lock()
	defer d.mu.Unlock()
	old := d.live.watch
	if err := d.admit(old, wanted); err != nil {
		return err
	}
	for _, user := range presence {
		if devices, known := d.live.online[user]; known && !slices.Contains(old.presence, user) {
			news := &pb.GatewayFrame_Presence{Presence: &pb.Presence{User: user, Devices: uint32(devices)}}
			d.emit(Event{Kind: News, Frame: &pb.GatewayFrame{Content: news}}) // the gateway does not repeat it
		}
	}
	d.live.watch = wanted
	d.wished.raise()
	return nil
}

// Watch is SetWatch, but reports bad input by the event Refused, whose Frame has the problem.
func (d *Device) Watch(presence, receipts []string) {
	if err := d.SetWatch(presence, receipts); err != nil && d.ctx.Err() == nil {
		d.refused("", &pb.Problem{Title: invalidArgument, Status: 400, Detail: err.Error()})
	}
}

// hold counts an interest until its context ends.
func (d *Device) hold(i *interest) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if err := d.admit(&interest{}, i); err != nil {
		return err
	}
	settle := func() {
		if len(i.shown) > 0 {
			_ = d.run(d.live.placeRooms) // Resume makes up for it, and the status has any other error
		}
		d.wished.raise()
	}
	d.live.interests[i] = true
	settle()
	context.AfterFunc(i.ctx, func() {
		d.mu.Lock()
		defer d.mu.Unlock()
		d.live.remove(i)
		settle()
	})
	return nil
}

// admit checks an interest, and counts it in the place of another. It is called with mu held.
func (d *Device) admit(old, wanted *interest) error {
	for _, user := range wanted.presence {
		if err := tidemark.Principal(user).Validate("presence"); err != nil {
			return err
		}
	}
	for _, id := range slices.Concat(wanted.shown, wanted.receipts) {
		if err := tidemark.TimelineID(id).Validate("timeline"); err != nil {
			return err
		}
	}
	isPresence := func(id string) bool { return strings.HasPrefix(id, tidemark.PresencePrefix) }
	switch {
	case slices.ContainsFunc(wanted.receipts, isPresence):
		return tidemark.Invalid("receipts", "must not begin with %s", tidemark.PresencePrefix)
	case slices.ContainsFunc(wanted.shown, d.replica.ledger.IsFeed):
		return tidemark.Invalid("timeline", "must not be one that the device always follows")
	case d.ctx.Err() != nil:
		return context.Cause(d.ctx)
	}
	return d.live.exchange(old, wanted)
}
