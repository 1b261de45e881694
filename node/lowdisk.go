package node

import (
	"context"
	"errors"
	"sync"
	"time"

	"tidemark"
	"tidemark/internal/diskbudget"
	"tidemark/internal/failstop/pause"
	"tidemark/internal/overload/ratelog"
)

// watchDisk handles a lack of disk space while the node serves. It returns why the node has to step
// aside, or nil when ctx ends.
//
// What the node keeps for others goes first: each check enforces the budget before it judges the disk.
// Below its reserve, a member steps aside if the others can go on without it. If they cannot, it
// stays while anything is left of the reserve. Leaders then accept only writes that free space.
func (n *Node) watchDisk(ctx context.Context, p *Parts) (aside error) {
	ballastFailed := false
	defer n.budget.Register(diskbudget.Hold{
		Rank: diskbudget.Copy, Name: "a comparison of the replicas", Bytes: p.Store.PinnedBytes,
		End: func(diskbudget.Shortage) error {
			p.Store.EndPin()
			return nil
		},
	})()
	_ = n.disk.waitUntil(ctx, n.disk.reserve, func(error) bool {
		n.budget.Enforce(n.spendBallast) // cutting the log writes a little
		low := n.disk.low(n.disk.reserve)
		n.updateShort(p)
		n.updateFull(ctx, p)
		needed := n.fullCluster() != nil
		switch {
		case errors.Is(low, tidemark.ErrDiskFull):
			if needed {
				n.spendBallast()
			}
			if !needed || n.disk.lacks(n.disk.least()) {
				aside = low
			}
		case !ballastFailed && !n.disk.lacks(n.disk.nearlyFull()+n.disk.reserve):
			if err := n.disk.CreateBallast(n.disk.ballastBytes()); err != nil {
				n.logger.Warn("cannot create the ballast file; "+
					"if something else fills the disk, nothing is left of the reserve", "error", err)
				ballastFailed = true
			}
		}
		return aside != nil
	})
	return aside
}

// spendBallast deletes the ballast if nothing else is left of the reserve.
func (n *Node) spendBallast() {
	if n.disk.lacks(n.disk.least()) && n.disk.RemoveBallast() {
		n.logger.Warn("the disk is full; deleted the ballast file to make room for trims and deletions")
	}
}

// updateShort informs the parts when the disk becomes nearly full, and when it no longer is.
func (n *Node) updateShort(p *Parts) {
	short := n.disk.short(n.short.Load())
	if before := n.short.Swap(short != nil); before == (short != nil) {
		return
	}
	p.Raft.SetDiskLow(short != nil)
	if short != nil {
		n.logger.Error("the disk is nearly full; trim or delete timelines, shorten retention policies, or make room",
			"error", short)
	} else {
		n.logger.Info("the disk is no longer nearly full")
	}
}

// updateFull checks whether the cluster needs members whose disks are nearly full. Every member
// reports it, because appends fail at each of them.
func (n *Node) updateFull(ctx context.Context, p *Parts) {
	full := p.Raft.CheckDiskSpace(ctx)
	if ctx.Err() != nil {
		return // the others had no time to answer
	}
	n.mu.Lock()
	before := n.full
	if n.full = full; full == nil {
		n.fullChecks = 0
	} else {
		n.fullChecks++
	}
	n.mu.Unlock()
	switch {
	case full != nil && before == nil:
		n.logger.Error("no majority has room on its disks; leaders accept only writes that free some", "error", full)
	case full == nil && before != nil:
		n.logger.Info("a majority has room on its disks again")
	}
}

// fullCluster returns why the cluster needs members whose disks are nearly full, or nil.
func (n *Node) fullCluster() error {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.full
}

// refusesGrowth returns why a leader rejects writes that need disk space, or nil. A leader that has
// space itself waits for several checks: a member that answers late once is not full.
func (n *Node) refusesGrowth() error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if !n.short.Load() && n.fullChecks < 3 {
		return nil
	}
	return n.full
}

// DiskRemarks returns what /readyz says about full disks. The node stays ready: a load balancer must still
// bring it reads, and the trims that free space.
func (n *Node) DiskRemarks() []string {
	if err := n.refusesGrowth(); err != nil {
		return []string{"appends are refused; reads, trims and deletions work: " + err.Error()}
	}
	return nil
}

// GivenUp names what the node has lately stopped keeping for others, for lack of disk space.
func (n *Node) GivenUp() []string { return n.budget.GivenUp() }

// roomInterval is the time between two attempts of a node with a nearly full disk to free space.
const roomInterval = 5 * time.Second

// makeRoom works while the disk is nearly full. It frees the log that is kept for others and the
// space of trimmed data, and transfers leadership to a member with more space.
func (n *Node) makeRoom(ctx context.Context, p *Parts) {
	var lines ratelog.Lines[struct{}]
	tick := time.NewTicker(roomInterval)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		// Freeing space begins with a flush, which a disk without any would answer by ending the process. watchDisk
		// deletes the ballast or steps aside first.
		if !n.short.Load() || n.disk.lacks(n.disk.least()) {
			continue
		}
		if p.Raft.IsLeader() && n.fullCluster() == nil {
			if _, err := p.Raft.TransferLeadership(ctx, ""); err != nil {
				n.logger.Debug("no member with more disk space can lead", "error", err)
			}
		}
		_, _, err := p.Raft.TakeSnapshot(ctx)
		if err = errors.Join(err, p.Store.Reclaim(ctx)); err == nil || ctx.Err() != nil {
			continue
		}
		lines.Warn(n.logger, struct{}{}, "cannot free any disk space", "error", err)
	}
}

// reclaimAside frees the space of trimmed data while the node stands aside, until the returned function is called. The
// budget has freed the log before. kept may be nil.
func (n *Node) reclaimAside(ctx context.Context, kept *Parts) (end func()) {
	ctx, cancel := context.WithCancel(ctx)
	var reclaiming sync.WaitGroup
	reclaiming.Go(func() {
		var lines ratelog.Lines[struct{}]
		for more := kept != nil; more; more = pause.For(ctx, roomInterval) {
			if !n.budget.CanFlush() {
				continue
			}
			if err := kept.Store.Reclaim(ctx); err != nil && ctx.Err() == nil {
				lines.Warn(n.logger, struct{}{}, "cannot free any disk space", "error", err)
			}
		}
	})
	return func() {
		cancel()
		reclaiming.Wait()
	}
}
