//go:build linux

package run

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"
	"time"

	"tidemark/client"
	"tidemark/internal/failstop/pause"
	"tidemark/jepsen/host"
	"tidemark/jepsen/majority"
	"tidemark/jepsen/nemesis"
	"tidemark/testbed/plot"
)

const (
	// lookInterval is the time between two moments for the judge, and between two appends of its caller.
	lookInterval = 50 * time.Millisecond
	// A question to a node takes CPU time from the load. So it is asked every second, and more often in a pause, or
	// while its log lacks more than manyEntries.
	calmAsking, pausedAsking = time.Second, 200 * time.Millisecond
	// manyEntries are also enough for a mean.
	manyEntries = 32
	// startPatience is how long a process may open its files. It counts as up from then on, even if it says nothing.
	// The judge waits as long for any other answer.
	startPatience = 10 * time.Second
	// appendPatience is how long an append may take if it is to end a pause.
	appendPatience = 5 * time.Second
)

// servingWatch asks the cluster for appends all the time, and shows it to a majority.Judge.
type servingWatch struct {
	*run

	mu sync.Mutex
	// acknowledged is when the last append succeeded.
	acknowledged time.Duration
	// seats has a place for each voter. A new node takes that of the removed one.
	seats []seat
}

// seat is what is known of one node.
type seat struct {
	node  host.Node
	votes bool
	// pid is the process at the last look, which has run since a time without a stop.
	pid   int
	since time.Duration
	// first and last are the answers of the process answered. installs says that a snapshot arrived before the last.
	first, last host.Stats
	answered    int
	installs    bool
	// asked is when the last answer was asked for. A starved node takes seconds for one.
	asked time.Duration
	// copyTime and applyTime are the means for one entry, of the last process that has had many without starving.
	copyTime, applyTime time.Duration
	// reading is how long the process has read its saved filters. It reports that wait only after its first batch.
	reading time.Duration
	// suspected says that the node may have led when it went away, and succeeded that a leader was known since.
	suspected, succeeded bool
}

// watchServing judges until ctx ends. It writes the moments of each pause to pauses.jsonl.
func (r *run) watchServing(ctx context.Context) error {
	file, err := os.Create(r.path("pauses.jsonl"))
	if err != nil {
		return err
	}
	w := &servingWatch{run: r}
	for _, n := range r.host.Nodes() {
		w.seats = append(w.seats, seat{node: n, votes: true})
	}
	var asking sync.WaitGroup
	defer asking.Wait()
	asking.Go(func() { w.appendAlways(ctx) })
	for i := range w.seats {
		asking.Go(func() { w.ask(ctx, i) })
	}
	var judge majority.Judge
	began := r.recorder.Now()
	for goesOn := true; goesOn; {
		goesOn = pause.For(ctx, lookInterval)
		m := w.look()
		if !goesOn && m.Acknowledged > 0 {
			m.Acknowledged = m.At // lists a pause that has not ended
		}
		if judge.Observe(m); m.At-m.Acknowledged > majority.ShortPause && err == nil {
			err = json.NewEncoder(file).Encode(m)
		}
	}
	r.serving = judge.Verdict
	if watched := r.recorder.Now() - began; judge.Judged < watched/2 {
		err = errors.Join(err, fmt.Errorf("only %v of %v were judged", judge.Judged, watched))
	}
	for _, violation := range judge.Violations {
		r.troubles.note(majority.Check, "cluster", violation)
	}
	return errors.Join(err, file.Close(), os.WriteFile(r.path("pauses.svg"), plotPauses(judge.Pauses), 0o644))
}

// plotPauses returns an SVG file with a spike for each pause.
func plotPauses(pauses []majority.Pause) []byte {
	whole := plot.Line{Name: "the whole pause", Class: plot.Class(0)}
	up := plot.Line{Name: "while one majority was up", Class: plot.Class(1) + plot.Strong}
	var until, longest time.Duration
	for _, p := range pauses {
		foot := plot.Point{X: float64(p.From)}
		whole.Points = append(whole.Points, foot, plot.Point{X: foot.X, Y: float64(p.Length)}, foot)
		up.Points = append(up.Points, foot, plot.Point{X: foot.X, Y: float64(p.Up)}, foot)
		until, longest = p.From+p.Length, max(longest, p.Length)
	}
	return plot.File(1, &plot.Lines{
		Title: "time without an acknowledged append", Lines: []plot.Line{whole, up},
		X: plot.Time(until), Y: plot.Linear(0, float64(longest), plot.Duration),
	})
}

// appendAlways calls one client of the SDK, so a pause includes its search for the leader. The appends overlap:
// under full load each one waits behind those of others, which is no pause of the cluster.
func (w *servingWatch) appendAlways(ctx context.Context) {
	var appends sync.WaitGroup
	defer appends.Wait()
	for pause.For(ctx, lookInterval) {
		appends.Go(func() {
			ctx, cancel := context.WithTimeout(ctx, appendPatience)
			defer cancel()
			if _, err := w.operator.Append(ctx, client.Draft{Timeline: "pulse", Sender: "pulse"}); err == nil {
				w.mu.Lock()
				defer w.mu.Unlock()
				w.acknowledged = w.recorder.Now()
			}
		})
	}
}

