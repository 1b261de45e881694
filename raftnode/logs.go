package raftnode

import (
	"path/filepath"
	"time"

	"github.com/hashicorp/raft"

	"tidemark/raftnode/internal/datadir"
	"tidemark/raftnode/logstore"
)

// Logs is a node's Raft log together with its term and vote. *logstore.Store implements it and
// documents each method. The simulation has its own implementation on a simulated disk.
type Logs interface {
	Log() raft.LogStore
	Stable() raft.StableStore
	FirstIndex() uint64
	LastIndex() uint64
	Term(index uint64) (term uint64, ok bool, err error)
	SnapshotInstalled(index, term uint64) (conflict bool, err error)
	Reset() error
	StoreUnsynced(logs []*raft.Log) error
	AwaitSynced(index uint64) error
	Synced(index uint64) uint64
	Busy() time.Duration
	DiskBytes() (int64, error)
	Close() error
}

// openLogStore is the default of Config.OpenLogs.
func openLogStore(o logstore.Options) (Logs, error) {
	store, err := logstore.Open(o)
	if err != nil {
		return nil, err // not a Logs that holds a nil pointer
	}
	return store, nil
}

// openLog opens the node's log store. The store must exist if the node has ever belonged to a
// cluster.
func openLog(cfg *Config, dir *Directory) (Logs, error) {
	mustExist, err := hasTakenPart(cfg.Machine, dir)
	if err != nil {
		return nil, err
	}
	return openLogIn(dir, cfg, mustExist)
}

// openLogIn opens the log store in dir. The store never deletes entries from the front of the log
// before the state machine has made them durable.
func openLogIn(dir *Directory, cfg *Config, mustExist bool) (Logs, error) {
	machine, metrics := cfg.Machine, cfg.Metrics
	return cfg.OpenLogs(logstore.Options{
		Kind:         cfg.LogStore,
		Dir:          filepath.Join(dir.Path(), datadir.RaftDir),
		SegmentBytes: cfg.LogSegmentBytes,
		MustExist:    mustExist,
		Logger:       cfg.Logger,
		Durable:      machine.DurableIndex,
		Fatal:        cfg.Fatal,
		OnAppend: func(_, bytes int, took time.Duration) {
			metrics.logAppendBytes.Add(float64(bytes))
			metrics.logAppendSeconds.Observe(took.Seconds())
		},
		OnStableWrite: func(took time.Duration) { metrics.voteSeconds.Observe(took.Seconds()) },
	})
}
