package workload

import (
	"context"
	"fmt"
	"strings"
	"time"

	"tidemark"
	"tidemark/jepsen/history"
	"tidemark/jepsen/internal/archived"
	"tidemark/jepsen/internal/participation"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	// guestPage is how many entries a user reads at once.
	guestPage = 20
	// guestMemory is how many of its last messages in a room a user revises. They span several joins and removals.
	guestMemory = 12
)

// guest is a user of a Party. It tries everything in every room, whether or not it is a participant.
type guest struct {
	*caller
	device *guestDevice
	// own has the SeqIds of its last messages in each room.
	own map[string][]uint64
}

func newGuest(c *caller) *guest {
	return &guest{caller: c, device: newGuestDevice(c), own: map[string][]uint64{}}
}

func (g *guest) act(ctx context.Context) {
	room := g.anyRoom()
	switch choice := g.rand.IntN(100); {
	case choice < 1:
		g.write(ctx, room, participation.Write{Kind: participation.Remove, Subject: g.user})
	case choice < 20:
		g.revise(ctx, room, participation.Edit)
	case choice < 28:
		g.revise(ctx, room, participation.Recall)
	case choice < 45:
		g.readRoom(ctx, room)
	case choice < 55:
		g.readInbox(ctx)
	case choice < 60:
		g.device.readMark(ctx)
	case choice < 80 && g.device.chat(ctx, room):
	default:
		if w := g.write(ctx, room, participation.Write{Kind: participation.Append}); w.Outcome == history.OK {
			own := append(g.own[room], w.Seq)
			g.own[room] = own[max(0, len(own)-guestMemory):]
		}
	}
}

// revise takes one of the user's own messages, or now and then the newest of anybody.
func (g *guest) revise(ctx context.Context, room string, kind participation.Kind) {
	w := participation.Write{Kind: kind}
	if own := g.own[room]; len(own) > 0 && g.rand.IntN(4) > 0 {
		w.Target = own[g.rand.IntN(len(own))]
	} else {
		g.party.locked(func() { w.Target = g.party.newest[room] })
	}
	if w.Target != 0 {
		g.write(ctx, room, w)
	}
}

func (g *guest) page(ctx context.Context, request *pb.ReadRequest, local bool) (*pb.ReadResponse, error) {
	ctx, cancel := context.WithTimeout(ctx, partyPatience)
	defer cancel()
	if local { // the default is linearizable
		request.Consistency = &pb.Consistency{Level: &pb.Consistency_Local_{Local: &pb.Consistency_Local{}}}
	}
	return g.gateways.api(g.rand).Read(ctx, request)
}

func (g *guest) readRoom(ctx context.Context, room string) {
	read := participation.Read{
		Call:   participation.Call{Room: room, User: g.user, Began: g.now()},
		Newest: g.rand.IntN(2) == 0, Limit: guestPage, Local: g.rand.IntN(3) == 0,
	}
	request := &pb.ReadRequest{Timeline: room, Limit: guestPage}
	if read.Newest {
		request.Start = &pb.ReadRequest_Newest{Newest: true}
		request.WithPreviousDigests = true // so that the page has the revision entries
	}
	page, err := g.page(ctx, request, read.Local)
	read.Ended = g.now()
	_, reason := unaryOutcome(err)
	if read.Denied = reason == permissionDenied; err != nil && !read.Denied {
		return
	}
	read.Last = page.GetTimeline().GetLastSeqId()
	read.Entries = entriesOf(page.GetMessages(), read.Ended)
	read.MayBeShort = g.party.env.Archiving && page.GetHasMore()
	g.party.locked(func() { g.party.record.Reads = append(g.party.record.Reads, read) })
}

func (c *caller) inbox() string { return string(tidemark.InboxOf(tidemark.Principal(c.user))) }

// readInbox reads old references again, whose messages may have been edited since the user has left.
func (g *guest) readInbox(ctx context.Context) {
	const reach = 10 * guestPage
	at := g.device.position(g.inbox())
	from := &pb.ReadRequest_FromSeqId{FromSeqId: max(1, at-min(at, g.rand.Uint64N(reach)))}
	page, err := g.page(ctx, &pb.ReadRequest{Timeline: g.inbox(), Start: from, Limit: guestPage}, g.rand.IntN(3) == 0)
	if err == nil {
		g.recordInbox(deliveriesOf(page.GetMessages(), g.now()), false)
	}
}

func (c *caller) recordInbox(entries []participation.Delivery, whole bool) {
	inbox := participation.Inbox{User: c.user, Whole: whole, Entries: entries}
	c.party.locked(func() { c.party.record.Inboxes = append(c.party.record.Inboxes, inbox) })
}

// settle reads the whole inbox, and gives the device time to get to the ends of it and of the rooms.
func (g *guest) settle(ctx context.Context, ends map[string]uint64) error {
	since := g.now()
	var entries []participation.Delivery
	for more := true; more; {
		err := await(ctx, func(ctx context.Context) error {
			from := &pb.ReadRequest_FromSeqId{FromSeqId: uint64(len(entries)) + 1}
			page, err := g.page(ctx, &pb.ReadRequest{Timeline: g.inbox(), Start: from}, false)
			entries = append(entries, deliveriesOf(page.GetMessages(), g.now())...)
			more = page.GetHasMore()
			if _, reason := unaryOutcome(err); reason == history.TimelineNotFound { // it has never joined
				return nil
			}
			return err
		})
		if err != nil {
			return fmt.Errorf("read %s: %w", g.inbox(), err)
		}
	}
	g.recordInbox(entries, true)
	// The checker finds a device that does not get there.
	_ = await(ctx, func(context.Context) error { return g.device.behind(ends, uint64(len(entries)), since) })
	return nil
}

// textOf returns the id of the write that has made a payload. Any other payload stays as it is, for the checker.
func textOf(m *pb.Message) string {
	if id, ok := archived.IDOf(m.GetPayload()); ok {
		return id
	}
	return string(m.GetPayload())
}

func entriesOf(messages []*pb.Message, at time.Duration) (entries []participation.Entry) {
	for _, m := range messages {
		entries = append(entries, participation.Entry{Seq: m.GetSeqId(), Text: textOf(m), At: at})
	}
	return entries
}

func deliveriesOf(messages []*pb.Message, at time.Duration) (entries []participation.Delivery) {
	for _, m := range messages {
		d := participation.Delivery{
			Room:  m.GetSource().GetTimeline(),
			Entry: participation.Entry{Seq: m.GetSource().GetSeqId(), Text: textOf(m), At: at},
		}
		if a := m.GetAttributes(); m.GetSource() == nil {
			d.Room = a["timeline"]
			d.Event = strings.TrimSpace(a["event"] + " " + a["role"] + " " + a["first_seq_id"])
		}
		entries = append(entries, d)
	}
	return entries
}
