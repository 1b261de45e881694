package raftnode

import (
	"bytes"
	"context"
	"encoding/binary"
	"hash/crc32"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"tidemark/internal/failstop/pause"
	"tidemark/internal/raftlog"
	"tidemark/raftnode/peer"
)

// The transfer of a large snapshot takes hours, and must not begin anew whenever a connection breaks. The receiver
// keeps what it has for a while, and names its size and checksum in Info. The sender reads its checkpoint up to there
// again, compares the checksum, and sends the rest as the body of the next InstallSnapshot, behind
//
//	"TMRESUME"  bytes received u64  their CRC-32C u32
//
// A receiver that has restarted names nothing, and gets a whole snapshot.

const (
	resumeMagic       = "TMRESUME"
	resumeHeaderBytes = len(resumeMagic) + 8 + 4
	// leastResumed is the number of bytes from which it is worth continuing.
	leastResumed = 1 << 20
	// The sender waits for the receiver as long as the transfer has taken, but from resumePatience to
	// longestPatience. The receiver waits twice as long, and a second more for each rereadRate bytes that it has.
	resumePatience  = 2 * time.Minute
	longestPatience = 30 * time.Minute
	rereadRate      = 50 << 20
	resumePoll      = 200 * time.Millisecond
)

// patienceSince returns how long the sender waits with a transfer that began at start; zero counts as now.
func patienceSince(start time.Time) time.Duration {
	if start.IsZero() {
		return resumePatience
	}
	return min(max(time.Since(start), resumePatience), longestPatience)
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// received says how much of a snapshot's stream has passed.
type received struct {
	bytes uint64
	sum   uint32
}

// Write implements io.Writer.
func (r *received) Write(p []byte) (int, error) {
	r.bytes += uint64(len(p))
	r.sum = crc32.Update(r.sum, castagnoli, p)
	return len(p), nil
}

func (r received) header() []byte {
	return binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint64([]byte(resumeMagic), r.bytes), r.sum)
}

// brokenSnapshot is what a transfer left that broke.
type brokenSnapshot struct {
	received
	// index is that of the snapshot.
	index  uint64
	writer raftlog.SnapshotWriter
	expiry *time.Timer
}

// keptSnapshot holds at most one brokenSnapshot. The zero value holds none.
type keptSnapshot struct {
	// mu is held while broken changes, and while its files are removed. That takes seconds, so readers do without it.
	mu     sync.Mutex
	broken atomic.Pointer[brokenSnapshot]
}

// take returns what is kept, or nil. The caller continues or aborts it.
func (k *keptSnapshot) take() *brokenSnapshot {
	k.mu.Lock()
	defer k.mu.Unlock()
	broken := k.broken.Swap(nil)
	if broken != nil {
		broken.expiry.Stop()
	}
	return broken
}

// drop removes the files of what is kept. If only is not nil, it leaves any other.
func (k *keptSnapshot) drop(only *brokenSnapshot) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	broken := k.broken.Load()
	if broken == nil || only != nil && broken != only {
		return nil
	}
	k.broken.Store(nil)
	broken.expiry.Stop()
	return broken.writer.Abort()
}

// dropOvertaken removes the beginning of a snapshot that is no newer than the applied index. Nobody continues it.
func (k *keptSnapshot) dropOvertaken(applied uint64) error {
	if broken := k.broken.Load(); broken != nil && broken.index <= applied {
		return k.drop(broken)
	}
	return nil
}

// keep has the beginning of the snapshot at an index wait for its rest.
func (s *snapshotStore) keep(writer raftlog.SnapshotWriter, got received, index uint64) {
	broken := &brokenSnapshot{received: got, index: index, writer: writer}
	transfer, _ := s.arrival.progress()
	patience := 2*patienceSince(transfer.Started) + time.Duration(got.bytes/rereadRate)*time.Second
	s.kept.mu.Lock()
	defer s.kept.mu.Unlock()
	s.kept.broken.Store(broken)
	broken.expiry = time.AfterFunc(patience, func() {
		if err := s.kept.drop(broken); err != nil {
			s.logger.Warn("cannot remove the beginning of a snapshot", "error", err)
		}
	})
}

// describeTransfer reports the progress of a transfer, and tells a sender what it can continue.
func (s *snapshotStore) describeTransfer(info *peer.Info) {
	transfer, active := s.arrival.progress()
	broken := s.kept.broken.Load()
	if info.ReceivesSnapshot = active; active || broken != nil {
		info.Transfer = transfer
	}
	if broken != nil {
		info.SnapshotBytes, info.SnapshotSum = broken.bytes, broken.sum
	}
}

// resume reads the first bytes of a body that may continue s.broken, and returns those that belong to the snapshot.
// It returns none until it knows.
func (s *snapshotSink) resume(p []byte) (rest []byte, err error) {
	broken := s.broken
	header := broken.header()
	s.first = append(s.first, p...)
	n := min(len(s.first), resumeHeaderBytes)
	if !bytes.Equal(s.first[:n], header[:n]) {
		s.broken = nil
		return s.first, broken.writer.Abort()
	}
	if n == resumeHeaderBytes {
		s.broken, s.writer, s.got = nil, broken.writer, broken.received
		s.meta.Size = int64(broken.bytes)
		s.store.receive.Begin()
		s.store.arrival.setActive(true)
		s.store.logger.Info("the transfer of a snapshot continues", "index", s.meta.Index, "bytes", broken.bytes)
	}
	return s.first[n:], nil
}

// resumer continues a transfer on the sender's side.
type resumer struct {
	// ctx ends when the node stops.
	ctx       context.Context
	members   *memberView
	peers     *surveyor
	retention *retention
}

// resume implements peer.TransportConfig.ResumeSnapshot.
func (r *resumer) resume(id, address string, term uint64, data io.Reader) (rest io.Reader, size int64, ok bool) {
	stream, ok := data.(*snapshotStream)
	if !ok || stream.read < leastResumed || !stream.Rewinds() {
		return nil, 0, false
	}
	has := r.awaitReceiver(id, address, term, patienceSince(stream.opened))
	if has.bytes == 0 || has.bytes >= uint64(stream.Size()) {
		return nil, 0, false
	}
	var skipped received
	err := stream.Rewind()
	for err == nil && skipped.bytes < has.bytes && r.members.sends(id, address, term) {
		_, err = io.CopyN(&skipped, stream.Checkpoint, int64(min(has.bytes-skipped.bytes, leastResumed)))
		r.retention.extend(stream.hold)
	}
	if err != nil || skipped != has {
		return nil, 0, false // a damaged table shows again in the next snapshot
	}
	size = int64(resumeHeaderBytes) + stream.Size() - int64(has.bytes)
	return io.MultiReader(bytes.NewReader(has.header()), stream), size, true
}

// awaitReceiver returns what a member has of a snapshot when it has noticed the break.
func (r *resumer) awaitReceiver(id, address string, term uint64, patience time.Duration) received {
	ctx, cancel := context.WithTimeout(r.ctx, patience)
	defer cancel()
	for pause.For(ctx, resumePoll) && r.members.sends(id, address, term) {
		if info, err := r.peers.askInfo(ctx, id, address); err == nil && !info.ReceivesSnapshot {
			return received{info.SnapshotBytes, info.SnapshotSum}
		}
	}
	return received{}
}
