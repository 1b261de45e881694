package device_test

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/device"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/must"
)

// radio is a network in virtual time that shows only whole frames.
type radio struct {
	// rate is in bytes a second, or 0. The connections up to the number dead lose all frames.
	rate, dials, dead, open atomic.Int64
	// unannounced stands for a gateway that does not announce large frames. deaf loses the messages that are pushed.
	unannounced, deaf atomic.Bool
}

func (r *radio) cut() { r.dead.Store(r.dials.Load()) }

type onAir struct {
	device.Conn2
	*radio
	number int64
}

func (c onAir) carries(ctx context.Context, f proto.Message) bool {
	if rate := c.rate.Load(); rate > 0 {
		select {
		case <-time.After(time.Duration(proto.Size(f)) * time.Second / time.Duration(rate)):
		case <-ctx.Done():
		}
	}
	return c.number > c.dead.Load() && ctx.Err() == nil
}

func (c onAir) Send(ctx context.Context, f *pb.DeviceFrame) error {
	if !c.carries(ctx, f) {
		return ctx.Err()
	}
	return c.Conn2.Send(ctx, f)
}

func (c onAir) Receive(ctx context.Context) (*pb.GatewayFrame, error) {
	for {
		f, err := c.Conn2.Receive(ctx)
		lost := f.GetComingBytes() > 0 && c.unannounced.Load() || f.GetMessages() != nil && c.deaf.Load()
		if err != nil || !lost && c.carries(ctx, f) {
			return f, err
		}
	}
}

func (c onAir) Close() {
	c.Conn2.Close()
	c.open.Add(-1)
}

// tablet is a second device of Alice, on a radio and a disk.
type tablet struct {
	*app
	radio *radio
	disk  *disk
}

func (c couple) newTablet(t *testing.T) tablet {
	r, d := &radio{}, &disk{}
	a := newApp(t, func(ctx context.Context) (device.Conn, error) {
		conn, err := c.alice.options.Dial(ctx)
		if err != nil {
			return nil, err
		}
		r.open.Add(1)
		return onAir{conn.(device.Conn2), r, r.dials.Add(1)}, nil
	}, "alice", "tablet")
	a.options.Store = d
	return tablet{a, r, d}
}

// withTablet gives a test a tablet that has the conversation.
func withTablet(t *testing.T, test func(*testing.T, couple, tablet)) {
	withCouple(t, unchanged, func(t *testing.T, c couple) {
		tab := c.newTablet(t)
		tab.start().shows(chat, "alice", "bob")
		must.Get(0, tab.Sync(within(t)))
		test(t, c, tab)
	})
}

// findsDeadSocket checks that a message gets through soon after the network has changed unannounced.
func (tab tablet) findsDeadSocket() {
	tab.t.Helper()
	tab.radio.cut()
	began := time.Now()
	tab.say(chat, "hello?")
	if (phone{app: tab.app}).isAnswered(); time.Since(began) > 11*time.Second {
		tab.t.Errorf("the message took %v", time.Since(began))
	}
}

func TestASendFindsADeadSocket(t *testing.T) {
	withTablet(t, func(t *testing.T, c couple, tab tablet) {
		tab.findsDeadSocket()
		time.Sleep(90 * time.Second) // the patience comes back
		tab.findsDeadSocket()
		c.bob.shows(chat, "alice", "bob", "hello?", "hello?")
	})
}

func TestASlowLinkCarriesTheLargestMessageOnOneConnection(t *testing.T) {
	withTablet(t, func(t *testing.T, c couple, tab tablet) {
		large := strings.Repeat("x", tidemark.MaxPayloadBytes)
		tab.radio.rate.Store(12_000)
		tab.say(chat, large)
		c.bob.reads(3)
		c.bob.say(chat, large)
		tab.knows(chat, "the answer", func(t device.Timeline) bool { return t.Complete == 4 })
		if n := tab.radio.dials.Load(); n != 1 {
			t.Errorf("it took %d connections", n)
		}
	})
}

func TestPatienceGrowsUntilAnUnannouncedFrameArrives(t *testing.T) {
	withTablet(t, func(t *testing.T, c couple, tab tablet) {
		tab.SetOnline(false)
		c.write(chat, strings.Repeat("x", 200_000))
		tab.radio.unannounced.Store(true)
		tab.radio.rate.Store(4000)
		tab.SetOnline(true)
		ctx, cancel := context.WithTimeout(t.Context(), 15*time.Minute)
		defer cancel()
		until(t, "the message", tab.Window(ctx, chat, 0, 0), func(w device.Window) bool { return w.Timeline.Complete == 3 })
		if n := tab.radio.dials.Load(); n < 3 {
			t.Errorf("no deadline has passed in %d connections", n)
		}
	})
}

// drowsy is a gateway with a long heartbeat, which searches, and puts other requests off for a day.
type drowsy struct {
	answers chan *pb.GatewayFrame
	pings   atomic.Int32
}

func (g *drowsy) Close() {}

func (g *drowsy) Send(_ context.Context, f *pb.DeviceFrame) error {
	answer := &pb.GatewayFrame{Id: f.GetId()}
	switch {
	case f.GetHello() != nil:
		answer.Content = &pb.GatewayFrame_Welcome{Welcome: &pb.Welcome{HeartbeatMillis: 600_000, Searches: true}}
	case f.GetSearch().GetQuery() != "":
		answer.Content = &pb.GatewayFrame_Search{Search: &pb.SearchResponse{NextPageToken: f.GetSearch().GetQuery()}}
	case f.GetSearch() != nil:
		answer.Content = &pb.GatewayFrame_Problem{Problem: &pb.Problem{Title: "INVALID_ARGUMENT"}}
	case f.GetPing() != nil:
		g.pings.Add(1)
		answer.Content = &pb.GatewayFrame_Pong{Pong: &pb.Pong{ClockMillis: time.Now().Add(time.Hour).UnixMilli()}}
	default:
		answer.Content = &pb.GatewayFrame_Problem{Problem: &pb.Problem{RetryAfterMillis: new(uint32(86_400_000))}}
	}
	g.answers <- answer
	return nil
}

func (g *drowsy) Receive(ctx context.Context) (*pb.GatewayFrame, error) {
	select {
	case f := <-g.answers:
		return f, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func openAtDrowsy(t *testing.T) (*app, *drowsy) {
	g := &drowsy{answers: make(chan *pb.GatewayFrame, 16)}
	return newApp(t, func(context.Context) (device.Conn, error) { return g, nil }, "alice", "phone").open(), g
}

func TestAnIdleConnectionFollowsTheHeartbeat(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, g := openAtDrowsy(t)
		if time.Sleep(25 * time.Minute); g.pings.Load() != 3 {
			t.Errorf("%d pings in 25 minutes, want 3", g.pings.Load())
		}
	})
}

func TestTheStoredOffsetDatesMessagesOffline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, _ := openAtDrowsy(t)
		synctest.Wait()
		a.Close()
		a.options.Offline = true
		a.open().say(chat, "later")
		written := must.Get(time.Parse(time.RFC3339Nano, first(t, a.Outbox(within(t)))[0].ClientTime))
		if shown := first(t, a.Status(within(t))).ClockOffset; time.Until(written) != time.Hour || shown != time.Hour {
			t.Errorf("the message is %v ahead, and the status says %v", time.Until(written), shown)
		}
	})
}
