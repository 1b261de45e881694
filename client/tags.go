package client

import (
	"context"
	"slices"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// Tagged returns the draft with exactly these tags; see docs/reference/tags.md. Its error wraps [tidemark.ErrInvalid].
func (d Draft) Tagged(tags ...string) (_ Draft, err error) {
	d.Attributes, err = tidemark.WithTags(d.Attributes, tags...)
	return d, err
}

// Tagged is [Draft.Tagged] for an edit. The tags take the place of the message's, and without any it loses all. A
// reply stays in its thread, unless a tag names another.
func (c Content) Tagged(tags ...string) (_ Content, err error) {
	c.Attributes, err = tidemark.WithTags(c.Attributes, tags...)
	if err == nil && len(tags) == 0 {
		c.Attributes[tidemark.TagsAttribute] = ""
	}
	return c, err
}

// Tags returns those of a draft or a message.
func (d Draft) Tags() []string { return slices.Collect(tidemark.TagsOf(d.Attributes).All()) }

// React gives a reaction to a message, or takes it back, by a silent message to the timeline and its recipient set. The
// sender's user counts once for each key, however often it reacts. The errors are those of [Client.Append], and
// [tidemark.ErrMessageNotFound] or [tidemark.ErrRedacted] for the target.
func (c *Client) React(
	ctx context.Context, timeline tidemark.TimelineID, sender string, reaction tidemark.Reaction,
) (*AppendResult, error) {
	draft, err := Draft{Timeline: timeline, Sender: sender}.Tagged(reaction.Tag())
	if err != nil {
		return nil, err
	}
	return c.Append(ctx, draft, FanOut())
}

// Tagged reads only the messages that have one of up to 16 tags.
func Tagged(tags ...string) ReadOption {
	return readOption(func(o *readOptions) { o.request.Tags = append(o.request.Tags, tags...) })
}

// WithoutReactions leaves out the messages that give a reaction or take one back.
func WithoutReactions() ReadOption {
	return readOption(func(o *readOptions) { o.request.WithoutReactions = true })
}

// WithoutReplies leaves out the messages that are in a thread.
func WithoutReplies() ReadOption {
	return readOption(func(o *readOptions) { o.request.WithoutReplies = true })
}

// WithoutExpired leaves out the messages whose timers have run out, and the entries of their expiry. The root of a
// thread that still has replies stays.
func WithoutExpired() ReadOption {
	return readOption(func(o *readOptions) { o.request.WithoutExpired = true })
}

// WithSummaries gives a Summary to each message that has reactions or replies. It is for the user of [As], or else for
// the caller.
func WithSummaries() ReadOption {
	return readOption(func(o *readOptions) { o.request.WithSummaries = true })
}

// filters reports whether the pages have gaps.
func (o *readOptions) filters() bool {
	return len(o.request.GetTags()) > 0 || o.request.GetWithoutReactions() || o.request.GetWithoutReplies() ||
		o.request.GetWithoutExpired() || o.request.GetMessagesOnly() || o.request.GetSender() != "" ||
		o.request.GetWithoutRedacted() || o.request.GetFromClientTime() != nil || o.request.GetToClientTime() != nil
}

// TagQuery asks for the counts of up to 100 tags, and the summaries of up to 100 messages.
type TagQuery struct {
	Tags   []string
	SeqIDs []tidemark.SeqID
	// Reader is whose floor, read marks and reactions count. Without one, the marks and reactions are the caller's.
	Reader tidemark.ReaderID
}

// TagCounts is the answer to a [TagQuery], in its order.
type TagCounts struct {
	Counts []tidemark.TagCount
	// Summaries has none for a message without reactions and replies, or that the caller cannot see.
	Summaries []tidemark.MessageSummary
	// Last is the timeline's last SeqID, up to which all was counted.
	Last     tidemark.SeqID
	Position tidemark.Position
}

// CountTags counts messages by tag, and reactions and replies by message. It reads no message, and never waits for the
// archive. Pass at most one consistency.
func (c *Client) CountTags(
	ctx context.Context, timeline tidemark.TimelineID, q TagQuery, consistency ...Consistency,
) (TagCounts, error) {
	request := &pb.CountTagsRequest{
		Timeline: string(timeline), Reader: string(q.Reader), Tags: q.Tags, SeqIds: numbers(q.SeqIDs),
		Consistency: c.requestConsistency(consistency...),
	}
	reply, err := ask(ctx, c, call{name: "CountTags"}, pb.TimelineServiceClient.CountTags, request)
	if err != nil {
		return TagCounts{}, err
	}
	return TagCounts{
		Counts: convert(reply.GetCounts(), tagCountOf), Summaries: convert(reply.GetSummaries(), summaryOf),
		Last: tidemark.SeqID(reply.GetLastSeqId()), Position: positionOf(reply),
	}, nil
}

func tagCountOf(c *pb.TagCount) tidemark.TagCount {
	return tidemark.TagCount{
		Tag: c.GetTag(), Count: c.GetCount(), Last: tidemark.SeqID(c.GetLastSeqId()), Unread: c.GetUnread(),
		Read: tidemark.SeqID(c.GetReadSeqId()), FirstUnread: tidemark.SeqID(c.GetFirstUnreadSeqId()),
	}
}

func summaryOf(s *pb.MessageSummary) tidemark.MessageSummary {
	summary := tidemark.MessageSummary{
		SeqID: tidemark.SeqID(s.GetSeqId()), Replies: tagCountOf(s.GetReplies()), Following: s.GetFollowing(),
	}
	for _, r := range s.GetReactions() {
		count := tidemark.ReactionCount{Key: r.GetKey(), Count: r.GetCount(), Own: r.GetOwn()}
		summary.Reactions = append(summary.Reactions, count)
	}
	return summary
}

// attachSummaries gives the messages of a page their summaries. Both are in the order of their SeqIDs.
func attachSummaries(messages []Message, summaries []*pb.MessageSummary) {
	for i := 0; i < len(messages) && len(summaries) > 0; i++ {
		if uint64(messages[i].SeqID) == summaries[0].GetSeqId() {
			messages[i].Summary = new(summaryOf(summaries[0]))
			summaries = summaries[1:]
		}
	}
}

type mentioned interface {
	GetUnreadMentions() uint64
	GetNextMentionSeqId() uint64
}

func mentionsOf(m mentioned) tidemark.Mentions {
	return tidemark.Mentions{Unread: m.GetUnreadMentions(), Next: tidemark.SeqID(m.GetNextMentionSeqId())}
}
