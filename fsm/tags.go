package fsm

import (
	"fmt"
	"slices"

	"tidemark"
)

// Apply parses tags with the root package, so these limits must stay exactly as they are until a new feature level.
const _ uint = -((tidemark.MaxTags ^ 16) | (tidemark.MaxTagBytes ^ 128) |
	(tidemark.MaxReactionKeys ^ 32) | (tidemark.MaxReactionKeyBytes ^ 64))

// rule19ReaderBytes bounds what the reaction of a reader has beside its tag. That is room for a type and a salt, and
// none for a post.
const rule19ReaderBytes = 64

var (
	errMentionAll = fmt.Errorf("%w: only moderators may mention %s in this conversation",
		tidemark.ErrPermissionDenied, tidemark.MentionAll)
	errReaderContent = fmt.Errorf("%w: a reader's reaction may have no payload, and %d bytes of type and attributes",
		tidemark.ErrPermissionDenied, rule19ReaderBytes)
)

// tagging judges what the tags of a draft ask for. Its methods return the refusal, and an error of the store.
type tagging struct {
	*transition
	head  tidemark.Head
	draft tidemark.Draft
	// role and first are those of the sender, or 0 unless the command is that of a participant.
	role  tidemark.ParticipantRole
	first tidemark.SeqID
}

// tagsOf returns none below LevelTags.
func (t *transition) tagsOf(d *tidemark.Draft) (tidemark.Tags, error) {
	if len(d.Attributes) == 0 || t.batch.Level() < LevelTags {
		return tidemark.Tags{}, nil
	}
	return d.Tags()
}

func (t *tagging) denied(err error) error {
	return &tidemark.TimelineError{Timeline: t.draft.Timeline, Err: err}
}

// judgeRole is for a participant's append. A reader may only react, and only where the conversation lets it.
func (t *tagging) judgeRole() (refusal, err error) {
	if t.role >= tidemark.Writer {
		return nil, nil
	}
	var c tidemark.Conversation
	if tags, _ := t.tagsOf(&t.draft); tags.IsReaction() && t.role == tidemark.Reader {
		c, err = t.batch.Conversation(t.head.Number)
	}
	d := &t.draft
	needed := len(tidemark.SilentAttribute) + len(tidemark.TagsAttribute) +
		len(d.Attributes.Value(tidemark.TagsAttribute))
	switch {
	case !c.ReadersReact:
		return t.denied(refusalOf(t.role, "append, and ack to advance its cursor")), err
	case len(d.Payload) > 0 || len(d.Type)+d.Attributes.Size()-needed > rule19ReaderBytes:
		return t.denied(errReaderContent), err
	}
	return nil, err
}

func (t *tagging) judgeAppend() (refusal, err error) {
	tags, refusal := t.tagsOf(&t.draft)
	switch {
	case tags.None():
		return refusal, nil
	case tags.IsReaction():
		return t.judgeReaction(tags.Reaction)
	}
	return t.judgeMessage(tags, tidemark.Tags{}, t.head.Last+1)
}

func (t *tagging) judgeEdit(target *tidemark.Message) (refusal, err error) {
	before, _ := t.tagsOf(&target.Draft)
	edited := t.draft
	edited.Sender = target.Sender
	tags, refusal := t.tagsOf(&edited)
	switch {
	case refusal != nil:
		return refusal, nil
	case before.IsReaction() || tags.IsReaction():
		return tidemark.Invalid("tags", "of a reaction cannot be edited: append react/SEQ/KEY or unreact/SEQ/KEY"), nil
	}
	return t.judgeMessage(tags, before, target.SeqID)
}

// judgeMessage allows any earlier root: a thread goes on after its root is trimmed, and for users who join later.
func (t *tagging) judgeMessage(tags, before tidemark.Tags, seq tidemark.SeqID) (refusal, err error) {
	if tags.Thread >= seq {
		return errLaterMessage(tidemark.ThreadTag(tags.Thread)), nil
	}
	if t.role != tidemark.Writer || !tags.Has(tidemark.MentionAll) || before.Has(tidemark.MentionAll) {
		return nil, nil
	}
	c, err := t.batch.Conversation(t.head.Number)
	if c.ModeratorsMentionAll {
		return t.denied(errMentionAll), err
	}
	return nil, err
}

