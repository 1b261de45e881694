package rush

import (
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// kind is that of a request. One of each kind is in flight at a time, except of appending.
type kind int

const (
	appending kind = iota
	subscribing
	unsubscribing
	counting
	pulling
	showing
	ackingRead
	ackingStored
	renewing
	watching
	listingReaders
	signalling
	opening
	confirming
	listingBlocks
	kinds
)

// These are the times and bounds of package device.
const (
	ackDelay                       = 200 * time.Millisecond
	quietOnScreen, quietBackground = 100 * time.Millisecond, 500 * time.Millisecond
	maxSending, maxItems           = 8, 256
	maxPipelined                   = 16
	pullMessages                   = 1000
)

// readersPage is how many cursors the app asks for to show who has read what.
const readersPage = 1000

// request sends what is due, in the order of the device layer.
func (p *phone) request(now time.Time) {
	l := p.link
	if p.keepAlive(now); !l.isDue(l.pausedUntil, now) {
		return
	}
	p.touched = slices.DeleteFunc(p.touched, func(t *thread) bool { return t != p.onScreen && t.atRest() })
	if l.greeted {
		p.follow()
		p.count()
		p.pull(now)
		p.fillScreens()
		p.sendOutbox()
		if !l.version2 {
			p.ackRead()
			p.ackStored(now)
		}
		p.list(now)
		p.listBlocks()
	} else if !l.busy[counting] {
		p.askFirst(now)
	}
	if p.requestForApp(); l.version2 && l.greeted {
		p.awaitConfirmation(now)
		p.report(now)
	}
	l.settling = l.settling && l.owesMarks()
	if len(l.waiting) == 0 { // what has failed is not tried again
		p.failingSince = time.Time{}
	}
}

// pingAt returns when the next ping is due. In version 2, other frames in both directions put it off.
func (l *link) pingAt() time.Time {
	if !l.version2 {
		return l.pingedAt.Add(l.pingInterval)
	}
	busy := min(l.sentAt.Sub(l.pingedAt), l.heardAt.Sub(l.pingedAt), maxPingGap-l.pingInterval)
	return l.pingedAt.Add(max(busy, 0) + l.pingInterval)
}

func (p *phone) keepAlive(now time.Time) {
	l := p.link
	for l.isDue(l.pingAt(), now) {
		p.write(&pb.DeviceFrame{Request: &pb.DeviceFrame_Ping{Ping: &pb.Ping{}}})
		l.pingedAt = now
	}
	if l.renewAt.IsZero() || l.busy[renewing] || !l.isDue(l.pausedUntil, now) || !l.isDue(l.renewAt, now) {
		return
	}
	token, err := p.sign(p.name)
	if err != nil {
		p.fail(err)
		return
	}
	p.ask(&pb.DeviceFrame{Request: &pb.DeviceFrame_Renew{Renew: token}},
		question{kind: renewing, answered: func(f *pb.GatewayFrame) { l.welcomed(f.GetWelcome(), time.Now()) }})
}

// needing returns the threads for a request, by priority and then by id. It returns none while one is in flight.
func (p *phone) needing(k kind, needs func(*thread) bool) (threads []*thread) {
	if p.link.busy[k] {
		return nil
	}
	if p.onScreen != nil && needs(p.onScreen) {
		threads = append(threads, p.onScreen)
	}
	if needs(p.inbox) {
		threads = append(threads, p.inbox)
	}
	for _, t := range p.touched {
		if t != p.onScreen && len(threads) < maxItems && needs(t) {
			threads = append(threads, t)
		}
	}
	return threads
}

// follow subscribes to the inbox and the open conversation, and to nothing else.
func (p *phone) follow() {
	followed := func(t *thread) bool { return t == p.inbox || t == p.onScreen && !p.link.version2 }
	if threads := p.needing(subscribing, func(t *thread) bool { return !t.subscribed && followed(t) }); threads != nil {
		request := &pb.Subscribe{}
		for _, t := range threads {
			if t.subscribed = true; t == p.inbox {
				p.link.streamed = t.complete
			}
			request.Timelines = append(request.Timelines, t.follow())
		}
		p.ask(&pb.DeviceFrame{Request: &pb.DeviceFrame_Subscribe{Subscribe: request}},
			question{kind: subscribing, failed: func() {
				for _, t := range threads {
					t.subscribed = false
				}
			}})
	}
	if p.link.version2 {
		p.openScreen()
		return
	}
	needless := func(t *thread) bool { return t.subscribed && !followed(t) }
	if threads := p.needing(unsubscribing, needless); threads != nil {
		threads[0].subscribed = false
		p.ask(&pb.DeviceFrame{Request: &pb.DeviceFrame_Unsubscribe{Unsubscribe: threads[0].id}},
			question{kind: unsubscribing})
	}
}

func (t *thread) follow() *pb.Follow {
	return &pb.Follow{Timeline: t.id, AfterSeqId: t.complete, Digest: t.digest}
}

func cursorsRequest(reader string, previews bool, timelines ...string) *pb.DeviceFrame {
	request := &pb.ListCursorsRequest{By: &pb.ListCursorsRequest_Reader{Reader: reader}, Timelines: timelines}
	if previews {
		request.WithPreviews = true
		request.MaxBytes = listBytes
	}
	return &pb.DeviceFrame{Request: &pb.DeviceFrame_ListCursors{ListCursors: request}}
}

// count asks for the cursors that are stale, once the cluster has their read marks.
func (p *phone) count() {
	threads := p.needing(counting, func(t *thread) bool { return t.stale && t.read <= t.readAcked })
	if threads == nil {
		return
	}
	var ids []string
	for _, t := range threads {
		if t.unseen == threads[0].unseen {
			ids = append(ids, t.id)
		}
	}
	p.ask(cursorsRequest(p.name, threads[0].unseen, ids...), question{kind: counting, answered: p.takeCursors})
}

// pull asks for what all threads lack, as soon as one of them has waited long enough.
func (p *phone) pull(now time.Time) {
	threads := p.needing(pulling, func(t *thread) bool { return t.announced > t.complete })
	if !slices.ContainsFunc(threads, func(t *thread) bool {
		quiet := quietBackground
		if t == p.onScreen {
			quiet = quietOnScreen
		}
		return p.link.isDue(t.holeSince.Add(quiet), now)
	}) {
		return
	}
	request := &pb.SyncRequest{Reader: p.name, Limit: pullMessages}
	for _, t := range threads {
		have := &pb.SyncPosition{Timeline: t.id, Priority: pb.SyncPriority_SYNC_PRIORITY_LOW}
		switch t {
		case p.onScreen:
			have.Priority = pb.SyncPriority_SYNC_PRIORITY_HIGH
		case p.inbox:
			have.Priority = pb.SyncPriority_SYNC_PRIORITY_NORMAL
		}
		have.Only = []*pb.SeqInterval{{First: t.complete + 1, Last: t.announced}}
		have.Start = &pb.SyncPosition_AfterSeqId{AfterSeqId: t.complete}
		request.Have = append(request.Have, have)
	}
	p.ask(&pb.DeviceFrame{Request: &pb.DeviceFrame_Sync{Sync: request}},
		question{kind: pulling, answered: p.takePulled})
}

// sendOutbox sends the oldest messages that are not in flight: in version 1, only the first of each conversation.
func (p *phone) sendOutbox() {
	pipelines := p.link.version2
	last := map[*thread]uint64{}
	for i, o := range p.outbox {
		if pipelines && i == maxPipelined || !pipelines && len(last) == maxSending {
			return
		}
		after, follows := last[o.thread]
		if o.request == 0 && (pipelines || !follows) {
			p.sendAppend(o, &pb.DeviceFrame{After: after, AcceptEcho: pipelines})
		}
		last[o.thread] = o.request
	}
}

func (p *phone) sendAppend(o *outgoing, frame *pb.DeviceFrame) {
	request := &pb.AppendRequest{
		Timeline: o.thread.id, MessageId: o.id, Sender: p.name + "#" + deviceName, Type: textType, Payload: o.text,
		Attributes: map[string]string{tidemark.SaltAttribute: o.salt}, ClientTime: timestamppb.New(o.due),
		FanOut: &pb.FanOut{Recipients: true},
	}
	frame.Request = &pb.DeviceFrame_Append{Append: request}
	p.ask(frame, question{kind: appending, failed: func() { o.request = 0 }, answered: func(f *pb.GatewayFrame) {
		if p.confirmed(o.id); f.GetEcho() != nil {
			p.takeEcho(request, f)
		}
		p.thread(o.thread.id).announce(f.GetAppend().GetSeqId())
	}})
	o.request = frame.GetId()
}

// confirmed takes a message out of the outbox, if it is there.
func (p *phone) confirmed(id string) {
	p.outbox = slices.DeleteFunc(p.outbox, func(o *outgoing) bool { return o.id == id })
}

func (p *phone) ackRead() {
	if threads := p.needing(ackingRead, func(t *thread) bool { return t.read > t.readAcked }); threads != nil {
		p.ack(ackingRead, p.name, threads)
	}
}

func (p *phone) ackStored(now time.Time) {
	l := p.link
	threads := p.needing(ackingStored, func(t *thread) bool { return t.complete > t.delivered })
	if threads == nil {
		return
	}
	if l.ackAt.IsZero() {
		l.ackAt = now.Add(ackDelay)
	}
	if l.isDue(l.ackAt, now) {
		l.ackAt = time.Time{}
		p.ack(ackingStored, p.name+"#"+deviceName, threads)
	}
}

func (p *phone) ack(k kind, reader string, threads []*thread) {
	request := &pb.AckRequest{Reader: reader, PartialSuccess: true}
	for _, t := range threads {
		item := &pb.AckItem{Timeline: t.id}
		if k == ackingRead {
			item.ReadSeqId = new(t.read)
		} else {
			item.DeliveredSeqId = new(t.complete)
		}
		request.Items = append(request.Items, item)
	}
	p.ask(&pb.DeviceFrame{Request: &pb.DeviceFrame_Ack{Ack: request}}, question{
		kind: k, answered: func(f *pb.GatewayFrame) {
			p.mayAcknowledge(f.GetAck().GetFailed())
			for i, t := range threads {
				t.readAcked = max(t.readAcked, request.Items[i].GetReadSeqId())
				t.delivered = max(t.delivered, request.Items[i].GetDeliveredSeqId())
			}
		},
	})
}

// requestForApp sends what the app adds to the device layer, as examples/chat does.
func (p *phone) requestForApp() {
	l := p.link
	if l.watchDue && !l.busy[watching] {
		l.watchDue = false
		watch := &pb.Watch{Receipts: []string{p.onScreen.id}, MergeReceipts: l.mergesReceipts}
		p.ask(&pb.DeviceFrame{Request: &pb.DeviceFrame_Watch{Watch: watch}},
			question{kind: watching, failed: func() { l.watchDue = true }})
	}
	if l.readersDue && !l.busy[listingReaders] {
		l.readersDue = false
		p.ask(readersRequest(p.onScreen.id), question{kind: listingReaders, answered: func(f *pb.GatewayFrame) {
			for _, c := range f.GetListCursors().GetCursors() {
				p.showTicks(c.GetTimeline(), c)
			}
		}})
	}
	if l.typingDue && !l.busy[signalling] {
		l.typingDue = false
		if request := typingRequest(p.name, p.onScreen.id); !l.version2 {
			p.ask(request, question{kind: signalling})
		} else {
			p.post(request)
		}
	}
}

func readersRequest(timeline string) *pb.DeviceFrame {
	request := &pb.ListCursorsRequest{By: &pb.ListCursorsRequest_Timeline{Timeline: timeline}, PageSize: readersPage}
	return &pb.DeviceFrame{Request: &pb.DeviceFrame_ListCursors{ListCursors: request}}
}

func typingRequest(user, timeline string) *pb.DeviceFrame {
	request := &pb.SignalRequest{Timelines: []string{timeline}, Sender: user, Type: "typing"}
	return &pb.DeviceFrame{Request: &pb.DeviceFrame_Signal{Signal: request}}
}
