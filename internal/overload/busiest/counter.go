// Package busiest finds the timelines and callers that have made the most load in the last minute. Its memory does not
// grow with the number of names.
package busiest

import (
	"math/rand/v2"
	"strings"
	"sync"
	"time"

	"tidemark"
)

const (
	// The counts cover the present period and the whole minute before it.
	periodLength = 10 * time.Second
	periods      = int64(time.Minute/periodLength) + 1

	// After exactItems items in a period, a call of manyItems counts one in stride of its timelines, stride times. An
	// append among many costs so little that counting each one would take about 2 % of a node's CPU time.
	exactItems, manyItems, stride = 50_000, 16, 8
)

// Call is what one call has done, or several appends of a stream. A timeline stands once for each item that names it.
type Call struct {
	Caller        string
	Read, Written []string
	// Took is the time until the answer. The items share it equally.
	Took time.Duration
}

// Counter counts the calls of one node. It is safe for concurrent use.
type Counter struct {
	began time.Time

	mu sync.Mutex
	// ring gets each period at its first call.
	ring [periods]*period
}

// period is what ended within one periodLength.
type period struct {
	number             int64
	total              Load
	timelines, callers measures
}

// measures has a sketch for each measure, so a flood of writes hides no reader and no slow call.
type measures struct{ reads, writes, time sketch }

// NewCounter returns a counter without any calls.
func NewCounter() *Counter { return &Counter{began: time.Now()} }

func (c *Counter) now() int64 { return int64(time.Since(c.began) / periodLength) }

// Count counts a call that has just ended. An empty or overlong name counts only for the caller and the total.
func (c *Counter) Count(call Call) {
	load := Load{uint64(len(call.Read)), uint64(len(call.Written)), call.Took}
	if load.Reads+load.Writes == 0 {
		return
	}
	caller, share := keyOf(call.Caller), uint64(call.Took)/(load.Reads+load.Writes)
	c.mu.Lock()
	defer c.mu.Unlock()
	p := c.present()
	p.total.Add(load)
	p.callers.reads.add(caller, load.Reads)
	p.callers.writes.add(caller, load.Writes)
	p.callers.time.add(caller, uint64(load.Time))
	p.addTimelines(&p.timelines.reads, call.Read, share)
	p.addTimelines(&p.timelines.writes, call.Written, share)
}

func (p *period) addTimelines(counts *sketch, names []string, share uint64) {
	first, step := 0, 1
	if len(names) >= manyItems && p.total.Reads+p.total.Writes > exactItems {
		first, step = rand.IntN(stride), stride
	}
	for i := first; i < len(names); i += step {
		if name := names[i]; name != "" && len(name) <= tidemark.MaxTimelineIDBytes {
			k := keyOf(name)
			counts.add(k, uint64(step))
			p.timelines.time.add(k, uint64(step)*share)
		}
	}
}

func (c *Counter) present() *period {
	now := c.now()
	p := c.ring[now%periods]
	switch {
	case p == nil:
		p = &period{number: now}
		c.ring[now%periods] = p
	case p.number != now:
		p.number, p.total = now, Load{}
		p.timelines.reset()
		p.callers.reset()
	}
	return p
}

// Report returns the load of the last 60 to 70 seconds. The total is exact. The load of a name is too low if the
// name had to make room for others, which takes hundreds of them within ten seconds. Beyond exactItems, that of a
// timeline is an estimate.
func (c *Counter) Report() Report {
	r := NewReport()
	for i := range c.ring {
		c.mu.Lock() // calls wait for one period at most
		if p := c.ring[i]; p != nil && p.number > c.now()-periods {
			r.Total.Add(p.total)
			p.timelines.addTo(r.Timelines)
			p.callers.addTo(r.Callers)
		}
		c.mu.Unlock()
	}
	return r
}

func (m *measures) reset() {
	m.reads.reset()
	m.writes.reset()
	m.time.reset()
}

func (m *measures) addTo(loads Loads) {
	// A refused call may have named anything, and the API carries only UTF-8.
	add := func(name string, load Load) { loads.Add(strings.ToValidUTF8(name, "?"), load) }
	m.reads.each(func(name string, n uint64) { add(name, Load{Reads: n}) })
	m.writes.each(func(name string, n uint64) { add(name, Load{Writes: n}) })
	m.time.each(func(name string, n uint64) { add(name, Load{Time: time.Duration(n)}) })
}
