package node

import (
	"context"
	"log/slog"
	"net"
	"time"

	"tidemark/fsm"
	"tidemark/housekeeping"
	"tidemark/housekeeping/archive"
	"tidemark/pebblestore"
	"tidemark/raftnode"
	"tidemark/rpc"
	"tidemark/rpc/service"
)

// Config describes a node. Start from DefaultConfig, and set Raft.NodeID, Raft.DataDir, the addresses of
// Raft, Fatal, Listen and NewAPI.
type Config struct {
	// Raft configures the Raft node. At each opening the node binds it to the state machine, and sets
	// its Fatal. It sets Logger and Metrics if they are nil.
	Raft raftnode.Config
	// Store configures the store. The node sets Logger, Fatal and OnBackgroundError if they are nil.
	Store pebblestore.Options
	// StoreDir is the store's directory in Store.FS; empty for StoreDir(Raft.DataDir).
	StoreDir string
	// Archive says where old entries go.
	Archive archive.Config
	// DiskReserve is the free disk space, in bytes, below which the node steps aside; 0 disables that.
	DiskReserve uint64
	// CompactionRoom makes the disk nearly full so many bytes earlier, for a memtable that the reserve is not made for.
	CompactionRoom uint64
	// Volume is the disk that the node watches; nil for VolumeOf(Raft.DataDir).
	Volume Volume
	// ShutdownTimeout bounds the closing of the parts.
	ShutdownTimeout time.Duration
	// Seed returns the seed of the salts in the next log entry. A test that must repeat itself replaces it.
	Seed func() fsm.Seed
	// Logger gets the log of all parts; nil discards it.
	Logger *slog.Logger
	// Fatal ends the process because going on would do harm. It must not return. Parts call it from any
	// goroutine.
	Fatal func(error)

	Hooks
}

// Hooks are how a caller takes part in each opening of a node. There is a new opening after each time that
// the node has stepped aside. Run calls all hooks but Work in its own goroutine, in the order of the fields.
// All but Listen and NewAPI may be nil. An error of a hook ends Run.
type Hooks struct {
	// Listen opens the client port.
	Listen func() (net.Listener, error)
	// Claim locks the data directory, in place of raftnode.Claim.
	Claim func() (*raftnode.Directory, error)
	// BeforeRaft changes the configuration of Raft. The parts are open up to the state machine.
	BeforeRaft func(*Parts, *raftnode.Config) error
	// BeforeHousekeeping changes the options of housekeeping.
	BeforeHousekeeping func(*housekeeping.Options)
	// NewAPI completes the options, and makes the API. The parts are open up to Raft. They are nil for
	// the API of a node that waits for disk space.
	NewAPI func(*Parts, rpc.Options) (API, error)
	// Started says that the client port answers. The parts are nil if the node waits for disk space.
	Started func(*Parts)
	// Work runs while the node serves. The node waits for it to return before it closes the parts.
	Work func(context.Context, *Parts)
	// Stopping says that the context of Run has ended while the node served.
	Stopping func()
}

// API is the service of a node behind its transport. A *rpc.Server is one.
type API interface {
	Service() *service.Service
	// Serve serves a port until Shutdown, and returns nil then.
	Serve(net.Listener) error
	// Shutdown refuses new calls, calls rpc.Options.HandOver, and waits for the calls in flight. When ctx
	// ends, it cuts them off and returns the error of ctx.
	Shutdown(ctx context.Context) error
}

// DefaultConfig returns the defaults, with the reason for each. Raft and the store give their own.
func DefaultConfig() Config {
	cfg := Config{
		Raft:  raftnode.DefaultConfig(),
		Store: pebblestore.DefaultOptions(),
		// This covers what can be written between two checks of the disk, a second apart, and
		// during shutdown: the next log segment (64 MiB), a memtable and the tables of a
		// compaction, and a second of appends at full speed.
		DiskReserve: 256 << 20,
		// Longer than a transfer of leadership (2 s) and the calls in progress.
		ShutdownTimeout: 15 * time.Second,
		Seed:            randomSeed,
	}
	cfg.Raft.AppendEntry = fsm.AppendEntry
	cfg.Raft.TimeOf = fsm.TimeOf
	cfg.Raft.Removes = fsm.Removes
	cfg.Raft.Noop = fsm.Noop{}.Encode()
	return cfg
}

// flushBytes is the disk space that a flush of the store's memory may need.
func (c *Config) flushBytes() uint64 { return 2 * uint64(c.Store.MemtableBytes) }
