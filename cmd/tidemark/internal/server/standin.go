package server

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"tidemark/fsm"
	"tidemark/node"
	"tidemark/pebblestore"
	"tidemark/raftnode"
)

// standIn reads the data directory of a stopped node, and changes none of its files. Opening a store writes to it and
// may convert it, so the store that is opened is a mirror in a temporary directory.
type standIn struct {
	owner     Owner
	directory *raftnode.Directory
	temporary string
}

// openStandIn locks a data directory, which may be superseded or read-only.
func openStandIn(dataDir string) (s standIn, err error) {
	if s.owner, err = ReadOwner(dataDir); err != nil {
		return s, err
	}
	if s.directory, err = raftnode.ClaimReadOnly(dataDir); err != nil {
		return s, err
	}
	const pattern = "tidemark-stand-in-"
	if s.temporary, err = os.MkdirTemp("", pattern); err == nil {
		return s, nil
	}
	// In a container, the data directory may be the only place to write.
	if s.temporary, _ = os.MkdirTemp(dataDir, pattern); s.temporary != "" {
		return s, nil
	}
	err = fmt.Errorf("reading %s needs a temporary directory; set TMPDIR: %w", dataDir, err)
	return s, errors.Join(err, s.directory.Close())
}

func (s standIn) close() error { return errors.Join(os.RemoveAll(s.temporary), s.directory.Close()) }

// withStore calls use with the mirror of the store. Call it once.
func (s standIn) withStore(logger *slog.Logger, use func(*pebblestore.Store) error) error {
	if err := mirror(node.StoreDir(s.directory.Path()), node.StoreDir(s.temporary)); err != nil {
		return err
	}
	options := offlineOptions(logger)
	options.DeferCompactions = true // they would copy the tables
	store, err := pebblestore.Open(node.StoreDir(s.temporary), options)
	if err == nil {
		err = errors.Join(use(store), store.Close())
	}
	if err != nil {
		return &renamedError{err, strings.NewReplacer(s.temporary, filepath.Clean(s.directory.Path()))}
	}
	return nil
}

// ReadStopped calls read with all that a stopped node has, in its store and in its log. It changes nothing.
func ReadStopped(dataDir string, logger *slog.Logger, read func(*pebblestore.Store) error) error {
	return withStandIn(dataDir, logger, func(cfg raftnode.Config, store *pebblestore.Store) error {
		if err := raftnode.ReplayCopy(cfg); err != nil {
			return err
		}
		return read(store)
	})
}

// withStandIn calls use with the configuration of a stopped node whose store is a mirror.
func withStandIn(dataDir string, logger *slog.Logger, use func(raftnode.Config, *pebblestore.Store) error) error {
	s, err := openStandIn(dataDir)
	if err != nil {
		return err
	}
	err = s.withStore(logger, func(store *pebblestore.Store) error {
		p := &node.Parts{Directory: s.directory, Store: store, Machine: fsm.New(store, fsm.Options{Logger: logger})}
		return use(offlineRaftConfig(dataDir, s.owner, logger, p), store)
	})
	return errors.Join(err, s.close())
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
