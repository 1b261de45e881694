package multiplex

import (
	"bytes"
	"context"
	"slices"
	"sync"
	"time"

	"tidemark/internal/api/multiplex/multiplexpb"
)

// A leader answers a read without a round of its own if the client asks other nodes, its witnesses, at the same time.
// This file is the client's part of that: steps b to d of the proof in raftnode/internal/reads/unconfirmed.go.

const (
	// slowWitness is how long a read waits for its witnesses after the leader's answer, beside two round trips.
	slowWitness = 20 * time.Millisecond
	// maxFirstRoundTrip bounds the first estimate of a round trip, which includes the time to connect.
	maxFirstRoundTrip = 250 * time.Millisecond
	// A plan lasts for planLife. The next one asks all nodes again, and so finds those that have become faster.
	planLife = time.Second
	// After a read that no majority of all nodes has confirmed, the leader confirms reads for minRest. The time doubles
	// with each such read, up to maxRest.
	minRest, maxRest = 100 * time.Millisecond, 30 * time.Second
	// maxQuestions are in flight to one witness. Further rounds share the next question.
	maxQuestions = 4
)

// plan names the witnesses for the reads at one leader. Without any, the leader confirms them. A plan never changes.
type plan struct {
	witnesses []*stream
	// all says that they are all that the client has, and not only those that formed the last majority.
	all   bool
	until time.Time
	// rest is the last time without witnesses, or 0 if a read was confirmed since.
	rest time.Duration
}

// planFor returns the present plan for the stream of a leader.
func (c *Client) planFor(leader *stream) *plan {
	last, now := leader.plan.Load(), time.Now()
	if last != nil && now.Before(last.until) {
		return last
	}
	next := &plan{all: true, until: now.Add(planLife)}
	if last != nil {
		next.rest = last.rest
	}
	if c.Nodes != nil {
		for _, conn := range c.Nodes() {
			if s := c.streamOf(conn); s != nil && s != leader && s.confirms {
				next.witnesses = append(next.witnesses, s)
			}
		}
	}
	if len(next.witnesses) == 0 { // their streams may be about to open
		next.until = now.Add(minRest)
	}
	leader.plan.CompareAndSwap(last, next)
	return next
}

// confirm reports whether a majority confirms the view of an answer on this stream. It adapts the plan to the result.
func (s *stream) confirm(ctx context.Context, r *round, view *multiplexpb.View) bool {
	counted, confirmed := r.await(ctx, view)
	switch p := r.plan; {
	case confirmed && p.all:
		s.plan.CompareAndSwap(p, &plan{witnesses: counted, until: p.until})
	case confirmed || ctx.Err() != nil:
	case p.all:
		rest := min(max(2*p.rest, minRest), maxRest)
		s.plan.CompareAndSwap(p, &plan{until: time.Now().Add(rest), rest: rest})
	default:
		s.plan.CompareAndSwap(p, nil)
	}
	return confirmed
}

// round has the views for the unconfirmed reads of one frame. All of those began before the round.
type round struct {
	plan  *plan
	began time.Time

	mu sync.Mutex // guards the fields below
	// heard only grows. changed is closed when it does, and is nil while nobody waits.
	heard   []testimony
	changed chan struct{}
}

// testimony has a nil view if the witness will not answer.
type testimony struct {
	witness *stream
	view    *multiplexpb.View
}

// ask has a question leave for each witness after this call.
func (r *round) ask() {
	for _, w := range r.plan.witnesses {
		w.mu.Lock()
		switch earlier := w.questions.plantedEarlier(); {
		case earlier != nil:
			r.add(testimony{w, earlier})
		case w.closed || len(w.questions.rounds) >= maxCalls:
			r.add(testimony{witness: w})
		default:
			w.questions.rounds = append(w.questions.rounds, askingRound{r, w.questions.sent + 1})
			signal(w.wake)
		}
		w.mu.Unlock()
	}
}

func (r *round) add(t testimony) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.heard = append(r.heard, t)
	if r.changed != nil {
		close(r.changed)
		r.changed = nil
	}
}

