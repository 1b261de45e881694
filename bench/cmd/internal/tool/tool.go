// Package tool is what the commands of this module have in common.
package tool

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"tidemark/internal/recipe"
)

// Main runs a command until it ends or the process is asked to stop. It does not return.
func Main(cmd *cobra.Command) {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	cmd.SilenceErrors, cmd.SilenceUsage, cmd.CompletionOptions.DisableDefaultCmd = true, true, true
	cmd.SetOut(os.Stdout)
	err := cmd.ExecuteContext(ctx)
	stop()
	if err != nil {
		fmt.Fprintf(os.Stderr, "%s: %v\n", cmd.Name(), err)
		os.Exit(1)
	}
	os.Exit(0)
}

// CommandLine is the command that does the same again, from the root of the repository. It leaves out the flags that
// only name files of this machine, or continue a run.
func CommandLine(cmd *cobra.Command) string {
	words := []string{"go run -C bench ./cmd/" + cmd.Name()}
	cmd.Flags().Visit(func(flag *pflag.Flag) {
		if !slices.Contains([]string{binaryFlag, "out", "json", "markdown", "resume"}, flag.Name) {
			// Lists are in brackets.
			words = append(words, "--"+flag.Name+"="+strings.Trim(flag.Value.String(), "[]"))
		}
	})
	return strings.Join(words, " ")
}

const binaryFlag = "binary"

// Binary is a flag for the tidemark that nodes run.
type Binary struct{ path string }

// Register adds the flag to a command.
func (b *Binary) Register(cmd *cobra.Command) {
	cmd.Flags().StringVar(&b.path, binaryFlag, "",
		"`file` of the tidemark to run; it is built from the source if left out")
}

// Use calls use with the path of the binary, and its version. It removes what it has built.
func (b *Binary) Use(ctx context.Context, use func(path, version string) error) error {
	path := b.path
	if path == "" {
		dir, err := os.MkdirTemp("", "tidemark-bin-")
		if err != nil {
			return err
		}
		defer os.RemoveAll(dir)
		path = filepath.Join(dir, "tidemark")
		if err := build(ctx, path); err != nil {
			return err
		}
	}
	// Nodes run in other directories.
	path, err := filepath.Abs(path)
	if err != nil {
		return err
	}
	out, err := exec.CommandContext(ctx, path, "--version").Output()
	if err != nil {
		return fmt.Errorf("%s --version: %w", path, err)
	}
	return use(path, strings.TrimSpace(strings.TrimPrefix(string(out), "tidemark ")))
}

// build builds the product, whose module is around this one.
func build(ctx context.Context, path string) error {
	if _, err := os.Stat("../cmd/tidemark"); err != nil {
		return errors.New("run it in the directory bench, or give it --binary")
	}
	return recipe.Binary{Path: path, Source: ".."}.Build(ctx)
}
