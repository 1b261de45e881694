package runcmd

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// makeDataDir hides a new data directory from git, because it gets private keys and often lies in a user's project.
// A directory that exists may have the user's own files, and stays as it is.
func (f devFlags) makeDataDir() error {
	if _, err := os.Stat(f.dataDir); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := os.MkdirAll(f.dataDir, 0o755); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(f.dataDir, ".gitignore"), []byte("*\n"), 0o644)
}
