// Command demo shows that a cluster loses nothing when its leader is killed.
package main

import (
	"fmt"
	"path/filepath"

	"github.com/spf13/cobra"

	"tidemark/bench/cmd/internal/tool"
)

func main() { tool.Main(command()) }

func command() *cobra.Command {
	var cfg config
	cmd := &cobra.Command{
		Use:   "demo",
		Short: "Kill a leader in the middle of an import, and show that nothing is lost",
		Long: `Start three nodes on loopback, import a file of messages, kill the leader with SIGKILL in the
middle, wait for the next one, finish, and restart the dead node. Then read everything back
from each node with each consistency, and compare it with the file: every message once, in
order, SeqIds without gaps, equal digests on all nodes.

It ends with "demo: OK", and leaves nothing running.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			cfg.out = cmd.OutOrStdout()
			var err error
			if cfg.binary, err = filepath.Abs(cfg.binary); err != nil { // nodes run in other directories
				return err
			}
			if err := run(cmd.Context(), cfg); err != nil {
				return err
			}
			fmt.Fprintln(cfg.out, "demo: OK")
			return nil
		},
	}
	cmd.Flags().StringVar(&cfg.binary, "binary", "../bin/tidemark", "`file` of the tidemark to run")
	cmd.Flags().StringVar(&cfg.input, "input", "../testdata/irc-sample.jsonl.gz", "`file` of messages to import")
	cmd.Flags().StringArrayVar(&cfg.nodeArgs, "node-arg", nil,
		"one more `argument` for each node, such as --log-store=boltdb; may be repeated")
	return cmd
}
