package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/fsm"
	"tidemark/node"
	"tidemark/pebblestore"
	"tidemark/raftnode"
	"tidemark/raftnode/logstore"
)

// The functions in this file work on the data directory of a stopped node. They lock it as a
// running node does, so neither can disturb the other.

// Owner identifies the node that a data directory belongs to.
type Owner struct {
	NodeID   string `json:"node_id"`
	LogStore string `json:"log_store"`
}

// ReadOwner returns the owner of a data directory. It changes nothing.
func ReadOwner(dataDir string) (Owner, error) {
	nodeID, kind, err := raftnode.Owner(dataDir)
	if errors.Is(err, fs.ErrNotExist) {
		return Owner{}, fmt.Errorf("%s is not the data directory of a node: %w", dataDir, err)
	}
	return Owner{NodeID: nodeID, LogStore: string(kind)}, err
}

// claim locks the directory of a stopped node.
func claim(dataDir string) (*raftnode.Directory, Owner, error) {
	owner, err := ReadOwner(dataDir)
	if err != nil {
		return nil, owner, err
	}
	directory, err := raftnode.Claim(dataDir, owner.NodeID, logstore.Kind(owner.LogStore))
	return directory, owner, err
}

// Finding is the result of checking one part of the data.
type Finding struct {
	Part   string
	Detail string
	// Err is nil if the part is sound.
	Err error
}

// Check checks the whole data directory of a stopped node: the store with every message, every
// entry of the log, and the small files. It changes nothing. It calls progress, if that is not nil, with how far it is.
// It returns an error if the directory cannot be checked at all.
func Check(dataDir string, logger *slog.Logger, progress func(pebblestore.CheckProgress)) (Owner, []Finding, error) {
	s, err := openStandIn(dataDir)
	if err != nil {
		return Owner{}, nil, err
	}
	store := Finding{Part: "store"}
	store.Err = s.withStore(logger, func(opened *pebblestore.Store) (err error) {
		store.Detail, err = checkStore(opened, progress)
		return err
	})
	findings := append([]Finding{store, checkLog(s.directory, s.owner)}, checkFiles(dataDir)...)
	return s.owner, findings, s.close()
}

// checkFiles has findings only for small files that cannot be used, and for an unfinished recovery. The empty log of
// that would make the best survivor look worst.
func checkFiles(dataDir string) (findings []Finding) {
	for _, err := range raftnode.CheckFiles(dataDir) {
		findings = append(findings, Finding{Part: "file", Err: err})
	}
	if err := raftnode.RefuseRecovering(dataDir); errors.Is(err, raftnode.ErrRecovering) {
		findings = append(findings, Finding{Part: "recovery", Err: err})
	}
	return findings
}

func checkStore(store *pebblestore.Store, progress func(pebblestore.CheckProgress)) (detail string, err error) {
	report, err := store.Check(progress)
	detail = fmt.Sprintf("applied index %d: %d timelines, %d messages, %d cursors in %d tables",
		report.Applied.Index, report.Timelines, report.Messages, report.Cursors, report.Tables)
	if err != nil {
		return detail, err
	}
	archived, err := archivedIn(store)
	return detail + archived.uncheckedDetail(), err
}

func checkLog(directory *raftnode.Directory, owner Owner) Finding {
	var first, last, term uint64
	err := directory.ReadLog(func(entry raftnode.LogEntry) error {
		first, last, term = cmp.Or(first, entry.Index), entry.Index, entry.Term
		return nil
	})
	if _, missing := os.Stat(filepath.Join(directory.Path(), "raft")); err == nil && missing != nil {
		// ReadLog expects no log before the first start, but a restore has written one.
		err = fmt.Errorf("%w: %w", tidemark.ErrCorrupt, missing)
	}
	if err != nil {
		return Finding{Part: "log", Err: err}
	}
	return Finding{
		Part:   "log",
		Detail: fmt.Sprintf("entries %d to %d, the last one of term %d, in %s", first, last, term, owner.LogStore),
	}
}

// ReadLog calls visit for each entry of the Raft log of a stopped node, oldest first. It changes
// nothing, and reads the log as the node would at its start.
func ReadLog(dataDir string, visit func(raftnode.LogEntry) error) (err error) {
	if _, err := ReadOwner(dataDir); err != nil {
		return err
	}
	directory, err := raftnode.ClaimReadOnly(dataDir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, directory.Close()) }()
	return directory.ReadLog(visit)
}

