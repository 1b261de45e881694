package client

import (
	"cmp"
	"context"
	"iter"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// Thread is a collapsed thread that a user follows, and that has unread replies; see docs/reference/tags.md.
type Thread struct {
	tidemark.Thread
	// RootMessage needs the option [DialogPreviews]. It is nil if the user cannot see the root, or if that is archived.
	RootMessage *Message
}

// ThreadPage is one page of the unread threads of a user.
type ThreadPage struct {
	Threads []Thread
	// NextPageToken is empty on the last page.
	NextPageToken string
	Position      tidemark.Position
}

// ThreadsIn limits a list of threads to one conversation. Other calls ignore it.
func ThreadsIn(timeline tidemark.TimelineID) DialogOption {
	return dialogOption(func(o *dialogOptions) { o.threadsIn = timeline })
}

// AllThreads lists each thread of [ThreadsIn] that the user follows, has left or has marked, by root and without
// counts. It is for exports. Other calls ignore it.
func AllThreads() DialogOption {
	return dialogOption(func(o *dialogOptions) { o.allThreads = true })
}

// Threads yields the followed threads of a user that have unread replies, the latest reply first. One that gets a reply
// during the iteration may be missing. An error ends the sequence.
func (c *Client) Threads(ctx context.Context, user tidemark.Principal, opts ...DialogOption) iter.Seq2[Thread, error] {
	o := c.options.applyDialogs(opts)
	o.pageSize = cmp.Or(o.pageSize, tidemark.MaxThreadPage)
	return paged(o.consistency, func(token string, at Consistency) (listPage[Thread], error) {
		page, err := c.listThreads(ctx, user, token, o, at)
		return listPage[Thread]{page.Threads, page.NextPageToken, page.Position}, err
	})
}

// ListThreads returns one page of what [Client.Threads] yields: 20 threads, or up to 100 with [DialogPageSize].
// pageToken is empty for the first page.
func (c *Client) ListThreads(
	ctx context.Context, user tidemark.Principal, pageToken string, opts ...DialogOption,
) (ThreadPage, error) {
	o := c.options.applyDialogs(opts)
	return c.listThreads(ctx, user, pageToken, o, o.consistency)
}

func (c *Client) listThreads(
	ctx context.Context, user tidemark.Principal, pageToken string, o dialogOptions, at Consistency,
) (ThreadPage, error) {
	if o.pageSize < 0 || o.pageSize > tidemark.MaxThreadPage {
		return ThreadPage{}, tidemark.Invalid("page_size", "must be 0 to %d; it is %d",
			tidemark.MaxThreadPage, o.pageSize)
	}
	request := &pb.ListThreadsRequest{
		User: string(user), Prefix: o.prefix, Timeline: string(o.threadsIn), PageSize: uint32(o.pageSize),
		PageToken: pageToken, Consistency: c.requestConsistency(at), WithPreviews: o.previews,
		All: o.allThreads,
	}
	ctx = atOneNode(ctx, string(user))
	reply, err := ask(ctx, c, call{name: "ListThreads"}, pb.TimelineServiceClient.ListThreads, request)
	if err != nil {
		return ThreadPage{}, err
	}
	page := ThreadPage{NextPageToken: reply.GetNextPageToken(), Position: positionOf(reply)}
	for _, t := range reply.GetThreads() {
		root, err := embeddedMessage(t.GetRoot())
		if err != nil {
			return ThreadPage{}, err
		}
		page.Threads = append(page.Threads, Thread{Thread: threadOf(t), RootMessage: root})
	}
	return page, nil
}

func threadOf(t *pb.Thread) tidemark.Thread {
	return tidemark.Thread{
		Timeline: tidemark.TimelineID(t.GetTimeline()), Root: tidemark.SeqID(t.GetRootSeqId()),
		Unread: t.GetUnread(), UnreadMentions: t.GetUnreadMentions(), NextMention: mentionsOf(t).Next,
		FirstUnread: tidemark.SeqID(t.GetFirstUnreadSeqId()), Last: tidemark.SeqID(t.GetLastSeqId()),
		ActiveTime: timeOr(t.GetActiveAt(), tidemark.NoTime),
		Read:       tidemark.SeqID(t.GetReadSeqId()), Following: t.GetFollowing(), Left: t.GetLeft(),
	}
}

func dialogThreadsOf(t *pb.DialogThreads) *tidemark.DialogThreads {
	if t == nil {
		return nil
	}
	return &tidemark.DialogThreads{
		Unread: t.GetUnread(), UnreadMentions: t.GetUnreadMentions(), Read: tidemark.SeqID(t.GetReadSeqId()),
		Count: t.GetCount(), Latest: convert(t.GetLatest(), threadOf),
	}
}
