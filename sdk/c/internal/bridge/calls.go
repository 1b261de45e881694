package bridge

import (
	"context"
	"slices"
	"strings"
	"time"

	"tidemark"
	"tidemark/device"
	pb "tidemark/rpc/tidemarkv1"
)

// A call returns its result, or a later.
type call struct {
	signature signature
	run       func(*client, *request) (any, error)
}

// calls has the methods of device.Device by their names.
var calls = map[string]call{
	"open": {"options", (*client).open},
	"sync": {"timeoutMillis?", syncDevice},
	"logout": {"", func(c *client, _ *request) (any, error) {
		defer c.stop(device.ErrClosed)
		return nil, c.device.Logout()
	}},
	"setOnline": {"online", func(c *client, r *request) (any, error) {
		c.device.SetOnline(r.Online)
		return nil, nil
	}},
	"suspend": {"", func(c *client, _ *request) (any, error) {
		return nil, c.device.Suspend()
	}},
	"resume": {"", func(c *client, _ *request) (any, error) {
		return nil, c.device.Resume()
	}},

	"send": {"timeline content", func(c *client, r *request) (any, error) {
		return c.device.Send(r.Timeline, r.Content)
	}},
	"edit": {"timeline seq content", func(c *client, r *request) (any, error) {
		return c.device.Edit(r.Timeline, r.Seq, r.Content)
	}},
	"amend": {"timeline id content", func(c *client, r *request) (any, error) {
		return c.device.Amend(r.Timeline, r.ID, r.Content)
	}},
	"recall": {"timeline seq", func(c *client, r *request) (any, error) {
		return c.device.Recall(r.Timeline, r.Seq)
	}},
	"react": {"timeline seq key", func(c *client, r *request) (any, error) {
		return c.device.React(r.Timeline, r.Seq, r.Key)
	}},
	"unreact": {"timeline seq key", func(c *client, r *request) (any, error) {
		return c.device.Unreact(r.Timeline, r.Seq, r.Key)
	}},
	"leave": {"timeline", func(c *client, r *request) (any, error) {
		return c.device.Leave(r.Timeline)
	}},
	"set": {"name value", func(c *client, r *request) (any, error) {
		return c.device.Set(r.Name, r.Value)
	}},
	"submit": {"operation", submit},
	"retry": {"timeline id", func(c *client, r *request) (any, error) {
		return nil, c.device.Retry(r.Timeline, r.ID)
	}},
	"discard": {"timeline id", func(c *client, r *request) (any, error) {
		return nil, c.device.Discard(r.Timeline, r.ID)
	}},

	"markRead": {"timeline seq", func(c *client, r *request) (any, error) {
		return nil, c.device.MarkRead(r.Timeline, r.Seq)
	}},
	"markMainRead": {"timeline seq", func(c *client, r *request) (any, error) {
		return nil, c.device.MarkMainRead(r.Timeline, r.Seq)
	}},
	"markTagRead": {"timeline tag seq", func(c *client, r *request) (any, error) {
		return nil, c.device.MarkTagRead(r.Timeline, r.Tag, r.Seq)
	}},
	"markUnread": {"timeline seq", func(c *client, r *request) (any, error) {
		return nil, c.device.MarkUnread(r.Timeline, r.Seq)
	}},
	"followThread": {"timeline root", func(c *client, r *request) (any, error) {
		return nil, c.device.FollowThread(r.Timeline, r.Root)
	}},
	"leaveThread": {"timeline root", func(c *client, r *request) (any, error) {
		return nil, c.device.LeaveThread(r.Timeline, r.Root)
	}},
	"clear": {"timeline", func(c *client, r *request) (any, error) {
		return nil, c.device.Clear(r.Timeline)
	}},
	"hide": {"timeline", func(c *client, r *request) (any, error) {
		return nil, c.device.Hide(r.Timeline)
	}},
	"mute": {"timeline muted", func(c *client, r *request) (any, error) {
		return nil, c.device.Mute(r.Timeline, *r.Muted)
	}},
	"muteUntil": {"timeline untilMillis", func(c *client, r *request) (any, error) {
		return nil, c.device.MuteUntil(r.Timeline, time.UnixMilli(r.UntilMillis))
	}},
	"pin": {"timeline pinned", func(c *client, r *request) (any, error) {
		return nil, c.device.Pin(r.Timeline, *r.Pinned)
	}},
	"setMarkedUnread": {"timeline markedUnread", func(c *client, r *request) (any, error) {
		return nil, c.device.SetMarkedUnread(r.Timeline, *r.MarkedUnread)
	}},
	"setDialogAttributes": {"timeline attributes", func(c *client, r *request) (any, error) {
		return nil, c.device.SetDialogAttributes(r.Timeline, r.Attributes)
	}},
	"block": {"user", func(c *client, r *request) (any, error) {
		return nil, c.device.Block(r.User)
	}},
	"unblock": {"user", func(c *client, r *request) (any, error) {
		return nil, c.device.Unblock(r.User)
	}},
	"setNotificationLevel": {"timeline level untilMillis?", setNotificationLevel},
	"updateDialog":         {"timeline muted? untilMillis? level? pinned? markedUnread? attributes?", updateDialog},

	"follow": {"timeline priority", follow},
	"load": {"timeline first last", func(c *client, r *request) (any, error) {
		return nil, c.device.Load(r.Timeline, device.Interval{First: r.First, Last: r.Last})
	}},
	"forget": {"timeline", func(c *client, r *request) (any, error) {
		return nil, c.device.Forget(r.Timeline)
	}},
	"evict": {"timeline", func(c *client, r *request) (any, error) {
		return nil, c.device.Evict(r.Timeline)
	}},
	"usage":    {"", func(c *client, _ *request) (any, error) { return c.device.Usage() }},
	"stats":    {"", func(c *client, _ *request) (any, error) { return c.device.Stats(), nil }},
	"settings": {"", func(c *client, _ *request) (any, error) { return c.device.Settings(), nil }},
	"consume":  {"prefix", consume},

	"setTyping": {"timeline typing", func(c *client, r *request) (any, error) {
		return nil, c.device.SetTyping(r.Timeline, r.Typing)
	}},
	"watch": {"presence? receipts?", func(c *client, r *request) (any, error) {
		return nil, c.device.SetWatch(r.Presence, r.Receipts)
	}},
	"signal": {"request", signal},
	"search": {"request timeoutMillis?", search},
	"call":   {"request timeoutMillis?", callGateway},

	"status":    ofDevice((*device.Device).Status),
	"timelines": ofDevice((*device.Device).Timelines),
	"totals":    ofDevice((*device.Device).Totals),
	"outbox":    ofDevice((*device.Device).Outbox),
	"threads":   ofDevice((*device.Device).Threads),
	"blocks":    ofDevice((*device.Device).Blocks),
	"typing":    ofTimeline((*device.Device).Typing),
	"receipts":  ofTimeline((*device.Device).Receipts),
	"presence":  {"users", observePresence},
	"window":    {"timeline view interleave?", observeWindow},
	"show":      {"timeline", show},
	"events":    {"", func(c *client, r *request) (any, error) { return observe(c, r, c.events.observe(r)), nil }},
}

