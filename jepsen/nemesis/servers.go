//go:build linux

package nemesis

import (
	"context"
	"errors"
	"strings"

	"tidemark/jepsen/host"
)

// OfGateways returns the nemeses that harm one of the gateways at a time. They work beside those of any mix.
func OfGateways(gateways []*host.Server) []Nemesis {
	one := oneOf(gateways)
	isolate := func(s *host.Server) error { return s.Cut(true) }
	return []Nemesis{
		ofServers("kill-gateway", Gateways, "SIGKILL of a gateway", one, (*host.Server).Kill),
		ofServers("pause-gateway", Gateways, "SIGSTOP of a gateway", one, (*host.Server).Pause),
		ofServers("cut-gateway", Gateways, "a cut between the nodes and the network of a gateway", one, cutServer),
		ofServers("isolate-gateway", Gateways, "a cut of the whole network of a gateway", one, isolate),
		ofServers("drain-gateway", Gateways, "SIGTERM of a gateway", one, stopServer),
	}
}

// OfHooks returns the nemeses that harm the servers of a hook, and those that harm its receiver. They work beside those
// of any mix.
func OfHooks(servers []*host.Server, receiver *host.Server) []Nemesis {
	one := oneOf(servers)
	all := func(*World) []*host.Server { return servers }
	backend := func(*World) []*host.Server { return []*host.Server{receiver} }
	return []Nemesis{
		ofServers("kill-hook", Hooks, "SIGKILL of a hook server", one, (*host.Server).Kill),
		ofServers("kill-hooks", Hooks, "SIGKILL of all hook servers", all, (*host.Server).Kill),
		ofServers("pause-hook", Hooks, "SIGSTOP of a hook server", one, (*host.Server).Pause),
		ofServers("stop-hook", Hooks, "SIGTERM of a hook server", one, stopServer),
		ofServers("cut-hook", Hooks, "a cut between the nodes and a hook server", one, cutServer),
		ofServers("kill-receiver", Receivers, "SIGKILL of the receiver", backend, (*host.Server).Kill),
		ofServers("pause-receiver", Receivers, "SIGSTOP of the receiver", backend, (*host.Server).Pause),
	}
}

// serverChooser picks the servers to harm.
type serverChooser func(*World) []*host.Server

func oneOf(servers []*host.Server) serverChooser {
	return func(w *World) []*host.Server { return servers[w.Rand.IntN(len(servers)):][:1] }
}

func ofServers(name string, lane Lane, what string, choose serverChooser, harm func(*host.Server) error) Nemesis {
	inject := func(_ context.Context, w *World) (Harm, error) {
		targets := choose(w)
		each := func(do func(*host.Server) error) (err error) {
			for _, s := range targets {
				err = errors.Join(err, do(s))
			}
			return err
		}
		var names []string
		for _, s := range targets {
			names = append(names, s.Name)
		}
		heal := func() error { return each((*host.Server).Heal) }
		return Harm{Target: strings.Join(names, " "), Detail: what, Heal: heal, Whole: without(w)}, each(harm)
	}
	return Nemesis{Name: name, Lane: lane, What: what, Inject: inject}
}

func cutServer(s *host.Server) error { return s.Cut(false) }

func stopServer(s *host.Server) error {
	ctx, cancel := context.WithTimeout(context.Background(), stopTimeout)
	defer cancel()
	return s.Terminate(ctx)
}
