package peer

import (
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
	"tidemark/testbed/simnet"
)

// openDistant starts n1 and n2 with TLS, a round trip apart.
func openDistant(t *testing.T, roundTrip time.Duration) (n1, n2 *Mux, network *simnet.Network) {
	t.Helper()
	network, issue := simnet.NewNetwork(rand.New(rand.NewPCG(1, 2))), newAuthority(t)
	open := func(id string) *Mux {
		network.AddHost(id, id+":1")
		cfg := Config{
			NodeID: id, Incarnation: id, Registry: newMemRegistry(nil), IsMember: func(string) bool { return true },
			TLS: issue(id), OnRefused: func(r Refusal) {
				if !r.Inbound {
					t.Errorf("%s blames a refusal: %+v", id, r)
				}
			},
		}
		cfg.Listener, cfg.DialContext = network.Boot(id)
		m := must.Get(Listen(cfg))
		t.Cleanup(func() { _ = m.Close() })
		drain(t, m.GRPCListener())
		return m
	}
	n1, n2 = open("n1"), open("n2")
	network.SetLink("n1", "n2", simnet.Link{Delay: roundTrip / 2})
	network.SetLink("n2", "n1", simnet.Link{Delay: roundTrip / 2})
	return n1, n2, network
}

func TestFirstDialReachesADistantNode(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		const roundTrip = 900 * time.Millisecond
		n1, n2, _ := openDistant(t, roundTrip)
		defer must.Get(n1.Dial(t.Context(), KindGRPC, "n2", n2.Advertise())).Close()
		if got := NewClients(n1).Patience(time.Second, 2); got != time.Second+2*roundTrip {
			t.Errorf("a second and two round trips are %v", got)
		}
	})
}

// A TLS handshake that has no answer says nothing about certificates.
func TestSilentHandshakeNamesTheLatency(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		n1, n2, network := openDistant(t, 0)
		network.SetLink("n2", "n1", simnet.Link{Paused: true})
		began := time.Now()
		_, err := n1.Dial(t.Context(), KindGRPC, "n2", n2.Advertise())
		if took := time.Since(began); err == nil || !strings.Contains(err.Error(), "latency") || took != n1.cfg.DialTimeout {
			t.Errorf("after %v: %v", took, err)
		}
	})
}
