package clock

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"tidemark"
	"tidemark/internal/raftlog"
	"tidemark/raftnode/peer"
)

const day = 24 * time.Hour

// machines are machines in a time that the test controls.
type machines struct {
	elapsed time.Duration
	// wrong is how far their wall clocks are ahead.
	wrong map[string]time.Duration
}

var testEpoch = time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)

func (m *machines) time() tidemark.Time { return tidemark.Time(testEpoch.Add(m.elapsed).UnixNano()) }

// clock returns the cluster clock of n1.
func (m *machines) clock(last tidemark.Time) *Clock {
	return newClock("n1", func() time.Time { return testEpoch.Add(m.elapsed + m.wrong["n1"]) }, func() time.Duration { return m.elapsed }, last)
}

// tell makes another machine answer, with an error of within.
func (m *machines) tell(c *Clock, id string, within time.Duration) {
	wall := m.time() + tidemark.Time(m.wrong[id])
	c.hear(id, peer.Clocks{Wall: wall, Cluster: tidemark.NoTime}, m.elapsed-within, m.elapsed+within, false)
}

// off returns how far a clock is ahead of the true time.
func (m *machines) off(c *Clock) time.Duration { return time.Duration(c.read() - m.time()) }

// The clock starts with the right time. Then the wall clocks are stepped, and the clock is steered
// once a second.
func TestClusterClockIsSteered(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name   string
		voters string
		// wrong is how far the clocks of the voters are ahead from then on. A voter that is missing
		// no longer answers.
		wrong map[string]time.Duration
		// want is how far the clock is ahead after an hour.
		want time.Duration
	}{
		{"right", "n1 n2 n3", map[string]time.Duration{"n1": 0, "n2": 0, "n3": 0}, 0},
		{"own clock ahead", "n1 n2 n3", map[string]time.Duration{"n1": 10 * day, "n2": 0, "n3": 0}, 0},
		{"own clock behind", "n1 n2 n3", map[string]time.Duration{"n1": -10 * day, "n2": 0, "n3": 0}, 0},
		{"another one ahead", "n1 n2 n3", map[string]time.Duration{"n1": 0, "n2": 10 * day, "n3": 0}, 0},
		{"one of two", "n1 n2", map[string]time.Duration{"n1": 10 * day, "n2": 0}, 0},
		{"one of three, and one is away", "n1 n2 n3", map[string]time.Duration{"n1": -10 * day, "n2": 0}, 0},
		{"one of five, and two are away", "n1 n2 n3 n4 n5", map[string]time.Duration{"n1": 0, "n2": 10 * day, "n3": 0}, 0},
		{"two of four", "n1 n2 n3 n4", map[string]time.Duration{"n1": 10 * day, "n2": 10 * day, "n3": 0, "n4": 0}, 0},
		{"a leap second that one smears", "n1 n2 n3", map[string]time.Duration{"n1": time.Second, "n2": 0, "n3": 0}, 0},
		{"alone in touch", "n1 n2 n3", map[string]time.Duration{"n1": 10 * day}, 0},
		{"a lone voter", "n1", map[string]time.Duration{"n1": 10 * day}, 15 * time.Minute},
		{"a lone voter behind", "n1", map[string]time.Duration{"n1": -10 * day}, -15 * time.Minute},
		{"a lone voter by a second", "n1", map[string]time.Duration{"n1": time.Second}, time.Second},
		{"most of them", "n1 n2 n3", map[string]time.Duration{"n1": 10 * day, "n2": 11 * day, "n3": 0}, 15 * time.Minute},
		{"all of them", "n1 n2 n3", map[string]time.Duration{"n1": -day, "n2": -day, "n3": -day}, -15 * time.Minute},
	} {
		t.Run(test.name, func(t *testing.T) {
			m, voters := &machines{wrong: map[string]time.Duration{}}, strings.Fields(test.voters)
			c := m.clock(tidemark.NoTime)
			for _, id := range voters[1:] {
				m.tell(c, id, 0)
			}
			c.steer(voters)
			m.wrong = test.wrong
			for range 3600 {
				for id := range test.wrong {
					if id != "n1" {
						m.tell(c, id, 0)
					}
				}
				c.steer(voters)
				before := c.read()
				m.elapsed += time.Second
				if passed := time.Duration(c.read() - before); passed < 750*time.Millisecond || passed > 1250*time.Millisecond {
					t.Fatalf("in a second the clock goes on by %v", passed)
				}
			}
			if got := m.off(c); (got - test.want).Abs() > 10*time.Millisecond {
				t.Errorf("after an hour the clock is ahead by %v, want %v", got, test.want)
			}
		})
	}
}

