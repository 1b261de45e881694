//go:build linux

package main

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"tidemark/jepsen/failover"
	"tidemark/jepsen/internal/jsonfile"
	"tidemark/jepsen/nemesis"
	"tidemark/jepsen/run"
)

func failoverCommand() *cobra.Command {
	options := failoverDefaults()
	targets, series, page := true, "after", ""
	cmd := &cobra.Command{
		Use:   "failover",
		Short: "Measure how long nothing can be appended when the leader is lost",
		Long: `Takes the leader of a calm cluster away in each way, again and again, while clients
append through the SDK about every five milliseconds, and tells the longest times
without an acknowledged append, and how long after the new leader's first commit
the SDK has found it. It is a run in all else: everything is read back and judged.
It fails as well if one of the times exceeds the bound, or a case its target.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := prepare(cmd.Context(), &options); err != nil {
				return err
			}
			options.CommandLine = "go run ./jepsen/cmd/jepsen failover" + changed(cmd.Flags(), "publish", "series")
			if targets {
				options.FailoverTargets = failover.Targets
			}
			figures, verdict := failover.Figures{Series: series}, error(nil)
			for _, group := range clusters(options) {
				result, err := perform(cmd.Context(), group, newConsole(os.Stderr))
				if err != nil {
					return err
				}
				fmt.Printf("report: %s\n", filepath.Join(group.Out, "report.html"))
				fmt.Printf("figures: %s\n", filepath.Join(group.Out, "result.json"))
				verdict = cmp.Or(verdict, tell(result))
				addTo(&figures, result)
			}
			slices.SortFunc(figures.Cases, func(a, b failover.Case) int {
				return slices.Index(options.Mix, a.Name) - slices.Index(options.Mix, b.Name)
			})
			printTable(failover.Head, failover.Rows(figures.Cases))
			if page != "" {
				if err := failover.Publish(page, figures); err != nil {
					return err
				}
				fmt.Printf("published: %s\n", page)
			}
			return verdict
		},
	}
	flags := cmd.Flags()
	flags.IntVar(&options.Nodes, "nodes", options.Nodes, "how many nodes form the cluster")
	flags.StringSliceVar(&options.Mix, "cases", options.Mix, "ways to lose the leader, `NAME`,…")
	flags.IntVar(&options.Trials, "trials", options.Trials, "how often each is tried")
	flags.DurationVar(&options.FailoverBound, "bound", options.FailoverBound,
		"how long nothing may be acknowledged at worst")
	flags.BoolVar(&targets, "targets", targets, "judge each case by its target as well")
	flags.StringVar(&page, "publish", "", "Markdown `file` that gets the table and the plot")
	flags.StringVar(&series, "series", series, "what is published: before, after or another `word`")
	flags.Uint64Var(&options.Seed, "seed", 1, "of everything that is chosen at random")
	flags.StringVar(&options.Out, "out", filepath.Join("build", "jepsen", "failover"), "`folder` to write")
	flags.StringVar(&options.Binary, "binary", "", "the tidemark to run (default: built from this module)")
	flags.StringSliceVar(&options.Env, "env", nil, "`NAME=VALUE` for all nodes, such as a planted bug")
	flags.StringSliceVar(&options.Args, "node-arg", nil, "more `arguments` for all nodes")
	flags.BoolVar(&options.Loopback, "loopback", false,
		"nodes on loopback with relays, even where network namespaces can be had")
	cmd.AddCommand(publishCommand())
	return cmd
}

// onDisk is the folder, in that of all, of the cases that need a disk which can be harmed.
const onDisk = "disk"

// clusters are the runs that try all cases. Those that harm a disk have a cluster of their
// own: the harness serves such disks itself, and an election, which waits for a few
// syncs, takes twice as long on them.
func clusters(all run.Options) []run.Options {
	own, harmed := all, all
	own.Mix, harmed.Mix = nil, nil
	for _, name := range all.Mix {
		if nemesis.FailoverHarmsDisk(name) {
			harmed.Mix = append(harmed.Mix, name)
		} else {
			own.Mix = append(own.Mix, name)
		}
	}
	harmed.Out = filepath.Join(all.Out, onDisk)
	return slices.DeleteFunc([]run.Options{own, harmed}, func(o run.Options) bool { return len(o.Mix) == 0 })
}

// addTo adds what a run measured. The first one dates all.
func addTo(figures *failover.Figures, result *run.Result) {
	if figures.Cases == nil {
		figures.Version, figures.Command = result.Meta.Version, result.Meta.CommandLine
		figures.Machine, figures.Started = result.Machine, result.Meta.Started
	}
	figures.Cases = append(figures.Cases, result.Failovers...)
}

// publishCommand publishes a run that was made before, such as one of an older version.
func publishCommand() *cobra.Command {
	series := "after"
	cmd := &cobra.Command{
		Use:   "publish FOLDER... PAGE",
		Short: "Put what failover runs in folders measured into a Markdown page",
		Args:  cobra.MinimumNArgs(2),
		RunE: func(_ *cobra.Command, args []string) error {
			figures := failover.Figures{Series: series}
			for _, folder := range args[:len(args)-1] {
				result, err := jsonfile.Read[run.Result](filepath.Join(folder, "result.json"))
				if err != nil {
					return err
				}
				if len(result.Failovers) == 0 {
					return fmt.Errorf("%s: is not a run of jepsen failover", folder)
				}
				addTo(&figures, result)
			}
			return failover.Publish(args[len(args)-1], figures)
		},
	}
	cmd.Flags().StringVar(&series, "series", series, "what is published: before, after or another `word`")
	return cmd
}

// failoverDefaults are twenty trials of each way to lose the leader. Nodes have the
// settings that a user gets, and clients do nothing but append: often enough to date a
// silence, and seldom enough to leave a machine of two processors idle half of the time,
// or the time that an append waits for a processor counts as well.
func failoverDefaults() run.Options {
	o := run.Defaults()
	o.Mix, o.Workloads, o.Args = nemesis.FailoverNames(), []string{"probe"}, nil
	o.Trials, o.FailoverBound = 20, 20*time.Second
	o.Rate, o.Hot, o.Cold = 200, 4, 8
	return o
}

// printTable prints columns, the first one to the left and the others to the right.
func printTable(head []string, rows [][]string) {
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', tabwriter.AlignRight)
	width := len(head[0])
	for _, row := range rows {
		width = max(width, len(row[0]))
	}
	for _, row := range append([][]string{head}, rows...) {
		fmt.Fprintf(w, "%-*s\t%s\t\n", width, row[0], strings.Join(row[1:], "\t"))
	}
	w.Flush()
}
