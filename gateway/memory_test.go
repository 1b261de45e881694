package gateway

import (
	"fmt"
	"strings"
	"testing"

	"tidemark/internal/testbed/bubble"
	"tidemark/rpc/rpctest"
)

func TestSlowDevicesKeepWithinTheBudget(t *testing.T) {
	bubble.Run(t, testSlowDevicesKeepWithinTheBudget)
}
func testSlowDevicesKeepWithinTheBudget(t *testing.T) {
	const budget, devices = 16 << 20, 30
	w := newWorld(t, 1, rpctest.Options{})
	s := w.gateway(func(o *Options) { o.Memory = budget })
	w.append("a", 1, 250_000)
	for i := range devices {
		slow := s.connect(`"user": %q, "device": "d"`, fmt.Sprint("u", i))
		for range 16 {
			slow.send(`"read": {"timeline": "a"}`)
		}
	}
	eventually(t, "slow devices are closed", func() bool { return s.memory.Evicted() > 0 })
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