// ask keeps one seat current.
func (w *servingWatch) ask(ctx context.Context, i int) {
	for asked := w.recorder.Now(); pause.For(ctx, pausedAsking); {
		w.mu.Lock()
		s, calm := w.seats[i], w.recorder.Now()-w.acknowledged < pausedAsking
		lags := s.votes && slices.ContainsFunc(w.seats, func(other seat) bool {
			return other.last.LastLogIndex > s.last.LastLogIndex+manyEntries
		})
		w.mu.Unlock()
		if calm && !lags && s.answered == s.pid && w.recorder.Now()-asked < calmAsking {
			continue
		}
		asked = w.recorder.Now()
		stats, err := s.node.Stats(ctx)
		if err != nil || stats.LastLogIndex == 0 || s.node.PID() != s.pid {
			continue
		}
		votes := s.votes || calm && nemesis.Votes(ctx, w.operator, s.node) == nil
		w.mu.Lock()
		if w.seats[i].node == s.node {
			w.seats[i].votes, w.seats[i].asked = votes, asked
			w.seats[i].note(s.pid, stats)
		}
		w.mu.Unlock()
	}
}

// note takes the answer of a process.
func (s *seat) note(pid int, stats host.Stats) {
	s.installs = pid == s.answered &&
		(stats.SnapshotBytes != s.last.SnapshotBytes || stats.SnapshotsInstalled != s.last.SnapshotsInstalled)
	// The first batch waits for the saved filters, which says nothing about the time of an entry.
	if pid != s.answered || s.installs || s.node.Slowdown() > 1 || s.last.Applying == 0 {
		s.first = stats
	}
	if pid != s.answered {
		s.reading = 0
	}
	if stats.FiltersLoading > 0 && stats.Applying == 0 {
		s.reading = max(s.reading, s.asked-s.since)
	}
	s.last, s.answered = stats, pid
	if stats.LastLogIndex >= s.first.LastLogIndex+manyEntries {
		s.copyTime = (stats.Copying - s.first.Copying) / time.Duration(stats.LastLogIndex-s.first.LastLogIndex)
	}
	if stats.AppliedIndex >= s.first.AppliedIndex+manyEntries && stats.Applying > s.first.Applying {
		s.applyTime = (stats.Applying - s.first.Applying) / time.Duration(stats.AppliedIndex-s.first.AppliedIndex)
	}
}

// look describes the cluster.
func (w *servingWatch) look() majority.Moment {
	w.mu.Lock()
	defer w.mu.Unlock()
	m := majority.Moment{At: w.recorder.Now(), Acknowledged: w.acknowledged}
	nodes := w.host.Nodes()
	var leader host.Stats
	for i := range w.seats {
		s := &w.seats[i]
		if len(nodes) == len(w.seats) && !slices.Contains(nodes, s.node) {
			*s = seat{node: nodes[len(nodes)-1]}
		}
		if pid := s.node.PID(); pid != s.pid || s.node.Paused() {
			s.pid, s.since = pid, m.At
		}
		if s.answered == s.pid && s.last.Leads && s.last.Term > leader.Term {
			leader = s.last
		}
	}
	for at := range w.seats {
		s := &w.seats[at]
		v := s.voter(m.At, leader)
		for i, other := range w.seats {
			if w.host.Connected(s.node.ID(), other.node.ID()) {
				v.Reaches |= 1 << i
			} else {
				v.Notice = majority.NoticeSilent // nobody may hear that its port refuses
			}
		}
		alone := v.Reaches&(v.Reaches-1) == 0
		v.Leads = s.mayLead(v.Leads, v.State == majority.Down || alone, leader.Leads)
		m.Voters = append(m.Voters, v)
	}
	return m
}

// mayLead reports whether a node says that it leads, or is away and may have won an election after its last answer.
// That holds once in each absence, so that the others get no more time if they elect again and again.
func (s *seat) mayLead(says, away, leaderKnown bool) bool {
	s.succeeded = away && (s.succeeded || s.suspected && leaderKnown)
	s.suspected = away && (says || !leaderKnown) && !s.succeeded
	return says || s.suspected
}

// voter describes the node, apart from its links. leader is zero if none is known.
func (s *seat) voter(now time.Duration, leader host.Stats) majority.Voter {
	slowdown := time.Duration(s.node.Slowdown())
	v := majority.Voter{
		ID: string(s.node.ID()), Notice: majority.NoticeSilent, Leads: s.answered == s.pid && s.last.Leads,
		Stored: max(s.last.LastLogIndex, s.last.AppliedIndex), Applied: s.last.AppliedIndex,
		Age:      min(now-s.asked, startPatience),
		CopyTime: s.copyTime * slowdown, ApplyTime: s.applyTime * slowdown,
		Applying: max(s.last.Applying, s.reading) - max(0, s.reading-startPatience),
	}
	switch {
	case s.pid == 0:
		v.Notice = majority.NoticeDead
	case s.since == now || s.answered != s.pid && now-s.since < startPatience:
	case !s.votes || s.installs || v.Stored+1 < leader.FirstLogIndex:
		v.State = majority.Excepted
	default:
		v.State = majority.Up
	}
	return v
}
