// Package slowness decides whether a node stays so slow that another voter should lead.
//
// Each node measures the time that it adds to the answer of a write: the wait for a processor, the write of its log,
// and applying the entry. All nodes do the same work, so these times compare, whichever resource is slow.
package slowness

import (
	"cmp"
	"fmt"
	"slices"
	"sync"
	"time"
)

const (
	// Period is the time between two calls of EndPeriod.
	Period = 5 * time.Second
	// slowPeriods in a row make a slow leader. One stall counts in one period only.
	slowPeriods = 4
	// idlePeriods without a write end such a row, and the memory of the last writes.
	idlePeriods = 12
	// Floor is the time of an answer below which the pause of a transfer is not worth it.
	Floor = 100 * time.Millisecond
	// factor is how many times as fast a majority must be.
	factor = 5
)

// Verdict describes a slow node.
type Verdict struct {
	// Own is the time of its answers, and Majority the time that a majority of the voters stays within.
	Own, Majority time.Duration
	// Faster has the ids of the voters that are far faster, with the fastest first.
	Faster []string
}

func (v *Verdict) String() string {
	return fmt.Sprintf("it takes %v for an answer, and a majority of the voters %v",
		v.Own.Round(time.Millisecond), v.Majority.Round(100*time.Microsecond))
}

// Judge compares the time of a node with those of other voters, as far as they are known. It returns nil unless the far
// faster ones are a majority of all voters. With fewer of them, a successor would wait for a slow node too.
func Judge(own time.Duration, others map[string]time.Duration, voters int) *Verdict {
	v := &Verdict{Own: own}
	for id, took := range others {
		if factor*took <= own {
			v.Faster = append(v.Faster, id)
		}
	}
	majority := voters/2 + 1
	if own < Floor || len(v.Faster) < majority {
		return nil
	}
	slices.SortFunc(v.Faster, func(a, b string) int {
		return cmp.Or(cmp.Compare(others[a], others[b]), cmp.Compare(a, b))
	})
	v.Majority = others[v.Faster[majority-1]]
	return v
}

// Row counts the slow periods of a leader.
type Row struct{ slow, idle int }

// Add counts a period, and reports whether it was the last of enough slow ones. A period without writes says nothing
// about the disk, so it does not end the row.
func (r *Row) Add(slow, wrote bool) bool {
	switch {
	case slow:
		*r = Row{slow: r.slow + 1}
	case wrote || r.idle+1 >= idlePeriods:
		*r = Row{}
	default:
		r.idle++
	}
	return slow && r.slow >= slowPeriods
}

// Part is one part of the time of an answer.
type Part int

// The parts are the wait for a processor, an append to the log with its sync, and applying one entry.
const (
	Wait Part = iota
	Append
	Apply
)

type mean struct {
	sum   time.Duration
	count int64
}

func (m mean) value() time.Duration { return m.sum / time.Duration(max(m.count, 1)) }

// Meter collects the times of one node. The zero value is ready, and its methods are safe for concurrent use.
type Meter struct {
	mu    sync.Mutex
	parts [Apply + 1]mean
	// wait is of the last period, and work of the last one with writes, which was idle periods ago.
	wait, work time.Duration
	idle       int
	measured   bool
}

// Add records a sample.
func (m *Meter) Add(part Part, took time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.parts[part] = mean{m.parts[part].sum + took, m.parts[part].count + 1}
}

// EndPeriod returns the sum of the period's means, and whether it had writes.
func (m *Meter) EndPeriod() (delay time.Duration, wrote bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	work := m.parts[Append].value() + m.parts[Apply].value()
	m.wait, wrote = m.parts[Wait].value(), m.parts[Append].count+m.parts[Apply].count > 0
	if m.idle++; wrote || m.idle >= idlePeriods {
		m.work, m.idle = work, 0
	}
	clear(m.parts[:])
	m.measured = true
	return m.wait + work, wrote
}

// Delay returns the time that this node has lately added to an answer, or 0 before its first period has ended.
func (m *Meter) Delay() time.Duration {
	m.mu.Lock()
	defer m.mu.Unlock()
	if !m.measured {
		return 0
	}
	return max(m.wait+m.work, time.Nanosecond)
}
