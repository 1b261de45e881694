package cli

import (
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"tidemark/cmd/tidemark/internal/backup"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/internal/exchange"
)

// standardInput is the name of the backup "-" in messages.
const standardInput = "standard input"

func backupVerifyCommand(a *app) *cobra.Command {
	return &cobra.Command{
		Use:   "verify FILE…",
		Short: "Verify backups without restoring them",
		Long: `Read each file to its end and verify all checksums in it. Then check that there is no gap
between the newest full backup and the increments after it. The files may be in any order.

A file may be compressed with gzip, a pipe, or - for standard input. Of these, the checksums of the
backup are verified, which cover every byte, but not those inside the tables of a full backup.`,
		Example: `  tidemark backup verify /backups/*.tmb
  age -d -i key.txt monday.tmb.age | tidemark backup verify -`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			if err := checkStdinOnce(args); err != nil {
				return err
			}
			var files []backup.File
			documents := []backupDocument{}
			var failed error
			for _, name := range args {
				file, err := verifyBackup(a, name)
				if err != nil {
					failed = errors.Join(failed, err)
					continue
				}
				files = append(files, file)
				documents = append(documents, toBackupDocument(&file))
			}
			if failed == nil {
				_, failed = backup.Chain(files, backup.Until{})
			}
			return errors.Join(failed, printList(a, documents, documents, func(t *table) { backupRows(t, documents) }))
		},
	}
}

func checkStdinOnce(names []string) error {
	if first := slices.Index(names, exchange.Stdin); first >= 0 && slices.Contains(names[first+1:], exchange.Stdin) {
		return exit.Usagef("standard input holds one backup; name further ones as pipes, such as <(COMMAND)")
	}
	return nil
}

func verifyBackup(a *app, name string) (backup.File, error) {
	if name == exchange.Stdin {
		return backup.VerifyStream(standardInput, a.In)
	}
	return backup.VerifyFile(name)
}

// openBackup reads the header of a backup. The caller must close the result.
func openBackup(a *app, name string) (backup.File, error) {
	if name == exchange.Stdin {
		return backup.OpenStream(standardInput, io.NopCloser(a.In))
	}
	return backup.Open(name)
}

// drainStdin reads the rest of standard input if it is one of names. Otherwise the command that writes it would die of
// SIGPIPE, and fail a script with "set -o pipefail".
func drainStdin(a *app, names ...string) {
	if !slices.Contains(names, exchange.Stdin) {
		return
	}
	if _, err := io.Copy(io.Discard, a.In); err != nil {
		fmt.Fprintln(a.Err, "warning: read the rest of standard input:", err)
	}
}
