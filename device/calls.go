package device

import (
	"context"
	"errors"
	"fmt"

	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/device/internal/link"
	pb "tidemark/rpc/tidemarkv1"
)

// maxCallBytes is a gateway's bound on a frame, less room for the id.
const maxCallBytes = 512<<10 - 16

// Refusal is the error of a request that the gateway has answered with a problem.
type Refusal struct{ *pb.Problem }

func (r Refusal) Error() string { return r.GetTitle() + ": " + r.GetDetail() }

// Is matches tidemark.ErrInvalid, whichever side has found the input bad.
func (r Refusal) Is(target error) bool {
	return target == tidemark.ErrInvalid && r.GetTitle() == invalidArgument
}

const invalidArgument = "INVALID_ARGUMENT"

// connection returns the present session, or why there is none.
func (d *Device) connection() (*session, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.halted != nil && d.ctx.Err() == nil {
		return nil, fmt.Errorf("%w: %w", ErrOffline, d.halted)
	}
	if d.session == nil {
		return nil, ErrOffline
	}
	return d.session, nil
}

// Call sends a request that is not stored, such as a list of cursors, and returns its answer. It sets the
// id. It fails with ErrOffline unless there is a connection, and that lasts. A request for which a gateway would end
// the connection fails with tidemark.ErrInvalid, and is not sent.
func (d *Device) Call(ctx context.Context, request *pb.DeviceFrame) (*pb.GatewayFrame, error) {
	s, err := d.connection()
	if invalid := validateCall(request, s == nil || s.version2); invalid != nil {
		return nil, invalid
	}
	if err != nil {
		return nil, err
	}
	// The gateway takes the answers to these for all that the session needs to know, but the replica does not get them.
	if request.GetUpdateDialogs() != nil || request.GetSyncDialogs() != nil || request.GetUpdateBlocks() != nil ||
		request.GetAck().GetReader() == d.options.User {
		defer d.resync()
	}
	d.sendWithMarks(s) // the request may depend on them
	return s.call(ctx, request)
}

func validateCall(f *pb.DeviceFrame, version2 bool) error {
	switch {
	case f.GetRequest() == nil || f.GetHello() != nil:
		return tidemark.Invalid("request", "is required, and must not be a hello")
	case len(f.GetFrames()) > 0 || f.GetReport() != nil || f.GetHistory() != nil || f.GetAfter() != 0 ||
		f.GetAcceptEcho():
		return tidemark.Invalid("request", "must leave frames, report, history, after and accept_echo to the device")
	case f.GetOpen() != nil && !version2:
		return tidemark.Invalid("open", "needs version 2 of the protocol")
	case proto.Size(f) > maxCallBytes:
		return tidemark.Invalid("request", "has %d bytes; limit is %d", proto.Size(f), maxCallBytes)
	}
	if _, err := proto.Marshal(f); err != nil {
		return tidemark.Invalid("request", "cannot be encoded: %v", err)
	}
	return nil
}

// Search finds messages that the user may read, by way of the gateway. Its error may be a Refusal, or one of Call. It
// wraps errors.ErrUnsupported if the gateway has no search server.
func (d *Device) Search(ctx context.Context, request *pb.SearchRequest) (*pb.SearchResponse, error) {
	if request == nil {
		return nil, tidemark.Invalid("request", "is required")
	}
	if s, _ := d.connection(); s != nil && !s.searches {
		return nil, fmt.Errorf("%w: search needs a gateway that was started with --search", errors.ErrUnsupported)
	}
	f, err := d.Call(ctx, &pb.DeviceFrame{Request: &pb.DeviceFrame_Search{Search: request}})
	if err == nil && f.GetSearch() == nil {
		err = Refusal{f.GetProblem()}
	}
	return f.GetSearch(), err
}

// mayPass reports whether an answer is a failure that may go away by itself.
func mayPass(answer *pb.GatewayFrame) bool {
	return answer.GetProblem() != nil && link.MayPass(answer.GetProblem())
}

func cursorsFrame(request *pb.ListCursorsRequest) *pb.DeviceFrame {
	return &pb.DeviceFrame{Request: &pb.DeviceFrame_ListCursors{ListCursors: request}}
}
