// Package majority judges the promise that a majority that is up serves:
//
//	If a majority of the voters runs and can reach each other, appends succeed within two seconds after a lost
//	leader is noticed, plus the time for that majority to copy what it lacks and its fittest voter to apply it.
//	Nothing that is left to apply holds up a vote or a copy. Excepted is a majority that needs a voter which
//	missed a change of membership, installs a snapshot, or runs 0.6.
//
// A caller tries to append all the time, looks at the cluster many times a second, and passes each look to a Judge.
// The package has no clock and imports nothing from the module, so it can judge real processes as well as simulated
// ones.
package majority

import (
	"fmt"
	"math/bits"
	"slices"
	"strings"
	"time"
)

const (
	// Check names a violation in the verdict of a run.
	Check = "majority-serves"
	// Bound is how long appends may pause after a lost leader is noticed.
	Bound = 2 * time.Second
	// ShortPause is the longest time between two appends that is not listed as a pause.
	ShortPause = 500 * time.Millisecond
)

// How long the voters need to notice each kind of lost leader, with the default timeouts.
const (
	// NoticeDead is for a process that has ended, so that its port refuses connections.
	NoticeDead = 100 * time.Millisecond
	// NoticeSilent is for a leader that is cut off, paused or without power. A majority that has just come together
	// needs as long to notice that it has no leader.
	NoticeSilent = 1500 * time.Millisecond
	// NoticeHung is for a leader whose disk does not answer.
	NoticeHung = 2250 * time.Millisecond
	// NoticeStalled is for a leader that applies nothing. It looks once a second, and resigns after five such looks.
	NoticeStalled = 6 * time.Second
)

// State says whether the promise counts on a voter.
type State int

const (
	// Down is a voter that stores no entries.
	Down State = iota
	// Excepted is a voter that takes part, but the promise does not hold for a majority that needs it.
	Excepted
	// Up is a voter that runs.
	Up
)

// Voter is one voter at one moment.
type Voter struct {
	ID    string
	State State
	// Leads says that it leads or has begun an election.
	Leads bool
	// Notice is how long the others need to notice its loss, if it has led and is Down.
	Notice time.Duration
	// Reaches has bit i set if it and voter i have reached each other since the last moment.
	Reaches uint
	// Stored is the last entry of its log, and Applied the last one in its store.
	Stored, Applied uint64
	// Age is how old those indexes may be.
	Age time.Duration
	// CopyTime and ApplyTime are what it needs to store and to apply one entry.
	CopyTime, ApplyTime time.Duration
	// Applying is how long its process has spent on applying entries. Leave it 0 if ApplyTime is exact.
	Applying time.Duration
}

// copying returns how long the voter needs to copy the log up to an index.
func (v *Voter) copying(index uint64) time.Duration {
	return time.Duration(index-min(index, v.Stored)) * v.CopyTime
}

// lacks returns how long the voter needs to copy and apply the log up to an index.
func (v *Voter) lacks(index uint64) time.Duration {
	return v.copying(index) + time.Duration(index-min(index, v.Applied))*v.ApplyTime
}

// Moment is one look at the cluster. All times count from the same beginning.
type Moment struct {
	At time.Duration
	// Acknowledged is when the last append succeeded. Nothing is judged while it is 0.
	Acknowledged time.Duration
	// Voters has the same nodes in the same order at each moment. One that joins or leaves is Excepted meanwhile.
	Voters []Voter
}

// having returns the set of the voters that are at least in a state.
func (m *Moment) having(state State) (set uint) {
	for i := range m.Voters {
		if m.Voters[i].State >= state {
			set |= 1 << i
		}
	}
	return set
}

// holds reports whether voter i is in a set, and reaches enough of it to be a majority.
func (m *Moment) holds(i int, set uint) bool {
	return set&(1<<i) != 0 && bits.OnesCount(set&(m.Voters[i].Reaches|1<<i)) > len(m.Voters)/2
}

// connected reports whether all voters of a set are up and reach each other.
func (m *Moment) connected(set uint) bool {
	for i, v := range m.Voters {
		if set&(1<<i) != 0 && (v.State != Up || set&^(v.Reaches|1<<i) != 0) {
			return false
		}
	}
	return true
}

