package fsm

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"tidemark"
	"tidemark/internal/api/coder"
	"tidemark/pebblestore"
)

// SetParticipants adds, changes and removes participants of a timeline. It also keeps their inboxes in the recipient
// set, gives each new one a cursor, deletes the cursors of those who leave, and tells each of them in its inbox. It
// creates a timeline that does not exist, unless it only removes. It needs LevelParticipants. Its result is a
// SetParticipantsResult.
type SetParticipants struct {
	Timeline tidemark.TimelineID
	Change   tidemark.ParticipantChange
	// Message, if not nil, is appended to the timeline after the change, so those who join get it and those who
	// leave do not. It is judged before the change. If it is a retry, so is the command, which then changes nothing.
	Message *Append
	// Actor is who makes the change, for the change feed. It may be empty. A name needs LevelDialogs, as do
	// Change.AlwaysFanOut and the MarkRead of a join.
	Actor tidemark.Principal
	// KeepLimit keeps the limit that Change.ReactionLimits lacks. It needs LevelPartialEdits.
	KeepLimit bool
}

// SetParticipantsResult is the outcome of a SetParticipants.
type SetParticipantsResult struct {
	// Conversation is the one after the command. Its version only grows if something changed.
	Conversation tidemark.Conversation
	// Message is the result of the command's message.
	Message AppendResult
	// Err is nil, or wraps tidemark.ErrInvalid, ErrRecipientsConflict or an error of the message; then nothing
	// changed.
	Err error
}

func (s *SetParticipants) fields(c *coder.Coder) {
	coder.Text(c, 1, &s.Timeline)
	for join := range coder.Messages(c, 2, "join", &s.Change.Add) {
		coder.Text(c, 1, &join.User)
		coder.Number(c, 2, &join.Role)
		coder.Number(c, 3, &join.First)
		coder.Flag(c, 4, &join.MarkRead)
	}
	coder.Texts(c, 3, &s.Change.Remove)
	coder.Setting(c, 4, &s.Change.FanOut)
	coder.Setting(c, 5, &s.Change.PrivateReadMarks)
	coder.Optional(c, 6, &s.Change.ExpectedVersion)
	for a := range coder.Message(c, 7, "append", &s.Message) {
		a.fields(c)
	}
	coder.Setting(c, 8, &s.Change.AlwaysFanOut)
	coder.Text(c, 9, &s.Actor)
	coder.Setting(c, 10, &s.Change.ReadersReact)
	coder.Setting(c, 11, &s.Change.ModeratorsMentionAll)
	coder.Setting(c, 12, &s.Change.CollapsedThreads)
	coder.Setting(c, 13, &s.Change.Direct)
	coder.Setting(c, 14, &s.Change.PrivateDeletions)
	coder.Flag(c, 15, &s.Change.Messenger)
	coder.Text(c, 16, &s.Change.AddedBy)
	coder.Setting(c, 17, &s.Change.QuietReactions)
	for limits := range coder.Message(c, 18, "reaction_limits", &s.Change.ReactionLimits) {
		coder.Text(c, 1, &limits.Keys)
		coder.Number(c, 2, &limits.PerUser)
	}
	coder.Optional(c, 19, &s.Change.ChannelAbove)
	coder.Flag(c, 20, &s.KeepLimit)
}

// participantPlan is what a SetParticipants will do, decided before anything is written.
type participantPlan struct {
	head   tidemark.Head
	exists bool
	// before and after are the conversation around the change. after has the old version.
	before, after tidemark.Conversation
	edits         []participantEdit
	// founds says that the timeline becomes a conversation, even if all its settings are off.
	founds bool
	// strays are users to remove who are no participants, but may have an inbox in the set, or cursors.
	strays     []tidemark.Principal
	recipients pebblestore.RecipientEdit
	message    verdict
}

// participantEdit changes one record. A record without a role does not exist.
type participantEdit struct {
	before, after tidemark.Participant
	markRead      bool
}

