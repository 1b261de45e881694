package device

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark"
	"tidemark/device/internal/link"
	"tidemark/device/internal/outbox"
	"tidemark/device/internal/record"
	"tidemark/internal/api/audiencehash"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	me         = "alice"
	myInbox    = "inbox/alice"
	mySettings = "settings/alice"
)

// model is a cluster as docs/concepts/guarantees.md describes it. The user is a recipient of every conversation.
type model struct {
	epoch uint32
	clock int64
	logs  map[string]*modelLog
	// previewRoom, if not 0, is how many previews fit into an answer.
	previewRoom int
	// upgrading has it refuse the calls about dialogs. grants counts the changes of the user's grants.
	upgrading     bool
	grants        int
	blocks        []string
	blocksVersion uint64
	// mutes has the end of each mute, or 0. tokens are those that it has given out.
	mutes   map[string]int64
	tokens  []modelToken
	version uint64
	// nowMillis is the clock that ends mutes. It is behindMillis behind that of the device.
	nowMillis, behindMillis int64
}

type modelLog struct {
	// entries has all that was ever appended. Those before first are gone.
	entries []*pb.Message
	first   uint64
	deleted bool
	cursors map[string]modelCursor
	title   string
	// These are the attributes. The model removes nothing for them by itself.
	lifetime, timer, priority string
	// role is the user's. removed says that it has lost one, and may do nothing.
	role    string
	removed bool
	// barred says that the user has lost its grant, and nothing else.
	barred bool
	// others are the participants beside the user, and version is that of the recipient set.
	others  []*pb.Participant
	version uint64
	// versioned has the answers to writes report that version as the participants', and lists give hashes.
	versioned bool
	// collapsed is the setting for threads. The replies up to settled count for nobody.
	collapsed bool
	settled   uint64
	level     pb.NotificationLevel
	// lastShown is the last message that ends a hide. keptFloor and keptHidden outlast a removal.
	lastShown, keptFloor, keptHidden uint64
	// quiet and channel are the settings. lastLoud is the last entry that was no quiet reaction.
	quiet, everQuiet, channel bool
	lastLoud                  uint64
	// undelivered is the last entry of a channel that the inbox lacks.
	undelivered uint64
}

type modelCursor struct {
	delivered, read, floor uint64
	pinned, marked         bool
	attributes             map[string]string
	version                uint64
	tags                   map[string]uint64
	// replies is the mark for all replies. follows has the first SeqId that counts in each thread, or 0.
	replies uint64
	follows map[uint64]uint64
	// These are as in a dialog.
	settingsVersion, rewinds uint64
	joinedAt                 *timestamppb.Timestamp
}

func (l *modelLog) last() uint64 { return uint64(len(l.entries)) }

func (m *model) clone() *model {
	c := &model{
		epoch: m.epoch, clock: m.clock, logs: map[string]*modelLog{}, mutes: maps.Clone(m.mutes), version: m.version,
		blocks: m.blocks, blocksVersion: m.blocksVersion,
	}
	for id, l := range m.logs {
		copied := *l
		copied.entries = slices.Clone(l.entries)
		copied.cursors = maps.Clone(l.cursors)
		c.logs[id] = &copied
	}
	return c
}

// log returns nil unless the timeline exists.
func (m *model) log(id string) *modelLog {
	if l := m.logs[id]; l != nil && !l.deleted {
		return l
	}
	return nil
}

func (m *model) digest(id string, seq uint64) []byte {
	if seq == 0 {
		return record.InitialDigest(id)
	}
	return m.logs[id].entries[seq-1].GetDigest()
}

func (m *model) add(entry *pb.Message) *pb.Message {
	l := m.logs[entry.Timeline]
	if l == nil {
		l = &modelLog{first: 1, cursors: map[string]modelCursor{}}
		m.logs[entry.Timeline] = l
	}
	entry.SeqId, entry.ServerTime = l.last()+1, timestamppb.New(time.Unix(1_800_000_000, m.clock))
	entry.Digest = record.ChainDigest(m.digest(entry.Timeline, l.last()), entry)
	l.entries, l.deleted = append(l.entries, entry), false
	return entry
}

