package datadir

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"tidemark"
	"tidemark/raftnode/logstore"
)

// restoreInto leaves what a restore does, or an interrupted one.
func restoreInto(t *testing.T, path string, finish bool) {
	t.Helper()
	d, err := ClaimForRestore(path, "n1", logstore.WAL)
	if err != nil {
		t.Fatal(err)
	}
	if finish {
		err = errors.Join(RecordRestored(d, "state", nil), d.FinishRestore())
	}
	if err := errors.Join(err, d.Close()); err != nil {
		t.Fatal(err)
	}
}

func TestNoNewDirectoryBesideData(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		data, wrong string
		finished    bool
	}{{"a", "a/data", true}, {"a/data", "a", true}, {"a", "a/data", false}, {"a/data", "a", false}} {
		root := t.TempDir()
		data, wrong := filepath.Join(root, c.data), filepath.Join(root, c.wrong)
		restoreInto(t, data, c.finished)
		for _, claim := range []func(string, string, logstore.Kind) (*Directory, error){Claim, ClaimForRestore} {
			_, err := claim(wrong+"/", "n1", logstore.WAL)
			if !errors.Is(err, tidemark.ErrForeignData) || !strings.Contains(err.Error(), "--data-dir to "+data) {
				t.Errorf("%+v: %v", c, err)
			}
			if _, err := os.Stat(filepath.Join(wrong, lockFile)); err == nil {
				t.Errorf("%+v: the refused directory was touched", c)
			}
		}
		restoreInto(t, filepath.Join(root, "a.before"), true)
	}
}

// Such a cluster goes on if it exists. One that has not formed yet does not.
func TestDirectoriesThatAreNestedAlready(t *testing.T) {
	t.Parallel()
	parent, other := t.TempDir(), t.TempDir()
	child := filepath.Join(parent, "data")
	restoreInto(t, parent, true)
	restoreInto(t, other, true)
	if err := os.Rename(other, child); err != nil {
		t.Fatal(err)
	}
	for _, path := range []string{parent, child} {
		d, err := Claim(path, "n1", logstore.WAL)
		if err != nil || d.Close() != nil {
			t.Fatalf("%s: %v", path, err)
		}
	}
	if err := os.Remove(filepath.Join(child, ClusterFile)); err != nil {
		t.Fatal(err)
	}
	if _, err := Claim(child, "n1", logstore.WAL); !errors.Is(err, tidemark.ErrForeignData) {
		t.Errorf("got %v", err)
	}
}
