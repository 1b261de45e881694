package client

import (
	"maps"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark"
	"tidemark/internal/api/wire"
	pb "tidemark/rpc/tidemarkv1"
)

// Draft is a message before it has a SeqID: everything that the sender decides. Only Timeline is
// required.
type Draft struct {
	// Timeline is the id of the timeline: 1 to 320 bytes of UTF-8. The first append creates it.
	Timeline tidemark.TimelineID
	// ID identifies the message across retries: at most one message of the timeline has it. It is
	// at most 255 bytes of UTF-8. If it is empty, Append generates a UUIDv7. Set it if another
	// process may retry the append, for example after a restart.
	ID tidemark.MessageID
	// Sender is the user who sends the message. It is at most 255 bytes of UTF-8.
	Sender string
	// Type tells readers how to interpret Payload. It is at most 255 bytes of UTF-8.
	Type string
	// Payload is at most 256 KiB of any bytes.
	Payload []byte
	// Attributes are at most 4 KiB, all keys and values together.
	Attributes map[string]string
	// ClientTime is the sender's own time, or zero. If both ID and ClientTime are empty, Append
	// sets both. If ID is set, Append leaves ClientTime as it is: it is part of the content, and a
	// retry with the same ID and a different time would be a conflict.
	ClientTime time.Time
	// Timer says when the message disappears. The zero value leaves that to the timeline; see [Client.SetTimer]. A
	// retry keeps the expiry of the first append. A [Message] has ExpiresAt in its place.
	Timer tidemark.Timer
}

// Message is a message of a timeline: the draft of its sender, and what the cluster assigned to it.
type Message struct {
	Draft
	// SeqID is the number of the message in its timeline: 1 for the first, and no gaps.
	SeqID tidemark.SeqID
	// ServerTime is when the cluster appended the message. It never decreases within a timeline.
	ServerTime time.Time
	// Digest is the digest of the timeline up to this message.
	Digest tidemark.Digest
	// Source is set for an entry of an inbox: it identifies the message that the entry refers to.
	// ID, Sender, Type, Payload, Attributes and ClientTime are then those of that message. If the
	// message is gone, all of them but ID are empty.
	Source *tidemark.Source
	// Revision is set if the message was revised: it describes the latest revision. For an entry of
	// an inbox, it is that of the source.
	Revision *tidemark.Revision
	// Revises is set for a revision entry: it says which message was revised. For an entry of an
	// inbox, it is that of the source, and its SeqID is one of the source's timeline.
	Revises *tidemark.Revises
	// Silent marks a message that was appended with [tidemark.SilentAttribute], even after a redaction.
	Silent bool
	// Withheld is set if the content has expired, and its removal is late. Type, Payload and Attributes are then empty.
	// Only a client with [WithWithheld] gets such a message.
	Withheld *tidemark.Withheld
	// Summary is nil unless the read has the option [WithSummaries], and the message has reactions or replies.
	Summary *tidemark.MessageSummary
	// ExpiresAt is when the message disappears, or zero if it lasts. Thread is the root of its thread, or 0. An edit
	// can change only the thread. A revision entry has those of its message, and an inbox entry those of its source.
	ExpiresAt time.Time
	Thread    tidemark.SeqID
	// Gap is set if quiet reactions lie right before the message. For an entry of an inbox, it is that of the source.
	Gap *tidemark.Gap
}

// AppendResult describes a message that was appended.
type AppendResult struct {
	Timeline   tidemark.TimelineID
	ID         tidemark.MessageID
	SeqID      tidemark.SeqID
	ServerTime time.Time
	Digest     tidemark.Digest
	// Duplicate reports whether the timeline already had the message, from an earlier call or an
	// earlier attempt of this one. The other fields are those of the first time.
	Duplicate bool
	// Position is the position of the append. A read with [SessionAt] of it shows the message.
	Position tidemark.Position
	// Inboxes is how many inboxes got a reference to the message, and RecipientsVersion is the
	// version of the recipient set that was used. Both are 0 for a duplicate.
	Inboxes           int
	RecipientsVersion uint64
}

