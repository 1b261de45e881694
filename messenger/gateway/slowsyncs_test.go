package gateway

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"tidemark/rpc"
	"tidemark/rpc/service"
	"tidemark/testbed/bubble"
)

// stallingNode holds one read back, as a bucket that hangs would.
type stallingNode struct {
	service.Node
	stall *atomic.Int64
}

func (n stallingNode) ReadIndex(ctx context.Context) (uint64, error) {
	time.Sleep(time.Duration(n.stall.Swap(0)))
	return n.Node.ReadIndex(ctx)
}

func TestASlowSyncGivesItsPlaceToTheNext(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		const stalled = 2 * slowSync
		var stall atomic.Int64
		w := newTokenWorld(t, 1, func(_ string, o *rpc.Options) { o.Node = stallingNode{o.Node, &stall} })
		var devices []*device
		for _, user := range []string{"ann", "bob"} {
			d := w.site.dial(ProtobufProtocolV2)
			d.ask(`"hello": {"token": %q, "device": "d"}`, w.token(user, time.Hour))
			devices = append(devices, d)
		}
		queue := w.site.cluster.crowd.syncs
		taken := takeAllTurns(queue)
		taken[0].End(true)
		stall.Store(int64(stalled))
		began := time.Now()
		devices[0].write(`"id": 8, "sync_dialogs": {"user": "ann"}`)
		time.Sleep(time.Millisecond)
		devices[1].write(`"id": 8, "sync_dialogs": {"user": "bob"}`)
		if f := devices[1].next(); f.GetSyncDialogs() == nil || time.Since(began) >= stalled {
			t.Errorf("the sync behind a slow one got %v after %v", f, time.Since(began))
		}
		if f := devices[0].next(); f.GetSyncDialogs() == nil || time.Since(began) < stalled {
			t.Errorf("the slow sync got %v after %v", f, time.Since(began))
		}
		if begun := queue.Begun(); begun != len(taken)-1 {
			t.Errorf("%d places are taken; want %d", begun, len(taken)-1)
		}
	})
}
