package main

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/api/relay"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	packets, payloadBytes = 100, 200
	burst                 = 500 * time.Millisecond
	// bitsPerSecond holds for each direction. The packets alone take about a quarter of it.
	bitsPerSecond = 2_000_000
	screen        = "conv/1"
)

var epoch = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// link is a server and the way to one receiver, in virtual time. Only the way takes time: neither end does.
type link struct {
	roundTrip time.Duration
	receiver  receiver
	// messages are those that the server has.
	messages []*pb.Message

	now time.Duration
	// agenda is sorted by time.
	agenda []appointment
	// upFree and downFree are when each direction has sent what waits for it.
	upFree, downFree time.Duration
	// bytes counts both directions, but no packet that is lost.
	bytes, pulls int
	// shown counts the messages on the screen. first is when the first packet came, and last when the screen was full.
	shown       uint64
	first, last time.Duration
	err         error
}

type appointment struct {
	at time.Duration
	do func()
}

// receiver is a client under test. It calls send and show.
type receiver interface {
	connect(*link)
	receive(*pb.GatewayFrame)
}

func (l *link) at(at time.Duration, do func()) {
	place, _ := slices.BinarySearchFunc(l.agenda, at, func(a appointment, at time.Duration) int {
		if a.at <= at {
			return -1
		}
		return 1
	})
	l.agenda = slices.Insert(l.agenda, place, appointment{at, do})
}

func (l *link) runUntilIdle() {
	for len(l.agenda) > 0 && l.err == nil {
		next := l.agenda[0]
		l.now, l.agenda = next.at, l.agenda[1:]
		next.do()
	}
}

func (l *link) carry(free *time.Duration, frame proto.Message, arrive func()) {
	size := proto.Size(frame)
	l.bytes += size
	*free = max(*free, l.now) + time.Duration(size)*8*time.Second/bitsPerSecond
	l.at(*free+l.roundTrip/2, arrive)
}

func (l *link) push(f *pb.GatewayFrame) {
	l.carry(&l.downFree, f, func() {
		if l.first == 0 && f.GetMessages() != nil {
			l.first = l.now
		}
		l.receiver.receive(f)
	})
}

func (l *link) send(f *pb.DeviceFrame) { l.carry(&l.upFree, f, func() { l.push(l.answer(f)) }) }

func (l *link) show(m *pb.Message) {
	if l.shown, l.last = l.shown+1, l.now; m.GetSeqId() != l.shown {
		l.err = fmt.Errorf("message %d is shown at place %d", m.GetSeqId(), l.shown)
	}
}

func (l *link) answer(f *pb.DeviceFrame) *pb.GatewayFrame {
	answer := &pb.GatewayFrame{Id: f.GetId(), Content: &pb.GatewayFrame_Done{Done: &pb.Done{}}}
	history := &pb.History{ClusterId: "0b9c1d52-5f0e-4c52-9d7e-6a3f8f1c2b44", Epoch: 1}
	switch {
	case f.GetAck() != nil:
		answer.Content = &pb.GatewayFrame_Ack{Ack: &pb.AckResponse{}}
	case f.GetListCursors() != nil:
		var cursors []*pb.Cursor
		for _, id := range f.GetListCursors().GetTimelines() {
			c := &pb.Cursor{Timeline: id, Preview: &pb.Preview{}}
			if id == screen {
				c.LastSeqId = uint64(len(l.messages))
			}
			cursors = append(cursors, c)
		}
		answer.Content = &pb.GatewayFrame_ListCursors{
			ListCursors: &pb.ListCursorsResponse{Cursors: cursors, History: history},
		}
	case f.GetSync() != nil:
		l.pulls++
		answer.Content = &pb.GatewayFrame_Sync{
			Sync: &pb.SyncResponse{Timelines: []*pb.SyncTimeline{l.pulled(f.GetSync().GetHave()[0])}, History: history},
		}
	}
	return answer
}

func (l *link) pulled(have *pb.SyncPosition) *pb.SyncTimeline {
	part := &pb.SyncTimeline{Timeline: &pb.Timeline{Timeline: screen, FirstSeqId: 1, LastSeqId: packets}}
	for _, m := range l.messages[have.GetAfterSeqId():] {
		if len(have.GetOnly()) == 0 || slices.ContainsFunc(have.GetOnly(), func(i *pb.SeqInterval) bool {
			return i.GetFirst() <= m.GetSeqId() && m.GetSeqId() <= i.GetLast()
		}) {
			part.Messages = append(part.Messages, m)
		}
	}
	return part
}

// play pushes each message at a random moment of the burst, unless it is lost. The server has all of them from the
// start. A head follows the burst, as from a gateway: no client could otherwise notice that the last one is lost.
func (l *link) play(messages []*pb.Message, lostPercent int, random *rand.Rand) error {
	l.receiver.connect(l)
	l.runUntilIdle()
	l.messages, l.bytes = messages, 0
	for _, i := range random.Perm(packets)[packets*lostPercent/100:] {
		l.at(l.now+time.Duration(random.Int64N(int64(burst))), func() { l.push(packetOf(messages[i])) })
	}
	head := &pb.GatewayFrame_Head{Head: &pb.TimelineMark{Timeline: screen, SeqId: packets}}
	l.at(l.now+burst, func() { l.push(&pb.GatewayFrame{Content: head}) })
	if l.runUntilIdle(); l.err == nil && l.shown != packets {
		return fmt.Errorf("only %d messages are shown", l.shown)
	}
	return l.err
}

func packetOf(m *pb.Message) *pb.GatewayFrame {
	return &pb.GatewayFrame{Content: &pb.GatewayFrame_Messages{Messages: &pb.TailMessages{Messages: []*pb.Message{m}}}}
}

// conversation returns messages with the digests that a cluster would give them.
func conversation() ([]*pb.Message, error) {
	messages, digest := make([]client.Message, packets), tidemark.InitialDigest(screen)
	for i := range messages {
		m := &messages[i]
		m.SeqID, m.ServerTime, m.Draft = tidemark.SeqID(i+1), epoch, client.Draft{
			Timeline: screen, ID: tidemark.MessageID(fmt.Sprintf("%036d", i)), Sender: "bob#phone", Type: "text",
			Payload: make([]byte, payloadBytes), ClientTime: epoch,
		}
		draft, err := m.Tidemark()
		if err != nil {
			return nil, err
		}
		entry := tidemark.Message{Draft: draft, SeqID: m.SeqID, ServerTime: tidemark.Time(epoch.UnixNano())}
		digest = entry.ChainDigest(digest)
		m.Digest = digest
	}
	page, err := relay.Messages(messages, tidemark.Digest{})
	return page.GetMessages(), err
}