// longest returns the last index of the longest log that a set of voters must catch up with.
func (m *Moment) longest(set uint) (index uint64) {
	for i, v := range m.Voters {
		if set&(1<<i) != 0 || (v.Leads && v.State != Down) {
			index = max(index, v.Stored)
		}
	}
	return index
}

func (m *Moment) describe(set uint) string {
	var voters []string
	for i, v := range m.Voters {
		if set&(1<<i) != 0 {
			voters = append(voters,
				fmt.Sprintf("%s (stored %d, applied %d, leads %t)", v.ID, v.Stored, v.Applied, v.Leads))
		}
	}
	return strings.Join(voters, ", ")
}

// Verdict is what a Judge has found.
type Verdict struct {
	// Judged is for how long some majority was up.
	Judged time.Duration
	// Backlog is the most time that a voter which was up needed to apply its own log.
	Backlog time.Duration
	// Violations has one error for each pause that was too long, and for each copy that was held up.
	Violations []error `json:"-"`
	Pauses     []Pause
}

// String names the longest pause while one majority was up.
func (v Verdict) String() string {
	var worst Pause
	for _, p := range v.Pauses {
		if p.Up > worst.Up {
			worst = p
		}
	}
	return fmt.Sprintf("a majority was up for %v; %d pauses, %d violations; "+
		"the longest with a majority took %.1fs, with %.1fs of log to copy and apply",
		v.Judged.Round(time.Second), len(v.Pauses), len(v.Violations), worst.Up.Seconds(), worst.Lacked.Seconds())
}

// Pause is a time in which no append succeeded.
type Pause struct {
	From, Length time.Duration
	// Up is the longest part of it in which one majority was up, and Lacked its time to copy and apply.
	Up, Lacked time.Duration
}

// Judge follows one cluster. The zero value is ready. It is not safe for concurrent use.
type Judge struct {
	Verdict
	last Moment
	// noticed is when the last lost leader must have been noticed. lost has the leaders whose loss is counted.
	noticed time.Duration
	lost    uint
	// majorities has those that are up, by their set of voters. copies has an item for each follower with a backlog.
	majorities map[uint]*tenure
	copies     map[int]*debt
	// reported is the acknowledgement that began the last pause that was too long.
	reported time.Duration
	// pause is the one since the last acknowledgement.
	pause Pause
}

// tenure is the time for which one majority has been up.
type tenure struct {
	since time.Duration
	// lacked is the most time that it has needed to copy and apply, since the last acknowledgement.
	lacked time.Duration
	// goal is the end of the log when the pause or the tenure began, and spent has the time that each voter has spent
	// on applying up to there. Later entries earn no time, or a cluster that serves only others would never fail.
	goal  uint64
	spent []time.Duration
}

// follow raises lacked to the time in which all voters of the set can have stored the longest log, and one can have
// applied it. Entries differ in size, and nodes share CPUs. So what a voter has applied counts with the time that it
// took, and not with a mean.
func (t *tenure) follow(last, m *Moment, set uint) {
	begins, longest := t.spent == nil || m.Acknowledged != last.Acknowledged, m.longest(set)
	if begins {
		t.lacked, t.goal, t.spent = 0, longest, make([]time.Duration, len(m.Voters))
	}
	var lacks []time.Duration
	for i, v := range m.Voters {
		if was := &last.Voters[i]; !begins && was.Applied < t.goal {
			// A new process counts from 0, and the first answer also covers time from before the pause.
			t.spent[i] = min(t.spent[i]+max(0, v.Applying-was.Applying), m.At-max(m.Acknowledged, t.since))
		}
		if set&(1<<i) != 0 {
			lacks = append(lacks, t.spent[i]+v.lacks(longest))
			t.lacked = max(t.lacked, v.copying(longest)) // nothing is committed before a majority has it
		}
	}
	t.lacked = max(t.lacked, slices.Min(lacks))
}

// debt is an entry that a leader had at some time, and a follower has yet to store.
type debt struct {
	leader int
	index  uint64
	// since is when it began, with so many entries to copy. copyTime is the highest since then.
	since, copyTime time.Duration
	entries         uint64
	reported        bool
}

