package tail

import (
	"hash/maphash"
	"sync/atomic"

	"tidemark"
	"tidemark/internal/query"
)

// A node keeps this many commits at most, of this size together, however many streams are slow.
const (
	maxKeptCommits = 64
	maxKeptBytes   = 16 << 20
)

// keptCommit is how subscriptions refer to a commit. It is nil once the node has dropped that.
type keptCommit = atomic.Pointer[query.Commit]

// recentCommits keeps the newest commits.
type recentCommits struct {
	kept  []*keptCommit
	bytes int
}

func (r *recentCommits) keep(c *query.Commit) *keptCommit {
	added := new(keptCommit)
	added.Store(c)
	r.kept = append(r.kept, added)
	r.bytes += c.Bytes
	for len(r.kept) > maxKeptCommits || r.bytes > maxKeptBytes {
		r.bytes -= r.kept[0].Swap(nil).Bytes
		r.kept = r.kept[1:]
	}
	return added
}

// topicFilter counts topics by a hash of their timelines. The applying goroutine asks it without a lock.
type topicFilter [1 << 15]atomic.Int32

var topicSeed = maphash.MakeSeed()

func (f *topicFilter) count(id tidemark.TimelineID) *atomic.Int32 {
	return &f[maphash.String(topicSeed, string(id))%uint64(len(f))]
}
