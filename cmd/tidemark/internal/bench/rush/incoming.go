package rush

import (
	"fmt"
	"time"

	pb "tidemark/rpc/tidemarkv1"
)

// wrong ends the run.
func (p *phone) wrong(format string, args ...any) {
	p.fail(fmt.Errorf("%s %s", p.name, fmt.Sprintf(format, args...)))
}

func (p *phone) receive(f *pb.GatewayFrame, now time.Time) {
	l := p.link
	if f.GetId() != 0 {
		p.answer(f, now)
		return
	}
	switch news := f.GetContent().(type) {
	case *pb.GatewayFrame_Messages:
		for _, m := range news.Messages.GetMessages() {
			p.takeStreamed(m, now)
		}
	case *pb.GatewayFrame_Head:
		t := p.thread(news.Head.GetTimeline())
		if t.announce(news.Head.GetSeqId()); t == p.inbox {
			l.streamed = news.Head.GetSeqId()
			l.listed = l.listed && l.dialogs
		}
	case *pb.GatewayFrame_CaughtUp:
		t := p.thread(news.CaughtUp.GetTimeline())
		t.announce(news.CaughtUp.GetSeqId())
		l.live = l.live || t == p.inbox
	case *pb.GatewayFrame_Trimmed:
		if id := news.Trimmed.GetTimeline(); p.thread(id) != nil {
			p.wrong("cannot check %s, because a policy has trimmed it", id)
		}
	case *pb.GatewayFrame_Ended:
		if t := p.thread(news.Ended.GetMetadata()["timeline"]); t != nil {
			t.subscribed = false
			p.pause(news.Ended, now)
		}
	case *pb.GatewayFrame_DialogsChanged:
		p.takeDialogsChanged(news.DialogsChanged, now)
	case *pb.GatewayFrame_Receipt:
		p.takeReceipt(news.Receipt)
	case *pb.GatewayFrame_Receipts:
		for _, receipt := range news.Receipts.GetReceipts() {
			p.takeReceipt(receipt)
		}
	}
}

func (p *phone) takeReceipt(receipt *pb.Receipt) {
	if receipt.GetReader() != p.name {
		return
	}
	if t := p.thread(receipt.GetTimeline()); t != nil {
		t.takeRead(receipt.GetReadSeqId())
	}
}

// announce notes that a timeline has a message. The thread may be nil.
func (t *thread) announce(seq uint64) {
	if t != nil && seq > t.announced {
		if t.announced = seq; t.holeSince.IsZero() {
			t.holeSince = time.Now()
		}
	}
}

func (t *thread) takeRead(seq uint64) {
	t.read = max(t.read, seq)
	t.readAcked = max(t.readAcked, seq)
}

// takeStreamed holds the subscription to the inbox to its promise: no gap, and no repeat. take would hide both.
func (p *phone) takeStreamed(m *pb.Message, now time.Time) {
	t := p.thread(m.GetTimeline())
	if l := p.link; t == p.inbox {
		if l.streamed++; m.GetSeqId() != l.streamed {
			p.wrong("got entry %d of its inbox in place of %d", m.GetSeqId(), l.streamed)
		}
	}
	if t != nil {
		p.take(t, m, m.GetSeqId(), m.GetDigest(), now)
	}
}

// take applies the next message of a thread. One that comes too early is pulled later.
func (p *phone) take(t *thread, m *pb.Message, seq uint64, digest []byte, now time.Time) {
	if seq != t.complete+1 {
		t.announce(seq)
		return
	}
	t.complete = seq
	t.digest = digest
	if t.announced <= seq {
		t.announced = seq
		t.holeSince = time.Time{}
	}
	var err error
	if source := m.GetSource(); t != p.inbox {
		p.confirmed(m.GetMessageId())
		p.arrived(t)
		err = p.checker.shown(p.arrival(t, m, seq), now)
	} else if of := p.thread(source.GetTimeline()); of != nil {
		p.take(of, m, source.GetSeqId(), source.GetDigest(), now)
		err = p.checker.inInbox(p.arrival(of, m, source.GetSeqId()))
	} else if source != nil {
		p.wrong("got a message of %s, and is no member", source.GetTimeline())
	}
	if err != nil {
		p.fail(err)
	}
}

func (p *phone) arrival(t *thread, m *pb.Message, seq uint64) arrival {
	return arrival{member{p.number, t.conversation}, m.GetMessageId(), seq, m.GetPayload()}
}

func (p *phone) takePulled(f *pb.GatewayFrame) {
	now := time.Now()
	for _, part := range f.GetSync().GetTimelines() {
		t := p.thread(part.GetTimeline().GetTimeline())
		if t == nil {
			continue
		}
		for _, m := range part.GetMessages() {
			if m.GetSeqId() == t.wanted {
				if t.wanted++; t.wanted == t.oldest {
					t.oldest = part.GetMessages()[0].GetSeqId()
					t.wanted = 0
				}
			}
			p.take(t, m, m.GetSeqId(), m.GetDigest(), now)
		}
	}
}

func (p *phone) takeCursors(f *pb.GatewayFrame) {
	for _, failed := range f.GetListCursors().GetFailed() {
		p.wrong("may not read %s: %s", failed.GetTimeline(), failed.GetError().GetReason())
	}
	for _, c := range f.GetListCursors().GetCursors() {
		p.takeCursor(c)
	}
}

func (p *phone) takeCursor(c *pb.Cursor) {
	t := p.thread(c.GetTimeline())
	if t == nil || t == p.inbox {
		return
	}
	// An answer that is older than what the phone knows is asked for again.
	outdated := c.GetLastSeqId() < t.complete
	t.stale = outdated || c.GetReadSeqId() < t.read
	t.announce(c.GetLastSeqId())
	t.takeRead(c.GetReadSeqId())
	if c.GetPreview() != nil {
		t.unseen = outdated
	}
	if newest := c.GetPreview().GetNewest(); t.digest == nil && newest.GetSeqId() == t.complete {
		t.digest = newest.GetDigest()
	}
}
