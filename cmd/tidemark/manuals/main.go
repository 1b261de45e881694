// Command manuals writes the man pages and shell completions of tidemark into a directory, for packages. It is a
// program of its own, so that tidemark does not contain a converter of Markdown. SOURCE_DATE_EPOCH sets the date
// of the pages. With -markdown FILE it writes the reference of commands and flags instead, and with -chart FILE the
// flags that the Helm chart accepts.
package main

import (
	"errors"
	"log"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/cobra/doc"

	"tidemark/cmd/tidemark/internal/cli"
)

func main() {
	if len(os.Args) == 3 && os.Args[1] == "-markdown" {
		if err := os.WriteFile(os.Args[2], []byte(reference(cli.Commands(), cli.Settable)), 0o644); err != nil {
			log.Fatal(err)
		}
		return
	}
	if len(os.Args) == 3 && os.Args[1] == "-chart" {
		flags, err := chartFlags(cli.Commands())
		if err == nil {
			err = os.WriteFile(os.Args[2], []byte(flags), 0o644)
		}
		if err != nil {
			log.Fatal(err)
		}
		return
	}
	if len(os.Args) != 2 {
		log.Fatal("usage: manuals DIRECTORY, manuals -markdown FILE, or manuals -chart FILE")
	}
	dir, root := os.Args[1], cli.Commands()
	root.DisableAutoGenTag = true
	keepLayout(root)
	err := errors.Join(
		doc.GenManTree(root, &doc.GenManHeader{Section: "1", Source: "Tidemark", Manual: "Tidemark"}, dir),
		root.GenBashCompletionFileV2(filepath.Join(dir, "tidemark.bash"), true),
		root.GenZshCompletionFile(filepath.Join(dir, "tidemark.zsh")),
		root.GenFishCompletionFile(filepath.Join(dir, "tidemark.fish"), true),
	)
	if err != nil {
		log.Fatal(err)
	}
}

// keepLayout keeps the help texts as they are. Package doc reads them as Markdown, which they are not.
func keepLayout(cmd *cobra.Command) {
	cmd.Long = strings.NewReplacer("_", `\_`, "*", `\*`, "<", `\<`).Replace(cmd.Long)
	for _, child := range cmd.Commands() {
		keepLayout(child)
	}
}
