package workload

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/device"
	"tidemark/internal/failstop/pause"
	pb "tidemark/rpc/tidemarkv1"
)

// phonePatience is how long a device may take for each step of the comparison. A device needs up to 35 seconds to
// give up a silent connection, and pauses for up to 30 before the next.
const phonePatience = 90 * time.Second

// Verdict is what a Crowd has done, and found wrong.
type Verdict struct {
	// Starts counts how often apps were opened, Sent their operations, and Arrived the messages that they got.
	Starts, Sent, Arrived int

	mu       sync.Mutex
	Findings []Finding
}

// Finding is a failed check. jepsen/README.md lists the names.
type Finding struct {
	Name, Where string
	Err         error
}

func (v *Verdict) note(name string, where any, err error) {
	if err != nil {
		v.mu.Lock()
		defer v.mu.Unlock()
		v.Findings = append(v.Findings, Finding{name, fmt.Sprint(where), err})
	}
}

// await returns nil as soon as check does, and otherwise its last error.
func await(ctx context.Context, check func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, phonePatience)
	defer cancel()
	for {
		if err := check(ctx); err == nil || !pause.For(ctx, tailLook) {
			return err
		}
	}
}

// judge compares the devices with the cluster, and closes them.
func (c *Crowd) judge(ctx context.Context, v *Verdict) {
	defer c.each((*phone).close)
	if slices.ContainsFunc(c.phones, func(p *phone) bool { return p.device == nil }) {
		return // device-failed says why
	}
	c.each(func(p *phone) { v.note("device-outbox", p, await(ctx, p.checkOutbox)) })
	rooms := map[string][]client.Message{}
	if err := await(ctx, func(ctx context.Context) error { return c.read(ctx, rooms) }); err != nil {
		v.note("not-recovered", "cluster", fmt.Errorf("read the rooms of the devices: %w", err))
		return
	}
	inEachRoom := func(name string, check func(*phone, context.Context, string, []client.Message) error) {
		c.each(func(p *phone) {
			v.note(name, p, await(ctx, func(ctx context.Context) (err error) {
				for _, room := range p.rooms {
					err = cmp.Or(err, check(p, ctx, room, rooms[room]))
				}
				return err
			}))
		})
	}
	inEachRoom("device-store", (*phone).checkStore)
	inEachRoom("device-unread", (*phone).checkCount)
	// A device may have missed the receipt of a read mark. It gets the mark with its next connection.
	c.each(func(p *phone) { v.note("device-unread", p, await(ctx, p.checkMarksSent)) })
	c.each(func(p *phone) {
		p.device.SetOnline(true)
		v.note("device-unread", p, await(ctx, func(ctx context.Context) error { return p.checkUnread(ctx, c.sdk) }))
	})
	c.each((*phone).close) // all events are told then
	for _, p := range c.phones {
		p.judgeEvents(rooms, v)
	}
	if v.Sent == 0 {
		v.note("device-outbox", "all devices", errors.New("nothing was sent"))
	}
}

func (c *Crowd) read(ctx context.Context, rooms map[string][]client.Message) error {
	clear(rooms)
	for _, room := range c.rooms {
		for m, err := range c.sdk.Messages(ctx, tidemark.TimelineID(room), client.Linearizable()) {
			if err != nil {
				return err
			}
			rooms[room] = append(rooms[room], m)
		}
	}
	return nil
}

// present returns the first result of an observation.
func present[T any](observation func(func(T) bool)) (result T) {
	for result = range observation {
		break
	}
	return result
}

func (p *phone) checkOutbox(ctx context.Context) error {
	for _, op := range present(p.device.Outbox(ctx)) {
		// The revision of a message that is recalled ends with this reason.
		if op.Reason != "REDACTED" {
			return fmt.Errorf("%s %s in %s is still %s %s; the connection is %+v", op.Kind, op.ID, op.Timeline,
				op.State, op.Reason, present(p.device.Status(ctx)))
		}
	}
	return nil
}

// checkStore scrolls back to the first message only when the device has the newest one without a hole.
func (p *phone) checkStore(ctx context.Context, room string, entries []client.Message) error {
	t := present(p.device.Window(ctx, room, 0, 0)).Timeline
	if len(entries) == 0 && t.Complete == 0 {
		return nil
	}
	if t.Complete != uint64(len(entries)) || len(t.Intervals) > 1 {
		return fmt.Errorf("%s has %d entries; the device has %+v, and its connection is %+v", room, len(entries), t,
			present(p.device.Status(ctx)))
	}
	w := present(p.device.Window(ctx, room, 0, math.MaxInt))
	if want := entries[len(entries)-1].Digest; !bytes.Equal(w.Timeline.Digest, want[:]) {
		return fmt.Errorf("%s has the digest %x; the device has %x", room, want[:], w.Timeline.Digest)
	}
	messages := withoutRevisions(entries)
	if len(w.Messages) != len(messages) {
		return fmt.Errorf("%s has %d messages; the device has %d", room, len(messages), len(w.Messages))
	}
	for i, m := range w.Messages {
		if !isSame(m, messages[i]) {
			return fmt.Errorf("%s has %+v; the device has %v", room, messages[i], m)
		}
	}
	return nil
}

