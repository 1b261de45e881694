package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"tidemark"
	"tidemark/internal/diskbudget"
	"tidemark/internal/raftlog"
)

// diskInterval is the time between two checks of the free disk space.
const diskInterval = time.Second

// disk compares the free space of a volume with the reserve.
type disk struct {
	Volume
	// dir is the name of the volume in errors.
	dir     string
	reserve uint64
	// room is Config.CompactionRoom.
	room uint64
}

// usage returns the disk space for the API's Status.
func (d *disk) usage() (used, free uint64, err error) {
	if free, err = d.Free(); err != nil {
		return 0, 0, err
	}
	used, err = d.Used()
	return used, free, err
}

// ballastBytes is the size of the ballast.
func (d *disk) ballastBytes() uint64 { return d.reserve / 2 }

// resume is the free space at which a node that stepped aside serves again. It is half as much
// again as the reserve, so that a single file does not make the node come and go.
func (d *disk) resume() uint64 { return d.reserve + d.reserve/2 }

// least is the free space below which a node never serves. Between the reserve and this limit, a
// member that the others need goes on with writes that free space.
func (d *disk) least() uint64 { return d.reserve / 4 }

// A disk is nearly full if less than tight times the reserve is free. The space in between is for
// trims, and for the compactions that reclaim their space but first need some: with a memtable
// of 20 MiB, the new tables of a store take up to 512 MiB.
const tight = 3

// nearlyFull is the free space below which that is so.
func (d *disk) nearlyFull() uint64 { return tight*d.reserve + d.room }

// newBudget returns the owner of what the node keeps for others.
func (d *disk) newBudget(flushBytes uint64, logger *slog.Logger) *diskbudget.Budget {
	return diskbudget.New(diskbudget.Config{
		Free: d.Free, NearlyFull: d.nearlyFull(), Reserve: d.reserve, Least: d.least(), Flush: flushBytes,
		Logger: logger,
	})
}

// short returns an error if the disk is nearly full, and nil otherwise. A disk that was nearly full
// before stays so until half a reserve more is free.
func (d *disk) short(was bool) error {
	want := d.nearlyFull()
	if was {
		want += d.reserve / 2
	}
	// An unknown amount does not count as full.
	if err := d.low(want); errors.Is(err, tidemark.ErrDiskFull) {
		return err
	}
	return nil
}

// lacks reports whether the disk is known to have less than want bytes free.
func (d *disk) lacks(want uint64) bool { return errors.Is(d.low(want), tidemark.ErrDiskFull) }

// low returns an error that wraps tidemark.ErrDiskFull if less than want bytes are free.
func (d *disk) low(want uint64) error {
	free, err := d.Free()
	if err != nil {
		return err
	}
	if free < want {
		return fmt.Errorf("%w: %s has %d MiB free and needs %d MiB (--disk-reserve)",
			tidemark.ErrDiskFull, d.dir, free>>20, want>>20)
	}
	return nil
}

// withRoom wraps open, which opens a snapshot for a backup and flushes at most bytes. If the disk
// has less than that free beyond the reserve, the result returns tidemark.ErrDiskFull before
// anything is written. Otherwise the node would step aside, or end with a full disk.
func (d *disk) withRoom(
	bytes uint64, open func() (raftlog.SnapshotReader, error),
) func() (raftlog.SnapshotReader, error) {
	return func() (raftlog.SnapshotReader, error) {
		// An unknown amount does not count as full.
		if err := d.low(d.reserve + bytes); errors.Is(err, tidemark.ErrDiskFull) {
			return nil, fmt.Errorf("open a snapshot for a backup: %w", err)
		}
		return open()
	}
}

// waitUntil calls done with the result of low every diskInterval, until done returns true or ctx
// ends.
func (d *disk) waitUntil(ctx context.Context, want uint64, done func(error) bool) error {
	ticker := time.NewTicker(diskInterval)
	defer ticker.Stop()
	for {
		if done(d.low(want)) {
			return nil
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-ticker.C:
		}
	}
}
