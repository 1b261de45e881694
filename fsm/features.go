package fsm

import (
	"fmt"
	"slices"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
)

// This is the only file through which the database calls the features of the messenger: blocks, channels, dialogs,
// reactions, tags, threads, timers and users. Its functions are the checklist of a new feature. A function that judges
// comes before the first write, and may return a refusal. The order of the calls within a function decides what old
// log entries write, so it must not change.

// The commands of the features. Their kinds are in fields.go.

// applyFeature is apply for the commands of the features.
func (t *transition) applyFeature(c *command) (any, error) {
	switch c.kind {
	case kindUpdateBlocks:
		return answer(blocking{t}.update(c.updateBlocks))
	case kindUpdateDialogs:
		return answer(t.updateDialogs(c.updateDialogs))
	case kindTendDialogs:
		return boxed(t.tendDialogs(c.tendDialogs))
	case kindExpire:
		return NoopResult{}, timing{t}.expire(c.expire)
	case kindEraseUser:
		return answer(t.eraseUser(c.eraseUser))
	case kindRecordErasure:
		return answer(t.recordErasure(c.recordErasure))
	case kindCountErased:
		return t.countErased(c.countErased)
	case kindTendUsers:
		return boxed(t.tendUsers(c.tendUsers))
	}
	return nil, fmt.Errorf("%w: command has the unknown kind %d", tidemark.ErrNewerFormat, c.kind)
}

// weighFeature returns the load of a feature's command. One that is not known goes alone, and adds to the store.
func (s scale) weighFeature(c *command) (load raftlog.Load, known bool, err error) {
	switch c.kind {
	case kindUpdateBlocks:
		load, err = s.blocks(c.updateBlocks)
	case kindUpdateDialogs:
		load = dialogsLoad(c.updateDialogs)
	case kindExpire:
		load, err = s.revise(c.expire.redaction())
	case kindEraseUser: // it may write a first record
		load = raftlog.Load{Weight: 1, Growth: raftlog.Trades}
	case kindRecordErasure:
		load = raftlog.Load{Weight: 1, Growth: raftlog.Frees}
	case kindCountErased:
		s.erasing = true
		load = s.load(c.countErased.Command)
		load.Weight++ // the record of the job
	case kindTendUsers:
		load = raftlog.Load{Weight: raftlog.MaxEntryWeight, Alone: true}
		load.Growth = freesIf(c.tendUsers.ForgetBefore != 0, raftlog.Adds)
	default:
		return load, false, nil
	}
	return load, true, err
}

// featureCaller returns the user who asks for a feature's command, and false if the command is not rehearsed.
func featureCaller(c *command) (tidemark.Principal, bool) {
	switch c.kind {
	case kindUpdateBlocks:
		return c.updateBlocks.User, true
	case kindUpdateDialogs:
		return c.updateDialogs.User, true
	}
	return "", false
}

// featureHides is hides for a feature's command that removes looks into.
func (c *command) featureHides() bool {
	return c.kind != kindUpdateDialogs || slices.ContainsFunc(c.updateDialogs.Items, DialogItem.hides)
}

// featureOutcome is outcomeOf for the result of a feature's command.
func featureOutcome(result any) (string, error) {
	if r, ok := result.(ErasureResult); ok {
		return outcomeFor(r.Err), nil
	}
	return "", fmt.Errorf("%w: act has a command whose result is a %T", tidemark.ErrNewerFormat, result)
}

// beforeRecord is called when the command of an act has been applied. done says that the act needs no other record.
func (t *transition) beforeRecord(a *Act, c *command, result any) (done bool, err error) {
	if ended, ok := result.(ErasureResult); ok && c.kind == kindRecordErasure && t.batch.Level() >= LevelExactErasures {
		return true, t.recordErased(*a, c.recordErasure.User, &ended.Job)
	}
	if started, ok := result.(ErasureResult); ok && started.Revoked {
		return false, t.recordRevoked(*a, c.eraseUser.User)
	}
	return false, nil
}

// onRaiseLevel begins to convert older data.
func (t *transition) onRaiseLevel(before, after uint32) error {
	if err := t.convertUsers(before, after); err != nil {
		return err
	}
	if before < LevelDialogs && after >= LevelDialogs {
		return t.batch.Dialogs().BeginReconciling()
	}
	return nil
}

// featureWrites counts the records of the log entry that transition.delivered lacks.
func (t *transition) featureWrites() int { return t.batch.Dialogs().Journaled() }

// An append.

// judgeReader reports whether a sender who may not write can append a draft nevertheless.
func (t *transition) judgeReader(d *tidemark.Draft, head *tidemark.Head, role tidemark.ParticipantRole) (bool, error) {
	tags := tagging{transition: t, head: *head, draft: *d, role: role}
	return tags.judgeReader()
}

