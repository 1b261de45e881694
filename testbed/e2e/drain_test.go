//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/coder/websocket"
	"google.golang.org/protobuf/encoding/protojson"

	"tidemark/client"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/must"
)

// crowdSize is the number of devices at each gateway in the story of docs/reference/gateway.md.
const crowdSize = 50

// startCrowd connects devices to each gateway, which follow one busy timeline. A device that is sent away goes to the
// next gateway. The function that it returns waits until each has got all messages, once and in order.
func (c *testCluster) startCrowd() (check func()) {
	ctx, stopDevices := context.WithCancel(testContext(c.t, 3*patience))
	var online atomic.Uint64
	var devices, writer sync.WaitGroup
	have := make([]atomic.Uint64, crowdSize*len(c.Gateways))
	for n := range have {
		devices.Go(func() {
			for at := n; ctx.Err() == nil; at++ {
				err := followAt(ctx, c.Gateways[at%len(c.Gateways)].Listen, n, &have[n], &online)
				if err != nil && ctx.Err() == nil {
					c.t.Errorf("device %d: %v", n, err)
					return
				}
			}
		})
	}
	c.t.Cleanup(func() { stopDevices(); devices.Wait() })
	c.reaches("devices are online", &online, uint64(len(have)))
	writing, stopWriter := context.WithCancel(ctx)
	sdk, last := must.Get(client.New(c.Endpoints())), uint64(0)
	writer.Go(func() {
		defer sdk.Close()
		for tick := time.Tick(20 * time.Millisecond); writing.Err() == nil; <-tick {
			last = uint64(must.Get(sdk.Append(ctx, client.Draft{Timeline: "conv/busy"})).SeqID)
		}
	})
	return func() {
		stopWriter()
		writer.Wait()
		for n := range have {
			c.reaches(fmt.Sprint("messages are at device ", n), &have[n], last)
		}
	}
}

func (c *testCluster) reaches(what string, count *atomic.Uint64, want uint64) {
	eventually(c.t, patience, func() error {
		if got := count.Load(); got != want {
			return fmt.Errorf("%d of %d %s", got, want, what)
		}
		return nil
	})
}

// followAt returns nil when the gateway has sent the device elsewhere, and its time has come.
func followAt(ctx context.Context, gateway string, n int, have, online *atomic.Uint64) error {
	conn, _, err := websocket.Dial(ctx, "ws://"+gateway+"/v1/connect", nil)
	if err != nil {
		return err
	}
	defer conn.CloseNow()
	conn.SetReadLimit(-1)
	const hello = `{"hello": {"user": "u%d", "device": "d",
		"subscribe": [{"timeline": "conv/busy", "after_seq_id": %d}]}}`
	for request := fmt.Sprintf(hello, n, have.Load()); ; request = `{"ping": {}}` {
		if err := conn.Write(ctx, websocket.MessageText, []byte(request)); err != nil {
			return err
		}
		for since := time.Now(); time.Since(since) < time.Second; {
			_, text, err := conn.Read(ctx)
			f := &pb.GatewayFrame{}
			if err != nil || protojson.Unmarshal(text, f) != nil || f.GetHead() != nil {
				return fmt.Errorf("got %s, %v", text, err)
			}
			if bye := f.GetGoodbye(); bye.GetTitle() == "STOPPING" {
				time.Sleep(time.Duration(bye.GetRetryAfterMillis()) * time.Millisecond)
				return nil
			} else if f.GetWelcome() != nil {
				online.Add(1)
			}
			for _, m := range f.GetMessages().GetMessages() {
				if m.GetSeqId() != have.Add(1) {
					return fmt.Errorf("got message %d in place of %d", m.GetSeqId(), have.Load())
				}
			}
		}
	}
}