// Timeline is the head of a timeline.
type Timeline struct {
	ID tidemark.TimelineID
	// First is the SeqID of the first entry that was not trimmed, and Last that of the last entry.
	First, Last tidemark.SeqID
	// Count and Bytes are the number and the size of the messages that were not trimmed. There may
	// be more entries between First and Last, because revision entries have a SeqID too.
	Count, Bytes uint64
	// CreatedTime is the server time of the first message ever, and LastTime that of the last entry.
	// That entry may be an edit, a redaction or an expiry.
	CreatedTime, LastTime time.Time
	// ActiveTime is the server time of the newest message that is not silent, or zero if the timeline
	// holds none. Only Timeline, Timelines and TopTimelines return it.
	ActiveTime time.Time
	// Digest is the digest of the last entry. TrimmedDigest is the digest of the last trimmed
	// entry, or zero if there is none.
	Digest, TrimmedDigest tidemark.Digest
	// Attributes are set by UpdateTimeline. Only Timeline, Timelines and UpdateTimeline return
	// them.
	Attributes map[string]string
	// Participants is their number. Only Timeline and Timelines return it.
	Participants uint64
}

// Cursor is how far a reader is in a timeline. Delivered, Read and Floor only grow, unless
// [Client.Rewind] sets them back.
type Cursor struct {
	Timeline tidemark.TimelineID
	Reader   tidemark.ReaderID
	// Delivered and Read are the last SeqIDs that the reader has acknowledged as delivered and as
	// read. Read never exceeds Delivered.
	Delivered, Read tidemark.SeqID
	// UpdatedTime is when the cursor last changed or was acknowledged again without a change. It
	// may be up to a day too old.
	UpdatedTime time.Time
	// Floor is the first SeqID that the reader may see, or 0 for all.
	Floor tidemark.SeqID
	// From is set in the cursors of a timeline. The marks are no receipt for the messages before it: those were hidden
	// from the reader's user, or marked as read by its join.
	From tidemark.SeqID
	// Last is the last SeqID of the timeline. LastTime is the server time of the timeline's newest
	// message in the results of ReaderCursors and Conversations, and of its last entry otherwise.
	Last     tidemark.SeqID
	LastTime time.Time
	// Unread is how many messages the reader has not read. It counts the messages after Read and
	// from Floor on, without those that are trimmed, redacted or silent, or that the reader's own user has
	// sent. The user is the part of the reader id before the first "#". UnreadKnown is set in the
	// results of ReaderCursors, Conversations, CursorsIn and Sync only.
	Unread      uint64
	UnreadKnown bool
	// Preview is nil unless the listing has the option [WithPreviews].
	Preview *Preview
	// Mentions are known if Unread is.
	Mentions tidemark.Mentions
}

// Preview is what a list of conversations shows of one.
type Preview struct {
	// Newest is the newest message that the reader may see and that is not silent, or nil.
	Newest *Message
	// Attributes are those of the timeline.
	Attributes map[string]string
	// Role is that of the reader's user, or 0 if it is no participant.
	Role tidemark.ParticipantRole
}

// Silently returns the draft of a silent message, such as a reaction or a notice; see [tidemark.SilentAttribute].
func (d Draft) Silently() Draft {
	attributes := map[string]string{tidemark.SilentAttribute: ""}
	maps.Copy(attributes, d.Attributes)
	d.Attributes = attributes
	return d
}

// Tidemark converts the draft to the type of the root package, which computes content hashes. Its
// error wraps [tidemark.ErrInvalid] if ClientTime is out of range.
func (d Draft) Tidemark() (tidemark.Draft, error) {
	clientTime, err := tidemark.TimeOf("client_time", d.ClientTime)
	if err != nil {
		return tidemark.Draft{}, err
	}
	return tidemark.Draft{
		Timeline:   d.Timeline,
		ID:         d.ID,
		Sender:     d.Sender,
		Type:       d.Type,
		Payload:    d.Payload,
		Attributes: tidemark.AttributesFromMap(d.Attributes),
		ClientTime: clientTime,
		Timer:      d.Timer,
	}, nil
}

func requestOf(a *wire.Append) *pb.AppendRequest {
	request := &pb.AppendRequest{
		Timeline:          string(a.Draft.Timeline),
		MessageId:         string(a.Draft.ID),
		Sender:            a.Draft.Sender,
		Type:              a.Draft.Type,
		Payload:           a.Draft.Payload,
		Attributes:        a.Draft.Attributes.Map(),
		ExpectedLastSeqId: (*uint64)(a.Expected),

		AdvanceSenderCursor: a.AdvanceSender,
		AdvanceOwnLine:      a.OwnLine,
	}
	if !a.FanOut.None() || a.SkipSet {
		request.FanOut = &pb.FanOut{Recipients: a.FanOut.Recipients, Inboxes: names(a.FanOut.Inboxes)}
	}
	if a.Draft.ClientTime != tidemark.NoTime {
		request.ClientTime = timestamppb.New(a.Draft.ClientTime.Go())
	}
	if a.Draft.Timer.Given {
		request.TimerSeconds = new(a.Draft.Timer.Seconds)
	}
	if a.Draft.Timer.At != 0 {
		request.ExpiresAt = timestamppb.New(a.Draft.Timer.At.Go())
	}
	return request
}

