package housekeeping

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/raftlog"
)

// maxTrims bounds what is proposed together, as does raftlog.MaxTrimMessages.
const maxTrims = 128

// trims collects the trims of several timelines, and proposes them together: most trims take the state machine less
// time than a disk needs for a log entry, so a million timelines would take hours one by one.
//
// A step proposes its trims before it returns, because a policy may change during a rest.
type trims struct {
	waiting []waitingTrim
	// messages counts those that waiting removes.
	messages uint64
}

// waitingTrim is a trim, and the item of a job that it is for.
type waitingTrim struct {
	fsm.Trim
	key any
}

func (t *trims) add(key any, c fsm.Trim, messages uint64) {
	t.waiting = append(t.waiting, waitingTrim{c, key})
	t.messages += messages
}

func (t *trims) full() bool {
	return len(t.waiting) >= maxTrims || t.messages >= raftlog.MaxTrimMessages
}

// propose applies each trim once. It returns the timelines that need another command: a trim stops early when it has
// met many references. refused gets the errors that concern one timeline.
func (t *trims) propose(
	ctx context.Context, node Node, refused func(key any, err error),
) (unfinished []tidemark.TimelineID, failed error) {
	if len(t.waiting) == 0 {
		return nil, nil
	}
	commands := make([][]byte, len(t.waiting))
	for i, c := range t.waiting {
		commands[i] = c.Encode()
	}
	for i, pending := range proposeEach(ctx, node, commands) {
		c := &t.waiting[i]
		proposal, err := await(ctx, pending)
		if isUnproposed(err) {
			return nil, err
		}
		result, ok := proposal.Result().(fsm.TrimResult)
		// A run that was archived since the trim was chosen brings the timeline back later.
		_, archived := proposal.Result().(fsm.ArchivedResult)
		switch {
		case result.Trimmed > 0 && result.Head.First < c.First:
			unfinished = append(unfinished, c.Timeline)
		case archived, errors.Is(result.Err, tidemark.ErrTimelineNotFound):
		case !ok || result.Err != nil:
			err = cmp.Or(err, result.Err, fmt.Errorf("a trim has the result %T", proposal.Result()))
			refused(c.key, inTimeline(c.Timeline, err))
		}
	}
	return unfinished, nil
}
