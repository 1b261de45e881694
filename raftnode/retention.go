package raftnode

import (
	"math"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// retention decides how much of the applied log is kept. It keeps the entries of the last keepTime
// and those that a member lacks, but at most keepBytes. Beyond that it keeps what the receiver of a
// snapshot will need, and it cuts nothing under a member that gains on the leader. Raft's own
// TrailingLogs counts entries, and one entry can have ten bytes or half a mebibyte. So after an install Raft
// tries to delete nearly everything, and retainingLog deletes no further than deletable. The budget of the disk
// overrides all of that; see logbudget.go.
//
// retention learns ages and sizes while entries are applied. After a restart, the existing log
// counts as new, and its size is estimated.
type retention struct {
	keepTime  time.Duration
	keepBytes uint64
	now       func() time.Time
	// needed returns the first entry that any member needs, and the first one that a member needs
	// that gains on the leader.
	needed func() (byAny, byGaining uint64)

	mu sync.Mutex
	// diskLow means that the disk is nearly full.
	diskLow bool
	// marks reach back to keepTime or keepBytes, and sizes to keepBytes alone. Both are sorted by
	// index and time. bytes is the size of all entries applied since the start.
	marks, sizes []logMark
	bytes        uint64
	holds        map[*hold]struct{}
	trail        logTrail
	// yielded is the last entry that the budget of the disk has given up.
	yielded uint64
}

// logMark records when the entry at index was applied, and the value of retention.bytes then.
type logMark struct {
	index uint64
	at    time.Time
	bytes uint64
}

// hold keeps the log from an entry on for the receiver of a snapshot.
type hold struct {
	// from is the index of the snapshot. The receiver will ask for the entries after it, and the
	// sender then also needs the term of this one.
	from uint64
	// opened is when the snapshot was opened.
	opened time.Time
	// until is when the hold expires, unless it is extended. It is zero while the snapshot is being
	// opened; the hold does not expire then.
	until time.Time
	// awaited means that the receiver of a snapshot has not said yet that it has installed it. The
	// hold then expires only while the disk is nearly full: without the log, the receiver would need
	// the next snapshot, and each would take as long.
	awaited bool
	// answered means that the snapshot is no longer being sent. The hold then yields with the rest of the log.
	answered bool
}

const (
	// entryOverhead estimates what a log store adds to the data of an entry.
	entryOverhead = 64
	// marksPerBound is the resolution of keepTime and keepBytes.
	marksPerBound = 256
	// holdTime is how long the log is kept at least after the receiver has last read, or has
	// installed its snapshot. It needs that time to ask for the entries after it.
	holdTime = time.Minute
)

func newRetention(keepTime time.Duration, keepBytes uint64) *retention {
	return &retention{
		keepTime: keepTime, keepBytes: keepBytes, now: time.Now, holds: map[*hold]struct{}{},
		needed: func() (uint64, uint64) { return math.MaxUint64, math.MaxUint64 },
	}
}

// restart forgets everything. The log now begins at the entry after index.
func (r *retention) restart(index uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.bytes = 0
	r.marks = []logMark{{index: index, at: r.now()}}
	r.sizes = []logMark{{index: index}}
	r.trail.marks, r.yielded = nil, 0
	r.trail.add(logMark{index: index})
}

// sizeSamples is how many entries estimate reads at most.
const sizeSamples = 32

// estimate observes the entries from first to last, which were applied before the node started, by
// a few samples. Otherwise each restart would allow keepBytes more for a member that is away. One large entry
// among the samples would stand for thousands, so together they count as at most diskBytes.
func (r *retention) estimate(log raft.LogStore, first, last, diskBytes uint64) {
	if first == 0 || last < first {
		return
	}
	stride := (last-first)/sizeSamples + 1
	var samples []logMark
	total := uint64(0)
	for index := first + stride - 1; index <= last; index += stride {
		var entry raft.Log
		if log.GetLog(index, &entry) == nil {
			bytes := stride * uint64(len(entry.Data)+entryOverhead)
			samples = append(samples, logMark{index: index, bytes: bytes})
			total += bytes
		}
	}
	for _, sample := range samples {
		bytes := float64(sample.bytes) * min(1, float64(diskBytes)/float64(total))
		r.observe(sample.index, max(int(bytes)-entryOverhead, 0))
	}
}

// observe records that entries with entryBytes bytes were applied, the last one at index.
func (r *retention) observe(index uint64, entryBytes int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	now := r.now()
	r.bytes += uint64(entryBytes) + entryOverhead
	r.trail.add(logMark{index: index, bytes: r.bytes})
	if n := len(r.sizes); n == 0 || r.bytes-r.sizes[n-1].bytes >= r.keepBytes/marksPerBound {
		r.sizes = append(r.sizes, logMark{index: index, bytes: r.bytes})
	}
	if n := len(r.marks); n > 0 {
		last := r.marks[n-1]
		if now.Sub(last.at) < r.keepTime/marksPerBound && r.bytes-last.bytes < r.keepBytes/marksPerBound {
			return
		}
	}
	r.marks = append(r.marks, logMark{index: index, at: now, bytes: r.bytes})
	r.forget(now)
}

// forget drops the marks that are no longer needed: those before the latest expired one.
func (r *retention) forget(now time.Time) {
	for len(r.marks) > 1 && r.expired(r.marks[1], now) {
		r.marks = r.marks[1:]
	}
	for len(r.sizes) > 1 && r.exceeds(r.sizes[1]) {
		r.sizes = r.sizes[1:]
	}
}

func (r *retention) expired(m logMark, now time.Time) bool {
	return now.Sub(m.at) > r.keepTime || r.exceeds(m)
}

// exceeds reports whether the entries after m are more than may be kept.
func (r *retention) exceeds(m logMark) bool {
	keepBytes := r.keepBytes
	if r.diskLow {
		keepBytes /= diskLowDivisor
	}
	return r.bytes-m.bytes > keepBytes
}

// diskLowDivisor divides keepBytes while the disk is nearly full. The rest is still enough for a
// follower that restarts. A snapshot would need more space than that part of the log.
const diskLowDivisor = 64

func (r *retention) setDiskLow(low bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.diskLow = low
}

func (r *retention) isDiskLow() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.diskLow
}