// messageOf shares the memory of the message, except that of Attributes.
func messageOf(m *tidemark.Message) Message {
	return Message{
		Draft: Draft{
			Timeline:   m.Timeline,
			ID:         m.ID,
			Sender:     m.Sender,
			Type:       m.Type,
			Payload:    m.Payload,
			Attributes: m.Attributes.Map(),
			ClientTime: m.ClientTime.Go(),
		},
		SeqID:      m.SeqID,
		ServerTime: m.ServerTime.Go(),
		Digest:     m.Digest,
		Source:     m.Source,
		Revision:   m.Revision,
		Revises:    m.Revises,
		Silent:     m.Silent,
		Withheld:   m.Withheld,
		ExpiresAt:  expiryOf(m.ExpiresAt),
		Thread:     m.Thread,
		Gap:        m.Gap,
	}
}

func expiryOf(at tidemark.Time) time.Time {
	if at == 0 {
		return time.Time{}
	}
	return at.Go()
}

// embeddedMessage converts a message that generated code has decoded. It returns nil for nil.
func embeddedMessage(m *pb.Message) (*Message, error) {
	if m == nil {
		return nil, nil
	}
	encoded, err := proto.MarshalOptions{Deterministic: true}.Marshal(m)
	if err != nil {
		return nil, err
	}
	decoded, err := new(wire.MessageDecoder).Decode(encoded)
	return new(messageOf(decoded)), err
}

// convert returns the result of f for each item, or nil if there are none.
func convert[From, To any](items []From, f func(From) To) []To {
	converted := slices.Grow([]To(nil), len(items))
	for _, item := range items {
		converted = append(converted, f(item))
	}
	return converted
}

func names[ID ~string](ids []ID) []string {
	return convert(ids, func(id ID) string { return string(id) })
}

func ids[ID ~string](names []string) []ID {
	return convert(names, func(name string) ID { return ID(name) })
}

func numbers(seqs []tidemark.SeqID) []uint64 {
	return convert(seqs, func(seq tidemark.SeqID) uint64 { return uint64(seq) })
}

func timelineOf(t *pb.Timeline) Timeline {
	return Timeline{
		ID:          tidemark.TimelineID(t.GetTimeline()),
		First:       tidemark.SeqID(t.GetFirstSeqId()),
		Last:        tidemark.SeqID(t.GetLastSeqId()),
		Count:       t.GetCount(),
		Bytes:       t.GetBytes(),
		CreatedTime: timeOf(t.GetCreatedAt()),
		LastTime:    timeOf(t.GetLastServerTime()),
		ActiveTime:  timeOf(t.GetActiveAt()),
		Digest:      digestOf(t.GetDigest()),

		TrimmedDigest: digestOf(t.GetTrimmedDigest()),
		Attributes:    t.GetAttributes(),
		Participants:  t.GetParticipantCount(),
	}
}

func cursorOf(c *pb.Cursor) Cursor {
	return Cursor{
		Timeline:    tidemark.TimelineID(c.GetTimeline()),
		Reader:      tidemark.ReaderID(c.GetReader()),
		Delivered:   tidemark.SeqID(c.GetDeliveredSeqId()),
		Read:        tidemark.SeqID(c.GetReadSeqId()),
		UpdatedTime: timeOf(c.GetUpdatedAt()),
		Floor:       tidemark.SeqID(c.GetFloorSeqId()),
		From:        tidemark.SeqID(c.GetFromSeqId()),
		Last:        tidemark.SeqID(c.GetLastSeqId()),
		LastTime:    timeOf(c.GetLastServerTime()),
		Unread:      c.GetUnread(),
		UnreadKnown: c.Unread != nil,
		Mentions:    mentionsOf(c),
	}
}

func timeOf(t *timestamppb.Timestamp) time.Time {
	if t == nil {
		return time.Time{}
	}
	return t.AsTime()
}

func timeOr(t *timestamppb.Timestamp, absent tidemark.Time) tidemark.Time {
	if t == nil {
		return absent
	}
	return tidemark.Time(t.AsTime().UnixNano())
}

func inboxEntryOf(entry *pb.InboxEntry) tidemark.InboxEntry {
	return tidemark.InboxEntry{
		Inbox: tidemark.TimelineID(entry.GetInbox()),
		SeqID: tidemark.SeqID(entry.GetSeqId()),
		Gone:  entry.GetGone(),
	}
}

func digestOf(b []byte) (digest tidemark.Digest) {
	copy(digest[:], b)
	return digest
}
