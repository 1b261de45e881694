package raftnode

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/hashicorp/raft"

	"tidemark"
	"tidemark/internal/raftlog/cluster"
	"tidemark/raftnode/internal/datadir"
	"tidemark/raftnode/internal/proposer"
	"tidemark/raftnode/peer"
)

// Levels describes the feature levels of the state machine. A level stands for commands at which a program with a lower
// one would stop. The leader therefore raises the level only as far as all members support it. Commands of a level may
// be proposed only once the state machine has that level. The level is part of the log and never decreases.
type Levels struct {
	// Supported is the highest level that this program understands.
	Supported uint32
	// Base is the level that every member must support. While a majority answers, a silent member is taken to
	// support it, so that it cannot keep them from serving. One that does not stops at the entry that raises the level.
	Base uint32
	// InForce returns the level of the state machine.
	InForce func() uint32
	// Raise encodes the command that raises the level.
	Raise func(level uint32) []byte
	// Name encodes the command that gives an id to a cluster that was formed without one. It needs
	// the level NamedFrom. Name is nil if the state machine has no such command.
	Name      func(tidemark.ClusterID) []byte
	NamedFrom uint32
}

// raiseLevelInterval is how often a leader asks again while a member does not answer or supports
// only a lower level.
const raiseLevelInterval = time.Second

// upgrader brings the replicated state up to what all members understand: its feature level, and its cluster id.
type upgrader struct {
	*environment
	proposer *proposer.Proposer
	cluster  *datadir.Cluster
	leader   *leaderView
	members  *memberView
	changes  *memberChanges
	peers    *surveyor
}

// raiseLevels raises the cluster to the level that all members support, until that is the level
// that this program supports.
func (u *upgrader) raiseLevels() {
	levels := &u.cfg.Levels
	if levels.InForce == nil {
		return
	}
	for levels.InForce() < levels.Supported {
		changed := u.leader.changes()
		if u.proposer.Accepts() {
			u.raiseLevel()
		}
		select {
		case <-changed:
		case <-time.After(raiseLevelInterval):
		case <-u.ctx.Done():
			return
		}
	}
}

// raiseLevel blocks membership changes meanwhile: the members that it asks must still be all
// members when the level is raised.
func (u *upgrader) raiseLevel() {
	if u.changes.beginChange(u.ctx) != nil {
		return
	}
	defer u.changes.endChange()
	level := u.commonLevel()
	if level <= u.cfg.Levels.InForce() {
		return
	}
	ctx, cancel := context.WithTimeout(u.ctx, u.cfg.PeerTimeout)
	defer cancel()
	if _, err := u.proposer.Propose(ctx, u.cfg.Levels.Raise(level)); err != nil {
		u.failures.Warn(u.logger, "level", "cannot raise the feature level; trying again", "level", level, "error", err)
		return
	}
	u.logger.Info("raised the feature level: all members understand it", "level", level)
}

// commonLevel returns the highest level that all members support, or at most Levels.Base if one does not answer.
func (u *upgrader) commonLevel() uint32 {
	c := u.members.configuration()
	infos := u.peers.survey(u.ctx, c)
	infos[u.cfg.NodeID] = peer.Info{Level: u.cfg.Levels.Supported}
	return u.cfg.Levels.common(c, infos)
}

// common is commonLevel for the answers of a survey. It is 0 unless a majority of the voters has answered: the entry
// would wait in the log, and might stop that majority when it returns.
func (l *Levels) common(c raft.Configuration, infos map[string]peer.Info) uint32 {
	level, lead := l.Supported, 0
	for _, server := range c.Servers {
		info, answered := infos[string(server.ID)]
		vote := 1
		if !answered {
			info.Level, vote = l.Base, -1
		}
		if server.Suffrage == raft.Voter {
			lead += vote
		}
		level = min(level, info.Level)
	}
	if lead <= 0 {
		return 0
	}
	return level
}

// notServing returns an error if a member that answers keeps the cluster below Base.
func (l *Levels) notServing(members []cluster.Member, infos map[string]peer.Info) error {
	if l.InForce == nil || l.InForce() >= l.Base {
		return nil
	}
	for _, m := range members {
		if m.Reachable && infos[m.ID].Level < l.Base {
			return fmt.Errorf("%s runs version %s, which is too old to serve beside this one; upgrade all nodes",
				m.ID, m.Version)
		}
	}
	return nil
}

// heldBy says which members keep the cluster below the level that this program supports. It is empty if none does.
func (l *Levels) heldBy(members []cluster.Member, infos map[string]peer.Info) string {
	if l.InForce == nil || l.InForce() >= l.Supported {
		return ""
	}
	var reasons []string
	for _, m := range members {
		name := m.ID
		if m.Standby {
			name = "the standby " + m.ID
		}
		if !m.Reachable {
			reasons = append(reasons, name+" does not answer")
		} else if level := infos[m.ID].Level; level < l.Base {
			reasons = append(reasons, name+" runs version "+m.Version+", which is too old to serve beside this one")
		} else if level < l.Supported {
			reasons = append(reasons, name+" runs version "+m.Version)
		}
	}
	if len(reasons) == 0 {
		return ""
	}
	return fmt.Sprintf("the cluster stays at feature level %d of %d: %s",
		l.InForce(), l.Supported, strings.Join(reasons, ", "))
}

// understands reports whether a member that supports level may vote in this cluster.
func (l *Levels) understands(level uint32) bool {
	return l.InForce == nil || level >= l.InForce()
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

// nameCluster gives the cluster an id if its data is from below Levels.NamedFrom, and has none. Once the state machine
// has the id, the node records it in its directory.
func (u *upgrader) nameCluster() {
	for {
		changed := u.leader.changes()
		if known := u.machine.Applied().History.Cluster; !known.IsZero() {
			if err := u.cluster.Learn(known); err != nil {
				u.cfg.Fatal(err)
			}
			return
		}
		if u.cluster.Belongs() && u.cfg.canName() && u.proposer.Accepts() {
			id := u.cluster.ID()
			if id.IsZero() {
				id = tidemark.ClusterID(uuid.New())
			}
			u.proposeName(id)
		}
		select {
		case <-changed:
		case <-time.After(raiseLevelInterval):
		case <-u.ctx.Done():
			return
		}
	}
}

func (u *upgrader) proposeName(id tidemark.ClusterID) {
	ctx, cancel := context.WithTimeout(u.ctx, u.cfg.PeerTimeout)
	defer cancel()
	if _, err := u.proposer.Propose(ctx, u.cfg.Levels.Name(id)); err != nil {
		u.failures.Warn(u.logger, "name", "cannot name the cluster; trying again", "error", err)
	}
}
