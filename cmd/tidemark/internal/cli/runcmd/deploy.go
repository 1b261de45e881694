package runcmd

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/deployment"
	"tidemark/cmd/tidemark/internal/exit"
)

// A CommandTree makes a new tree of all commands, by which deploy checks the flags in its file.
type CommandTree func() deployment.Commands

func deployCommand(a *kit.App, tree CommandTree) *cobra.Command {
	cmd := &cobra.Command{
		Use: "deploy", Short: "Set up machines and a cluster from one file",
		Long: `One YAML file names the machines, what runs on each, and the cluster's grants, keys and policies.
docs/operate/production.md has an example. Both commands can be repeated, also after a failure.`,
		Example: "  tidemark deploy write chat.yaml\n  tidemark deploy apply chat.yaml",
	}
	cmd.PersistentFlags().String("dir", "",
		"`directory` of the secrets and the machines' files; by default \"deployment\" beside FILE")
	cmd.AddCommand(deployWriteCommand(a, tree), deployApplyCommand(a, tree))
	return cmd
}

// readDeployment returns the content of a file, and the path of its directory.
func readDeployment(cmd *cobra.Command, tree CommandTree, file string) (*deployment.Deployment, string, error) {
	d, err := deployment.Read(file, tree())
	if err != nil {
		return nil, "", exit.Usagef("%s: %v", file, err)
	}
	return d, cmp.Or(cmd.Flag("dir").Value.String(), filepath.Join(filepath.Dir(file), "deployment")), nil
}

// inFile makes a usage error of a mistake in the file.
func inFile(file string, err error) error {
	if _, ok := errors.AsType[*deployment.Mistake](err); ok {
		return exit.Usagef("%s: %v", file, err)
	}
	return err
}

func deployWriteCommand(a *kit.App, tree CommandTree) *cobra.Command {
	var renew []string
	cmd := &cobra.Command{
		Use: "write FILE", Short: "Write the settings, certificates and keys of each machine", Args: cobra.ExactArgs(1),
		Long: `Check FILE, and write a folder for each machine, with a script that installs its files at the paths
of the packages. The command needs no cluster. A mistake in FILE writes nothing.

Certificates and keys stay as they are until the last third of their lifetime. Keep the directory
safe, and off the machines: it has the authority, with which anybody can become an admin.`,
		Example: "  tidemark deploy write chat.yaml\n  tidemark deploy write chat.yaml --renew edge1",
		RunE: func(cmd *cobra.Command, args []string) error {
			d, dir, err := readDeployment(cmd, tree, args[0])
			if err != nil {
				return err
			}
			for _, name := range renew {
				if !slices.Contains(d.Renewable(), name) {
					return exit.Usagef("--renew has %q, which is none of %s", name, strings.Join(d.Renewable(), ", "))
				}
			}
			written, err := d.Write(dir, renew)
			if err != nil {
				return inFile(args[0], err)
			}
			return a.PrintOne(written, func(t *kit.Table) { writtenRows(t, written, dir) })
		},
	}
	cmd.Flags().StringArrayVar(&renew, "renew", nil,
		"make new certificates and keys now for this `name`: a machine, an entry of keys, admin, or all; repeatable")
	return cmd
}

func writtenRows(t *kit.Table, written deployment.Written, dir string) {
	t.Row("MACHINE", "FILES", "UNITS", "TO RESTART")
	for _, m := range written.Machines {
		t.Row(m.Machine, m.Files, strings.Join(m.Units, " "), cmp.Or(strings.Join(m.Restart, " "), "-"))
	}
	t.Row("")
	t.Row(fmt.Sprintf("Each machine's folder is in %s. Copy it there, and run its install.sh as root.",
		filepath.Join(dir, "machines")))
	for _, note := range written.Notes {
		t.Row(note)
	}
}