func (p *participantPlan) changes() bool { return p.founds || len(p.edits) > 0 || p.after != p.before }

// setParticipants applies one SetParticipants.
func (t *transition) setParticipants(c *SetParticipants) (result SetParticipantsResult, err error) {
	if err := cmp.Or(checkParticipants(c, t.names()), refuse(checkSettings(&c.Change))); err != nil {
		return SetParticipantsResult{}, err
	}
	plan, err := t.planParticipants(c)
	if err == nil {
		err = t.changeRecipients(c.Timeline, &plan)
	}
	if err == nil && plan.changes() {
		t.batch.SetActor(c.Actor)
		err = t.changeParticipants(c.Timeline, &plan)
	}
	if err == nil && c.Message != nil {
		result.Message, err = t.execute(c.Message, &plan.head, plan.exists, &plan.message)
	}
	result.Conversation = plan.after
	return result, err
}

// planParticipants returns a refusal if the command is refused.
func (t *transition) planParticipants(c *SetParticipants) (p participantPlan, err error) {
	if p.head, p.exists, err = t.batch.Head(c.Timeline); err != nil {
		return p, err
	}
	if p.exists {
		if p.before, err = t.batch.Conversation(p.head.Number); err != nil {
			return p, err
		}
	}
	p.after = p.before
	if c.Message != nil {
		if p.message, err = t.judge(c.Message, &p.head, p.exists, nil); err != nil || p.message.duplicate != 0 {
			return p, err
		}
	}
	change := &c.Change
	if expected := change.ExpectedVersion; expected != nil && *expected != p.before.Version {
		return p, refuse(&tidemark.VersionConflictError{Expected: *expected, Version: p.before.Version})
	}
	p.founds = founds(&p.before, change, t.batch.Level())
	p.after = c.settingsAfter(p.before, t.batch.Level())
	if err := t.planEdits(c, &p); err != nil {
		return p, err
	}
	if err := t.judgeParticipants(c, &p); err != nil {
		return p, err
	}
	if err := p.outgrow(change); err != nil {
		return p, err
	}
	switch {
	case p.after.AlwaysFanOut && p.after.WithoutFanOut && p.after.ChannelAbove == 0:
		return p, invalid("always_fan_out", "needs fan_out: turn both off, or fan_out on")
	case p.after.Direct && p.after.Count > 2:
		return p, invalid("direct",
			"allows 2 participants, and there would be %d: turn it off for a group", p.after.Count)
	case p.after.Count > rule13Participants:
		return p, invalid("add", "would make %d participants; limit is %d",
			p.after.Count, rule13Participants)
	case p.after.Count > rule3Recipients && !p.after.WithoutFanOut:
		return p, errTooManyInboxes(int(p.after.Count))
	}
	return p, t.planRecipients(c, &p)
}

func errTooManyInboxes(count int) error {
	return invalid("fan_out", "would reach %d inboxes; limit is %d: turn it off for a larger conversation",
		count, rule3Recipients)
}

