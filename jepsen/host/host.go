//go:build linux

package host

import (
	"context"
	"log/slog"
	"net"
	"time"

	"tidemark/internal/auth/signin"
)

// NodeID names a node: n1, n2, …, or with another Options.Prefix. It is also the node's --node-id.
type NodeID string

// Clients is the location of the harness's clients, as an end of links. They can be cut off or
// slowed down like a node.
const Clients NodeID = "clients"

// Feature is a kind of fault that a Cluster may support.
type Feature string

// The features. New finds out by trying what the kernel supports.
const (
	// FeatureCut supports Cut, Partition and Heal, also in one direction.
	FeatureCut Feature = "cut"
	// FeatureRefuse supports Refuse.
	FeatureRefuse Feature = "refuse"
	// FeatureDelay supports Slow.
	FeatureDelay Feature = "delay"
	// FeatureLoss supports Lossy.
	FeatureLoss Feature = "loss"
	// FeatureBandwidth supports Bandwidth.
	FeatureBandwidth Feature = "bandwidth"
	// FeatureDisk means that nodes have a Disk.
	FeatureDisk Feature = "disk"
	// FeatureClock supports SetClock.
	FeatureClock Feature = "clock"
	// FeatureMove supports Move.
	FeatureMove Feature = "move"
	// FeatureUpgrade means that the first nodes run Options.OldBinary.
	FeatureUpgrade Feature = "upgrade"
)

// Cluster is the interface for nemeses. All methods are safe for concurrent use. A fault replaces
// an earlier fault of the same kind on the same link and combines with faults of other kinds. A
// link leads from one node, or Clients, to another.
type Cluster interface {
	// Nodes returns all nodes in the order in which they were added, whether or not they are
	// running. Node returns the node with the id, or nil.
	Nodes() []Node
	Node(id NodeID) Node
	// Leader asks all running nodes concurrently, for at most two seconds, and returns the leader
	// of the newest term. Cuts do not affect Leader and Stats.
	Leader(ctx context.Context) (Node, bool)
	// Add describes a node with a new id, which asks the others to join when it starts. Remove
	// kills a node and forgets it; its files remain. Neither changes the cluster's membership,
	// which is done through the client.
	Add() (Node, error)
	Remove(id NodeID) error
	// Removed returns the removed nodes in the order of their removal.
	Removed() []Node
	// Kill sends SIGKILL to all the nodes before it waits for any of them to end.
	Kill(ids ...NodeID) error
	// Dial connects to a node's address from the network of the clients, who sign in with Credentials.
	Dial(ctx context.Context, address string) (net.Conn, error)
	Credentials() signin.Credentials

	// Supports reports whether this host supports a kind of fault. If it does not, the methods of
	// that kind return an error that wraps errors.ErrUnsupported.
	Supports(feature Feature) bool
	// Cut drops everything from one node to the other and, unless oneWay is true, everything back.
	// Connections stay open, as when a cable is unplugged.
	Cut(from, to NodeID, oneWay bool) error
	// Partition cuts the links between nodes that share no group. A node in several groups connects
	// them, and a node in no group is isolated. Clients still reach all nodes. Partition replaces
	// all earlier cuts between nodes.
	Partition(groups ...[]NodeID) error
	// Refuse has a node refuse all other nodes, as a firewall that rejects does. Their connections to it break, so it
	// seems dead to them. Clients still reach it. Heal ends it.
	Refuse(id NodeID) error
	// Slow delays everything from one node to the other by delay plus or minus jitter, in order; 0
	// ends it.
	Slow(from, to NodeID, delay, jitter time.Duration) error
	// Lossy drops that percentage of the packets from one node to the other, in steps of 0.01; 0
	// ends it.
	Lossy(from, to NodeID, percent float64) error
	// Bandwidth limits what the node sends and what it receives, each to that many bytes per
	// second; 0 ends it.
	Bandwidth(id NodeID, bytesPerSecond uint64) error
	// Heal ends all faults of all links. It does not affect processes.
	Heal() error
}

