// Command age measures what the age of a store costs.
package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"tidemark/bench/cmd/internal/tool"
	"tidemark/bench/internal/age"
	"tidemark/bench/system"
	"tidemark/internal/testbed/measure"
)

func main() { tool.Main(command()) }

func command() *cobra.Command {
	var cfg age.Config
	var binary tool.Binary
	var peers bool
	cmd := &cobra.Command{
		Use:   "age",
		Short: "Measure what the age of a store costs",
		Long: `Give three nodes on loopback the same work on three stores, one after the other:

  young     few messages
  aged      many messages in the same conversations
  starved   the aged store, with a twentieth of each memory flag

The first run builds the stores and keeps them in --dir, as backups. Delete those to build
them again. Each run prints its tables, and writes them and a chart into --dir.`,
		Example: `  go run -C bench ./cmd/age
  go run -C bench ./cmd/age --binary /usr/bin/tidemark
  go run -C bench ./cmd/age --conversations 10000 --young 50000 --aged 500000 \
      --duration 5s --warmup 2s --sustained 0 --quiet 0 --peers=false`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := cfg.Validate(); err != nil {
				return err
			}
			if peers {
				module, err := os.Getwd()
				if err != nil {
					return err
				}
				cfg.Peers = &system.Env{Module: module, Build: filepath.Join(module, "build")}
			}
			return binary.Use(cmd.Context(), func(path, version string) error {
				cfg.Binary = path
				if !cmd.Flags().Changed("release") && cmd.Flags().Changed("binary") {
					cfg.Release = filepath.Base(path)
				}
				cfg.Progress = func(text string) { cmd.PrintErrln(text) }
				origin := measure.Origin{Version: version, Command: tool.CommandLine(cmd), Started: time.Now()}
				report, err := age.Measure(cmd.Context(), cfg)
				if err != nil {
					return err
				}
				report.Origin = origin
				return write(report, cfg.Dir, cmd.OutOrStdout())
			})
		},
	}
	binary.Register(cmd)
	register(cmd.Flags(), &cfg)
	cmd.Flags().BoolVar(&peers, "peers", true,
		"also compare a messenger's day with PostgreSQL, and the long full load with NATS")
	return cmd
}

func register(set *pflag.FlagSet, cfg *age.Config) {
	set.StringVar(&cfg.Dir, "dir", "build/age", "`directory` for the stores, the nodes' data and the reports")
	set.StringVar(&cfg.Release, "release", "tree", "`name` under which the stores are kept; with --binary, its file's")
	set.StringVar(&cfg.Chat, "chat", "../testdata/irc-sample.jsonl.gz", "import `file` whose texts are the payloads")
	set.StringSliceVar(&cfg.ServeFlags, "serve-flags", nil, "more `flags` of \"tidemark serve\" for each node")
	set.IntVar(&cfg.Conversations, "conversations", 1_000_000, "conversations of each store")
	set.IntVar(&cfg.Young, "young", 5_000_000, "`messages` of the young store")
	set.IntVar(&cfg.Aged, "aged", 50_000_000, "`messages` of the aged store")
	set.IntVar(&cfg.Callers, "callers", 256, "calls in flight")
	set.DurationVar(&cfg.Duration, "duration", time.Minute,
		"how long each kind of call is measured; 0 leaves out all but the long full load")
	set.DurationVar(&cfg.Warmup, "warmup", 30*time.Second,
		"how long appends are made before that, and measured after a restart")
	set.DurationVar(&cfg.Sustained, "sustained", 30*time.Minute, "how long the long full load lasts; 0 leaves it out")
	set.DurationVar(&cfg.Quiet, "quiet", 10*time.Minute, "how long one message a second is sent; 0 leaves it out")
}

// write names the files by the start of the run, so that the run after a change replaces none of the run before it.
func write(report *age.Report, dir string, out io.Writer) error {
	name := filepath.Join(dir, report.Started.UTC().Format("20060102-150405"))
	text := report.Markdown()
	_, err := fmt.Fprint(out, text)
	if report.Sustained != nil {
		text += fmt.Sprintf("\n![The sustained load](%s.svg)\n", filepath.Base(name))
		err = errors.Join(err, os.WriteFile(name+".svg", report.Sustained.SVG(), 0o644))
	}
	return errors.Join(err, os.WriteFile(name+".md", []byte(text), 0o644))
}
