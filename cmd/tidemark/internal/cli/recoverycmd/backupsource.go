package recoverycmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"tidemark/cmd/tidemark/internal/backup"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/housekeeping/archive/bucket"
	"tidemark/internal/exchange"
)

// standardInput is the name of the backup "-" in messages.
const standardInput = "standard input"

// backupSource is a backup to read: an object, or else a file, a pipe or standard input.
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
			sources = append(sources, backupSource{name: object.Location, object: object})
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

func (s backupSource) verify(a *kit.App, progress *atomic.Int64) (backup.File, error) {
	switch {
	case s.object != nil:
		return s.object.Verify(progress)
	case s.name == exchange.Stdin:
		return backup.VerifyStream(standardInput, a.In, progress)
	}
	return backup.VerifyFile(s.name, progress)
}

// modified returns the time of an object, a file or a directory. Only these can be among backups by chance: a pipe and
// a name that does not exist were meant.
func (s backupSource) modified() (at time.Time, listed bool) {
	if s.object != nil {
		return s.object.Modified, true
	}
	info, err := os.Stat(s.name)
	if err != nil {
		info, err = os.Lstat(s.name)
	}
	if err != nil || s.name == exchange.Stdin || info.Mode()&(fs.ModeNamedPipe|fs.ModeDevice) != 0 {
		return time.Time{}, false
	}
	return info.ModTime(), true
}

// readBackups is the outcome of reading backups.
type readBackups struct {
	files  []backup.File
	strays []backup.Stray
	// failed has the errors that no other backup can make up for.
	failed error
}

func (r *readBackups) add(source backupSource, file backup.File, err error) {
	modified, listed := source.modified()
	switch {
	case err == nil:
		file.Modified = modified
		r.files = append(r.files, file)
	case listed:
		r.strays = append(r.strays, backup.Stray{Name: source.name, Modified: modified, Err: err})
	default:
		r.failed = errors.Join(r.failed, err)
	}
}

// excuseStrays warns of the strays, or returns an error if a restore up to until may need one.
func (r *readBackups) excuseStrays(a *kit.App, until backup.Until) error {
	err := backup.Needed(r.files, r.strays, until)
	if err == nil {
		warnOfStrays(a, r.strays, r.files)
	}
	return err
}

func warnOfStrays(a *kit.App, strays []backup.Stray, files []backup.File) {
	for _, stray := range strays[:min(len(strays), kit.MaxNamed)] {
		a.Warnf("left out: %s", stray.Describe(files))
	}
	if rest := len(strays) - kit.MaxNamed; rest > 0 {
		a.Warnf("left out: %s that cannot be read as backups", kit.Counted(rest, "further file"))
	}
}

const (
	// headerReads is how many objects are opened at a time. Two weeks of increments are thousands.
	headerReads = 16
	// outageAfter is how many of the newest objects must fail, and none succeed, for the store to count as failing.
	outageAfter = 64
)

// openBackups reads the headers of backups, and leaves out the strays that a restore up to until does not need. The
// caller must close the files, also after an error.
func openBackups(ctx context.Context, a *kit.App, sources []backupSource, until backup.Until) ([]backup.File, error) {
	files := make([]backup.File, len(sources))
	errs := make([]error, len(sources))
	var opened, failed atomic.Int64
	group, reading := errgroup.WithContext(ctx)
	group.SetLimit(headerReads)
	for i, source := range slices.Backward(sources) {
		if source.object == nil || reading.Err() != nil {
			continue
		}
		group.Go(func() error {
			if files[i], errs[i] = source.object.Open(); errs[i] == nil {
				opened.Add(1)
			} else if failed.Add(1) >= outageAfter && opened.Load() == 0 {
				return errs[i]
			}
			return nil
		})
	}
	if err := cmp.Or(group.Wait(), ctx.Err()); err != nil {
		return nil, err
	}
	var read readBackups
	for i, source := range sources {
		if source.object == nil {
			files[i], errs[i] = openBackup(a, source.name)
		}
		if read.add(source, files[i], errs[i]); read.failed != nil {
			return read.files, read.failed
		}
	}
	return read.files, read.excuseStrays(a, until)
}

func checkStdinOnce(names []string) error {
	if first := slices.Index(names, exchange.Stdin); first >= 0 && slices.Contains(names[first+1:], exchange.Stdin) {
		return exit.Usagef("standard input holds one backup; name further ones as pipes, such as <(COMMAND)")
	}
	return nil
}

// openBackup reads the header of a backup. The caller must close the result.
func openBackup(a *kit.App, name string) (backup.File, error) {
	if name == exchange.Stdin {
		return backup.OpenStream(standardInput, io.NopCloser(a.In))
	}
	return backup.Open(name)
}

// drainStdin reads the rest of standard input if it is one of names. Otherwise the command that writes it would die of
// SIGPIPE, and fail a script with "set -o pipefail".
func drainStdin(a *kit.App, names ...string) {
	if !slices.Contains(names, exchange.Stdin) {
		return
	}
	if _, err := io.Copy(io.Discard, a.In); err != nil {
		fmt.Fprintln(a.Err, "warning: read the rest of standard input:", err)
	}
}
