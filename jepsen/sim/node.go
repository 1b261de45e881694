package sim

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"sync"
	"sync/atomic"
	"syscall"

	"tidemark"
	"tidemark/raftnode"
	"tidemark/testbed/crashfs"
)

// segmentBytes are sizes of segments of a log, all so small that a run fills many of them.
var segmentBytes = []int{4 << 10, 16 << 10, 64 << 10}

// Node is a machine: what lies on its disks, its clock, and the process that runs
// on it now, if any.
type Node struct {
	ID      string
	address string
	cluster *Cluster
	faults  *diskFaults
	space   diskSpace
	clock   machineClock
	// dir holds the files NODE, LOCK and PEERS, which a crash does not touch.
	dir string
	// booting holds one token while a process is being started: on a disk that hangs
	// that can take so long that somebody else wants to start one, too.
	booting chan struct{}

	mu      sync.Mutex
	rng     *rand.Rand
	files   *crashfs.FS
	log     logMedium
	process *process
	starts  int
	// wipes counts the times that its disks were emptied.
	wipes int
	// outsider says that it runs with disks that are not its own, or are older than they were.
	outsider atomic.Bool
	// installs counts the snapshots that its processes installed. mishaps wait for points of the next install.
	installs atomic.Int64
	mishaps  [installPoints]atomic.Pointer[mishap]
	// opened is the last instance that has opened its log. It may not answer clients yet, or be dead.
	opened atomic.Pointer[instance]
	// campaigned says that it has begun an election since the last look of the servingWatch.
	campaigned atomic.Bool
	// applyTime is the time.Duration that its state machine takes for an entry. removed is the last entry that takes
	// text or access away, of those that its processes have applied.
	applyTime atomic.Int64
	removed   atomic.Uint64
	// rejoining lasts from before its removal until it votes again. joins says that it is no first member any more.
	rejoining, joins atomic.Bool
}

// alive is the process, or nil.
func (n *Node) alive() *process {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.process
}

// answering is what clients reach, or nil. It may stand aside.
func (n *Node) answering() *instance {
	if p := n.alive(); p != nil {
		return p.current.Load()
	}
	return nil
}

// running is what takes part in the cluster, or nil.
func (n *Node) running() *instance {
	if i := n.answering(); i != nil && !i.aside {
		return i
	}
	return nil
}

// start starts a process on what lies on the disks, if none is alive. It returns when the process answers clients.
func (n *Node) start() error {
	n.booting <- struct{}{}
	defer func() { <-n.booting }()
	if n.alive() != nil {
		return nil
	}
	p, err := n.launch()
	if err != nil {
		return fmt.Errorf("start %s: %w", p.name, err)
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if !p.isDead() {
		n.process = p
	}
	return nil
}

// stop shuts the process down in good order.
func (n *Node) stop() error {
	p := n.alive()
	if p == nil {
		return nil
	}
	p.stopping.Store(true)
	p.stop(nil)
	<-p.ended
	if p.isDead() {
		return nil
	}
	p.die(false)
	if p.err != nil {
		return fmt.Errorf("stop %s: %w", p.name, p.err)
	}
	return nil
}

// Cluster is some nodes and the network between them.
type Cluster struct {
	Network *Network
	Nodes   []*Node
	options Options
	initial map[string]string
	// reaping counts the dead processes whose goroutines have not ended.
	reaping sync.WaitGroup

	// keeps says that the retention policies are set.
	keeps atomic.Bool

	mu        sync.Mutex
	failures  []error
	restarts  int
	transfers Transfers
	// heaviest is the most records that an entry of several commands wrote.
	heaviest int
	// shortcuts are those of the instances that are done.
	shortcuts shortcuts
	// mishaps counts those that happened around installs.
	mishaps int
	// campaigns counts the elections that nodes began at once, by cause.
	campaigns map[string]int
	// asides counts the times that a node began to wait for disk space.
	asides atomic.Int64
	// due are nodes whose process ended itself.
	due []*Node
}

// newFiles returns a disk that keeps or loses blocks of what was not synced, or with even chances single sectors.
func newFiles(rng *rand.Rand) *crashfs.FS {
	if rng.IntN(2) == 0 {
		return crashfs.NewTorn()
	}
	return crashfs.New()
}

func newCluster(options Options, dir string, rng *rand.Rand) *Cluster {
	c := &Cluster{Network: NewNetwork(rng), options: options, initial: map[string]string{}, campaigns: map[string]int{}}
	segments := segmentBytes
	if options.FailingSyncs {
		segments = segments[:1]
	}
	for i := range options.Nodes {
		id := fmt.Sprintf("n%d", i+1)
		n := &Node{
			ID: id, address: id + ":7000", cluster: c, dir: filepath.Join(dir, id),
			faults: &diskFaults{
				fsync: usualFsync, earlyAck: options.Bug == BugEarlyAck, twoWriteVotes: options.Bug == BugTwoWriteVotes,
			},
			rng:   rand.New(rand.NewPCG(rng.Uint64(), 4)),
			files: newFiles(rng), booting: make(chan struct{}, 1),
		}
		n.space.leave(roomyDisk)
		logRNG := rand.New(rand.NewPCG(rng.Uint64(), 5))
		if n.log = newLogDisk(logRNG, n.faults); options.LogStore {
			n.log = newLogFiles(logRNG, n.faults, n.dir, segments[rng.IntN(len(segments))])
		}
		if options.smallDisks {
			n.space.size.Store(smallDisk)
		}
		if isStandby := options.smallDisks && i == options.Nodes-1; !isStandby {
			c.initial[id] = n.address
		}
		c.Network.AddHost(id, n.address)
		c.Nodes = append(c.Nodes, n)
	}
	return c
}

// ended notes that a process ended itself. Four reasons are in order: Raft remembers what is no longer
// there, the disk hangs, a sync fails, and no byte is free; and of an outsider, that the others say so.
func (c *Cluster) ended(p *process, err error) {
	c.options.Logger.Info("process ended itself", "process", p.name, "error", err)
	c.mu.Lock()
	c.due = append(c.due, p.node)
	refused := errors.Is(err, tidemark.ErrRolledBack) || errors.Is(err, tidemark.ErrDataLost)
	if refused && p.node.outsider.Load() || errors.Is(err, raftnode.ErrRestart) || errors.Is(err, errHangs) ||
		errors.Is(err, syscall.EIO) || errors.Is(err, errNoSpace) {
		c.restarts++
		err = nil
	}
	c.mu.Unlock()
	if err == nil {
		return
	}
	c.noteFailure(fmt.Errorf("%s ended itself: %w", p.name, err))
}

func (c *Cluster) noteFailure(err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.failures = append(c.failures, err)
}

func (c *Cluster) node(id string) *Node {
	for _, n := range c.Nodes {
		if n.ID == id {
			return n
		}
	}
	return nil
}

// leader is the node that takes proposals, or nil.
func (c *Cluster) leader() *Node {
	for _, n := range c.Nodes {
		if p := n.running(); p != nil && p.raft.IsLeader() {
			return n
		}
	}
	return nil
}
