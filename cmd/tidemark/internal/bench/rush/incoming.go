package rush

import (
	"fmt"
	"slices"
	"strings"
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
		l.crowded = news.Messages.GetCrowded()
		for _, m := range news.Messages.GetMessages() {
			p.takeStreamed(m, now)
		}
		l.crowded = false
	case *pb.GatewayFrame_Head:
		t := p.thread(news.Head.GetTimeline())
		if t.announce(news.Head.GetSeqId()); t == p.inbox {
			l.streamed = news.Head.GetSeqId()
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
		p.takeDialogsChanged(news.DialogsChanged)
	case *pb.GatewayFrame_Confirmed:
		p.takeConfirmed(news.Confirmed)
	case *pb.GatewayFrame_ReportFailed:
		p.takeReportFailed(news.ReportFailed, now)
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
		p.showTicks(receipt.GetTimeline(), receipt)
		return
	}
	if t := p.thread(receipt.GetTimeline()); t != nil {
		t.takeRead(receipt.GetReadSeqId())
	}
}

// cursor is a pb.Receipt or a pb.Cursor.
type cursor interface {
	GetReader() string
	GetDeliveredSeqId() uint64
	GetReadSeqId() uint64
}

// showTicks is what the app does with the cursor of a reader.
func (p *phone) showTicks(timeline string, c cursor) {
	if p.onScreen == nil || timeline != p.onScreen.id || p.isOwn(c.GetReader()) {
		return
	}
	for tick, mark := range [ticks]uint64{max(c.GetDeliveredSeqId(), c.GetReadSeqId()), c.GetReadSeqId()} {
		p.unticked[tick] = slices.DeleteFunc(p.unticked[tick], func(m *message) bool {
			return p.checker.ticked(m, tick, mark, time.Now())
		})
	}
}

// isOwn reports whether a sender or a reader is the user, or its device.
func (p *phone) isOwn(name string) bool { return strings.TrimSuffix(name, "#"+deviceName) == p.name }

// takeEcho takes the message that the answer to an append stands for.
func (p *phone) takeEcho(request *pb.AppendRequest, f *pb.GatewayFrame) {
	m := &pb.Message{
		Timeline: request.GetTimeline(), SeqId: f.GetAppend().GetSeqId(), Digest: f.GetAppend().GetDigest(),
		MessageId: request.GetMessageId(), Sender: request.GetSender(), Payload: request.GetPayload(),
	}
	if echo := f.GetEcho(); echo.GetInboxSeqId() > 0 {
		m.Source = &pb.Source{Timeline: m.Timeline, SeqId: m.SeqId, Digest: m.Digest}
		m.Timeline = p.inbox.id
		m.SeqId = echo.GetInboxSeqId()
		m.Digest = echo.GetInboxDigest()
	}
	p.takeStreamed(m, time.Now())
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
		if !p.isOwn(m.GetSender()) {
			if t.foreign = seq; !p.link.crowded {
				t.awaited = seq
			}
		}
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
	return arrival{member{p.number, t.conversation}, m.GetMessageId(), seq, m.GetPayload(), t.read >= seq}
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
