package proposer

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"tidemark"
	"tidemark/internal/raftlog"
)

// maxRehearsals may run at once. Each has caches of its own.
const maxRehearsals = 32

// vetter decides whether a heavy command may join the queue. Its weight is that of a command that succeeds. One that
// will be refused, or that repeats an earlier one, must not take that room from its conversation.
//
// The vetter therefore rehearses the command on the applied state. If it would change nothing, that state may be too
// old. The command then waits for the earlier commands that may change its outcome, and for a read barrier. If it still
// changes nothing, the result of its rehearsal is its answer, as linearizable as a read. Any other command goes to the
// log within the share of its user, and the state machine judges it again.
type vetter struct {
	rehearse func([]byte, time.Time) raftlog.Rehearsal
	barrier  func(context.Context) error
	clock    func() time.Time
	// refusal returns why the proposer takes no command, or nil.
	refusal   func() error
	overloads prometheus.Counter
	claims    claims
	running   chan struct{}
	// life ends with stop. It bounds the waits of pipelines, which have no context.
	life context.Context
	stop context.CancelFunc
}

func newVetter(cfg *Config, refusal func() error) *vetter {
	v := &vetter{
		rehearse: cfg.Rehearse, barrier: cfg.Barrier, clock: cfg.Now, refusal: refusal,
		overloads: cfg.Metrics.Overloads, running: make(chan struct{}, maxRehearsals),
	}
	v.life, v.stop = context.WithCancel(context.Background())
	return v
}

// isVetted reports whether the group must pass the vetter before it joins the queue.
func (p *Pending) isVetted() bool { return p.claim != nil && p.heavy && p.claim.load.Rehearsed }

// vet returns the last rehearsal of a command. If that says Writes, the command has its share, and may join the queue.
// after is the last queued group of its pipeline, or nil. barrier stands for Config.Barrier, and may use one that began
// after the command arrived. After an error nothing was proposed. The caller must have the command resolved.
func (v *vetter) vet(
	ctx context.Context, p, after *Pending, barrier func(context.Context) error,
) (r raftlog.Rehearsal, err error) {
	for confirmed, again := false, true; again && err == nil; {
		if err := v.refusal(); err != nil {
			return r, err
		}
		switch r = v.try(p, after); {
		case r.Writes: // the user's earlier commands may have done the same while this one waited
			again, err = p.claim.takeShare(ctx)
		case confirmed:
			again = false
		default:
			confirmed = true
			p.claim.dropShare()
			if !r.Known {
				err = awaitEarlier(ctx, p, after)
			}
			if err == nil {
				err = barrier(ctx)
			}
		}
	}
	switch {
	case errors.Is(err, raftlog.ErrTooMuchWork):
		v.overloads.Inc()
	case err != nil && v.life.Err() != nil:
		err = tidemark.ErrStopping
	case err != nil && ctx.Err() != nil:
		err = errOthersFirst(ctx)
	}
	return r, err
}

// try rehearses a command once. after is as for vet.
func (v *vetter) try(p, after *Pending) raftlog.Rehearsal {
	v.running <- struct{}{}
	defer func() { <-v.running }()
	// Conditional appends of a pipeline count on those before them, and must not wait for each other. A record is a
	// further command, for which a pipeline has no place.
	follows := after != nil && !after.isDone()
	r := v.rehearse(p.commands[0], v.clock())
	if r.Early && follows || r.Record != nil && p.ordered {
		return raftlog.Rehearsal{Writes: true}
	}
	return r
}

// awaitEarlier waits for the earlier commands that may change the outcome of p.
func awaitEarlier(ctx context.Context, p, after *Pending) error {
	if after != nil {
		if _, err := after.Wait(ctx); err != nil {
			return fmt.Errorf("%w: an earlier proposal failed: %v", tidemark.ErrNotLeader, err)
		}
	}
	return p.claim.awaitEarlier(ctx)
}
