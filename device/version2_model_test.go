package device

import (
	"cmp"
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"

	pb "tidemark/rpc/tidemarkv1"
)

// This file adds version 2 of the protocol to the model's gateway. It confirms reports as late as it may.

type modelSession2 struct {
	history *pb.History
	// The requests up to the id lastOfHello have come with the hello. gated says that its sync holds them back.
	lastOfHello uint64
	gated       bool
	// unsettled has the appends that were neither applied nor refused for good.
	unsettled map[uint64]bool
	open      map[string]bool
	// inboxFrom is where the inbox's subscription began.
	inboxFrom           uint64
	reported, confirmed uint64
}

func (w *world) hello() {
	w.session.v2 = &modelSession2{unsettled: map[uint64]bool{}, open: map[string]bool{}}
	w.do(input{Do: "hello"})
	w.session.v2.lastOfHello = uint64(len(w.requests))
	for _, f := range w.requests {
		w.require(f.Report == nil && f.GetRevise() == nil && (f.GetAppend() == nil || w.requests[0].History != nil),
			"the hello has %v", f)
	}
}

// serve2 does the next frame. It fails with a problem that is not nil, after its effect or without one.
func (w *world) serve2(p *pb.Problem, applies bool) {
	s, f := w.session.v2, w.requests[0]
	w.requests = w.requests[1:]
	s.history = cmp.Or(f.History, s.history)
	restored := s.history != nil && !proto.Equal(s.history, w.cluster.history())
	switch {
	case s.gated && f.Id > 0 && f.Id <= s.lastOfHello || s.unsettled[f.After]:
		p, applies = &pb.Problem{Title: "NOT_ATTEMPTED", Status: 409}, false
	case restored && (f.GetAppend() != nil || f.Report != nil):
		p, applies = &pb.Problem{Title: "HISTORY_CHANGED", Status: 409}, false
	}
	if f.Report != nil {
		w.takeReport(f.Report, p, applies)
	}
	if f.Id == 0 {
		return
	}
	w.confirm()
	answer := &pb.GatewayFrame{Id: f.Id, Content: &pb.GatewayFrame_Done{Done: &pb.Done{}}}
	if f.Request != nil && applies {
		answer = w.perform2(f, p == nil)
	}
	if f.Request != nil && p != nil {
		answer.Content = &pb.GatewayFrame_Problem{Problem: p}
	}
	s.unsettled[f.Id] = p != nil || answer.GetProblem().GetStatus() >= 500
	s.gated = s.gated || f.Id == 1 && f.GetSyncDialogs() != nil && (restored || answer.GetProblem() != nil)
	w.answers = append(w.answers, answer)
}

func (w *world) confirm() {
	if s := w.session.v2; s.confirmed < s.reported {
		s.confirmed = s.reported
		w.answers = append(w.answers, &pb.GatewayFrame{Content: &pb.GatewayFrame_Confirmed{Confirmed: s.confirmed}})
	}
}

func (w *world) perform2(f *pb.DeviceFrame, answers bool) *pb.GatewayFrame {
	s := w.session.v2
	if f.GetOpen() != nil {
		return w.open(f)
	}
	delete(s.open, f.GetUnsubscribe())
	for _, follow := range f.GetSubscribe().GetTimelines() {
		if delete(s.open, follow.Timeline); follow.Timeline == myInbox {
			if s.inboxFrom = follow.AfterSeqId; follow.Newest {
				s.inboxFrom = cmp.Or(w.cluster.logs[myInbox], &modelLog{}).last()
			}
		}
	}
	before := len(w.news)
	answer := w.perform(f)
	at := slices.IndexFunc(w.news[before:], func(news *pb.GatewayFrame) bool {
		return news.GetMessages() != nil && news.GetMessages().Messages[0].MessageId == f.GetAppend().GetMessageId()
	})
	if appended := answer.GetAppend(); appended != nil && at >= 0 && f.AcceptEcho && answers {
		pushed, m := w.news[before+at].GetMessages().Messages[0], w.cluster.resolve(f.GetAppend().Timeline, appended.SeqId)
		w.news = slices.Delete(w.news, before+at, before+at+1)
		appended.ServerTime, appended.Digest, answer.Echo = m.ServerTime, m.Digest, &pb.Echo{Silent: m.Silent}
		answer.Echo.ExpiresAt, answer.Echo.ThreadSeqId = m.ExpiresAt, m.ThreadSeqId
		if pushed.Source != nil {
			answer.Echo.InboxSeqId, answer.Echo.InboxDigest = pushed.SeqId, pushed.Digest
		}
		if !proto.Equal(pushed.ServerTime, m.ServerTime) {
			answer.Echo.InboxServerTime = pushed.ServerTime
		}
	}
	return answer
}

