//go:build linux

package main

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"tidemark/jepsen/disk"
	"tidemark/jepsen/leak"
	"tidemark/jepsen/run"
)

func longCommand() *cobra.Command {
	options := run.LongDefaults()
	cmd := &cobra.Command{
		Use:   "long",
		Short: "Run tidemark selftest at full load under faults, and replace a node twice",
		Long: `Runs tidemark selftest on three secure nodes, which are killed, paused, partitioned, starved
and read slowly, and lose power. One node is replaced after a third of the time, and one
after two thirds. The run fails unless selftest passes, each majority that is up serves,
and memory, goroutines, open files and the Raft log of each node stay below fixed limits.
It needs root and /dev/fuse.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := disk.Supported(); err != nil {
				return fmt.Errorf("power failures need root and /dev/fuse: %w", err)
			}
			if err := prepare(cmd.Context(), &options); err != nil {
				return err
			}
			options.CommandLine = "go run ./jepsen/cmd/jepsen long" + changed(cmd.Flags())
			fmt.Printf("selftest's output: %s\nplots: %s\n", filepath.Join(options.Out, "nodes", "selftest.log"),
				filepath.Join(options.Out, "usage.svg"))
			result, err := perform(cmd.Context(), options, newConsole(os.Stderr))
			if err != nil {
				return err
			}
			fmt.Printf("report: %s\n", filepath.Join(options.Out, "report.html"))
			printTable(leak.BoundsHead, leak.BoundsRows(result.Bounds))
			var faults []string
			for _, f := range result.Faults {
				faults = append(faults, fmt.Sprintf("%d %s", f.Count, f.Kind))
			}
			fmt.Printf("faults: %s in %v, of which %v waited for nodes without faults\n", strings.Join(faults, ", "),
				result.Meta.LoadEnded.Round(time.Second), result.Waited.Round(time.Second))
			fmt.Printf("pauses: %v\nselftest: %s\n", result.Serving, cmp.Or(result.Selftest, "no report"))
			return tell(result)
		},
	}
	flags := cmd.Flags()
	flags.DurationVar(&options.Duration, "duration", options.Duration, "how long the load lasts at least")
	flags.IntVar(&options.Selftest, "rate", 0, "appends of selftest per second; 0 for as many as the cluster takes")
	flags.DurationVar(&options.Calm, "calm", options.Calm, "mean time between two faults")
	flags.Uint64Var(&options.Seed, "seed", 1, "of everything that is chosen at random")
	flags.StringVar(&options.Out, "out", filepath.Join("build", "jepsen", "long"), "`folder` to write")
	flags.StringVar(&options.Binary, "binary", "", "the tidemark to run (default: built from this module)")
	return cmd
}
