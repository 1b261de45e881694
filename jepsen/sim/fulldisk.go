package sim

import (
	"fmt"
	"sync"
	"sync/atomic"
	"syscall"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
	"github.com/hashicorp/raft"

	"tidemark"
	"tidemark/node"
	"tidemark/raftnode"
)

// diskReserve is that of the binary.
var diskReserve = node.DefaultConfig().DiskReserve

// The free bytes of a disk, by what a node does with them.
var (
	// With roomyDisk it keeps a ballast.
	roomyDisk = 10 * diskReserve
	// With tightDisk it avoids leading.
	tightDisk = 2 * diskReserve
	// With lowDisk it steps aside unless the others need it.
	lowDisk = diskReserve / 2
	// With lastOfDisk it steps aside, unless the others need it and it has a ballast to delete.
	lastOfDisk = diskReserve / 8
)

// fullDiskFault is one of otherFaults, and the only one of Options.fullDisks.
var fullDiskFault = fault{"disk-full", (*nemesis).fillDisks}

// errNoSpace is why a process ends that writes to a disk without a free byte.
var errNoSpace = fmt.Errorf("%w: %w", tidemark.ErrDiskFull, syscall.ENOSPC)

// diskSpace is the free space of a machine. It survives the processes. Only a nemesis and the ballast change it:
// what a run writes is nothing beside a reserve.
type diskSpace struct {
	// size is 0 unless the disk is small. The node's files then decide what is free; see measure.
	size atomic.Uint64

	mu      sync.Mutex
	free    uint64
	ballast uint64
}

// leave has other programs take or give back space, so that so many bytes are free.
func (d *diskSpace) leave(free uint64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.free = free
}

// state returns the bytes that are free, and those of the ballast.
func (d *diskSpace) state() (free, ballast uint64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.free, d.ballast
}

// volume is the node.Volume of a process. That of a dead one changes nothing.
type volume struct {
	*diskSpace
	p     *process
	files vfs.FS
	log   logMedium
}

func (v volume) Free() (uint64, error) {
	v.measure(v.files, v.log)
	free, _ := v.state()
	return free, nil
}

func (v volume) Used() (uint64, error) { return 0, nil }

func (v volume) CreateBallast(size uint64) error {
	v.mu.Lock()
	defer v.mu.Unlock()
	switch {
	case v.ballast > 0 || v.p.isDead():
	case size > v.free:
		return syscall.ENOSPC
	default:
		v.free -= size
		v.ballast = size
	}
	return nil
}

func (v volume) RemoveBallast() bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.ballast == 0 || v.p.isDead() {
		return false
	}
	v.free += v.ballast
	v.ballast = 0
	return true
}

// beforeWrite ends the process if its disk has no free byte, as the store and the log do when a write fails.
func (p *process) beforeWrite() {
	if free, _ := p.node.space.state(); free == 0 {
		p.outOfSpace.Store(true)
		p.exit(errNoSpace)
	}
}

// storeOperation is an errorfs.InjectorFunc. Deleting a file needs no space.
func (p *process) storeOperation(op errorfs.Op) error {
	if op.Kind == errorfs.OpFileWrite || op.Kind == errorfs.OpFileWriteAt {
		p.beforeWrite()
	}
	return p.node.faults.storeOperation(op)
}

// spaceLogs is a log whose appends need space.
type spaceLogs struct {
	raftnode.Logs
	p *process
}

func (l spaceLogs) Log() raft.LogStore { return spaceLog{l.Logs.Log(), l.p} }

func (l spaceLogs) StoreUnsynced(logs []*raft.Log) error {
	l.p.beforeWrite()
	return l.Logs.StoreUnsynced(logs)
}

type spaceLog struct {
	raft.LogStore
	p *process
}

func (l spaceLog) StoreLogs(logs []*raft.Log) error {
	l.p.beforeWrite()
	return l.LogStore.StoreLogs(logs)
}

// fillDisks fills the disk of the leader, or those of any number of nodes, each to its own degree.
func (n *nemesis) fillDisks() (string, func()) {
	nodes := n.leaderOrSome()
	if n.rng.IntN(2) == 0 {
		nodes = n.some(1 + n.rng.IntN(len(n.cluster.Nodes)))
	}
	degrees := []uint64{tightDisk, lowDisk, lastOfDisk, 0}
	for _, filled := range nodes {
		filled.space.leave(degrees[n.rng.IntN(len(degrees))])
	}
	return names(nodes), func() {
		for _, filled := range nodes {
			filled.space.leave(roomyDisk)
		}
	}
}