func (w *world) open(f *pb.DeviceFrame) *pb.GatewayFrame {
	s, id, opened := w.session.v2, f.GetOpen().Follow.Timeline, &pb.Opened{}
	for _, closed := range f.GetOpen().Close {
		delete(s.open, closed)
		delete(w.tails, closed)
	}
	s.open[id] = true
	w.require(len(s.open) <= 32, "too many conversations are open")
	w.subscribe(f.GetOpen().Follow)
	w.served(f)
	if l := w.cluster.log(id); l != nil && !w.cluster.refuses(id) {
		for _, reader := range slices.Sorted(maps.Keys(l.cursors)) {
			opened.Marks = append(opened.Marks, &pb.Receipt{Reader: reader, ReadSeqId: l.cursors[reader].read})
		}
	}
	return &pb.GatewayFrame{Id: f.Id, Content: &pb.GatewayFrame_Opened{Opened: opened}}
}

// comesByInbox reports whether an open conversation leaves an entry out.
func (w *world) comesByInbox(id string, seq uint64) bool {
	s, inbox := w.session.v2, w.cluster.log(myInbox)
	if _, follows := w.tails[myInbox]; s == nil || !s.open[id] || !follows || inbox == nil {
		return false
	}
	return slices.ContainsFunc(inbox.entries, func(m *pb.Message) bool {
		return m.SeqId > s.inboxFrom && m.GetSource().GetTimeline() == id && m.GetSource().GetSeqId() == seq
	})
}

// ackOf returns the stored or the read marks of a report, which may be nil.
func (w *world) ackOf(report *pb.Report, stored bool) *pb.AckRequest {
	ack := &pb.AckRequest{Reader: me}
	for _, m := range report.GetMarks() {
		if stored && m.StoredSeqId > 0 {
			ack.Reader = w.ledger.Reader()
			ack.Items = append(ack.Items, &pb.AckItem{Timeline: m.Timeline, DeliveredSeqId: &m.StoredSeqId})
		} else if !stored && m.ReadSeqId+m.MainReadSeqId > 0 {
			item := &pb.AckItem{Timeline: m.Timeline, ReadSeqId: &m.ReadSeqId, MainReadSeqId: m.MainReadSeqId}
			ack.Items = append(ack.Items, item)
		}
	}
	return ack
}

func (w *world) takeReport(report *pb.Report, p *pb.Problem, applies bool) {
	s, failed := w.session.v2, &pb.ReportFailed{Number: report.Number, Problem: p}
	s.reported++
	w.require(report.Number == s.reported && len(report.Marks) > 0 && len(report.Marks) <= 256 && s.history != nil,
		"a gateway refuses %v", report)
	w.session.calls = append(w.session.calls, "report")
	if applies {
		w.notice()
		failed.Stored = w.cluster.ack(w.ackOf(report, true)).Failed
		failed.Read = w.cluster.ack(w.ackOf(report, false)).Failed
		if w.session.noticed != nil {
			w.session.noticed = w.cluster.noticeable()
		}
	}
	if p != nil || len(failed.Stored)+len(failed.Read) > 0 {
		w.answers = append(w.answers, &pb.GatewayFrame{Content: &pb.GatewayFrame_ReportFailed{ReportFailed: failed}})
	}
}
