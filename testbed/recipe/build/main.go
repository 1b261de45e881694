// Command build builds the tidemark binary by package recipe, for make and for the packages.
package main

import (
	"context"
	"flag"
	"log"

	"tidemark/testbed/recipe"
)

func main() {
	var b recipe.Binary
	flag.StringVar(&b.Path, "o", "bin/tidemark", "the `file` to write")
	flag.StringVar(&b.Commit, "commit", "", "the commit that the binary names (default: what git says)")
	flag.StringVar(&b.OS, "os", "", "as GOOS (default: this machine's)")
	flag.StringVar(&b.Arch, "arch", "", "as GOARCH (default: this machine's)")
	flag.Parse()
	log.SetFlags(0)
	if err := b.Build(context.Background()); err != nil {
		log.Fatal(err)
	}
}
