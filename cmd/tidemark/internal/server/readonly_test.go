package server

import (
	"errors"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"tidemark"
	"tidemark/cmd/tidemark/internal/backup"
	"tidemark/internal/node"
	"tidemark/raftnode"
)

// contentsOf returns every file below dir by its path.
func contentsOf(t *testing.T, dir string) map[string]string {
	t.Helper()
	files := map[string]string{}
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := os.ReadFile(path)
		files[path] = string(content)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// stoppedNode returns a data directory with some messages.
func stoppedNode(t *testing.T) (string, Owner) {
	t.Helper()
	s := newSource(t, 3)
	for range 30 {
		s.step()
	}
	dir := filepath.Join(t.TempDir(), "n1")
	if _, err := restored(t, dir, []string{s.fullBackup()}, backup.Until{}); err != nil {
		t.Fatal(err)
	}
	owner, err := ReadOwner(dir)
	if err != nil {
		t.Fatal(err)
	}
	return dir, owner
}

func TestReadOnlyCheckWritesNothingAndFindsTheSame(t *testing.T) {
	t.Parallel()
	dir, owner := stoppedNode(t)
	logger := slog.New(slog.DiscardHandler)
	if err := os.Remove(filepath.Join(dir, "LOCK")); err != nil {
		t.Fatal(err)
	}
	before := contentsOf(t, dir)
	got, err := checkReadOnly(dir, owner, logger, nil)
	if err = errors.Join(err, ReadLog(dir, func(raftnode.LogEntry) error { return nil })); err != nil {
		t.Fatal(err)
	}
	if !maps.Equal(before, contentsOf(t, dir)) {
		t.Error("the directory has changed")
	}
	_, want, err := Check(dir, logger, nil)
	if err != nil || want[0].Err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v, %v", got, want, err)
	}

	running, _, err := claim(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer running.Close()
	if _, err := checkReadOnly(dir, owner, logger, nil); err == nil || !strings.Contains(err.Error(), "in use") {
		t.Errorf("the check of a running node gives %v", err)
	}
}

func TestReadOnlyCheckNamesTheDamagedFile(t *testing.T) {
	t.Parallel()
	dir, owner := stoppedNode(t)
	for path, content := range contentsOf(t, dir) {
		if filepath.Ext(path) == ".sst" {
			if err := os.WriteFile(path, []byte("damage"+content[6:]), 0o600); err != nil {
				t.Fatal(err)
			}
		}
	}
	findings, err := checkReadOnly(dir, owner, slog.New(slog.DiscardHandler), nil)
	if err != nil {
		t.Fatal(err)
	}
	err = findings[0].Err
	if !errors.Is(err, tidemark.ErrCorrupt) || !strings.Contains(err.Error(), node.StoreDir(dir)) {
		t.Errorf("the store is reported as: %v", err)
	}
}
