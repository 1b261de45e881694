package rpc

import (
	"context"
	"slices"

	"google.golang.org/grpc"
	"google.golang.org/grpc/mem"
	"google.golang.org/grpc/metadata"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/api/requests"
	"tidemark/internal/api/wire"
	"tidemark/rpc/service"
	"tidemark/rpc/tidemarkv1"
)

// appendServer is the server's side of one AppendStream.
type appendServer = grpc.BidiStreamingServer[tidemarkv1.AppendStreamRequest, tidemarkv1.AppendStreamResponse]

// AppendStream implements tidemarkv1.TimelineServiceServer. If another node leads, nothing was received
// yet, and the whole stream is passed on.
func (s *Server) AppendStream(stream appendServer) error {
	ctx := callContext(stream.Context())
	err := s.service.AppendStream(ctx, &appendClient{stream: stream, framed: takesFrames(stream.Context())})
	return s.relayStream(ctx, "AppendStream", err, func(to *grpc.ClientConn) error { return s.relay(stream, to) })
}

// frames is the metadata of a side that understands frames.
var frames = metadata.Pairs(wire.FramesKey, wire.FramesVersion)

// hasFrames reports whether the other side understands frames.
func hasFrames(md metadata.MD) bool {
	return slices.Contains(md.Get(wire.FramesKey), wire.FramesVersion)
}

// takesFrames reports whether the client of a stream understands frames.
func takesFrames(ctx context.Context) bool {
	return slices.Contains(metadata.ValueFromIncomingContext(ctx, wire.FramesKey), wire.FramesVersion)
}

// appendClient is the service.AppendClient of a gRPC stream.
type appendClient struct {
	stream appendServer
	// framed says that the client understands frames.
	framed bool

	// The fields below belong to the goroutine that receives.

	announced bool
	received  service.StreamedAppend
	// commands are the rest of a frame.
	commands [][]byte
	decoder  fsm.AppendDecoder
	// decoded is an append that decoder has not decoded.
	decoded fsm.Append

	// replies belongs to the goroutine that answers.
	replies appendReplies
}

// Receive implements service.AppendClient.
func (c *appendClient) Receive() (*service.StreamedAppend, error) {
	r := &c.received
	if len(c.commands) > 0 {
		*r = service.StreamedAppend{Tag: r.Tag + 1}
		c.takeCommand()
		return r, nil
	}
	if err := c.announce(); err != nil {
		return nil, err
	}
	var request appendRequest
	if err := c.stream.RecvMsg(&request); err != nil {
		return nil, err
	}
	*r = service.StreamedAppend{Tag: request.Tag, Appends: 1, Bytes: request.bytes}
	switch n := len(request.Frame); {
	case request.tooLarge != nil:
		r.Err, r.Last = request.tooLarge, true
	case request.err != nil || n > 0 && request.Append != nil:
		r.Err, r.Last = errUndecodable, true
	case request.unknown != 0:
		r.Err = unknownError(nameOfUnknown(request.unknown))
	case n > tidemark.MaxBatchMessages:
		r.Err, r.Last = service.AtMost("frame.appends", n, tidemark.MaxBatchMessages, "appends"), true
	case n > 0:
		c.commands, r.Appends = request.Frame, int64(n)
		c.takeCommand()
	default:
		c.decoded = fsm.Append{}
		if r.Err = refuseUnknownFields(request.Append); r.Err == nil {
			r.Err = readAppend(request.Append, &c.decoded)
		}
		r.Append, r.Err = &c.decoded, service.Within("append", r.Err)
	}
	return r, nil
}

// announce says before the first answer that the client may send frames.
func (c *appendClient) announce() error {
	if c.announced || !c.framed {
		return nil
	}
	c.announced = true
	return c.stream.SendHeader(frames)
}

// takeCommand makes the next command of the frame the received append. It is proposed as it is if
// every replica can apply it. Other libraries may encode an append in another way; the service then
// encodes it again.
func (c *appendClient) takeCommand() {
	r, command := &c.received, c.commands[0]
	c.commands = c.commands[1:]
	r.More = len(c.commands) > 0
	var err error
	if r.Append, err = c.decoder.Decode(command); err == nil {
		r.Command = command
	} else {
		r.Append = &c.decoded
		err = decodeCommand(command, r.Append)
	}
	if err == nil {
		err = checkTime("client_time", r.Append.Draft.ClientTime)
	}
	if err == nil {
		err = checkTime("expires_at", r.Append.Draft.Timer.At)
	}
	r.Err = service.Within("append", err)
}

