package raftnode

import (
	"context"
	"time"

	"github.com/google/uuid"

	"tidemark"
	"tidemark/raftnode/internal/datadir"
)

// Levels describes the feature levels of the state machine. A level stands for commands that older
// versions do not understand: they would stop at such an entry. The leader therefore raises the
// level only when every member has reported that it supports it. Commands of a level may be
// proposed only once the state machine has that level. The level is part of the log and never
// decreases.
type Levels struct {
	// Supported is the highest level that this program understands.
	Supported uint32
	// InForce returns the level of the state machine.
	InForce func() uint32
	// Raise encodes the command that raises the level.
	Raise func(level uint32) []byte
	// Name encodes the command that gives an id to a cluster that was formed without one. It needs
	// the level NamedFrom. Name is nil if the state machine has no such command.
	Name      func(tidemark.ClusterID) []byte
	NamedFrom uint32
}

// firstLevel is the level of members that do not report one.
const firstLevel = 1

// raiseLevelInterval is how often a leader asks again while a member does not answer or runs an
// older version.
const raiseLevelInterval = time.Second

// raiseLevels raises the cluster to the level that all members support, until that is the level
// that this program supports.
func (n *Node) raiseLevels() {
	levels := &n.cfg.Levels
	if levels.InForce == nil {
		return
	}
	for levels.InForce() < levels.Supported {
		changed := n.LeaderChanged()
		if n.IsLeader() {
			n.raiseLevel()
		}
		select {
		case <-changed:
		case <-time.After(raiseLevelInterval):
		case <-n.ctx.Done():
			return
		}
	}
}

// raiseLevel blocks membership changes meanwhile: the members that it asks must still be all
// members when the level is raised.
func (n *Node) raiseLevel() {
	if n.changes.beginChange(n.ctx) != nil {
		return
	}
	defer n.changes.endChange()
	level := n.commonLevel()
	if level <= n.cfg.Levels.InForce() {
		return
	}
	ctx, cancel := context.WithTimeout(n.ctx, n.cfg.PeerTimeout)
	defer cancel()
	if _, err := n.Propose(ctx, n.cfg.Levels.Raise(level)); err != nil {
		n.failures.Warn(n.logger, "level", "cannot raise the feature level; trying again", "level", level, "error", err)
		return
	}
	n.logger.Info("raised the feature level: all members understand it", "level", level)
}

// commonLevel returns the highest level that all members support, or the level in force if one does
// not answer.
func (n *Node) commonLevel() uint32 {
	c := n.members.configuration()
	infos := n.peers.survey(n.ctx, c)
	level := n.cfg.Levels.Supported
	for _, server := range c.Servers {
		if string(server.ID) == n.cfg.NodeID {
			continue
		}
		info, answered := infos[string(server.ID)]
		if !answered {
			return n.cfg.Levels.InForce()
		}
		level = min(level, max(info.Level, firstLevel))
	}
	return level
}

// understands reports whether a member that supports level may vote in this cluster.
func (l *Levels) understands(level uint32) bool {
	return l.InForce == nil || max(level, firstLevel) >= l.InForce()
}

// firstCommand returns the first command of a leadership. It is a Noop, or it names a restored
// cluster, so that nothing is acknowledged in the history of the parent.
func (c *Config) firstCommand(cluster *datadir.Cluster) []byte {
	if !c.canName() || cluster.ID().IsZero() {
		return c.Noop
	}
	return c.Levels.Name(cluster.ID())
}

// canName reports whether the state machine has no cluster id yet and accepts one.
func (c *Config) canName() bool {
	levels := &c.Levels
	return levels.Name != nil && levels.InForce() >= levels.NamedFrom && c.Machine.Applied().History.Cluster.IsZero()
}

// nameCluster gives the cluster an id if an older version formed it without one, or if it was
// restored from the backup of such a cluster. Once the state machine has the id, the node records
// it in its directory.
func (n *Node) nameCluster() {
	for {
		changed := n.LeaderChanged()
		if known := n.machine.Applied().History.Cluster; !known.IsZero() {
			if err := n.cluster.Learn(known); err != nil {
				n.cfg.Fatal(err)
			}
			return
		}
		if n.cluster.Belongs() && n.cfg.canName() && n.IsLeader() {
			id := n.cluster.ID()
			if id.IsZero() {
				id = tidemark.ClusterID(uuid.New())
			}
			n.proposeName(id)
		}
		select {
		case <-changed:
		case <-time.After(raiseLevelInterval):
		case <-n.ctx.Done():
			return
		}
	}
}

func (n *Node) proposeName(id tidemark.ClusterID) {
	ctx, cancel := context.WithTimeout(n.ctx, n.cfg.PeerTimeout)
	defer cancel()
	if _, err := n.Propose(ctx, n.cfg.Levels.Name(id)); err != nil {
		n.failures.Warn(n.logger, "name", "cannot name the cluster; trying again", "error", err)
	}
}
