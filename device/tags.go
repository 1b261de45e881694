package device

import (
	"maps"
	"slices"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// TagsOf returns the tags of a message. A revision entry and a copy in an inbox have none: the cluster indexes neither.
func TagsOf(m *pb.Message) tidemark.Tags {
	if m.GetSource() != nil || m.GetRevises() != nil {
		return tidemark.Tags{}
	}
	return tidemark.TagsOf(m.GetAttributes())
}

// reactionType lets apps that know no tags, such as the chat of earlier releases, leave reactions out.
const reactionType = "reaction"

// React gives a reaction to a message, by way of the outbox. Windows show it at once. The user counts once for a key.
func (d *Device) React(timeline string, seq uint64, key string) (id string, err error) {
	reaction := tidemark.Reaction{Target: tidemark.SeqID(seq), Key: key}
	return d.Send(timeline, Content{Type: reactionType, Tags: []string{reaction.Tag()}})
}

// Unreact takes a reaction back, also one that another device of the user has given.
func (d *Device) Unreact(timeline string, seq uint64, key string) (id string, err error) {
	reaction := tidemark.Reaction{Target: tidemark.SeqID(seq), Key: key, Removed: true}
	return d.Send(timeline, Content{Type: reactionType, Tags: []string{reaction.Tag()}})
}

func (op *Operation) tags() tidemark.Tags { return tidemark.TagsOf(op.Attributes) }

// refersTo returns the SeqId that a reply or a reaction names, or 0.
func refersTo(tags tidemark.Tags) uint64 { return uint64(max(tags.Thread, tags.Reaction.Target)) }

func (op *Operation) validateTags() error {
	tags, err := tidemark.ParseTags(op.Attributes[tidemark.TagsAttribute])
	if _, silent := op.Attributes[tidemark.SilentAttribute]; tags.IsReaction() && (!silent || op.Kind != Append) {
		return tidemark.Invalid("tags", "has a reaction, which must be a silent append")
	}
	return err
}

// keepTags gives an edit that says nothing of tags those of its message, or of the edit before it in the outbox. An
// empty attribute removes them.
func (r *postbox) keepTags(op *Operation, m *pb.Message) {
	tags, given := op.Attributes[tidemark.TagsAttribute]
	if !given {
		tags = m.GetAttributes()[tidemark.TagsAttribute]
		for _, other := range r.outbox {
			if other.Kind == Edit && other.Timeline == op.Timeline && other.Target == op.Target && other.Reason == "" {
				tags = other.Attributes[tidemark.TagsAttribute]
			}
		}
	}
	all := map[string]string{tidemark.TagsAttribute: tags}
	maps.Copy(all, op.Attributes)
	if tidemark.TagsOf(all).None() {
		delete(all, tidemark.TagsAttribute)
	}
	if len(all) != len(op.Attributes) {
		op.Attributes = all
	}
}

// rewindTags follows a comparison that vouches only for the entries up to equal. A later SeqId may be another message's
// now, so no reply, reaction or mark may name one.
func (r *postbox) rewindTags(t *timeline, equal uint64) {
	for _, op := range r.outbox {
		if op.Timeline == t.ID && op.State != Sending && op.Reason != diverged && refersTo(op.tags()) > equal {
			r.end(op, diverged)
		}
	}
	t.UnsentTags = slices.DeleteFunc(slices.Clone(t.UnsentTags), func(mark tidemark.TagMark) bool {
		return uint64(mark.Read) > equal
	})
	t.Expired, t.ExpiredMillis = 0, 0
	t.forgetViews()
	r.dropSummaries(t, everything)
}

// noteTags takes the entry at Complete, before it revises anything.
func (r *ledger) noteTags(t *timeline, m *pb.Message) {
	if r.isFeed(t.ID) {
		return
	}
	tags, one := TagsOf(m), Interval{m.GetSeqId(), m.GetSeqId()}
	t.fresh.summaries = t.fresh.summaries.With(one) // whatever refers to it comes later
	t.outdateTags(tags)
	t.changeGaps(func(s Selection) Intervals {
		if s.Tag == "" || tags.Has(s.Tag) {
			return s.Gaps
		}
		return s.Gaps.With(one)
	})
	if tags.IsReaction() && r.isUsers(m) {
		r.keepOwnReaction(t, m.GetSeqId(), tags.Reaction)
	}
	if m.GetSource() == nil && m.GetRevises() != nil {
		r.noteRevision(t, m)
	}
}

// noteRevision takes an entry that may move its message into a view, or out of a count.
func (r *ledger) noteRevision(t *timeline, entry *pb.Message) {
	about, tags := entry.GetRevises(), tidemark.TagsOf(entry.GetAttributes())
	one := Interval{about.GetSeqId(), about.GetSeqId()}
	t.unrevised = t.unrevised.Without(one)
	t.changeGaps(func(s Selection) Intervals {
		// The gaps of the zero filter are reactions, which never become messages.
		if f := s.filter(); f == (filter{}) || !f.matches(tags) {
			return s.Gaps
		}
		return s.Gaps.Without(one)
	})
	old := r.get(t, about.GetSeqId())
	if old == nil || old.GetRevision().GetRevision()+1 != about.GetRevision() { // its earlier tags are not known
		t.fresh, t.asking = counts{}, counts{}
	}
	t.outdateTags(TagsOf(old))
	t.outdateTags(tags)
}
