package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/housekeeping/archive"
	"tidemark/rpc/service/internal/check"
)

// TrimRequest asks to remove the oldest entries of a timeline: those before First, or all but the
// newest KeepMessages messages if that is not nil.
type TrimRequest struct {
	Timeline     tidemark.TimelineID
	First        tidemark.SeqID
	KeepMessages *uint64
}

// Trim removes the oldest entries of a timeline, up to raftlog.MaxTrimMessages of them.
func (s *Service) Trim(ctx context.Context, r *TrimRequest) (w Written[fsm.TrimResult], err error) {
	if err := r.Timeline.Validate("timeline"); err != nil {
		return w, err
	}
	switch {
	case r.KeepMessages == nil:
		err = check.SeqID("first_seq_id", r.First)
	case r.First != 0:
		err = tidemark.Invalid("keep_messages", "does not go with first_seq_id")
	}
	if err != nil {
		return w, err
	}
	if err := s.guard.authorize(ctx, writes(tidemark.VerbTrim, r.Timeline)); err != nil {
		return w, err
	}
	command := fsm.Trim{Timeline: r.Timeline, First: r.First}
	trim := func(ctx context.Context) (w Written[fsm.TrimResult], err error) {
		if r.KeepMessages != nil {
			if command.First, err = s.trimmer.firstOfNewest(ctx, r.Timeline, *r.KeepMessages); err != nil {
				return w, err
			}
		}
		detail := fmt.Sprintf("%s before SeqId %d", r.Timeline, command.First)
		w, err = proposeAct[fsm.TrimResult](ctx, s.trail, command.Encode(), "trim", detail)
		if err = cmp.Or(err, w.Result.Err); err == nil {
			s.trimmer.countMessages(&w.Result.Head)
		}
		return w, err
	}
	thawAndTrim := func(ctx context.Context) (Written[fsm.TrimResult], error) {
		return thawing(ctx, s.trimmer.thawer, trim)
	}
	for {
		if w, err = onLeader(ctx, s.leader, thawAndTrim); archive.BadRun(err) == nil {
			return w, err
		}
		if err := s.trimmer.history.archive.ClearForTrim(ctx, s.proposer.node, command.First, err); err != nil {
			return w, err
		}
	}
}

// trimmer reads what a command that removes messages needs before and after it is applied.
type trimmer struct {
	clock   Clock
	store   Store
	history wholeHistory
	faults  *faults
	// thawer also works on a nearly full disk: the trim removes what it brings back, but for a part of one run.
	thawer *thawer
}

// firstOfNewest returns the first entry that stays if the newest keep messages do.
func (t *trimmer) firstOfNewest(
	ctx context.Context, timeline tidemark.TimelineID, keep uint64,
) (tidemark.SeqID, error) {
	if keep == 0 {
		head, _, err := t.store.GetHead(timeline)
		return head.Last + 1, err
	}
	point, err := t.history.reads(ctx).TrimPoint(timeline, &tidemark.Policy{MaxMessages: keep},
		tidemark.Time(t.clock.Now().UnixNano()))
	return point.First, err
}

// DeleteTimeline removes everything of a timeline but its last SeqId. The head in its result is
// that before the deletion.
func (s *Service) DeleteTimeline(
	ctx context.Context, command *fsm.DeleteTimeline,
) (w Written[fsm.DeleteTimelineResult], err error) {
	if err := command.Timeline.Validate("timeline"); err != nil {
		return w, err
	}
	if err := s.guard.authorize(ctx, deletes(command.Timeline)); err != nil {
		return w, err
	}
	return onLeader(ctx, s.leader, func(ctx context.Context) (w Written[fsm.DeleteTimelineResult], err error) {
		before, _, err := s.store.GetHead(command.Timeline)
		if err != nil && !errors.Is(err, tidemark.ErrTimelineNotFound) {
			return w, err
		}
		detail := string(command.Timeline)
		w, err = proposeAct[fsm.DeleteTimelineResult](ctx, s.trail, command.Encode(), "delete", detail)
		if err == nil {
			err = erasureError(command.Timeline, w.Result.Err)
		}
		w.Result.Head.NonMessages = min(before.NonMessages, w.Result.Head.Entries()) // they can no longer be counted
		return w, err
	})
}

