package device_test

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"tidemark/device"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/must"
)

// These tests are about what a device still holds when the app or the gateway ends something. They run in virtual time.

// refusable spoils the hello on demand, so the gateway refuses it.
type refusable struct {
	device.Conn2
	refused *atomic.Bool
}

func (c refusable) Send(ctx context.Context, f *pb.DeviceFrame) error {
	if f.GetHello() != nil && c.refused.Load() {
		f.GetHello().Device = strings.Repeat("x", 1000)
	}
	return c.Conn2.Send(ctx, f)
}

func (p phone) status() device.Status {
	return until(p.t, "a status", p.Status(within(p.t)), func(device.Status) bool { return true })
}

func TestARefusedHelloLeavesItsMessagesQueued(t *testing.T) {
	var refused atomic.Bool
	wrap := func(dial device.Dialer) device.Dialer {
		return func(ctx context.Context) (device.Conn, error) {
			conn, err := dial(ctx)
			if err != nil {
				return nil, err
			}
			return refusable{conn.(device.Conn2), &refused}, nil
		}
	}
	withCouple(t, wrap, func(t *testing.T, c couple) {
		c.alice.SetOnline(false)
		time.Sleep(time.Second)
		c.alice.say(chat, "1", "2")
		refused.Store(true)
		c.alice.SetOnline(true)
		until(t, "the refusal", c.alice.Status(within(t)), func(s device.Status) bool { return s.Phase == device.Stopped })
		both := func(ops []device.Operation) bool { return len(ops) == 2 }
		for _, op := range until(t, "both messages", c.alice.Outbox(within(t)), both) {
			if op.State != device.Queued || op.Maybe || op.Attempts != 0 {
				t.Errorf("a message is %s after %d attempts", op.State, op.Attempts)
			}
		}
		c.write(chat, "meanwhile")
		refused.Store(false)
		c.alice.SetOnline(true)
		c.bob.shows(chat, "alice", "bob", "meanwhile", "1", "2")
	})
}

func TestANetworkThatReturnsDuringTheLastReportIsUsed(t *testing.T) {
	withCouple(t, unchanged, func(t *testing.T, c couple) {
		c.alice.wire.mu.Lock()
		c.alice.roundTrip = 500 * time.Millisecond
		c.alice.wire.mu.Unlock()
		c.alice.reads(2)
		go c.alice.SetOnline(false)
		time.Sleep(100 * time.Millisecond)
		c.alice.SetOnline(true)
		time.Sleep(quiet)
		if phase := c.alice.status().Phase; phase != device.Online {
			t.Errorf("the device is %s", phase)
		}
	})
}

func TestAReadMarkLeavesBeforeItsTimelineIsForgotten(t *testing.T) {
	withCouple(t, unchanged, func(t *testing.T, c couple) {
		c.alice.reads(2)
		must.Get(0, c.alice.Forget(chat))
		time.Sleep(quiet)
		if !c.bob.heard(func(f *pb.GatewayFrame) bool {
			return f.GetReceipt().GetReader() == "alice" && f.GetReceipt().GetReadSeqId() == 2
		}) {
			t.Error("the mark is lost")
		}
	})
}
