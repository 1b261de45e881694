package device

import (
	"maps"
	"slices"
	"time"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// Only the cluster counts reactions and replies. The device stores its last answers, notes which of them an entry has
// outdated, and asks again for those that a view shows. The user's own reactions and marks are applied on top.

// countGap is the least time between two rounds of counts in a timeline. It lets changes come together.
const countGap = 200 * time.Millisecond

// counts names some counts of a timeline. replies stands for the part of summaries that read marks change.
type counts struct {
	summaries, replies Intervals
	tags               []string
}

func (c counts) none() bool { return len(c.summaries)+len(c.tags) == 0 }

// summary is the record of a stored message that has reactions or replies. It counts up to the SeqId At.
type summary struct {
	tidemark.MessageSummary
	At uint64
}

// outdateTags follows a message that has got or lost these tags.
func (t *timeline) outdateTags(tags tidemark.Tags) {
	for tag := range tags.All() {
		for _, c := range []*counts{&t.fresh, &t.asking} {
			c.summaries = c.summaries.Without(Interval{refersTo(tags), refersTo(tags)})
			c.tags = without(c.tags, tag)
		}
	}
}

// outdateMarks follows a change of the floor, or one that may have moved the read mark of any tag.
func (t *timeline) outdateMarks() {
	t.fresh, t.asking = counts{summaries: t.fresh.summaries}, counts{summaries: t.asking.summaries}
}

// readSummaries adds the committed summaries of an interval to a map.
func (r *ledger) readSummaries(t *timeline, within Interval, into map[uint64]summary) {
	err := r.store.Scan(summaryKey(t.ID, within.First), summaryKey(t.ID, within.Last), func(_ string, v []byte) error {
		var s summary
		err := decode(v, &s)
		into[uint64(s.SeqID)] = s
		return err
	})
	if err != nil {
		r.failed = err
	}
}

// changeSummary changes that of a message, if the message is stored.
func (r *ledger) changeSummary(t *timeline, seq uint64, change func(*summary)) {
	if !t.Intervals.Has(seq) {
		return
	}
	key, stored := summaryKey(t.ID, seq), map[uint64]summary{}
	written := r.batch.Puts[key]
	deleted := slices.ContainsFunc(r.batch.Deletes, func(d [2]string) bool { return d[0] <= key && key <= d[1] })
	if written == nil && !deleted {
		r.readSummaries(t, Interval{seq, seq}, stored)
	}
	s := stored[seq]
	if written != nil {
		_ = decode(written, &s) // this step has encoded it
	}
	s.SeqID = tidemark.SeqID(seq)
	change(&s)
	r.batch.Puts[key] = encode(s)
}

func (r *ledger) dropSummaries(t *timeline, gone Interval) {
	first, last := summaryKey(t.ID, gone.First), summaryKey(t.ID, gone.Last)
	maps.DeleteFunc(r.batch.Puts, func(key string, _ []byte) bool { return first <= key && key <= last })
	r.batch.Deletes = append(r.batch.Deletes, [2]string{first, last})
	t.fresh.summaries = t.fresh.summaries.Without(gone)
}

// react applies a reaction of the user. It changes nothing if the summary has it already.
func (s *summary) react(reaction tidemark.Reaction) {
	at := slices.IndexFunc(s.Reactions, func(c tidemark.ReactionCount) bool { return c.Key == reaction.Key })
	if at < 0 {
		at = len(s.Reactions)
		s.Reactions = append(s.Reactions, tidemark.ReactionCount{Key: reaction.Key})
	}
	c := &s.Reactions[at]
	if c.Own {
		c.Count--
	}
	if c.Own = !reaction.Removed; c.Own {
		c.Count++
	}
	if c.Count == 0 {
		s.Reactions = slices.Delete(s.Reactions, at, at+1)
	}
}

// keepOwnReaction keeps a reaction on the screen between its echo and the next count.
func (r *ledger) keepOwnReaction(t *timeline, seq uint64, reaction tidemark.Reaction) {
	t.reacted = seq
	r.changeSummary(t, uint64(reaction.Target), func(s *summary) {
		if seq > s.At {
			s.react(reaction)
		}
	})
}

func (r *Replica) askCounts(t *timeline) {
	tags := slices.Clone(t.wished.tags[:min(len(t.wished.tags), tidemark.MaxCountedTags)])
	request := &pb.CountTagsRequest{Timeline: t.ID, Reader: r.config.User, Tags: tags}
	for _, i := range t.wished.summaries {
		for seq := i.First; seq <= i.Last && len(request.SeqIds) < tidemark.MaxCountedTags; seq++ {
			request.SeqIds = append(request.SeqIds, seq)
		}
	}
	if len(request.SeqIds) < tidemark.MaxCountedTags {
		t.countAt = r.now.Add(countGap)
	}
	t.asking = counts{t.wished.summaries, t.wished.summaries, tags}
	frame := &pb.DeviceFrame{Request: &pb.DeviceFrame_CountTags{CountTags: request}}
	r.askSelected(t, frame, func(f *pb.GatewayFrame) {
		answer := f.GetCountTags()
		r.takeSummaries(t, request.GetSeqIds(), answer.GetSummaries(), answer.GetLastSeqId())
		for _, c := range answer.GetCounts() {
			s := t.selection(filter{tag: c.GetTag()})
			s.Count = tagCountOf(c)
			r.storeSelection(t, s)
			t.wished.tags = without(t.wished.tags, s.Tag)
		}
		t.fresh.tags = append(t.fresh.tags, t.asking.tags...)
	})
}

func tagCountOf(c *pb.TagCount) tidemark.TagCount {
	return tidemark.TagCount{
		Count: c.GetCount(), Last: tidemark.SeqID(c.GetLastSeqId()), Read: tidemark.SeqID(c.GetReadSeqId()),
		Unread: c.GetUnread(), FirstUnread: tidemark.SeqID(c.GetFirstUnreadSeqId()),
	}
}

func summaryOf(given *pb.MessageSummary) tidemark.MessageSummary {
	s := tidemark.MessageSummary{SeqID: tidemark.SeqID(given.GetSeqId()), Replies: tagCountOf(given.GetReplies())}
	for _, c := range given.GetReactions() {
		s.Reactions = append(s.Reactions, tidemark.ReactionCount{Key: c.GetKey(), Count: c.GetCount(), Own: c.GetOwn()})
	}
	return s
}

// takeSummaries takes what the cluster has counted up to the SeqId last, for the messages seqs.
func (r *ledger) takeSummaries(t *timeline, seqs []uint64, summaries []*pb.MessageSummary, last uint64) {
	if last < t.reacted {
		return
	}
	for _, seq := range seqs {
		one := Interval{seq, seq}
		r.deleteKey(summaryKey(t.ID, seq))
		t.wished.summaries = t.wished.summaries.Without(one)
		if t.asking.summaries.Has(seq) && t.Intervals.Has(seq) {
			t.fresh.summaries = t.fresh.summaries.With(one)
		}
		if t.asking.replies.Has(seq) {
			t.fresh.replies = t.fresh.replies.With(one)
		}
	}
	for _, given := range summaries {
		r.changeSummary(t, given.GetSeqId(), func(s *summary) { *s = summary{summaryOf(given), last} })
	}
}

// summarize gives a window its summaries, and returns the messages whose summaries are outdated.
func (r *postbox) summarize(t *timeline, w *Window, scattered bool) (outdated Intervals) {
	stored := map[uint64]summary{}
	if n := len(w.Messages); n > 0 && !scattered {
		r.readSummaries(t, Interval{w.Messages[0].GetSeqId(), w.Messages[n-1].GetSeqId()}, stored)
	}
	reacting := map[uint64][]*Operation{}
	for _, op := range r.outbox {
		if tags := op.tags(); op.Timeline == t.ID && op.Reason == "" && tags.IsReaction() {
			reacting[refersTo(tags)] = append(reacting[refersTo(tags)], op)
		}
	}
	w.Summaries = map[uint64]tidemark.MessageSummary{}
	for _, m := range w.Messages {
		seq := m.GetSeqId()
		if scattered {
			r.readSummaries(t, Interval{seq, seq}, stored)
		}
		s := stored[seq]
		s.SeqID = tidemark.SeqID(seq)
		if !t.fresh.summaries.Has(seq) || s.Replies.Count > 0 && !t.fresh.replies.Has(seq) {
			outdated = outdated.With(Interval{seq, seq})
		}
		for _, op := range reacting[seq] {
			if op.State != Sent || op.SeqID > s.At {
				s.react(op.tags().Reaction)
			}
		}
		if m.GetRevision().GetRedacted() {
			s.Reactions = nil
		}
		if !s.Empty() {
			s.Replies = r.shownCount(t, tidemark.ThreadTag(s.SeqID), s.Replies)
			w.Summaries[seq] = s.MessageSummary
		}
	}
	return outdated
}
