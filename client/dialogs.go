package client

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark"
	"tidemark/internal/api/affinity"
	"tidemark/internal/api/wire"
	pb "tidemark/rpc/tidemarkv1"
)

// Dialog is the state of one user in one conversation; see docs/reference/participants.md.
type Dialog struct {
	tidemark.Dialog
	// Preview is nil unless the call has the option [DialogPreviews].
	Preview *Preview
	// Timer is that of the conversation, or 0 if its messages last. It needs [DialogPreviews] too.
	Timer time.Duration
}

// DialogPage is one page of the dialogs of a user.
type DialogPage struct {
	Dialogs []Dialog
	// Totals cover the dialogs of all pages.
	Totals tidemark.UnreadTotals
	// NextPageToken is empty on the last page.
	NextPageToken string
	Position      tidemark.Position
}

// DialogChanges is what has changed in the dialogs of a user.
type DialogChanges struct {
	// Dialogs are those that are new or may have changed, in no order, and the hidden ones too.
	Dialogs []Dialog
	// Removed are the timelines in which the user has no dialog any more.
	Removed []tidemark.TimelineID
	// FromStart says that the whole list begins with this answer. When More is false, drop the dialogs that have not
	// come since. It is set without a token, and for a token that the cluster cannot continue from.
	FromStart bool
	// More asks for another call at once, with Token.
	More bool
	// Token is for the next call. Store it together with the dialogs.
	Token string
	// Totals is zero while More is set.
	Totals   tidemark.UnreadTotals
	Position tidemark.Position
	// BlocksVersion is the Version of [Client.ListBlocks]. It is nil unless the caller may list the user's blocks.
	BlocksVersion *uint64
}

// DialogOption is an option of a read of dialogs. Every [Consistency] is a DialogOption.
type DialogOption interface{ applyDialogs(*dialogOptions) }

type dialogOptions struct {
	consistency      Consistency
	prefix           string
	previews, hidden bool
	pageSize         int
	allThreads       bool
	threadsIn        tidemark.TimelineID
}

type dialogOption func(*dialogOptions)

func (f dialogOption) applyDialogs(o *dialogOptions) { f(o) }

func (c Consistency) applyDialogs(o *dialogOptions) { o.consistency = c }

// DialogPrefix selects the timelines whose ids begin with prefix, in the totals too.
func DialogPrefix(prefix string) DialogOption {
	return dialogOption(func(o *dialogOptions) { o.prefix = prefix })
}

// DialogPreviews gives each dialog a [Preview].
func DialogPreviews() DialogOption {
	return dialogOption(func(o *dialogOptions) { o.previews = true })
}

// HiddenDialogs adds the hidden dialogs to a list. [Client.SyncDialogs] always returns them.
func HiddenDialogs() DialogOption {
	return dialogOption(func(o *dialogOptions) { o.hidden = true })
}

// DialogPageSize bounds a page of a list, by at most 1,000 dialogs. The default, which 0 selects too, is 100 for
// [Client.ListDialogs] and 1,000 for [Client.Dialogs].
func DialogPageSize(n int) DialogOption {
	return dialogOption(func(o *dialogOptions) { o.pageSize = n })
}

func (defaults *options) applyDialogs(opts []DialogOption) dialogOptions {
	o := dialogOptions{consistency: defaults.consistency}
	for _, option := range opts {
		option.applyDialogs(&o)
	}
	return o
}

// UpdateDialogs mutes, pins, hides and marks conversations for one user. It takes 1 to 100 updates, each for a
// different timeline. It is idempotent. Of two updates of one field, the later one in the log wins.
//
// An update that is invalid in itself fails the call, and nothing changes. If the cluster refuses some updates, for
// example because the user has no dialog there, UpdateDialogs applies the others and returns their position with a
// [*PartialError].
func (c *Client) UpdateDialogs(
	ctx context.Context, user tidemark.Principal, updates ...tidemark.DialogUpdate,
) (tidemark.Position, error) {
	request := &pb.UpdateDialogsRequest{User: string(user), PartialSuccess: true}
	for i := range updates {
		if err := updates[i].Validate(); err != nil {
			return tidemark.Position{}, fmt.Errorf("UpdateDialogs: updates[%d]: %w", i, err)
		}
		request.Updates = append(request.Updates, dialogUpdateOf(&updates[i]))
	}
	kind := call{name: "UpdateDialogs", write: true, repeatable: true, request: request}
	var failed []*tidemark.TimelineError
	maybe := false
	position, err := do(ctx, c, kind, func(ctx context.Context, node *endpoint) (tidemark.Position, error) {
		reply, err := node.timelines.UpdateDialogs(ctx, request)
		maybe = maybe || mayBeApplied(err)
		if err != nil {
			return tidemark.Position{}, err
		}
		failed = timelineErrors(reply.GetFailed(), maybe)
		return c.observeToken(reply.GetPosition())
	})
	if err != nil {
		return tidemark.Position{}, err
	}
	return position, partialError(failed)
}

