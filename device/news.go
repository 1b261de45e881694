package device

import pb "tidemark/rpc/tidemarkv1"

// take hands a frame to the part that it concerns.
func (r *Replica) take(f *pb.GatewayFrame) {
	for _, part := range f.GetFrames() {
		r.take(part)
	}
	if f.GetId() == 0 {
		r.takeNews(f)
		return
	}
	r.link.TakeAnswer(f)
	if m := r.outbox.TakeEchoed(); m != nil {
		r.stream.TakePushed(&pb.TailMessages{Messages: []*pb.Message{m}})
	}
}

func (r *Replica) takeNews(f *pb.GatewayFrame) {
	switch news := f.GetContent().(type) {
	case *pb.GatewayFrame_Messages:
		r.stream.TakePushed(news.Messages)
	case *pb.GatewayFrame_Confirmed:
		r.marks.TakeConfirmation(news.Confirmed)
	case *pb.GatewayFrame_ReportFailed:
		r.marks.TakeFailure(news.ReportFailed)
	case *pb.GatewayFrame_Head:
		if t := r.ledger.Known(news.Head.GetTimeline()); t != nil && !plantedHoleForgotten() {
			t.Announced, t.Heard = max(t.Announced, news.Head.GetSeqId()), true
		}
	case *pb.GatewayFrame_CaughtUp:
		if t := r.ledger.Known(news.CaughtUp.GetTimeline()); t != nil {
			r.stream.CaughtUp(t, news.CaughtUp.GetSeqId())
		}
	case *pb.GatewayFrame_Trimmed:
		if t := r.ledger.Known(news.Trimmed.GetTimeline()); t != nil {
			r.stream.RaiseFloor(t, news.Trimmed.GetSeqId())
		}
	case *pb.GatewayFrame_Ended:
		if t := r.ledger.Known(news.Ended.GetMetadata()["timeline"]); t != nil {
			r.fetch.Ended(t, news.Ended)
		}
	case *pb.GatewayFrame_Receipt:
		r.marks.TakeReceipt(f)
	case *pb.GatewayFrame_Receipts:
		for _, receipt := range news.Receipts.GetReceipts() {
			r.marks.TakeReceipt(&pb.GatewayFrame{Content: &pb.GatewayFrame_Receipt{Receipt: receipt}})
		}
	case *pb.GatewayFrame_ReceiptCounts:
		r.ledger.Emit(Event{Kind: News, Frame: f})
	case *pb.GatewayFrame_Reacted:
		if t := r.ledger.Known(news.Reacted.GetTimeline()); t != nil {
			r.views.TakeReacted(t, news.Reacted)
		}
	case *pb.GatewayFrame_DialogsChanged:
		r.dialogs.TakeChanged(news.DialogsChanged)
	case *pb.GatewayFrame_Signal, *pb.GatewayFrame_Presence:
		if !r.blocks.Has(f.GetSignal().GetSender()) {
			r.ledger.Emit(Event{Kind: News, Frame: f})
		}
	}
}
