package rpc

import (
	"context"
	"fmt"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/api/wire"
	"tidemark/internal/query"
	"tidemark/rpc/service"
	"tidemark/rpc/tidemarkv1"
)

// UpdateDialogs implements tidemarkv1.TimelineServiceServer.
func (s *Server) UpdateDialogs(
	ctx context.Context, req *tidemarkv1.UpdateDialogsRequest,
) (*tidemarkv1.UpdateDialogsResponse, error) {
	return write(ctx, s, req, parseUpdateDialogs, (*service.Service).UpdateDialogs, toUpdateDialogsResponse)
}

func parseUpdateDialogs(req *tidemarkv1.UpdateDialogsRequest) (*fsm.UpdateDialogs, error) {
	if err := service.AtMost("updates", len(req.GetUpdates()), tidemark.MaxDialogUpdates, "items"); err != nil {
		return nil, err
	}
	c := &fsm.UpdateDialogs{User: tidemark.Principal(req.GetUser()), Partial: req.GetPartialSuccess()}
	for i, u := range req.GetUpdates() {
		level := u.GetNotificationLevel()
		if level < 0 || level > tidemarkv1.NotificationLevel_NOTIFICATION_LEVEL_NOTHING {
			return nil, tidemark.Invalid(fmt.Sprintf("updates[%d].notification_level", i),
				"is %d; it must be one of 0 to 4", level)
		}
		update := tidemark.DialogUpdate{
			Timeline: tidemark.TimelineID(u.GetTimeline()), Muted: u.Muted, Pinned: u.Pinned,
			MarkedUnread: u.MarkedUnread, Read: tidemark.SeqID(u.GetReadSeqId()),
			Floor: tidemark.SeqID(u.GetFloorSeqId()), HideBefore: tidemark.SeqID(u.GetHideBeforeSeqId()),
			SetAttributes: tidemark.AttributesFromMap(u.GetSetAttributes()), RemoveAttributes: u.GetRemoveAttributes(),
			MainRead: tidemark.SeqID(u.GetMainReadSeqId()), Notify: tidemark.NotificationLevel(level),
			FollowThreads: seqIDs(u.GetFollowThreads()), LeaveThreads: seqIDs(u.GetLeaveThreads()),
			RemovedBefore: tidemark.SeqID(u.GetRemovedBeforeSeqId()),
		}
		for _, mark := range u.GetReadTags() {
			read := tidemark.SeqID(mark.GetReadSeqId())
			update.ReadTags = append(update.ReadTags, tidemark.TagMark{Tag: mark.GetTag(), Read: read})
		}
		if u.GetMutedUntil() != nil {
			until, err := parseTime(fmt.Sprintf("updates[%d].muted_until", i), u.GetMutedUntil())
			if err != nil {
				return nil, err
			}
			update.MutedUntil = max(until, 1) // a time that has passed must not become "no end"
		}
		c.Items = append(c.Items, fsm.DialogItem{DialogUpdate: update})
	}
	return c, nil
}

func toUpdateDialogsResponse(acked service.Acked) *tidemarkv1.UpdateDialogsResponse {
	return &tidemarkv1.UpdateDialogsResponse{
		Failed: toTimelineErrors(acked.Failed), Version: acked.Position.Index, Position: tokenIfAny(acked.Position),
	}
}

// ListDialogs implements tidemarkv1.TimelineServiceServer.
func (s *Server) ListDialogs(
	ctx context.Context, req *tidemarkv1.ListDialogsRequest,
) (*tidemarkv1.ListDialogsResponse, error) {
	return read(ctx, s, req, parseListDialogs, (*service.Service).ListDialogs, toListDialogsResponse)
}

func parseListDialogs(req *tidemarkv1.ListDialogsRequest) (r *service.DialogsRequest, err error) {
	r = &service.DialogsRequest{
		User: tidemark.Principal(req.GetUser()), Prefix: req.GetPrefix(), WithPreviews: req.GetWithPreviews(),
		MaxBytes: int(req.GetMaxBytes()), WithHidden: req.GetWithHidden(),
	}
	r.Listing, err = parseListing(req)
	return r, err
}

