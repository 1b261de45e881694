// Package clock keeps the cluster clock, which stamps the log entries. It does not jump when a wall clock is stepped,
// and one wrong wall clock cannot move it.
package clock

import (
	"fmt"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"tidemark"
	"tidemark/internal/raftlog"
	"tidemark/raftnode/peer"
)

const (
	// The leader corrects an error of the cluster clock at a rate that would take steerTime: 5 ms
	// per second for an error of 500 ms. The clock never runs faster or slower by more than
	// maxSteerRate: an error of an hour takes four hours.
	steerTime    = 100 * time.Second
	maxSteerRate = 0.25
	// clockAgreement is how far a wall clock may differ from the cluster clock and still agree with
	// it. It is more than a leap second, by which members differ for a day if only some of them
	// smear it.
	clockAgreement = 2 * time.Second
	// clockDrift is how far two clocks drift apart in a second at most. A time service adjusts a
	// clock by half of that.
	clockDrift = 0.001
	// After a node was down for longer than LongDowntime, it allows no deletion by age for as long
	// again. Machines that were down together may all start with a wrong clock, and a time service
	// corrects it in that time. Readers that were down with the cluster also have time to return.
	LongDowntime = time.Hour
)

// Clock is a node's copy of the cluster clock.
//
// The leader's copy is the cluster clock, which stamps the entries. It runs with the monotonic
// clock and is steered towards the median of the voters' wall clocks, without ever jumping. The
// other nodes follow the leader's copy, so the next leader continues from there.
//
// The reading of another node's clock is an interval: the time in the answer, plus or minus half of
// the round trip. An unknown clock can show any time. The median is therefore an interval too, and
// the clock is steered only while it is outside that interval. A single wrong clock cannot move it.
// Of three clocks it is not the median. Of two, or with a third one unknown, the interval reaches
// from the wrong clock to the right one.
//
// Clock uses neither the network nor Raft. All methods are safe for concurrent use.
type Clock struct {
	// self is this node's id, wall its wall clock, and elapsed its monotonic clock.
	self    string
	wall    func() time.Time
	elapsed func() time.Duration
	// last is the server time of the last entry that a trusted clock stamped before the process
	// started, or NoTime.
	last tidemark.Time
	// doubted says that an unsettled clock may have stamped last.
	doubted bool
	// unsettled is the path of UnsettledFile.
	unsettled string

	// course is replaced under mu and never modified.
	course atomic.Pointer[course]

	mu sync.Mutex
	// started means that the clock was set from another copy of the cluster clock, or from the wall
	// clocks of a majority. Before that it is a guess, which the node tells nobody.
	started bool
	// settling is the elapsed time until which nothing may be deleted by age, after a long
	// downtime.
	settling time.Duration
	// walls are the wall clocks of the other members.
	walls map[string]wallClock
}

// course describes how a clock runs from a given moment on.
type course struct {
	// at is the clock's time when elapsed is from.
	at   tidemark.Time
	from time.Duration
	// left is the correction to make, and rate the part of it to make in each nanosecond.
	left time.Duration
	rate float64
}

func (c *course) show(elapsed time.Duration) tidemark.Time {
	passed := elapsed - c.from
	steered := time.Duration(c.rate * float64(passed))
	if steered.Abs() > c.left.Abs() {
		steered = c.left
	}
	return c.at + tidemark.Time(passed+steered)
}

// wallClock is what is known about a wall clock.
type wallClock struct {
	// zero is the time that the clock showed when elapsed was 0, plus or minus within.
	zero   tidemark.Time
	within time.Duration
	// seen is the elapsed time of the reading.
	seen time.Duration
}

// errorAt returns how far the estimate may be off at elapsed.
func (w wallClock) errorAt(elapsed time.Duration) time.Duration {
	return w.within + time.Duration(clockDrift*float64(elapsed-w.seen))
}

// newClock returns a clock that has not started. It shows the current wall time, but no less
// than last.
func newClock(
	self string, wall func() time.Time, elapsed func() time.Duration, last tidemark.Time,
) *Clock {
	c := &Clock{self: self, wall: wall, elapsed: elapsed, last: last, walls: map[string]wallClock{}}
	c.course.Store(&course{at: max(last, c.wallTime()), from: elapsed()})
	return c
}

func (c *Clock) wallTime() tidemark.Time { return tidemark.Time(c.wall().UnixNano()) }

// read returns the clock's time. It takes no lock.
func (c *Clock) read() tidemark.Time { return c.course.Load().show(c.elapsed()) }

// Now returns the time to stamp an entry with.
func (c *Clock) Now() time.Time {
	if plantedWallClock() {
		return c.wall()
	}
	return c.read().Go()
}

// AgreedTime returns Now, and why nothing may be deleted by age now, or nil.
func (c *Clock) AgreedTime(voters []string) (time.Time, error) {
	if plantedTrustedClock() {
		return c.Now(), nil
	}
	return c.Now(), c.disagreement(voters)
}

// Clocks returns the clocks that this node reports to others.
func (c *Clock) Clocks() peer.Clocks {
	clocks := peer.Clocks{Wall: c.wallTime(), Cluster: tidemark.NoTime}
	if c.Started() {
		clocks.Cluster = c.read()
	}
	return clocks
}

// Started reports whether the clock is more than a guess.
func (c *Clock) Started() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.started
}

