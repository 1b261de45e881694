package notify

import (
	"context"
	"errors"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/messenger/hooks/hook"
)

// maxFeedWait bounds how long the feed holds up other work.
const maxFeedWait = 2 * time.Second

// backlog is what a worker has read from the feed, and not finished.
type backlog struct {
	queue      *queue
	suspects   *suspects
	broadcasts *broadcasts
	topics     []*topicEvent
	// Before settled, a former worker has left only broadcasts. Judging the rest again would delay new messages.
	settled tidemark.ChangePosition
	// The queue has the messages before queued, and the suspects cover the changes before seen. seen runs ahead only
	// while the queue is full, so a long Options.UndeliveredAfter delays no withdrawal.
	queued, seen tidemark.ChangePosition
	// unreadDue is the earliest time at which a message after queued can be due.
	unreadDue time.Time
	// shownBefore is header.newest as the backlog has found it. The feed may repeat the messages up to there.
	shownBefore int64
	// behind says that the feed has more changes, and that there is room for them.
	behind bool
	// broken is why the feed cannot continue at queued. The gap follows when the backlog is empty.
	broken error
	// deleted has the last SeqIDs of deleted timelines, for the suspects that wait.
	deleted map[tidemark.TimelineID]tidemark.SeqID
}

func (b *backlog) isEmpty() bool {
	return len(b.queue.messages)+b.suspects.count()+b.broadcasts.posts+len(b.topics) == 0
}

func (b *backlog) isFull() bool {
	return b.queue.isFull() || max(b.broadcasts.posts, len(b.topics)) >= b.queue.limit
}

// readFeed adds the changes up to now. If there is nothing to do then, it waits for the next one.
//
// Each call opens the feed anew. A feed that stays open would cost its node a response for each log entry.
func (u *worker) readFeed(ctx context.Context) (err error) {
	u.behind = false
	if u.suspects.count() == 0 || len(u.deleted) > maxSuspects {
		clear(u.deleted)
	}
	if u.broken == nil && !u.isFull() {
		if err = u.read(ctx, true); isGap(err) {
			u.broken = err
		}
	}
	if err == nil && u.broken == nil && u.isFull() {
		err = u.read(ctx, false)
	}
	if isGap(err) {
		return nil
	}
	return err
}

func isGap(err error) bool { return hook.IsDamaged(err) || errors.Is(err, tidemark.ErrChangesTrimmed) }

func (u *worker) read(ctx context.Context, queues bool) error {
	hasRoom := func() bool { return u.suspects.count() < maxSuspects && !(queues && u.isFull()) }
	if !hasRoom() {
		return nil
	}
	at, opened := u.seen, time.Now()
	if queues {
		at = u.queued
	}
	options := []client.ChangesOption{
		client.ChangesFrom(at), client.ChangesWithDialogs(), client.ChangesWithParticipants(),
	}
	if queues {
		options = append(options, client.ChangesWithInboxes())
	}
	feed, err := u.OpenFeed(options...)
	if err != nil {
		return err
	}
	defer feed.Close()
	// Without other work, a slow archive gets all the time that it needs.
	patience := clockInterval
	if !u.isEmpty() {
		patience = maxFeedWait
	}
	for hasChanges := false; hasRoom(); {
		batch, ok, err := u.NextWithin(ctx, feed, patience)
		if !ok {
			return err
		}
		if err := u.take(ctx, &batch, at, queues); err != nil {
			return err
		}
		at = batch.Position
		hasChanges = hasChanges || len(batch.Changes) > 0
		if !batch.CaughtUp {
			if u.behind = time.Since(opened) > tick; u.behind {
				return nil
			}
			continue
		}
		if queues {
			u.unreadDue = opened.Add(u.Options.UndeliveredAfter)
		}
		if patience = min(u.idleTime(), maxFeedWait-time.Since(opened)); hasChanges || patience <= 0 {
			return nil
		}
	}
	return nil
}