// within waits no longer than the request allows.
func within(r *request, wait func(context.Context) (any, error)) later {
	return func() (any, error) {
		if r.TimeoutMillis == 0 {
			return wait(r.ctx)
		}
		ctx, cancel := context.WithTimeout(r.ctx, time.Duration(r.TimeoutMillis)*time.Millisecond)
		defer cancel()
		return wait(ctx)
	}
}

func syncDevice(c *client, r *request) (any, error) {
	return within(r, func(ctx context.Context) (any, error) { return nil, c.device.Sync(ctx) }), nil
}

func search(c *client, r *request) (any, error) {
	query := &pb.SearchRequest{}
	return within(r, func(ctx context.Context) (any, error) { return c.device.Search(ctx, query) }), r.protobuf(query)
}

func callGateway(c *client, r *request) (any, error) {
	frame := &pb.DeviceFrame{}
	return within(r, func(ctx context.Context) (any, error) { return c.device.Call(ctx, frame) }), r.protobuf(frame)
}

func signal(c *client, r *request) (any, error) {
	signal := &pb.SignalRequest{}
	if err := r.protobuf(signal); err != nil {
		return nil, err
	}
	return nil, c.device.Signal(signal)
}

func submit(c *client, r *request) (any, error) {
	d := &r.Operation
	return c.device.Submit(device.Operation{
		Kind: d.Kind, ID: d.ID, Timeline: d.Timeline, Target: d.Target, Type: d.Type, Payload: d.Payload,
		Attributes: d.Attributes, ClientTime: d.ClientTime, ExpectedRevision: d.ExpectedRevision,
		TimerSeconds: d.TimerSeconds, Merge: d.Merge, Replace: d.Replace,
	})
}

func follow(c *client, r *request) (any, error) {
	priority := slices.Index(priorities, r.Priority)
	if priority < 0 {
		return nil, tidemark.Invalid("priority", "must be one of %v", priorities)
	}
	return nil, c.device.Follow(r.Timeline, device.Priority(priority))
}

func setNotificationLevel(c *client, r *request) (any, error) {
	level, err := tidemark.ParseNotificationLevel("level", r.Level)
	if err != nil {
		return nil, err
	}
	var until time.Time
	if r.UntilMillis != 0 {
		until = time.UnixMilli(r.UntilMillis)
	}
	return nil, c.device.SetNotificationLevel(r.Timeline, level, until)
}

func updateDialog(c *client, r *request) (_ any, err error) {
	update := device.DialogUpdate{
		Muted: r.Muted, MutedUntilMillis: r.UntilMillis, Pinned: r.Pinned, MarkedUnread: r.MarkedUnread,
		Attributes: r.Attributes,
	}
	if r.Level != "" {
		if update.NotificationLevel, err = tidemark.ParseNotificationLevel("level", r.Level); err != nil {
			return nil, err
		}
	}
	return nil, c.device.UpdateDialog(r.Timeline, update)
}

func consume(c *client, r *request) (any, error) {
	for _, other := range c.consumed {
		if strings.HasPrefix(other, r.Prefix) || strings.HasPrefix(r.Prefix, other) {
			return nil, tidemark.Invalid("prefix", "overlaps %q, which has a consumer", other)
		}
	}
	c.consumed = append(c.consumed, r.Prefix)
	c.device.Consume(r.Prefix, func(ctx context.Context, entry *pb.Message) error {
		_, err := c.host.ask(ctx, message{Type: "entry", Prefix: r.Prefix, Value: entry})
		return err
	})
	return nil, nil
}
