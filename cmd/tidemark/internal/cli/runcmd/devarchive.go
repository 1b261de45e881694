package runcmd

import (
	"os"
	"path/filepath"
)

// archiveDir is beside the directories of the nodes, which all use it.
func (f devFlags) archiveDir() string { return filepath.Join(f.dataDir, "archive") }

// archiveArgs returns the arguments of the nodes for --archive. A cluster keeps its archive without the flag, since it
// could not read its old messages otherwise.
func (f *devFlags) archiveArgs() ([]string, error) {
	dir, err := filepath.Abs(f.archiveDir())
	if err != nil {
		return nil, err
	}
	if info, err := os.Stat(dir); err == nil && info.IsDir() {
		f.archive = true
	}
	if !f.archive {
		return nil, nil
	}
	// With the usual round of a minute, a newcomer would think that nothing happens.
	return []string{"--archive", "file://" + dir, "--retention-interval", "1s"}, os.MkdirAll(dir, 0o700)
}
