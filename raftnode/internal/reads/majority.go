package reads

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"tidemark"
	"tidemark/raftnode/internal/membership"
	"tidemark/raftnode/internal/question"
)

// Step 3 needs any majority, so a round first asks only the voters that were the majority of the last round. If one
// of them fails or is slow, it asks all others too, and those that answer first are asked in the next round. The probe
// of Staleness always asks all voters, and so finds those that have become faster.
//
// Why no answer is older than the round: each question is sent after the round has begun, and its answer goes to a
// channel of that round alone. Package question tells the answers of a connection apart by their numbers. A round asks
// each voter at most once, so no voter counts twice.

// slowAnswer is how long a round waits for the voters that it asks first, beside two round trips. A follower answers
// without its disk or Raft's main loop. A wait that is too short costs one more question for each other voter.
const slowAnswer = time.Millisecond

// majorityAtMost returns nil once a majority of the voters report that their term is at most term.
// The voters are those of the latest configuration. It differs by at most one voter from any
// configuration that could elect the next leader, so the majorities share a node. The voters in first are
// asked first, if they can be a majority with this node.
func (r *Reads) majorityAtMost(ctx context.Context, term uint64, first []string) error {
	voters := membership.Voters(r.cfg.Members())
	count := tally{term: term, voters: len(voters)}
	answers := make(chan answer, len(voters))
	askAll := func(voters []raft.Server) {
		for _, v := range voters {
			r.askTerm(ctx, v, term, answers)
		}
	}
	asked, spare := split(voters, r.cfg.NodeID, first)
	askAll(asked)
	var slow <-chan time.Time
	if len(spare) > 0 {
		timer := time.NewTimer(r.patienceWith(asked))
		defer timer.Stop()
		slow = timer.C
	}
	for {
		select {
		case a := <-answers:
			if done, err := count.add(a); done {
				if err == nil {
					r.lastMajority.Store(&count.agreed)
				}
				return err
			}
			if a.err == nil {
				continue
			}
		case <-slow:
		case <-ctx.Done():
			return count.failure(ctx.Err())
		}
		askAll(spare)
		spare = nil
	}
}

// split returns the voters to ask at once, and the others.
func split(voters []raft.Server, self string, first []string) (asked, spare []raft.Server) {
	for _, v := range voters {
		if id := string(v.ID); id == self || slices.Contains(first, id) {
			asked = append(asked, v)
		} else {
			spare = append(spare, v)
		}
	}
	if len(asked) <= len(voters)/2 {
		return voters, nil
	}
	return asked, spare
}

// patienceWith returns the time after which one of the voters is slow.
func (r *Reads) patienceWith(voters []raft.Server) time.Duration {
	var farthest time.Duration
	for _, v := range voters {
		farthest = max(farthest, r.cfg.Clients.RoundTrip(string(v.ID)))
	}
	return slowAnswer + 2*farthest
}

// askTerm is ask for a voter's term. The voter may be this node, which leads in term.
func (r *Reads) askTerm(ctx context.Context, voter raft.Server, term uint64, answers chan<- answer) {
	if string(voter.ID) != r.cfg.NodeID {
		r.ask(ctx, voter, question.Question{Kind: question.Term}, r.plantedOldAnswer(voter, answers))
		return
	}
	answers <- answer{Answer: question.Answer{Term: term}, from: r.cfg.NodeID}
}

// tally counts the answers of one round.
type tally struct {
	term   uint64
	voters int
	agreed []string
	errs   []error
}

// add reports whether the round is decided, and how. The error wraps tidemark.ErrNotLeader if the voter is in a later
// term.
func (t *tally) add(a answer) (done bool, err error) {
	if a.err != nil {
		t.errs = append(t.errs, fmt.Errorf("%s: %w", a.from, a.err))
	} else if err := termAtMost(a.from, a.Term, t.term); err != nil {
		return true, err
	} else {
		t.agreed = append(t.agreed, a.from)
	}
	switch {
	case len(t.agreed) > t.voters/2:
		return true, nil
	case len(t.agreed)+len(t.errs) == t.voters:
		return true, t.failure(nil)
	}
	return false, nil
}

// failure is the error of a round without a majority. cause may be nil.
func (t *tally) failure(cause error) error {
	return fmt.Errorf("%w: no majority confirms this node's leadership: %w",
		tidemark.ErrNoLeader, errors.Join(append(t.errs, cause)...))
}