// A clock starts at the time that the wall clocks of a majority show, but not before the last
// entry.
func TestClusterClockStarts(t *testing.T) {
	t.Parallel()
	const hour, never = time.Hour, time.Duration(0)
	for _, test := range []struct {
		name   string
		voters string
		wrong  map[string]time.Duration
		// last is the age of the last entry, or never if there is none.
		last time.Duration
		// want is how far the clock is ahead. believed means that data may be deleted by age at
		// once, and not only after LongDowntime.
		want              time.Duration
		believed, settles bool
	}{
		{"new cluster", "n1 n2 n3", map[string]time.Duration{"n1": 10 * day, "n2": 0, "n3": 0}, never, 0, true, false},
		{"new cluster with a clock behind", "n1 n2 n3", map[string]time.Duration{"n1": 0, "n2": -10 * day, "n3": 0}, never, 0, true, false},
		{"one is away, and one is ahead", "n1 n2 n3", map[string]time.Duration{"n1": 10 * day, "n2": 0}, hour, 0, false, false},
		{"one is away, and one is behind", "n1 n2 n3", map[string]time.Duration{"n1": 0, "n2": -10 * day}, time.Second, -time.Second, false, false},
		{"all clocks begin in 1970", "n1 n2 n3", map[string]time.Duration{"n1": -60 * 365 * day, "n2": -60 * 365 * day, "n3": -60 * 365 * day}, hour, -hour, false, false},
		{"all were off for a short time", "n1 n2 n3", map[string]time.Duration{"n1": 0, "n2": 0, "n3": 0}, hour, 0, true, false},
		{"all were off for long, or are wrong", "n1 n2 n3", map[string]time.Duration{"n1": 10 * day, "n2": 10 * day, "n3": 10 * day}, time.Minute, 10 * day, false, true},
		{"a lone voter", "n1", map[string]time.Duration{"n1": 0}, hour, 0, true, false},
		{"a lone voter that was off for long, or is wrong", "n1", map[string]time.Duration{"n1": 10 * day}, time.Minute, 10 * day, false, true},
		{"a new lone voter", "n1", map[string]time.Duration{"n1": 0}, never, 0, true, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			m, voters, last := &machines{wrong: test.wrong}, strings.Fields(test.voters), tidemark.NoTime
			if test.last != never {
				last = m.time() - tidemark.Time(test.last)
			}
			c := m.clock(last)
			for id := range test.wrong {
				if id != "n1" {
					m.tell(c, id, 0)
				}
			}
			if c.Clocks().Cluster != tidemark.NoTime {
				t.Error("a clock that has not started is told to others")
			}
			c.steer(voters)
			if got := m.off(c); got != test.want || !c.Started() {
				t.Errorf("the clock is ahead by %v, want %v", got, test.want)
			}
			if err := c.disagreement(voters); (err == nil) != test.believed {
				t.Errorf("doubt: %v", err)
			}
			if m.elapsed += LongDowntime; test.settles {
				for _, id := range voters[1:] {
					m.tell(c, id, 0)
				}
				if err := c.disagreement(voters); err != nil {
					t.Errorf("doubt after an hour: %v", err)
				}
			}
		})
	}
	// Without a majority there is no time to start from.
	m := &machines{wrong: map[string]time.Duration{"n1": 10 * day}}
	c := m.clock(tidemark.NoTime)
	c.steer([]string{"n1", "n2", "n3"})
	if c.Started() || c.disagreement([]string{"n1"}) == nil {
		t.Error("the clock has started with the word of one, or is believed before it has")
	}
}

// A node that was down for a long time copies the clock of another one, but waits as well: all may
// have been down.
func TestCopiedClockSettles(t *testing.T) {
	t.Parallel()
	m := &machines{wrong: map[string]time.Duration{}}
	c := m.clock(m.time() - tidemark.Time(day))
	c.hear("n2", peer.Clocks{Wall: m.time(), Cluster: m.time()}, m.elapsed, m.elapsed, true)
	if err := c.disagreement([]string{"n1", "n2"}); !strings.Contains(fmt.Sprint(err), "another 1h0m0s") {
		t.Errorf("doubt: %v", err)
	}
}

// An operator who vouches for the members' clocks need not wait until the cluster clock has caught
// up.
func TestClusterClockIsReset(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name  string
		wrong map[string]time.Duration
		want  time.Duration
	}{
		{"all stepped ahead", map[string]time.Duration{"n1": 10 * day, "n2": 10 * day, "n3": 10 * day}, 10 * day},
		{"all stepped back", map[string]time.Duration{"n1": -10 * day, "n2": -10 * day, "n3": -10 * day}, -10 * day},
		{"one is wrong", map[string]time.Duration{"n1": 10 * day, "n2": 0, "n3": 0}, 0},
	} {
		t.Run(test.name, func(t *testing.T) {
			m, voters := &machines{wrong: map[string]time.Duration{}}, []string{"n1", "n2", "n3"}
			c := m.clock(m.time() - tidemark.Time(day)) // it would wait for an hour
			m.tell(c, "n2", 0)
			m.tell(c, "n3", 0)
			c.steer(voters)
			m.wrong = test.wrong
			m.tell(c, "n2", 0)
			m.tell(c, "n3", 0)
			if moved := c.reset(voters); moved != test.want || m.off(c) != test.want || c.disagreement(voters) != nil {
				t.Errorf("the clock was moved by %v and is ahead by %v, want %v; doubt: %v", moved, m.off(c), test.want, c.disagreement(voters))
			}
		})
	}
}

