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
	gateways "tidemark/gateway"
	"tidemark/internal/testbed/bubble"
	"tidemark/internal/testbed/must"
	"tidemark/rpc/rpctest"
	pb "tidemark/rpc/tidemarkv1"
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

func newWorld(t *testing.T, reads float64) *world {
	p := &population{
		Shape: Shape{Online: 2, History: testHistory, Reads: reads}, userPrefix: "u", timelinePrefix: "conv/",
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
	w := &world{fleet: newFleet(t.Context(), p, must.Get(Issuer{}.signer())), t: t, sdk: sdk, tap: &tap{}}
	direct := device.WebSocket(web, "http://"+listener.Addr().String())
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
	// servers makes the frames those of older servers.
	servers string
}

const newServers, oldGateway, oldCluster = "new servers", "an old gateway", "an old cluster"

func (t *tap) age(f *pb.GatewayFrame) []*pb.GatewayFrame {
	switch {
	case t.servers == oldGateway && f.GetWelcome() != nil:
		f.GetWelcome().KnowsDialogs = false
		f.GetWelcome().KnowsTags = false
	case t.servers == oldCluster && (f.GetSyncDialogs() != nil || f.GetRead() != nil || f.GetCountTags() != nil):
		f.Content = &pb.GatewayFrame_Problem{Problem: &pb.Problem{Title: "UPGRADE_INCOMPLETE", Status: 400}}
	case t.servers == oldCluster && f.GetDialogsChanged() != nil:
		return nil
	}
	return []*pb.GatewayFrame{f}
}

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
	next   []*pb.GatewayFrame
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
	for len(c.next) == 0 {
		f, err := c.Conn.Receive(ctx)
		if err != nil {
			return nil, err
		}
		c.mu.Lock()
		c.next = c.age(f)
		if c.chosen && len(c.next) > 0 && c.change != nil {
			c.next = c.change(f)
		}
		c.mu.Unlock()
	}
	f := c.next[0]
	c.next = c.next[1:]
	return f, nil
}