// Observe judges the next moment. It keeps m.Voters.
func (j *Judge) Observe(m Moment) {
	if j.majorities == nil {
		j.majorities, j.copies, j.last = map[uint]*tenure{}, map[int]*debt{}, m
	}
	if m.Acknowledged > 0 {
		j.followLeaders(&m)
		j.judgePause(&m)
		j.judgeCopies(&m)
	}
	j.last = m
}

// followLeaders moves the time of notice when a leader is lost.
func (j *Judge) followLeaders(m *Moment) {
	for i, v := range m.Voters {
		wasCounted := j.lost&(1<<i) != 0
		j.lost &^= 1 << i
		switch led := v.Leads || j.last.Voters[i].Leads; {
		case !led || m.holds(i, m.having(Up)):
		case m.holds(i, m.having(Excepted)): // the leader is not lost, and its majority is excepted
			j.noticed = max(j.noticed, m.At)
		default:
			j.lost |= 1 << i
			notice := NoticeSilent
			if v.State == Down {
				notice = v.Notice
			}
			if !wasCounted {
				j.noticed = max(j.noticed, m.At+notice)
			}
		}
	}
}

// judgePause holds each majority to the promise by itself, so a fault of another voter gives it no more time.
func (j *Judge) judgePause(m *Moment) {
	if m.Acknowledged != j.pause.From {
		if j.pause.Length = m.Acknowledged - j.pause.From; j.pause.From > 0 && j.pause.Length > ShortPause {
			j.Pauses = append(j.Pauses, j.pause)
		}
		j.pause = Pause{From: m.Acknowledged}
	}
	for set := range uint(1) << len(m.Voters) {
		if bits.OnesCount(set) <= len(m.Voters)/2 || !m.connected(set) {
			delete(j.majorities, set)
			continue
		}
		t := j.majorities[set]
		if t == nil {
			t = &tenure{since: m.At}
			j.majorities[set] = t
		}
		t.follow(&j.last, m, set)
		if up := m.At - max(m.Acknowledged, t.since); up > j.pause.Up {
			j.pause.Up, j.pause.Lacked = up, t.lacked
		}
		from := max(m.Acknowledged, j.noticed, t.since+NoticeSilent)
		if m.At > from+Bound+t.lacked && j.reported != m.Acknowledged {
			j.reported = m.Acknowledged
			j.Violations = append(j.Violations, fmt.Errorf(
				"no append succeeded from %v to %v; a lost leader had to be noticed by %v, "+
					"copying and applying needed %v, and this majority was up since %v: %s",
				m.Acknowledged, m.At, from, t.lacked, t.since, m.describe(set)))
		}
	}
	if len(j.majorities) > 0 {
		j.Judged += m.At - j.last.At
	}
}

// judgeCopies requires that a follower with a backlog stores the entries of its leader, also if no majority needs it.
// It gets as much time as a majority that has just come together.
func (j *Judge) judgeCopies(m *Moment) {
	for i, v := range m.Voters {
		backlog := v.lacks(v.Stored)
		if v.State == Up {
			j.Backlog = max(j.Backlog, backlog)
		}
		leader := m.leaderOf(i)
		if leader < 0 || backlog == 0 {
			delete(j.copies, i)
			continue
		}
		switch d := j.copies[i]; {
		case d == nil || d.leader != leader || v.Stored >= d.index:
			index := m.Voters[leader].Stored
			j.copies[i] = &debt{leader: leader, index: index, since: m.At, entries: index - min(index, v.Stored)}
		case v.CopyTime > d.copyTime:
			d.copyTime = v.CopyTime
		case m.At-v.Age > d.since+NoticeSilent+Bound+time.Duration(d.entries)*d.copyTime && !d.reported:
			d.reported = true
			j.Violations = append(j.Violations, fmt.Errorf(
				"at %v a follower with a backlog has yet to store entry %d: %s",
				m.At, d.index, m.describe(1<<i|1<<leader)))
		}
	}
}

// leaderOf returns another voter that leads a majority and is connected to voter i, or -1.
func (m *Moment) leaderOf(i int) int {
	for l, v := range m.Voters {
		if l != i && v.Leads && m.holds(l, m.having(Up)) && m.connected(1<<i|1<<l) {
			return l
		}
	}
	return -1
}