// hear records the answer of a member. asked and answered are the elapsed times of the request and
// the answer. If the member leads, the clock is set to its copy, within the error of the reading. A
// clock that has not started is set to the copy of any member.
func (c *Clock) hear(id string, told peer.Clocks, asked, answered time.Duration, leads bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	seen, within := asked+(answered-asked)/2, (answered-asked)/2
	heard := wallClock{zero: told.Wall - tidemark.Time(seen), within: within, seen: seen}
	before, known := c.walls[id]
	stepped := time.Duration(heard.zero-before.zero).Abs() > within+before.errorAt(seen)
	if !known || stepped || within <= before.errorAt(seen) {
		c.walls[id] = heard
	}
	if told.Cluster == tidemark.NoTime || c.started && !leads {
		return
	}
	elapsed := c.elapsed()
	copied := told.Cluster + tidemark.Time(elapsed-seen)
	low, high := copied-tidemark.Time(within), copied+tidemark.Time(within)
	at := min(max(c.course.Load().show(elapsed), low), high)
	if !c.started {
		c.start(elapsed, at)
		return
	}
	c.set(elapsed, at, 0)
}

// steer moves the clock towards the median of the voters' wall clocks. Only the leader calls it. A
// clock that has not started starts at the time that a majority shows, but not before the last
// entry: entries stamped too early would make messages look too old later.
func (c *Clock) steer(voters []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	elapsed := c.elapsed()
	low, high := c.median(voters, elapsed)
	now := c.course.Load().show(elapsed)
	switch {
	case c.started:
		c.set(elapsed, now, time.Duration(min(max(now, low), high)-now))
	case low > unknownLow:
		c.start(elapsed, max(low, c.last))
	}
}

// hasSettled reports whether the clock has started and no longer waits after a long downtime.
func (c *Clock) hasSettled() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.started && c.settling <= c.elapsed()
}

// start sets a clock that has not started.
func (c *Clock) start(elapsed time.Duration, at tidemark.Time) {
	if c.doubted || c.last != tidemark.NoTime && at > c.last+tidemark.Time(LongDowntime) {
		c.settling = elapsed + LongDowntime
	}
	c.set(elapsed, at, 0)
	c.started = true
}

// reset sets the clock to the median of the voters' wall clocks at once, and returns how far that
// moved it. Only the leader calls it, for an operator who vouches for those clocks.
func (c *Clock) reset(voters []string) (moved time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	elapsed := c.elapsed()
	low, high := c.median(voters, elapsed)
	before := c.course.Load().show(elapsed)
	at := min(max(before, low), high)
	c.set(elapsed, at, 0)
	c.settling = 0
	return time.Duration(at - before)
}

// set replaces the course.
func (c *Clock) set(elapsed time.Duration, at tidemark.Time, left time.Duration) {
	rate := min(max(float64(left)/float64(steerTime), -maxSteerRate), maxSteerRate)
	c.course.Store(&course{at: at, from: elapsed, left: left, rate: rate})
}

// An unknown clock shows a time between these.
const (
	unknownLow  = tidemark.Time(math.MinInt64)
	unknownHigh = tidemark.Time(math.MaxInt64)
)

// median returns the bounds of the median of the voters' wall clocks. For an even number of voters
// they enclose both middle clocks.
func (c *Clock) median(voters []string, elapsed time.Duration) (low, high tidemark.Time) {
	if len(voters) == 0 {
		return unknownLow, unknownHigh
	}
	var lows, highs []tidemark.Time
	for _, id := range voters {
		low, high := unknownLow, unknownHigh
		if w, known := c.wallOf(id, elapsed); known {
			shows, within := w.zero+tidemark.Time(elapsed), tidemark.Time(w.errorAt(elapsed))
			low, high = shows-within, shows+within
		}
		lows, highs = append(lows, low), append(highs, high)
	}
	slices.Sort(lows)
	slices.Sort(highs)
	return lows[(len(voters)-1)/2], highs[len(voters)/2]
}

func (c *Clock) wallOf(id string, elapsed time.Duration) (w wallClock, known bool) {
	if id == c.self {
		return wallClock{zero: c.wallTime() - tidemark.Time(elapsed), seen: elapsed}, true
	}
	w, known = c.walls[id]
	return w, known
}

// Offset returns how far a member's wall clock is ahead of the cluster clock, plus or minus within.
func (c *Clock) Offset(id string) (ahead, within time.Duration, known bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	elapsed := c.elapsed()
	w, known := c.wallOf(id, elapsed)
	if !known {
		return 0, 0, false
	}
	return time.Duration(w.zero + tidemark.Time(elapsed) - c.course.Load().show(elapsed)), w.errorAt(elapsed), true
}

// disagreement returns why nothing may be deleted by age according to this clock, or nil.
func (c *Clock) disagreement(voters []string) error {
	if !c.Started() {
		return fmt.Errorf("%w: no majority of the voters has reported its time", raftlog.ErrClockUnknown)
	}
	agree, wrong, why := 0, false, ""
	for _, id := range voters {
		ahead, within, known := c.Offset(id)
		switch {
		case !known:
			why += fmt.Sprintf("; %s has not reported its time", id)
		case ahead.Abs()+within > clockAgreement:
			wrong = true
			why += fmt.Sprintf("; the clock of %s is off by %s", id, ahead.Round(time.Millisecond))
		default:
			agree++
		}
	}
	if agree <= len(voters)/2 {
		if !wrong {
			return fmt.Errorf("%w%s", raftlog.ErrClockUnknown, why)
		}
		return fmt.Errorf("the clocks of %d of %d voters are within %s of the cluster clock, "+
			"and a majority must be%s", agree, len(voters), clockAgreement, why)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if left := c.settling - c.elapsed(); left > 0 {
		return fmt.Errorf("this node started more than %s after its last log entry, "+
			"and clocks may be wrong after a long downtime; it waits for another %s", LongDowntime,
			left.Round(time.Second))
	}
	return nil
}
