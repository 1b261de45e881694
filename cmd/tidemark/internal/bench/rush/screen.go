package rush

import pb "tidemark/rpc/tidemarkv1"

// beginScreens follows a welcome. The counts of reactions and replies may have changed while there was no connection.
func (p *phone) beginScreens() {
	for _, t := range p.threads {
		t.summarized = t.complete + 1
		t.unsummarized = 0
	}
}

// openScreen opens the conversation on the screen, and closes the one before.
func (p *phone) openScreen() {
	t := p.onScreen
	if t == nil || t.subscribed {
		return
	}
	request := &pb.Open{Follow: t.follow()}
	request.Follow.WithoutReactions = true // The conversations of a messenger have quiet reactions.
	for _, other := range p.touched {
		if other.subscribed {
			other.subscribed = false
			request.Close = append(request.Close, other.id)
		}
	}
	t.subscribed = true
	p.ask(&pb.DeviceFrame{Request: &pb.DeviceFrame_Open{Open: request}}, question{
		kind: opening, failed: func() { t.subscribed = false },
		answered: func(f *pb.GatewayFrame) {
			for _, mark := range f.GetOpened().GetMarks() {
				p.showTicks(t.id, mark)
			}
		},
	})
}

// fillScreens asks for what opened conversations lack: older messages, and then the counts beside the stored ones.
func (p *phone) fillScreens() {
	switch threads := p.needing(showing, func(t *thread) bool { return t.wanted > 0 || t.unsummarized > 0 }); {
	case threads == nil:
	case threads[0].wanted > 0:
		p.readHistory(threads[0])
	default:
		p.summarize(threads[0])
	}
}

func (p *phone) readHistory(t *thread) {
	request := &pb.ReadRequest{
		Timeline: t.id, Reader: p.name, Start: &pb.ReadRequest_BeforeSeqId{BeforeSeqId: t.oldest},
		Limit: uint32(t.oldest - t.wanted), WithoutReactions: true, WithSummaries: true, WithPreviousDigests: true,
		WithoutExpired: true,
	}
	answered := func(f *pb.GatewayFrame) {
		if page := f.GetRead(); page.GetLastSeqId() != t.oldest-1 {
			p.wrong("got a page of %s that ends at %d, and not before %d", t.id, page.GetLastSeqId(), t.oldest)
		}
		if t.oldest = f.GetRead().GetFirstSeqId(); t.oldest <= t.wanted {
			t.wanted = 0
		}
	}
	p.ask(&pb.DeviceFrame{Request: &pb.DeviceFrame_Read{Read: request}}, question{kind: showing, answered: answered})
}

func (p *phone) summarize(t *thread) {
	request := &pb.CountTagsRequest{Timeline: t.id, Reader: p.name}
	for seq := t.unsummarized; seq < t.summarized; seq++ {
		request.SeqIds = append(request.SeqIds, seq)
	}
	p.ask(&pb.DeviceFrame{Request: &pb.DeviceFrame_CountTags{CountTags: request}},
		question{kind: showing, answered: func(*pb.GatewayFrame) {
			t.summarized = t.oldest // no later screen begins before this one
			t.unsummarized = 0
		}})
}
