package gateway

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
)

func TestSlowDevicesKeepWithinTheBudget(t *testing.T) {
	bubble.Run(t, testSlowDevicesKeepWithinTheBudget)
}
func testSlowDevicesKeepWithinTheBudget(t *testing.T) {
	const budget, devices = 16 << 20, 30
	w := newWorld(t, 1, rpctest.Options{})
	s := w.gateway(func(o *Options) { o.Memory = budget })
	w.append("a", 1, 250_000)
	slow := make([]*device, devices)
	for i := range slow {
		slow[i] = s.connect(`"user": %q, "device": "d"`, fmt.Sprint("u", i))
		for range 16 {
			slow[i].send(`"read": {"timeline": "a"}`)
		}
	}
	// A full budget refuses reads, and the sockets may then take so many of the answers that the rest fits. So the
	// devices go on asking while there is room.
	asked := 0
	eventually(t, "slow devices are closed", func() bool {
		if s.memory.Evicted() == 0 && s.memory.Charged() < budget/8*5 {
			slow[asked%devices].send(`"read": {"timeline": "a"}`)
			asked++
		}
		return s.memory.Evicted() > 0
	})
	eventually(t, "there is room again", func() bool { return s.memory.Charged() < budget/8*5 })
	fast := s.connect(`"user": "fast", "device": "d"`)
	if got := fast.ask(`"read": {"timeline": "a"}`); len(got.GetRead().GetMessages()) != 1 {
		t.Errorf("another device gets %v", got.GetProblem())
	}
}

func TestAFullGatewayNamesItsLimit(t *testing.T) { bubble.Run(t, testAFullGatewayNamesItsLimit) }
func testAFullGatewayNamesItsLimit(t *testing.T) {
	s := newWorld(t, 1, rpctest.Options{}).gateway(func(o *Options) { o.MaxConnections = 1 })
	s.connect(`"user": "a", "device": "d"`)
	const limit = "the limit of this port is 1"
	if p := s.dial(JSONProtocol).goodbye("OVERLOADED", int(closeTryLater)); !strings.Contains(p.GetDetail(), limit) {
		t.Errorf("a WebSocket gets %v", p)
	}
	if body := s.want(429, "GET /v1/timelines/a/messages", ""); !strings.Contains(body, limit) {
		t.Errorf("a request gets %s", body)
	}
}

func TestAFrameIsChargedForWhatItKeeps(t *testing.T) {
	read := &pb.ReadResponse{Messages: []*pb.Message{{Payload: make([]byte, 250_000)}}}
	f := newFrame(&pb.GatewayFrame{Content: &pb.GatewayFrame_Read{Read: read}})
	kept := 250_000 + len(bytes.Join(must.Get(f.encoded(asJSON)), nil))
	queues, all := make([]sendQueue, 10_000), 0
	for i := range queues {
		queues[i].add(f)
		all += queues[i].own
	}
	// The second device may be the slow one.
	if first, second := queues[0].own, queues[1].own; first < kept || second < kept/2 || all > 10*kept {
		t.Errorf("of %d bytes, two devices are charged %d and %d, and all together %d", kept, first, second, all)
	}
}
