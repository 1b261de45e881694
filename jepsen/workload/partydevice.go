package workload

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"tidemark/device"
	"tidemark/internal/failstop/pause"
	"tidemark/jepsen/internal/participation"
	pb "tidemark/rpc/tidemarkv1"
)

// guestSession is the longest time for which a guest's device stays at one gateway.
const guestSession = 30 * time.Second

const guestDeviceName = "d"

// guestDevice follows its user's inbox and all rooms by WebSocket, and asks again for those that it is refused. It
// takes whatever comes, so that only the checker stands between a wrong gateway and a run that passes. With version 2
// of the protocol it opens the rooms, and its user writes through it.
type guestDevice struct {
	of   *caller
	rand *rand.Rand
	// history is nil until it is known. Only the goroutine of the user uses it.
	history *pb.History

	mu sync.Mutex
	// at has the last SeqId of each timeline that has come, or was skipped with a notice.
	at map[string]uint64
	// open has the timelines that the connection follows.
	open map[string]bool
	// latest has the newest subscription to each room. It is recorded when it is replaced.
	latest map[string]*participation.Subscription
	// denied has the begin of the last subscription to each room that was denied.
	denied map[string]time.Duration
	inbox  []participation.Delivery
	// referred has the entries that have come by the inbox.
	referred map[roomEntry]bool
	// socket is nil unless the connection has version 2. reported and confirmed are the marks of the inbox.
	socket              *guestSocket
	reported, confirmed uint64
}

type roomEntry struct {
	room string
	seq  uint64
}

func newGuestDevice(of *caller) *guestDevice {
	return &guestDevice{
		of: of, rand: rand.New(rand.NewPCG(of.rand.Uint64(), 0)), at: map[string]uint64{}, open: map[string]bool{},
		latest: map[string]*participation.Subscription{}, denied: map[string]time.Duration{},
		referred: map[roomEntry]bool{},
	}
}

// run connects again and again until ctx ends.
func (d *guestDevice) run(ctx context.Context) {
	for ctx.Err() == nil {
		d.session(ctx)
		pause.For(ctx, guestPause)
	}
	for room := range d.latest {
		d.record(room)
	}
	d.of.recordInbox(d.inbox, true)
}

func (d *guestDevice) session(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, time.Duration(d.rand.Int64N(int64(guestSession))))
	defer cancel()
	defer d.dropSocket()
	began := d.of.now()
	d.of.gateways.converse(ctx, d.rand, d.hello, func(ctx context.Context, conn device.Conn, f *pb.GatewayFrame) bool {
		d.takeSignal(f.GetSignal(), began)
		return d.take(f) && (f.GetPong() == nil || d.subscribeAgain(ctx, conn) == nil)
	})
}

func (d *guestDevice) hello(conn device.Conn, version2 bool) *pb.DeviceFrame {
	d.mu.Lock()
	defer d.mu.Unlock()
	clear(d.open)
	hello := &pb.Hello{User: d.of.user, Device: guestDeviceName}
	frame := &pb.DeviceFrame{Request: &pb.DeviceFrame_Hello{Hello: hello}}
	if version2 {
		d.socket = newGuestSocket(conn, d.of.now())
		frame.Id = d.socket.nextID()
		frame.Frames = d.requests()
	} else {
		hello.Subscribe = d.follows()
	}
	return frame
}

func (d *guestDevice) subscribeAgain(ctx context.Context, conn device.Conn) error {
	d.mu.Lock()
	requests := d.requests()
	d.mu.Unlock()
	if len(requests) == 0 {
		return nil
	}
	requests[0].Frames = requests[1:]
	return conn.Send(ctx, requests[0])
}

