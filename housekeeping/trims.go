package housekeeping

import (
	"context"
	"errors"
	"fmt"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/failstop/pause"
	"tidemark/internal/raftlog"
)

// trims collects what the policies let go of several timelines, and proposes it together: most trims
// take the state machine less time than a disk needs for a log entry, so a million timelines would take
// hours one by one.
//
// While clients ask the node for anything, housekeeping works for a share of the time and rests in
// between. Whatever else keeps the node busy makes its work last longer, and so its rests. On a node
// that nobody asks it does not rest.
type trims struct {
	keeper  *Keeper
	waiting []fsm.Trim
	// messages counts those that waiting removes.
	messages uint64
	// rested is when the last rest ended.
	rested time.Time
	// asked is what clients had asked for until then.
	asked uint64
}

const (
	// maxTrims bounds what is proposed together, as does raftlog.MaxTrimMessages: while it is applied,
	// nothing else is.
	maxTrims = 128
	// workBeforeRest is how much work is worth a rest.
	workBeforeRest = 50 * time.Millisecond
	// maxRest bounds one rest: work that took long for another reason, such as a lost leader, must not
	// keep housekeeping from going on.
	maxRest = 2 * time.Second
)

// begin forgets what an earlier round has left.
func (t *trims) begin() {
	t.waiting, t.messages, t.rested, t.asked = t.waiting[:0], 0, time.Now(), t.keeper.Asked()
}

// add proposes a trim, now or with the next ones, but before the next rest. A trim of as many messages
// as a command may trim is applied when add returns.
func (t *trims) add(ctx context.Context, c fsm.Trim, messages uint64) error {
	t.waiting = append(t.waiting, c)
	t.messages += messages
	if len(t.waiting) < maxTrims && t.messages < raftlog.MaxTrimMessages {
		return nil
	}
	return t.flush(ctx)
}

// flush returns when all trims are applied, to their ends: a command stops early when it has met many
// references. What a policy lets go now it also lets go when the command is applied, because messages
// only get older, and newer ones only more, unless a rewind, a new reader or another policy comes in
// between.
func (t *trims) flush(ctx context.Context) error {
	for len(t.waiting) > 0 {
		if err := t.propose(ctx); err != nil {
			return err
		}
	}
	return nil
}

// propose proposes what waits, and leaves what is unfinished. After an error nothing waits.
func (t *trims) propose(ctx context.Context) (failed error) {
	ctx, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	pipeline, pending := t.keeper.Node.NewPipeline(), make([]raftlog.Pending, len(t.waiting))
	for i, c := range t.waiting {
		pending[i] = pipeline.ProposeAsync(c.Encode())
	}
	unfinished := t.waiting[:0]
	for i, p := range pending {
		proposal, err := p.Wait(ctx)
		result, ok := proposal.Result().(fsm.TrimResult)
		// A run that was archived since the trim was chosen brings the timeline back in the next round.
		if _, archived := proposal.Result().(fsm.ArchivedResult); err == nil && !ok && !archived {
			err = fmt.Errorf("a trim has the result %T", proposal.Result())
		}
		if err == nil && !errors.Is(result.Err, tidemark.ErrTimelineNotFound) {
			err = result.Err
		}
		if err == nil && result.Trimmed > 0 && result.Head.First < t.waiting[i].First {
			unfinished = append(unfinished, t.waiting[i])
		}
		if failed == nil {
			failed = err
		}
	}
	if failed != nil {
		unfinished = unfinished[:0]
	}
	t.waiting, t.messages = unfinished, 0
	return failed
}

// rest pauses if there was work for a while, in which clients asked for something too, for as long as
// makes that Options.Share of the time. What waits is applied before: a policy may change meanwhile.
func (t *trims) rest(ctx context.Context) error {
	if time.Since(t.rested) < workBeforeRest {
		return nil
	}
	err := t.flush(ctx)
	if t.keeper.Asked() != t.asked {
		share := time.Duration(t.keeper.Share)
		pause.For(ctx, min(maxRest, time.Since(t.rested)*(100-share)/share))
	}
	t.rested, t.asked = time.Now(), t.keeper.Asked()
	return err
}
