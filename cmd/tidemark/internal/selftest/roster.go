package selftest

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// silence is how long a member may answer no read before it counts as silent.
const silence = time.Second

// member is a node that serves clients. roster.mu guards all fields but id.
type member struct {
	id string
	// address is the last one that it has advertised.
	address string
	// remove ends all calls to it, and leave those at its present address.
	remove, leave context.CancelFunc
	// answered is when it last answered a linearizable read.
	answered time.Time
	// started is when its process started, or zero if it has not said so yet.
	started time.Time

	// The final check has read readBack messages from it, the last one at progressed. problem holds the check up.
	readBack   int64
	progressed time.Time
	problem    error
	checked    bool
}

// roster is what the run knows about the cluster's nodes. Its methods may be called concurrently.
type roster struct {
	// ctx is the parent of each member's context.
	ctx context.Context

	mu      sync.Mutex
	history tidemark.History
	leader  string
	term    uint64
	// members and standbys are those of a status with the commit index.
	members  map[string]*member
	standbys []string
	index    uint64
	// written is the endpoint that took the last write.
	written string
	// known has each member that a status has ever listed. A slow status can list earlier members again, so only the
	// first and the present list say who has joined and left.
	known []string
	// faults lacks the silences that still last, and the members that have left.
	faults faults
}

// compareHistory returns the first history that a node has named, and whether h agrees with it.
func (o *roster) compareHistory(h tidemark.History) (first tidemark.History, same bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if h.Cluster.IsZero() || h.Epoch == 0 { // a node without data, or a cluster that has no name yet
		return o.history, true
	}
	o.history = cmp.Or(o.history, h)
	return o.history, o.history == h
}

// learnLeader takes the leader from a status, unless it is of an earlier term.
func (o *roster) learnLeader(status *pb.StatusResponse) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if status.GetLeaderId() != "" && status.GetTerm() >= o.term {
		if o.leader != "" && status.GetTerm() > o.term {
			o.faults.add(Elected, status.GetLeaderId(), 0)
		}
		o.leader, o.term = status.GetLeaderId(), status.GetTerm()
	}
}

// learnStart notices a restart of the node that has sent a status. A quick restart causes no silence.
func (o *roster) learnStart(status *pb.StatusResponse) {
	o.mu.Lock()
	defer o.mu.Unlock()
	m, started := o.members[status.GetNodeId()], status.GetStartedAt().AsTime()
	if m != nil && started.After(m.started) {
		if !m.started.IsZero() {
			o.faults.add(Restarted, m.id, 0)
		}
		m.started = started
	}
}

// learnMembers takes the members from a status, unless its node is behind. It calls added for each new one.
func (o *roster) learnMembers(status *pb.StatusResponse, added func(context.Context, *member)) {
	o.mu.Lock()
	defer o.mu.Unlock()
	behind := status.GetNotServingReason() != "" || status.GetCommitIndex() < o.index
	if len(status.GetMembers()) == 0 || behind && len(o.members) > 0 {
		return
	}
	former := o.members
	o.members, o.standbys, o.index = map[string]*member{}, nil, status.GetCommitIndex()
	for _, listed := range status.GetMembers() {
		id := listed.GetNodeId()
		if listed.GetStandby() {
			o.standbys = append(o.standbys, id)
			continue
		}
		m := former[id]
		if m == nil {
			ctx, remove := context.WithCancel(o.ctx)
			m = &member{id: id, remove: remove, leave: func() {}, answered: time.Now(), progressed: time.Now()}
			added(ctx, m)
			if len(former) > 0 && !slices.Contains(o.known, id) {
				o.faults.add(Joined, id, 0)
			}
			o.known = union(o.known, []string{id})
		}
		if address := listed.GetClientAddress(); address != "" && address != m.address {
			m.address = address
			m.leave()
		}
		o.members[id] = m
	}
	for id, m := range former {
		if o.members[id] == nil {
			m.remove()
			o.faults.addSilence(m)
		}
	}
}

// addressesOf returns where to look for a member: at the address that it advertises, and at the endpoints that no
// member advertises, such as tunnels. It calls leave when the member advertises another address.
func (o *roster) addressesOf(m *member, endpoints []string, leave context.CancelFunc) []string {
	o.mu.Lock()
	defer o.mu.Unlock()
	m.leave = leave
	addresses := slices.DeleteFunc(slices.Clone(endpoints), func(endpoint string) bool { return o.at(endpoint) != nil })
	if m.address == "" {
		m.problem = errors.New("no other member reaches it, so its address is unknown")
		return addresses
	}
	return append([]string{m.address}, addresses...)
}

// at returns the member that advertises an address, or nil. The caller holds mu.
func (o *roster) at(address string) *member {
	for _, m := range o.members {
		if m.address == address {
			return m
		}
	}
	return nil
}

// nameOf returns the id of the member at an endpoint, or else the endpoint.
func (o *roster) nameOf(endpoint string) string {
	o.mu.Lock()
	defer o.mu.Unlock()
	if m := o.at(endpoint); m != nil {
		return m.id
	}
	return endpoint
}

func (o *roster) wroteAt(endpoint string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.written = endpoint
}

// writer names the node that takes the writes.
func (o *roster) writer() string {
	o.mu.Lock()
	written, leader := o.written, o.leader
	o.mu.Unlock()
	if written == "" {
		return cmp.Or(leader, "the leader")
	}
	return o.nameOf(written)
}

func (o *roster) answered(m *member) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.faults.addSilence(m)
	m.answered = time.Now()
}

// faultsSoFar returns the faults that the run has seen, with the silences that still last.
func (o *roster) faultsSoFar() faults {
	o.mu.Lock()
	defer o.mu.Unlock()
	seen := append(faults{}, o.faults...)
	for _, id := range o.known {
		if m := o.members[id]; m != nil {
			seen.addSilence(m)
		} else {
			seen.add(Left, id, 0)
		}
	}
	return seen
}

// hinder notes why the final check of a member does not advance.
func (o *roster) hinder(m *member, problem error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	m.problem = problem
}

// update changes the fields of a member.
func (o *roster) update(m *member, change func(*member)) {
	o.mu.Lock()
	defer o.mu.Unlock()
	change(m)
}

// view is the roster at one moment.
type view struct {
	// leader is empty if it is silent: the cluster may have another one by now.
	leader           string
	silent, standbys []string
	// members are copies, in the order of their ids.
	members []member
}

func (o *roster) view() view {
	o.mu.Lock()
	defer o.mu.Unlock()
	v := view{standbys: o.standbys}
	for _, id := range slices.Sorted(maps.Keys(o.members)) {
		m := o.members[id]
		v.members = append(v.members, *m)
		if time.Since(m.answered) >= silence {
			v.silent = append(v.silent, id)
		} else if id == o.leader {
			v.leader = id
		}
	}
	return v
}