// judgeAppend judges a new message. Tags and reactions are attributes, so a draft without any skips their rules.
func (t *transition) judgeAppend(
	d *tidemark.Draft, head *tidemark.Head, writer *tidemark.Participant, inBatch bool,
) (err error) {
	tagged := len(d.Attributes) > 0
	if tagged {
		tags := tagging{t, *head, *d, writer.Role, writer.First}
		err = tags.judgeDraft()
	}
	if err == nil {
		err = blocking{t}.judgeText(head, d)
	}
	if err == nil && tagged && !inBatch { // judgeBatchItem judges the reactions of a batch together
		err = reacting{t}.judgeLimits(head.Number, d, nil)
	}
	if err == nil {
		err = timing{t}.judge(d)
	}
	return err
}

// putNote is what the features remember from putMessage until afterAppend.
type putNote struct{ quietTarget tidemark.SeqID }

// putMessage completes a new message, and writes it. For a plain message, that is Batch.PutMessage.
func (t *transition) putMessage(number uint64, m *tidemark.Message, content tidemark.ContentHash) (putNote, error) {
	if err := (timing{t}).fix(number, m); err != nil {
		return putNote{}, err
	}
	target, err := reacting{t}.quietTarget(&m.Draft)
	switch {
	case err != nil:
	case target != 0:
		t.batch.PutQuietReaction(number, m, content)
	default:
		t.batch.PutMessage(number, m, content)
	}
	return putNote{target}, err
}

// afterAppend is called when the head has a new message. It ends in the database's fan-out.
func (t *transition) afterAppend(
	a *Append, head *tidemark.Head, m *tidemark.Message, put putNote,
) (AppendResult, error) {
	if put.quietTarget != 0 {
		return reacting{t}.deliverQuietly(a, head, m, put.quietTarget)
	}
	to, err := t.fanOutOf(a)
	if err == nil {
		err = t.onEntry(m, to.Recipients)
	}
	if err == nil && len(m.Attributes) > 0 {
		err = threading{t}.appended(m)
	}
	if err != nil {
		return AppendResult{}, err
	}
	return t.fanOut(a, &to, head, m)
}

// onEntry is called before a new message or its revision is delivered. toSet says that the whole recipient set gets it.
func (t *transition) onEntry(m *tidemark.Message, toSet bool) error { return t.tellDialogs(m, toSet) }

// fanOutOf returns the fan-out that an append asks for, or that its timeline does.
func (t *transition) fanOutOf(a *Append) (fanOut tidemark.FanOut, err error) {
	if fanOut = a.FanOut; !fanOut.Recipients {
		fanOut.Recipients, err = t.batch.Dialogs().FansOut(a.Draft.Timeline, a.SkipSet || !fanOut.None())
	}
	if err == nil {
		fanOut.Inboxes, err = blocking{t}.open(fanOut.Inboxes, a.Draft.Sender)
	}
	return fanOut, err
}

// addedInboxes returns the inboxes that get the message at seq beside those of its fan-out.
func (t *transition) addedInboxes(d *tidemark.Draft, seq tidemark.SeqID) ([]tidemark.TimelineID, error) {
	return channeling{t}.mentioned(d, seq)
}

// mostAdded bounds the number of addedInboxes.
func mostAdded(d *tidemark.Draft) int { return mostMentions(d) }

// beforeAdvance is called before a sender's cursor moves to its message. done says that the cursor stays.
func (t *transition) beforeAdvance(a *Append, head *tidemark.Head, m *tidemark.Message) (done bool, err error) {
	if !a.OwnLine {
		return false, nil
	}
	return threading{t}.advance(head, m)
}

// knownConversation returns that of a timeline if it has changed since LevelDialogs. It reads nothing for any other.
func (t *transition) knownConversation(id tidemark.TimelineID) (tidemark.Conversation, error) {
	return t.batch.Dialogs().Conversation(id)
}

// An atomic batch.

// plannedFeatures is what the features remember of a timeline's earlier items. An import needs only the zero value.
type plannedFeatures struct {
	reactions plannedReactions
	held      heldReactions
	// senders has those of the added messages.
	senders map[tidemark.SeqID]string
}

func newPlannedFeatures() plannedFeatures {
	return plannedFeatures{held: make(heldReactions), senders: make(map[tidemark.SeqID]string)}
}

// judgeBatchItem judges a draft that will follow the planned head against the earlier items, and adds it to them.
func (t *transition) judgeBatchItem(d *tidemark.Draft, head *tidemark.Head, p *plannedFeatures) error {
	if err := p.reactions.plan(t, head, d); err != nil {
		return err
	}
	if err := (reacting{t}).judgeLimits(head.Number, d, p.held); err != nil {
		return err
	}
	p.senders[head.Last+1] = d.Sender
	return nil
}