func toListDialogsResponse(list service.DialogList) *tidemarkv1.ListDialogsResponse {
	return &tidemarkv1.ListDialogsResponse{
		Dialogs: toDialogs(&list), Totals: toTotals(list.Totals), NextPageToken: list.Token,
		Position: list.Position.Token(), AppliedIndex: list.AppliedIndex, History: toHistory(list.Position.History),
	}
}

// SyncDialogs implements tidemarkv1.TimelineServiceServer.
func (s *Server) SyncDialogs(
	ctx context.Context, req *tidemarkv1.SyncDialogsRequest,
) (*tidemarkv1.SyncDialogsResponse, error) {
	return read(ctx, s, req, parseSyncDialogs, (*service.Service).SyncDialogs, toSyncDialogsResponse)
}

func parseSyncDialogs(req *tidemarkv1.SyncDialogsRequest) (r *service.DialogsRequest, err error) {
	r = &service.DialogsRequest{
		User: tidemark.Principal(req.GetUser()), Prefix: req.GetPrefix(), WithPreviews: req.GetWithPreviews(),
		MaxBytes: int(req.GetMaxBytes()), SyncToken: req.GetSyncToken(),
	}
	r.Consistency, err = parseConsistency(req.GetConsistency())
	return r, err
}

func toSyncDialogsResponse(list service.DialogList) *tidemarkv1.SyncDialogsResponse {
	reply := &tidemarkv1.SyncDialogsResponse{
		Dialogs: toDialogs(&list), FromStart: list.FromStart, HasMore: list.More, SyncToken: list.Token,
		Position: list.Position.Token(), AppliedIndex: list.AppliedIndex, History: toHistory(list.Position.History),
		BlocksVersion: list.BlocksVersion, Removed: namesAs[string](list.Removed),
	}
	if !list.More {
		reply.Totals = toTotals(list.Totals)
	}
	return reply
}

func toDialogs(list *service.DialogList) []*tidemarkv1.Dialog {
	dialogs := make([]*tidemarkv1.Dialog, len(list.Dialogs))
	for i := range list.Dialogs {
		d := &list.Dialogs[i]
		dialogs[i] = &tidemarkv1.Dialog{
			Timeline: string(d.Timeline), Role: tidemarkv1.ParticipantRole(d.Role), FirstSeqId: uint64(d.First),
			LastSeqId: uint64(d.Last), ReadSeqId: uint64(d.Read), FloorSeqId: uint64(d.Floor), Unread: d.Unread,
			Muted: d.Muted, Pinned: d.Pinned, MarkedUnread: d.MarkedUnread, Hidden: d.Hidden,
			HiddenBeforeSeqId: uint64(d.HiddenBefore), Attributes: d.Attributes.Map(), Version: d.Version,
			ActiveAt:       toTimestamp(d.ActiveTime),
			UnreadMentions: d.Mentions.Unread, NextMentionSeqId: uint64(d.Mentions.Next),
			NotificationLevel: tidemarkv1.NotificationLevel(d.Notify), Threads: toDialogThreads(d.Threads),
			Direct: d.Direct, MutedUntil: timeIfAny(d.MutedUntil),
		}
		if list.Previews != nil {
			dialogs[i].Preview = toPreview(&list.Previews[i])
			addTerms(dialogs[i], &list.Previews[i])
			dialogs[i].Channel = d.Channel
			dialogs[i].QuietReactions = d.QuietReactions
			dialogs[i].ReactionLimits = wire.ReactionLimits(d.ReactionLimits)
			dialogs[i].Digest = digestIfAny(&list.Previews[i].LastDigest)
		}
	}
	return dialogs
}

