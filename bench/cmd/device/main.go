// Command device measures package device: Xianyu's stress case in virtual time.
package main

import (
	"os"

	"github.com/spf13/cobra"

	"tidemark/bench/cmd/internal/tool"
)

func main() { tool.Main(command()) }

func command() *cobra.Command {
	var seeds int
	var svg string
	cmd := &cobra.Command{
		Use:   "device",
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