// countMessages counts the messages of a head that a command left, as they are now.
func (t *trimmer) countMessages(h *tidemark.Head) {
	now, _, err := t.store.GetHead(h.Timeline)
	if err == nil {
		h.NonMessages = min(now.NonMessages, h.Entries())
	}
	t.faults.checkCorrupt(err)
}

// UpdateTimeline changes the attributes of a timeline. Set and Remove may be in any order. A lifetime or a timer
// destroys messages, so a change of it needs what a trim needs, and is recorded as one is.
func (s *Service) UpdateTimeline(
	ctx context.Context, command *fsm.UpdateTimeline,
) (w Written[fsm.UpdateTimelineResult], err error) {
	if err := validateUpdate(command); err != nil {
		return w, err
	}
	expiry, err := expiryChangeOf(command)
	if err != nil {
		return w, err
	}
	verbs := tidemark.VerbRecipients
	if expiry != nil {
		verbs |= tidemark.VerbTrim
	}
	if err := s.guard.authorize(ctx, writes(verbs, command.Timeline)); err != nil {
		return w, err
	}
	return onLeader(ctx, s.leader, func(ctx context.Context) (w Written[fsm.UpdateTimelineResult], err error) {
		err = s.trail.recordHookRequest(ctx, command, func() (err error) {
			if expiry != nil {
				w, err = proposeAct[fsm.UpdateTimelineResult](ctx, s.trail, command.Encode(),
					expiry.action, expiry.detail)
			} else {
				w, err = propose[fsm.UpdateTimelineResult](ctx, s.proposer, command.Encode())
			}
			return cmp.Or(err, w.Result.Err)
		})
		if err == nil {
			s.trimmer.countMessages(&w.Result.Head)
		}
		return w, err
	})
}

// expiryChange has the audit record of an update that sets or removes a lifetime or a timer.
type expiryChange struct {
	action, detail string
}

// expiryChangeOf returns nil for any other update.
func expiryChangeOf(c *fsm.UpdateTimeline) (*expiryChange, error) {
	lifetime, changesLifetime, err := c.Lifetime()
	if err != nil {
		return nil, err
	}
	timer, changesTimer, err := c.Timer()
	switch has := string(c.Timeline) + " has "; {
	case err != nil:
		return nil, err
	case changesLifetime && changesTimer:
		return &expiryChange{"lifetime", has + orNone(lifetime) + ", timer " + orNone(timer)}, nil
	case changesLifetime:
		return &expiryChange{"lifetime", has + orNone(lifetime)}, nil
	case changesTimer:
		return &expiryChange{"timer", has + orNone(timer)}, nil
	}
	return nil, nil
}

func orNone(d time.Duration) string {
	if d == 0 {
		return "none"
	}
	return d.String()
}

// validateUpdate refuses what could never be. Whether all attributes together fit is known where
// they are stored.
func validateUpdate(c *fsm.UpdateTimeline) error {
	if err := c.Timeline.Validate("timeline"); err != nil {
		return err
	}
	if err := c.Set.Validate("set"); err != nil {
		return err
	}
	set := make(map[string]bool, len(c.Set))
	for _, a := range c.Set {
		set[a.Key] = true
	}
	slices.Sort(c.Remove)
	size := 0
	for i, key := range c.Remove {
		switch {
		case key == "":
			return tidemark.Invalid("remove", "must not have an empty key")
		case i > 0 && key == c.Remove[i-1]:
			return tidemark.Invalid("remove", "has %q twice", key)
		case set[key]:
			return tidemark.Invalid("remove", "has %q, which is in set too", key)
		}
		size += len(key)
	}
	if size > tidemark.MaxAttributesBytes {
		return tidemark.Invalid("remove", "has %d bytes; limit is %d bytes", size, tidemark.MaxAttributesBytes)
	}
	return nil
}
