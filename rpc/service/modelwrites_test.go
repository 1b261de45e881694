package service_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

type api = pb.TimelineServiceClient

// copied gets imports alone, and listed is the inbox that appends name.
const copied, listed = "conv/imported", "inbox/listed"

var (
	conversations = []string{"conv/a", "conv/b", "conv/c", "conv/d"}
	allTimelines  = slices.Concat(conversations, []string{copied, listed})
	users         = []string{"alice", bob, "carol"}
	// userInboxes also get the notices of joins. The id of a notice is made of its log index, so these are compared
	// without ids and digests, unless the sides are in step.
	userInboxes = []string{"inbox/alice", "inbox/bob", "inbox/carol"}
)

// write does one random write.
func (m *model) write() {
	leader := m.archived.Leader().Archive
	synctest.Wait()
	before := must(leader.Status())(m.t).Thawed
	write := pick(m,
		m.append, m.append, m.append, m.appendBatch, m.appendBatch, m.appendBatch, m.appendStream, m.appendStream,
		m.revise, m.revise, m.revise, m.revise, m.importSome, m.importSome, m.ack, m.ack, m.ack,
		m.setParticipants, m.setParticipants, m.trim, pick(m, m.retain, m.retain, m.deleteTimeline),
	)
	start := time.Now()
	if write(); time.Since(start) == 0 { // or housekeeping may have thawed
		m.thaws += must(leader.Status())(m.t).Thawed - before
	}
}

// head returns that of a timeline, which is nil if it does not exist.
func (m *model) head(timeline string) *pb.Timeline {
	reply, _ := pb.NewTimelineServiceClient(m.plain.conns[admin][0]).GetTimeline(m.ctx,
		&pb.GetTimelineRequest{Timeline: timeline})
	return reply.GetTimeline()
}

// seq returns a SeqID in a timeline, or just outside.
func (m *model) seq(timeline string) uint64 {
	h := m.head(timeline)
	low := max(h.GetFirstSeqId(), 2) - 1
	return low + m.Uint64N(h.GetLastSeqId()+2-low)
}

func (m *model) newID() string {
	m.ids++
	return fmt.Sprint("id", m.ids)
}

func (m *model) newDraft(timeline string) *pb.AppendRequest {
	a := &pb.AppendRequest{
		Timeline: timeline, MessageId: m.newID(), Sender: pick(m, users...), Type: "text",
		Payload: []byte(strings.Repeat("x", m.IntN(30))), AdvanceSenderCursor: m.IntN(10) == 0,
	}
	if m.IntN(2) == 0 {
		a.ClientTime = timestamppb.Now()
	}
	if m.IntN(6) == 0 {
		a.Attributes = map[string]string{tidemark.SilentAttribute: ""}
	}
	return a
}

// draft returns a new append, a retry, or one that conflicts with an earlier one.
func (m *model) draft() *pb.AppendRequest {
	if len(m.appended) > 0 && m.IntN(10) == 0 {
		retry := proto.CloneOf(pick(m, m.appended...))
		if m.IntN(3) == 0 {
			retry.Type = "another"
		}
		return retry
	}
	a := m.newDraft(pick(m, conversations...))
	if m.IntN(60) == 0 {
		a.Payload = []byte(strings.Repeat("large", 4_000+m.IntN(30_000)))
	}
	if m.IntN(20) == 0 {
		a.ExpectedLastSeqId = new(m.head(a.Timeline).GetLastSeqId() + m.Uint64N(2))
	}
	a.FanOut = pick(m, nil, nil, nil, &pb.FanOut{Recipients: true}, &pb.FanOut{Inboxes: []string{listed}})
	m.appended = append(m.appended, a)
	return a
}

// drafts returns some appends with distinct ids. The order of a late retry and its repetition is not defined.
func (m *model) drafts() (drafts []*pb.AppendRequest) {
	for range 1 + m.IntN(pick(m, 5, 20, 60)) {
		a := m.draft()
		if !slices.ContainsFunc(drafts, func(b *pb.AppendRequest) bool { return a.MessageId == b.MessageId }) {
			drafts = append(drafts, a)
		}
	}
	return drafts
}

func (m *model) append() {
	a := m.draft()
	if a.Sender == bob && a.FanOut.GetRecipients() {
		unary(m, bob, a, api.Append)
		return
	}
	unary(m, admin, a, api.Append)
}

func (m *model) appendBatch() {
	unary(m, admin, &pb.AppendBatchRequest{Items: m.drafts(), Atomic: m.IntN(4) == 0}, api.AppendBatch)
}

func (m *model) appendStream() {
	drafts := m.drafts()
	m.same(admin, &pb.AppendStreamRequest{Append: drafts[0]}, func(_ *side, api api) ([]proto.Message, error) {
		stream, err := api.AppendStream(m.ctx)
		for i := 0; i < len(drafts) && err == nil; i++ {
			err = stream.Send(&pb.AppendStreamRequest{Tag: uint64(i), Append: drafts[i]})
		}
		if err != nil {
			return nil, err
		}
		answers := make([]proto.Message, len(drafts))
		for range drafts {
			reply, err := stream.Recv()
			if err != nil {
				return nil, err
			}
			answers[reply.Tag] = reply
		}
		return answers, stream.CloseSend()
	})
}

