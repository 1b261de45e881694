package gateway

import (
	"bytes"
	"cmp"
	"sync"
	"sync/atomic"

	"github.com/gobwas/ws"
	"google.golang.org/protobuf/proto"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/rpc/web"
)

// frame is something to send. Many sessions may share one: each encoding is made once, by the first that needs it.
// It must not be changed.
type frame struct {
	// A frame of messages has a page in place of content, and an envelope has parts. A control frame of a WebSocket has
	// none of these, and its encodings are given.
	content *pb.GatewayFrame
	page    *page
	parts   []*frame
	// echoed is the page that an answer stands for, or nil. plain is then the answer without its echo.
	echoed *page
	plain  *frame
	// gap is set in place of all these if the frame stands for reactions that the writer has yet to read.
	gap *gap
	// size is about the memory that the frame holds.
	size int
	// holders counts the sessions that have queued the frame.
	holders atomic.Int64

	encodings [encodings]struct {
		once sync.Once
		// inflated is the size of the payload if parts has it compressed, and otherwise 0.
		inflated int32
		parts    [][]byte
		err      error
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
	if f.page != nil {
		return string(f.page.timeline)
	}
	switch content := f.content.GetContent().(type) {
	case *pb.GatewayFrame_Signal:
		return content.Signal.GetTimelines()[0]
	case *pb.GatewayFrame_CaughtUp:
		return content.CaughtUp.GetTimeline()
	case *pb.GatewayFrame_Reacted:
		return content.Reacted.GetTimeline()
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
	if merged := f.content.GetReceipts().GetReceipts(); len(merged) > 0 {
		return merged[0].GetTimeline()
	}
	return cmp.Or(f.content.GetReceipt().GetTimeline(), f.content.GetReceiptCounts().GetTimeline())
}

// isNews reports whether the gateway sends the frame on its own authority, and not as an answer of the cluster.
func (f *frame) isNews() bool { return f.gap != nil || f.followed() != "" || f.watched() != "" }

// isOfTransport reports whether the frame is a control frame of a WebSocket, or the heartbeat of an event stream.
func (f *frame) isOfTransport() bool {
	return f.page == nil && f.parts == nil && f.content.GetContent() == nil
}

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

// decoded returns the content of any frame.
func (f *frame) decoded() (*pb.GatewayFrame, error) {
	if f.page != nil {
		return f.page.decoded()
	}
	return f.content, nil
}

// payload returns the frame as JSON, or else as protobuf.
func (f *frame) payload(text bool) ([]byte, error) {
	if f.parts != nil {
		return appendEnvelope(make([]byte, 0, f.size), f.parts, text)
	}
	if f.page != nil && !text {
		return f.page.protobuf, nil
	}
	content, err := f.decoded()
	switch {
	case err != nil:
		return nil, err
	case text:
		return web.ToJSON(content)
	}
	return proto.Marshal(content)
}

// sharedPayload takes the payload from the frame's message for WebSockets, so all sessions share one encoding.
func (f *frame) sharedPayload(text bool) ([]byte, error) {
	as := asProtobuf
	if text {
		as = asJSON
	}
	parts, err := f.encoded(as)
	if err != nil {
		return nil, err
	}
	header, err := ws.ReadHeader(bytes.NewReader(parts[0]))
	return parts[0][ws.HeaderSize(header):], err
}

func (f *frame) events() (parts [][]byte, err error) {
	content, err := f.decoded()
	if err != nil {
		return nil, err
	}
	for _, message := range content.GetMessages().GetMessages() {
		data, err := web.ToJSON(message)
		if err != nil {
			return nil, err
		}
		parts = append(parts, data)
	}
	return parts, nil
}

func (f *frame) encode(as encoding) ([][]byte, error) {
	code := ws.OpBinary
	switch {
	case as == asEvents:
		return f.events()
	case as == asProtobuf && f.page != nil:
		return [][]byte{f.page.compiled}, nil
	case as == asProtobuf && f.parts == nil:
		return f.compileProtobuf()
	case as.isText():
		code = ws.OpText
	}
	payload, err := f.payload(as.isText())
	if err != nil {
		return nil, err
	}
	if !as.isDeflated() || len(payload) < leastDeflated {
		return compile(ws.NewFrame(code, true, payload))
	}
	f.encodings[as].inflated = int32(len(payload))
	deflated := ws.NewFrame(code, true, deflate(payload))
	deflated.Header.Rsv = ws.Rsv(true, false, false)
	return compile(deflated)
}

// compileProtobuf encodes the content behind room for its header, which spares a copy.
func (f *frame) compileProtobuf() ([][]byte, error) {
	room := make([]byte, ws.MaxHeaderSize, ws.MaxHeaderSize+f.size-frameOverhead)
	encoded, err := proto.MarshalOptions{UseCachedSize: true}.MarshalAppend(room, f.content) // newFrame has measured it
	if err != nil {
		return nil, err
	}
	return [][]byte{withHeader(encoded)}, nil
}

// withHeader returns the binary message of a WebSocket whose payload follows ws.MaxHeaderSize free bytes.
func withHeader(b []byte) []byte {
	header := ws.Header{Fin: true, OpCode: ws.OpBinary, Length: int64(len(b) - ws.MaxHeaderSize)}
	compiled := b[ws.MaxHeaderSize-ws.HeaderSize(header):]
	_ = ws.WriteHeader(bytes.NewBuffer(compiled[:0]), header) // a buffer takes everything
	return compiled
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