// Recovered is the result of Recover.
type Recovered struct {
	NodeID string
	// Index is the log index from which the node continues.
	Index uint64
	// Archived is in the archive of the former cluster.
	Archived Archived
}

// Recover takes a stopped node whose cluster lost its majority for good, and makes it a member of a cluster that
// consists of the peers. It refuses while a member runs. If the cluster has other members, it calls approve with them.
// If that returns an error, it returns that and changes nothing.
func Recover(
	ctx context.Context, dataDir string, peers []raftnode.Peer, logger *slog.Logger,
	approve func([]raftnode.Probed) error,
) (Recovered, error) {
	return recoverWith(dataDir, logger, func(cfg raftnode.Config, asks bool) ([]raftnode.Peer, error) {
		if !slices.ContainsFunc(peers, func(p raftnode.Peer) bool { return p.ID == cfg.NodeID }) {
			return nil, fmt.Errorf("the peers do not include this node, %s", cfg.NodeID)
		}
		others, err := raftnode.ProbeMembers(ctx, cfg)
		if i := slices.IndexFunc(others, func(m raftnode.Probed) bool { return m.Running }); i >= 0 {
			return nil, fmt.Errorf("a node runs at %s, the address of %s, so a recovery could leave two clusters; "+
				"nothing was changed. If a majority runs, start this node as usual, or use `tidemark rebuild`. "+
				"Otherwise stop every member first", others[i].Address, others[i].ID)
		}
		if err == nil && asks && len(others) > 0 {
			err = approve(others)
		}
		return peers, err
	})
}

// Promote makes a stopped standby a cluster of one. If approve returns an error, it returns that and changes nothing.
func Promote(
	ctx context.Context, dataDir string, logger *slog.Logger, approve func(raftnode.Promotion) error,
) (Recovered, error) {
	return recoverWith(dataDir, logger, func(cfg raftnode.Config, asks bool) ([]raftnode.Peer, error) {
		plan, err := raftnode.PlanPromotion(ctx, cfg)
		switch {
		case err != nil:
			return nil, err
		case asks:
			return nil, approve(plan)
		}
		return []raftnode.Peer{plan.Self}, RefuseAnswering(plan)
	})
}

// RefuseAnswering returns an error if another member answers.
func RefuseAnswering(plan raftnode.Promotion) error {
	if len(plan.Answering) == 0 {
		return nil
	}
	voter := slices.IndexFunc(plan.Answering, func(m raftnode.Peer) bool { return !m.NonVoter })
	if voter < 0 {
		return fmt.Errorf("%s answers, and may be another standby; nothing was changed. "+
			"If it was promoted already, leave it running, and let this machine join it with a new directory. "+
			"Otherwise stop it, and promote only one of the two", plan.Answering[0].ID)
	}
	return fmt.Errorf("the old site still answers, at the address of %s, so a promotion could leave two clusters; "+
		"nothing was changed. Stop every other member first, or %s", plan.Answering[voter].ID, WayBack(plan))
}

// WayBack tells an operator who does not promote the node how it follows its cluster again.
func WayBack(plan raftnode.Promotion) string {
	if plan.Unfinished {
		return "give up the unfinished promotion with `tidemark rebuild`, and start the node with --standby and --join"
	}
	return "start the standby again"
}

// recoverWith opens a stopped node, and recovers it with the members that choose returns. It calls choose twice. The
// first call asks the operator, and has a stand-in, so a refusal or a dry run converts no store. The second call
// follows because an operator may take minutes, and the other members may return meanwhile.
func recoverWith(
	dataDir string, logger *slog.Logger, choose func(cfg raftnode.Config, asks bool) ([]raftnode.Peer, error),
) (_ Recovered, err error) {
	err = withStandIn(dataDir, logger, func(cfg raftnode.Config, _ *pebblestore.Store) error {
		_, err := choose(cfg, true)
		return err
	})
	if err != nil {
		return Recovered{}, err
	}
	directory, owner, err := claim(dataDir)
	if err != nil {
		return Recovered{}, err
	}
	defer func() { err = errors.Join(err, directory.Close()) }()
	p := &node.Parts{Directory: directory}
	if p.Store, err = pebblestore.Open(node.StoreDir(dataDir), offlineOptions(logger)); err != nil {
		return Recovered{}, err
	}
	defer func() { err = errors.Join(err, p.Store.Close()) }()
	p.Machine = fsm.New(p.Store, fsm.Options{Logger: logger})
	cfg := offlineRaftConfig(dataDir, owner, logger, p)
	peers, err := choose(cfg, false)
	if err != nil {
		return Recovered{}, err
	}
	if err := raftnode.Recover(cfg, peers); err != nil {
		return Recovered{}, err
	}
	archived, err := archivedIn(p.Store)
	return Recovered{NodeID: owner.NodeID, Index: p.Machine.Applied().Index, Archived: archived}, err
}

