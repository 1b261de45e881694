package raftnode

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/hashicorp/raft"

	"tidemark"
	"tidemark/raftnode/internal/datadir"
	"tidemark/raftnode/internal/membership"
	"tidemark/raftnode/internal/standby"
)

// ErrRecovering is returned by Open after a Recover that has failed or crashed halfway.
var ErrRecovering = datadir.ErrRecovering

// RefuseRecovering returns an error that wraps ErrRecovering if Open would. It changes nothing.
func RefuseRecovering(dataDir string) error {
	_, unfinished, err := datadir.ReadRecovery(dataDir)
	if unfinished {
		return fmt.Errorf("%w: %s", ErrRecovering, dataDir)
	}
	return err
}

// Recover makes this node, alone or with others, the start of a new cluster after the majority of
// the old one is lost. No process may use the data directory meanwhile. Recover applies the whole
// log, including entries that were never known to be committed, replaces the members by peers, and
// empties the log. Open then continues from there.
//
// Writes that only the lost nodes had acknowledged are lost. Choose the survivor with the longest
// log. No other old node may start with its old data directory again: two of them could elect a
// leader by the old membership. The recovery of a standby is a promotion: the node then tells the
// old members, and they stop; see Fence.
//
// Recover fails if a process uses the directory, if there is no state to recover, or if peers does
// not name this node as a voter. A crash leaves the old node, the recovered one, or one that Open
// refuses with ErrRecovering. In each case Recover can be called again.
func Recover(cfg Config, peers []Peer) (err error) {
	configuration, err := checkPeers(peers)
	if err != nil {
		return err
	}
	if !membership.IsVoter(configuration, cfg.NodeID) {
		return fmt.Errorf("%w: peers does not name this node, %s, as a voter", tidemark.ErrMembershipUnsafe, cfg.NodeID)
	}
	return withStoppedNode(&cfg, func(dir *Directory, logs Logs) error {
		return rewrite(&cfg, dir, logs, configuration)
	})
}

// withStoppedNode completes cfg, and calls use with the directory and the log of a node that can be recovered.
func withStoppedNode(cfg *Config, use func(*Directory, Logs) error) (err error) {
	if cfg.RaftListen == "" {
		cfg.RaftListen = "none"
	}
	cfg.InitialCluster = nil
	if err := cfg.check(); err != nil {
		return err
	}
	dir := cfg.Directory
	if dir == nil {
		if dir, err = datadir.ClaimExisting(cfg.DataDir, cfg.NodeID, cfg.LogStore); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, dir.Close()) }()
	}
	if err := standby.RefuseSuperseded(dir.Path()); err != nil {
		return err
	}
	switch cluster, err := datadir.OpenCluster(dir.Path(), cfg.Machine.Applied().History.Cluster); {
	case errors.Is(err, ErrDamagedFile): // the log names the cluster too
	case err != nil:
		return err
	case cluster.Restored() != "" && cluster.ID().IsZero():
		return fmt.Errorf("%s holds a restored backup whose cluster has not formed yet: "+
			"to form it with other members, restore the backup again", dir.Path())
	}
	logs, err := openLog(cfg, dir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, logs.Close()) }()
	if err := checkStart(logs, cfg.Machine); err != nil {
		return err
	}
	if logs.LastIndex() == 0 && cfg.Machine.Applied().Index == 0 {
		return fmt.Errorf("%s holds no state to recover: start a new cluster in its place", dir.Path())
	}
	return use(dir, logs)
}

// rewrite replaces the members and empties the log. The order makes it crash-safe: the record that
// explains a missing log is durable before the log goes.
func rewrite(cfg *Config, dir *Directory, logs Logs, configuration raft.Configuration) error {
	if err := replaceMembers(cfg, dir, logs, configuration); err != nil {
		return err
	}
	if err := logs.Reset(); err != nil {
		return fmt.Errorf("empty the log: %w", err)
	}
	// Nodes with new data directories may join under any id.
	err := os.Remove(filepath.Join(dir.Path(), datadir.RegistryFile))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("forget the old members: %w", err)
	}
	if err := clearDamage(cfg, dir.Path(), func(f smallFile) bool { return f.removedByRecover }); err != nil {
		return err
	}
	if err := datadir.AcceptRolledBack(dir.Path()); err != nil {
		return err
	}
	// While the standby still has its mark, or its promotion could not be repeated.
	if err := datadir.FinishRecovery(dir.Path()); err != nil {
		return err
	}
	if err := standby.Forget(dir.Path()); err != nil {
		return fmt.Errorf("forget the standbys: %w", err)
	}
	cfg.Logger.Warn("recovered this node after the majority was lost", "node_id", cfg.NodeID,
		"index", cfg.Machine.Applied().Index, "members", len(configuration.Servers))
	return nil
}

