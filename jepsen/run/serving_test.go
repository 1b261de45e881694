//go:build linux

package run

import (
	"testing"
	"time"

	"tidemark/jepsen/host"
	"tidemark/jepsen/majority"
)

type namedNode struct{ host.Node }

func (namedNode) Slowdown() int   { return 1 }
func (namedNode) ID() host.NodeID { return "n1" }

func TestWhenAProcessCountsAsUp(t *testing.T) {
	const now = time.Hour
	stats := host.Stats{LastLogIndex: 100, AppliedIndex: 90}
	for name, c := range map[string]struct {
		change func(*seat)
		want   majority.State
	}{
		"it answers":             {func(*seat) {}, majority.Up},
		"killed":                 {func(s *seat) { s.pid = 0 }, majority.Down},
		"paused":                 {func(s *seat) { s.since = now }, majority.Down},
		"it opens its files":     {func(s *seat) { s.pid, s.since = 2, now-time.Second }, majority.Down},
		"it never answers":       {func(s *seat) { s.pid, s.since = 2, now-startPatience }, majority.Up},
		"it does not vote":       {func(s *seat) { s.votes = false }, majority.Excepted},
		"the log has moved on":   {func(s *seat) { s.last.LastLogIndex = 99 }, majority.Excepted},
		"a snapshot is arriving": {func(s *seat) { s.note(1, host.Stats{LastLogIndex: 100, SnapshotBytes: 1}) }, majority.Excepted},
	} {
		s := seat{node: namedNode{}, votes: true, pid: 1}
		s.note(1, stats)
		c.change(&s)
		if got := s.voter(now, host.Stats{FirstLogIndex: 101}).State; got != c.want {
			t.Errorf("%s: the state is %d, want %d", name, got, c.want)
		}
	}
}

func TestSilenceExcusesNoCopyForEver(t *testing.T) {
	s := seat{node: namedNode{}, votes: true, pid: 1}
	if age := s.voter(time.Hour, host.Stats{}).Age; age != startPatience {
		t.Errorf("the judge waits %v for an answer", age)
	}
}

func TestReadingFiltersCountsAsApplyingOnlyDuringAStart(t *testing.T) {
	s := seat{node: namedNode{}}
	reads := host.Stats{FiltersLoading: 1}
	for i, answer := range []struct {
		pid         int
		stats       host.Stats
		asked, want time.Duration
	}{
		{1, reads, time.Second, time.Second},
		{1, host.Stats{}, 2 * time.Second, time.Second},
		{1, host.Stats{FiltersLoading: 1, Applying: 3 * time.Second}, 5 * time.Second, 3 * time.Second},
		{2, host.Stats{}, time.Second, 0},
		{3, reads, time.Hour, startPatience},
		{3, host.Stats{Applying: time.Hour + time.Second}, 2 * time.Hour, startPatience + time.Second},
	} {
		s.asked = answer.asked
		s.note(answer.pid, answer.stats)
		if got := s.voter(answer.asked, host.Stats{}).Applying; got != answer.want {
			t.Errorf("after answer %d it has applied for %v, want %v", i, got, answer.want)
		}
	}
}

// The counters of a process begin at 0, but its indexes do not.
func TestTimesOfAnEntryOutlastARestart(t *testing.T) {
	s := seat{node: namedNode{}}
	s.note(1, host.Stats{LastLogIndex: 100, AppliedIndex: 100, Copying: time.Hour, Applying: time.Hour})
	s.note(1, host.Stats{LastLogIndex: 300, AppliedIndex: 200, Copying: time.Hour + 10*time.Second, Applying: time.Hour + 10*time.Second})
	s.note(2, host.Stats{LastLogIndex: 300, AppliedIndex: 50})
	s.note(2, host.Stats{LastLogIndex: 300, AppliedIndex: 90}) // the time of a batch is counted after its index
	if s.copyTime != 50*time.Millisecond || s.applyTime != 100*time.Millisecond {
		t.Errorf("an entry takes %v to copy and %v to apply", s.copyTime, s.applyTime)
	}
	if s.note(2, host.Stats{LastLogIndex: 300, AppliedIndex: 100, Applying: 10 * time.Second}); s.applyTime != 100*time.Millisecond {
		t.Errorf("the first batch, which waits for the filters, has changed the time to %v", s.applyTime)
	}
	if s.note(2, host.Stats{LastLogIndex: 300, AppliedIndex: 150, Applying: 20 * time.Second}); s.applyTime != 200*time.Millisecond {
		t.Errorf("the new process takes %v to apply an entry", s.applyTime)
	}
}

func TestAnAbsentNodeCountsAsALostLeaderOnce(t *testing.T) {
	type look struct{ says, away, leaderKnown, want bool }
	var (
		follows, guessed = look{away: true, leaderKnown: true}, look{away: true, want: true}
		leads, notAgain  = look{true, true, true, true}, look{away: true}
		back             = look{}
	)
	for name, looks := range map[string][]look{
		"a follower": {follows, guessed, guessed, follows, notAgain, back, guessed},
		"a leader":   {leads, leads, follows, notAgain, back, guessed},
	} {
		var s seat
		for i, l := range looks {
			if got := s.mayLead(l.says, l.away, l.leaderKnown); got != l.want {
				t.Errorf("%s, look %d: got %v, want %v", name, i, got, l.want)
			}
		}
	}
}
