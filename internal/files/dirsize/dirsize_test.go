package dirsize

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestSizeFollowsLinksAndCountsEachDirectoryOnce(t *testing.T) {
	t.Parallel()
	data, elsewhere := t.TempDir(), t.TempDir()
	link := filepath.Join(t.TempDir(), "data")
	err := errors.Join(
		os.WriteFile(filepath.Join(data, "file"), make([]byte, 1), 0o600),
		os.WriteFile(filepath.Join(elsewhere, "file"), make([]byte, 20), 0o600),
		os.WriteFile(filepath.Join(data, "left out"), make([]byte, 300), 0o600),
		os.Symlink(data, link),
		os.Symlink(elsewhere, filepath.Join(data, "log")),
		os.Symlink(elsewhere, filepath.Join(data, "again")),
		os.Symlink(data, filepath.Join(elsewhere, "loop")),
		os.Symlink("missing", filepath.Join(data, "dangling")),
	)
	if err != nil {
		t.Fatal(err)
	}
	for dir, want := range map[string]int64{data: 21, link: 21, filepath.Join(data, "missing"): 0} {
		if got, err := Of(dir, "left out"); got != want || err != nil {
			t.Errorf("%s has %d bytes (%v), want %d", dir, got, err, want)
		}
	}
}

// A snapshot or a backup links all tables of the store for as long as it is sent.
func TestHardLinksCountOnce(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	table := filepath.Join(dir, "table")
	if err := errors.Join(os.WriteFile(table, make([]byte, 20), 0o600), os.Link(table, table+".link")); err != nil {
		t.Fatal(err)
	}
	if got, err := Of(dir); got != 20 || err != nil {
		t.Errorf("%d bytes (%v), want 20", got, err)
	}
}