// fanOut adds an entry, and a reference to it. Every seventh one has another server time.
func (m *model) fanOut(entry *pb.Message) *pb.Message {
	m.clock += 1_000_003
	m.noteGap(m.add(entry))
	if m.reachesInbox(entry) {
		if entry.SeqId%7 == 0 {
			m.clock++
		}
		source := &pb.Source{Timeline: entry.Timeline, SeqId: entry.SeqId, Digest: entry.Digest}
		m.add(&pb.Message{Timeline: myInbox, MessageId: entry.MessageId, Source: source})
	}
	return entry
}

func (m *model) find(id, messageID string) *pb.Message {
	if l := m.log(id); l != nil {
		for _, entry := range l.entries[l.first-1:] {
			if entry.MessageId == messageID {
				return entry
			}
		}
	}
	return nil
}

// append returns the entry, or the reason why there is none.
func (m *model) append(r *pb.AppendRequest) (*pb.Message, string) {
	entry := &pb.Message{
		Timeline: r.Timeline, MessageId: r.MessageId, Sender: r.Sender, Type: r.Type, Payload: r.Payload,
		Attributes: r.Attributes, ClientTime: r.ClientTime, Silent: tidemark.AttributesFromMap(r.Attributes).Silent(),
	}
	switch before := m.find(r.Timeline, r.MessageId); {
	case record.RefersTo(TagsOf(entry)) > cmp.Or(m.logs[r.Timeline], &modelLog{}).last():
		return nil, "INVALID_ARGUMENT"
	case before == nil:
		if id, mutes := strings.CutPrefix(r.Type, "mute/"); mutes && r.Timeline == mySettings {
			m.mute(id, string(r.Payload) == "true", 0)
		}
		return m.fixTerms(m.fanOut(entry), r), ""
	case slices.Equal(record.ContentHash(before), record.ContentHash(entry)):
		return before, ""
	}
	return nil, "MESSAGE_ID_CONFLICT"
}

func (m *model) revise(r *pb.ReviseRequest) (*pb.Message, string) {
	l := m.log(r.Timeline)
	switch before := m.find(r.Timeline, r.MessageId); {
	case before != nil:
		return before, ""
	case l == nil || r.SeqId < l.first || r.SeqId > l.last() || l.entries[r.SeqId-1].Revises != nil:
		return nil, "MESSAGE_NOT_FOUND"
	case l.entries[r.SeqId-1].GetRevision().GetRedacted():
		return nil, "REDACTED"
	case !r.GetRedact() && TagsOf(l.entries[r.SeqId-1]).IsReaction(),
		record.RefersTo(tidemark.TagsOf(r.GetContent().GetAttributes())) >= r.SeqId:
		return nil, "INVALID_ARGUMENT"
	case r.ExpectedRevision != nil && *r.ExpectedRevision != l.entries[r.SeqId-1].GetRevision().GetRevision():
		return nil, outbox.Conflict
	}
	old, content := l.entries[r.SeqId-1], r.GetContent()
	revised := record.WithContent(old, &pb.Message{
		Type: content.GetType(), Payload: content.GetPayload(),
		Attributes: content.GetAttributes(),
	})
	switch root := uint64(tidemark.TagsOf(revised.Attributes).Thread); {
	case content == nil || root == old.ThreadSeqId:
	case root == 0:
		revised.Attributes = record.ReferringTo(revised.Attributes, old.ThreadSeqId)
	case l.collapsed:
		return nil, "INVALID_ARGUMENT"
	default:
		revised.ThreadSeqId = root
	}
	about := &pb.Revises{
		SeqId: r.SeqId, Revision: old.GetRevision().GetRevision() + 1, Redacted: r.GetRedact(),
		ContentHash: make([]byte, 32),
	}
	if revised.Revision = nil; !about.Redacted {
		about.ContentHash = record.ContentHash(revised)
	}
	entry := m.fanOut(&pb.Message{Timeline: r.Timeline, MessageId: r.MessageId, Sender: r.Sender, Revises: about})
	entry.ExpiresAt, entry.ThreadSeqId = old.ExpiresAt, revised.ThreadSeqId
	revised.Revision = &pb.Revision{
		Revision: about.Revision, Time: entry.ServerTime, SeqId: entry.SeqId, Redacted: about.Redacted,
		OriginalContentHash: record.ContentHash(old),
	}
	revised.Gap = old.Gap
	l.entries[r.SeqId-1] = revised
	return entry, ""
}

