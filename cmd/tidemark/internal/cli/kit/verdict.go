package kit

import (
	"errors"
	"fmt"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/spf13/cobra"
)

// AddVerdictFile gives a command that compares nodes the flag --metrics-file. The comparison is made here and not by
// a node, so no node could export its result. differs is the command's error for a difference.
func AddVerdictFile(cmd *cobra.Command, differs error) *cobra.Command {
	file := cmd.Flags().String("metrics-file", "",
		"also write the result to this `file`, for the textfile collector of the Prometheus node exporter")
	run := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		err := run(cmd, args)
		// A run that could not compare leaves the last verdict in place.
		if *file == "" || err != nil && !errors.Is(err, differs) {
			return err
		}
		labels := prometheus.Labels{"command": cmd.Name(), "timeline": ""}
		if len(args) > 0 {
			labels["timeline"] = args[0]
		}
		return errors.Join(err, writeVerdict(*file, labels, err != nil))
	}
	return cmd
}

func writeVerdict(file string, labels prometheus.Labels, differs bool) error {
	difference := prometheus.NewGauge(prometheus.GaugeOpts{
		Name: "tidemark_comparison_difference", Help: "1 if the last comparison found a difference.",
		ConstLabels: labels,
	})
	if differs {
		difference.Set(1)
	}
	ended := prometheus.NewGauge(prometheus.GaugeOpts{
		Name: "tidemark_comparison_timestamp_seconds", Help: "When the last comparison ended.", ConstLabels: labels,
	})
	ended.SetToCurrentTime()
	registry := prometheus.NewRegistry()
	err := errors.Join(registry.Register(difference), registry.Register(ended))
	if err == nil {
		err = prometheus.WriteToTextfile(file, registry)
	}
	if err != nil {
		return fmt.Errorf("--metrics-file: %w", err)
	}
	return nil
}
