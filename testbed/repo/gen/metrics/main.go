// Command metrics writes the reference of all metrics. Run it in the root of the module:
//
//	go run ./testbed/repo/gen/metrics docs/reference/metrics.md
//
// It reads the source, because a running process serves a metric with labels only after its first sample.
package main

import (
	"fmt"
	"io/fs"
	"log"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: metrics FILE")
	}
	all, err := inModule(".")
	if err == nil {
		err = os.WriteFile(os.Args[1], []byte(page(all)), 0o644)
	}
	if err != nil {
		log.Fatal(err)
	}
}

// notProduct are the folders whose metrics no user sees.
var notProduct = []string{"bench", "build", "deploy", "jepsen", "node_modules", "testdata", "tools"}

// inModule returns the metrics of all packages of the product, sorted by name.
func inModule(root string) ([]metric, error) {
	var all []metric
	err := filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.IsDir() {
			return err
		}
		if path != root && (slices.Contains(notProduct, entry.Name()) || strings.HasPrefix(entry.Name(), ".")) {
			return filepath.SkipDir
		}
		found, err := inPackage(path)
		all = append(all, found...)
		return err
	})
	slices.SortFunc(all, func(a, b metric) int { return strings.Compare(a.name, b.name) })
	return slices.Compact(all), err
}

const introduction = `# Metrics

<!-- Written by make fix-generated. Do not edit. -->

Each server has Prometheus metrics at ` + "`/metrics`" + `: a node on its HTTP port, and the other servers on their
admin ports. Those of a hook server also have the label ` + "`hook`" + `.
All of them also serve the usual ` + "`go_*` and `process_*`" + ` metrics. A metric with labels
may be missing until its first sample. [Monitoring](../operate/monitoring.md) sets up scraping, alerts and
the dashboard.
`

type group struct{ title, prefix string }

// groups are the sections of the page. A metric is in the last one whose prefix it has.
var groups = []group{
	{"Node: disk and security", ""},
	{"Node: calls", "tidemark_rpc_"},
	{"Node: Raft", "tidemark_raft_"},
	{"Node: store", "tidemark_store_"},
	{"Node: archive", "tidemark_archive_"},
	{"Node: the leader's jobs", "tidemark_job_"},
	{"Gateway", "tidemark_gateway_"},
	{"Search server", "tidemark_search_"},
	{"Hook server", "tidemark_hooks_"},
	{"Written by audit and verify", "tidemark_comparison_"},
}

func page(all []metric) string {
	rows := map[group]string{}
	for _, m := range all {
		var own group
		for _, g := range groups {
			if strings.HasPrefix(m.name, g.prefix) {
				own = g
			}
		}
		rows[own] += fmt.Sprintf("| `%s` | %s | %s | %s |\n", m.name, m.kind, m.labels, m.help)
	}
	text := introduction
	for _, g := range groups {
		text += "\n## " + g.title + "\n\n| name | type | labels | meaning |\n|---|---|---|---|\n" + rows[g]
	}
	return text
}
