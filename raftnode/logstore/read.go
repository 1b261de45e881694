package logstore

import (
	"fmt"
	"path/filepath"

	"github.com/hashicorp/raft"
)

// Read calls visit for each entry of the log in o.Dir, oldest first, and changes nothing on disk.
// The log ends where it would end for Open: entries of a torn append are not visited. Read checks
// the whole log before the first call, so visit never sees an entry of a damaged log. The entry is
// valid only during the call. Read stops at the first error of visit and returns it.
//
// Read uses only Kind, Dir and MustExist of the options, and returns the errors of Open. A store
// that was never completely created has no entries. No other process may use the directory.
func Read(o Options, visit func(*raft.Log) error) error {
	if err := read(o, visit); err != nil {
		return fmt.Errorf("read raft log: %w", translate(err))
	}
	return nil
}

func read(o Options, visit func(*raft.Log) error) error {
	s, found, err := find(o, filepath.Join(o.Dir, markName))
	if err != nil || !found {
		return err
	}
	c, err := check(o, s, 0, nil)
	if err != nil {
		return err
	}
	var failed error
	_, err = check(o, s, 0, func(l *raft.Log) {
		// Entries of a torn append have higher indexes than the last one that counts.
		if failed == nil && l.Index <= c.log.last {
			failed = visit(l)
		}
	})
	if failed != nil {
		return failed
	}
	return err
}