// resolve returns an entry as a read shows it now.
func (m *model) resolve(id string, seq uint64) *pb.Message {
	l := m.logs[id]
	entry := proto.CloneOf(l.entries[seq-1])
	if s := entry.Source; s != nil {
		if s.Gone = s.SeqId < m.logs[s.Timeline].first; s.Gone {
			return entry
		}
		shown := m.resolve(s.Timeline, s.SeqId)
		shown.Timeline, shown.SeqId, shown.Source = id, seq, s
		shown.ServerTime, shown.Digest = entry.ServerTime, entry.Digest
		return shown
	}
	if about := entry.Revises; about != nil {
		target := l.entries[about.SeqId-1]
		about.Gone, about.Superseded = about.SeqId < l.first, target.GetRevision().GetRevision() > about.Revision
		if !about.Gone && !about.Superseded {
			entry.Type, entry.Payload, entry.Attributes = target.Type, target.Payload, target.Attributes
		}
	}
	return entry
}

func (m *model) cursor(id string) *pb.Cursor {
	l := m.logs[id]
	marks := l.cursors[me]
	c := &pb.Cursor{
		Timeline: id, Reader: me, ReadSeqId: marks.read, FloorSeqId: marks.floor, LastSeqId: l.last(),
		Unread: new(uint64), FirstSeqId: l.first,
	}
	if l.last() > 0 {
		c.LastServerTime = l.entries[l.last()-1].ServerTime
	}
	for _, e := range l.visible() {
		if l.isUnread(e) {
			*c.Unread++
			if m.mentions(e) {
				c.UnreadMentions, c.NextMentionSeqId = c.UnreadMentions+1, cmp.Or(c.NextMentionSeqId, e.SeqId)
			}
		}
	}
	return c
}

func (m *model) head(id string) *pb.Timeline {
	return &pb.Timeline{Timeline: id, FirstSeqId: m.logs[id].first, LastSeqId: m.logs[id].last()}
}

func (m *model) history() *pb.History { return &pb.History{ClusterId: "c", Epoch: m.epoch} }

func notFound(id string) *pb.TimelineError {
	return &pb.TimelineError{Timeline: id, Error: &pb.Error{Reason: "TIMELINE_NOT_FOUND"}}
}

// listCursors has pages of two.
func (m *model) listCursors(r *pb.ListCursorsRequest) *pb.ListCursorsResponse {
	page := &pb.ListCursorsResponse{History: m.history()}
	for _, id := range r.Timelines {
		if m.log(id) == nil || m.refuses(id) {
			page.Failed = append(page.Failed, notFound(id))
		} else {
			page.Cursors = append(page.Cursors, m.listed(id, r))
		}
	}
	for _, id := range slices.Sorted(maps.Keys(m.logs)) {
		if _, has := m.logs[id].cursors[me]; has && !m.refuses(id) && len(r.Timelines) == 0 && id > r.PageToken {
			if page.Cursors = append(page.Cursors, m.listed(id, r)); len(page.Cursors) == 2 {
				page.NextPageToken = id
				break
			}
		}
	}
	return page
}

