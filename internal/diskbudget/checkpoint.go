package diskbudget

import (
	"errors"
	"io/fs"
	"sync"

	"tidemark/internal/raftlog"
)

// Checkpoint is a snapshot that the budget can close under its reader, which may be waiting for a slow client. One
// goroutine reads it. HeldBytes, End and Close may be called from any other one.
type Checkpoint struct {
	raftlog.SnapshotReader

	mu sync.Mutex
	// ended is why it cannot be read any more; nil while it can.
	ended error
	// busy says that the reader is using the snapshot. It then also closes it, so End never waits for a read.
	busy       bool
	unregister func()
}

// NewCheckpoint takes a snapshot over.
func NewCheckpoint(snapshot raftlog.SnapshotReader) *Checkpoint {
	return &Checkpoint{SnapshotReader: snapshot, unregister: func() {}}
}

// Backup takes over the snapshot of a full backup, which is a hold until it is closed.
func (b *Budget) Backup(snapshot raftlog.SnapshotReader) *Checkpoint {
	c := NewCheckpoint(snapshot)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.unregister = b.Register(Hold{
		Rank: Copy, Name: "a full backup", Bytes: c.HeldBytes, End: func(s Shortage) error { return c.End(s) },
	})
	return c
}

// HeldBytes returns the size of the files that only this checkpoint keeps.
func (c *Checkpoint) HeldBytes() uint64 {
	if held, ok := c.SnapshotReader.(interface{ HeldBytes() uint64 }); ok && c.Err() == nil {
		return held.HeldBytes()
	}
	return 0
}

// Err returns why the checkpoint has ended, or nil.
func (c *Checkpoint) Err() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.ended
}

// End closes the snapshot, at the latest when a running Read returns. Later reads return the cause. Only the first
// call has an effect.
func (c *Checkpoint) End(cause error) error {
	c.mu.Lock()
	closes := c.ended == nil && !c.busy
	if c.ended == nil {
		c.ended = cause
		c.unregister()
	}
	c.mu.Unlock()
	if !closes {
		return nil
	}
	return c.SnapshotReader.Close()
}

// Close implements io.Closer.
func (c *Checkpoint) Close() error { return c.End(fs.ErrClosed) }

// use calls do unless the checkpoint has ended.
func (c *Checkpoint) use(do func() error) (err error) {
	if ended := c.setBusy(true); ended != nil {
		return ended
	}
	defer func() {
		if ended := c.setBusy(false); ended != nil {
			err = errors.Join(ended, c.SnapshotReader.Close())
		}
	}()
	return do()
}

func (c *Checkpoint) setBusy(busy bool) (ended error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.busy = busy
	return c.ended
}

// Read implements io.Reader.
func (c *Checkpoint) Read(p []byte) (n int, err error) {
	err = c.use(func() (err error) {
		n, err = c.SnapshotReader.Read(p)
		return err
	})
	return n, err
}

type rewinder interface{ Rewind() error }

// Rewinds reports whether the snapshot can be read again from its start.
func (c *Checkpoint) Rewinds() bool {
	_, ok := c.SnapshotReader.(rewinder)
	return ok && c.Err() == nil
}

// Rewind makes Read begin anew.
func (c *Checkpoint) Rewind() error {
	if snapshot, ok := c.SnapshotReader.(rewinder); ok {
		return c.use(snapshot.Rewind)
	}
	return errors.ErrUnsupported
}
