//go:build linux

package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"tidemark/jepsen/checker"
	"tidemark/jepsen/history"
	"tidemark/jepsen/internal/archived"
	"tidemark/jepsen/internal/hooked"
	"tidemark/jepsen/internal/jsonfile"
	"tidemark/jepsen/internal/participation"
	"tidemark/jepsen/internal/scenario"
	"tidemark/jepsen/nemesis"
	"tidemark/jepsen/report"
	"tidemark/jepsen/run"
	"tidemark/jepsen/workload"
)

func judgeCommand() *cobra.Command {
	var porcupine time.Duration
	cmd := &cobra.Command{
		Use:   "judge FOLDER",
		Short: "Judge the history of a run again, and write its report anew",
		Args:  cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			in := func(name string) string { return filepath.Join(args[0], name) }
			h, err := history.Read(in("history.jsonl.gz"))
			if err != nil && (h == nil || !errors.Is(err, history.ErrTruncated)) {
				return err
			}
			if err != nil {
				fmt.Fprintln(os.Stderr, "jepsen:", err)
			}
			var found []checker.Anomaly
			if record, err := jsonfile.Read[participation.Record](in(participation.File)); err == nil {
				found = participation.Check(record)
			} else if !errors.Is(err, os.ErrNotExist) {
				return err
			}
			if record, err := jsonfile.Read[hooked.Record](in(hooked.File)); err == nil {
				ofHooks, _ := hooked.Check(record)
				found = append(found, ofHooks...)
			} else if !errors.Is(err, os.ErrNotExist) {
				return err
			}
			if record, err := jsonfile.Read[archived.Record](in(archived.File)); err == nil {
				ofArchive, _ := archived.Check(record, h)
				found = append(found, ofArchive...)
			} else if !errors.Is(err, os.ErrNotExist) {
				return err
			}
			if record, err := jsonfile.Read[scenario.Record](in(scenario.File)); err == nil {
				found = append(found, scenario.Check(record, h.Faults).Anomalies...)
			} else if !errors.Is(err, os.ErrNotExist) {
				return err
			}
			result := run.Judge(h, found, args[0], porcupine)
			result.Setting = "judged again, from the history alone"
			if err := report.WriteFile(in("report.html"), result.Page(h)); err != nil {
				return err
			}
			return tell(result)
		},
	}
	cmd.Flags().DurationVar(&porcupine, "porcupine", time.Minute, "bound on the second opinion; 0 does without")
	return cmd
}

func listCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "list",
		Short: "List nemeses, mixes and workloads",
		Args:  cobra.NoArgs,
		Run: func(cmd *cobra.Command, _ []string) {
			out := cmd.OutOrStdout()
			fmt.Fprintln(out, "nemeses")
			for _, n := range nemesis.All() {
				fmt.Fprintf(out, "  %-16s %s\n", n.Name, n.What)
			}
			fmt.Fprintln(out, "mixes")
			fmt.Fprintf(out, "  %-16s all nemeses that this host can do, except %s\n", "all",
				strings.Join(nemesis.OnlyByName, " "))
			for _, name := range nemesis.MixNames() {
				fmt.Fprintf(out, "  %-16s %s\n", name, strings.Join(nemesis.Mixes[name], " "))
			}
			fmt.Fprintln(out, "workloads")
			for _, w := range workload.All() {
				fmt.Fprintf(out, "  %s\n", w.Name)
			}
		},
	}
}
