package rush

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"
	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark"
	"tidemark/client"
	"tidemark/device"
	gateways "tidemark/messenger/gateway"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
)

// In the world of these tests, user 0 has three conversations with user 1. Each is longer than a screen.
const testHistory = 25

// world is a node and a gateway in virtual time.
type world struct {
	*fleet
	t   *testing.T
	sdk *client.Client
	// tap is between user 0 and the gateway.
	tap *tap
}

func newWorld(t *testing.T, protocol string, reads float64) *world {
	p := &population{
		Shape:      Shape{Users: 2, Online: 2, History: testHistory, Reads: reads},
		userPrefix: "u", timelinePrefix: "conv/",
		of: make([][]int, 2),
	}
	for range 3 {
		p.add([]int{0, 1}, 1)
	}
	cluster := rpctest.Start(t, 1, rpctest.Options{})
	sdk := must.Get(client.New(cluster.Addresses(), client.WithDialOptions(bubble.DialOption(t))))
	t.Cleanup(func() { sdk.Close() })
	must.Get(0, p.writeHistory(t.Context(), sdk, [][]byte{[]byte("earlier")}, func(int) {}))
	time.Sleep(time.Second) // a device tells history from news by the time of the join
	must.Get(0, p.join(t.Context(), sdk, func(int) {}))

	o := gateways.DefaultOptions()
	o.Endpoints = cluster.Addresses()
	o.DialOptions = append(o.DialOptions, bubble.DialOption(t))
	handler := must.Get(gateways.New(t.Context(), o))
	listener, server := bubble.Listen(t), &http.Server{Handler: handler}
	go server.Serve(handler.Listener(listener))
	t.Cleanup(func() {
		server.Close()
		handler.Close()
	})
	web := &http.Client{Transport: &http.Transport{DialContext: bubble.Dialer(t)}}
	w := &world{fleet: newFleet(t.Context(), p, must.Get(Issuer{}.signer())), t: t, sdk: sdk, tap: &tap{protocol: protocol}}
	direct := device.WebSocket(web, "http://"+listener.Addr().String())
	if !w.tap.version2() {
		direct = direct.Version1()
	}
	w.dial = func(ctx context.Context) (device.Conn, error) {
		conn, err := direct(ctx)
		return &tapped{Conn: conn, tap: w.tap}, err
	}
	t.Cleanup(w.close)
	return w
}

// write has a phone send a message.
func (w *world) write(user, conversation int) {
	m := &message{id: uuid.NewString(), from: member{user, conversation}, text: []byte("hello"), due: time.Now()}
	w.phones[user].send(m)
}

// tap notes the requests of user 0, and may change the frames that it gets.
type tap struct {
	mu       sync.Mutex
	requests []string
	// change returns what arrives in place of a frame; may be nil.
	change func(*pb.GatewayFrame) []*pb.GatewayFrame
	// protocol is the version that the device speaks.
	protocol string
}

const byVersion1, byVersion2 = "version 1", "version 2"

func (t *tap) version2() bool { return t.protocol == byVersion2 }

func (t *tap) take() []string {
	t.mu.Lock()
	defer t.mu.Unlock()
	requests := t.requests
	t.requests = nil
	slices.Sort(requests)
	return requests
}

func (t *tap) set(change func(*pb.GatewayFrame) []*pb.GatewayFrame) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.change = change
}

type tapped struct {
	device.Conn
	*tap
	// chosen is set by the hello of user 0.
	chosen bool
}

func (c *tapped) UseVersion2() bool {
	conn, can := c.Conn.(device.Conn2)
	return can && conn.UseVersion2()
}

func (c *tapped) Send(ctx context.Context, f *pb.DeviceFrame) error {
	if f.GetHello().GetUser() == "u0" {
		c.chosen = true
	}
	if c.chosen {
		c.mu.Lock()
		c.requests = append(c.requests, withoutChance(f))
		c.mu.Unlock()
	}
	return c.Conn.Send(ctx, f)
}