// Dialogs yields the dialogs of a user: the pinned ones, then the others, each by latest activity. One that moves up
// during the iteration may be missing; [Client.SyncDialogs] misses none. An error ends the sequence.
func (c *Client) Dialogs(ctx context.Context, user tidemark.Principal, opts ...DialogOption) iter.Seq2[Dialog, error] {
	o := c.options.applyDialogs(opts)
	o.pageSize = cmp.Or(o.pageSize, tidemark.MaxListItems)
	return paged(o.consistency, func(token string, at Consistency) (listPage[Dialog], error) {
		page, err := c.listDialogs(ctx, user, token, o, at)
		return listPage[Dialog]{page.Dialogs, page.NextPageToken, page.Position}, err
	})
}

// ListDialogs returns one page of what [Client.Dialogs] yields, and the user's totals. pageToken is empty for the
// first page.
func (c *Client) ListDialogs(
	ctx context.Context, user tidemark.Principal, pageToken string, opts ...DialogOption,
) (DialogPage, error) {
	o := c.options.applyDialogs(opts)
	return c.listDialogs(ctx, user, pageToken, o, o.consistency)
}

func (c *Client) listDialogs(
	ctx context.Context, user tidemark.Principal, pageToken string, o dialogOptions, at Consistency,
) (DialogPage, error) {
	if o.pageSize < 0 || o.pageSize > tidemark.MaxListItems {
		return DialogPage{}, tidemark.Invalid("page_size", "must be 0 to %d; it is %d",
			tidemark.MaxListItems, o.pageSize)
	}
	request := &pb.ListDialogsRequest{
		User: string(user), Prefix: o.prefix, PageSize: uint32(o.pageSize), PageToken: pageToken,
		Consistency: c.requestConsistency(at), WithPreviews: o.previews, WithHidden: o.hidden,
	}
	ctx = atOneNode(ctx, string(user))
	reply, err := ask(ctx, c, call{name: "ListDialogs"}, pb.TimelineServiceClient.ListDialogs, request)
	if err != nil {
		return DialogPage{}, err
	}
	dialogs, err := dialogsOf(reply.GetDialogs())
	if err != nil {
		return DialogPage{}, err
	}
	return DialogPage{
		Dialogs: dialogs, Totals: totalsOf(reply.GetTotals()), NextPageToken: reply.GetNextPageToken(),
		Position: positionOf(reply),
	}, nil
}

// SyncDialogs returns what has changed in the dialogs of a user since the answer that had the token, or all dialogs
// if token is empty. If nothing has changed, its cost does not depend on the number of dialogs.
func (c *Client) SyncDialogs(
	ctx context.Context, user tidemark.Principal, token string, opts ...DialogOption,
) (DialogChanges, error) {
	o := c.options.applyDialogs(opts)
	request := &pb.SyncDialogsRequest{
		User: string(user), Prefix: o.prefix, SyncToken: token, Consistency: c.requestConsistency(o.consistency),
		WithPreviews: o.previews,
	}
	ctx = atOneNode(ctx, string(user))
	reply, err := ask(ctx, c, call{name: "SyncDialogs"}, pb.TimelineServiceClient.SyncDialogs, request)
	if err != nil {
		return DialogChanges{}, err
	}
	dialogs, err := dialogsOf(reply.GetDialogs())
	if err != nil {
		return DialogChanges{}, err
	}
	return DialogChanges{
		Dialogs: dialogs, FromStart: reply.GetFromStart(), More: reply.GetHasMore(), Token: reply.GetSyncToken(),
		Totals: totalsOf(reply.GetTotals()), Position: positionOf(reply), BlocksVersion: reply.BlocksVersion,
		Removed: ids[tidemark.TimelineID](reply.GetRemoved()),
	}, nil
}

// GetUnread returns the unread totals of up to 1,000 users, and their progress in up to 4,000 timelines together, in
// the order of the queries. Of the options, it uses the consistency and [DialogPrefix].
func (c *Client) GetUnread(
	ctx context.Context, users []tidemark.UnreadQuery, opts ...DialogOption,
) ([]tidemark.UserUnread, error) {
	if len(users) == 0 {
		return nil, nil
	}
	o := c.options.applyDialogs(opts)
	request := &pb.GetUnreadRequest{Prefix: o.prefix, Consistency: c.requestConsistency(o.consistency)}
	for _, q := range users {
		request.Users = append(request.Users, &pb.UnreadQuery{
			User: string(q.User), Timelines: names(q.Timelines), WithoutTotals: q.WithoutTotals,
			WithStored: q.WithStored, Messages: convert(q.Messages, toMessagePlace),
		})
	}
	ctx = atOneNode(ctx, "") // A user comes in calls with different others.
	reply, err := ask(ctx, c, call{name: "GetUnread"}, pb.TimelineServiceClient.GetUnread, request)
	if err != nil {
		return nil, err
	}
	answers := make([]tidemark.UserUnread, len(reply.GetUsers()))
	for i, u := range reply.GetUsers() {
		answers[i] = tidemark.UserUnread{User: tidemark.Principal(u.GetUser()), Totals: totalsOf(u.GetTotals())}
		answers[i].Timelines = convert(u.GetTimelines(), progressOf)
		for _, attention := range u.GetMessages() {
			answers[i].Messages = append(answers[i].Messages, tidemark.Attention(attention))
		}
	}
	return answers, nil
}

