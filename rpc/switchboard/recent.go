package switchboard

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// A gateway answers a device first, and tells the leader of the new session, watch or follow some milliseconds later.
// The board therefore keeps what it has passed on lately, and makes up for the time in between.

const (
	// receiptLife is longer than a gateway takes to find a new leader. A signal is stale much sooner.
	receiptLife, signalLife = 10 * time.Second, 2 * time.Second
	// maxRecentBytes bounds the receipts that are kept, and the signals. Each counts with keptBytes more.
	maxRecentBytes, keptBytes = 8 << 20, 256
)

// recent has the latest items, the oldest first. Board.mu guards it.
type recent[T any] struct {
	life  time.Duration
	items []*kept[T]
	bytes int
}

type kept[T any] struct {
	item T
	// at is by the board's clock.
	at   int64
	size int
	// lines has the numbers of those that have had the item.
	lines []uint64
}

func (r *recent[T]) add(item T, size int, now int64) *kept[T] {
	k := &kept[T]{item: item, at: now, size: size}
	r.items = append(r.items, k)
	r.bytes += size + keptBytes
	r.expire(now)
	return k
}

func (r *recent[T]) expire(now int64) {
	for len(r.items) > 0 && (r.bytes > maxRecentBytes || now-r.items[0].at > r.life.Microseconds()) {
		r.bytes -= r.items[0].size + keptBytes
		r.items[0] = nil
		r.items = r.items[1:]
	}
}

func (r *recent[T]) since(at, now int64) []*kept[T] {
	r.expire(now)
	first, _ := slices.BinarySearchFunc(r.items, at, func(k *kept[T], at int64) int { return cmp.Compare(k.at, at) })
	return r.items[first:]
}

// goesTo reports whether the item may be added to the next response of a line. It does so once for each line.
func (k *kept[T]) goesTo(l *line) bool {
	if slices.Contains(k.lines, l.number) || !l.reserve(k.size) {
		return false
	}
	k.lines = append(k.lines, l.number)
	return true
}

// beginnings says since when a gateway wants to hear of timelines or users, by the board's clock.
type beginnings map[string]int64

func beginningsOf(changes []*pb.WatchChange) beginnings {
	all := beginnings{}
	for _, c := range changes {
		if !c.GetEnded() && c.SinceMicros != nil {
			all[c.GetTimeline()] = c.GetSinceMicros()
		}
	}
	return all
}

func (all beginnings) earliest() int64 {
	earliest := int64(math.MaxInt64)
	for _, since := range all {
		earliest = min(earliest, since)
	}
	return earliest
}

func (all beginnings) cover(name string, at int64) bool {
	since, found := all[name]
	return found && since <= at
}

// replayReceipts passes on the newest receipt of each cursor that the watches and sessions of a request have missed.
func (b *Board) replayReceipts(l *line, request *pb.AttachRequest) {
	watches, users := beginningsOf(request.GetWatches()), beginnings{}
	for _, c := range request.GetSessions() {
		if !c.GetEnded() && !users.cover(c.GetUser(), c.GetBeganMicros()) {
			users[c.GetUser()] = c.GetBeganMicros()
		}
	}
	type cursor struct {
		timeline, reader string
		// shown keeps a private deletion from replacing a receipt that others get.
		shown bool
	}
	newest := map[cursor]*kept[receipt]{}
	for _, k := range b.receipts.since(min(watches.earliest(), users.earliest()), b.clock()) {
		r := k.item
		c := cursor{r.GetTimeline(), r.GetReader(), r.shown != nil}
		wanted := watches.cover(c.timeline, k.at) || r.ofUser && users.cover(tidemark.UserOf(c.reader), k.at)
		if before := newest[c]; before == nil && wanted || before != nil && byLogIndex(before, k) <= 0 {
			newest[c] = k
		}
	}
	for _, k := range slices.SortedFunc(maps.Values(newest), byLogIndex) {
		l.addReceipt(k)
	}
}

func byLogIndex(x, y *kept[receipt]) int {
	return cmp.Compare(x.item.GetLogIndex(), y.item.GetLogIndex())
}

// replaySignals passes on the signals that new follows have missed.
func (b *Board) replaySignals(l *line, changes []*pb.WatchChange) {
	follows := beginningsOf(changes)
	for _, k := range b.signals.since(max(follows.earliest(), l.since), b.clock()) {
		if follows.cover(k.item.GetTimelines()[0], k.at) && l.takesRouted(k.item) && k.goesTo(l) {
			l.next.Signals = append(l.next.Signals, k.item)
		}
	}
}
