package cli

import (
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"sync/atomic"

	"golang.org/x/sync/errgroup"

	"tidemark/cmd/tidemark/internal/backup"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/internal/archive/bucket"
	"tidemark/internal/exchange"
)

// standardInput is the name of the backup "-" in messages.
const standardInput = "standard input"

// backupSource is a backup to read: an object, or else the file, pipe or standard input with the name.
type backupSource struct {
	name   string
	object *backup.Object
}

// openPlace returns nil for a name that is no location.
func openPlace(name string, s3 bucket.Options) (*backup.Place, error) {
	if !bucket.IsLocation(name) {
		return nil, nil
	}
	place, err := backup.OpenPlace(name, s3)
	if err != nil {
		return nil, &exit.UsageError{Err: err}
	}
	return place, nil
}

// findBackups replaces the locations among names with their objects.
func findBackups(ctx context.Context, names []string, s3 bucket.Options) (sources []backupSource, err error) {
	if err := checkStdinOnce(names); err != nil {
		return nil, err
	}
	for _, name := range names {
		place, err := openPlace(name, s3)
		if err != nil {
			return nil, err
		}
		if place == nil {
			sources = append(sources, backupSource{name: name})
			continue
		}
		objects, err := place.Find(ctx)
		if err != nil {
			return nil, err
		}
		for _, object := range objects {
			sources = append(sources, backupSource{object: object})
		}
	}
	return sources, nil
}

// size returns 0 if it is not known.
func (s backupSource) size() int64 {
	if s.object != nil {
		return s.object.Size
	}
	if info, err := os.Stat(s.name); err == nil && info.Mode().IsRegular() {
		return info.Size()
	}
	return 0
}

func (s backupSource) verify(a *app, progress *atomic.Int64) (backup.File, error) {
	switch {
	case s.object != nil:
		return s.object.Verify(progress)
	case s.name == exchange.Stdin:
		return backup.VerifyStream(standardInput, a.In, progress)
	}
	return backup.VerifyFile(s.name, progress)
}

// headerReads is how many objects are opened at a time. Two weeks of increments are thousands.
const headerReads = 16

// openBackups reads the headers of backups. The caller must close the files, also after an error.
func openBackups(ctx context.Context, a *app, sources []backupSource) ([]backup.File, error) {
	files := make([]backup.File, len(sources))
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(headerReads)
	for i, source := range sources {
		if source.object != nil {
			group.Go(func() (err error) {
				if err = ctx.Err(); err == nil {
					files[i], err = source.object.Open()
				}
				return err
			})
		}
	}
	err := group.Wait()
	for i, source := range sources {
		if err == nil && source.object == nil {
			files[i], err = openBackup(a, source.name)
		}
	}
	return files, err
}

func checkStdinOnce(names []string) error {
	if first := slices.Index(names, exchange.Stdin); first >= 0 && slices.Contains(names[first+1:], exchange.Stdin) {
		return exit.Usagef("standard input holds one backup; name further ones as pipes, such as <(COMMAND)")
	}
	return nil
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
