package benchcmd

import (
	"os"
	"time"

	"github.com/spf13/cobra"

	"tidemark/cmd/tidemark/internal/bench"
	"tidemark/cmd/tidemark/internal/cli/kit"
)

func benchDevicesCommand(a *kit.App) *cobra.Command {
	var cfg bench.DevicesConfig
	cmd := &cobra.Command{
		Use:   "devices",
		Short: "Measure a gateway: memory of a device, broadcasts, pushes, a stampede",
		Long: `Start a gateway on this machine, connect many devices to it by WebSocket, and measure

  - the memory that idle devices add to the gateway, after a garbage collection;
  - broadcasts to all of them, one after the other;
  - the time from the reply to an append until a device has it, at a fixed rate of appends;
  - pushes to one user with ten devices, by HTTP;
  - how long it takes until all devices are back when they are dropped at once, and appends meanwhile;
  - broadcasts that each device acknowledges at once, and appends meanwhile.

The cluster must have no certificates. Each device takes one open file in its gateway, and one in a
process that plays the devices of that gateway.`,
		Example: "  tidemark bench devices --local 3 --devices 18000",
		Args:    cobra.NoArgs,
		PreRunE: func(cmd *cobra.Command, _ []string) (err error) {
			if secure := cmd.Flag("secure").Value.String(); secure == bench.SecureTLS || secure == bench.SecureKeys {
				return bench.ErrSecureCluster
			}
			cfg.Binary, err = os.Executable()
			return err
		},
	}
	measures(a, cmd, &cfg, &cfg.Plan, bench.Devices, func(r *bench.DevicesReport) []bench.DevicesRun { return r.Runs })
	set := cmd.Flags()
	set.IntVar(&cfg.Devices, "devices", 1000, "devices, each of another user")
	set.IntVar(&cfg.Gateways, "gateways", 1, "gateways; with more than one, only memory and broadcasts are measured")
	set.BoolVar(&cfg.TLS, "device-tls", false, "connect the devices by TLS")
	set.BoolVar(&cfg.TailLeader, "tail-leader", false, "start the gateways with --tail-leader")
	set.Float64Var(&cfg.Rate, "rate", 1000, "appends that start per second")
	set.DurationVar(&cfg.Duration, "duration", 10*time.Second, "how long each run is measured")
	cmd.AddCommand(&cobra.Command{
		Use: bench.FleetCommand[len(bench.FleetCommand)-1], Short: "Play the devices of a benchmark",
		Hidden: true, Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return bench.ServeFleet(cmd.Context(), a.In, a.Out) },
	})
	return cmd
}
