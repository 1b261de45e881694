// Package standby keeps what the members know about standbys. A standby is a non-voter at another site. It serves no
// clients, and becomes a cluster of its own if the voters are lost.
//
// The standby's own data directory says that it is one (Mark). The other members learn that from its answers, and
// remember it (Roster). A promotion leaves a record (Promoted) with a Notice for them. They judge that (Verdicts), and
// stop for good (Supersede).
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

// MarkFile exists in the data directory of a standby, and holds a Contact.
const MarkFile = "STANDBY"

// Interval is how often the members ask a standby for its lag, and how often it checks that it still has a leader.
const Interval = time.Second

// Contact is where a standby stood when it lost its leader or stopped. The times are of the cluster clock, and zero if
// they are unknown.
type Contact struct {
	// Complete is a time before which the cluster has acknowledged nothing that the standby lacks.
	Complete time.Time `json:"complete,omitzero"`
	// Heard is when it last heard a leader.
	Heard time.Time `json:"heard,omitzero"`
	// Home is datadir.Home of the directory that has followed the leader, or 0 if it is unknown.
	Home uint64 `json:"home,omitempty"`
	// Born is datadir.Born of that directory, or 0 if it is unknown.
	Born int64 `json:"born,omitempty"`
}

// ContactOf returns a Contact that names a directory, and has no times.
func ContactOf(d *datadir.Directory) Contact {
	return Contact{Home: datadir.Home(d), Born: datadir.Born(d)}
}

// Mark makes a data directory that of a standby, and records a contact.
func Mark(dir string, c Contact) error {
	if err := datadir.WriteSmallFile(filepath.Join(dir, MarkFile), c); err != nil {
		return fmt.Errorf("write the record of the standby: %w", err)
	}
	return nil
}

// ReadMark reports whether a data directory is that of a standby, and returns its last recorded contact. That is
// zero if the file is damaged.
func ReadMark(dir string) (c Contact, marked bool, err error) {
	err = datadir.ReadSmallFile(filepath.Join(dir, MarkFile), &c)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return c, false, nil
	case errors.Is(err, datadir.ErrDamaged):
		return Contact{}, true, nil
	}
	return c, err == nil, err
}

// Forget removes the mark and the roster of a node that begins a new cluster.
func Forget(dir string) error {
	for _, name := range []string{RosterFile, MarkFile} {
		if err := os.Remove(filepath.Join(dir, name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return durable.SyncDir(dir)
}

// WatchContact calls record each time that lastHeard stands still, and when ctx ends. A standby that has its leader
// thus writes nothing but its log. With stale, it also records the first contact. A record that reports false is
// repeated.
func WatchContact(ctx context.Context, stale bool, lastHeard func() time.Time, record func(heard time.Time) bool) {
	var before, recorded time.Time
	for running := true; running; {
		running = pause.For(ctx, Interval)
		heard := lastHeard()
		ended := heard.Equal(before) || !running
		if (ended || stale) && !heard.Equal(recorded) && record(heard) {
			recorded, stale = heard, false
		}
		before = heard
	}
}
