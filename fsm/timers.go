package fsm

import (
	"fmt"
	"math"
	"time"

	"tidemark"
	"tidemark/internal/api/coder"
	"tidemark/internal/query"
)

// Expire redacts a message whose timer has run out. The leader judges that, by a clock that it trusts. The command
// does nothing unless the message awaits its expiry at Due. It needs LevelTerms. Its result is a NoopResult.
type Expire struct {
	Timeline tidemark.TimelineID
	SeqID    tidemark.SeqID
	Due      tidemark.Time
}

// Encode returns the command for AppendEntry.
func (e Expire) Encode() []byte { return encode(&command{kind: kindExpire, expire: &e}) }

func (e *Expire) fields(c *coder.Coder) {
	coder.Text(c, 1, &e.Timeline)
	coder.Number(c, 2, &e.SeqID)
	coder.Number(c, 3, &e.Due)
}

// redaction returns what the expiry amounts to, without a message id.
func (e *Expire) redaction() *Revise {
	draft := tidemark.Draft{Timeline: e.Timeline, ClientTime: tidemark.NoTime}
	return &Revise{Draft: draft, SeqID: e.SeqID, Redact: true}
}

// Timer is Lifetime for tidemark.TimerAttribute.
func (u *UpdateTimeline) Timer() (timer time.Duration, named bool, err error) {
	return u.duration(tidemark.TimerAttribute, tidemark.ParseTimer)
}

// timing gives messages their expiry, and carries it out.
type timing struct{ *transition }

var errExpired = fmt.Errorf("%w: the message's expires_at has passed", tidemark.ErrRedacted)

// judge returns why a new message cannot have its timer, or nil.
func (t timing) judge(d *tidemark.Draft) error {
	switch timer := d.Timer; {
	case timer.Seconds == 0 && timer.At == 0:
		return nil
	case t.batch.Level() < LevelTerms:
		return refusef("%w: timers need feature level %d", tidemark.ErrUpgradeIncomplete, LevelTerms)
	case !d.Timeline.HasDialogs():
		return errNoConversation("timer_seconds", "or expires_at is given")
	case timer.At != 0 && timer.At <= t.time:
		return refuse(errExpired)
	}
	return nil
}

// fix turns the timer of a new message into its expiry. A reaction has none: it leaves the summary with its target.
func (t timing) fix(number uint64, m *tidemark.Message) (err error) {
	asked := m.Timer
	m.Timer = tidemark.Timer{}
	timer := time.Duration(asked.Seconds) * time.Second
	if asked == (tidemark.Timer{}) {
		timer, err = t.batch.Timers().Of(number)
	}
	if timer == 0 && asked.At == 0 {
		return err
	}
	switch tags, _ := t.tagsOf(&m.Draft); {
	case tags.IsReaction():
	case asked.At != 0:
		m.ExpiresAt = asked.At
	default: // The server time stands still after a clock that was ahead, and the expiry must not wait for it.
		m.ExpiresAt = min(max(t.time, 0), math.MaxInt64-tidemark.Time(timer)) + tidemark.Time(timer)
	}
	return err
}

// namedBy reports whether an update sets or removes the timer of its timeline, and returns the new one.
func (t timing) namedBy(c *UpdateTimeline) (timer time.Duration, named bool, err error) {
	if t.batch.Level() < LevelTerms {
		return 0, false, nil
	}
	timer, named, reason := c.Timer()
	return timer, named, refuse(reason)
}

// expire applies one Expire.
func (t timing) expire(c *Expire) error {
	head, exists, err := t.batch.Head(c.Timeline)
	if err != nil || !exists || c.SeqID > head.Last {
		return err
	}
	if c.SeqID >= head.First { // an archived entry must show before the first write
		if _, err := t.batch.IsReference(head.Number, c.SeqID); err != nil {
			return err
		}
	}
	taken, err := t.batch.Timers().Take(head.Number, query.Timed{Due: c.Due, SeqID: c.SeqID}, t.time)
	if err != nil || !taken || c.SeqID < head.First {
		return err
	}
	target, err := t.batch.Message(head.Number, c.SeqID)
	if err != nil || target.Revises != nil { // it was lost with its run
		return err
	}
	target.Timeline = head.Timeline
	switch r := target.Revision; {
	case r == nil || !r.Redacted:
	case r.SeqID == 0: // an import has brought the redaction without its entry, by which the counts go
		r.Number--
	default: // no revision follows a recall, and devices know the time
		r.Expired = true
		t.batch.ReplaceMessage(head.Number, &target)
		return nil
	}
	r := c.redaction()
	if r.Draft.ID, err = t.freeID(&head, true); err != nil {
		return err
	}
	_, err = t.execRevise(r, &head, &target, tidemark.RevisionRequestHash(r.SeqID, true, &r.Draft), true)
	return err
}