// withoutChance prints a request with only the sizes of what differs from run to run.
func withoutChance(f *pb.DeviceFrame) string {
	f = proto.CloneOf(f)
	f.Id = 0
	for _, follow := range f.GetSubscribe().GetTimelines() {
		follow.Digest = fmt.Append(nil, len(follow.GetDigest()))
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
	return strings.Join(strings.Fields(prototext.Format(f)), " ")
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
			Config: device.Config{User: "u0", Device: deviceName, WithoutPushes: true}, Store: &store, Dial: w.dial,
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
	watch := func() {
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
		typing: func() { must.Get(d.Call(ctx, typingRequest("u0", onScreen))) },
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
	switch w.tap.servers {
	case newServers:
		day = append(day, scene{name: "another device pins a conversation", play: func() {
			pin := tidemark.DialogUpdate{Timeline: tidemark.TimelineID(w.timeline(2)), Pinned: new(true)}
			must.Get(w.sdk.UpdateDialogs(w.ctx, "u0", pin))
		}})
	case oldCluster:
		day = append(day, scene{name: "the upgrade ends", play: func() {
			w.tap.mu.Lock()
			w.tap.servers = newServers
			w.tap.mu.Unlock()
			time.Sleep(dialogsRetry)
		}})
	}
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
		servers string
		reads   float64
	}{{newServers, 0}, {newServers, 1}, {oldGateway, 0}, {oldGateway, 1}, {oldCluster, 1}} {
		bubble.Subtest(t, fmt.Sprint(c.servers, ", reads=", c.reads), func(t *testing.T) {
			w := newWorld(t, c.reads)
			w.tap.servers = c.servers
			light := playDay(w, lightApp(w))
			if err := w.settle(); err != nil {
				t.Error(err)
			}
			w = newWorld(t, c.reads)
			w.tap.servers = c.servers
			for i, want := range playDay(w, realApp(w)) {
				if got := light[i].requests; !slices.Equal(got, want.requests) || len(got) == 0 {
					t.Errorf("%s. A phone sends\n\t%s\nand the device layer\n\t%s",
						want.name, strings.Join(got, "\n\t"), strings.Join(want.requests, "\n\t"))
				}
			}
		})
	}
}

// Each fault is in the frames of user 0's inbox, as a broken gateway or node would send them.
func TestARunFailsUnlessEachMessageArrivesOnceAndInOrder(t *testing.T) {
	// renumbered gives the entries the inbox's next SeqIds, so that only their contents show the fault.
	renumbered := func(first uint64, entries ...*pb.Message) (all []*pb.Message) {
		for i, entry := range entries {
			all = append(all, proto.CloneOf(entry))
			all[i].SeqId = first + uint64(i)
		}
		return all
	}
	type entries = []*pb.Message
	for name, c := range map[string]struct {
		deliver func(a, b *pb.Message) entries
		want    string
	}{
		"nothing":                {func(a, b *pb.Message) entries { return entries{a, b} }, ""},
		"the last is lost":       {func(a, _ *pb.Message) entries { return entries{a} }, "1 messages are lost"},
		"the first is lost":      {func(_, b *pb.Message) entries { return entries{b} }, "entry 5 of its inbox in place of 4"},
		"a frame is doubled":     {func(a, b *pb.Message) entries { return entries{a, a, b} }, "entry 4 of its inbox in place of 5"},
		"frames are reordered":   {func(a, b *pb.Message) entries { return entries{b, a} }, "entry 5 of its inbox in place of 4"},
		"the inbox lacks one":    {func(a, b *pb.Message) entries { return renumbered(a.SeqId, b) }, "out of order: the next is 26"},
		"the inbox has it twice": {func(a, b *pb.Message) entries { return renumbered(a.SeqId, a, a, b) }, ") again"},
		"the inbox is reordered": {func(a, b *pb.Message) entries { return renumbered(a.SeqId, b, a) }, "out of order: the next is 26"},
		"the text is changed": {func(a, b *pb.Message) entries {
			b.Payload = []byte("other")
			return entries{a, b}
		}, "another conversation or text"},
		"a retry is stored twice": {func(a, b *pb.Message) entries {
			b.MessageId = a.MessageId
			return entries{a, b}
		}, ") again"},
	} {
		bubble.Subtest(t, name, func(t *testing.T) {
			w := newWorld(t, 0)
			lightApp(w)
			var held entries
			w.tap.set(func(f *pb.GatewayFrame) []*pb.GatewayFrame {
				if f.GetMessages() != nil {
					if held = append(held, f.GetMessages().GetMessages()...); len(held) < 2 {
						return nil
					}
					f.GetMessages().Messages = c.deliver(held[0], held[1])
				}
				return []*pb.GatewayFrame{f}
			})
			w.write(1, 0)
			w.write(1, 0)
			if err := w.settle(); (err == nil) != (c.want == "") || !strings.Contains(fmt.Sprint(err), c.want) {
				t.Errorf("got %v, want %q", err, c.want)
			}
		})
	}
}

func TestAPhoneRetriesWhatIsRefusedForNow(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newWorld(t, 1)
		lightApp(w)
		refusals, problem := 0, &pb.Problem{Title: "OVERLOADED", Status: 503, RetryAfterMillis: new(uint32(300))}
		w.tap.set(func(f *pb.GatewayFrame) []*pb.GatewayFrame {
			if f.GetAck() != nil && refusals < 3 {
				refusals++
				f.Content = &pb.GatewayFrame_Problem{Problem: problem}
			}
			return []*pb.GatewayFrame{f}
		})
		w.write(0, 0)
		w.phones[0].restart() // the message may be in flight
		must.Get(0, w.settle())
		if c := w.phones[0].threads[0]; refusals != 3 || c.delivered != testHistory+1 || c.readAcked != testHistory+1 {
			t.Errorf("after %d refusals the phone has %+v", refusals, c)
		}
		refusals, problem = 0, &pb.Problem{Title: "PERMISSION_DENIED", Status: 403}
		w.write(0, 0)
		if err := w.settle(); !strings.Contains(fmt.Sprint(err), "u0 got PERMISSION_DENIED") {
			t.Errorf("got %v", err)
		}
	})
}
