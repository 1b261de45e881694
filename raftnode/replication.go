package raftnode

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// replication records, on a leader, which members accept its log. A member can answer heartbeats and status calls
// and still refuse every entry. Each member gets a request soon after each Config.restTime, also
// without entries, so the record of an idle cluster is current too.
type replication struct {
	// self is the id of this node.
	self string

	mu      sync.Mutex
	members map[string]replica
}

// replica is what one member did with the log of a term.
type replica struct {
	term uint64
	// accepted is when it last accepted a request. failure is nil if that was the last attempt.
	accepted time.Time
	failure  error
}

// record implements peer.TransportConfig.OnReplicated.
func (r *replication) record(id string, term uint64, failure error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	member := r.members[id]
	if term < member.term {
		return // the goroutines of a former leadership run on for a while
	}
	if term > member.term {
		member = replica{term: term}
	}
	if member.failure = failure; failure == nil {
		member.accepted = time.Now()
	}
	if r.members == nil {
		r.members = map[string]replica{}
	}
	r.members[id] = member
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

// majorityWilling returns nil unless the last attempts have failed for so many servers that no majority is left.
func (r *replication) majorityWilling(servers []raft.Server, term uint64) error {
	return r.majority(servers, term, func(member replica) bool { return member.failure == nil })
}

func (r *replication) majority(servers []raft.Server, term uint64, counts func(replica) bool) error {
	var reasons []string
	for _, server := range servers {
		member := r.of(string(server.ID), term)
		switch {
		case string(server.ID) == r.self, counts(member):
		case member.failure != nil:
			reasons = append(reasons, fmt.Sprintf("%s %v", server.ID, member.failure))
		default:
			reasons = append(reasons, fmt.Sprintf("%s does not answer a request with the log", server.ID))
		}
	}
	if len(servers)-len(reasons) > len(servers)/2 {
		return nil
	}
	return errors.New(strings.Join(reasons, "; "))
}
