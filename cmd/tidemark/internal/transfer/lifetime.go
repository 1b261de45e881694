package transfer

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/exchange"
)

// lifetimeAttribute of a timeline has the lifetime that an import has set. If the timeline has another one or none,
// the cluster has decided that.
const lifetimeAttribute = "tidemark.import.lifetime"

// exportLifetime collects the line that precedes the messages of a timeline with a lifetime.
func exportLifetime(lines *spool, head *client.Timeline) error {
	seconds := exchange.Uint64(tidemark.LifetimeOf(head.Attributes) / time.Second)
	if seconds == 0 {
		return nil
	}
	settings := &exchange.Conversation{Lifetime: &seconds}
	return lines.add(&exchange.Record{Timeline: string(head.ID), Conversation: settings})
}

// needLifetime returns an error unless setLifetime is possible. It precedes the messages, which would otherwise stay.
func (p *past) needLifetime(ctx context.Context, id tidemark.TimelineID) error {
	const needed = tidemark.VerbRead | tidemark.VerbRecipients | tidemark.VerbTrim
	verbs, err := p.c.Access().Can(ctx, "", id)
	if err != nil {
		return fmt.Errorf("look for the grants on %s: %w", id, err)
	}
	if !verbs.Has(needed) {
		return fmt.Errorf("%w: the lifetime of %s needs %v; grant that, and repeat the import",
			tidemark.ErrPermissionDenied, id, needed&^verbs)
	}
	return nil
}

// leavesOutExpired reports whether a message has outlived its expiry, the lifetime of the files or that of the
// timeline. A new server time would bring it back.
func (l *locator) leavesOutExpired(
	ctx context.Context, d *tidemark.Draft, written time.Time, ofFiles, ofTimeline time.Duration,
) (bool, error) {
	outlived := func(lifetime time.Duration) bool { return lifetime > 0 && time.Since(written) >= lifetime }
	retained := l.overrule || written.IsZero() || !outlived(ofFiles) && !outlived(ofTimeline)
	if retained && !exchange.HasExpired(d) {
		return false, nil
	}
	l.leaveOut(expiredMessages)
	if l.of(l.id).last == 0 {
		return true, nil
	}
	return true, l.ownIfOldest(ctx, d)
}

// ownIfOldest recognizes a message that has expired since an earlier import began the timeline with it. It would
// otherwise be taken for somebody else's.
func (l *locator) ownIfOldest(ctx context.Context, d *tidemark.Draft) (err error) {
	if l.oldest == nil {
		if l.oldest, err = readByID(ctx, l.c, l.id, client.Limit(1)); err != nil {
			return fmt.Errorf("read the first message of %s: %w", l.id, err)
		}
	}
	if held, found := l.oldest[d.ID]; found && isCopyOf(&held, d) {
		l.own(d.ID, spotOf(&held))
	}
	return nil
}

// setLifetime must follow the messages and participants of a timeline, because the leader begins to trim at once.
// least is the lowest SeqID that the timeline has of the files, or 0. A lifetime of 0 changes nothing.
func (p *past) setLifetime(
	ctx context.Context, id tidemark.TimelineID, lifetime time.Duration, least tidemark.SeqID,
) error {
	if lifetime == 0 {
		return nil
	}
	if err := p.lookAt(ctx, id); err != nil {
		return err
	}
	head, err := p.c.Timeline(ctx, id, client.Linearizable())
	if err != nil && !errors.Is(err, tidemark.ErrTimelineNotFound) {
		return fmt.Errorf("look for the lifetime of %s: %w", id, err)
	}
	seconds := strconv.FormatInt(int64(lifetime/time.Second), 10)
	has, imported := head.Attributes[tidemark.LifetimeAttribute], head.Attributes[lifetimeAttribute]
	why := ""
	switch {
	case has == seconds:
		return nil
	case p.overrule:
	case has != imported || err != nil && p.of(id).deleted:
		why = "the cluster has changed or deleted it"
	case imported == "" && head.Last >= max(head.First, 1) && (least == 0 || least > head.First):
		why = "that would remove messages which this import has not brought"
	}
	if why != "" {
		p.leaveOut("lifetimes of conversations")
		p.warnf("%s does not get the lifetime of %s seconds, because %s; --overrule sets it", id, seconds, why)
		return nil
	}
	attributes := map[string]string{tidemark.LifetimeAttribute: seconds, lifetimeAttribute: seconds}
	if _, err := p.c.UpdateTimeline(ctx, id, attributes); err != nil {
		return fmt.Errorf("set the lifetime of %s, whose messages do not expire yet: %w", id, err)
	}
	return nil
}
