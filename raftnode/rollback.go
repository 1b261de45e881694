package raftnode

import (
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"tidemark"
	"tidemark/internal/failstop/pause"
)

// ageFile holds the age of the data directory.
const ageFile = "AGE"

// ageInterval is how often the age of a data directory grows while the node writes to it. Peers may
// miss a rollback that takes back less than this.
const ageInterval = 30 * time.Second

// age detects a data directory that was rolled back, for example by restoring an image of the disk
// or of the whole machine. It grows with each start, and with the time in which the node writes.
// The peers remember it and refuse a directory that returns with a lower age, because the node has
// forgotten votes and acknowledgements.
type age struct {
	name string
	// process distinguishes two processes that run on copies of one directory.
	process uint64
	value   atomic.Uint64

	mu     sync.Mutex // held while the file is written
	record ageRecord
}

// ageRecord is the content of ageFile.
type ageRecord struct {
	Age uint64 `json:"age"`
	// RolledBack is set when the peers have refused the directory. The node must remember it,
	// because the age grows with each start and would reach the one that the peers remember.
	RolledBack bool `json:"rolled_back,omitempty"`
}

// openAge durably increases the age, before any peer hears from this process. The error wraps
// tidemark.ErrRolledBack if the peers have refused the directory.
func openAge(dir string) (*age, error) {
	a := &age{name: filepath.Join(dir, ageFile), process: rand.Uint64()}
	if err := readSmallFile(a.name, &a.record); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("read the age of the data directory: %w", err)
	}
	if a.record.RolledBack {
		return nil, fmt.Errorf("%w: the other members said so at an earlier start", tidemark.ErrRolledBack)
	}
	return a, a.raise()
}

func (a *age) raise() error {
	return a.change(func(r *ageRecord) { r.Age++ })
}

// rolledBack keeps the node from starting with this directory again.
func (a *age) rolledBack() error {
	return a.change(func(r *ageRecord) { r.RolledBack = true })
}

func (a *age) change(edit func(*ageRecord)) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	next := a.record
	edit(&next)
	if err := writeSmallFile(a.name, next); err != nil {
		return fmt.Errorf("write the age of the data directory: %w", err)
	}
	a.record = next
	a.value.Store(next.Age)
	return nil
}

// acceptRolledBack allows a node to start with a directory that its peers have refused. Recover
// calls it, because those peers are lost.
func acceptRolledBack(dir string) error {
	a := &age{name: filepath.Join(dir, ageFile)}
	err := readSmallFile(a.name, &a.record)
	if errors.Is(err, fs.ErrNotExist) || err == nil && !a.record.RolledBack {
		return nil
	}
	if err != nil {
		return fmt.Errorf("read the age of the data directory: %w", err)
	}
	return a.change(func(r *ageRecord) { r.RolledBack = false })
}

// get returns the age and the process id for peer.Config.
func (a *age) get() (value, process uint64) { return a.value.Load(), a.process }

// advanceAge increases the age while the log grows. Mux.Meet tells the peers.
func (n *Node) advanceAge() {
	last := n.logs.LastIndex()
	for pause.For(n.ctx, ageInterval) {
		now := n.logs.LastIndex()
		if now == last {
			continue
		}
		if err := n.age.raise(); err != nil {
			// No peer knows the new age yet. If the disk is broken, the log store ends the process.
			n.failures.Warn(n.logger, "age", "cannot update the age of the data directory; peers may miss a rollback",
				"error", err)
			continue
		}
		last = now
	}
}
