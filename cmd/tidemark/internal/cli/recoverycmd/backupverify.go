package recoverycmd

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"

	"github.com/spf13/cobra"

	"tidemark/cmd/tidemark/internal/backup"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/housekeeping/archive/bucket"
)

func backupVerifyCommand(a *kit.App) *cobra.Command {
	var s3 bucket.Options
	cmd := &cobra.Command{
		Use:   "verify FILE…",
		Short: "Verify backups without restoring them",
		Long: `Read each file to its end and verify all checksums in it. Then check that there is no gap
between the newest full backup and the increments after it. The files may be in any order.

A file may be compressed with gzip, a pipe, - for standard input, s3://bucket/name or file:///path.
Of these, the checksums of the backup are verified, which cover every byte, but not those inside the
tables of a full backup. A location that ends with a slash, or has a *, stands for all that match.

A damaged backup fails the command. A file that is no backup gets a warning, and so does a backup that
is out of reach, as in a cold storage class, unless the newest state needs it.`,
		Example: `  tidemark backup verify /backups/*.tmb
  tidemark backup verify s3://chat/backups/
  age -d -i key.txt monday.tmb.age | tidemark backup verify -`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			sources, err := findBackups(cmd.Context(), args, s3)
			if err != nil {
				return err
			}
			files, failed := verifyBackups(cmd.Context(), a, sources)
			documents := []backupDocument{}
			for _, file := range files {
				documents = append(documents, toBackupDocument(&file))
			}
			if failed == nil {
				var chain []backup.File
				chain, failed = backup.Chain(files, backup.Until{})
				warnOfOldChain(a, chain)
			}
			rows := func(t *kit.Table) { backupRows(t, documents) }
			return errors.Join(failed, kit.PrintList(a, documents, documents, rows))
		},
	}
	kit.S3Flags(cmd.Flags(), &s3)
	return cmd
}

// verifyBackups returns the backups that are whole, and the errors of those that are damaged or needed.
func verifyBackups(ctx context.Context, a *kit.App, sources []backupSource) ([]backup.File, error) {
	read := readWhole(ctx, a, sources)
	read.strays = slices.DeleteFunc(read.strays, func(s backup.Stray) bool {
		damaged := errors.Is(s.Err, backup.ErrDamaged) && s.MayBeBackup(read.files)
		if damaged {
			read.failed = errors.Join(read.failed, s.Err)
		}
		return damaged
	})
	return read.files, errors.Join(read.failed, read.excuseStrays(a, backup.Until{}))
}

func readWhole(ctx context.Context, a *kit.App, sources []backupSource) (read readBackups) {
	var progress atomic.Int64
	var sizes []int64
	for _, source := range sources {
		sizes = append(sizes, source.size())
	}
	bar := a.ProgressOfBytes("verify", totalOf(sizes), &progress)
	defer bar.Close()
	for _, source := range sources {
		file, err := source.verify(a, &progress)
		if ctx.Err() != nil {
			read.failed = errors.Join(read.failed, ctx.Err())
			break
		}
		read.add(source, file, err)
	}
	return read
}