// take adds a batch that begins at a position.
func (u *worker) take(
	ctx context.Context, batch *client.ChangeBatch, at tidemark.ChangePosition, queues bool,
) error {
	authors, err := u.findAuthors(ctx, batch.Changes) // there are none unless the feed has inboxes
	if err != nil {
		return err
	}
	var news channelNews
	if queues {
		if news, err = u.findChannelNews(ctx, batch.Changes); err != nil {
			return err
		}
	}
	u.noteScope(batch.Exceptions)
	now := time.Now()
	for i := range batch.Changes {
		c := &batch.Changes[i]
		from := origin{at, now}
		at = c.Position
		s, hasPass := news.passes[c]
		if hasPass {
			u.broadcasts.add(s, c, from.before)
		}
		if hook.IsOwn(c.Timeline) || !u.settled.Before(c.Position) {
			continue
		}
		if news.ofTopic[c] {
			u.addTopicEvent(c, from)
		}
		if u.seen.Before(c.Position) && !news.covers(c) {
			u.note(c, from, hasPass)
		}
		if queues && notifies(c.Message) && !c.Imported {
			u.queue.add(c, from.before)
			u.unreadDue = u.dueAt(c.Message.ServerTime)
			u.countUnknown(c.InboxCount - len(c.Inboxes()))
		}
		if hook.ReactionOf(c.Message).Target != 0 && u.Options.Wants(hook.TypeReacted) {
			u.takeReaction(c, from, authors)
		}
	}
	if queues {
		u.queued = batch.Position
	}
	if u.seen.Before(batch.Position) {
		u.seen = batch.Position
	}
	return nil
}

// noteScope begins a sweep if another prefix or a grant has changed which timelines a badge counts.
func (u *worker) noteScope(exceptions []byte) {
	j, scope := u.journal, hook.IDOf(u.Options.Prefix, exceptions)
	if j.scope == "" {
		j.saved.scope = scope // this alone is not worth a record
	} else if j.scope != scope {
		u.beginSweep()
	}
	j.scope = scope
}

func (u *worker) countUnknown(entries int) {
	if entries > 0 && u.share.first == 0 { // all workers see the same
		u.Metrics.Unknown.Add(float64(entries))
		u.Lines.Warn(u.Logger, "unknown", "some inboxes are denied to this server, and get no undelivered events",
			"entries", entries)
	}
}

// note adds the suspects of a change. The recipients of a new message are compared when it is due. hasPass says that a
// broadcast compares the badges.
func (u *worker) note(c *client.Change, from origin, hasPass bool) {
	h, user := hint{timeline: c.Timeline}, string(c.User)
	switch m := c.Message; {
	case c.Kind == tidemark.ChangeDeleted:
		u.deleted[c.Timeline] = c.SeqID
	case m != nil && m.Revises != nil && m.Revises.Redacted:
		h.recalled = recall{m.Revises.SeqID, m.Thread, m.Revises.Expired}
		u.markRecalled(c.Timeline, h.recalled)
	case m != nil && m.Revises != nil && !m.Revises.Superseded && !m.Revises.Gone:
		// Nothing tells whom the message has mentioned before, so all its readers are compared.
		u.markEdited(ref{c.Timeline, m.Revises.SeqID}, tidemark.TagsOf(m.Attributes))
	case c.Kind == tidemark.ChangeTrimmed:
		h.trimmed = max(c.SeqID, 1) - 1
	case c.Kind == tidemark.ChangeParticipant && c.Participant.Role == 0:
		h.left = true
		user = string(c.Participant.User)
	case c.Kind != tidemark.ChangeDialog:
		return
	}
	j := u.journal
	if user != "" {
		if j.follows(user) {
			u.suspects.add(user, h, from, true)
		}
		return
	}
	// A recalled text must not wait for the pace, and anybody whom the ledger has forgotten may show it.
	if hasPass && !(j.partial && recalls(c.Message)) {
		if j.showsRevised(ref{c.Timeline, c.Message.Revises.SeqID}) {
			u.suspects.addWalk(h, from)
		}
		return
	}
	lists := c.Timeline.HasDialogs() && c.Kind != tidemark.ChangeDeleted && (j.partial || len(j.accounts) > 0)
	if lists || j.holders[c.Timeline] != nil {
		w := u.suspects.addWalk(h, from)
		w.lists = w.lists || lists
	}
}

// markRecalled ends the notifications of a message, and of the reactions to it.
func (u *worker) markRecalled(timeline tidemark.TimelineID, m recall) {
	if w := u.queue.messages[ref{timeline, m.seq}]; w != nil {
		w.gone = true
	}
	for _, w := range u.queue.reactions[ref{timeline, m.seq}] {
		w.gone = true
	}
	for n := range u.journal.holders[timeline] {
		for i := range n.shown {
			if s := &n.shown[i]; s.seq == m.seq || n.reacted == m.seq {
				s.recalled = true
				s.expired = m.expired
			}
		}
		if m.expired && len(n.shown) == maxShown && m.seq < n.shown[0].seq && len(n.displaced) < maxShown {
			n.displaced = append(n.displaced, m)
		}
	}
}