// A node that does not lead follows the copy of the leader, as closely as it knows it.
func TestClusterClockIsCopied(t *testing.T) {
	t.Parallel()
	m := &machines{wrong: map[string]time.Duration{"n1": 10 * day}}
	c := m.clock(tidemark.NoTime)
	hear := func(ahead, within time.Duration, leads bool) {
		clocks := peer.Clocks{Wall: m.time(), Cluster: m.time() + tidemark.Time(ahead)}
		c.hear("n2", clocks, m.elapsed-within, m.elapsed+within, leads)
	}
	for _, step := range []struct {
		ahead, within time.Duration
		leads         bool
		want          time.Duration
	}{
		{time.Minute, 0, false, time.Minute}, // any copy will do to start with
		{time.Hour, 0, false, time.Minute},
		{time.Hour, 0, true, time.Hour},
		{time.Hour + time.Second, 2 * time.Second, true, time.Hour},
		{time.Hour + time.Second, time.Second / 4, true, time.Hour + 3*time.Second/4},
		{time.Second, time.Second, true, 2 * time.Second},
	} {
		hear(step.ahead, step.within, step.leads)
		if got := m.off(c); got != step.want {
			t.Errorf("%+v: the copy is ahead by %v", step, got)
		}
		m.elapsed += time.Second
	}
}

// Of a member's answers, the most precise one counts, until it is old or the clock was stepped.
func TestBestAnswerCounts(t *testing.T) {
	t.Parallel()
	m := &machines{wrong: map[string]time.Duration{}}
	c := m.clock(tidemark.NoTime)
	if _, _, known := c.Offset("n2"); known {
		t.Error("a clock is known that nobody told of")
	}
	for _, step := range []struct {
		wrong, within, passes time.Duration
		want                  time.Duration
	}{
		{0, time.Millisecond, time.Second, 2 * time.Millisecond},
		{50 * time.Millisecond, 100 * time.Millisecond, time.Second, 3 * time.Millisecond},
		{day, 100 * time.Millisecond, 0, 100 * time.Millisecond},
		{day, time.Millisecond, 200 * time.Second, 201 * time.Millisecond},
		{day, 100 * time.Millisecond, 0, 100 * time.Millisecond},
	} {
		m.wrong["n2"] = step.wrong
		m.tell(c, "n2", step.within)
		m.elapsed += step.passes
		if ahead, within, known := c.Offset("n2"); !known || within != step.want || (ahead-step.wrong).Abs() > within+50*time.Millisecond {
			t.Errorf("%+v: ahead by %v, give or take %v", step, ahead, within)
		}
	}
}

func TestDisagreementNamesTheClocks(t *testing.T) {
	t.Parallel()
	m := &machines{wrong: map[string]time.Duration{"n2": clockAgreement, "n3": -10 * day}}
	c, voters := m.clock(tidemark.NoTime), []string{"n1", "n2", "n3", "n4"}
	m.tell(c, "n2", 0)
	m.tell(c, "n3", 0)
	c.steer(voters[:3])
	err := c.disagreement(voters)
	if text := fmt.Sprint(err); !strings.Contains(text, "2 of 4") || !strings.Contains(text, "n3 is off by -240h") || !strings.Contains(text, "n4 has not") || strings.Contains(text, "n2") {
		t.Errorf("doubt: %s", text)
	}
	if err := c.disagreement(voters[:3]); err != nil {
		t.Errorf("two of three agree, and the doubt is: %v", err)
	}
	m.wrong["n2"] += time.Millisecond
	m.tell(c, "n2", 0)
	if c.disagreement(voters[:3]) == nil {
		t.Error("one of three agrees, and there is no doubt")
	}
}

func BenchmarkClusterClock(b *testing.B) {
	start := time.Now()
	c := newClock("n1", time.Now, func() time.Duration { return time.Since(start) }, tidemark.NoTime)
	c.steer([]string{"n1"})
	for b.Loop() {
		c.read()
	}
}

func TestUnknownClockIsNoWrongClock(t *testing.T) {
	t.Parallel()
	m := &machines{wrong: map[string]time.Duration{"n2": day}}
	c := m.clock(tidemark.NoTime)
	if err := c.disagreement([]string{"n1"}); !errors.Is(err, raftlog.ErrClockUnknown) {
		t.Errorf("before the start: %v", err)
	}
	c.steer([]string{"n1"})
	if err := c.disagreement([]string{"n1", "n2"}); !errors.Is(err, raftlog.ErrClockUnknown) {
		t.Errorf("with a new voter: %v", err)
	}
	m.tell(c, "n2", 0)
	if err := c.disagreement([]string{"n1", "n2", "n3"}); err == nil || errors.Is(err, raftlog.ErrClockUnknown) {
		t.Errorf("with a wrong clock and an unknown one: %v", err)
	}
}
