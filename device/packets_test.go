package device_test

import (
	"context"
	"errors"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/client"
	"tidemark/device"
	"tidemark/messenger/gateway"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
)

// These tests count what real devices and a real gateway exchange. They run in virtual time, so a sleep lets exactly
// the timers fire that are due within it.

const (
	chat = "conv/1"
	// quiet is longer than all timers of marks together, and shorter than the interval of pings.
	quiet = 16 * time.Second
)

// wire is between a device and the gateway. It notes each frame, and delays those of the gateway.
type wire struct {
	mu        sync.Mutex
	frames    []string
	roundTrip time.Duration
}

// kindsOf names the parts of a frame of either direction.
func kindsOf[F interface {
	proto.Message
	GetFrames() []F
}](f F) (kinds []string) {
	m := f.ProtoReflect()
	if report := m.Descriptor().Fields().ByName("report"); report != nil && m.Has(report) {
		kinds = append(kinds, "report")
	}
	if field := m.WhichOneof(m.Descriptor().Oneofs().Get(0)); field != nil {
		kinds = append(kinds, string(field.Name()))
	}
	for _, part := range f.GetFrames() {
		kinds = append(kinds, kindsOf(part)...)
	}
	return kinds
}

// note returns when a frame of the gateway arrives.
func (w *wire) note(direction string, kinds []string) time.Time {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.frames = append(w.frames, direction+strings.Join(kinds, "+"))
	return time.Now().Add(w.roundTrip)
}

// take returns the frames since the last call. Those of the device begin with ">".
func (w *wire) take() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	frames := w.frames
	w.frames = nil
	return frames
}

type arrival struct {
	frame *pb.GatewayFrame
	at    time.Time
}

type wired struct {
	device.Conn2
	*wire
	reading  sync.Once
	arrivals chan arrival
}

func (c *wired) Send(ctx context.Context, f *pb.DeviceFrame) error {
	c.note(">", kindsOf(f))
	return c.Conn2.Send(ctx, f)
}

func (c *wired) read(ctx context.Context) {
	defer close(c.arrivals)
	for {
		f, err := c.Conn2.Receive(ctx)
		if err != nil {
			return
		}
		c.arrivals <- arrival{f, c.note("<", kindsOf(f))}
	}
}

func (c *wired) Receive(ctx context.Context) (*pb.GatewayFrame, error) {
	c.reading.Do(func() { go c.read(ctx) })
	next, open := <-c.arrivals
	if !open {
		return nil, io.EOF
	}
	time.Sleep(time.Until(next.at))
	return next.frame, nil
}

// phone is an app on a wire.
type phone struct {
	*app
	*wire
}

func (p phone) exchanged(want string) {
	p.t.Helper()
	if got := strings.Join(p.take(), " "); got != want {
		p.t.Errorf("%s exchanged %q, want %q", p.options.User, got, want)
	}
}

// heard reports whether the app has got such news.
func (p phone) heard(matches func(*pb.GatewayFrame) bool) bool {
	return slices.ContainsFunc(p.told(device.News, 0), func(e device.Event) bool { return matches(e.Frame) })
}

// couple is Alice and Bob, who both have their conversation on the screen, and have each written a message.
type couple struct {
	*cluster
	alice, bob phone
	// open connects another user, who also writes a message.
	open func(user string) phone
}

