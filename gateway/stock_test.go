package gateway

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"

	"tidemark/internal/testbed/bubble"
	"tidemark/rpc/rpctest"
	pb "tidemark/rpc/tidemarkv1"
)

// tailCounts is how often the tails of a gateway have followed and left timelines.
type tailCounts struct{ followed, left atomic.Int64 }

type countedStream struct {
	grpc.ClientStream
	*tailCounts
}

func (s countedStream) SendMsg(m any) error {
	if request, ofTail := m.(*pb.TailRequest); ofTail {
		s.followed.Add(int64(len(request.GetSubscribe())))
		s.left.Add(int64(len(request.GetUnsubscribe())))
	}
	return s.ClientStream.SendMsg(m)
}

func (c *tailCounts) configure(o *Options) {
	o.DialOptions = append(o.DialOptions, grpc.WithChainStreamInterceptor(func(
		ctx context.Context, desc *grpc.StreamDesc, conn *grpc.ClientConn, method string, open grpc.Streamer,
		options ...grpc.CallOption,
	) (grpc.ClientStream, error) {
		stream, err := open(ctx, desc, conn, method, options...)
		return countedStream{stream, c}, err
	}))
}

func stockedBy(g *Gateway) (bytes int) {
	for i := range g.hub.shards {
		s := &g.hub.shards[i]
		s.mu.Lock()
		bytes += s.stocked
		s.mu.Unlock()
	}
	return bytes
}

func TestANodeReadsLittleInVainForASlowDevice(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		const messages = 300
		w, counts := newWorld(t, 1, rpctest.Options{}), &tailCounts{}
		w.append("a", messages, 10_000)
		site := w.gateway(counts.configure)
		d := site.dialWithCredit("a")
		time.Sleep(20 * time.Millisecond)
		if counts.left.Load() != 1 {
			t.Error("the node has not heard that the stock is full")
		}
		before := counts.followed.Load()
		for last := uint64(0); last < messages; {
			for _, m := range d.nextConfirming().GetMessages().GetMessages() {
				last = m.GetSeqId()
			}
		}
		if again := counts.followed.Load() - before; again > 2 {
			t.Errorf("a backlog of 3 MB began again %d times", again)
		}
	})
}

func TestTheStocksOfManyDevicesShareABound(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		const devices = 16
		w := newWorld(t, 1, rpctest.Options{})
		w.append("a", 120, 10_000)
		site := w.gateway(nil)
		var all []*device
		for i := range devices {
			all = append(all, site.dialDeviceWithCredit(string(rune('a'+i)), "a"))
			time.Sleep(20 * time.Millisecond)
		}
		bytes := stockedBy(site.Gateway)
		if bytes < roomyStockBytes || bytes > roomyStockBytes+devices*maxBacklogBytes {
			t.Errorf("the stocks have %d bytes", bytes)
		}
		for _, d := range all {
			d.conn.CloseNow()
		}
		time.Sleep(time.Second)
		if bytes := stockedBy(site.Gateway); bytes != 0 {
			t.Errorf("%d bytes count after the sessions' end", bytes)
		}
	})
}
