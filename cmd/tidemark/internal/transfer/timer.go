package transfer

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/exchange"
)

// timerAttribute is to a timer what lifetimeAttribute is to a lifetime.
const timerAttribute = "tidemark.import.timer"

const expiredMessages = "messages that have expired"

func exportTimer(lines *spool, head *client.Timeline) error {
	seconds := exchange.Uint64(head.Timer() / time.Second)
	if seconds == 0 || !head.ID.HasDialogs() {
		return nil
	}
	return lines.add(&exchange.Record{Timeline: string(head.ID), Conversation: &exchange.Conversation{Timer: &seconds}})
}

// appendable returns a draft that keeps its expiry, or lasts whatever timer its timeline has.
func appendable(d *tidemark.Draft) client.Draft {
	draft := clientDraft(d)
	draft.Timer = d.Timer
	if d.Timer.At == 0 && d.Timeline.HasDialogs() {
		draft.Timer.Given = true
	}
	return draft
}

// expiryOf returns the value for client.Message.ExpiresAt.
func expiryOf(at tidemark.Time) time.Time {
	if at == 0 {
		return time.Time{}
	}
	return at.Go()
}

// withoutExpiredText redacts an entry of a history whose expiry has passed, so its text enters no log or backup again.
// The cluster then adds the entry of the expiry.
func withoutExpiredText(m *tidemark.Message, now time.Time) {
	if m.ExpiresAt != 0 && !m.ExpiresAt.Go().After(now) {
		withoutText(m)
	}
}

// withoutText redacts an entry of a history. Its digest stays valid.
func withoutText(m *tidemark.Message) {
	switch {
	case m.Revision != nil && m.Revision.Redacted:
		return
	case m.Revises != nil:
		if m.Revises.Redacted || m.Revises.Gone || m.Revises.Compacted {
			return
		}
		m.Revises.Superseded = true
	case m.Revision != nil:
		m.Revision.Number++
		m.Revision.Redacted = true
	default:
		m.Revision = &tidemark.Revision{
			Number: 1, Time: m.ServerTime, Redacted: true, Original: m.Hash(tidemark.HashPayload(m.Payload)),
		}
	}
	tags, _ := m.Tags()
	m.Thread = cmp.Or(m.Thread, tags.Thread)
	m.Silent = m.Attributes.Silent()
	m.Type = ""
	m.Payload = nil
	m.Attributes = nil
}

// setTimer must follow the participants of a timeline, who show whether it was deleted. A timer of 0 changes nothing.
func (p *past) setTimer(ctx context.Context, id tidemark.TimelineID, timer time.Duration) error {
	if timer == 0 {
		return nil
	}
	if err := p.lookAt(ctx, id); err != nil {
		return err
	}
	head, err := p.c.Timeline(ctx, id, client.Linearizable())
	if err != nil && !isAbsent(err) {
		return fmt.Errorf("look for the timer of %s: %w", id, err)
	}
	seconds := strconv.FormatInt(int64(timer/time.Second), 10)
	switch has := head.Attributes[tidemark.TimerAttribute]; {
	case has == seconds:
		return nil
	case !p.overrule && (has != head.Attributes[timerAttribute] || err != nil && p.of(id).deleted):
		p.leaveOut("timers of conversations")
		p.warnf("%s does not get the timer of %s seconds, because the cluster has changed or deleted it; "+
			"--overrule sets it", id, seconds)
		return nil
	}
	attributes := map[string]string{tidemark.TimerAttribute: seconds, timerAttribute: seconds}
	if _, err := p.c.UpdateTimeline(ctx, id, attributes); err != nil {
		return fmt.Errorf("set the timer of %s: %w", id, err)
	}
	return nil
}
