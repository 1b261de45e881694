package datadir

import (
	"fmt"
	"os"
	"path/filepath"

	"tidemark"
)

// nestedError is a tidemark.ErrForeignData without its text, because the data may well be this node's.
type nestedError string

func (e nestedError) Error() string { return string(e) }
func (nestedError) Unwrap() error   { return tidemark.ErrForeignData }

// refuseNested returns an error if a directory that never belonged to a cluster has a data directory as its parent or
// child. Its path is then most likely off by one level, and the node would form an empty cluster beside the data.
func refuseNested(path string) error {
	if member, err := Registered(&Directory{path: path}); member || err != nil {
		return nil // Claiming the directory meets that error again.
	}
	absolute, err := filepath.Abs(path)
	if err != nil {
		return err
	}
	if parent := filepath.Dir(absolute); parent != absolute && holdsData(parent) {
		return nestedError(fmt.Sprintf("%s has no data, but lies in the data directory %s; to use that data, set "+
			"--data-dir to %[2]s, or move its files into %[1]s; to start without it, move them elsewhere",
			absolute, parent))
	}
	entries, _ := os.ReadDir(absolute) // The directory may not exist yet.
	for _, e := range entries {
		if child := filepath.Join(absolute, e.Name()); holdsData(child) {
			return nestedError(fmt.Sprintf("%s has no data, but contains the data directory %s; to use that data, "+
				"set --data-dir to %[2]s; to start without it, move it elsewhere", absolute, child))
		}
	}
	return nil
}

// holdsData reports whether a directory has belonged to a cluster, or a backup was or is being restored into it.
func holdsData(path string) bool {
	d := &Directory{path: path}
	if _, err := os.Stat(filepath.Join(path, restoringFile)); err == nil {
		return true
	}
	member, _ := Registered(d) // What this process may not read is not its data.
	return member && !IsUnclaimed(path)
}