func (m *model) ack(r *pb.AckRequest) *pb.AckResponse {
	answer := &pb.AckResponse{}
	for _, item := range r.Items {
		l := m.log(item.Timeline)
		if m.refuses(item.Timeline) {
			denied := &pb.Error{Reason: "PERMISSION_DENIED"}
			answer.Failed = append(answer.Failed, &pb.TimelineError{Timeline: item.Timeline, Error: denied})
			continue
		}
		if l == nil || max(item.GetDeliveredSeqId(), item.GetReadSeqId(), item.MainReadSeqId) > l.last() ||
			item.GetFloorSeqId() > l.last()+1 {
			failed := notFound(item.Timeline)
			if l != nil {
				failed.Error.Reason = "INVALID_ARGUMENT"
			}
			answer.Failed = append(answer.Failed, failed)
			continue
		}
		c, read := l.cursors[r.Reader], max(item.GetReadSeqId(), item.MainReadSeqId)
		c.marked = c.marked && read <= c.read && item.GetFloorSeqId() <= c.floor
		before := c
		switch {
		case r.Rewind:
			c.read, c.replies = read, min(c.replies, read)
		case l.collapsed:
			c.replies = max(c.replies, item.GetReadSeqId())
		default:
			c.replies = max(c.replies, read)
		}
		c.delivered = max(c.delivered, item.GetDeliveredSeqId())
		c.read, c.floor = max(c.read, read), max(c.floor, item.GetFloorSeqId())
		if c.read < before.read {
			c.rewinds++
		}
		if c.read != before.read || c.floor != before.floor {
			c.version = m.nextVersion()
		}
		l.cursors[r.Reader] = c
	}
	return answer
}

// sync looks at up to limit entries of each timeline.
func (m *model) sync(r *pb.SyncRequest, limit uint64) *pb.SyncResponse {
	answer := &pb.SyncResponse{History: m.history()}
	for _, have := range r.Have {
		id, l := have.Timeline, m.log(have.Timeline)
		if l == nil || l.last() == have.GetAfterSeqId() {
			continue
		}
		from := max(have.GetAfterSeqId()+1, l.first, l.cursors[me].floor)
		part := &pb.SyncTimeline{Timeline: m.head(id), Cursor: m.cursor(id), HasMore: from+limit <= l.last()}
		if have.CatchUp != nil {
			m.catchUp(part, have.CatchUp, from, limit)
		}
		for seq := from; seq <= l.last() && seq < from+limit; seq++ {
			if slices.ContainsFunc(have.Only, func(i *pb.SeqInterval) bool { return i.First <= seq && seq <= i.Last }) {
				if part.Messages = append(part.Messages, m.resolve(id, seq)); len(part.Messages) == 1 {
					part.PreviousDigest = m.digest(id, seq-1)
				}
			}
		}
		answer.Timelines, answer.HasMore = append(answer.Timelines, part), answer.HasMore || part.HasMore
	}
	return answer
}

func (m *model) verify(r *pb.VerifyRequest) (*pb.VerifyResponse, string) {
	l := m.log(r.Timeline)
	if l == nil {
		return nil, "TIMELINE_NOT_FOUND"
	}
	answer, compared := &pb.VerifyResponse{Timeline: m.head(r.Timeline)}, false
	for _, point := range r.Points {
		if point.SeqId < l.first {
			continue
		}
		if compared = true; point.SeqId > l.last() || !slices.Equal(point.Digest, m.digest(r.Timeline, point.SeqId)) {
			answer.DiffersAtSeqId = point.SeqId
			break
		}
		answer.EqualToSeqId = point.SeqId
	}
	if !compared {
		return nil, "MESSAGE_NOT_FOUND"
	}
	return answer, ""
}