func toMessagePlace(m tidemark.MessagePlace) *pb.MessagePlace {
	return &pb.MessagePlace{Timeline: string(m.Timeline), SeqId: uint64(m.SeqID)}
}

// atOneNode sends the reads with one name to the node that has cached their totals and order. It keeps an affinity
// that the caller has set.
func atOneNode(ctx context.Context, name string) context.Context {
	if _, set := affinity.Choose(ctx, 1); set {
		return ctx
	}
	return affinity.With(ctx, name)
}

func dialogUpdateOf(u *tidemark.DialogUpdate) *pb.DialogUpdate {
	update := &pb.DialogUpdate{
		Timeline: string(u.Timeline), Muted: u.Muted, Pinned: u.Pinned, MarkedUnread: u.MarkedUnread,
		ReadSeqId: uint64(u.Read), FloorSeqId: uint64(u.Floor), HideBeforeSeqId: uint64(u.HideBefore),
		SetAttributes: u.SetAttributes.Map(), RemoveAttributes: u.RemoveAttributes,
		MainReadSeqId: uint64(u.MainRead), NotificationLevel: pb.NotificationLevel(u.Notify),
		FollowThreads: numbers(u.FollowThreads), LeaveThreads: numbers(u.LeaveThreads),
		RemovedBeforeSeqId: uint64(u.RemovedBefore),
	}
	for _, mark := range u.ReadTags {
		update.ReadTags = append(update.ReadTags, &pb.TagMark{Tag: mark.Tag, ReadSeqId: uint64(mark.Read)})
	}
	if u.MutedUntil != 0 {
		update.MutedUntil = timestamppb.New(u.MutedUntil.Go())
	}
	return update
}

func dialogsOf(given []*pb.Dialog) ([]Dialog, error) {
	dialogs := make([]Dialog, len(given))
	for i, d := range given {
		preview, err := previewOf(d.GetPreview())
		if err != nil {
			return nil, err
		}
		timer := time.Duration(d.GetTimerSeconds()) * time.Second
		dialogs[i] = Dialog{Preview: preview, Timer: timer, Dialog: tidemark.Dialog{
			Timeline: tidemark.TimelineID(d.GetTimeline()), Role: tidemark.ParticipantRole(d.GetRole()),
			First: tidemark.SeqID(d.GetFirstSeqId()), Last: tidemark.SeqID(d.GetLastSeqId()),
			Read: tidemark.SeqID(d.GetReadSeqId()), Floor: tidemark.SeqID(d.GetFloorSeqId()), Unread: d.GetUnread(),
			Muted: d.GetMuted(), MutedUntil: timeOr(d.GetMutedUntil(), 0),
			Pinned: d.GetPinned(), MarkedUnread: d.GetMarkedUnread(),
			Hidden: d.GetHidden(), HiddenBefore: tidemark.SeqID(d.GetHiddenBeforeSeqId()),
			Attributes: tidemark.AttributesFromMap(d.GetAttributes()), Version: d.GetVersion(),
			ActiveTime: timeOr(d.GetActiveAt(), tidemark.NoTime), Mentions: mentionsOf(d),
			Notify: tidemark.NotificationLevel(d.GetNotificationLevel()), Threads: dialogThreadsOf(d.GetThreads()),
			Direct: d.GetDirect(), Channel: d.GetChannel(), QuietReactions: d.GetQuietReactions(),
			ReactionLimits: wire.ReactionLimitsOf(d.GetReactionLimits()),
		}}
	}
	return dialogs, nil
}

func totalsOf(t *pb.UnreadTotals) tidemark.UnreadTotals {
	return tidemark.UnreadTotals{
		Unread: t.GetUnread(), Badge: t.GetBadge(),
		UnreadDialogs: t.GetUnreadDialogs(), BadgeDialogs: t.GetBadgeDialogs(),
		Mentions: t.GetMentions(), MutedMentions: t.GetMutedMentions(),
	}
}

func progressOf(p *pb.Progress) tidemark.Progress {
	return tidemark.Progress{
		Timeline: tidemark.TimelineID(p.GetTimeline()),
		Missing:  p.GetMissing(), Listed: p.GetListed(), Outsider: p.GetOutsider(),
		Visible: tidemark.SeqID(p.GetVisibleSeqId()), Last: tidemark.SeqID(p.GetLastSeqId()),
		Read: tidemark.SeqID(p.GetReadSeqId()), Unread: p.GetUnread(), Muted: p.GetMuted(),
		Stored: tidemark.SeqID(p.GetStoredSeqId()), Mentions: mentionsOf(p),
		Notify: tidemark.NotificationLevel(p.GetNotificationLevel()), CollapsedThreads: p.GetCollapsedThreads(),
	}
}
