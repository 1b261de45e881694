package gateway

import (
	"bytes"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark"
	"tidemark/client"
	pb "tidemark/rpc/tidemarkv1"
)

// echoTime is how long the answer to an append and its message wait for each other. They come from two nodes, which
// apply the same entry at about the same time.
const echoTime = 100 * time.Millisecond

// echoes are the appends of a session whose answers may still stand for their messages. session.mu guards it.
type echoes []*echo

// echo is one such append. Either its answer or its entry comes first.
type echo struct {
	timeline tidemark.TimelineID
	id       tidemark.MessageID
	// answer waits here until a time, because other frames may pass it.
	answer *frame
	until  time.Time
	// entry is a frame of the message alone, which waits at its place in the queue. The other fields are of that entry.
	entry     *frame
	at        place
	source    place
	silent    bool
	thread    tidemark.SeqID
	expiresAt time.Time
	// afterGap says that the entry has a gap, for which an echo has no field.
	afterGap bool
}

func (e *echoes) expect(request *pb.AppendRequest) *echo {
	own := &echo{timeline: tidemark.TimelineID(request.GetTimeline()), id: tidemark.MessageID(request.GetMessageId())}
	*e = append(*e, own)
	return own
}

func (e *echoes) remove(own *echo) {
	*e = slices.DeleteFunc(*e, func(other *echo) bool { return other == own })
}

// find returns the append that waits for an entry of a subscription, or nil. The entry must be as it was appended.
func (e echoes) find(sub *subscription, m *client.Message) *echo {
	timeline := sub.timeline
	if m.Source != nil {
		timeline = m.Source.Timeline
	}
	for _, own := range e {
		if own.entry == nil && own.id == m.ID && own.timeline == timeline && m.Revision == nil && m.Revises == nil &&
			(m.Source == nil || sub.isInbox && !m.Source.Gone) {
			return own
		}
	}
	return nil
}

// takeLate returns the answers that may not wait beyond a time, and how much later the next one is due, or 0.
func (e *echoes) takeLate(at time.Time) (answers []*frame, next time.Duration) {
	*e = slices.DeleteFunc(*e, func(own *echo) bool {
		late := own.answer != nil && !own.until.After(at)
		if late {
			answers = append(answers, own.answer)
		} else if own.answer != nil && next == 0 {
			next = own.until.Sub(at)
		}
		return late
	})
	return answers, next
}

func (own *echo) hold(answer *frame) {
	own.answer = answer
	own.until = time.Now().Add(echoTime)
}

func (own *echo) takeEntry(entry *frame, m *client.Message) {
	own.entry = entry
	own.afterGap = m.Gap != nil
	own.silent = m.Silent
	own.thread = m.Thread
	own.expiresAt = m.ExpiresAt
	own.at = place{m.SeqID, m.Digest}
	own.source = own.at
	if m.Source != nil {
		own.source = place{m.Source.SeqID, m.Source.Digest}
	}
}

// fits reports whether an answer can stand for the entry, which may be an older message with the same id.
func (own *echo) fits(appended *pb.AppendResponse) bool {
	return own.entry.page != nil && !own.afterGap && uint64(own.source.seq) == appended.GetSeqId() &&
		bytes.Equal(own.source.digest[:], appended.GetDigest())
}

// merged returns the frame that stands for an answer and the entry.
func (own *echo) merged(answer *frame) *frame {
	appended, page := answer.content.GetAppend(), own.entry.page
	told := &pb.Echo{Silent: own.silent, ThreadSeqId: uint64(own.thread)}
	if !own.expiresAt.IsZero() {
		told.ExpiresAt = timestamppb.New(own.expiresAt)
	}
	if page.timeline != own.timeline {
		told.InboxSeqId = uint64(own.at.seq)
		told.InboxDigest = own.at.digest[:]
		if at := time.Unix(0, int64(page.appended)); !at.Equal(appended.GetServerTime().AsTime()) {
			told.InboxServerTime = timestamppb.New(at)
		}
	}
	short := &pb.AppendResponse{
		SeqId: appended.GetSeqId(), ServerTime: appended.GetServerTime(), Digest: appended.GetDigest(),
		Inboxes: appended.GetInboxes(), RecipientsVersion: appended.GetRecipientsVersion(),
		ParticipantsVersion: appended.ParticipantsVersion,
	}
	f := newFrame(&pb.GatewayFrame{
		Id: answer.content.GetId(), Content: &pb.GatewayFrame_Append{Append: short}, Echo: told,
	})
	f.echoed = page
	f.plain = answer
	return f
}
