package runcmd

import (
	"os"
	"path/filepath"
	"testing"
)

func TestGitIgnoresOnlyANewDataDirectory(t *testing.T) {
	existing := t.TempDir()
	for dir, want := range map[string]string{existing: "", filepath.Join(existing, "below", "new"): "*\n"} {
		if err := (devFlags{dataDir: dir}).makeDataDir(); err != nil {
			t.Fatal(err)
		}
		if got, _ := os.ReadFile(filepath.Join(dir, ".gitignore")); string(got) != want {
			t.Errorf("%s ignores %q, want %q", dir, got, want)
		}
	}
}