// planEdits finds the records that change, and counts the participants after that.
func (t *transition) planEdits(c *SetParticipants, p *participantPlan) error {
	stored, _, err := t.batch.AnyHead(c.Timeline) // a deleted timeline continues after its last SeqID
	if err != nil {
		return err
	}
	next := stored.Last + 1
	for i, join := range c.Change.Add {
		if join.First > next {
			return invalid(fmt.Sprintf("add[%d].first_seq_id", i),
				"is %d, beyond the next sequence id %d", join.First, next)
		}
		before, err := t.participant(&p.head, p.exists, string(join.User))
		if err != nil {
			return err
		}
		after := before
		if before.Role == 0 {
			after = tidemark.Participant{
				Timeline: c.Timeline, User: join.User, Role: tidemark.Writer, First: next, JoinedTime: t.time,
			}
			p.after.Count++
		}
		if join.Role != 0 {
			after.Role = join.Role
		}
		if join.First != 0 {
			after.First = min(after.First, join.First)
		}
		if after.First != before.First && after.First > stored.First && after.First < next {
			// The record gets this digest. If it is archived, the command must say so before it writes.
			if _, err := t.batch.Digest(stored.Number, after.First-1); err != nil {
				return err
			}
		}
		if after != before {
			p.edits = append(p.edits, participantEdit{before, after, join.MarkRead && before.Role == 0})
		}
	}
	for _, user := range c.Change.Remove {
		before, err := t.participant(&p.head, p.exists, string(user))
		if err != nil {
			return err
		}
		if before.Role != 0 {
			after := tidemark.Participant{Timeline: c.Timeline, User: user}
			p.edits = append(p.edits, participantEdit{before: before, after: after})
			p.after.Count--
		} else if t.removesStray(c, p, user) {
			p.strays = append(p.strays, user)
		}
	}
	return nil
}

// planRecipients keeps the inboxes of all participants in the recipient set of a conversation with fan-out, and out
// of it otherwise. Other inboxes stay. That of a user who is removed leaves the set in both cases.
func (t *transition) planRecipients(c *SetParticipants, p *participantPlan) (err error) {
	var affected []tidemark.Participant
	reconciles := t.batch.Level() >= LevelDialogs
	if p.exists && p.after.WithoutFanOut != p.before.WithoutFanOut {
		// With fan-out on either side, only this command's removals can exceed the limit of a set.
		if affected, err = t.batch.Participants(&p.head, rule3Recipients+rule13ParticipantChanges); err != nil {
			return err
		}
	}
	var inboxes, removed []tidemark.TimelineID
	for i := range affected {
		inboxes = append(inboxes, tidemark.InboxOf(affected[i].User))
	}
	for i := range p.edits {
		if after := &p.edits[i].after; after.Role == 0 {
			removed = append(removed, tidemark.InboxOf(after.User))
		} else if !p.after.WithoutFanOut {
			inboxes = append(inboxes, tidemark.InboxOf(after.User))
		}
	}
	for _, user := range p.strays {
		removed = append(removed, tidemark.InboxOf(user))
	}
	if reconciles && !p.after.WithoutFanOut {
		for _, join := range c.Change.Add {
			inboxes = append(inboxes, tidemark.InboxOf(join.User))
		}
	}
	if p.after.WithoutFanOut {
		removed = append(removed, inboxes...)
		inboxes = nil
	}
	t.delivered += len(inboxes) + len(removed)
	p.recipients, err = t.batch.PlanRecipients(p.head.Number, inboxes, removed)
	switch {
	case err != nil || p.recipients.Count <= rule3Recipients:
		return err
	case p.after.ChannelAbove != 0 && !p.after.WithoutFanOut && p.mayOutgrow(&c.Change): // other inboxes fill the set
		p.after.WithoutFanOut = true
		return t.planRecipients(c, p)
	}
	return errTooManyInboxes(p.recipients.Count)
}

// changeRecipients writes the part of a plan that needs no new version of the conversation.
func (t *transition) changeRecipients(id tidemark.TimelineID, p *participantPlan) error {
	if !p.exists && p.changes() {
		p.head = t.batch.CreateTimeline(id, t.time)
		p.exists = true
	}
	for _, user := range p.strays {
		if err := t.deleteCursorsOf(&p.head, user); err != nil {
			return err
		}
	}
	if p.recipients.None() {
		return nil
	}
	return t.batch.EditRecipients(p.head.Number, &p.recipients)
}

