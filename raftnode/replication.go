package raftnode

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"tidemark/raftnode/internal/membership"
)

// replication records, on a leader, which members accept its log. A member can answer heartbeats and status calls
// and still refuse every entry. Each member gets a request soon after each Config.restTime, also
// without entries, so the record of an idle cluster is current too.
type replication struct {
	// self is the id of this node.
	self string

	// anyFar says that replica.far is set for a member. It spares each proposal the lock.
	anyFar atomic.Bool

	mu      sync.Mutex
	members map[string]replica
}

// replica is what one member did with the log of a term.
type replica struct {
	term uint64
	// accepted is when it last accepted a request. failure is nil if that was the last attempt.
	accepted time.Time
	failure  error
	// far says that it is getting a snapshot, or entries that were committed long ago.
	far bool
	// slowFrom is the time from which it counts as a member that needs long to catch up, if it is still far then.
	slowFrom time.Time
	// backlog is what it has reported as not applied, and what it was sent since. backlogLimit is 0 until it has
	// reported one. leftBehind says that the brake has given it up.
	backlog, backlogLimit uint64
	leftBehind            bool
}

// isFull reports whether the member wants no more log.
func (m *replica) isFull() bool { return m.backlog >= cmp.Or(m.backlogLimit, unreportedBacklog) }

// unreportedBacklog is how much log a member gets before the leader has asked it, which takes about a second.
const unreportedBacklog = 64 << 20

// farPatience is how long a member may be far behind in the log before writes that need it are refused. After a pause
// of its disk it catches up within milliseconds.
const farPatience = time.Second

func (m *replica) isSlow() bool { return m.far && !time.Now().Before(m.slowFrom) }

// record implements peer.TransportConfig.OnReplicated.
func (r *replication) record(id string, term uint64, failure error) {
	r.update(id, term, func(member *replica) {
		if member.failure = failure; failure == nil {
			member.accepted = time.Now()
		}
	})
}

// recordFar sets replica.far. The member counts as slow once it has been far for patience.
func (r *replication) recordFar(id string, term uint64, far bool, patience time.Duration) {
	if !far && !r.anyFar.Load() {
		return
	}
	r.update(id, term, func(member *replica) {
		if from := time.Now().Add(patience); !member.far || from.Before(member.slowFrom) {
			member.slowFrom = from
		}
		member.far = far
	})
}

func (r *replication) update(id string, term uint64, change func(*replica)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	member := r.members[id]
	if term < member.term {
		return // the goroutines of a former leadership run on for a while
	}
	if term > member.term {
		member = replica{term: term}
	}
	change(&member)
	if r.members == nil {
		r.members = map[string]replica{}
	}
	r.members[id] = member
	anyFar := false
	for _, other := range r.members {
		anyFar = anyFar || other.far && other.term == term
	}
	r.anyFar.Store(anyFar)
}

// of returns the zero value if nothing was sent to the member in term.
func (r *replication) of(id string, term uint64) replica {
	r.mu.Lock()
	defer r.mu.Unlock()
	if member := r.members[id]; member.term == term {
		return member
	}
	return replica{}
}

// fails reports whether the last attempt to send the log to the member failed.
func (r *replication) fails(id string, term uint64) bool { return r.of(id, term).failure != nil }

// majorityAccepted returns nil if a majority of the servers has accepted a request of term since a time.
// Otherwise the error gives the reason for each one that has not.
func (r *replication) majorityAccepted(servers []raft.Server, term uint64, since time.Time) error {
	return r.majority(servers, term, func(member replica) bool { return !member.accepted.Before(since) })
}

// needs reports whether a member is a voter, and the others cannot commit without it.
func (r *replication) needs(c raft.Configuration, id string, term uint64) bool {
	return membership.IsVoter(c, id) && r.majority(membership.Voters(c), term, func(member replica) bool {
		return member.failure == nil && time.Since(member.accepted) < farPatience && !member.isFull()
	}) != nil
}

// majorityNear returns an error if some servers fail, and the majority therefore needs one that is far behind.
func (r *replication) majorityNear(servers []raft.Server, term uint64) error {
	far := false
	err := r.majority(servers, term, func(member replica) bool {
		far = far || member.isSlow()
		return member.failure == nil && !member.isSlow()
	})
	if !far {
		return nil // a failure alone may be over in a moment
	}
	return err
}

func (r *replication) majority(servers []raft.Server, term uint64, counts func(replica) bool) error {
	var reasons []string
	for _, server := range servers {
		member := r.of(string(server.ID), term)
		switch {
		case string(server.ID) == r.self, counts(member):
		case member.failure != nil:
			reasons = append(reasons, fmt.Sprintf("%s %v", server.ID, member.failure))
		case member.far:
			reasons = append(reasons, fmt.Sprintf("%s is still catching up", server.ID))
		default:
			reasons = append(reasons, fmt.Sprintf("%s does not answer a request with the log", server.ID))
		}
	}
	if len(servers)-len(reasons) > len(servers)/2 {
		return nil
	}
	return errors.New(strings.Join(reasons, "; "))
}
