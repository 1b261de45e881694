package rush

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"time"

	"github.com/google/uuid"
	"golang.org/x/sync/errgroup"

	"tidemark/testbed/load"
)

const (
	// writingTime is how long a user types before the message leaves.
	writingTime = time.Second
	// The servers are sampled after each lookGap, which takes them a hundredth of a second each. A short step has
	// minLooks instead, with at least minLookGap between two.
	lookGap              = 5 * time.Second
	minLooks, minLookGap = 3, 500 * time.Millisecond
	// profileTime is the longest that a CPU profile takes.
	profileTime = 15 * time.Second
	// A search gives a rate up when the messages of maxBacklog are waiting, beyond those of the limit.
	maxBacklog = 5 * time.Second
)

// step is the load at one rate.
type step struct {
	*run
	rate int
	// mayGiveUp lets the step end once it is certain that the rate is not sustained.
	mayGiveUp bool
	// Messages that are due from begin to end are measured.
	begin, end time.Time
	tally      tally
	samples    []*sample
}

// measureRate has the users write at a rate, and waits until all that they have written has arrived.
func (r *run) measureRate(mode string, rate int, mayGiveUp bool) (Step, error) {
	if err := r.catchUp(); err != nil {
		return Step{}, err
	}
	s := &step{run: r, rate: rate, mayGiveUp: mayGiveUp, tally: newTally(r.Limit)}
	s.begin = time.Now().Add(writingTime + r.Warmup)
	s.end = s.begin.Add(r.Duration)
	writing, stop := context.WithCancel(r.fleet.ctx)
	defer stop()
	var parts errgroup.Group
	parts.Go(func() error {
		s.write(writing)
		return nil
	})
	for _, server := range r.deployed.servers() {
		if r.Profiles != "" {
			parts.Go(func() error {
				_ = load.SleepUntil(writing, s.begin) // the profile fails too if the run has ended
				file := fmt.Sprintf("%s-%s-%d-%s.pprof", r.result.Name, mode, rate, server.name)
				return server.profile(r.fleet.ctx, min(r.Duration, profileTime), filepath.Join(r.Profiles, file))
			})
		}
	}
	gaveUp, err := s.watch(mode)
	if gaveUp || err != nil {
		stop()
	}
	if err = cmp.Or(context.Cause(r.fleet.ctx), err, parts.Wait()); err != nil {
		return Step{}, err
	}
	if err := r.fleet.settle(); err != nil {
		return Step{}, err
	}
	measured := s.summary(gaveUp)
	r.say("%s, %d/s: %s", mode, rate, measured.line())
	return measured, nil
}

// write is the open load. Users act at random times, as a Poisson process has them, and never wait for the servers.
func (s *step) write(ctx context.Context) {
	f, random := s.fleet, rand.New(rand.NewPCG(s.Seed, uint64(s.rate)))
	gap := func() time.Duration {
		return time.Duration(random.ExpFloat64() * float64(time.Second) / float64(s.rate))
	}
	var typed []*message
	for next := s.begin.Add(-writingTime - s.Warmup); ctx.Err() == nil; {
		more := next.Add(writingTime).Before(s.end)
		switch {
		case len(typed) > 0 && (!more || typed[0].due.Before(next)):
			if m := typed[0]; load.SleepUntil(ctx, m.due) == nil {
				f.phones[m.from.user].send(m)
			}
			typed = typed[1:]
		case !more || load.SleepUntil(ctx, next) != nil:
			return
		default:
			typed = append(typed, s.beginMessage(next.Add(writingTime), random))
			if random.Float64() < s.Starts {
				f.phones[random.IntN(s.Online)].restart()
			}
			next = next.Add(gap())
		}
	}
}

// beginMessage has a user type, in the open conversation or in another one.
func (s *step) beginMessage(due time.Time, random *rand.Rand) *message {
	user := random.IntN(cmp.Or(s.Senders, s.Online))
	if random.Float64() < s.Opens {
		s.open(user, s.fleet.choose(user, random))
	}
	s.fleet.phones[user].typing()
	m := s.newMessage(user, s.texts[random.IntN(len(s.texts))], due)
	if !due.Before(s.begin) {
		m.tally = &s.tally
	}
	return m
}

func (r *run) open(user, conversation int) {
	r.opened[user] = conversation
	r.fleet.phones[user].open(conversation)
}

func (r *run) newMessage(user int, text []byte, due time.Time) *message {
	return &message{id: uuid.NewString(), from: member{user, r.opened[user]}, text: text, due: due}
}

// watch samples the servers from the beginning of the measured time to its end.
func (s *step) watch(mode string) (gaveUp bool, _ error) {
	ctx, n := s.fleet.ctx, max(s.Duration/lookGap, min(minLooks, s.Duration/minLookGap))
	for look := range n + 1 {
		if err := load.SleepUntil(ctx, s.begin.Add(s.Duration*look/n)); err != nil {
			return false, err
		}
		taken, err := takeSample(ctx, s.deployed.servers(), s.fleet)
		if err != nil {
			return false, err
		}
		if s.samples = append(s.samples, taken); look == 0 {
			s.fleet.takeStarts()
			continue
		}
		counted := s.fleet.checker.read(&s.tally)
		_, flying := s.fleet.checker.counts()
		s.sayNowAndThen("%s, %d/s: %v of %v, %d of %d deliveries late, %d messages in flight", mode, s.rate,
			(s.Duration * look / n).Round(time.Second), s.Duration, counted.late, counted.deliveries, flying)
		// A hundredth of all deliveries that the step would have may be late.
		tooLate := counted.late*100*int64(look) > counted.deliveries*int64(n)
		if s.mayGiveUp && look < n && (tooLate || float64(flying) > float64(s.rate)*(maxBacklog+s.Limit).Seconds()) {
			return true, nil
		}
	}
	return false, nil
}
