package transfer

import (
	"cmp"
	"context"
	"fmt"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/exchange"
)

// dialogsAttribute of a timeline says that an import has brought its dialogs. Their users may have changed them since,
// so later imports only raise marks.
const dialogsAttribute = "tidemark.import.dialogs"

// importDialogs must be the last step of an import. A mute is a message in settings/USER, and would take the SeqID of
// one that the files have there. judge is nil if p already knows the foreign timelines.
func importDialogs(
	ctx context.Context, p *past, queue *exchange.DialogQueue, summary *Summary,
	judge func(context.Context, tidemark.TimelineID) error,
) error {
	var t *timelineDialogs
	err := queue.Each(ctx, func(d *exchange.QueuedDialog) (err error) {
		if d.Blocks != nil {
			return importBlocks(ctx, p, d, summary)
		}
		if t == nil || t.id != d.Timeline {
			if err := t.end(ctx); err != nil {
				return err
			}
			if judge != nil {
				if err := judge(ctx, d.Timeline); err != nil {
					return err
				}
			}
			if t, err = beginDialogs(ctx, p, d.Timeline, summary); err != nil {
				return err
			}
		}
		defer p.progress()
		return t.add(ctx, d)
	})
	if err != nil {
		return err
	}
	return t.end(ctx)
}

// timelineDialogs imports the dialogs of one timeline.
type timelineDialogs struct {
	*locator
	summary *Summary
	// skipped says that the timeline was not imported, repeated that its dialogs were, and incomplete that one has
	// failed.
	skipped, repeated, incomplete bool
	// counted is the last user in Summary.Dialogs.
	counted tidemark.Principal
	pending []*pendingDialog
	// absent says that the timeline does not exist, and may be created.
	absent bool
	// cursors and own wait to be sent. participants and readers are nil until cursors need them.
	cursors      []exchange.Cursor
	own          exchange.State
	participants map[tidemark.Principal]bool
	readers      map[tidemark.ReaderID]bool
}

func beginDialogs(ctx context.Context, p *past, id tidemark.TimelineID, summary *Summary) (*timelineDialogs, error) {
	head, err := p.c.Timeline(ctx, id, client.Linearizable())
	if err != nil && !isAbsent(err) {
		return nil, fmt.Errorf("look for the dialogs of %s: %w", id, err)
	}
	if err := p.lookAt(ctx, id); err != nil {
		return nil, err
	}
	return &timelineDialogs{
		absent:  err != nil && !p.of(id).deleted && !summary.failed[id],
		locator: newLocator(p, id), summary: summary, skipped: err != nil || summary.failed[id] || p.shields(id),
		repeated: head.Attributes[dialogsAttribute] != "" && !p.overrule,
	}, nil
}

// end does nothing for nil.
func (t *timelineDialogs) end(ctx context.Context) error {
	if t == nil {
		return nil
	}
	if err := t.flushCursors(ctx); err != nil {
		return err
	}
	if err := t.setOwnState(ctx); refused(err) {
		t.summary.fail(t.id, fmt.Errorf("its attributes and recipients: %w", err))
	} else if err != nil {
		return fmt.Errorf("the attributes and recipients of %s: %w", t.id, err)
	}
	if err := t.flush(ctx); err != nil || t.counted == "" || t.repeated || t.incomplete {
		return err
	}
	_, err := t.c.UpdateTimeline(ctx, t.id, map[string]string{dialogsAttribute: "true"})
	if refused(err) {
		t.warnf("the attributes of %s are full, so a repeated import would set its dialogs again", t.id)
		return nil
	}
	return err
}

func (t *timelineDialogs) add(ctx context.Context, d *exchange.QueuedDialog) error {
	if d.Dialog.User == "" {
		return t.addState(ctx, d)
	}
	if t.skipped {
		t.leaveOut("dialogs in timelines that are not imported")
		return nil
	}
	// A cursor may bring a floor, which would end a marked_unread.
	if err := t.flushCursors(ctx); err != nil {
		return err
	}
	pending := &pendingDialog{line: d.Line, user: tidemark.Principal(d.Dialog.User), outsider: d.Dialog.Outsider}
	line, err := t.renumber(ctx, d)
	if err == nil {
		pending.update, err = line.Update(t.id)
	}
	if refused(err) {
		pending.refusal = pending.wrap(err)
		t.account(pending)
		return nil
	}
	if err != nil {
		return pending.wrap(err)
	}
	if t.pending = append(t.pending, pending); len(t.pending) < tidemark.MaxUnreadUsers {
		return nil
	}
	return t.flush(ctx)
}

