package gateway

import (
	"sync"
	"time"

	"github.com/gobwas/ws"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/api/relay"
	pb "tidemark/rpc/tidemarkv1"
)

// messagesField is the number of GatewayFrame.messages, and crowdedField that of TailMessages.crowded.
const messagesField, crowdedField = 16, 3

// page is the content of a frame of messages. It is kept as protobuf, and decoded only for devices that want JSON.
// The garbage of deliveries sets how often a gateway collects, and each collection delays deliveries.
type page struct {
	timeline    tidemark.TimelineID
	first, last tidemark.SeqID
	// appended is the server time of the first message. live says that it is no backlog.
	appended tidemark.Time
	live     bool
	// expiry is when the first of its contents disappears, or zero if all last.
	expiry time.Time
	// compiled is a message of a WebSocket. protobuf is its payload, a GatewayFrame.
	compiled, protobuf []byte

	once    sync.Once
	content *pb.GatewayFrame
	err     error
}

func (p *page) decoded() (*pb.GatewayFrame, error) {
	p.once.Do(func() {
		p.content = &pb.GatewayFrame{}
		p.err = proto.Unmarshal(p.protobuf, p.content)
	})
	return p.content, p.err
}

// excerpt is consecutive messages of a timeline, while a feed offers them. They share the memory of the tail's
// response, so no frame keeps them.
type excerpt struct {
	timeline tidemark.TimelineID
	messages []client.Message
	// encoded is the TailMessages in which the node has sent them, or nil if they differ from that.
	encoded []byte
	// previous is the digest before them, or zero if it is not known.
	previous tidemark.Digest
	live     bool
	// crowded is that of pb.TailMessages.
	crowded bool
	// oldest is the lowest SeqId whose content they may show, or 0 if there are none.
	oldest tidemark.SeqID
	// anonymous is nil until a subscriber of a channel has needed it.
	anonymous *anonymous
}

// excerpt returns messages that continue the feed.
func (f *feed) excerpt(event *client.TailEvent) excerpt {
	e := excerpt{
		timeline: f.upstream.Timeline, messages: event.Messages,
		previous: f.at.digest, live: f.live, oldest: oldestShown(event.Messages),
		crowded: isTrue(event.Encoded, crowdedField),
	}
	if e.previous != (tidemark.Digest{}) { // the node's bytes always have that digest
		e.encoded = event.Encoded
	}
	return e
}

// isTrue reads a bool of an encoded message. It is absent unless it is true.
func isTrue(encoded []byte, number protowire.Number) bool {
	for {
		field, _, n := protowire.ConsumeField(encoded)
		if n < 0 || field == number {
			return n > 0
		}
		encoded = encoded[n:]
	}
}

// end returns the place of the last message.
func (e *excerpt) end() place {
	last := &e.messages[len(e.messages)-1]
	return place{last.SeqID, last.Digest}
}

// part returns the messages between two indexes.
func (e *excerpt) part(from, to int) excerpt {
	part := *e
	part.anonymous = nil
	if part.messages = e.messages[from:to]; to-from < len(e.messages) {
		part.encoded = nil
	}
	if from > 0 {
		part.previous = e.messages[from-1].Digest
	}
	return part
}

// frame returns the messages as the API has them. There must be some.
//
// If one is withheld, the frame only says how far the timeline goes. Devices share a frame, and an older one would keep
// the message without its content. Each device then pulls, and says whether it accepts such a message.
func (e *excerpt) frame() (*frame, error) {
	for i := range e.messages {
		if e.messages[i].Withheld != nil {
			return headFrame(e.timeline, e.messages[len(e.messages)-1].SeqID), nil
		}
	}
	encoded := e.encoded
	if encoded == nil {
		messages, err := relay.Messages(e.messages, e.previous)
		if err != nil {
			return nil, err
		}
		messages.Crowded = e.crowded
		if encoded, err = proto.Marshal(messages); err != nil {
			return nil, err
		}
	}
	const envelope = 8 // the tag and the length
	room := make([]byte, ws.MaxHeaderSize, ws.MaxHeaderSize+envelope+len(encoded))
	room = protowire.AppendBytes(protowire.AppendTag(room, messagesField, protowire.BytesType), encoded)
	first, last := &e.messages[0], &e.messages[len(e.messages)-1]
	return &frame{size: frameOverhead + len(room), page: &page{
		timeline: e.timeline, first: first.SeqID, last: last.SeqID, live: e.live,
		appended: tidemark.Time(first.ServerTime.UnixNano()), expiry: e.expiry(),
		protobuf: room[ws.MaxHeaderSize:], compiled: withHeader(room),
	}}, nil
}

func (e *excerpt) expiry() (first time.Time) {
	for i := range e.messages {
		m := &e.messages[i]
		hasContent := len(m.Payload)+len(m.Attributes)+len(m.Type) > 0
		if hasContent && !m.ExpiresAt.IsZero() && (first.IsZero() || m.ExpiresAt.Before(first)) {
			first = m.ExpiresAt
		}
	}
	return first
}

// hasExpired reports whether the page has content whose timer has run out. The page may be nil.
func (p *page) hasExpired() bool {
	return p != nil && !p.expiry.IsZero() && !time.Now().Before(p.expiry)
}

// frameOrHead is frame for messages that the SDK has decoded, so no error is expected. After one, the device can still
// ask the cluster.
func (e *excerpt) frameOrHead() *frame {
	news, err := e.frame()
	if err != nil {
		return headFrame(e.timeline, e.messages[len(e.messages)-1].SeqID)
	}
	return news
}
