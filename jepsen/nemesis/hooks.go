//go:build linux

package nemesis

import (
	"context"
	"errors"
	"strings"

	"tidemark/jepsen/host"
)

// OfHooks returns the nemeses that harm the servers of a hook, and those that harm its receiver. They work beside those
// of any mix.
func OfHooks(servers []*host.Server, receiver *host.Server) []Nemesis {
	type choice func(*World) []*host.Server
	var (
		one     choice = func(w *World) []*host.Server { return servers[w.Rand.IntN(len(servers)):][:1] }
		all     choice = func(*World) []*host.Server { return servers }
		backend choice = func(*World) []*host.Server { return []*host.Server{receiver} }
	)
	of := func(name string, lane Lane, what string, choose choice, harm func(*host.Server) error) Nemesis {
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
		return named{name: name, lane: lane, what: what, inject: inject}
	}
	cut := func(s *host.Server) error { return s.Cut(false) }
	stop := func(s *host.Server) error {
		ctx, cancel := context.WithTimeout(context.Background(), stopTimeout)
		defer cancel()
		return s.Terminate(ctx)
	}
	return []Nemesis{
		of("kill-hook", Hooks, "SIGKILL of a hook server", one, (*host.Server).Kill),
		of("kill-hooks", Hooks, "SIGKILL of all hook servers", all, (*host.Server).Kill),
		of("pause-hook", Hooks, "SIGSTOP of a hook server", one, (*host.Server).Pause),
		of("stop-hook", Hooks, "SIGTERM of a hook server", one, stop),
		of("cut-hook", Hooks, "a cut between the nodes and a hook server", one, cut),
		of("kill-receiver", Receivers, "SIGKILL of the receiver", backend, (*host.Server).Kill),
		of("pause-receiver", Receivers, "SIGSTOP of the receiver", backend, (*host.Server).Pause),
	}
}
