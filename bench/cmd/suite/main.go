// Command suite runs the experiments that docs/reference/benchmarks.md shows.
package main

import (
	"os"

	"tidemark/bench/cmd/internal/suitecmd"
)

func main() { suitecmd.Main(os.Args[1:]...) }
