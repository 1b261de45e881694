package bench

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"tidemark/testbed/load"
	"tidemark/testbed/measure"
)

// Report is what a benchmark found. As JSON it has everything.
type Report interface {
	// Tables are for people.
	Tables() []Table
	SetOrigin(measure.Origin)
}

// Table has a row of cells for each line below its head.
type Table struct {
	Head []string
	Rows [][]string
}

// runs collects the tables of a report: what came of each run, and what the servers used for it.
type runs struct{ results, servers Table }

// newRuns names the columns that the benchmark has before those of the latency.
func newRuns(columns ...string) *runs {
	head := append([]string{"RUN"}, columns...)
	return &runs{results: Table{Head: append(head, "P50", "P90", "P99", "P99.9", "MAX")}}
}

// add adds a run with the cells of its own columns.
func (r *runs) add(name string, l load.Latency, cells ...string) {
	row := append([]string{name}, cells...)
	for _, d := range []time.Duration{l.P50, l.P90, l.P99, l.P999, l.Max} {
		row = append(row, measure.Rounded(d))
	}
	r.results.Rows = append(r.results.Rows, row)
}

// use adds what the nodes used for a run.
func (r *runs) use(name string, u measure.ServerUse) {
	per := "/" + strings.ToUpper(u.Per)
	r.servers.Head = []string{"RUN", "CPU" + per, "DISK WRITES" + per, "FSYNCS" + per, "MEMORY OF THE LARGEST NODE"}
	r.servers.Rows = append(r.servers.Rows, []string{
		name, measure.Rounded(u.Processor), fmt.Sprintf("%.0f bytes", u.Written),
		strconv.FormatFloat(u.Syncs, 'g', 3, 64), fmt.Sprintf("%d MiB", u.Memory>>20),
	})
}

func (r *runs) tables() []Table { return []Table{r.results, r.servers} }

func wholeNumber(n float64) string { return strconv.FormatFloat(n, 'f', 0, 64) }
