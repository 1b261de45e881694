package transfer

import (
	"context"
	"errors"
	"fmt"
	"time"

	"tidemark"
	"tidemark/client"
)

// fate is what an import does with a message that it would append.
type fate int

const (
	toAppend fate = iota
	// toLeaveOut is a message that the cluster has removed. It is counted already.
	toLeaveOut
	// isDuplicate is a message that the timeline has.
	isDuplicate
)

// repeats screens the messages that an import appends to one timeline. The cluster recognizes a repeated message by
// its id, but it forgets the ids of trimmed and deleted messages, and needs a client time for those of archived ones.
type repeats struct {
	*past
	id tidemark.TimelineID
	// first is the oldest message of a trimmed timeline. If none is left, it has only the time of the last one.
	first *client.Message
	// passed says that the file has reached first.
	passed bool
	// near has the messages after the last one that was looked up. beyond says that the file has passed all of them.
	near   map[tidemark.MessageID]client.Message
	beyond bool
}

// fateOf judges the next message of the timeline. written is its server time at its source, or zero. The timeline and
// the sender must have been looked at. For a duplicate, it also returns the SeqID.
func (r *repeats) fateOf(ctx context.Context, d *tidemark.Draft, written time.Time) (fate, tidemark.SeqID, error) {
	was := r.of(r.id)
	if was.deleted {
		return toLeaveOut, 0, errDeleted
	}
	if r.leavesOutErased(r.id, d.Sender) {
		return toLeaveOut, 0, nil
	}
	if was.first > 1 && !r.passed {
		trimmed, err := r.trimmed(ctx, d, written)
		if trimmed {
			r.leaveOut(beforeTheStart)
		}
		if trimmed || err != nil {
			return toLeaveOut, 0, err
		}
	}
	if was.last == 0 || d.ClientTime != tidemark.NoTime || r.beyond {
		return toAppend, 0, nil
	}
	return r.findArchived(ctx, d)
}

const beforeTheStart = "messages from before the start of a trimmed timeline"

// leavesOutErased reports whether a message is of an erased user, and must not enter a timeline. A deleted inbox alone
// is too weak a proof to lose history for good, so a new timeline gets the message with a warning unless surelyErased.
func (p *past) leavesOutErased(id tidemark.TimelineID, sender string) bool {
	if !p.erased(sender) || (p.of(id).last == 0 && !p.surelyErased(sender)) {
		p.warnOfErased(sender)
		return false
	}
	p.leaveOut("messages of erased users")
	p.warnf("%s was erased, or its inbox deleted: its messages are left out", tidemark.UserOf(sender))
	return true
}

// trimmed reports whether the message is older than all that the timeline has kept.
func (r *repeats) trimmed(ctx context.Context, d *tidemark.Draft, written time.Time) (bool, error) {
	if r.first == nil {
		page, err := r.c.Read(ctx, r.id, client.Limit(1))
		if err != nil {
			return false, err
		}
		r.first = &client.Message{ServerTime: page.Timeline.LastTime}
		if len(page.Messages) > 0 {
			r.first = &page.Messages[0]
		}
		if err := r.skipReactions(ctx); err != nil {
			r.first = nil
			return false, err
		}
	}
	start := r.first.ServerTime
	switch sent := d.ClientTime.Go(); {
	case d.ID == r.first.ID:
		r.passed = true
		return false, nil
	case !sent.IsZero() && !r.first.ClientTime.IsZero():
		written, start = sent, r.first.ClientTime
	case written.IsZero():
		written = sent
	}
	if written.IsZero() {
		r.warnf("%s was trimmed or deleted, and lines without a time are appended although it may have had them", r.id)
		return false, nil
	}
	if written.After(start) {
		return false, nil
	}
	r.warnf("%s was trimmed or deleted, and messages from before its start are left out; "+
		"--overrule appends them, except trimmed ones whose ids still hold", r.id)
	return true, nil
}

// skipReactions moves first past imported reactions. They have the client times of their targets, which may be older
// than other trimmed messages.
func (r *repeats) skipReactions(ctx context.Context) error {
	if !isImportedReaction(r.first) {
		return nil
	}
	for m, err := range r.c.Messages(ctx, r.id) {
		if err != nil || !isImportedReaction(&m) {
			r.first = &m
			return err
		}
		r.first = &client.Message{ServerTime: m.ServerTime}
		r.progress()
	}
	return nil
}

// findArchived looks a message up by its id, if the cluster has an archive.
func (r *repeats) findArchived(ctx context.Context, d *tidemark.Draft) (fate, tidemark.SeqID, error) {
	if archives, err := r.archives(ctx); err != nil || !archives {
		return toAppend, 0, err
	}
	held, isNear := r.near[d.ID]
	if !isNear {
		var err error
		if held, err = r.c.GetByID(ctx, r.id, d.ID); errors.Is(err, tidemark.ErrMessageNotFound) {
			// Imports append in order, so an earlier one has ended here. It may have left out a reaction, though.
			tags, _ := d.Tags()
			r.beyond = (r.of(r.id).first <= 1 || r.passed) && !tags.IsReaction()
			r.near = nil
			return toAppend, 0, nil
		}
		if err == nil {
			r.near, err = readByID(ctx, r.c, r.id, client.From(held.SeqID), client.Limit(readSlack))
		}
		if err != nil {
			return toAppend, 0, err
		}
	}
	delete(r.near, d.ID)
	if held.Revision == nil && !sameContent(&held, d) {
		return toLeaveOut, 0, fmt.Errorf("%w: message %d of %s has the id %q and other content",
			tidemark.ErrMessageIDConflict, held.SeqID, r.id, d.ID)
	}
	return isDuplicate, held.SeqID, nil
}

// archives reports whether the cluster has archived messages.
func (p *past) archives(ctx context.Context) (bool, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.archived == nil {
		status, err := p.c.Cluster().Archive().Status(ctx)
		if ctx.Err() != nil {
			return false, err
		}
		// Looking messages up is only slower, so a cluster that does not tell is taken to have an archive.
		p.archived = new(err != nil || status.GetEntries() > 0)
	}
	return *p.archived, nil
}