// changeParticipants writes the rest of what the plan has decided.
func (t *transition) changeParticipants(id tidemark.TimelineID, p *participantPlan) error {
	p.after.Version++
	t.batch.PutConversation(p.head.Number, &p.after)
	var removed, widened []tidemark.Principal
	for i := range p.edits {
		edit := &p.edits[i]
		if err := t.editParticipant(&p.head, edit); err != nil {
			return err
		}
		if edit.after.Role == 0 {
			removed = append(removed, edit.after.User)
		} else if edit.after.First < edit.before.First {
			widened = append(widened, edit.after.User) // a gateway would go on hiding edits of the older messages
		}
	}
	if err := t.afterParticipants(p); err != nil {
		return err
	}
	if len(removed) > 0 {
		t.batch.PutHead(p.head) // that wakes the timeline's tails, and those of the removed users end
	}
	if p.after.PrivateReadMarks && !p.before.PrivateReadMarks {
		if err := t.recordRemoval(id, tidemark.RemovalOfReadMarks, nil); err != nil {
			return err
		}
	}
	subscribers, err := t.changedSubscribers(p)
	if err != nil {
		return err
	}
	return t.recordRemovals(id, slices.Concat(removed, widened, subscribers))
}

// editParticipant writes one record, brings the user's cursors in line with it, and tells the user.
func (t *transition) editParticipant(head *tidemark.Head, edit *participantEdit) error {
	t.batch.PutParticipant(head, &edit.after)
	if edit.after.Role == 0 {
		return t.onRemoval(head, edit)
	}
	if err := t.skipReceipts(head, edit); err != nil {
		return err
	}
	if err := t.onParticipant(head, edit); err != nil {
		return err
	}
	if edit.before.Role == 0 {
		return t.tell(&edit.after, tidemark.EventJoined)
	}
	return t.tell(&edit.after, tidemark.EventChanged)
}

func (t *transition) deleteCursorsOf(head *tidemark.Head, user tidemark.Principal) error {
	readers, err := t.batch.ReadersOf(head.Number, user)
	for _, reader := range readers {
		t.batch.DeleteCursor(head.Number, reader)
	}
	t.delivered += len(readers)
	return err
}

// participant returns the record of the user of a sender or reader. Its role is 0 if the user is no participant.
func (t *transition) participant(head *tidemark.Head, exists bool, name string) (tidemark.Participant, error) {
	if !exists {
		return tidemark.Participant{}, nil
	}
	return t.batch.Participant(head, tidemark.Principal(tidemark.UserOf(name)))
}

const toRevise = "revise for a message of its own"

var errOthersMessage = fmt.Errorf(
	"%w: among participants only a moderator redacts the messages of others, and an edit needs revise,append-as",
	tidemark.ErrPermissionDenied)

// checkParticipants reports the first broken rule.
func checkParticipants(c *SetParticipants, names *nameRules) error {
	if err := checkName(string(c.Timeline), names.timeline, whole, "timeline"); err != nil {
		return err
	}
	if strings.HasPrefix(string(c.Timeline), tidemark.InboxPrefix) || c.Timeline.Reserved() {
		return invalid("timeline", "must not be an inbox, or belong to the cluster")
	}
	users := slices.Clone(c.Change.Remove)
	for _, join := range c.Change.Add {
		if join.Role > tidemark.Moderator {
			return invalid("add", "has the unknown role %d", join.Role)
		}
		users = append(users, join.User)
	}
	if len(users) > rule13ParticipantChanges {
		return invalid("add", "and remove have %d users; limit is %d", len(users), rule13ParticipantChanges)
	}
	slices.Sort(users)
	for i, user := range users {
		if err := checkName(string(user), names.reader, whole, "user"); err != nil {
			return err
		}
		if strings.ContainsAny(string(user), "#/") || i > 0 && user == users[i-1] {
			return invalid("user", `must have no "#" and no "/", and be named once; %q is not`, user)
		}
	}
	if c.Message == nil {
		return nil
	}
	if c.Message.Draft.Timeline != c.Timeline || c.Message.AdvanceSender {
		return invalid("message", "must be for the timeline of the change, and move no cursor")
	}
	return checkAppend(c.Message, names, whole)
}