func withoutRevisions(entries []client.Message) []client.Message {
	return slices.DeleteFunc(slices.Clone(entries), func(m client.Message) bool { return m.Revises != nil })
}

func isSame(got *pb.Message, want client.Message) bool {
	var revision tidemark.Revision
	if want.Revision != nil {
		revision = *want.Revision
	}
	return got.GetSeqId() == uint64(want.SeqID) && got.GetMessageId() == string(want.ID) &&
		got.GetSender() == want.Sender && got.GetType() == want.Type && bytes.Equal(got.GetPayload(), want.Payload) &&
		bytes.Equal(got.GetDigest(), want.Digest[:]) && got.GetServerTime().AsTime().Equal(want.ServerTime) &&
		got.GetRevision().GetRevision() == revision.Number && got.GetRevision().GetRedacted() == revision.Redacted
}

// checkCount checks what the device has counted by itself, after its own read mark.
func (p *phone) checkCount(ctx context.Context, room string, entries []client.Message) error {
	t, unread := present(p.device.Window(ctx, room, 0, 0)).Timeline, uint64(0)
	for _, m := range withoutRevisions(entries) {
		redacted := m.Revision != nil && m.Revision.Redacted
		if uint64(m.SeqID) > t.Read && !redacted && tidemark.UserOf(m.Sender) != p.options.User {
			unread++
		}
	}
	if t.Unread != unread {
		return fmt.Errorf("%s has %d unread after %d; the device has counted %d", room, unread, t.Read, t.Unread)
	}
	return nil
}

func (p *phone) checkMarksSent(ctx context.Context) error {
	for _, t := range present(p.device.Timelines(ctx)) {
		if t.ReadAcked < t.Read {
			return fmt.Errorf("the read mark %d of %s is still not sent", t.Read, t.ID)
		}
	}
	return nil
}

func (p *phone) checkUnread(ctx context.Context, sdk *client.Client) error {
	for cursor, err := range sdk.ReaderCursors(ctx, tidemark.ReaderID(p.options.User), client.Linearizable()) {
		if err != nil {
			return err
		}
		t := present(p.device.Window(ctx, string(cursor.Timeline), 0, 0)).Timeline
		if t.Unread != cursor.Unread || t.Read != uint64(cursor.Read) {
			return fmt.Errorf("%s has %d unread after %d; the device has %+v", t.ID, cursor.Unread, cursor.Read, t)
		}
	}
	return nil
}

// judgeEvents judges what the app was told. The device is closed.
func (p *phone) judgeEvents(rooms map[string][]client.Message, v *Verdict) {
	v.Starts += p.opened
	for _, room := range p.rooms {
		v.Arrived += len(p.arrived[room])
		v.note("device-arrival", p, p.checkArrivals(room, rooms[room]))
	}
	for _, op := range p.outcomes {
		if op.State == device.Sent {
			v.Sent++
		}
		v.note("device-sent", p, checkOutcome(op, rooms[op.Timeline]))
	}
	for id, room := range p.appends {
		if state := p.outcomes[id].State; state != device.Sent {
			v.note("device-sent", p, fmt.Errorf("message %s for %s has ended as %q", id, room, state))
		}
	}
	if len(p.unexpected) > 0 {
		v.note("device-event", p, fmt.Errorf("%d events, the first is %+v", len(p.unexpected), p.unexpected[0]))
	}
}

// checkArrivals wants each message once and in order, from where the device began.
func (p *phone) checkArrivals(room string, entries []client.Message) error {
	got := p.arrived[room]
	var want []uint64
	for _, m := range withoutRevisions(entries) {
		if p.fromStart || len(got) > 0 && uint64(m.SeqID) >= got[0] {
			want = append(want, uint64(m.SeqID))
		}
	}
	same := 0
	for same < min(len(got), len(want)) && got[same] == want[same] {
		same++
	}
	if got, want = got[same:], want[same:]; len(got)+len(want) > 0 {
		const shown = 5
		return fmt.Errorf("after %d messages of %s came %v, and not %v", same, room, got[:min(len(got), shown)],
			want[:min(len(want), shown)])
	}
	return nil
}

func checkOutcome(op device.Operation, entries []client.Message) error {
	var at []uint64
	for _, m := range entries {
		if string(m.ID) == op.ID {
			at = append(at, uint64(m.SeqID))
		}
	}
	if op.State == device.Sent && !slices.Equal(at, []uint64{op.SeqID}) ||
		op.State == device.Rejected && len(at) > 0 || len(at) > 1 {
		return fmt.Errorf("%s %s was %s with SeqId %d; %s has it at %v",
			op.Kind, op.ID, op.State, op.SeqID, op.Timeline, at)
	}
	return nil
}
