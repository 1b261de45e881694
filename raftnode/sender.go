package raftnode

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"tidemark/internal/failstop/pause"
	"tidemark/raftnode/peer"
)

// sender is the transport that Raft sees. The library decides from its own counters what it sends to a member.
// sender corrects that by what the member has, and by what its link carries.
type sender struct {
	*peer.Transport
	// ctx ends when the node stops.
	ctx         context.Context
	members     *memberView
	peers       *surveyor
	logs        Logs
	logger      *slog.Logger
	replication *replication
	deliveries  *deliveries

	// portions holds a *portion for each member. spared holds the index at which a member was last spared a snapshot.
	portions, spared sync.Map
}

// AppendEntries implements raft.Transport. The library continues after the entries that are left in args.
func (s *sender) AppendEntries(id raft.ServerID, target raft.ServerAddress,
	args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	if len(args.Entries) > 0 && s.holdBack(string(id), string(target), args) {
		// The library goes back to the beginning of the log, finds it cut, and sends a snapshot.
		*resp = raft.AppendEntriesResponse{Term: args.Term, NoRetryBackoff: true}
		return nil
	}
	err := s.sendPortion(id, target, args, resp)
	if err == nil && resp.Success && len(args.Entries) > 0 {
		s.replication.update(string(id), args.Term, func(member *replica) {
			for _, entry := range args.Entries {
				member.backlog += uint64(len(entry.Data))
			}
		})
	}
	// A heartbeat has no commit index.
	if err == nil && resp.Success && args.LeaderCommitIndex > 0 {
		has := args.PrevLogEntry + uint64(len(args.Entries))
		far := has+trailingEntries < args.LeaderCommitIndex
		s.replication.recordFar(string(id), args.Term, far, farPatience)
		if !far {
			s.deliveries.caughtUp(string(id))
		}
	}
	return err
}

func (s *sender) sendPortion(id raft.ServerID, target raft.ServerAddress,
	args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	if len(args.Entries) <= 1 {
		return s.Transport.AppendEntries(id, target, args, resp)
	}
	known, ok := s.portions.Load(id)
	if !ok {
		known, _ = s.portions.LoadOrStore(id, &portion{bytes: firstPortion})
	}
	p := known.(*portion)
	args.Entries = s.extended(args.Entries, args.LeaderCommitIndex, p.extension())
	offered := len(args.Entries)
	args.Entries = p.of(args.Entries)
	start := time.Now()
	err := s.Transport.AppendEntries(id, target, args, resp)
	if err == nil {
		p.sent(args.Entries, len(args.Entries) < offered, time.Since(start))
	}
	return err
}

// maxSmallEntries is how many entries a request may have if they are small. A peer accepts 5,000.
const maxSmallEntries = 1024

// extended adds committed entries, up to bytes in all, to a request that the library has filled with small ones. A
// member gets one request for each round trip. A distant one would otherwise fall behind a leader that makes a few
// hundred entries a second.
func (s *sender) extended(entries []*raft.Log, commit uint64, bytes int) []*raft.Log {
	if len(entries) < maxAppendEntries {
		return entries
	}
	size := 0
	for _, entry := range entries {
		size += len(entry.Data)
	}
	next := entries[len(entries)-1].Index + 1
	for ; next <= commit && size < bytes && len(entries) < maxSmallEntries; next++ {
		entry := new(raft.Log)
		if s.logs.Log().GetLog(next, entry) != nil {
			break // the library meets the error with its next request
		}
		entries = append(entries, entry)
		size += len(entry.Data)
	}
	return entries
}

// A request has five seconds, and the library puts up to 16 MiB into it. On a slow link that would never arrive.
const (
	firstPortion = 1 << 20
	leastPortion = 64 << 10
	// A portion doubles after a request that took less than quickRequest, and halves after one that took twice as long.
	quickRequest = 1500 * time.Millisecond
)

// portion is how many bytes of entries a member gets in one request.
type portion struct {
	mu    sync.Mutex
	bytes int
	// last is the size of the last request that arrived, and took its time.
	last int
	took time.Duration
}

// A request that takes less than nearRequest has no need for more entries, and one above farRequest no room.
const nearRequest, farRequest = 25 * time.Millisecond, 1200 * time.Millisecond

// extension returns the size up to which a request gets more entries than the library allows.
func (p *portion) extension() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.took < nearRequest || p.took > farRequest {
		return 0
	}
	return min(2*p.last, firstPortion)
}

// of returns the first entries that fit, and at least one.
func (p *portion) of(entries []*raft.Log) []*raft.Log {
	p.mu.Lock()
	defer p.mu.Unlock()
	room := p.bytes
	for i, entry := range entries {
		if room -= len(entry.Data); room < 0 {
			return entries[:max(i, 1)]
		}
	}
	return entries
}

// sent adapts the portion to the time that a request took. shortened says that more entries were waiting.
func (p *portion) sent(entries []*raft.Log, shortened bool, took time.Duration) {
	size := 0
	for _, entry := range entries {
		size += len(entry.Data)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.last = size
	p.took = took
	switch {
	case took > 2*quickRequest:
		p.bytes = max(size/2, leastPortion)
	case took < quickRequest && shortened:
		p.bytes = max(p.bytes, 2*size)
	}
}

var errLeadsNoMore = errors.New("this node no longer sends the log to the member")

// InstallSnapshot implements raft.Transport. It sends nothing to a member that can continue from the log. The library
// does not know that if the answer to a snapshot was lost, or if another node has sent one meanwhile.
func (s *sender) InstallSnapshot(id raft.ServerID, target raft.ServerAddress,
	args *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse, data io.Reader) error {
	s.replication.recordFar(string(id), args.Term, true, 0)
	stream, ours := data.(*snapshotStream)
	if !ours {
		return s.Transport.InstallSnapshot(id, target, args, resp, data)
	}
	defer s.deliveries.register(string(id), stream)()
	info, answered := s.awaitIdle(string(id), string(target), args.Term)
	if !s.members.sends(string(id), string(target), args.Term) {
		return errLeadsNoMore // the member would read the whole snapshot before it refuses it
	}
	has := committedOn(&info)
	member := s.replication.of(string(id), args.Term)
	if !answered || info.Term > args.Term || (member.leftBehind && member.isFull()) || !s.spares(id, has) {
		defer s.replication.update(string(id), args.Term, func(member *replica) { member.backlog = 0 })
		return s.deliveries.send(receiver{string(id), string(target), args.Term}, args, resp, stream)
	}
	s.logger.Info("a member needs no snapshot, because the log reaches it", "peer", string(id), "index", has)
	// The library continues after this index, and counts it as stored there. It is committed already.
	stream.meta.Index = has
	*resp = raft.InstallSnapshotResponse{Term: args.Term, Success: true}
	return nil
}

// awaitIdle returns the status of a member once it receives and installs no snapshot.
func (s *sender) awaitIdle(id, address string, term uint64) (info peer.Info, answered bool) {
	for {
		info, err := s.peers.askInfo(s.ctx, id, address)
		if err != nil || !info.ReceivesSnapshot {
			return info, err == nil
		}
		if !pause.For(s.ctx, resumePoll) || !s.members.sends(id, address, term) {
			return info, false
		}
	}
}

// spares reports whether a member that has the entries up to index should get the log. It gets one chance at each
// index: if it refuses the log, only a snapshot can help.
func (s *sender) spares(id raft.ServerID, index uint64) bool {
	if first := s.logs.FirstIndex(); first == 0 || index < first || index > s.logs.LastIndex() {
		return false
	}
	before, _ := s.spared.Swap(id, index)
	return before != index
}
