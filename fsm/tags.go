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

// tagging judges what the tags of a draft ask for.
type tagging struct {
	*transition
	head  tidemark.Head
	draft tidemark.Draft
	// role and first are those of the sender, or 0 unless the command is that of a participant.
	role  tidemark.ParticipantRole
	first tidemark.SeqID
}

// tagsOf returns none below LevelTags. Its error is a refusal.
func (t *transition) tagsOf(d *tidemark.Draft) (tidemark.Tags, error) {
	if len(d.Attributes) == 0 || t.batch.Level() < LevelTags {
		return tidemark.Tags{}, nil
	}
	tags, reason := d.Tags()
	return tags, refuse(reason)
}

// judgeReader reports whether the draft is a reaction that the conversation lets a reader append.
func (t *tagging) judgeReader() (allowed bool, err error) {
	d := &t.draft
	if tags, _ := t.tagsOf(d); !tags.IsReaction() || t.role != tidemark.Reader {
		return false, nil
	}
	if c, err := t.batch.Conversation(t.head.Number); err != nil || !c.ReadersReact {
		return false, err
	}
	needed := len(tidemark.SilentAttribute) + len(tidemark.TagsAttribute) +
		len(d.Attributes.Value(tidemark.TagsAttribute))
	if len(d.Payload) > 0 || len(d.Type)+d.Attributes.Size()-needed > rule19ReaderBytes {
		return false, refuseIn(d.Timeline, errReaderContent)
	}
	return true, nil
}

func (t *tagging) judgeDraft() error {
	tags, err := t.tagsOf(&t.draft)
	switch {
	case tags.None():
		return err
	case tags.IsReaction():
		return t.judgeReaction(tags.Reaction)
	}
	return t.judgeMessage(tags, tidemark.Tags{}, t.head.Last+1)
}

func (t *tagging) judgeEditOf(target *tidemark.Message) error {
	before, _ := t.tagsOf(&target.Draft)
	edited := t.draft
	edited.Sender = target.Sender
	tags, err := t.tagsOf(&edited)
	switch {
	case err != nil:
		return err
	case before.IsReaction() || tags.IsReaction():
		return invalid("tags", "of a reaction cannot be edited: append react/SEQ/KEY or unreact/SEQ/KEY")
	}
	return t.judgeMessage(tags, before, target.SeqID)
}

// judgeMessage allows any earlier root: a thread goes on after its root is trimmed, and for users who join later.
func (t *tagging) judgeMessage(tags, before tidemark.Tags, seq tidemark.SeqID) error {
	if tags.Thread >= seq {
		return errLaterMessage(tidemark.ThreadTag(tags.Thread))
	}
	if t.role != tidemark.Writer || !tags.Has(tidemark.MentionAll) || before.Has(tidemark.MentionAll) {
		return nil
	}
	c, err := t.batch.Conversation(t.head.Number)
	if err == nil && c.ModeratorsMentionAll {
		return refuseIn(t.draft.Timeline, errMentionAll)
	}
	return err
}

func errLaterMessage(tag string) error {
	return invalid("tags", "has %q, which names no earlier message of the timeline", tag)
}

func (t *tagging) judgeReaction(r tidemark.Reaction) error {
	if r.Target < max(t.head.First, t.first) || r.Target > t.head.Last {
		return refusef("%w: there is no message %d to react to", tidemark.ErrMessageNotFound, r.Target)
	}
	message, redacted, err := t.batch.Tags().Target(t.head.Number, r.Target)
	switch {
	case err != nil || r.Removed:
		return err
	case !message:
		return errNoTarget(r.Target)
	case redacted:
		return refusef("%w: message %d takes no reactions", tidemark.ErrRedacted, r.Target)
	}
	return t.judgeReactionKey(&t.head, r, nil)
}

func errNoTarget(seq tidemark.SeqID) error {
	return invalid("tags", "has a reaction to %d, which is a reaction or a revision entry", seq)
}

// judgeReactionKey applies the limit of distinct reactions. planned has the keys that earlier items of the command add.
func (t *transition) judgeReactionKey(head *tidemark.Head, r tidemark.Reaction, planned []string) error {
	keys, err := t.batch.Tags().ReactionKeys(head.Number, r.Target)
	if err != nil {
		return err
	}
	keys = append(append(keys, planned...), r.Key)
	slices.Sort(keys)
	if n := len(slices.Compact(keys)); n > tidemark.MaxReactionKeys {
		return invalid("tags", "would give message %d %d distinct reactions; limit is %d",
			r.Target, n, tidemark.MaxReactionKeys)
	}
	return nil
}

// plannedReactions are those of the earlier items of a command that is judged as a whole. The zero value has none.
type plannedReactions struct {
	keys map[tidemark.SeqID][]string
	seqs []tidemark.SeqID
}

// plan judges a draft that will follow the head's last entry against the earlier items, and adds it to them.
func (p *plannedReactions) plan(t *transition, head *tidemark.Head, d *tidemark.Draft) error {
	tags, _ := t.tagsOf(d)
	if !tags.IsReaction() {
		return nil
	}
	p.seqs = append(p.seqs, head.Last+1)
	r := tags.Reaction
	switch {
	case r.Removed || slices.Contains(p.keys[r.Target], r.Key):
		return nil
	case slices.Contains(p.seqs, r.Target):
		return errNoTarget(r.Target)
	}
	if err := t.judgeReactionKey(head, r, p.keys[r.Target]); err != nil {
		return err
	}
	if p.keys == nil {
		p.keys = make(map[tidemark.SeqID][]string)
	}
	p.keys[r.Target] = append(p.keys[r.Target], r.Key)
	return nil
}

// judgeTags returns a refusal for tags that the index would not take. It passes an item with a digest, which is a
// copy of what a cluster has accepted.
func (t importing) judgeTags(item *ImportItem, at itemIndex, chain *importChain) error {
	if item.Digest != (tidemark.Digest{}) || item.Revises != nil {
		return nil
	}
	tags, err := t.tagsOf(&item.Draft)
	switch {
	case tags.Thread > chain.head.Last:
		err = errLaterMessage(tidemark.ThreadTag(tags.Thread))
	case tags.Reaction.Target > chain.head.Last:
		err = errLaterMessage(tags.Reaction.Tag())
	case tags.IsReaction():
		err = chain.features.reactions.plan(t.transition, &chain.head, &item.Draft)
	}
	return at.within(err)
}

// checkTagMarks reports the first broken rule of the marks in an update of a dialog.
func checkTagMarks(marks []tidemark.TagMark, head *tidemark.Head) error {
	if len(marks) > tidemark.MaxTags {
		return invalid("read_tags", "has %d marks; limit is %d marks", len(marks), tidemark.MaxTags)
	}
	for _, mark := range marks {
		if mark.Read > head.Last {
			return invalid("read_tags", "has %d, beyond the last sequence id %d", mark.Read, head.Last)
		}
	}
	return nil
}

// markTags follows an Ack of Acks.AllTags. heads are those of its items that have succeeded.
func (t importing) markTags(a *Ack, heads []tidemark.Head) error {
	if len(heads) != len(a.Items) || a.Reader.User() != string(a.Reader) {
		return nil
	}
	for i, item := range a.Items {
		if item.Read == nil || !item.Participant {
			continue
		}
		t.delivered += dialogWrites
		if err := t.batch.Dialogs().RaiseAllTags(&heads[i], tidemark.Principal(a.Reader), *item.Read); err != nil {
			return err
		}
	}
	return nil
}