// addTerms adds what a dialog with a preview has beside it.
func addTerms(d *tidemarkv1.Dialog, p *query.Preview) {
	d.TimerSeconds = new(uint32(tidemark.TimerOf(d.GetPreview().GetAttributes()) / time.Second))
	d.SettingsVersion = p.Counts.Settings
	d.Rewinds = p.Counts.Rewinds
	if p.Role != 0 {
		d.JoinedAt = toTimestamp(p.Joined)
	}
}

func toTotals(t tidemark.UnreadTotals) *tidemarkv1.UnreadTotals {
	return &tidemarkv1.UnreadTotals{
		Unread: t.Unread, Badge: t.Badge, UnreadDialogs: t.UnreadDialogs, BadgeDialogs: t.BadgeDialogs,
		Mentions: t.Mentions, MutedMentions: t.MutedMentions,
	}
}

// GetUnread implements tidemarkv1.TimelineServiceServer.
func (s *Server) GetUnread(
	ctx context.Context, req *tidemarkv1.GetUnreadRequest,
) (*tidemarkv1.GetUnreadResponse, error) {
	return read(ctx, s, req, parseGetUnread, (*service.Service).GetUnread,
		func(list service.UnreadList) *tidemarkv1.GetUnreadResponse {
			reply := &tidemarkv1.GetUnreadResponse{
				Position: list.Position.Token(), AppliedIndex: list.AppliedIndex,
				History: toHistory(list.Position.History), KnowsMessages: true,
			}
			for i := range list.Users {
				reply.Users = append(reply.Users, toUserUnread(&list.Users[i], req.GetUsers()[i]))
			}
			return reply
		})
}

func parseGetUnread(req *tidemarkv1.GetUnreadRequest) (r *service.UnreadRequest, err error) {
	if err := service.AtMost("users", len(req.GetUsers()), tidemark.MaxUnreadUsers, "items"); err != nil {
		return nil, err
	}
	r = &service.UnreadRequest{Prefix: req.GetPrefix()}
	for _, q := range req.GetUsers() {
		r.Users = append(r.Users, tidemark.UnreadQuery{
			User: tidemark.Principal(q.GetUser()), Timelines: timelineIDs(q.GetTimelines()),
			WithoutTotals: q.GetWithoutTotals(), WithStored: q.GetWithStored(), Messages: parsePlaces(q.GetMessages()),
		})
	}
	r.Consistency, err = parseConsistency(req.GetConsistency())
	return r, err
}

func parsePlaces(given []*tidemarkv1.MessagePlace) (places []tidemark.MessagePlace) {
	for _, m := range given {
		places = append(places, tidemark.MessagePlace{
			Timeline: tidemark.TimelineID(m.GetTimeline()), SeqID: tidemark.SeqID(m.GetSeqId()),
		})
	}
	return places
}

func toUserUnread(u *tidemark.UserUnread, asked *tidemarkv1.UnreadQuery) *tidemarkv1.UserUnread {
	answer := &tidemarkv1.UserUnread{User: string(u.User)}
	if !asked.GetWithoutTotals() {
		answer.Totals = toTotals(u.Totals)
	}
	for _, p := range u.Timelines {
		answer.Timelines = append(answer.Timelines, &tidemarkv1.Progress{
			Timeline: string(p.Timeline), Missing: p.Missing, Listed: p.Listed, Outsider: p.Outsider,
			VisibleSeqId: uint64(p.Visible), LastSeqId: uint64(p.Last), ReadSeqId: uint64(p.Read), Unread: p.Unread,
			Muted: p.Muted, StoredSeqId: uint64(p.Stored),
			UnreadMentions: p.Mentions.Unread, NextMentionSeqId: uint64(p.Mentions.Next),
			NotificationLevel: tidemarkv1.NotificationLevel(p.Notify), CollapsedThreads: p.CollapsedThreads,
		})
	}
	for _, attention := range u.Messages {
		answer.Messages = append(answer.Messages, tidemarkv1.Attention(attention))
	}
	return answer
}