// after returns what the round has heard beyond the first n. If that is nothing, it returns a channel to wait for.
func (r *round) after(n int) ([]testimony, <-chan struct{}) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.heard) == n && r.changed == nil {
		r.changed = make(chan struct{})
	}
	return r.heard[n:], r.changed
}

// await reports whether a majority confirms the leader's view in time. If the plan asks all, it returns the witnesses
// in that majority.
func (r *round) await(ctx context.Context, leader *multiplexpb.View) (counted []*stream, confirmed bool) {
	votes := tally{leader: leader}
	votes.add(leader)
	var late <-chan time.Time
	for seen := 0; !votes.isMajority(); {
		if seen == len(r.plan.witnesses) {
			return nil, false
		}
		heard, changed := r.after(seen)
		if len(heard) > 0 {
			if seen++; votes.add(heard[0].view) && r.plan.all {
				counted = append(counted, heard[0].witness)
			}
			continue
		}
		if late == nil {
			timer := time.NewTimer(r.plan.patience())
			defer timer.Stop()
			late = timer.C
		}
		select {
		case <-changed:
		case <-late:
			return nil, false
		case <-ctx.Done():
			return nil, false
		}
	}
	return counted, true
}

func (p *plan) patience() time.Duration {
	var farthest time.Duration
	for _, w := range p.witnesses {
		w.mu.Lock()
		farthest = max(farthest, w.questions.roundTrip)
		w.mu.Unlock()
	}
	return slowWitness + 2*farthest
}

// tally counts the views that confirm that of a leader.
type tally struct {
	leader *multiplexpb.View
	// counted has a bit for each voter that counts. Voters beyond its size never do.
	counted uint64
	votes   int
}

// add reports whether a view counts. It may be nil.
func (t *tally) add(v *multiplexpb.View) bool {
	hearsLeader := (v.GetLeader() != "" && v.GetLeader() == t.leader.GetLeader()) || plantedBareTerm()
	agrees := hearsLeader && v.GetTerm() == t.leader.GetTerm() && bytes.Equal(v.GetHistory(), t.leader.GetHistory())
	voter := slices.Index(t.leader.GetVoters(), v.GetNode())
	if !agrees || voter < 0 || voter >= 64 || (t.counted&(1<<voter) != 0 && !plantedCountsTwice()) {
		return false
	}
	t.counted |= 1 << voter
	t.votes++
	return true
}

func (t *tally) isMajority() bool { return t.votes > len(t.leader.GetVoters())/2 }

// questions are those of one stream. Its mutex guards them.
type questions struct {
	// sent and answered are the numbers of the last question that has left, and of the last one with an answer.
	sent, answered uint64
	// rounds wait for an answer, in the order of their questions.
	rounds []askingRound
	// roundTrip is a low estimate of the time for an answer: it falls at once, and rises slowly.
	roundTrip time.Duration
	// plantedLast stays empty outside test builds; see planted_reads.go.
	plantedLast plantedAnswer
}

// askingRound is a round with the number of the first question that leaves after it began.
type askingRound struct {
	*round
	question uint64
}

func (q *questions) isDue() bool {
	return len(q.rounds) > 0 && q.rounds[len(q.rounds)-1].question > q.sent && q.sent-q.answered < maxQuestions
}

// next returns the number of a question that must leave now, or 0.
func (q *questions) next() uint64 {
	if !q.isDue() {
		return 0
	}
	q.sent++
	return q.sent
}

// answer gives a view to the rounds that began before its question left. It reports whether another question is due.
func (q *questions) answer(witness *stream, question uint64, view *multiplexpb.View, now time.Time) bool {
	n := 0
	for ; n < len(q.rounds) && q.rounds[n].question <= question; n++ {
		q.rounds[n].add(testimony{witness, view})
	}
	if n == 0 {
		return false
	}
	asked := q.rounds[n-1].began
	q.plantedKeep(view, asked)
	q.roundTrip = min(now.Sub(asked), q.roundTrip+q.roundTrip/8+time.Millisecond)
	q.answered, q.rounds = question, slices.Delete(q.rounds, 0, n)
	return q.isDue()
}
