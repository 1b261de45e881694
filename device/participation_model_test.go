package device

import (
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// This file adds participants and previews to the model, as a cluster with grants for participants has them.

// refuses reports whether the user was removed from a timeline, or has lost its grant.
func (m *model) refuses(id string) bool {
	return m.logs[id] != nil && (m.logs[id].removed || m.logs[id].barred)
}

func denied(id string) *pb.Problem {
	return &pb.Problem{Title: "PERMISSION_DENIED", Status: 403, Metadata: map[string]string{"timeline": id}}
}

// refusal returns why a request fails as a whole, or nil.
func (m *model) refusal(f *pb.DeviceFrame) *pb.Problem {
	if m.upgrading && isAboutDialogs(f) {
		return &pb.Problem{Title: "UPGRADE_INCOMPLETE", Status: 503, RetryAfterMillis: new(uint32(1000))}
	}
	list := f.GetListCursors()
	if list.GetWithPreviews() && m.previewRoom > 0 && len(list.Timelines) > m.previewRoom {
		return &pb.Problem{Title: "INVALID_ARGUMENT", Status: 400}
	}
	ids := []string{f.GetAppend().GetTimeline(), f.GetRevise().GetTimeline(), f.GetVerify().GetTimeline()}
	ids = append(ids, f.GetListParticipants().GetTimeline(), f.GetRead().GetTimeline(), f.GetCountTags().GetTimeline())
	ids = append(ids, f.GetSetParticipants().GetTimeline())
	for _, have := range f.GetSync().GetHave() {
		ids = append(ids, have.Timeline)
	}
	if at := slices.IndexFunc(ids, m.refuses); at >= 0 {
		return denied(ids[at])
	}
	return nil
}

func (m *model) tell(attributes map[string]string) {
	m.clock += 1_000_003
	attributes[tidemark.SilentAttribute] = ""
	m.add(&pb.Message{
		Timeline: myInbox, MessageId: fmt.Sprint("~", m.clock), Type: tidemark.ParticipationType,
		Attributes: attributes, Silent: true,
	})
}

// dismiss removes the user, if it is a participant.
func (m *model) dismiss(id, event string) {
	if l := m.logs[id]; l != nil && l.role != "" {
		l.role = ""
		l.removed = true
		if l.cursors[me].floor > l.first {
			l.keptFloor, l.keptHidden = l.cursors[me].floor, l.cursors[hiddenReader].floor
		}
		l.cursors = map[string]modelCursor{}
		said := map[string]string{"event": event, "timeline": id}
		if l.lifetime != "" {
			said["lifetime"] = l.lifetime
		}
		if l.undelivered > 0 {
			said["missed_seq_id"] = fmt.Sprint(l.undelivered)
		}
		m.tellCleared(l, said)
	}
}

// listed returns a cursor as a request asks for it.
func (m *model) listed(id string, r *pb.ListCursorsRequest) *pb.Cursor {
	l, c := m.logs[id], m.cursor(id)
	c.Reader = r.GetReader()
	c.FloorSeqId = l.cursors[c.Reader].floor
	c.DeliveredSeqId = l.cursors[c.Reader].delivered
	if _, has := l.cursors[c.Reader]; has {
		c.UpdatedAt = &timestamppb.Timestamp{Seconds: 1_800_000_000}
	}
	if r.WithPreviews {
		role := pb.ParticipantRole_value["PARTICIPANT_ROLE_"+strings.ToUpper(l.role)]
		c.Preview = &pb.Preview{Newest: m.newest(id), Role: pb.ParticipantRole(role)}
		attributes := map[string]string{"title": l.title, tidemark.LifetimeAttribute: l.lifetime}
		attributes[tidemark.TimerAttribute] = l.timer
		attributes[tidemark.PriorityAttribute] = l.priority
		c.Preview.Attributes = record.Merged(attributes, nil, func(_, value string) bool { return value == "" })
	}
	return c
}

func (m *model) newest(id string) *pb.Message {
	l := m.logs[id]
	for seq := l.last(); seq >= max(l.first, l.cursors[me].floor); seq-- {
		if e := l.entries[seq-1]; l.isMain(e) && !record.IsExpired(e) {
			return m.resolve(id, seq)
		}
	}
	return nil
}

// join adds the user to a conversation, or changes its participation. The timeline looks trimmed at first.
func (w *world) join(id, role string, first uint64) {
	m := w.cluster
	if m.logs[id] == nil {
		m.logs[id] = &modelLog{first: 1, cursors: map[string]modelCursor{}}
	}
	l, event := m.logs[id], tidemark.EventChanged
	if l.role == "" {
		event = tidemark.EventJoined
	}
	if _, follows := w.tails[id]; follows && first != l.first {
		w.deny(id)
	}
	c := l.cursors[me]
	if c.floor <= l.first {
		c.floor = 0
	}
	c.floor = max(c.floor, first, l.keptFloor)
	if l.keptHidden > l.cursors[hiddenReader].floor {
		l.cursors[hiddenReader] = modelCursor{floor: l.keptHidden}
	}
	c.version = m.nextVersion()
	l.role = role
	l.first = first
	l.removed = false
	m.tell(map[string]string{"event": event, "timeline": id, "role": role, "first_seq_id": fmt.Sprint(first)})
	if inbox := m.logs[myInbox]; event == tidemark.EventJoined {
		c.joinedAt = inbox.entries[inbox.last()-1].ServerTime
	}
	l.cursors[me] = c
	w.push()
}

// deny ends a subscription.
func (w *world) deny(id string) {
	delete(w.tails, id)
	w.news = append(w.news, &pb.GatewayFrame{Content: &pb.GatewayFrame_Ended{Ended: denied(id)}})
}

// whisper has somebody else append a silent message.
func (w *world) whisper(id string) {
	w.cluster.append(&pb.AppendRequest{
		Timeline: id, MessageId: w.newID(), Sender: "bob", Payload: []byte("+1"), Attributes: record.WithSilence(nil),
	})
	w.push()
}

// receipt tells the device of a cursor.
func (w *world) receipt(id, reader string) {
	c := w.cluster.logs[id].cursors[reader]
	receipt := &pb.Receipt{Timeline: id, Reader: reader, ReadSeqId: c.read, FloorSeqId: c.floor}
	w.news = append(w.news, &pb.GatewayFrame{Content: &pb.GatewayFrame_Receipt{Receipt: receipt}})
}

func (w *world) markUnreadElsewhere(id string, seq uint64) {
	item := &pb.AckItem{Timeline: id, ReadSeqId: new(seq - 1)}
	w.cluster.ack(&pb.AckRequest{Reader: me, Rewind: true, Items: []*pb.AckItem{item}})
	w.receipt(id, me)
}

// checkListing checks what a list shows of a timeline, and that the cluster has the user's marks.
func (w *world) checkListing(t Timeline) {
	l, newest := w.cluster.logs[t.ID], record.WithoutGap(w.cluster.newest(t.ID))
	w.require(!t.Left && t.Read == l.cursors[me].read, "%s, and the cluster has %+v", describeTimeline(t), l.cursors)
	if _, listed := l.cursors[me]; listed {
		w.require(t.Role == l.role && proto.Equal(t.Newest, newest), "%s, and the cluster has the role %q and %v",
			describeTimeline(t), l.role, newest)
		w.require(t.Floor == max(l.first, l.cursors[me].floor), "%s, and the cluster has %d and %+v",
			describeTimeline(t), l.first, l.cursors)
	}
}

// checkLeft checks a conversation from which the user was removed.
func (w *world) checkLeft(t Timeline) {
	w.require(t.Role == "" && t.Unread == 0 && !t.Listed, "the user has left %s", describeTimeline(t))
}

// isOutOfReach reports whether nothing can tell the device that the user may read a conversation which it has left.
// The user has no cursor there, so no list has it, and a restore or a skip has taken the inbox's entries.
func (w *world) isOutOfReach(id string) bool {
	_, listed := w.cluster.logs[id].cursors[me]
	return w.ledger.Timelines[id].Left && !listed && (w.cluster.epoch > 1 || w.skippedInbox)
}
