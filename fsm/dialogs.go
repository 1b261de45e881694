package fsm

import (
	"cmp"
	"slices"
	"strings"

	"tidemark"
	"tidemark/internal/api/coder"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
	"tidemark/pebblestore"
)

const (
	rule16DialogItems           = 100
	rule16DialogAttributesBytes = 1 << 10
	// rule16EndedMutes bounds one TendDialogs.
	rule16EndedMutes = 500

	_ uint = rule16DialogItems - tidemark.MaxDialogUpdates
	_ uint = rule16DialogAttributesBytes - tidemark.MaxDialogAttributesBytes
)

// dialogWrites is about the records that a change of a dialog writes.
const dialogWrites = 4

// UpdateDialogs changes dialogs of one user: all of its items, or none, unless Partial is set. It needs LevelDialogs.
// Its result is an AckResult with the cursors that have moved, also those that are views of what is hidden.
type UpdateDialogs struct {
	User tidemark.Principal
	// Items are each of another timeline.
	Items   []DialogItem
	Partial bool
}

// DialogItem changes one dialog, which must exist.
type DialogItem struct {
	tidemark.DialogUpdate
	// Participant fails the item unless the user is a participant.
	Participant bool
	// Binding does that where it depends on the user's participation. It needs LevelViews.
	Binding query.Binding
}

// TendDialogs does a bounded step of the leader's work on dialogs. It needs LevelDialogs. Its result is a NoopResult,
// or an ArchivedResult.
type TendDialogs struct {
	// EndMutes ends the mutes up to this time. If it is 0, the command reconciles the next part of the older data.
	EndMutes tidemark.Time
	// Skip passes over the settings up to it in the timeline Number, because the archive has lost them.
	Number uint64
	Skip   tidemark.SeqID
}

// Encode returns the command for AppendEntry.
func (u UpdateDialogs) Encode() []byte {
	return encode(&command{kind: kindUpdateDialogs, updateDialogs: &u})
}

// Encode returns the command for AppendEntry.
func (d TendDialogs) Encode() []byte { return encode(&command{kind: kindTendDialogs, tendDialogs: &d}) }

func (u *UpdateDialogs) fields(c *coder.Coder) {
	coder.Text(c, 1, &u.User)
	for item := range coder.Messages(c, 2, "dialog_item", &u.Items) {
		coder.Text(c, 1, &item.Timeline)
		coder.Setting(c, 2, &item.Muted)
		coder.Number(c, 3, &item.MutedUntil)
		coder.Setting(c, 4, &item.Pinned)
		coder.Setting(c, 5, &item.MarkedUnread)
		coder.Number(c, 6, &item.Read)
		coder.Number(c, 7, &item.Floor)
		coder.Number(c, 8, &item.HideBefore)
		attributes(c, 9, &item.SetAttributes)
		coder.Texts(c, 10, &item.RemoveAttributes)
		coder.Flag(c, 11, &item.Participant)
		for mark := range coder.Messages(c, 12, "tag_mark", &item.ReadTags) {
			coder.Text(c, 1, &mark.Tag)
			coder.Number(c, 2, &mark.Read)
		}
		coder.Number(c, 13, &item.MainRead)
		coder.Number(c, 14, &item.Notify)
		for root := range coder.Messages(c, 15, "thread_root", &item.FollowThreads) {
			coder.Number(c, 1, root)
		}
		for root := range coder.Messages(c, 16, "thread_root", &item.LeaveThreads) {
			coder.Number(c, 1, root)
		}
		coder.Number(c, 17, &item.RemovedBefore)
		coder.Number(c, 18, &item.Binding)
	}
	coder.Flag(c, 3, &u.Partial)
}

func (d *TendDialogs) fields(c *coder.Coder) {
	coder.Number(c, 1, &d.EndMutes)
	coder.Number(c, 2, &d.Number)
	coder.Number(c, 3, &d.Skip)
}

// dialogPlan is what an item will do, decided before anything is written.
type dialogPlan struct {
	item       *DialogItem
	head       tidemark.Head
	attributes tidemark.Attributes
	// former is zero unless the item is a deletion by a former participant.
	former pebblestore.Cleared
}