func errLaterMessage(tag string) error {
	return tidemark.Invalid("tags", "has %q, which names no earlier message of the timeline", tag)
}

func (t *tagging) judgeReaction(r tidemark.Reaction) (refusal, err error) {
	if r.Target < max(t.head.First, t.first) || r.Target > t.head.Last {
		return fmt.Errorf("%w: there is no message %d to react to", tidemark.ErrMessageNotFound, r.Target), nil
	}
	message, redacted, err := t.batch.Tags().Target(t.head.Number, r.Target)
	switch {
	case err != nil || r.Removed:
		return nil, err
	case !message:
		return errNoTarget(r.Target), nil
	case redacted:
		return fmt.Errorf("%w: message %d takes no reactions", tidemark.ErrRedacted, r.Target), nil
	}
	return t.judgeReactionKey(&t.head, r, nil)
}

func errNoTarget(seq tidemark.SeqID) error {
	return tidemark.Invalid("tags", "has a reaction to %d, which is a reaction or a revision entry", seq)
}

// judgeReactionKey applies the limit of distinct reactions. planned has the keys that earlier items of the command add.
func (t *transition) judgeReactionKey(head *tidemark.Head, r tidemark.Reaction, planned []string) (refusal, err error) {
	keys, err := t.batch.Tags().ReactionKeys(head.Number, r.Target)
	keys = append(append(keys, planned...), r.Key)
	slices.Sort(keys)
	if n := len(slices.Compact(keys)); n > tidemark.MaxReactionKeys {
		refusal = tidemark.Invalid("tags", "would give message %d %d distinct reactions; limit is %d",
			r.Target, n, tidemark.MaxReactionKeys)
	}
	return refusal, err
}

// plannedReactions are those of the earlier items of a command that is judged as a whole. The zero value has none.
type plannedReactions struct {
	keys map[tidemark.SeqID][]string
	seqs []tidemark.SeqID
}

// plan judges a draft that will follow the head's last entry against the earlier items, and adds it to them.
func (p *plannedReactions) plan(t *transition, head *tidemark.Head, d *tidemark.Draft) (refusal, err error) {
	tags, _ := t.tagsOf(d)
	if !tags.IsReaction() {
		return nil, nil
	}
	p.seqs = append(p.seqs, head.Last+1)
	r := tags.Reaction
	switch {
	case r.Removed || slices.Contains(p.keys[r.Target], r.Key):
		return nil, nil
	case slices.Contains(p.seqs, r.Target):
		return errNoTarget(r.Target), nil
	}
	if refusal, err = t.judgeReactionKey(head, r, p.keys[r.Target]); refusal != nil || err != nil {
		return refusal, err
	}
	if p.keys == nil {
		p.keys = make(map[tidemark.SeqID][]string)
	}
	p.keys[r.Target] = append(p.keys[r.Target], r.Key)
	return nil, nil
}

// judgeTags returns a businessError for tags that the index would not take. It passes an item with a digest, which is a
// copy of what a cluster has accepted.
func (t importing) judgeTags(item *ImportItem, at itemIndex, chain *importChain) (err error) {
	if item.Digest != (tidemark.Digest{}) || item.Revises != nil {
		return nil
	}
	tags, refusal := t.tagsOf(&item.Draft)
	switch {
	case tags.Thread > chain.head.Last:
		refusal = errLaterMessage(tidemark.ThreadTag(tags.Thread))
	case tags.Reaction.Target > chain.head.Last:
		refusal = errLaterMessage(tags.Reaction.Tag())
	case tags.IsReaction():
		refusal, err = chain.reactions.plan(t.transition, &chain.head, &item.Draft)
	}
	if err == nil && refusal != nil {
		return businessError{at.within(refusal)}
	}
	return err
}

// checkTagMarks reports the first broken rule of the marks in an update of a dialog.
func checkTagMarks(marks []tidemark.TagMark, head *tidemark.Head) error {
	if len(marks) > tidemark.MaxTags {
		return tidemark.Invalid("read_tags", "has %d marks; limit is %d marks", len(marks), tidemark.MaxTags)
	}
	for _, mark := range marks {
		if mark.Read > head.Last {
			return tidemark.Invalid("read_tags", "has %d, beyond the last sequence id %d", mark.Read, head.Last)
		}
	}
	return nil
}