// decodeCommand decodes an append that another library has encoded.
func decodeCommand(command []byte, a *fsm.Append) error {
	var decoded wire.Append
	unknown, err := decoded.DecodeCommand(command)
	switch {
	case err != nil:
		return tidemark.Invalid("fields", "cannot be decoded: %v", err)
	case unknown != 0:
		return unknownError(nameOfUnknown(unknown))
	}
	*a = fsm.Append{
		Draft: decoded.Draft, Expected: decoded.Expected, FanOut: decoded.FanOut, AdvanceSender: decoded.AdvanceSender,
		OwnLine: decoded.OwnLine, SkipSet: decoded.SkipSet,
	}
	return nil
}

// Reply implements service.AppendClient.
func (c *appendClient) Reply(tag uint64, w *service.Written[fsm.AppendResult], err error) error {
	if c.framed {
		return c.replyFramed(tag, w, err)
	}
	reply := &tidemarkv1.AppendStreamResponse{Tag: tag}
	if err != nil {
		reply.Outcome = &tidemarkv1.AppendStreamResponse_Error{Error: toItem(err)}
	} else {
		reply.Outcome = &tidemarkv1.AppendStreamResponse_Response{Response: toAppended(&w.Result, w.Position)}
	}
	return c.stream.Send(reply)
}

// maxReplies bounds the answers in one response.
const maxReplies = 1024

// replyFramed adds the answer to those with the tags before it.
func (c *appendClient) replyFramed(tag uint64, w *service.Written[fsm.AppendResult], err error) error {
	r := &c.replies
	n := len(r.Outcomes)
	elsewhere := err == nil && w.Position != r.position // each append gets the position of its own entry
	if n > 0 && (tag != r.Tag+uint64(n) || elsewhere) || n == maxReplies {
		if err := c.Flush(); err != nil {
			return err
		}
	}
	if len(r.Outcomes) == 0 {
		r.Tag = tag
	}
	if err != nil {
		r.Outcomes = append(r.Outcomes, wire.AppendOutcome{Error: toItem(err)})
		return nil
	}
	r.position = w.Position
	serverTime := w.Result.ServerTime
	if serverTime == tidemark.NoTime { // the retry of a trimmed message has none
		serverTime = 0
	}
	r.Outcomes = append(r.Outcomes, wire.AppendOutcome{
		SeqID: w.Result.SeqID, ServerTime: serverTime, Digest: w.Result.Digest, Duplicate: w.Result.Duplicate,
		Inboxes: w.Result.Inboxes, RecipientsVersion: w.Result.RecipientsVersion,
	})
	return nil
}

// Flush implements service.AppendClient.
func (c *appendClient) Flush() error {
	r := &c.replies
	if len(r.Outcomes) == 0 {
		return nil
	}
	if r.position != (tidemark.Position{}) {
		r.Position = r.position.Token()
	}
	err := c.stream.SendMsg(r)
	r.Outcomes = r.Outcomes[:0]
	return err
}

// appendReplies are answers that are sent together.
type appendReplies struct {
	wire.AppendStreamResponse
	// position is that of the newest log entry with one of the answers.
	position tidemark.Position
}

func (r *appendReplies) marshal(pooledCodec) (mem.BufferSlice, error) {
	buffer := wire.Buffers.Get(r.Size())
	encoded, err := r.Encode((*buffer)[:0])
	if err != nil {
		wire.Buffers.Put(buffer)
		return nil, err
	}
	*buffer = encoded
	return mem.BufferSlice{mem.NewBuffer(buffer, wire.Buffers)}, nil
}

// appendRequest is an AppendStreamRequest as it was received.
type appendRequest struct {
	wire.AppendStreamRequest
	bytes int64
	// unknown is the number of a field that this version does not know, or 0.
	unknown int
	// err says that the request cannot be decoded.
	err error
	// tooLarge is why the request was not decoded, or nil.
	tooLarge error
}

// usualFrameBytes is the size up to which a request is decoded without a count of its parts. It cannot have many.
const usualFrameBytes = 2 * requests.MaxRequestParts

var appendStreamRequestType = (*tidemarkv1.AppendStreamRequest)(nil).ProtoReflect().Descriptor()

func (r *appendRequest) unmarshal(data mem.BufferSlice) error {
	buffer := data.MaterializeToBuffer(wire.Buffers)
	defer buffer.Free()
	r.bytes = int64(buffer.Len())
	if buffer.Len() > usualFrameBytes {
		if r.tooLarge = requests.CheckParts(buffer.ReadOnlyData(), appendStreamRequestType); r.tooLarge != nil {
			return nil
		}
	}
	r.unknown, r.err = r.Decode(buffer.ReadOnlyData())
	return nil
}
