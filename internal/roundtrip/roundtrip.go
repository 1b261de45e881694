// Package roundtrip estimates how long other processes take to answer, for deadlines that must hold at any distance.
package roundtrip

import (
	"maps"
	"slices"
	"sync"
	"time"
)

const (
	// kept is the number of samples of one peer. The estimate is the shortest, so a pause of either process or a lost
	// packet does not raise it.
	kept = 3
	// lasts is how long a peer is remembered after its last sample.
	lasts = 30 * time.Second
)

// Table holds an estimate for each peer. The zero value is empty, and the methods are safe for concurrent use.
type Table struct {
	mu    sync.Mutex
	peers map[string]samples
}

// samples are the last round trips to a peer, oldest first.
type samples struct {
	took []time.Duration
	last time.Time
}

func (s samples) isExpired() bool { return time.Since(s.last) > lasts }

func (s samples) estimate() time.Duration {
	if len(s.took) == 0 || s.isExpired() {
		return 0
	}
	return slices.Min(s.took)
}

// Add records that a peer has answered a request that was sent at asked.
func (t *Table) Add(peer string, asked time.Time) {
	now := time.Now()
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.peers == nil {
		t.peers = map[string]samples{}
	}
	maps.DeleteFunc(t.peers, func(_ string, s samples) bool { return s.isExpired() })
	took := append(t.peers[peer].took, now.Sub(asked))
	t.peers[peer] = samples{took[max(len(took)-kept, 0):], now}
}

// Of returns the round trip to a peer, or 0 if it is unknown.
func (t *Table) Of(peer string) time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.peers[peer].estimate()
}

// Longest returns the round trip to the most distant peer, or 0 if none is known.
func (t *Table) Longest() (longest time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, s := range t.peers {
		longest = max(longest, s.estimate())
	}
	return longest
}