func (m *model) revise() {
	if len(m.revised) > 0 && m.IntN(6) == 0 {
		unary(m, admin, pick(m, m.revised...), api.Revise)
		return
	}
	timeline := pick(m, conversations...)
	r := redaction(timeline, m.seq(timeline), m.newID())
	if m.IntN(2) == 0 {
		r.Change = &pb.ReviseRequest_Content{Content: &pb.RevisedContent{Payload: []byte(r.MessageId)}}
	}
	if m.IntN(5) == 0 {
		r.ExpectedRevision = new(m.Uint64N(2))
	}
	caller := pick(m, admin, admin, admin, bob)
	if caller == bob {
		r.Sender = bob
	}
	m.revised = append(m.revised, r)
	unary(m, caller, r, api.Revise)
}

// importSome continues the imported timeline, or repeats an import, perhaps with a difference.
func (m *model) importSome() {
	if len(m.imported) > 0 && m.IntN(2) == 0 {
		again := proto.CloneOf(pick(m, m.imported...))
		if m.IntN(3) == 0 {
			pick(m, again.Items...).Type = "another"
		}
		unary(m, admin, again, api.Import)
		return
	}
	request, last := &pb.ImportRequest{Timeline: copied}, m.head(copied).GetLastSeqId()
	for i := range 1 + m.Uint64N(pick[uint64](m, 10, 100, 600)) {
		request.Items = append(request.Items, &pb.Message{
			SeqId: last + 1 + i, MessageId: m.newID(), Sender: pick(m, users...), Payload: []byte("old"),
			ServerTime: timestamppb.New(time.Now().Add(-10 * time.Second)),
		})
	}
	m.imported = append(m.imported, request)
	unary(m, admin, request, api.Import)
}

func (m *model) ackItem() *pb.AckItem {
	item := &pb.AckItem{Timeline: pick(m, allTimelines...)}
	*pick(m, &item.DeliveredSeqId, &item.ReadSeqId, &item.ReadSeqId, &item.FloorSeqId) = new(m.seq(item.Timeline))
	return item
}

func (m *model) ack() {
	request := &pb.AckRequest{Reader: pick(m, users...), Items: []*pb.AckItem{m.ackItem()}, Rewind: m.IntN(3) == 0}
	unary(m, admin, request, api.Ack)
}

// setParticipants has users leave, and join with a part of the history.
func (m *model) setParticipants() {
	timeline, user := pick(m, conversations...), pick(m, bob, pick(m, users...))
	request := &pb.SetParticipantsRequest{Timeline: timeline, Remove: []string{user}}
	if m.IntN(4) > 0 {
		role := pick(m, pb.ParticipantRole_PARTICIPANT_ROLE_WRITER, pb.ParticipantRole_PARTICIPANT_ROLE_MODERATOR)
		if m.inStep && m.IntN(3) == 0 { // elsewhere bob is to write often
			role = pb.ParticipantRole_PARTICIPANT_ROLE_READER
		}
		request.Remove = nil
		request.Add = []*pb.Join{{User: user, Role: role, FirstSeqId: pick(m, 0, 1, m.seq(timeline))}}
	}
	if m.IntN(3) == 0 {
		request.Message = &pb.AppendRequest{MessageId: m.newID(), Type: "notice"}
	}
	unary(m, admin, request, api.SetParticipants)
}

// lightTrim returns the first entry after a trim that takes up to a third of a timeline, and fits into one command.
func (m *model) lightTrim(h *pb.Timeline) uint64 {
	return cmp.Or(h.GetFirstSeqId(), 1) + m.Uint64N(min(h.GetCount()/3, 500)+1)
}

func (m *model) trim() {
	request := &pb.TrimRequest{Timeline: pick(m, allTimelines...)}
	h := m.head(request.Timeline)
	if request.FirstSeqId = m.lightTrim(h); m.IntN(3) == 0 {
		request.FirstSeqId, request.KeepMessages = 0, new(h.GetLastSeqId()+1-request.FirstSeqId)
	}
	unary(m, admin, request, api.Trim)
}

// retain lets a policy trim one timeline. The rounds of the two sides are not in step, so it holds only for a while.
func (m *model) retain() {
	h := m.head(pick(m, conversations...))
	if h == nil {
		return
	}
	policy := pick(m, &pb.Policy{MaxMessages: h.Count*2/3 + 1}, &pb.Policy{MaxBytes: h.Bytes*2/3 + 1},
		&pb.Policy{AckedBy: []string{"alice"}, KeepAtLeast: h.Count / 2})
	policy.Prefix, policy.Exact = h.Timeline, true
	m.setPolicy(policy)
	time.Sleep(settling)
	m.setArchiving(&pb.Policy{Prefix: h.Timeline}, 0, 0) // both sides must have policies for the same prefixes
}

func (m *model) deleteTimeline() {
	unary(m, admin, &pb.DeleteTimelineRequest{Timeline: pick(m, conversations...)}, api.DeleteTimeline)
	time.Sleep(settling) // references to archived messages are marked by housekeeping
}