func withCouple(t *testing.T, wrap func(device.Dialer) device.Dialer, test func(*testing.T, couple)) {
	bubble.RunAlone(t, func(t *testing.T) {
		c := couple{cluster: &cluster{Cluster: rpctest.Start(t, 1, rpctest.Options{}), t: t}}
		c.sdk = must.Get(client.New(c.Addresses(), client.WithDialOptions(bubble.DialOption(t))))
		t.Cleanup(func() { c.sdk.Close() })
		c.join(chat, "alice", "bob")
		o := gateway.DefaultOptions()
		o.Endpoints, o.DialOptions = c.Addresses(), append(o.DialOptions, bubble.DialOption(t))
		g := must.Get(gateway.New(t.Context(), o))
		listener, server := bubble.Listen(t), &http.Server{Handler: g}
		go server.Serve(g.Listener(listener))
		t.Cleanup(func() {
			server.Close()
			g.Close()
		})
		web := &http.Client{Transport: &http.Transport{DialContext: bubble.Dialer(t)}}
		c.open = func(user string) phone {
			p := phone{wire: &wire{}}
			p.app = newApp(t, wrap(func(ctx context.Context) (device.Conn, error) {
				conn, err := device.WebSocket(web, "http://"+listener.Addr().String())(ctx)
				if err != nil {
					return nil, err
				}
				return &wired{Conn2: conn.(device.Conn2), wire: p.wire, arrivals: make(chan arrival, 1000)}, nil
			}), user, "phone").start()
			must.Get(0, p.Follow(chat, device.OnScreen))
			p.say(chat, user)
			p.isAnswered()
			return p
		}
		c.alice = c.open("alice")
		c.bob = c.open("bob")
		time.Sleep(quiet)
		c.alice.take()
		c.bob.take()
		test(t, c)
	})
}

func (p phone) isAnswered() {
	p.t.Helper()
	until(p.t, "an empty outbox", p.Outbox(within(p.t)), func(ops []device.Operation) bool { return len(ops) == 0 })
}

func (p phone) reads(seq uint64) {
	p.t.Helper()
	p.knows(chat, "the message", func(t device.Timeline) bool { return t.Complete == seq })
	must.Get(0, p.MarkRead(chat, seq))
}

func unchanged(dial device.Dialer) device.Dialer { return dial }

func TestFramesOfADirectMessage(t *testing.T) {
	withCouple(t, unchanged, func(t *testing.T, c couple) {
		c.alice.reads(2)
		time.Sleep(quiet)
		for _, p := range []phone{c.alice, c.bob} {
			go func() {
				for range p.Window(t.Context(), chat, 0, 20) {
				}
			}()
			time.Sleep(time.Second)
			p.take()
		}
		c.alice.say(chat, "hi")
		c.alice.reads(3)
		c.bob.reads(3)
		time.Sleep(500 * time.Millisecond)
		if !c.alice.heard(func(f *pb.GatewayFrame) bool {
			return f.GetReceipt().GetReader() == "bob" && f.GetReceipt().GetReadSeqId() == 3
		}) {
			t.Error("Alice does not see that Bob has read it")
		}
		if !c.alice.status().ReceiptsOnScreen {
			t.Error("the status says that receipts need a watch")
		}
		c.alice.exchanged(">append <append <receipts")
		c.bob.exchanged("<messages >report")
	})
}

func TestRoundTripsAfterConnecting(t *testing.T) {
	for _, queued := range []int{1, 10} {
		withCouple(t, unchanged, func(t *testing.T, c couple) {
			c.alice.SetOnline(false)
			c.alice.say(chat, numbers(1, queued)...)
			c.write(chat, "meanwhile")
			must.Get(c.sdk.Ack(t.Context(), "alice", client.AckItem{Timeline: chat, Read: 2}))
			c.alice.wire.mu.Lock()
			c.alice.roundTrip = time.Second
			c.alice.wire.mu.Unlock()

			began := time.Now()
			c.alice.SetOnline(true)
			c.alice.isAnswered()
			c.alice.knows(chat, "a current list", func(t device.Timeline) bool { return t.Read == 2 && t.Unread == 1 && !t.Stale })
			if trips := time.Since(began) / time.Second; trips != 1 {
				t.Errorf("%d queued messages took %d round trips: %v", queued, trips, c.alice.take())
			}
			c.bob.shows(chat, append([]string{"alice", "bob", "meanwhile"}, numbers(1, queued)...)...)
		})
	}
}