// updateDialogs applies one UpdateDialogs.
func (t *transition) updateDialogs(c *UpdateDialogs) (result AckResult, err error) {
	if err := t.checkDialogs(c); err != nil {
		return AckResult{}, err
	}
	var plans []dialogPlan
	for i := range c.Items {
		plan, err := t.planDialog(c.User, &c.Items[i])
		switch reason := reasonOf(err); {
		case reason != nil:
			failed := &tidemark.TimelineError{Timeline: c.Items[i].Timeline, Err: reason}
			if !c.Partial {
				return AckResult{}, refuse(failed)
			}
			result.Failed = append(result.Failed, failed)
		case err != nil:
			return AckResult{}, err
		default:
			plans = append(plans, plan)
		}
	}
	for i := 0; i < len(plans) && err == nil; i++ {
		if plans[i].former.End != 0 {
			err = clearing{t}.clear(c.User, &plans[i], &result)
		} else if err = t.moveDialog(c.User, &plans[i], &result); err == nil {
			err = t.setDialog(c.User, &plans[i])
		}
	}
	return result, err
}

// checkDialogs reports the first broken rule of the command as a whole.
func (t *transition) checkDialogs(c *UpdateDialogs) error {
	switch {
	case t.batch.Level() < LevelDialogs:
		return refusef("%w: dialogs need feature level %d", tidemark.ErrUpgradeIncomplete, LevelDialogs)
	case len(c.Items) > rule16DialogItems:
		return invalid("updates", "has %d items; limit is %d items", len(c.Items), rule16DialogItems)
	case strings.ContainsAny(string(c.User), "#/"):
		return invalid("user", `must have no "#" and no "/"`)
	}
	for i := range c.Items {
		id := c.Items[i].Timeline
		if slices.ContainsFunc(c.Items[:i], func(other DialogItem) bool { return other.Timeline == id }) {
			return invalid("updates", "has the timeline %q twice", id)
		}
	}
	return checkName(string(c.User), t.names().reader, whole, "user")
}

// planDialog returns a refusal if the item fails.
func (t *transition) planDialog(user tidemark.Principal, item *DialogItem) (p dialogPlan, err error) {
	if p, err = (clearing{t}).plan(user, item); err != nil || p.former.End != 0 {
		return p, err
	}
	marks := AckItem{Timeline: item.Timeline, Read: &item.Read, Floor: &item.Floor, Participant: item.Participant}
	marks.MainRead, marks.Binding = item.MainRead, item.Binding
	if p.head, err = t.acknowledgeable(tidemark.ReaderID(user), &marks, whole); err != nil {
		return p, err
	}
	settings, found, err := t.batch.Dialogs().Settings(p.head.Number, user)
	if err != nil {
		return p, err
	}
	p.attributes = merge(settings.Attributes, &UpdateTimeline{Set: item.SetAttributes, Remove: item.RemoveAttributes})
	switch size, next := p.attributes.Size(), p.head.Last+1; {
	case !found || !item.Timeline.HasDialogs():
		err = invalid("user", "has no dialog there: add it as a participant first")
	case item.HideBefore > next:
		err = invalid("hide_before_seq_id", "is %d, beyond the next sequence id %d", item.HideBefore, next)
	case item.Notify > tidemark.NotifyNothing:
		err = invalid("notification_level", "has the unknown level %d", item.Notify)
	case size > rule16DialogAttributesBytes:
		err = invalid("set_attributes", "would make %d bytes of attributes; limit is %d bytes",
			size, rule16DialogAttributesBytes)
	default:
		err = cmp.Or(checkAttributes(p.attributes, whole), checkTagMarks(item.ReadTags, &p.head))
	}
	if err != nil {
		return p, err
	}
	return p, threading{t}.judge(user, item, &p.head)
}

