package suite

import (
	"os"
	"path/filepath"
	"testing"
)

func TestOnlyEqualTablesAreShared(t *testing.T) {
	original := t.TempDir()
	dir := t.TempDir()
	for path, content := range map[string]string{
		original + "/1.sst": "same", dir + "/1.sst": "same",
		original + "/2.sst": "ours", dir + "/2.sst": "mine",
		original + "/3.log": "same", dir + "/3.log": "same",
		dir + "/4.sst": "only here",
	} {
		if err := os.WriteFile(path, []byte(content), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if err := shareTables(original, dir); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]bool{"1.sst": true, "2.sst": false, "3.log": false, "4.sst": false} {
		theirs, _ := os.Stat(filepath.Join(original, name))
		ours, err := os.Stat(filepath.Join(dir, name))
		if err != nil || os.SameFile(theirs, ours) != want {
			t.Errorf("%s: shared is not %v, or %v", name, want, err)
		}
	}
}

func TestACopySharesOnlyTheTablesOfAKeptNode(t *testing.T) {
	original := t.TempDir()
	dir := filepath.Join(t.TempDir(), "n1")
	shared := map[string]bool{"1.sst": true, "MANIFEST": false}
	for name := range shared {
		if err := os.WriteFile(filepath.Join(original, name), []byte(name), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if err := copyData(original, dir); err != nil {
		t.Fatal(err)
	}
	for name, want := range shared {
		wantFile(t, filepath.Join(dir, name), name)
		theirs, _ := os.Stat(filepath.Join(original, name))
		ours, _ := os.Stat(filepath.Join(dir, name))
		if os.SameFile(theirs, ours) != want {
			t.Errorf("%s: shared is not %v", name, want)
		}
	}
}