// offlineRaftConfig is for the parts of a stopped node, whose flags are not known.
func offlineRaftConfig(dataDir string, owner Owner, logger *slog.Logger, p *node.Parts) raftnode.Config {
	s := &server{cfg: DefaultConfig(), logger: logger, base: logger}
	s.cfg.NodeID, s.cfg.DataDir, s.cfg.LogStore = owner.NodeID, dataDir, owner.LogStore
	return node.New(s.nodeConfig()).RaftConfig(p)
}

// Relocate gives a stopped node the new Raft addresses of members, and returns the node's name. It
// is for members that moved together and cannot find each other.
func Relocate(dataDir string, addresses map[string]string) (nodeID string, err error) {
	directory, owner, err := claim(dataDir)
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, directory.Close()) }()
	return owner.NodeID, directory.Relocate(addresses)
}

// Rebuild prepares a stopped node, usually a damaged one, to be rebuilt from the others: it removes
// the member from the cluster, and then renames the data directory. It returns the new name. It can
// be repeated after a failure in between.
func Rebuild(ctx context.Context, dataDir, nodeID string, c *client.Client, now time.Time) (moved string, err error) {
	unlock, err := lockForMove(dataDir, nodeID)
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, unlock()) }()
	if err := refuseNamesake(ctx, c, nodeID); err != nil {
		return "", err
	}
	// Only the leader knows whether the node is a member. Any other node may lag, or belong to no
	// cluster yet.
	if _, err := c.Cluster().RemoveMember(ctx, nodeID); err != nil && !errors.Is(err, tidemark.ErrMemberNotFound) {
		return "", fmt.Errorf("remove member %s: %w", nodeID, err)
	}
	moved = filepath.Clean(dataDir) + ".damaged-" + now.UTC().Format("20060102T150405Z")
	if err := os.Rename(dataDir, moved); err != nil { // as for a mount point
		return "", fmt.Errorf("the member is removed; move all files out of its directory yourself: %w", err)
	}
	return moved, nil
}

// refuseNamesake returns an error if a member answers under the name of a stopped node. That member has another data
// directory, as when a promoted cluster has reused a name of the old site.
func refuseNamesake(ctx context.Context, c *client.Client, nodeID string) error {
	members, err := c.Cluster().Members(ctx)
	if err != nil && !errors.Is(err, client.ErrNoCluster) {
		return fmt.Errorf("list the members: %w", err)
	}
	for _, m := range members {
		if m.GetNodeId() == nodeID && m.GetReachable() {
			return fmt.Errorf("the member %s is running at %s, so this directory is not that member's; "+
				"nothing was changed. Move the directory aside yourself", nodeID, m.GetRaftAddress())
		}
	}
	return nil
}

// lockForMove keeps the node from starting meanwhile. A directory whose NODE file is damaged cannot
// be claimed, but can be moved.
func lockForMove(dataDir, nodeID string) (unlock func() error, err error) {
	if _, err := os.Stat(dataDir); err != nil {
		return nil, err
	}
	directory, owner, err := claim(dataDir)
	switch {
	case err == nil && owner.NodeID != nodeID:
		err = fmt.Errorf("%w: %s belongs to node %s, not %s", tidemark.ErrForeignData, dataDir, owner.NodeID, nodeID)
		return nil, errors.Join(err, directory.Close())
	case err == nil:
		return directory.Close, nil
	case errors.Is(err, tidemark.ErrCorrupt), errors.Is(err, fs.ErrNotExist):
		return func() error { return nil }, nil
	}
	return nil, err
}

// offlineOptions are for the store of a stopped node, whose flags are not known.
func offlineOptions(logger *slog.Logger) pebblestore.Options {
	options := pebblestore.DefaultOptions()
	options.Logger = logger
	// A store drops saved filters that exceed this limit, and the node's next start would be slow without them.
	options.FilterBytes = max(options.FilterBytes, int64(memoryOfMachine()/4))
	return options
}
