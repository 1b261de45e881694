package gateway

import (
	"bytes"
	"sync"

	"github.com/gobwas/ws"
	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/api/coder"
	"tidemark/internal/api/wire"
	pb "tidemark/rpc/tidemarkv1"
)

// The numbers of GatewayFrame.messages and TailMessages.previous_digest.
const messagesField, previousDigestField = 16, 2

// page is the content of a frame of messages. It is kept as protobuf, and decoded only for devices that want JSON.
// The garbage of deliveries sets how often a gateway collects, and each collection delays deliveries.
type page struct {
	timeline    tidemark.TimelineID
	first, last tidemark.SeqID
	// appended is the server time of the first message. live says that it is no backlog.
	appended tidemark.Time
	live     bool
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
	messages []tidemark.Message
	// previous is the digest before them, or zero if it is not known.
	previous tidemark.Digest
	live     bool
	// oldest is the lowest SeqId whose content they may show, or 0 if there are none.
	oldest tidemark.SeqID
}

// excerpt returns messages that continue the feed.
func (f *feed) excerpt(messages []client.Message) (excerpt, error) {
	e := excerpt{
		timeline: f.upstream.Timeline, messages: make([]tidemark.Message, len(messages)),
		previous: f.at.digest, live: f.live, oldest: oldestShown(messages),
	}
	for i := range messages {
		m := &messages[i]
		draft, err := m.Tidemark()
		if err != nil {
			return excerpt{}, err
		}
		e.messages[i] = tidemark.Message{
			Draft: draft, SeqID: m.SeqID, ServerTime: tidemark.Time(m.ServerTime.UnixNano()), Digest: m.Digest,
			Source: m.Source, Revision: m.Revision, Revises: m.Revises, Silent: m.Silent,
		}
	}
	return e, nil
}

// frame returns the messages as the API has them. There must be some.
func (e *excerpt) frame() *frame {
	const envelope = 16 // the tags and lengths of the two fields
	size := wire.MessagesSize(e.messages) + len(e.previous) + envelope
	c := coder.Coder{Out: make([]byte, ws.MaxHeaderSize, ws.MaxHeaderSize+size)}
	messages := c.Enter(messagesField, size)
	c.Out = wire.AppendMessages(c.Out, wire.TailPageMessages, e.messages)
	if e.previous != (tidemark.Digest{}) {
		coder.PutBytes(&c, previousDigestField, e.previous[:])
	}
	c.Close(messages)

	protobuf := c.Out[ws.MaxHeaderSize:]
	header := ws.Header{Fin: true, OpCode: ws.OpBinary, Length: int64(len(protobuf))}
	compiled := c.Out[ws.MaxHeaderSize-ws.HeaderSize(header):]
	_ = ws.WriteHeader(bytes.NewBuffer(compiled[:0]), header) // a buffer takes everything
	return &frame{size: frameOverhead + len(protobuf), page: &page{
		timeline: e.timeline, first: e.messages[0].SeqID, last: e.messages[len(e.messages)-1].SeqID,
		appended: e.messages[0].ServerTime, live: e.live, compiled: compiled, protobuf: protobuf,
	}}
}
