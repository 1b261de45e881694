package fsm

import (
	"slices"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
)

// quietInboxes is how many inboxes a quiet reaction reaches, beside those that its append lists.
const quietInboxes = 2

// reacting applies a conversation's settings for reactions.
type reacting struct{ *transition }

// settingsFor returns the reaction of a draft and its conversation. Both are zero for any other draft.
func (t reacting) settingsFor(d *tidemark.Draft) (r tidemark.Reaction, c tidemark.Conversation, err error) {
	if !d.Attributes.Silent() || t.batch.Level() < LevelLargeConversations {
		return r, c, nil
	}
	tags, _ := d.Tags()
	if tags.IsReaction() {
		c, err = t.batch.Dialogs().Conversation(d.Timeline)
	}
	return tags.Reaction, c, err
}

// quietTarget returns the target of a quiet reaction, and 0 for any other draft.
func (t reacting) quietTarget(d *tidemark.Draft) (tidemark.SeqID, error) {
	if len(d.Attributes) == 0 {
		return 0, nil
	}
	r, c, err := t.settingsFor(d)
	if !c.QuietReactions {
		return 0, err
	}
	return r.Target, err
}

// fanOut returns where a quiet reaction goes. planned has the senders of the messages that are not stored yet.
func (t reacting) fanOut(
	a *Append, head *tidemark.Head, target tidemark.SeqID, planned map[tidemark.SeqID]string,
) (fanOut tidemark.FanOut, err error) {
	author, known := planned[target]
	if !known {
		if author, err = t.batch.Tags().Author(head.Timeline, target); err != nil {
			return fanOut, err
		}
	}
	c, err := t.batch.Dialogs().Conversation(head.Timeline)
	if err != nil {
		return fanOut, err
	}
	inboxes := slices.Clone(a.FanOut.Inboxes)
	for _, sender := range [quietInboxes]string{a.Draft.Sender, author} {
		p, err := t.participant(head, true, sender)
		if err != nil {
			return fanOut, err
		}
		// An inbox entry names its sender, whom a subscriber must not learn.
		hidden := t.batch.Level() >= LevelViews && c.IsSubscriber(p.Role) && !p.User.Owns(a.Draft.Sender)
		if p.Role != 0 && p.First <= target && !hidden {
			inboxes = append(inboxes, tidemark.InboxOf(p.User))
		}
	}
	fanOut.Inboxes, err = blocking(t).open(inboxes, a.Draft.Sender)
	return fanOut, err
}

// deliverQuietly takes the place of all that follows the write of another message: no dialog changes, and no mark.
func (t reacting) deliverQuietly(
	a *Append, head *tidemark.Head, m *tidemark.Message, target tidemark.SeqID,
) (AppendResult, error) {
	result := newResult(m)
	fanOut, err := t.fanOut(a, head, target, nil)
	if err == nil {
		result.Inboxes, _, err = t.deliver(&fanOut, m, head.Number)
	}
	return result, err
}

// isErased reports whether a draft is a reaction that the erasure of its user removes.
func (t reacting) isErased(d *tidemark.Draft) bool {
	if !t.erasing || t.batch.Level() < LevelMoves {
		return false
	}
	tags, _ := t.tagsOf(d)
	return tags.IsReaction()
}

// erasureTargets returns the inboxes that get the redaction of an erased reaction, which did not go to the recipient
// set: those that have the reaction, and those of the former participants who could read it. The present ones learn of
// the entry by their dialogs. If one of them leaves before its device has the entry, the removal says so.
func (t reacting) erasureTargets(
	head *tidemark.Head, entry *tidemark.Message, s *spread,
) ([]tidemark.TimelineID, error) {
	seq := entry.Revises.SeqID
	formers, err := t.formerInboxes(head, seq, seq)
	if err != nil {
		return nil, err
	}
	targets := union(formers, s.inboxes())
	c, err := t.batch.Conversation(head.Number)
	if err != nil {
		return nil, err
	}
	if c.Count <= rule3Recipients {
		if present, err := t.presentReaders(head, seq); err != nil || includes(targets, present) {
			return targets, err
		}
	}
	return targets, t.batch.PutUnsent(head.Number, entry.SeqID)
}

// addErasedReaction adds the weight of erasureTargets, and returns true, if the revision goes there.
func (s scale) addErasedReaction(load *raftlog.Load, c *Revise, e *query.Extent) (bool, error) {
	if !s.erasing || !c.Redact || s.store.Level() < LevelMoves {
		return false, nil
	}
	quiet, err := s.store.WasQuietReaction(c.Draft.Timeline, c.SeqID)
	if quiet {
		load.Weight += e.References
		load.Undoes = 1 // each participant who leaves meanwhile gets an entry too
	}
	return quiet, err
}

// heldReactions has the keys of users' reactions as the earlier items of a batch leave them.
type heldReactions map[reactor][]string

type reactor struct {
	user   string
	target tidemark.SeqID
}

// judgeLimits applies the limits of a conversation to a draft. It adds an accepted reaction to held, which is nil
// outside a batch.
func (t reacting) judgeLimits(number uint64, d *tidemark.Draft, held heldReactions) error {
	r, c, err := t.settingsFor(d)
	limits := c.ReactionLimits
	if limits == (tidemark.ReactionLimits{}) {
		return err
	}
	who := reactor{tidemark.UserOf(d.Sender), r.Target}
	keys, planned := held[who]
	if !planned {
		if keys, err = t.batch.Tags().OwnReactionKeys(number, r.Target, who.user); err != nil {
			return err
		}
	}
	switch {
	case r.Removed:
		keys = slices.DeleteFunc(keys, func(key string) bool { return key == r.Key })
	case slices.Contains(keys, r.Key): // giving it again adds nothing
	case !limits.Allows(r.Key):
		return invalid("tags", "has the reaction %q; this conversation allows only %q",
			r.Key, limits.KeyList())
	case limits.PerUser != 0 && len(keys) >= int(limits.PerUser):
		return invalid("tags", "would give one user %d reactions on message %d; "+
			"this conversation's limit is %d: take one back first", len(keys)+1, r.Target, limits.PerUser)
	default:
		keys = append(keys, r.Key)
	}
	if held != nil {
		held[who] = keys
	}
	return nil
}