// deletable returns the last index that need not be kept. It is at most durable.
func (r *retention) deletable(durable uint64) uint64 {
	byAny, byGaining := r.needed()
	r.mu.Lock()
	defer r.mu.Unlock()
	now := r.now()
	r.forget(now)
	index := uint64(0)
	if len(r.marks) > 0 && r.expired(r.marks[0], now) {
		index = min(r.marks[0].index, max(byAny, 1)-1)
	}
	if len(r.sizes) > 0 && r.exceeds(r.sizes[0]) {
		index = max(index, r.sizes[0].index)
	}
	if !r.diskLow {
		index = min(index, max(byGaining, 1)-1)
	}
	return r.unheld(min(max(index, r.yielded), durable), now)
}

// erasable returns the last index up to the given one that no hold keeps. What members lack does not
// count: the deadline for erasing comes first.
func (r *retention) erasable(index uint64) uint64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.unheld(index, r.now())
}

// appliedBytes returns the size of all entries that were applied since restart.
func (r *retention) appliedBytes() uint64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.bytes
}

// unheld is erasable for a caller that holds mu.
func (r *retention) unheld(index uint64, now time.Time) uint64 {
	for h := range r.holds {
		expired := !h.until.IsZero() && now.After(h.until) && (!h.awaited || r.diskLow)
		if expired || h.answered && h.from <= r.yielded {
			delete(r.holds, h)
			continue
		}
		index = min(index, max(h.from, 1)-1)
	}
	return index
}

// hold keeps the entry at index and all later ones until the hold is released or expires. It cannot
// expire before settle.
func (r *retention) hold(index uint64) *hold {
	r.mu.Lock()
	defer r.mu.Unlock()
	h := &hold{from: index}
	r.holds[h] = struct{}{}
	return h
}

// settle records that the snapshot for h is open, at index.
func (r *retention) settle(h *hold, index uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	h.from, h.opened = plantedHold(index), r.now()
	h.until = h.opened.Add(holdTime)
}

// await keeps h until answered is called. The transport ends the call that sends the snapshot soon after
// the receiver has died. A receiver that is only frozen can keep the log for hours, until the budget
// of the disk ends the hold.
func (r *retention) await(h *hold) {
	r.mu.Lock()
	defer r.mu.Unlock()
	h.awaited = true
}

// answered records that the call that sends a snapshot has ended.
func (r *retention) answered(h *hold) {
	r.mu.Lock()
	defer r.mu.Unlock()
	h.awaited, h.answered = false, true
	r.prolong(h)
}

// extend records that the receiver of h has just read.
func (r *retention) extend(h *hold) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.prolong(h)
}

// prolong lets h last as long again as the receiver has been served, and at least holdTime. A hold that
// has expired stays so: its entries may be gone, and it would only keep later ones. The caller holds mu.
func (r *retention) prolong(h *hold) {
	now := r.now()
	h.until = now.Add(max(holdTime, now.Sub(h.opened)))
}

// release ends a hold at once.
func (r *retention) release(h *hold) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.holds, h)
}

// retainingLog is the log that Raft sees. Raft can delete from its front only what retention does
// not keep. It also hides whether the store below tolerates gaps. There are none, because
// logstore.SnapshotInstalled empties a log that does not fit an installed snapshot. And Raft must
// not empty a log whose end it has promised to keep.
type retainingLog struct {
	raft.LogStore
	retention *retention
	durable   func() uint64
}

// DeleteRange implements raft.LogStore.
func (l retainingLog) DeleteRange(from, to uint64) error {
	first, err := l.FirstIndex()
	if err != nil {
		return err
	}
	last, err := l.LastIndex()
	if err != nil {
		return err
	}
	if from <= first && to < last {
		if to = min(to, l.retention.deletable(l.durable())); to < first {
			return nil
		}
	}
	return l.LogStore.DeleteRange(from, to)
}
