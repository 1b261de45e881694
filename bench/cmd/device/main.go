// Command device measures package device: Xianyu's stress case in virtual time, and starts on a real cluster.
package main

import (
	"os"

	"github.com/spf13/cobra"

	"tidemark/bench/cmd/internal/tool"
)

func main() {
	root := &cobra.Command{Use: "device", Short: "Measure the device layer"}
	root.AddCommand(stressCommand(), startsCommand())
	tool.Main(root)
}

func stressCommand() *cobra.Command {
	var seeds int
	var svg string
	cmd := &cobra.Command{
		Use:   "stress",
		Short: "Push 100 shuffled packets to the layer and to naive clients, in virtual time",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			rows, err := stress(max(1, seeds))
			if err != nil {
				return err
			}
			if printStress(cmd.OutOrStdout(), rows); svg == "" {
				return nil
			}
			return os.WriteFile(svg, drawStress(rows), 0o644)
		},
	}
	cmd.Flags().IntVar(&seeds, "seeds", 200, "how many shuffles each row has")
	cmd.Flags().StringVar(&svg, "svg", "", "`file` for the plot")
	return cmd
}

func startsCommand() *cobra.Command {
	var binary tool.Binary
	s := starts{}
	cmd := &cobra.Command{
		Use:   "starts",
		Short: "Time a cold start and a return after a week, on three nodes and a gateway",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return binary.Use(cmd.Context(), func(path, version string) error {
				cmd.Printf("tidemark %s; three nodes, a gateway and the device on one machine\n\n", version)
				return s.run(cmd.Context(), cmd.OutOrStdout(), path)
			})
		},
	}
	binary.Register(cmd)
	cmd.Flags().IntVar(&s.runs, "runs", 5, "how often each start is timed")
	return cmd
}
