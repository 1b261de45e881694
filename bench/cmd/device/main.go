// Command device measures package device: Xianyu's stress case in virtual time, and starts on a real cluster.
package main

import (
	"os"
	"strconv"

	"github.com/spf13/cobra"

	"tidemark/bench/cmd/internal/suitecmd"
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
	var binary string
	var runs int
	cmd := &cobra.Command{
		Use:   "starts",
		Short: "Time a cold start and a return after a week, on three nodes and a gateway",
		Args:  cobra.NoArgs,
		Run: func(*cobra.Command, []string) {
			suitecmd.Main("device-starts", "--binary", binary, "--rounds", strconv.Itoa(max(1, runs)))
		},
	}
	cmd.Flags().StringVar(&binary, "binary", "", "`file` of the tidemark to run (default: the working tree)")
	cmd.Flags().IntVar(&runs, "runs", 5, "how often each start is timed")
	return cmd
}
