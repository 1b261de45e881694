package device

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// isWithheld reports whether an entry shows the content of a message that the cluster withholds.
func (w *world) isWithheld(m *pb.Message) bool {
	id, seq := m.GetTimeline(), m.GetSeqId()
	if m.GetSource() != nil {
		id, seq = m.GetSource().GetTimeline(), m.GetSource().GetSeqId()
	}
	if m.GetRevises() != nil {
		seq = m.GetRevises().GetSeqId()
	}
	return m != nil && seq >= w.withheldFrom && seq <= w.withheld[id]
}

// pushed is the frame of a gateway for an entry.
func (w *world) pushed(m *pb.Message) *pb.GatewayFrame {
	if w.isWithheld(m) {
		return &pb.GatewayFrame{Content: &pb.GatewayFrame_Head{Head: mark(m.GetTimeline(), m.GetSeqId())}}
	}
	f := messages(m)
	f.GetMessages().Crowded = w.crowded
	return f
}

// withholding returns an answer without the content that is withheld, or refuses the request.
func (w *world) withholding(request *pb.DeviceFrame, answer *pb.GatewayFrame) *pb.GatewayFrame {
	if len(w.withheld) == 0 {
		return answer
	}
	answer = proto.CloneOf(answer)
	for _, d := range answer.GetSyncDialogs().GetDialogs() {
		if w.isWithheld(d.GetPreview().GetNewest()) {
			d.Preview.Newest = nil
		}
	}
	all := answer.GetRead().GetMessages()
	for _, part := range answer.GetSync().GetTimelines() {
		all = slices.Concat(all, part.GetMessages())
	}
	for _, m := range all {
		if !w.isWithheld(m) {
			continue
		}
		if !request.GetAcceptWithheld() {
			return &pb.GatewayFrame{Id: request.Id, Content: &pb.GatewayFrame_Problem{Problem: &pb.Problem{
				Title: "WITHHELD", Status: 503, RetryAfterMillis: new(uint32(1000)),
				Metadata: map[string]string{"timeline": m.GetTimeline()},
			}}}
		}
		m.Withheld = &pb.Withheld{ContentHash: record.ContentHash(m)}
		m.Type, m.Payload, m.Attributes = "", nil, nil
	}
	return answer
}

// settleFor is settle without the wakes after some time. A device never rests while a window lacks what is withheld.
func (w *world) settleFor(millis int64) {
	w.restsAt = w.now + millis
	w.settle()
	w.restsAt = 0
}

var withheldStories = map[string]func(*world){
	"withheld-messages-come-back": func(w *world) {
		w.withTags()
		all := w.observe(group, View{Count: 9})
		w.settlesAt(all, "[1]")
		w.disconnect()
		w.write(group, "bob", 2)
		w.write("conv/b", "bob", 1)
		w.withheld = map[string]uint64{group: 2}
		w.events = nil
		w.settleFor(5000)
		w.displays(all, "[3]")
		w.told("arrived "+group+" 3 m3 text-m3", "arrived conv/b 1 m4 text-m4")
		w.storesText("text-m1", false)
		pulls := w.ledger.Stats.Pulls
		w.settleFor(25_000)
		w.displays(all, "[3]")
		w.require(w.ledger.Stats.Pulls <= pulls+3 && w.ledger.Stats.Differences == 0, "%+v, after %d pulls", w.ledger.Stats, pulls)
		w.withheld = nil
		w.settlesAt(all, "[1,2,3]")
	},
	"a-withheld-edit-hides-its-message": func(w *world) {
		w.withTags()
		all := w.observe(group, View{Count: 9})
		w.settlesAt(all, "[1]")
		w.withheld = map[string]uint64{group: 1}
		w.revise(group, 1, "better")
		w.settleFor(6000)
		w.displays(all, "[]")
		w.storesText("text-m1", false)
		w.withheld = nil
		w.settlesAt(all, "[1]")
		w.storesText("better", true)
	},
	"a-withheld-push-leaves-a-hole": func(w *world) {
		w.withTags()
		w.settle()
		inbox := w.observe(myInbox, View{Count: 2})
		w.withheld = map[string]uint64{"push": 1}
		w.events = nil
		w.pushTo(myInbox, &pb.Message{Payload: []byte("secret")})
		w.pushTo(myInbox, &pb.Message{Payload: []byte("lasting")})
		w.settleFor(25_000)
		w.told("arrived inbox/alice 4 m3 lasting")
		w.displays(inbox, "[4]")
		w.withheld = nil
		w.settlesAt(inbox, "[3,4]")
		w.storesText("secret", true)
	},
}
