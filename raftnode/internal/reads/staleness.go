package reads

import (
	"context"
	"math"
	"time"
)

// Never is the staleness of a node that has not caught up since it started.
const Never = time.Duration(math.MaxInt64)

// HasCaughtUp reports whether this node has caught up once since it started.
func (r *Reads) HasCaughtUp() bool { return r.fresh.Load() != nil }

// Staleness returns how old the data of this node may be. The node has everything that was acknowledged, or shown by a
// linearizable read, longer ago than that. It is Never if the node has not caught up since it started.
//
// It is the time since the node asked for the last read index that it has applied. By the proof in index.go, that index
// covers everything that was acknowledged before the question. The only assumption is that this node's monotonic clock
// runs.
//
// A leader is no exception. The voters can elect its successor a moment after they have confirmed it, for example when
// its port refuses their connections. Raft's LastContact proves nothing either: heartbeats can arrive while the log
// does not.
func (r *Reads) Staleness() time.Duration {
	if fresh := r.fresh.Load(); fresh != nil {
		return time.Since(*fresh)
	}
	return Never
}

// caughtUp records that this node has everything that was acknowledged before a time.
func (r *Reads) caughtUp(at time.Time) {
	for known := r.fresh.Load(); known == nil || known.Before(at); known = r.fresh.Load() {
		r.fresh.CompareAndSwap(known, &at)
	}
}

// Resolution returns the staleness that the measurement alone can cause on a node that has everything: the pause
// between two questions, and the time for the last answer and the next one.
func (r *Reads) Resolution() time.Duration {
	return r.cfg.ProbeInterval + 2*time.Duration(r.answerTime.Load())
}

// probe is a read index that this node has not applied yet.
type probe struct {
	index uint64
	asked time.Time
}

// maxProbes bounds the read indexes that wait.
const maxProbes = 64

// Probe keeps asking for a read index. Once this node has applied it, the node has everything that was acknowledged
// before the question. It does not give up on an index: a node that stays some seconds behind has that staleness.
func (r *Reads) Probe() {
	var waiting []probe
	for r.cfg.Context.Err() == nil {
		asked := time.Now()
		if point, err := r.readIndex(r.cfg.Context, r.wideRound); err == nil {
			// Only a pause of this process makes an answer take longer than two rounds.
			r.answerTime.Store(int64(min(time.Since(asked), 2*r.cfg.PeerTimeout)))
			waiting = append(thinned(waiting), probe{point.index, asked})
		}
		waiting = r.awaitProbes(waiting)
	}
}

// thinned drops every other probe if there are too many. The staleness then falls in larger steps.
func thinned(waiting []probe) []probe {
	if len(waiting) < maxProbes {
		return waiting
	}
	for i := range len(waiting) / 2 {
		waiting[i] = waiting[2*i]
	}
	return waiting[:len(waiting)/2]
}

// awaitProbes records the probes that are applied within one ProbeInterval, and then returns the others.
func (r *Reads) awaitProbes(waiting []probe) []probe {
	ctx, cancel := context.WithTimeout(r.cfg.Context, r.cfg.ProbeInterval)
	defer cancel()
	for len(waiting) > 0 && r.cfg.WaitApplied(ctx, waiting[0].index) == nil {
		r.caughtUp(plantedProbeTime(waiting[0].asked))
		waiting = waiting[1:]
	}
	<-ctx.Done()
	return waiting
}