// Node is one member's identity and, while it runs, its process. All methods are safe for
// concurrent use.
type Node interface {
	ID() NodeID
	// Endpoint is its HOST:PORT for clients, and RaftAddress that for peers. Only Host.Dial reaches
	// them.
	Endpoint() string
	RaftAddress() string
	// DataDir is its --data-dir, on the Disk if it has one. Disk is nil otherwise.
	DataDir() string
	Disk() Disk
	// LogPaths returns the files with its standard output and standard error, one for each start.
	LogPaths() []string

	// Start starts the process and returns without waiting for it to be ready.
	Start() error
	// WaitReady waits until the node reports that it serves. It fails when the process ends.
	WaitReady(ctx context.Context) error
	// Kill sends SIGKILL and waits until the process has ended. Kill, Pause, Resume and Terminate
	// have no effect on a node that is not running.
	Kill() error
	// Pause sends SIGSTOP and waits until the process has stopped. Resume sends SIGCONT.
	Pause() error
	Resume() error
	// Starve lets its processes run for only a fifth of the time, as under a CPU quota, until ctx ends. Slowdown is
	// 5 meanwhile, and 1 otherwise.
	Starve(ctx context.Context)
	Slowdown() int
	// Terminate sends SIGTERM and waits until the process has ended. It kills the process when ctx
	// is done, which is an error, as is any exit status but 0.
	Terminate(ctx context.Context) error
	// Running reports whether the process was started and has not ended; a paused process is
	// running. PID is its process id, or 0 if it is not running.
	Running() bool
	Paused() bool
	PID() int

	// Outdated reports whether Start runs Options.OldBinary. Upgrade makes later starts run
	// Options.Binary.
	Outdated() bool
	Upgrade()
	// SetBinary and SetEnv change the next Start: the program, and NAME=VALUE pairs added to the environment.
	SetBinary(path string)
	SetEnv(env ...string)
	// SetJoinArgs changes the arguments by which the node finds the others when it has no data.
	SetJoinArgs(args ...string)
	// Move changes its RaftAddress from the next Start on.
	Move() error
	// Run runs another command of the node's program in the node's network, and returns its output,
	// even with an error. It kills the command when ctx is done.
	Run(ctx context.Context, args ...string) (output string, err error)
	// SetClock makes the clock by which the node stamps messages differ from the machine's, now and
	// for later starts; 0 ends it. A running process follows within 50 ms.
	SetClock(offset time.Duration) error
	// Stats asks the kernel and the node's HTTP port. Of the link faults, only Bandwidth affects
	// it. It waits up to two seconds for a node that does not answer, or less if ctx is done
	// earlier.
	Stats(ctx context.Context) (Stats, error)
	// Exits returns how its processes have ended so far, oldest first.
	Exits() []Exit
}

// Stats is the resource usage and the Raft state of one process.
type Stats struct {
	// MemoryBytes is its resident set.
	MemoryBytes int
	// FileDescriptors leaves out the segments of the log.
	FileDescriptors int
	// The fields below are 0 if the process does not answer or does not serve.

	Goroutines int
	// Leads reports that the node considers itself the leader of Term.
	Leads                           bool
	Term, CommitIndex, AppliedIndex uint64
	// SnapshotBytes counts the received bytes of snapshots, SnapshotsInstalled the installed
	// snapshots, and SnapshotsOpened the snapshots opened for other nodes.
	SnapshotBytes, SnapshotsInstalled, SnapshotsOpened uint64
	// FirstLogIndex and LastLogIndex are the ends of its log.
	FirstLogIndex, LastLogIndex uint64
	// SmallQuestions counts those of its read index rounds, and CommitsLearned the commits that it has learned early.
	SmallQuestions, CommitsLearned uint64
	// UnconfirmedReads counts the reads that it has left to clients to confirm, and RepeatedReads the failures.
	UnconfirmedReads, RepeatedReads uint64
	// LogBytes and StoreBytes are the sizes on the disk. FiltersLoading counts the filters that the store is filling.
	LogBytes, StoreBytes, FiltersLoading int
	// HeapGoalBytes is the size at which the heap is collected. CacheBytes are the block cache and the memtables, and
	// ReplyBytes the replies that wait for their clients.
	HeapGoalBytes, CacheBytes, ReplyBytes int
	// Copying and Applying are how long the process has spent on storing entries in its log, and on applying them.
	Copying, Applying time.Duration
}

// Exit is the end of a process.
type Exit struct {
	Started, Ended time.Time
	// Status is the exit status, or -1 if a signal ended it.
	Status int
	// Asked reports that Kill, Terminate, Remove or Close was called. Otherwise the process ended
	// by itself, and its log says why.
	Asked   bool
	LogPath string
}

// Disk is the file system of a node's data directory.
type Disk interface {
	// DataDir is the node's data directory.
	DataDir() string
	// Close unmounts the file system. The node is no longer running.
	Close() error
}

// Options configures a Host.
type Options struct {
	// Binary is the tidemark program to run. OldBinary, if not empty, is an older version that the
	// first nodes run until they are upgraded.
	Binary, OldBinary string
	// Dir is the directory for the nodes' data and logs: Dir/n1/data, Dir/n1/start-1.log, …
	Dir string
	// Nodes is the number of nodes that form the cluster. Prefix is the start of their names; empty
	// means "n".
	Nodes  int
	Prefix string
	// Args follow the arguments that every node gets. Env is added to the environment.
	Args, Env []string
	// Loopback puts the nodes on loopback, with relays between them, even if network namespaces are
	// available.
	Loopback bool
	// Secure gives the nodes certificates, and has clients sign in with an API key. Without it, nodes
	// that are not on loopback run with --insecure.
	Secure bool
	// NewDisk mounts a disk for a node over dir, an existing directory for this node alone. If it
	// is nil, the nodes use the file system of Dir.
	NewDisk func(id NodeID, dir string) (Disk, error)
	// Inspect, if not nil, is called once after the end of each process of a node: before the node
	// starts again or is removed, or by Stop. The data directory is as the process, or a power
	// failure after it, left it. The node waits until Inspect returns. Inspect may run for several
	// nodes concurrently and must not call their methods that start or stop a process.
	Inspect func(Node)
	// Local, if not nil, is a server that all nodes reach.
	Local *Local
	// Logger may be nil.
	Logger *slog.Logger
}
