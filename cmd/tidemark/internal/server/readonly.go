package server

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"tidemark/internal/node"
	"tidemark/pebblestore"
	"tidemark/raftnode"
)

// This file checks a data directory that cannot be written, such as a suspect disk that is mounted read-only.

func isReadOnly(err error) bool {
	return errors.Is(err, syscall.EROFS) || errors.Is(err, fs.ErrPermission)
}

// checkReadOnly is Check without a write to the directory. Opening a store replays its log into tables, so it
// opens a stand-in in the temporary directory.
func checkReadOnly(
	dataDir string, owner Owner, logger *slog.Logger, progress func(pebblestore.CheckProgress),
) (_ []Finding, err error) {
	directory, err := raftnode.ClaimReadOnly(dataDir)
	if err != nil {
		return nil, err
	}
	defer directory.Close()
	standIn, err := os.MkdirTemp("", "tidemark-check-")
	if err != nil {
		return nil, fmt.Errorf("%s is read-only, so the check needs a temporary directory; set TMPDIR: %w",
			dataDir, err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(standIn)) }()
	store := Finding{Part: "store", Err: mirror(node.StoreDir(dataDir), node.StoreDir(standIn))}
	if store.Err == nil {
		store, _ = checkStore(standIn, logger, progress)
	}
	if store.Err != nil {
		store.Err = &renamedError{store.Err, strings.NewReplacer(standIn, filepath.Clean(dataDir))}
	}
	return []Finding{store, readLog(directory, owner)}, nil
}

// mirror makes a directory with the same files. Tables are large and never change, so it only links to them.
func mirror(from, to string) error {
	from, err := filepath.Abs(from)
	if err != nil {
		return err
	}
	entries, err := os.ReadDir(from)
	if err != nil {
		return err
	}
	if err := os.Mkdir(to, 0o700); err != nil {
		return err
	}
	for _, entry := range entries {
		source := filepath.Join(from, entry.Name())
		target := filepath.Join(to, entry.Name())
		switch {
		case entry.IsDir():
			err = mirror(source, target)
		case slices.Contains([]string{".sst", ".blob"}, filepath.Ext(source)):
			err = os.Symlink(source, target)
		default:
			err = copyContent(source, target)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func copyContent(from, to string) error {
	source, err := os.Open(from)
	if err != nil {
		return err
	}
	defer source.Close()
	target, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(target, source)
	return errors.Join(err, target.Close())
}

// renamedError names the files of the data directory instead of their stand-ins.
type renamedError struct {
	error
	paths *strings.Replacer
}

func (e *renamedError) Error() string { return e.paths.Replace(e.error.Error()) }
func (e *renamedError) Unwrap() error { return e.error }

// readLog is checkLog without opening the log for writing.
func readLog(directory *raftnode.Directory, owner Owner) Finding {
	var first uint64
	var last raftnode.LogEntry
	err := directory.ReadLog(func(entry raftnode.LogEntry) error {
		if first == 0 {
			first = entry.Index
		}
		last = entry
		return nil
	})
	if err != nil {
		return Finding{Part: "log", Err: err}
	}
	return Finding{Part: "log", Detail: logDetail(first, last.Index, last.Term, owner)}
}