func (c *tapped) Receive(ctx context.Context) (*pb.GatewayFrame, error) {
	var parts []*pb.GatewayFrame
	for len(parts) == 0 {
		f, err := c.Conn.Receive(ctx)
		if err != nil {
			return nil, err
		}
		c.mu.Lock()
		for _, part := range partsOf(f) {
			arriving := []*pb.GatewayFrame{part}
			if c.chosen && c.change != nil {
				arriving = c.change(part)
			}
			parts = append(parts, arriving...)
		}
		c.mu.Unlock()
	}
	if len(parts) == 1 {
		return parts[0], nil
	}
	return &pb.GatewayFrame{Frames: parts}, nil
}

// withoutChance prints a request with only the sizes of what differs from run to run.
func withoutChance(f *pb.DeviceFrame) string {
	f = proto.CloneOf(f)
	var further string
	for _, part := range f.GetFrames() {
		further += " + " + withoutChance(part)
	}
	f.Frames = nil
	f.Id = min(f.Id, 1)
	f.After = min(f.After, 1)
	if f.History != nil {
		f.History = &pb.History{}
	}
	for _, follow := range append(f.GetSubscribe().GetTimelines(), f.GetOpen().GetFollow()) {
		if follow != nil {
			follow.Digest = fmt.Append(nil, len(follow.GetDigest()))
		}
	}
	if s := f.GetSyncDialogs(); s.GetSyncToken() != "" {
		s.SyncToken = "kept"
	}
	if a := f.GetAppend(); a != nil {
		a.MessageId = fmt.Sprint(len(a.GetMessageId()))
		for key, value := range a.GetAttributes() {
			a.Attributes[key] = fmt.Sprint(len(value))
		}
		if a.GetClientTime() != nil {
			a.ClientTime = &timestamppb.Timestamp{}
		}
	}
	return strings.Join(strings.Fields(prototext.Format(f)), " ") + further
}

// app is what user 0 can do.
type app struct {
	open, write     func(conversation int)
	typing, restart func()
}

func lightApp(w *world) app {
	must.Get(0, w.connect(func(int) {}))
	p := w.phones[0]
	return app{open: p.open, write: func(c int) { w.write(0, c) }, typing: p.typing, restart: p.restart}
}

// realApp is the same app on the device layer. Its device has had a message of each conversation.
func realApp(w *world) app {
	t, ctx := w.t, w.t.Context()
	var mu sync.Mutex
	var d *device.Device
	var store device.Memory
	onScreen := ""
	start := func() {
		mu.Lock()
		defer mu.Unlock()
		d = must.Get(device.Open(device.Options{
			Config: device.Config{User: "u0", Device: deviceName, WithoutPushes: true}, Store: &store,
			Dial: w.dial,
			OnEvent: func(e device.Event) {
				mu.Lock()
				defer mu.Unlock()
				if e.Kind == device.Arrived && (e.Timeline == onScreen || w.Reads == 1) {
					must.Get(0, d.MarkRead(e.Timeline, e.New.GetSeqId()))
				}
			},
		}))
	}
	show := func(id string, lines int) {
		for window := range d.Window(ctx, id, 0, lines) {
			if !window.Loading {
				return
			}
		}
	}
	version2 := w.tap.version2()
	watch := func() {
		if version2 { // the open conversation brings its receipts
			return
		}
		d.Watch(nil, []string{onScreen})
		must.Get(d.Call(ctx, readersRequest(onScreen)))
	}
	start()
	t.Cleanup(func() { d.Close() })
	w.phones = w.phones[1:]
	must.Get(0, w.connect(func(int) {}))
	w.phones = append([]*phone{nil}, w.phones...)
	time.Sleep(time.Second)
	for c := range w.conversations {
		show(w.timeline(c), 1)
	}
	return app{
		open: func(c int) {
			mu.Lock()
			before := onScreen
			onScreen = w.timeline(c)
			mu.Unlock()
			must.Get(0, d.MarkRead(onScreen, 1<<40))
			if before != "" {
				must.Get(0, d.Follow(before, device.Background))
			}
			must.Get(0, d.Follow(onScreen, device.OnScreen))
			show(onScreen, screenLines)
			watch()
		},
		write: func(c int) {
			m := &message{id: uuid.NewString(), from: member{0, c}, text: []byte("hello")}
			w.checker.expect(m)
			must.Get(d.Submit(device.Operation{
				Kind: device.Append, ID: m.id, Timeline: w.timeline(c), Type: textType, Payload: m.text,
			}))
		},
		typing: func() { d.Signal(typingRequest("u0", onScreen).GetSignal()) },
		restart: func() {
			d.Close()
			start()
			for status := range d.Status(ctx) {
				if status.Phase == device.Online {
					break
				}
			}
			watch()
		},
	}
}

