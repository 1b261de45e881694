package cli

import (
	"runtime"

	"github.com/spf13/cobra"

	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/pebblestore"
)

func versionCommand(a *kit.App) *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "Print the version of this binary",
		Args:  cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			info := versionDocument{
				a.Version, runtime.Version(), runtime.GOOS, runtime.GOARCH, pebblestore.FormatVersion,
			}
			return a.PrintOne(info, func(t *kit.Table) {
				t.Row("tidemark", info.Version)
				t.Row("go", info.Go)
				t.Row("store format", info.StoreFormat)
			})
		},
	}
}

type versionDocument struct {
	Version     string `json:"version"`
	Go          string `json:"go"`
	OS          string `json:"os"`
	Arch        string `json:"arch"`
	StoreFormat uint32 `json:"store_format_version"`
}
