package index

import (
	"slices"

	"tidemark"
	"tidemark/device/internal/ledger"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// Only the cluster counts reactions and replies. The device stores its last answers, notes which of them an entry has
// outdated, and asks again for those that a view shows. The user's own reactions and marks are applied on top.

// Summary is the record of a stored message that has reactions or replies. It counts up to the SeqId At.
type Summary struct {
	tidemark.MessageSummary
	At uint64
	// ToldAt is the SeqId up to which the gateway has counted the reactions since, or 0.
	ToldAt uint64 `json:",omitempty"`
}

// ReadSummaries adds the committed summaries of an interval to a map.
func (x *Index) ReadSummaries(t *ledger.Timeline, within record.Interval, into map[uint64]Summary) {
	first, last := record.SummaryKey(t.ID, within.First), record.SummaryKey(t.ID, within.Last)
	err := x.ledger.Store.Scan(first, last, func(_ string, v []byte) error {
		var s Summary
		err := record.Decode(v, &s)
		into[uint64(s.SeqID)] = s
		return err
	})
	if err != nil {
		x.ledger.Failed = err
	}
}

// ChangeSummary changes that of a message, if the message is stored.
func (x *Index) ChangeSummary(t *ledger.Timeline, seq uint64, change func(*Summary)) {
	if !t.Intervals.Has(seq) {
		return
	}
	key, stored := record.SummaryKey(t.ID, seq), map[uint64]Summary{}
	written := x.ledger.Batch.Puts[key]
	deleted := slices.ContainsFunc(x.ledger.Batch.Deletes, func(d [2]string) bool { return d[0] <= key && key <= d[1] })
	if written == nil && !deleted {
		x.ReadSummaries(t, record.Only(seq), stored)
	}
	s := stored[seq]
	if written != nil {
		_ = record.Decode(written, &s) // this step has encoded it
	}
	s.SeqID = tidemark.SeqID(seq)
	change(&s)
	t.Void = t.Void.Without(record.Only(seq))
	x.ledger.Batch.Puts[key] = record.Encode(s)
}

// React applies a reaction of the user. It changes nothing if the summary has it already.
func (s *Summary) React(reaction tidemark.Reaction) {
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
func (x *Index) keepOwnReaction(t *ledger.Timeline, seq uint64, reaction tidemark.Reaction) {
	t.Reacted = seq
	x.ChangeSummary(t, uint64(reaction.Target), func(s *Summary) {
		if seq > max(s.At, s.ToldAt) {
			s.React(reaction)
		}
	})
}

// TagCountOf converts a count of the protocol.
func TagCountOf(c *pb.TagCount) tidemark.TagCount {
	return tidemark.TagCount{
		Count: c.GetCount(), Last: tidemark.SeqID(c.GetLastSeqId()), Read: tidemark.SeqID(c.GetReadSeqId()),
		Unread: c.GetUnread(), FirstUnread: tidemark.SeqID(c.GetFirstUnreadSeqId()),
	}
}

// SummaryOf converts a summary of the protocol.
func SummaryOf(given *pb.MessageSummary) tidemark.MessageSummary {
	s := tidemark.MessageSummary{SeqID: tidemark.SeqID(given.GetSeqId()), Replies: TagCountOf(given.GetReplies())}
	s.Following = given.GetFollowing()
	for _, c := range given.GetReactions() {
		s.Reactions = append(s.Reactions, tidemark.ReactionCount{Key: c.GetKey(), Count: c.GetCount(), Own: c.GetOwn()})
	}
	return s
}

// TakeSummaries takes what the cluster has counted up to the SeqId last, for the messages seqs.
func (x *Index) TakeSummaries(t *ledger.Timeline, seqs []uint64, summaries []*pb.MessageSummary, last uint64) {
	if last < t.Reacted {
		return
	}
	for _, seq := range seqs {
		one := record.Only(seq)
		x.ledger.DeleteKey(record.SummaryKey(t.ID, seq))
		t.Wished.Summaries = t.Wished.Summaries.Without(one)
		if t.Asking.Summaries.Has(seq) && t.Intervals.Has(seq) {
			t.Fresh.Summaries = t.Fresh.Summaries.With(one)
			t.Unsummed = t.Unsummed.Without(one)
		}
		if t.Asking.Replies.Has(seq) {
			t.Fresh.Replies = t.Fresh.Replies.With(one)
		}
	}
	for _, given := range summaries {
		x.ChangeSummary(t, given.GetSeqId(), func(s *Summary) {
			*s = Summary{MessageSummary: SummaryOf(given), At: last}
		})
	}
}

// TakeReactions takes counts up to the SeqId last that do not say which reactions are the user's.
func (x *Index) TakeReactions(t *ledger.Timeline, given *pb.MessageSummary, last uint64) {
	x.ChangeSummary(t, given.GetSeqId(), func(s *Summary) {
		if last <= s.At {
			return
		}
		counts := SummaryOf(given).Reactions
		for i, c := range counts {
			isOwn := func(old tidemark.ReactionCount) bool { return old.Own && old.Key == c.Key }
			counts[i].Own = slices.ContainsFunc(s.Reactions, isOwn)
		}
		s.Reactions, s.ToldAt = counts, last
	})
}