// moveDialog moves the marks as the user's Acks would, and adds their cursors to the result.
func (t *transition) moveDialog(user tidemark.Principal, p *dialogPlan, result *AckResult) error {
	move := func(reader tidemark.Principal, read, mainRead, floor tidemark.SeqID) error {
		if read|mainRead|floor == 0 {
			return nil
		}
		result.Heads = append(result.Heads, p.head)
		item := AckItem{Read: &read, MainRead: mainRead, Floor: &floor}
		return result.add(t.move(&Ack{Reader: tidemark.ReaderID(reader)}, &item, &p.head))
	}
	if err := move(user, p.item.Read, p.item.MainRead, max(p.item.Floor, p.item.HideBefore)); err != nil {
		return err
	}
	return move(user+rule15HiddenDevice, 0, 0, p.item.HideBefore)
}

func (t *transition) setDialog(user tidemark.Principal, p *dialogPlan) error {
	item := p.item
	t.batch.Dialogs().Named(item.Timeline, tidemark.ReaderID(user))
	t.delivered += dialogWrites * (1 + len(item.ReadTags))
	for _, mark := range item.ReadTags {
		if err := t.batch.Dialogs().MarkTag(&p.head, user, mark); err != nil {
			return err
		}
	}
	if err := (threading{t}).choose(user, item, &p.head); err != nil {
		return err
	}
	err := t.batch.Dialogs().EditSettings(p.head.Number, user, func(s *pebblestore.DialogSettings) {
		s.Attributes = p.attributes
		if item.Pinned != nil {
			s.Pinned = *item.Pinned
		}
		if item.MarkedUnread != nil {
			s.MarkedUnread = *item.MarkedUnread
		}
	})
	if err != nil || item.Level() == 0 {
		return err
	}
	mute := pebblestore.Mute{User: user, Timeline: item.Timeline}
	if item.Level() > tidemark.NotifyEverything && (item.MutedUntil == 0 || item.MutedUntil > t.time) {
		mute.Muted = true
		mute.Until = item.MutedUntil
		if item.Level() > tidemark.NotifyMentions {
			mute.Level = item.Level()
		}
	}
	return t.setMute(&mute)
}

// setMute appends a setting, unless it is in force already.
func (t *transition) setMute(m *pebblestore.Mute) error {
	if has, err := t.batch.Dialogs().HasMute(m); has || err != nil {
		return err
	}
	t.delivered += dialogWrites
	return t.appendNews(new(m.Draft()))
}

// tendDialogs applies one TendDialogs.
func (t *transition) tendDialogs(c *TendDialogs) (NoopResult, error) {
	if c.EndMutes == 0 {
		writes, err := t.batch.Dialogs().Reconcile(c.Number, c.Skip)
		t.delivered += writes
		return NoopResult{}, err
	}
	ended, err := t.batch.Dialogs().TakeEndedMutes(c.EndMutes, rule16EndedMutes)
	for i := 0; i < len(ended) && err == nil; i++ {
		err = t.setMute(&ended[i])
	}
	return NoopResult{}, err
}

func dialogsLoad(c *UpdateDialogs) raftlog.Load {
	load := raftlog.Load{Weight: 1, Timeline: tidemark.TimelineID(c.User)}
	for i := range c.Items {
		load.Weight += dialogWrites * (2 + len(c.Items[i].ReadTags)) // the dialog, its mute, and marks
		load.Weight += followerWrites * (len(c.Items[i].FollowThreads) + len(c.Items[i].LeaveThreads))
	}
	if !slices.ContainsFunc(c.Items, DialogItem.adds) {
		load.Growth = raftlog.Trades
	}
	return load
}

// adds reports whether an item writes more than the marks and flags that an Ack would.
func (d DialogItem) adds() bool {
	return d.Level() != 0 || len(d.SetAttributes)+len(d.ReadTags)+len(d.FollowThreads)+len(d.LeaveThreads) > 0
}

// hides reports whether an item can hide messages, or replace the text of a dialog's attributes.
func (d DialogItem) hides() bool {
	return d.Floor != 0 || d.HideBefore != 0 || len(d.SetAttributes)+len(d.RemoveAttributes) > 0
}