// answer does a call of the API.
func (m *model) answer(f *pb.DeviceFrame, limit uint64) *pb.GatewayFrame {
	answer, reason := &pb.GatewayFrame{Id: f.Id, Content: &pb.GatewayFrame_Done{Done: &pb.Done{}}}, ""
	if p := m.refusal(f); p != nil {
		return &pb.GatewayFrame{Id: f.Id, Content: &pb.GatewayFrame_Problem{Problem: p}}
	}
	var entry *pb.Message
	switch r := f.Request.(type) {
	case *pb.DeviceFrame_SetParticipants:
		m.dismiss(r.SetParticipants.Timeline, tidemark.EventRemoved)
		answer.Content = &pb.GatewayFrame_SetParticipants{SetParticipants: &pb.SetParticipantsResponse{}}
	case *pb.DeviceFrame_Append:
		entry, reason = m.append(r.Append)
		appended := &pb.AppendResponse{SeqId: entry.GetSeqId(), ServerTime: entry.GetServerTime()}
		if l := m.logs[r.Append.Timeline]; l != nil && l.version > 0 {
			appended.Inboxes, appended.RecipientsVersion = uint32(len(l.others)+1), l.version
		}
		appended.ParticipantsVersion = m.participantsVersion(r.Append.Timeline)
		answer.Content = &pb.GatewayFrame_Append{Append: appended}
	case *pb.DeviceFrame_ListParticipants:
		listed := &pb.GatewayFrame_ListParticipants{}
		listed.ListParticipants, reason = m.listParticipants(r.ListParticipants.GetTimeline())
		if page := listed.ListParticipants; page != nil && f.AcceptHash {
			answer.ParticipantsHash, page.Participants = audiencehash.Of(page), nil
		}
		answer.Content = listed
	case *pb.DeviceFrame_Revise:
		entry, reason = m.revise(r.Revise)
		answer.Content = &pb.GatewayFrame_Revise{Revise: &pb.ReviseResponse{
			SeqId: entry.GetSeqId(), ParticipantsVersion: m.participantsVersion(r.Revise.Timeline),
		}}
	case *pb.DeviceFrame_SyncDialogs:
		answer.Content = &pb.GatewayFrame_SyncDialogs{SyncDialogs: m.syncDialogs(r.SyncDialogs)}
	case *pb.DeviceFrame_UpdateDialogs:
		answer.Content = &pb.GatewayFrame_UpdateDialogs{UpdateDialogs: m.updateDialogs(r.UpdateDialogs.Updates...)}
	case *pb.DeviceFrame_Read:
		answer.Content, reason = m.read(r.Read, cmp.Or(limit, link.PullMessages))
	case *pb.DeviceFrame_CountTags:
		answer.Content, reason = m.countTags(r.CountTags)
	case *pb.DeviceFrame_ListThreads:
		all := m.unreadThreads(cmp.Or(m.log(r.ListThreads.Timeline), &modelLog{first: 1}))
		answer.Content = &pb.GatewayFrame_ListThreads{ListThreads: &pb.ListThreadsResponse{Threads: all}}
	case *pb.DeviceFrame_ListBlocks:
		list := &pb.ListBlocksResponse{Users: m.blocks, Version: m.blocksVersion}
		answer.Content = &pb.GatewayFrame_ListBlocks{ListBlocks: list}
	case *pb.DeviceFrame_UpdateBlocks:
		reason = m.updateBlocks(r.UpdateBlocks.Block, r.UpdateBlocks.Unblock)
		updated := &pb.UpdateBlocksResponse{AppliedIndex: m.version}
		answer.Content = &pb.GatewayFrame_UpdateBlocks{UpdateBlocks: updated}
	case *pb.DeviceFrame_Ack:
		answer.Content = &pb.GatewayFrame_Ack{Ack: m.ack(r.Ack)}
	case *pb.DeviceFrame_Sync:
		answer.Content = &pb.GatewayFrame_Sync{Sync: m.sync(r.Sync, cmp.Or(limit, link.PullMessages))}
	case *pb.DeviceFrame_ListCursors:
		answer.Content = &pb.GatewayFrame_ListCursors{ListCursors: m.listCursors(r.ListCursors)}
	case *pb.DeviceFrame_Verify:
		verified := &pb.GatewayFrame_Verify{}
		verified.Verify, reason = m.verify(r.Verify)
		answer.Content = verified
	}
	if reason != "" {
		p := &pb.Problem{Title: reason, Status: 409, Metadata: m.conflictOf(f.GetAppend())}
		answer.Content = &pb.GatewayFrame_Problem{Problem: p}
	}
	return answer
}

// conflictOf returns the metadata about the message that has the id of an append, if there is one.
func (m *model) conflictOf(r *pb.AppendRequest) map[string]string {
	before, differs := m.find(r.GetTimeline(), r.GetMessageId()), "payload"
	if before == nil {
		return nil
	}
	if before.Sender != r.Sender {
		differs = "sender,payload"
	}
	return map[string]string{"seq_id": strconv.FormatUint(before.SeqId, 10), "differs": differs}
}
