// Package experiments declares the benchmarks of single parts for package suite. Each exported name is a
// suite.Group.
package experiments

import "tidemark/testbed/plot"

const (
	// chatSample is relative to the root of the repository.
	chatSample = "testdata/irc-sample.jsonl.gz"
	// most bounds each size.
	most = 1_000_000_000
)

func count(n int) string { return plot.Count(float64(n)) }
