package gateway

import (
	"sync"

	"github.com/gobwas/ws"
	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/api/relay"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/rpc/web"
)

// frame is something to send. Many sessions may share one: each encoding is made once, by the first that needs it.
// It must not be changed.
type frame struct {
	// content is nil for a control frame of a WebSocket, whose encodings are given.
	content *pb.GatewayFrame
	// size is about the memory that the frame holds.
	size int
	// appended is the server time of the first message. live says that it is no backlog.
	appended tidemark.Time
	live     bool
	// oldest is the lowest SeqId whose content the frame may show, or 0 if it has no messages.
	oldest tidemark.SeqID

	encodings [encodings]struct {
		once  sync.Once
		parts [][]byte
		err   error
	}
}

type encoding uint8

const (
	// asProtobuf and asJSON are one whole message of a WebSocket, with its header.
	asProtobuf encoding = iota
	asJSON
	// These are the same with permessage-deflate.
	asDeflatedProtobuf
	asDeflatedJSON
	// asEvents is the JSON of each message in the frame.
	asEvents
	encodings
)

func (e encoding) isText() bool     { return e == asJSON || e == asDeflatedJSON }
func (e encoding) isDeflated() bool { return e == asDeflatedProtobuf || e == asDeflatedJSON }

// frameOverhead is about what an empty frame takes.
const frameOverhead = 512

func newFrame(content *pb.GatewayFrame) *frame {
	return &frame{content: content, size: frameOverhead + proto.Size(content)}
}

// followed returns the timeline whose subscription the frame belongs to, or "". The end of one does not count.
func (f *frame) followed() string {
	switch content := f.content.GetContent().(type) {
	case *pb.GatewayFrame_Messages:
		return content.Messages.GetMessages()[0].GetTimeline()
	case *pb.GatewayFrame_Signal:
		return content.Signal.GetTimelines()[0]
	case *pb.GatewayFrame_CaughtUp:
		return content.CaughtUp.GetTimeline()
	case *pb.GatewayFrame_Head:
		return content.Head.GetTimeline()
	case *pb.GatewayFrame_Trimmed:
		return content.Trimmed.GetTimeline()
	}
	return ""
}

// watched returns the timeline whose watch the frame may belong to, or "".
func (f *frame) watched() string {
	if presence := f.content.GetPresence(); presence != nil {
		return tidemark.PresencePrefix + presence.GetUser()
	}
	return f.content.GetReceipt().GetTimeline()
}

// isNews reports whether the gateway sends the frame on its own authority, and not as an answer of the cluster.
func (f *frame) isNews() bool { return f.followed() != "" || f.watched() != "" }

// controlFrame returns a frame of the WebSocket protocol itself.
func controlFrame(code ws.OpCode, payload []byte) *frame {
	f := &frame{size: frameOverhead}
	for i := range f.encodings {
		e := &f.encodings[i]
		e.once.Do(func() { e.parts, e.err = compile(ws.NewFrame(code, true, payload)) })
	}
	return f
}

func compile(f ws.Frame) ([][]byte, error) {
	compiled, err := ws.CompileFrame(f)
	return [][]byte{compiled}, err
}

func (f *frame) encoded(as encoding) ([][]byte, error) {
	e := &f.encodings[as]
	e.once.Do(func() { e.parts, e.err = f.encode(as) })
	return e.parts, e.err
}

func (f *frame) encode(as encoding) (parts [][]byte, err error) {
	if as == asEvents {
		for _, message := range f.content.GetMessages().GetMessages() {
			data, err := web.ToJSON(message)
			if err != nil {
				return nil, err
			}
			parts = append(parts, data)
		}
		return parts, nil
	}
	code, marshal := ws.OpBinary, proto.Marshal
	if as.isText() {
		code, marshal = ws.OpText, web.ToJSON
	}
	payload, err := marshal(f.content)
	if err != nil {
		return nil, err
	}
	if !as.isDeflated() || len(payload) < leastDeflated {
		return compile(ws.NewFrame(code, true, payload))
	}
	deflated := ws.NewFrame(code, true, deflate(payload))
	deflated.Header.Rsv = ws.Rsv(true, false, false)
	return compile(deflated)
}

// messagesFrame returns messages as the API has them. previous is the digest before them, or zero if it is not known.
func messagesFrame(messages []client.Message, previous tidemark.Digest) (*frame, error) {
	page, err := relay.Messages(messages, previous)
	if err != nil {
		return nil, err
	}
	f := newFrame(&pb.GatewayFrame{Content: &pb.GatewayFrame_Messages{Messages: page}})
	f.appended = tidemark.Time(messages[0].ServerTime.UnixNano())
	f.oldest = oldestShown(messages)
	return f, nil
}

// signalFrame names only one of the signal's timelines: the others are not for its devices to know.
func signalFrame(id tidemark.TimelineID, s *pb.SignalRequest) *frame {
	return newFrame(&pb.GatewayFrame{Content: &pb.GatewayFrame_Signal{Signal: &pb.SignalRequest{
		Timelines: []string{string(id)}, Sender: s.GetSender(), Type: s.GetType(), Payload: s.GetPayload(),
	}}})
}

func markOf(id tidemark.TimelineID, seq tidemark.SeqID) *pb.TimelineMark {
	return &pb.TimelineMark{Timeline: string(id), SeqId: uint64(seq)}
}

func caughtUpFrame(id tidemark.TimelineID, last tidemark.SeqID) *frame {
	return newFrame(&pb.GatewayFrame{Content: &pb.GatewayFrame_CaughtUp{CaughtUp: markOf(id, last)}})
}

func headFrame(id tidemark.TimelineID, last tidemark.SeqID) *frame {
	return newFrame(&pb.GatewayFrame{Content: &pb.GatewayFrame_Head{Head: markOf(id, last)}})
}

func trimmedFrame(id tidemark.TimelineID, first tidemark.SeqID) *frame {
	return newFrame(&pb.GatewayFrame{Content: &pb.GatewayFrame_Trimmed{Trimmed: markOf(id, first)}})
}
