package server

import (
	"errors"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"tidemark"
	"tidemark/cmd/tidemark/internal/backup"
	"tidemark/node"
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
func stoppedNode(t *testing.T) string {
	t.Helper()
	s := newSource(t, 3)
	for range 30 {
		s.step()
	}
	dir := filepath.Join(t.TempDir(), "n1")
	if _, err := restored(t, dir, []string{s.fullBackup()}, backup.Until{}); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestCheckWritesNothing(t *testing.T) {
	t.Parallel()
	dir := stoppedNode(t)
	logger := slog.New(slog.DiscardHandler)
	if err := os.Remove(filepath.Join(dir, "LOCK")); err != nil {
		t.Fatal(err)
	}
	before := contentsOf(t, dir)
	_, got, err := Check(dir, logger, nil)
	if err = errors.Join(err, ReadLog(dir, func(raftnode.LogEntry) error { return nil })); err != nil {
		t.Fatal(err)
	}
	if !maps.Equal(before, contentsOf(t, dir)) {
		t.Error("the directory has changed")
	}
	if len(got) != 2 || got[0].Err != nil || got[1].Err != nil || strings.Contains(got[0].Detail, " 0 messages") {
		t.Errorf("the findings are %v", got)
	}

	running, _, err := claim(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer running.Close()
	if _, _, err := Check(dir, logger, nil); err == nil || !strings.Contains(err.Error(), "in use") {
		t.Errorf("the check of a running node gives %v", err)
	}
}

func TestCheckNeedsNoTemporaryDirectoryAndMissesALog(t *testing.T) {
	dir := stoppedNode(t)
	if err := os.RemoveAll(filepath.Join(dir, "raft")); err != nil {
		t.Fatal(err)
	}
	t.Setenv("TMPDIR", filepath.Join(dir, "absent"))
	before := contentsOf(t, dir)
	_, findings, err := Check(dir, slog.New(slog.DiscardHandler), nil)
	if err != nil || findings[0].Err != nil || !errors.Is(findings[1].Err, tidemark.ErrCorrupt) {
		t.Errorf("got %v, %v", findings, err)
	}
	if !maps.Equal(before, contentsOf(t, dir)) {
		t.Error("the directory has changed")
	}
}

func TestCheckNamesTheDamagedFile(t *testing.T) {
	t.Parallel()
	dir := stoppedNode(t)
	for path, content := range contentsOf(t, dir) {
		if filepath.Ext(path) == ".sst" {
			if err := os.WriteFile(path, []byte("damage"+content[6:]), 0o600); err != nil {
				t.Fatal(err)
			}
		}
	}
	_, findings, err := Check(dir, slog.New(slog.DiscardHandler), nil)
	if err != nil {
		t.Fatal(err)
	}
	err = findings[0].Err
	if !errors.Is(err, tidemark.ErrCorrupt) || !strings.Contains(err.Error(), node.StoreDir(dir)) {
		t.Errorf("the store is reported as: %v", err)
	}
}
