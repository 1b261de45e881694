package raftnode

import (
	"cmp"
	"math"
	"sync"
	"time"

	"tidemark/internal/failstop/pause"
	"tidemark/raftnode/internal/membership"
	"tidemark/raftnode/peer"
)

// memberNeeds knows from which entry on the other members need the log. Every node keeps that part of its log,
// because any of them may have to send it as the next leader.
type memberNeeds struct {
	*environment
	members *memberView
	peers   *surveyor
	logs    Logs

	mu    sync.Mutex
	known map[string]need
	// keepUp has the other members that have answered the last survey, and keep up. It is nil before the first one.
	keepUp map[string]bool
	// postponed is why the leader sends this node no snapshot; empty if it has not said so.
	postponed string
}

// need is what one member last reported. The zero value stands for a member that has not answered since this node
// started, and may lack everything.
type need struct {
	// from is the last committed entry that the member has. A leader sends its term with the next entry.
	from uint64
	// leastLag is the fewest entries that the member has lacked lately. It gains on the leader until gainsUntil,
	// unless it sets a new record.
	leastLag   uint64
	gainsUntil time.Time
}

// committedOn returns the last entry that a member has and that no leader will replace.
func committedOn(info *peer.Info) uint64 {
	return max(info.AppliedIndex, min(info.CommitIndex, info.LastIndex))
}

// observe records that the member has the entries up to from, while this node has applied those up to applied.
func (n *need) observe(from, applied uint64, now time.Time) {
	n.from = from
	switch lag := applied - min(applied, from); {
	case lag <= trailingEntries:
		*n = need{from: from}
	case lag < n.leastLag:
		n.leastLag = lag
		n.gainsUntil = now.Add(holdTime)
	case now.After(n.gainsUntil):
		n.leastLag = lag
	}
}

// needsInterval is the longest time between two surveys. An old answer only keeps more of the log.
const needsInterval = 5 * time.Second

// run asks the members until the node stops.
func (m *memberNeeds) run() {
	for pause.For(m.ctx, min(needsInterval, max(m.cfg.SnapshotInterval, m.cfg.checkInterval()))) {
		applied := m.machine.Applied().Index
		m.update(m.peers.survey(m.ctx, m.members.withLeader()), applied)
	}
}

func (m *memberNeeds) update(infos map[string]peer.Info, applied uint64) {
	members := m.members.peers()
	m.mu.Lock()
	defer m.mu.Unlock()
	known := make(map[string]need, len(members))
	for _, member := range members {
		n := m.known[member.ID]
		if info, answered := infos[member.ID]; answered {
			n.observe(committedOn(&info), applied, time.Now())
		}
		known[member.ID] = n
	}
	m.known = known
	m.keepUp, m.postponed = map[string]bool{}, ""
	for id, info := range infos {
		m.keepUp[id] = info.Behind == ""
		m.postponed = cmp.Or(m.postponed, info.PostponedSnapshots[m.cfg.NodeID])
	}
}

// whyPostponed returns why the leader sends this node no snapshot, or "".
func (m *memberNeeds) whyPostponed() string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.postponed
}

// isIndispensable reports whether a member is a voter without which no majority keeps up.
func (m *memberNeeds) isIndispensable(id string) bool {
	c := m.members.configuration()
	voters, others := membership.Voters(c), 0
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, v := range voters {
		if other := string(v.ID); other != id && (other == m.cfg.NodeID || m.keepUp[other]) {
			others++
		}
	}
	return m.keepUp != nil && membership.IsVoter(c, id) && others <= len(voters)/2
}

// neededByVoters returns the first entry that another voter needs. A voter that is away and that the log no longer
// reaches needs none. One that answers still counts, because it may have installed a snapshot since its answer.
func (m *memberNeeds) neededByVoters() uint64 {
	voters, oldest := membership.Voters(m.members.configuration()), m.logs.FirstIndex()
	m.mu.Lock()
	defer m.mu.Unlock()
	first := uint64(math.MaxUint64)
	for _, v := range voters {
		id := string(v.ID)
		from := m.known[id].from
		_, answers := m.keepUp[id]
		if outOfReach := !answers && from > 0 && from < oldest; id != m.cfg.NodeID && !outOfReach {
			first = min(first, from)
		}
	}
	return first
}

// needed implements retention.needed.
func (m *memberNeeds) needed() (byAny, byGaining uint64) {
	members, first := m.members.peers(), m.logs.FirstIndex()
	m.mu.Lock()
	defer m.mu.Unlock()
	byAny, byGaining = math.MaxUint64, math.MaxUint64
	for _, member := range members {
		if member.ID == m.cfg.NodeID {
			continue
		}
		n := m.known[member.ID]
		byAny = min(byAny, n.from)
		// A log that does not reach the member any more would only grow.
		if n.from >= first && time.Now().Before(n.gainsUntil) {
			byGaining = min(byGaining, n.from)
		}
	}
	return byAny, byGaining
}
