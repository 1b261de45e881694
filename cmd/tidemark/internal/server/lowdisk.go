package server

import (
	"context"
	"errors"
	"time"

	"tidemark"
	"tidemark/internal/overload/ratelog"
)

// watchDisk handles a lack of disk space while the node serves. It returns why the node has to step
// aside, or nil when ctx ends.
//
// Below its reserve, a member steps aside if the others can go on without it. If they cannot, it
// stays while anything is left of the reserve. Leaders then accept only writes that free space.
func (s *server) watchDisk(ctx context.Context, f *floors) (aside error) {
	ballastFailed := false
	_ = s.disk.waitUntil(ctx, s.disk.reserve, func(low error) bool {
		s.updateShort(f)
		s.updateFull(ctx, f)
		needed := s.fullCluster() != nil
		switch {
		case errors.Is(low, tidemark.ErrDiskFull):
			if needed {
				s.spendBallast()
			}
			if !needed || s.disk.lacks(s.disk.least()) {
				aside = low
			}
		case !ballastFailed && !s.disk.lacks((tight+1)*s.disk.reserve):
			if err := s.disk.ballast().create(); err != nil {
				s.logger.Warn("cannot create the ballast file; "+
					"if something else fills the disk, nothing is left of the reserve", "error", err)
				ballastFailed = true
			}
		}
		return aside != nil
	})
	return aside
}

// spendBallast deletes the ballast if nothing else is left of the reserve.
func (s *server) spendBallast() {
	if s.disk.lacks(s.disk.least()) && s.disk.ballast().remove() {
		s.logger.Warn("the disk is full; deleted the ballast file to make room for trims and deletions")
	}
}

// updateShort informs the floors when the disk becomes nearly full, and when it no longer is.
func (s *server) updateShort(f *floors) {
	short := s.disk.short(s.short.Load())
	if before := s.short.Swap(short != nil); before == (short != nil) {
		return
	}
	f.node.SetDiskLow(short != nil)
	if short != nil {
		s.logger.Error("the disk is nearly full; trim or delete timelines, shorten retention policies, or make room",
			"error", short)
	} else {
		s.logger.Info("the disk is no longer nearly full")
	}
}

// updateFull checks whether the cluster needs members whose disks are nearly full. Every member
// reports it, because appends fail at each of them.
func (s *server) updateFull(ctx context.Context, f *floors) {
	full := f.node.CheckDiskSpace(ctx)
	if ctx.Err() != nil {
		return // the others had no time to answer
	}
	s.mu.Lock()
	before := s.full
	if s.full = full; full == nil {
		s.fullChecks = 0
	} else {
		s.fullChecks++
	}
	s.mu.Unlock()
	switch {
	case full != nil && before == nil:
		s.logger.Error("no majority has room on its disks; leaders accept only writes that free some", "error", full)
	case full == nil && before != nil:
		s.logger.Info("a majority has room on its disks again")
	}
}

// fullCluster returns why the cluster needs members whose disks are nearly full, or nil.
func (s *server) fullCluster() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.full
}

// refusesGrowth returns why a leader rejects writes that need disk space, or nil. A leader that has
// space itself waits for several checks: a member that answers late once is not full.
func (s *server) refusesGrowth() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.refusesGrowthLocked()
}

// diskRemarks returns what /readyz says about full disks. The node stays ready: a load balancer must still
// bring it reads, and the trims that free space. The caller holds mu.
func (s *server) diskRemarks() []string {
	if err := s.refusesGrowthLocked(); err != nil {
		return []string{"appends are refused; reads, trims and deletions work: " + err.Error()}
	}
	return nil
}

func (s *server) refusesGrowthLocked() error {
	if !s.short.Load() && s.fullChecks < 3 {
		return nil
	}
	return s.full
}

// roomInterval is the time between two attempts of a node with a nearly full disk to free space.
const roomInterval = 5 * time.Second

// makeRoom works while the disk is nearly full. It frees the log that is kept for others and the
// space of trimmed data, and transfers leadership to a member with more space.
func (s *server) makeRoom(ctx context.Context, f *floors) {
	var lines ratelog.Lines[struct{}]
	tick := time.NewTicker(roomInterval)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		if !s.short.Load() {
			continue
		}
		if f.node.IsLeader() && s.fullCluster() == nil {
			if _, err := f.node.TransferLeadership(ctx, ""); err != nil {
				s.logger.Debug("no member with more disk space can lead", "error", err)
			}
		}
		_, _, err := f.node.TakeSnapshot(ctx)
		if err = errors.Join(err, f.store.Reclaim(ctx)); err == nil || ctx.Err() != nil {
			continue
		}
		lines.Warn(s.logger, struct{}{}, "cannot free any disk space", "error", err)
	}
}