// apply is safe for concurrent use with different users. has is what listed has returned for this one.
func (t *timelineDialogs) apply(ctx context.Context, d *pendingDialog, has *client.Dialog) (err error) {
	u := &d.update
	if u.RemovedBefore != 0 {
		return t.keepDeletion(ctx, d.user, u)
	}
	// Only the whole dialog tells when its mute ends.
	if has == nil || u.Notify != 0 {
		has, err = FindDialog(ctx, t.c, d.user, t.id)
	}
	if err == nil && has == nil && d.outsider && !t.repeated {
		has, err = t.create(ctx, d.user, u)
	}
	if err != nil {
		return err
	}
	if has == nil {
		t.leaveOut("dialogs of users who have none in the cluster, or whose dialogs the import may not see")
		return nil
	}
	if t.reduce(u, has) {
		_, err = t.c.UpdateDialogs(ctx, d.user, *u)
	}
	d.applied = err == nil
	return err
}

// keepDeletion passes over an erased user, who would get an inbox again.
func (t *timelineDialogs) keepDeletion(ctx context.Context, user tidemark.Principal, u *tidemark.DialogUpdate) error {
	if err := t.lookAtUsers(ctx, []string{string(user)}); err != nil || t.erased(string(user)) {
		return err
	}
	_, err := t.c.UpdateDialogs(ctx, user, *u)
	return err
}

// create gives a user who is no participant its cursor, unless it was erased.
func (t *timelineDialogs) create(
	ctx context.Context, user tidemark.Principal, u *tidemark.DialogUpdate,
) (*client.Dialog, error) {
	if err := t.lookAtUsers(ctx, []string{string(user)}); err != nil || t.erased(string(user)) {
		return nil, err
	}
	if _, err := t.c.Ack(ctx, tidemark.ReaderID(user), client.AckItem{Timeline: t.id, Read: u.Read}); err != nil {
		return nil, err
	}
	return FindDialog(ctx, t.c, user, t.id)
}

// reduce takes out of an update what the cluster has decided, and reports whether anything is left.
func (t *timelineDialogs) reduce(u *tidemark.DialogUpdate, has *client.Dialog) bool {
	if t.repeated {
		*u = tidemark.DialogUpdate{
			Timeline: t.id, Read: u.Read, MainRead: u.MainRead, Floor: u.Floor, HideBefore: u.HideBefore,
			ReadTags: u.ReadTags,
		}
	}
	if u.Notify == has.Notify && u.MutedUntil == has.MutedUntil {
		u.Notify = 0
		u.MutedUntil = 0
	}
	if has.Threads == nil {
		u.FollowThreads = nil
		u.LeaveThreads = nil
	}
	return u.Read|u.MainRead|u.Floor|u.HideBefore != 0 || u.Notify != 0 || u.Pinned != nil || u.MarkedUnread != nil ||
		len(u.SetAttributes)+len(u.ReadTags)+len(u.LeaveThreads) > 0
}

// renumber returns the dialog with the SeqIDs that its messages have here. It changes a cursor in place.
func (t *timelineDialogs) renumber(ctx context.Context, d *exchange.QueuedDialog) (_ exchange.Dialog, failed error) {
	if d.Anchors == nil {
		return d.Dialog, nil
	}
	first := func(anchors []exchange.Anchor) exchange.Uint64 {
		for _, anchor := range anchors {
			at, err := t.find(ctx, anchor.ID)
			if failed = cmp.Or(failed, err); at.seq != 0 || failed != nil {
				return exchange.Uint64(at.seq)
			}
		}
		if len(anchors) > 0 {
			t.leaveOut("marks of dialogs whose messages are not imported")
		}
		return 0
	}
	upTo := func(seq exchange.Uint64) exchange.Uint64 { return first(d.Anchors[seq]) }
	exactly := func(seq exchange.Uint64) exchange.Uint64 {
		if anchors := d.Anchors[seq]; len(anchors) > 0 && anchors[0].SeqID == seq {
			return first(anchors[:1])
		}
		return 0
	}
	line := d.Dialog.Renumbered(upTo, exactly)
	if d.Cursor != nil {
		*d.Cursor = d.Cursor.Renumbered(upTo)
	}
	return line, failed
}