// plannedFanOut returns where afterAppend will deliver an item.
func (t *transition) plannedFanOut(a *Append, head *tidemark.Head, p *plannedFeatures) (tidemark.FanOut, error) {
	switch target, err := (reacting{t}).quietTarget(&a.Draft); {
	case err != nil:
		return tidemark.FanOut{}, err
	case target != 0:
		return reacting{t}.fanOut(a, head, target, p.senders)
	}
	return t.fanOutOf(a)
}

// An Ack.

// onAck is called for each valid item, even if it moves nothing.
func (t *transition) onAck(reader tidemark.ReaderID, item *AckItem) {
	if item.Read != nil || item.Floor != nil || item.MainRead != 0 {
		t.batch.Dialogs().Named(item.Timeline, reader)
	}
}

// featureMarks is what the features keep with a cursor.
type featureMarks struct{ repliesRead tidemark.SeqID }

// beforeMove returns the marks of the features after an item that leads to the read mark read, and whether they move.
func (t *transition) beforeMove(
	a *Ack, item *AckItem, head *tidemark.Head, read tidemark.SeqID,
) (marks featureMarks, moved bool, err error) {
	before, after, err := threading{t}.repliesRead(a, item, head, read)
	return featureMarks{after}, after != before, err
}

// hidesFloors reports whether other participants must not see the floors of a timeline.
func (t *transition) hidesFloors(head *tidemark.Head) (bool, error) {
	return clearing{t}.isPrivate(head)
}

// putCursor writes a cursor. For a plain cursor, that is Batch.PutCursor.
func (t *transition) putCursor(number uint64, c tidemark.Cursor, marks featureMarks) {
	t.batch.Dialogs().PutMarks(number, c, marks.repliesRead)
}

// afterAck follows each Ack of an Acks. heads are those of its items that have succeeded.
func (t *transition) afterAck(c *Acks, a *Ack, heads []tidemark.Head) error {
	if !c.AllTags {
		return nil
	}
	return importing{t}.markTags(a, heads)
}

// A revision.

// judgeEdit judges the new content of a message, and completes it.
func (t *transition) judgeEdit(
	edit *tidemark.Draft, head *tidemark.Head, target *tidemark.Message, reviser *tidemark.Participant,
) error {
	tags := tagging{t, *head, *edit, reviser.Role, reviser.First}
	if err := tags.judgeEditOf(target); err != nil {
		return err
	}
	if err := t.settleThread(edit, target); err != nil {
		return err
	}
	return blocking{t}.judgeText(head, edit)
}

// beforeRevise is called while a message still has its former content.
func (t *transition) beforeRevise(head *tidemark.Head, m *tidemark.Message) error {
	return t.batch.Dialogs().DropSetting(head, m)
}

// completeRevisionEntry is called before a message and its revision entry are written.
func (t *transition) completeRevisionEntry(target, entry *tidemark.Message) {
	t.passTerms(target, entry)
}

// revisionInboxes returns the inboxes that get a revision, ordered by name. For a plain message, they are the
// database's revisionTargets.
func (t *transition) revisionInboxes(
	head *tidemark.Head, former *tidemark.Draft, target, entry *tidemark.Message, s *spread,
) (targets []tidemark.TimelineID, err error) {
	if entry.Revises.Redacted && !s.toSet && (reacting{t}).isErased(former) {
		targets, err = reacting{t}.erasureTargets(head, entry, s)
	} else {
		targets, err = t.revisionTargets(head, entry, s)
	}
	if err != nil {
		return nil, err
	}
	concerned, err := channeling{t}.concerned(former, target, s)
	return union(targets, concerned), err
}

// isClosedTo reports whether an inbox that an append has listed takes no edits of a sender.
func (t *transition) isClosedTo(inbox tidemark.TimelineID, sender string) (bool, error) {
	return blocking{t}.closes(inbox, sender)
}

// afterRevise is called when the revision of a message has been delivered.
func (t *transition) afterRevise(head *tidemark.Head, former *tidemark.Draft, m *tidemark.Message) error {
	if err := t.batch.Dialogs().TakeSetting(head, m); err != nil {
		return err
	}
	return threading{t}.revised(head, former, m)
}

// An import.

// checkImported reports the first broken rule of an item that is to become m, even if the timeline holds it already.
func (t importing) checkImported(item *ImportItem, at itemIndex, m *tidemark.Message) error {
	return t.checkTerms(item, at, m)
}

// judgeImported judges a new item against the chain before it.
func (t importing) judgeImported(item *ImportItem, at itemIndex, chain *importChain) error {
	return t.judgeTags(item, at, chain)
}

// beforeImportedRevision is called before an item's revision entry is compared with its message.
func (t importing) beforeImportedRevision(item *ImportItem, target, entry *tidemark.Message) {
	t.passImportedTerms(item, target, entry)
}

