//go:build linux

package nemesis

import (
	"context"

	"tidemark/jepsen/host"
)

// alones end all nodes and start one of them, which no leader can then tell what is committed.
func alones() []named {
	const after = "; one node starts again at once, the others when healed"
	return []named{
		{
			name: "kill-alone", lane: Processes, what: "SIGKILL of all" + after,
			inject: func(_ context.Context, w *World) (Harm, error) {
				return backAlone(w, func(w *World, nodes []host.Node) (string, error) {
					return "SIGKILL", w.Cluster.Kill(ids(nodes)...)
				})
			},
		},
		{
			name: "power-alone", lane: Processes, needs: []host.Feature{host.FeatureDisk},
			what:   "power failure of all" + after,
			inject: func(_ context.Context, w *World) (Harm, error) { return backAlone(w, cutPower) },
		},
	}
}

func backAlone(w *World, end func(*World, []host.Node) (detail string, err error)) (Harm, error) {
	nodes := shuffled(w.Cluster.Nodes(), w.Rand)
	harm := Harm{Target: names(nodes), Whole: without(w, ids(nodes)...), Heal: func() error { return startAll(nodes) }}
	detail, err := end(w, nodes)
	harm.Detail = detail + "; " + names(nodes[:1]) + " is back alone"
	if err != nil {
		return harm, err
	}
	return harm, startAll(nodes[:1])
}
