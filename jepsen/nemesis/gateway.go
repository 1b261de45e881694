//go:build linux

package nemesis

import (
	"context"

	"tidemark/jepsen/host"
)

// OfGateways returns the nemeses that harm one of the gateways at a time. They work beside those of any mix.
func OfGateways(gateways []*host.Gateway) []Nemesis {
	one := func(name, detail string, harm func(context.Context, *host.Gateway) error) Nemesis {
		inject := func(ctx context.Context, w *World) (Harm, error) {
			g := gateways[w.Rand.IntN(len(gateways))]
			return Harm{Target: g.Name, Detail: detail, Heal: g.Heal, Whole: without(w)}, harm(ctx, g)
		}
		return named{name: name, lane: Gateways, what: detail + " of a gateway", inject: inject}
	}
	return []Nemesis{
		one("kill-gateway", "SIGKILL", func(_ context.Context, g *host.Gateway) error { return g.Kill() }),
		one("pause-gateway", "SIGSTOP", func(_ context.Context, g *host.Gateway) error { return g.Pause() }),
		one("cut-gateway", "a cut between the nodes and the network",
			func(_ context.Context, g *host.Gateway) error { return g.Cut(false) }),
		one("isolate-gateway", "a cut of the whole network",
			func(_ context.Context, g *host.Gateway) error { return g.Cut(true) }),
		one("drain-gateway", "SIGTERM", func(ctx context.Context, g *host.Gateway) error {
			ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), stopTimeout)
			defer cancel()
			return g.Terminate(ctx)
		}),
	}
}