// scene is something that happens, and the requests of user 0 that follow from it.
type scene struct {
	name     string
	play     func()
	requests []string
}

func playDay(w *world, a app) []scene {
	// The user has written in each conversation, and seen one, before.
	for c := range w.conversations {
		a.write(c)
		time.Sleep(time.Second)
	}
	a.open(0)
	time.Sleep(time.Second)
	w.tap.take()
	// withoutNews loses the subscriptions' messages, and tells the head instead, as a gateway does to a slow device.
	withoutNews := func(f *pb.GatewayFrame) []*pb.GatewayFrame {
		for _, m := range f.GetMessages().GetMessages() {
			head := &pb.TimelineMark{Timeline: m.GetTimeline(), SeqId: m.GetSeqId()}
			f = &pb.GatewayFrame{Content: &pb.GatewayFrame_Head{Head: head}}
		}
		return []*pb.GatewayFrame{f}
	}
	day := []scene{
		{name: "the app starts", play: a.restart},
		{name: "the user types", play: a.typing},
		{name: "the user sends", play: func() { a.write(0) }},
		{name: "a message arrives on the screen", play: func() { w.write(1, 0) }},
		{name: "a message arrives in the background", play: func() { w.write(1, 1) }},
		{name: "messages arrive in two conversations", play: func() {
			w.write(1, 1)
			time.Sleep(ackDelay / 2)
			w.write(1, 2)
		}},
		{name: "the user opens a conversation", play: func() { a.open(1) }},
		{name: "the user goes back to one whose history is stored", play: func() { a.open(0) }},
		{name: "the heartbeat is due", play: func() { time.Sleep(maxPingInterval) }},
		{name: "the app starts again", play: a.restart},
		{name: "the device reads too slowly", play: func() {
			w.tap.set(withoutNews)
			w.write(1, 0)
		}},
	}
	day = append(day, scene{name: "another device pins a conversation", play: func() {
		pin := tidemark.DialogUpdate{Timeline: tidemark.TimelineID(w.timeline(2)), Pinned: new(true)}
		must.Get(w.sdk.UpdateDialogs(w.ctx, "u0", pin))
	}}, scene{name: "another device blocks strangers", play: func() {
		must.Get(0, w.block(w.ctx, w.sdk, func(int) {}))
	}})
	for i := range day {
		day[i].play()
		time.Sleep(1100 * time.Millisecond)
		day[i].requests = w.tap.take()
	}
	must.Get(0, context.Cause(w.ctx))
	return day
}

func TestPhonesSendWhatTheDeviceLayerSends(t *testing.T) {
	for _, c := range []struct {
		protocol string
		reads    float64
	}{
		{byVersion2, 0}, {byVersion2, 1},
		{byVersion1, 0}, {byVersion1, 1},
	} {
		bubble.Subtest(t, fmt.Sprint(c.protocol, ", reads=", c.reads), func(t *testing.T) {
			w := newWorld(t, c.protocol, c.reads)
			light := playDay(w, lightApp(w))
			if err := w.settle(); err != nil {
				t.Error(err)
			}
			w = newWorld(t, c.protocol, c.reads)
			for i, want := range playDay(w, realApp(w)) {
				if got := light[i].requests; !slices.Equal(got, want.requests) || len(got) == 0 {
					t.Errorf("%s. A phone sends\n\t%s\nand the device layer\n\t%s",
						want.name, strings.Join(got, "\n\t"), strings.Join(want.requests, "\n\t"))
				}
			}
		})
	}
}
