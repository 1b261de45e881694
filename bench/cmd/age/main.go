// Command age is "suite age": it measures what the age of a store costs.
package main

import (
	"os"

	"tidemark/bench/cmd/internal/suitecmd"
)

func main() { suitecmd.Main(append([]string{"age"}, os.Args[1:]...)...) }
