package hooks

import (
	"context"
	"errors"
	"slices"
	"time"

	"tidemark"
	"tidemark/client"
)

const (
	// maxWaiting bounds the messages that are read from the feed before they are due. The rest waits in the cluster.
	maxWaiting = 1024
	// dueInterval is how often the stream looks for what is due, unless it is behind.
	dueInterval = 100 * time.Millisecond
	// clockInterval is how often the stream asks for the cluster clock.
	clockInterval = time.Minute
)

// undelivered is StreamUndelivered. It follows the change feed at a distance of Options.UndeliveredAfter, so its
// position is all that it must keep of pending messages.
type undelivered struct {
	*stream
	// notices is nil until they are loaded.
	notices *notices
	// clusterTime is what the cluster clock showed at askedAt, or a little before.
	clusterTime, askedAt time.Time
}

// waiting is a message or a recall that is not judged yet.
type waiting struct {
	// position is that after the change.
	position tidemark.ChangePosition
	timeline tidemark.TimelineID
	// seq is the message, also for a recall.
	seq        tidemark.SeqID
	recalled   bool
	serverTime time.Time
}

// follow is a round of the stream. It returns only after a failure.
func (u *undelivered) follow(ctx context.Context) (err error) {
	if u.notices == nil {
		if u.notices, err = loadNotices(ctx, u.Server); err != nil {
			return err
		}
	}
	feed, err := u.openFeed()
	if err != nil {
		return err
	}
	defer feed.Close()
	var q queue
	for {
		if err := u.readClock(ctx); err != nil {
			return err
		}
		if err := u.fill(ctx, feed, &q); err != nil {
			return err
		}
		if err := u.judgeDue(ctx, &q); err != nil {
			return err
		}
		if err := u.withdrawRead(ctx); err != nil {
			return err
		}
		if len(q.waiting) == 0 && !q.end.IsZero() || len(q.waiting) > 0 && !u.isDue(q.waiting[0]) {
			u.succeeded()
		}
	}
}

// queue is what was read from the feed.
type queue struct {
	waiting []waiting
	// end is the position after the last batch; zero before the first.
	end tidemark.ChangePosition
}

func (u *undelivered) readClock(ctx context.Context) error {
	if !u.askedAt.IsZero() && time.Since(u.askedAt) < clockInterval {
		return nil
	}
	status, err := u.cluster.Cluster().Status(ctx)
	if err != nil {
		return err
	}
	u.clusterTime = status.GetClusterTime().AsTime()
	u.askedAt = time.Now()
	return nil
}

// dueAt returns when a message is due by this machine's clock, however far off that is.
func (u *undelivered) dueAt(w waiting) time.Time {
	return u.askedAt.Add(w.serverTime.Sub(u.clusterTime) + u.options.UndeliveredAfter)
}

func (u *undelivered) isDue(w waiting) bool { return !u.dueAt(w).After(time.Now()) }

// fill reads the feed for dueInterval. It returns sooner if the queue is full and has work.
func (u *undelivered) fill(ctx context.Context, feed *changeFeed, q *queue) error {
	reading, cancel := context.WithTimeout(ctx, dueInterval)
	defer cancel()
	for len(q.waiting) < maxWaiting {
		batch, err := u.next(reading, feed)
		if errors.Is(err, context.DeadlineExceeded) && reading.Err() != nil {
			break
		}
		if isDamaged(err) && len(q.waiting) > 0 { // the gap begins after them, and the feed repeats its error
			break
		}
		if isDamaged(err) && !q.end.IsZero() {
			u.advance(q.end)
		}
		if err != nil {
			return err
		}
		for i := range batch.Changes {
			if w, ok := waitingOf(&batch.Changes[i]); ok {
				q.waiting = append(q.waiting, w)
			}
		}
		q.end = batch.Position
		if batch.CaughtUp && len(q.waiting) == 0 {
			u.setComplete(time.Now().Add(u.options.UndeliveredAfter))
		}
	}
	if len(q.waiting) > 0 && !u.isDue(q.waiting[len(q.waiting)-1]) {
		<-reading.Done()
	}
	return ctx.Err()
}

func waitingOf(c *client.Change) (w waiting, ok bool) {
	m := c.Message
	if m == nil || c.Imported || isOwn(c.Timeline) {
		return w, false
	}
	w = waiting{position: c.Position, timeline: c.Timeline, seq: c.SeqID, serverTime: m.ServerTime}
	if m.Revises != nil {
		w.seq = m.Revises.SeqID
		w.recalled = m.Revises.Redacted
		return w, w.recalled
	}
	return w, notifies(m)
}

// notifies reports whether a user should hear of a message, or of an entry of an inbox.
func notifies(m *client.Message) bool {
	return m.Revises == nil && !m.Silent && (m.Revision == nil || !m.Revision.Redacted) &&
		(m.Source == nil || !m.Source.Gone)
}

// judgeDue sends the events of the first waiting messages that are due, and advances past them.
func (u *undelivered) judgeDue(ctx context.Context, q *queue) error {
	due := slices.IndexFunc(q.waiting, func(w waiting) bool { return !u.isDue(w) })
	if due < 0 {
		due = len(q.waiting)
	}
	if len(q.waiting) > 0 {
		u.setComplete(u.dueAt(q.waiting[0]))
	}
	if due > 0 {
		found, err := u.findMissed(ctx, q.waiting[:due])
		if err != nil {
			return err
		}
		judged := q.waiting[:found.messages]
		if err := u.notify(ctx, found); err != nil {
			return err
		}
		if err := u.withdrawRecalled(ctx, judged); err != nil {
			return err
		}
		u.count(found)
		u.advance(judged[len(judged)-1].position)
		u.recovered()
		clear(u.probed)
		q.waiting = slices.Delete(q.waiting, 0, len(judged))
	}
	if len(q.waiting) == 0 && !q.end.IsZero() {
		u.advance(q.end)
	}
	return nil
}

func (u *undelivered) count(found *findings) {
	u.metrics.due.Add(float64(found.due))
	u.metrics.stored.Add(float64(found.stored))
	u.metrics.unknown.Add(float64(found.unknown))
	if found.unknown > 0 {
		u.lines.Warn(u.logger, "unknown", "some inboxes are denied to this server, and get no undelivered events",
			"entries", found.unknown)
	}
}
