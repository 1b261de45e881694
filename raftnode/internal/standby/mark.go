// Package standby keeps what the members know about standbys. A standby is a non-voter at another site. It serves no
// clients, and becomes a cluster of its own if the voters are lost.
//
// The standby's own data directory says that it is one (Mark). The other members learn that from its answers, and
// remember it (Roster). They stop for good when they find it promoted (Supersede).
package standby

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"tidemark/internal/failstop/pause"
	"tidemark/internal/files/durable"
	"tidemark/raftnode/internal/datadir"
)

// markFile exists in the data directory of a standby, and holds a Contact.
const markFile = "STANDBY"

// Interval is how often the members ask a standby for its lag, and how often it checks that it still has a leader.
const Interval = time.Second

// Contact is where a standby stood when it lost its leader or stopped. The times are of the cluster clock, and zero if
// they are unknown.
type Contact struct {
	// Complete is a time before which the cluster has acknowledged nothing that the standby lacks.
	Complete time.Time `json:"complete,omitzero"`
	// Heard is when it last heard a leader.
	Heard time.Time `json:"heard,omitzero"`
}

// Mark makes a data directory that of a standby, and records a contact.
func Mark(dir string, c Contact) error {
	if err := datadir.WriteSmallFile(filepath.Join(dir, markFile), c); err != nil {
		return fmt.Errorf("write the record of the standby: %w", err)
	}
	return nil
}

// ReadMark reports whether a data directory is that of a standby, and returns its last recorded contact.
func ReadMark(dir string) (c Contact, marked bool, err error) {
	err = datadir.ReadSmallFile(filepath.Join(dir, markFile), &c)
	if errors.Is(err, fs.ErrNotExist) {
		return c, false, nil
	}
	return c, err == nil, err
}

// Forget removes the mark and the roster of a node that begins a new cluster.
func Forget(dir string) error {
	for _, name := range []string{rosterFile, markFile} {
		if err := os.Remove(filepath.Join(dir, name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return durable.SyncDir(dir)
}

// WatchContact calls record each time that lastHeard stands still, and when ctx ends. A standby that has its leader
// thus writes nothing but its log. A record that reports false is repeated.
func WatchContact(ctx context.Context, lastHeard func() time.Time, record func(heard time.Time) bool) {
	var before, recorded time.Time
	for running := true; running; {
		running = pause.For(ctx, Interval)
		heard := lastHeard()
		ended := heard.Equal(before) || !running
		if ended && !heard.Equal(recorded) && record(heard) {
			recorded = heard
		}
		before = heard
	}
}
