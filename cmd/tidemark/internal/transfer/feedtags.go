package transfer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"tidemark"
	"tidemark/client"
)

// stretch is what a feeder knows of the consecutive lines of one timeline.
type stretch struct {
	*locator
	lifetime time.Duration
	// unsettled has the appends whose SeqIDs the locator lacks, in their order.
	unsettled []unsettled
}

type unsettled struct {
	id      tidemark.MessageID
	pending *client.Pending
}

// settle waits for the n oldest appends. Import.collect reports their errors.
func (s *stretch) settle(ctx context.Context, n int) {
	for _, u := range s.unsettled[:n] {
		if result, err := u.pending.Wait(ctx); err == nil {
			s.own(u.id, spot{seq: result.SeqID})
		} else if errors.Is(err, tidemark.ErrMessageIDConflict) {
			s.disown(u.id)
		}
	}
	clear(s.unsettled[:n])
	s.unsettled = s.unsettled[n:]
}

// turnTo ends the stretch if the next line is of another timeline. The end of the file has none.
func (f *feeder) turnTo(ctx context.Context, id tidemark.TimelineID) error {
	s := f.stretch
	if s.id == id {
		return nil
	}
	f.stretch = stretch{locator: newLocator(f.past, id)}
	if s.lifetime == 0 {
		return nil
	}
	if err := f.judge(ctx, s.id); err != nil || f.past.shields(s.id) {
		return err
	}
	s.settle(ctx, len(s.unsettled))
	if err := f.participants.send(ctx); err != nil {
		return err
	}
	return f.past.setLifetime(ctx, s.id, s.lifetime, s.least)
}

// leavesOutExpired takes one call for each timeline that existed before, because lookAt gets no attributes.
func (f *feeder) leavesOutExpired(ctx context.Context, p *parsed) (bool, error) {
	id, written := p.draft.Timeline, cmp.Or(p.written, p.draft.ClientTime.Go())
	if _, asked := f.lifetimes[id]; !asked && !written.IsZero() && f.past.of(id).exists {
		head, err := f.past.c.Timeline(ctx, id)
		if err != nil && !isAbsent(err) {
			return false, fmt.Errorf("look for the lifetime of %s: %w", id, err)
		}
		f.lifetimes[id] = tidemark.LifetimeOf(head.Attributes)
	}
	return f.stretch.leavesOutExpired(ctx, &p.draft, written, f.stretch.lifetime, f.lifetimes[id])
}

// renumber gives the tags of an exported message the SeqID that their root or target has here. It reports whether to
// append the message.
func (f *feeder) renumber(ctx context.Context, p *parsed) (appends bool, err error) {
	if p.draft.Attributes.Value(tidemark.TagsAttribute) == "" || !p.tagging.Links() {
		return true, nil
	}
	s := &f.stretch
	// An earlier import may have found a root that is gone now. The cluster would take the other tags for a conflict.
	if f.past.of(s.id).last > 0 || f.Overrule {
		held, err := f.past.c.GetByID(ctx, s.id, p.draft.ID)
		if err == nil && isCopyOf(&held, &p.draft) {
			f.countDuplicate(held.ID, spotOf(&held))
			return false, nil
		}
		if err != nil && !isAbsent(err) {
			return false, err
		}
	}
	for i, u := range slices.Backward(s.unsettled) {
		if u.id == p.tagging.To {
			s.settle(ctx, i+1)
			break
		}
	}
	to, err := s.target(ctx, &p.tagging)
	return err == nil && retag(&p.draft, &p.tagging, to, 0, f.past.leaveOut), err
}

func (f *feeder) countDuplicate(id tidemark.MessageID, at spot) {
	f.stretch.own(id, at)
	f.summary.Messages++
	f.summary.Duplicates++
}
