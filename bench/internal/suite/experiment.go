// Package suite runs benchmarks. An Experiment declares its cluster, fill, load and variants. The Runner lets variants
// and builds take turns, keeps the results, resumes after an interruption, and writes the report.
package suite

import (
	"context"
	"flag"
	"time"

	"tidemark"
)

// Experiment is one section of the report.
type Experiment struct {
	// Name marks its place in a page, and names its files. The part before a hyphen selects it with its siblings.
	Name string
	// Method says in Markdown what is measured, with all sizes. It stands above the table.
	Method string
	// Flags are the words of the command line that have changed it.
	Flags []string

	// Cluster and Fill are those of each variant that has none of its own.
	Cluster Cluster
	Fill    Fill
	// Variants are the columns of the table, unless there are Tables.
	Variants []Variant
	// Tables replace the table that has a column for each variant. Charts need at least one of them.
	Tables []Table
	Charts []Chart
	// Shared lets the variants of a round follow each other on one cluster. Otherwise each gets a new one.
	Shared bool
	// Parts, if not 0, has the clusters of a round run side by side. They take turns at each part of their loads, so
	// the figures of a ratio are measured seconds apart. Load is called for each Turn.Part. It excludes Shared.
	Parts int
	// Zones measures with the delays of package zones.
	Zones bool
	// Reference names the variant by which the others are divided. It is empty for no ratios.
	Reference string
	// Rounds is how often each variant is measured; 0 for once.
	Rounds int
	// Unpublished has no place in the page, and "all" does not select it.
	Unpublished bool
	// WithoutBaseline measures only the current build.
	WithoutBaseline bool
	// UnpublishedBaseline compares with the baseline only on the terminal, and not in the page or its chart.
	UnpublishedBaseline bool
	// Goals are printed on the terminal. They are in no report, and a miss is no error.
	Goals []Goal

	// WorkingTree says that it builds and starts its own servers from the source, whatever the builds of the runner.
	WorkingTree bool
	// Command replaces the variants by a program that has its own rounds. It returns the command line, which runs in
	// the root of the repository. The program writes marked sections into page, and its charts into the directory
	// benchmarks beside it.
	Command func(page string) []string
}

// Cluster describes nodes on loopback. The zero value starts nothing.
type Cluster struct {
	Nodes int
	// Secure gives the nodes certificates, and Turn.SDK an API key of the admin.
	Secure bool
	// Gateway adds a gateway.
	Gateway bool
	// Flags are those of "tidemark serve".
	Flags []string
	// Prepare starts what the nodes need, such as a bucket, and returns more flags. It may be nil.
	Prepare func(*Turn) (flags []string, err error)
}

// Work does something to the cluster of a turn.
type Work func(context.Context, *Turn) error

// Fill gives a cluster its data before anything is measured. The zero value leaves it empty.
type Fill struct {
	Work Work
	// Store, if not empty, names all that the data depends on. Each build then does the work once, on one node, and
	// its clusters start from a backup of that node.
	Store string
	// Warm, if not nil, runs once on a cluster that has started from that backup. Later clusters are copies of this
	// one, and start in seconds. They cannot be Secure.
	Warm Work
}

// Variant is one thing that is measured.
type Variant struct {
	Name string
	// Load measures, and records its figures in the turn. It may return system.ErrNotInstalled.
	Load Work
	// Cluster and Fill replace those of the experiment, unless that is Shared.
	Cluster *Cluster
	Fill    *Fill
	// Standalone says that the load uses neither a build nor a cluster of the runner, as another system does. It has
	// one turn in each round, with or without a baseline.
	Standalone bool
}

// Goal is a bound on the median of a figure, or on its ratio to another.
type Goal struct {
	Figure, Variant string
	// Over is the divisor: the name of a variant, or Baseline for the same variant on that build. It may be empty.
	Over string
	// One of AtLeast and AtMost is not 0.
	AtLeast, AtMost float64
}

// Group registers the flags of some experiments. The function that it returns makes them, once the flags are parsed.
type Group func(*flag.FlagSet) func() ([]Experiment, error)

// Within returns an error that names the flag, unless its value is in the range.
func Within[T int | float64 | time.Duration](flag string, value, least, most T) error {
	if !(value >= least && value <= most) { // also not a number
		return tidemark.Invalid(flag, "must be %v to %v; it is %v", least, most, value)
	}
	return nil
}
