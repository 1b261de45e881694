package device

import (
	"context"

	"google.golang.org/protobuf/proto"

	pb "tidemark/rpc/tidemarkv1"
)

// Conn carries the frames of gateway.proto. One goroutine sends, and one receives.
type Conn interface {
	Send(context.Context, *pb.DeviceFrame) error
	Receive(context.Context) (*pb.GatewayFrame, error)
	Close()
}

// Dialer opens a connection. It lasts no longer than ctx.
type Dialer func(context.Context) (Conn, error)

// Conn2 is a Conn that may speak version 2 of the protocol. A wrapper that embeds only Conn speaks version 1.
type Conn2 interface {
	Conn
	// UseVersion2 reports whether the gateway has agreed to it. Call it before the hello. From then on a frame may have
	// others in Frames, in both directions.
	UseVersion2() bool
}

// offersVersion2 is a key of the context, which reaches a transport through the Dialers that wrap it.
type offersVersion2 struct{}

// partRead is a key of the context of Receive. A transport calls its func() when a part of a frame has come.
type partRead struct{}

// Negotiate opens a connection as a Device does, and reports whether it speaks version 2. Calling the Dialer itself
// gives one of version 1.
func (d Dialer) Negotiate(ctx context.Context) (conn Conn, version2 bool, err error) {
	if conn, err = d(context.WithValue(ctx, offersVersion2{}, true)); err != nil {
		return nil, false, err
	}
	able, ok := conn.(Conn2)
	return conn, ok && able.UseVersion2(), nil
}

// Version1 returns a Dialer that does not offer version 2.
func (d Dialer) Version1() Dialer {
	return func(ctx context.Context) (Conn, error) { return d(context.WithValue(ctx, offersVersion2{}, false)) }
}

// These bound the frames that pack joins. A gateway takes twice as much.
const maxPackedBytes, maxPacked = 256 << 10, 32

// pack joins frames of version 2 into as few as the protocol allows. It does not change them.
func pack(frames []*pb.DeviceFrame) (packed []*pb.DeviceFrame) {
	var head *pb.DeviceFrame
	size := 0
	for _, f := range frames {
		size += proto.Size(f)
		joins := head != nil && (head.Request != nil || head.Id == 0) && len(head.Frames) < maxPacked &&
			size <= maxPackedBytes && f.Request != nil && f.Report == nil && f.History == nil && len(f.Frames) == 0
		switch {
		case !joins:
			head, size = proto.CloneOf(f), proto.Size(f)
			packed = append(packed, head)
		case head.Request == nil: // a report rides on the request after it
			proto.Merge(head, f)
		default:
			head.Frames = append(head.Frames, f)
		}
	}
	return packed
}

// unpack returns the frames that have come as one.
func unpack(f *pb.GatewayFrame) []*pb.GatewayFrame {
	if len(f.GetFrames()) > 0 {
		return f.GetFrames()
	}
	return []*pb.GatewayFrame{f}
}
