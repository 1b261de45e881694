package device_test

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"google.golang.org/protobuf/proto"

	"tidemark/device"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
)

// metered counts the bytes of the frames that a device gets.
type metered struct {
	device.Conn
	bytes *atomic.Int64
}

func (m metered) Receive(ctx context.Context) (*pb.GatewayFrame, error) {
	f, err := m.Conn.Receive(ctx)
	m.bytes.Add(int64(proto.Size(f)))
	return f, err
}

func (m metered) UseVersion2() bool { return m.Conn.(device.Conn2).UseVersion2() }

func copyOf(store device.Store) device.Store {
	copied, batch := &device.Memory{}, &device.Batch{Puts: map[string][]byte{}}
	must.Get(0, store.Scan("", "\xff", func(key string, value []byte) error {
		batch.Puts[key] = bytes.Clone(value)
		return nil
	}))
	must.Get(0, copied.Commit(batch))
	return copied
}

// showNewest opens a device, and returns it when it shows the 50 messages up to last. A new one waits for its list.
func showNewest(b *testing.B, o device.Options, last uint64) *device.Device {
	d, ctx := must.Get(device.Open(o)), within(b)
	for list := range d.Timelines(ctx) {
		if len(list) > 0 {
			break
		}
	}
	must.Get(0, d.Follow(room, device.OnScreen))
	for w := range d.Window(ctx, room, 0, 50) {
		if len(w.Messages) == 50 && w.Messages[49].GetSeqId() == last {
			return d
		}
	}
	b.Fatal("the newest messages do not show")
	return nil
}

// BenchmarkBackAfterAnAbsence measures the time and the bytes until the newest 50 of 20,000 missed messages show.
func BenchmarkBackAfterAnAbsence(b *testing.B) {
	const had, missed = 50, 20_000
	c := newCluster(b, 1, rpctest.Options{})
	c.join(room, "bob")
	c.write(room, numbers(1, had)...)
	dial, received := device.WebSocket(nil, c.gateway().URL), &atomic.Int64{}
	o := device.Options{Config: device.Config{User: "bob", Device: "phone"}, Store: &device.Memory{}}
	o.Dial = func(ctx context.Context) (device.Conn, error) {
		conn, err := dial(ctx)
		return metered{conn, received}, err
	}
	showNewest(b, o, had).Close()
	for range missed / 500 {
		c.write(room, slices.Repeat([]string{strings.Repeat("x", 110)}, 500)...)
	}
	for _, kind := range []struct {
		name      string
		store     device.Store
		maxBehind uint64
	}{{"new", &device.Memory{}, 0}, {"back", o.Store, 1000}, {"back", o.Store, 0}} {
		b.Run(fmt.Sprint(kind.name, "/max-behind=", kind.maxBehind), func(b *testing.B) {
			total := int64(0)
			for b.Loop() {
				o.Store = copyOf(kind.store)
				o.MaxBehind = kind.maxBehind
				received.Store(0)
				d := showNewest(b, o, had+missed)
				b.StopTimer()
				total += received.Load()
				d.Close()
				b.StartTimer()
			}
			b.ReportMetric(float64(total)/float64(b.N), "received-B/op")
		})
	}
}