func TestOpeningAConversationIsOneFrame(t *testing.T) {
	withCouple(t, unchanged, func(t *testing.T, c couple) {
		c.write("conv/2", "earlier")
		c.join("conv/2", "alice")
		c.alice.hasUnread("conv/2", 1)
		time.Sleep(time.Second)
		c.alice.take()
		must.Get(0, c.alice.Follow(chat, device.Background))
		must.Get(0, c.alice.Follow("conv/2", device.OnScreen))
		c.alice.shows("conv/2", "earlier")
		time.Sleep(2 * time.Second)
		sent := slices.DeleteFunc(c.alice.take(), func(frame string) bool { return frame[0] == '<' })
		if !slices.Equal(sent, []string{">open+read"}) {
			t.Errorf("Alice sent %v", sent)
		}
	})
}

var typing = &pb.SignalRequest{Timelines: []string{chat}, Type: "typing"}

func TestTypingHasNoAnswerAndSparesPings(t *testing.T) {
	withCouple(t, unchanged, func(t *testing.T, c couple) {
		must.Get(0, c.alice.Signal(typing)) // a node may judge the first one, which then comes back
		time.Sleep(time.Second)
		c.alice.take()
		for range 6 {
			for _, p := range []phone{c.alice, c.bob} {
				must.Get(0, p.Signal(typing))
				time.Sleep(5 * time.Second)
			}
			c.alice.exchanged(">signal <signal")
		}
		time.Sleep(25 * time.Second)
		c.alice.exchanged(">ping <pong")
		if err := c.alice.Signal(nil); !errors.Is(err, tidemark.ErrInvalid) {
			t.Errorf("got %v", err)
		}
	})
}

func TestMarksAreConfirmedBeforeADeviceLeaves(t *testing.T) {
	withCouple(t, unchanged, func(t *testing.T, c couple) {
		began := time.Now()
		c.alice.reads(2)
		c.alice.SetOnline(false)
		c.bob.reads(2)
		c.bob.Close()
		for _, p := range []phone{c.alice, c.bob} {
			stored, _ := must.Get(device.OpenReplica(p.options.Store, p.options.Config)).Timeline(chat)
			if stored.ReadAcked != 2 || time.Since(began) >= time.Second {
				t.Errorf("after %v, %s has %d confirmed", time.Since(began), p.options.User, stored.ReadAcked)
			}
		}
	})
}

func TestTransportsOfVersion1(t *testing.T) {
	hiding := func(dial device.Dialer) device.Dialer {
		return func(ctx context.Context) (device.Conn, error) {
			conn, err := dial(ctx)
			return struct{ device.Conn }{conn}, err
		}
	}
	for _, wrap := range []func(device.Dialer) device.Dialer{hiding, device.Dialer.Version1} {
		withCouple(t, wrap, func(t *testing.T, c couple) {
			must.Get(0, c.alice.Signal(typing))
			c.alice.say(chat, "hi")
			c.bob.reads(3)
			time.Sleep(time.Second)
			frames := strings.Join(append(c.alice.take(), c.bob.take()...), " ")
			typed := c.bob.heard(func(f *pb.GatewayFrame) bool { return f.GetSignal() != nil })
			if !typed || !strings.Contains(frames, ">ack") || strings.Contains(frames, "+") {
				t.Errorf("the frames are %s", frames)
			}
			if c.alice.status().ReceiptsOnScreen {
				t.Error("the status says that receipts need no watch")
			}
		})
	}
}

func TestAnInvalidSignalFailsAtOnceAndHarmsNoOther(t *testing.T) {
	withCouple(t, unchanged, func(t *testing.T, c couple) {
		for i, signal := range []*pb.SignalRequest{
			{Timelines: []string{chat}, Type: "\xff"},
			{Timelines: []string{chat}, Type: strings.Repeat("x", 1<<20)},
			{Timelines: []string{chat, ""}},
			{Timelines: slices.Repeat([]string{chat}, tidemark.MaxSignalTimelines+1)},
		} {
			if err := c.alice.Signal(signal); !errors.Is(err, tidemark.ErrInvalid) {
				t.Errorf("signal %d: got %v", i, err)
			}
		}
		must.Get(0, c.alice.Signal(typing))
		time.Sleep(time.Second)
		if !c.bob.heard(func(f *pb.GatewayFrame) bool { return f.GetSignal().GetSender() == "alice" }) {
			t.Error("Bob does not see that Alice is typing")
		}
	})
}
