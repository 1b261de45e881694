// Package switchboard connects the gateways with each other, in the memory of the leader. It knows who is online, and
// passes on what is never stored: signals, receipts, notices of changed dialogs and questions about sessions.
//
// All that it knows comes from the streams of the gateways that are attached now, and goes with them. A new leader
// therefore begins empty, and is whole when each gateway has found it. The package decides nothing about access.
package switchboard

import (
	"cmp"
	"hash/maphash"
	"slices"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// DefaultSettleTime is longer than a gateway takes to give up a leader that has become silent.
const DefaultSettleTime = 8 * time.Second

// Board is the switchboard of one node. Its methods are safe for concurrent use. Only Serve, ListSessions and
// PassDialogs wait.
type Board struct {
	settleTime time.Duration
	// began is the zero of the clock that gateways go by.
	began time.Time
	desk  newsDesk
	// blocks and polls may be nil.
	blocks BlockStore
	polls  PollStore

	mu sync.Mutex // guards the fields below, and all lines
	// leading is since when the node leads; zero if it does not.
	leading time.Time
	lines   map[*line]struct{}
	// served counts the lines so far.
	served   uint64
	receipts recent[receipt]
	signals  recent[*pb.SignalRequest]
	// users has the sessions of each user, the oldest first.
	users     map[string][]session
	newsTimes newsTimes
	// moved are the users who have come or gone since PassDialogs looked. toldEverybody is by the board's clock.
	moved         map[string]struct{}
	toldEverybody int64
	// asked counts the questions, and answers has those that are open.
	asked   uint64
	answers map[uint64]chan<- answer
}

type session struct {
	line    *line
	id      uint64
	device  string
	began   int64
	unnamed bool
}

// New returns a board. It calls nobody offline during the first settleTime of a leadership; 0 is DefaultSettleTime.
func New(settleTime time.Duration) *Board {
	return &Board{
		settleTime: cmp.Or(settleTime, DefaultSettleTime), began: time.Now(), moved: map[string]struct{}{},
		lines: map[*line]struct{}{}, users: map[string][]session{}, answers: map[uint64]chan<- answer{},
		desk: newsDesk{wake: make(chan struct{}, 1)}, newsTimes: newsTimes{seed: maphash.MakeSeed()},
		receipts: recent[receipt]{life: receiptLife}, signals: recent[*pb.SignalRequest]{life: signalLife},
	}
}

// SetLeading says whether the node leads. It may be called again and again.
func (b *Board) SetLeading(leads bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if !leads {
		b.leading = time.Time{}
	} else if b.leading.IsZero() {
		b.leading = time.Now()
	}
}

func (b *Board) isSettled() bool { return !b.leading.IsZero() && time.Since(b.leading) >= b.settleTime }

// Signal passes a signal to all gateways that have room for it, and returns their number. It keeps the request.
func (b *Board) Signal(signal *pb.SignalRequest) (gateways uint32) {
	size := proto.Size(signal)
	b.mu.Lock()
	defer b.mu.Unlock()
	for l := range b.lines {
		if l.reserve(size) {
			l.next.Signals = append(l.next.Signals, signal)
			gateways++
		}
	}
	return gateways
}

// Presence says with how many devices users are online.
func (b *Board) Presence(users []string) *pb.GetPresenceResponse {
	b.mu.Lock()
	defer b.mu.Unlock()
	reply := &pb.GetPresenceResponse{Complete: b.isSettled()}
	for _, user := range users {
		reply.Users = append(reply.Users, b.presenceOf(user))
	}
	return reply
}

func (b *Board) presenceOf(user string) *pb.Presence {
	return &pb.Presence{User: user, Devices: uint32(len(b.users[user]))}
}

// begin adds a session. Of two with the same device it evicts the older, and else the user's oldest if there are
// too many: first those without a name.
func (b *Board) begin(user string, s session) {
	sessions := append(b.users[user], s)
	s.line.sessions++
	b.notifyLate(user, s)
	s.line.owe(s.line.firstBlocks, user)
	slices.SortStableFunc(sessions, func(x, y session) int { return cmp.Compare(x.began, y.began) })
	same := func(other session) bool { return other.device == s.device }
	out, replaced := slices.IndexFunc(sessions, same), true
	if !slices.ContainsFunc(sessions[out+1:], same) {
		out, replaced = max(0, slices.IndexFunc(sessions, func(other session) bool { return other.unnamed })), false
	}
	if replaced || len(sessions) > s.line.maxDevices {
		evicted := sessions[out]
		evicted.line.next.Evictions = append(evicted.line.next.Evictions,
			&pb.Eviction{Id: evicted.id, User: user, Replaced: replaced})
		evicted.line.sessions--
		evicted.line.notify()
		sessions = slices.Delete(sessions, out, out+1)
	}
	b.setSessions(user, sessions)
}

// CloseSession evicts the session of a device, and reports whether there is one.
func (b *Board) CloseSession(user, device string) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	i := slices.IndexFunc(b.users[user], func(s session) bool { return s.device == device })
	if i < 0 {
		return false
	}
	closed := b.users[user][i]
	closed.line.next.Evictions = append(closed.line.next.Evictions,
		&pb.Eviction{Id: closed.id, User: user, ByOperator: true})
	closed.line.notify()
	b.end(closed.line, user, func(s session) bool { return s.id == closed.id })
	return true
}

// end removes sessions that a user has on a line.
func (b *Board) end(l *line, user string, ends func(session) bool) {
	before := len(b.users[user])
	left := slices.DeleteFunc(b.users[user], func(s session) bool { return s.line == l && ends(s) })
	l.sessions -= before - len(left)
	b.setSessions(user, left)
}

func (b *Board) setSessions(user string, sessions []session) {
	before := len(b.users[user])
	if b.users[user] = sessions; len(sessions) == 0 {
		delete(b.users, user)
		b.desk.want(len(b.users) > 0)
	}
	if (before == 0) != (len(sessions) == 0) {
		b.noteMove(user)
	}
	if len(sessions) != before {
		b.presenceChanged(user)
	}
}

func (b *Board) presenceChanged(user string) {
	topic := tidemark.PresencePrefix + user
	for l := range b.lines {
		if _, watched := l.watches[topic]; watched {
			l.stale[user] = struct{}{}
			l.notify()
		}
	}
}