// replaceMembers applies the whole log, and then stores the new members with the new epoch.
func replaceMembers(cfg *Config, dir *Directory, logs Logs, configuration raft.Configuration) error {
	step, err := epochStep(cfg, dir, logs)
	if err != nil {
		return err
	}
	recovery, err := recoveryOf(dir, logs, cfg.Machine)
	if err != nil {
		return err
	}
	if err := datadir.RecordRecovery(dir.Path(), recovery); err != nil {
		return err
	}
	a, err := replayAll(cfg, logs)
	if err != nil {
		return err
	}
	if err := cfg.Machine.Sync(); err != nil {
		return fmt.Errorf("make the state machine durable: %w", err)
	}
	a.Membership, a.MembershipIndex, a.InstalledIndex = raft.EncodeConfiguration(configuration), a.Index, a.Index
	if !a.History.Cluster.IsZero() {
		// The new history lacks what only the lost nodes had acknowledged. A second attempt keeps the epoch of the
		// first, because the next one may be that of a promoted standby.
		recovery.Epoch = cmp.Or(recovery.Epoch, a.History.Epoch+step)
		if err := datadir.RecordRecovery(dir.Path(), recovery); err != nil {
			return err
		}
		if err := recordPromotion(cfg, dir, logs, recovery.Epoch); err != nil {
			return err
		}
		a.History.Epoch = recovery.Epoch
	}
	if err := cfg.Machine.SetMembership(a); err != nil {
		return fmt.Errorf("write the new membership: %w", err)
	}
	return nil
}

// recoveryOf returns the record of a stopped node's unfinished recovery, or else that with which one would begin.
func recoveryOf(dir *Directory, logs Logs, machine StateMachine) (datadir.Recovery, error) {
	if r, _, err := datadir.ReadRecovery(dir.Path()); err != nil || r.Membership != nil {
		return r, err
	}
	// After a crash, only the log may have the members.
	applied := machine.Applied()
	for index := logs.LastIndex(); index > applied.Index; index-- {
		var entry raft.Log
		if err := logs.Log().GetLog(index, &entry); err != nil {
			return datadir.Recovery{}, fmt.Errorf("read log entry %d: %w", index, err)
		}
		if entry.Type == raft.LogConfiguration {
			return datadir.Recovery{Membership: entry.Data}, nil
		}
	}
	return datadir.Recovery{Membership: applied.Membership}, nil
}

// epochStep returns by how much a recovery raises the epoch. Somebody at the old site may recover a voter too, unaware
// of a promotion. A standby skips that number, so that nodes and clients can tell the two histories apart.
// It also skips one for each non-voter that joined before it, because that may be a standby which is promoted too.
func epochStep(cfg *Config, dir *Directory, logs Logs) (uint32, error) {
	if _, marked, err := standby.ReadMark(dir.Path()); err != nil || !marked {
		return 1, err
	}
	members, err := lastMembers(dir, logs, cfg.Machine)
	step := uint32(2)
	for _, m := range members {
		if m.ID == cfg.NodeID {
			break
		}
		if m.NonVoter {
			step++
		}
	}
	return step, err
}

// Peer is a member of the cluster that Recover starts.
type Peer struct {
	ID, Address string
	NonVoter    bool
}

// checkPeers returns an error if peers cannot be the members of a cluster.
func checkPeers(peers []Peer) (c raft.Configuration, err error) {
	ids, addresses, votes := map[string]bool{}, map[string]bool{}, 0
	for _, p := range peers {
		switch {
		case p.ID == "" || p.Address == "":
			return c, tidemark.Invalid("peers", "has an empty id or address")
		case ids[p.ID]:
			return c, tidemark.Invalid("peers", "names %s twice", p.ID)
		case addresses[p.Address]:
			return c, tidemark.Invalid("peers", "gives the address %s twice", p.Address)
		}
		ids[p.ID], addresses[p.Address] = true, true
		suffrage := raft.Nonvoter
		if !p.NonVoter {
			suffrage = raft.Voter
			votes++
		}
		c.Servers = append(c.Servers, membership.Server(p.ID, p.Address, suffrage))
	}
	if votes == 0 {
		return c, errors.Join(tidemark.ErrMembershipUnsafe, tidemark.Invalid("peers", "names no voter"))
	}
	return c, nil
}
