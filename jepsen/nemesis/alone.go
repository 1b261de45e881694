//go:build linux

package nemesis

import (
	"context"

	"tidemark/jepsen/host"
)

// alones end all nodes and start one of them, which no leader can then tell what is committed.
func alones() []Nemesis {
	const after = "; one node starts again at once, the others when healed"
	return []Nemesis{
		{
			Name: "kill-alone", Lane: Processes, What: "SIGKILL of all" + after,
			Inject: func(_ context.Context, w *World) (Harm, error) {
				return backAlone(w, func(w *World, nodes []host.Node) (string, error) {
					return "SIGKILL", w.Cluster.Kill(ids(nodes)...)
				})
			},
		},
		{
			Name: "power-alone", Lane: Processes, Needs: []host.Feature{host.FeatureDisk},
			What:   "power failure of all" + after,
			Inject: func(_ context.Context, w *World) (Harm, error) { return backAlone(w, cutPower) },
		},
	}
}

func backAlone(w *World, end func(*World, []host.Node) (detail string, err error)) (Harm, error) {
	nodes := shuffled(w.Cluster.Nodes(), w.Rand)
	detail, err := end(w, nodes)
	harm := down(w, detail+"; "+names(nodes[:1])+" is back alone", nodes...)
	if err != nil {
		return harm, err
	}
	return harm, startAll(nodes[:1])
}