// requests asks for the follows: by one request in version 1. The caller holds mu.
func (d *guestDevice) requests() (requests []*pb.DeviceFrame) {
	subscribe := func(follows ...*pb.Follow) *pb.DeviceFrame_Subscribe {
		return &pb.DeviceFrame_Subscribe{Subscribe: &pb.Subscribe{Timelines: follows}}
	}
	follows := d.follows()
	if d.socket == nil && len(follows) > 0 {
		return []*pb.DeviceFrame{{Id: 1, Request: subscribe(follows...)}}
	}
	for _, follow := range follows {
		request := &pb.DeviceFrame{Id: d.socket.nextID(), Request: &pb.DeviceFrame_Open{Open: &pb.Open{Follow: follow}}}
		if follow.GetTimeline() == d.of.inbox() {
			request.Request = subscribe(follow)
		}
		requests = append(requests, request)
	}
	return requests
}

// follows begins a subscription to each timeline that has none. The caller holds mu.
func (d *guestDevice) follows() (follows []*pb.Follow) {
	for _, id := range append([]string{d.of.inbox()}, d.of.party.rooms...) {
		if d.open[id] {
			continue
		}
		d.open[id] = true
		follows = append(follows, &pb.Follow{Timeline: id, AfterSeqId: d.at[id]})
		if id != d.of.inbox() {
			d.record(id)
			call := participation.Call{Room: id, User: d.of.user, Began: d.of.now()}
			d.latest[id] = &participation.Subscription{Call: call, After: d.at[id], Open: d.socket != nil}
		}
	}
	return follows
}

func (d *guestDevice) record(room string) {
	if s, p := d.latest[room], d.of.party; s != nil {
		p.locked(func() { p.record.Subscriptions = append(p.record.Subscriptions, *s) })
	}
}

// take reports whether the connection is of further use.
func (d *guestDevice) take(frame *pb.GatewayFrame) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	now := d.of.now()
	if messages := frame.GetMessages().GetMessages(); len(messages) > 0 {
		d.takeMessages(messages)
	}
	if id, first := frame.GetTrimmed().GetTimeline(), frame.GetTrimmed().GetSeqId(); d.latest[id] != nil {
		d.at[id] = max(d.at[id], first-1)
		d.latest[id].Entries = append(d.latest[id].Entries, participation.Entry{Seq: first, At: now, Skip: true})
	}
	if ended := frame.GetEnded(); ended != nil {
		id := ended.GetMetadata()["timeline"]
		delete(d.open, id)
		if s := d.latest[id]; s != nil && ended.GetTitle() == permissionDenied {
			s.Ended = now
			s.Denied = true
			d.denied[id] = s.Began
		}
	}
	if d.socket == nil {
		return true
	}
	usable := d.takeOutcome(frame)
	for room, s := range d.latest {
		for d.open[room] && d.referred[roomEntry{room, d.at[room] + 1}] {
			d.at[room]++
			s.ByInbox = d.at[room]
		}
	}
	return usable
}

func (d *guestDevice) takeMessages(messages []*pb.Message) {
	id, now := messages[0].GetTimeline(), d.of.now()
	d.at[id] = messages[len(messages)-1].GetSeqId()
	if s := d.latest[id]; s != nil {
		s.Entries = append(s.Entries, entriesOf(messages, now)...)
		return
	}
	for _, delivery := range deliveriesOf(messages, now) {
		d.inbox = append(d.inbox, delivery)
		d.referred[roomEntry{delivery.Room, delivery.Seq}] = true
	}
}

func (d *guestDevice) position(timeline string) uint64 {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.at[timeline]
}

// behind returns nil if the device has the end of its inbox, and that of each room that it was not denied since a time.
func (d *guestDevice) behind(ends map[string]uint64, inbox uint64, since time.Duration) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	for room, end := range ends {
		if d.at[room] < end && d.denied[room] < since {
			return fmt.Errorf("the device has %d of %d in %s", d.at[room], end, room)
		}
	}
	if at := d.at[d.of.inbox()]; at < inbox {
		return fmt.Errorf("the device has %d of %d in its inbox", at, inbox)
	}
	return nil
}