// afterImportedRevision is called if the entry has changed the message. Neither is written yet.
func (t importing) afterImportedRevision(item *ImportItem, target, entry *tidemark.Message) {
	if t.batch.Level() >= LevelMoves {
		target.Thread = item.threadOfRevised(target)
		entry.Thread = target.Thread
	}
}

// beforeImportedContent is called before a stored message is replaced by revised.
func (t importing) beforeImportedContent(head *tidemark.Head, revised *tidemark.Message) error {
	return t.reviseSetting(head, revised)
}

// afterImport is called when the chain has been written.
func (t importing) afterImport(c *Import, chain *importChain) error {
	if err := t.batch.Timers().Imported(chain.head.Number, t.time); err != nil {
		return err
	}
	// The batch would tell the dialogs later, but the change feed has them before the threads.
	if err := t.batch.Dialogs().Touch(c.Timeline); err != nil || len(chain.added) == 0 {
		return err
	}
	return threading(t).imported(c)
}

// A change of a timeline, or of its participants.

// judgeUpdate judges the attributes that an update names.
func (t *transition) judgeUpdate(c *UpdateTimeline) error {
	_, _, err := timing{t}.namedBy(c)
	return err
}

// onUpdate is called before the attributes are written.
func (t *transition) onUpdate(c *UpdateTimeline, head *tidemark.Head) error {
	timer, named, err := timing{t}.namedBy(c)
	if err != nil || !named {
		return err
	}
	return t.batch.Timers().Set(head.Number, timer)
}

// onTrim is called after a step of a trim. last says that the trim has come as far as it was asked to.
func (t *transition) onTrim(head *tidemark.Head, last bool) error {
	return t.batch.Dialogs().Trimmed(head.Timeline, last)
}

// judgeParticipants judges a change whose edits have been planned.
func (t *transition) judgeParticipants(c *SetParticipants, p *participantPlan) error {
	return blocking{t}.judgeJoins(c, p)
}

// onParticipant is called when the record of a participant has been written. It gives a new one its cursor.
func (t *transition) onParticipant(head *tidemark.Head, edit *participantEdit) (err error) {
	if edit.before.Role == 0 || edit.after.First != edit.before.First {
		err = t.setFloor(head, edit)
	}
	if err == nil && t.batch.Level() >= LevelDialogs {
		err = t.batch.Dialogs().Refresh(head.Number, &edit.after, true)
	}
	return err
}

// onRemoval is called when the record of a participant has been deleted. It deletes the cursors, and tells the user.
func (t *transition) onRemoval(head *tidemark.Head, edit *participantEdit) error {
	return clearing{t}.remove(head, edit)
}

// afterParticipants is called when all edits of a change have been written.
func (t *transition) afterParticipants(p *participantPlan) error { return t.refreshDialogs(p) }

// What the features add to the weights of the database's commands.

// weighAppend adds to the load of an append. all says that the recipient set does not get the message.
func (s scale) weighAppend(load *raftlog.Load, d *tidemark.Draft) (all bool, err error) {
	load.Weight += mostAdded(d)
	if err := s.addThread(load, d, 0); err != nil {
		return false, err
	}
	quiet, err := s.store.IsQuietReaction(d)
	if quiet {
		load.Weight += quietInboxes
	}
	return quiet, err
}

// weighBatchItem returns what the joins of earlier items add to an item: a reply also reaches the new followers.
func weighBatchItem(item *raftlog.Load, joins int) int {
	if item.Joins == 0 {
		return 0
	}
	return followerWrites * min(joins, tidemark.MaxThreadFollowers)
}

// afterAckWrites returns the weight of afterAck for each item.
func afterAckWrites(c *Acks) int {
	if c.AllTags {
		return dialogWrites
	}
	return 0
}

// weighRevision adds to the load of a revision.
func (s scale) weighRevision(load *raftlog.Load, c *Revise) error {
	d, kept := c.heaviest()
	load.Weight += kept + mostAdded(&d)
	return s.addThread(load, &d, c.SeqID)
}

// weighRevisionInboxes adds the inboxes of a revision that does not go to revisionTargets, and then returns true.
func (s scale) weighRevisionInboxes(load *raftlog.Load, c *Revise, e *query.Extent) (all bool, err error) {
	return s.addErasedReaction(load, c, e)
}

// weighImport adds to the load of an import.
func (s scale) weighImport(load *raftlog.Load, c *Import) error { return s.addImportedThreads(load, c) }

// weighParticipantsMessage adds to the load of a SetParticipants that has a message.
func (s scale) weighParticipantsMessage(load *raftlog.Load, d *tidemark.Draft) error {
	tags, _ := d.Tags()
	load.Alone = tags.Thread != 0 // the change itself may collapse the thread, or bring its followers
	load.Weight += mostAdded(d)
	return s.addThread(load, d, 0)
}
