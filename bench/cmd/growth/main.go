// Command growth measures what growth costs, and writes it into docs/reference/benchmarks.md.
package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"tidemark/bench/cmd/internal/tool"
	"tidemark/bench/growth"
	"tidemark/internal/testbed/load"
	"tidemark/internal/testbed/measure"
)

func main() { tool.Main(command()) }

func command() *cobra.Command {
	cfg := growth.Config{Plan: measure.Plan{
		Load:    load.Load{Callers: 64, Warmup: 500 * time.Millisecond, Duration: 3 * time.Second},
		Repeats: 1, Timeout: 10 * time.Second,
	}}
	var binary tool.Binary
	var markdown string
	cmd := &cobra.Command{
		Use:   "growth",
		Short: "Measure what growth costs: of messages, timelines, payloads and tails",
		Long: `Start nodes on loopback, let one thing grow in steps, and measure at each step what appends
and reads cost, memory, bytes on the disks and written to them, and how long it takes to
start a node (also after SIGKILL), to take a snapshot, and to bring a node up to date that
was away or is new. Each dimension has clusters of its own, which are removed at the end:

  messages   one cluster that is filled further and further; the most messages are in the
             most timelines, and fewer in as many fewer
  timelines  the same number of messages in more and more timelines, a cluster for each step
  payloads   the same number of bytes in larger and larger messages, a cluster for each step
  tails      one cluster with more and more idle subscriptions on a follower

--markdown writes tables and charts into a file, each dimension between the lines that mark
its place there, or at the end. The measurements are kept beside the file, so dimensions can
be measured one at a time. With --dimensions= the file is only written again.`,
		Example: `  go run -C bench ./cmd/growth
  go run -C bench ./cmd/growth --dimensions payloads,tails --markdown ../docs/reference/benchmarks.md
  go run -C bench ./cmd/growth --dimensions messages --messages 10000,100000 --timelines 1000`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if _, err := os.Stat(filepath.Dir(markdown)); err != nil {
				return fmt.Errorf("--markdown: %w", err)
			}
			if len(cfg.Dimensions) == 0 && markdown != "" {
				return growth.Publish(markdown, nil, measure.Origin{})
			}
			if err := cfg.Validate(); err != nil {
				return err
			}
			return binary.Use(cmd.Context(), func(path, version string) error {
				cfg.Binary = path
				origin := measure.Origin{Version: version, Command: tool.CommandLine(cmd), Started: time.Now()}
				return run(cmd.Context(), cfg, markdown, origin, cmd.OutOrStdout())
			})
		},
	}
	binary.Register(cmd)
	cmd.Flags().StringVar(&markdown, "markdown", "", "write tables and charts to this `file`, too")
	register(cmd, &cfg)
	return cmd
}

// register adds the flags that say what is measured.
func register(cmd *cobra.Command, cfg *growth.Config) {
	set := cmd.Flags()
	set.IntVar(&cfg.Nodes, "nodes", 3, "nodes of a cluster, 3 to 5")
	set.StringSliceVar(&cfg.ServeFlags, "serve-flags", nil, "more `flags` of \"tidemark serve\" for each node")
	set.StringVar(&cfg.Dir, "dir", "", "`directory` for the nodes' data while they run")
	set.StringSliceVar(&cfg.Dimensions, "dimensions", growth.Dimensions(),
		"what is to `grow`: "+strings.Join(growth.Dimensions(), ", "))
	set.IntSliceVar(&cfg.Messages, "messages", []int{10_000, 1_000_000, 10_000_000},
		"messages at each `step`, at least")
	set.IntSliceVar(&cfg.Timelines, "timelines", []int{1, 1000, 1_000_000}, "timelines at each `step`")
	set.IntSliceVar(&cfg.Payloads, "payloads", []int{16, 256, 4096, 65536}, "bytes of a message at each `step`")
	set.IntSliceVar(&cfg.Tails, "tails", []int{0, 100_000}, "subscriptions at each `step`")
	set.IntVar(&cfg.Payload, "payload", 16, "bytes of each message, where payloads do not grow")
	set.IntVar(&cfg.FixedMessages, "fixed-messages", 1_000_000, "messages while timelines grow")
	set.IntVar(&cfg.FixedBytes, "fixed-bytes", 64<<20,
		"payload of all messages together while payloads grow, in `bytes`; 1,000 to 100,000 messages")
	set.IntVar(&cfg.Page, "page", 10, "messages of a page, at most")
	set.IntVar(&cfg.Burst, "burst", 100_000,
		"messages that a node misses before it catches up; fewer if they have more than 16 MiB")
	set.IntVar(&cfg.Callers, "callers", cfg.Callers, "calls in flight")
	set.DurationVar(&cfg.Timeout, "timeout", cfg.Timeout, "how long a call may take, retries included")
	set.DurationVar(&cfg.Warmup, "warmup", cfg.Warmup, "how long calls are made before they are measured")
	set.DurationVar(&cfg.Duration, "duration", cfg.Duration, "how long each kind of call is measured")
}

// run prints and publishes each dimension once it is measured.
func run(ctx context.Context, cfg growth.Config, markdown string, origin measure.Origin, out io.Writer) error {
	cfg.Progress = func(text string) { fmt.Fprintln(os.Stderr, text) }
	cfg.Measured = func(d growth.Dimension) error {
		if err := show(out, d.Tables()); err != nil || markdown == "" {
			return err
		}
		return growth.Publish(markdown, []growth.Dimension{d}, origin)
	}
	return growth.Measure(ctx, cfg)
}

// show prints tables for people.
func show(out io.Writer, tables []growth.Table) error {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', tabwriter.DiscardEmptyColumns)
	for _, table := range tables {
		for _, row := range append([][]string{table.Head}, table.Rows...) {
			fmt.Fprintln(w, strings.Join(row, "\t"))
		}
		fmt.Fprintln(w)
	}
	return w.Flush()
}
