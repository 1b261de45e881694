// Package relay turns what the SDK returns into what a device gets.
package relay

import (
	"context"
	"errors"
	"fmt"

	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/api/wire"
	pb "tidemark/rpc/tidemarkv1"
)

// Messages returns messages as the API has them. previous is the digest before them, or zero if it is not known.
func Messages(messages []client.Message, previous tidemark.Digest) (*pb.TailMessages, error) {
	words := make([]tidemark.Message, len(messages))
	for i := range messages {
		m := &messages[i]
		draft, err := m.Tidemark()
		if err != nil {
			return nil, err
		}
		words[i] = tidemark.Message{
			Draft: draft, SeqID: m.SeqID, ServerTime: tidemark.Time(m.ServerTime.UnixNano()), Digest: m.Digest,
			Source: m.Source, Revision: m.Revision, Revises: m.Revises, Silent: m.Silent, Withheld: m.Withheld,
			Thread: m.Thread, Gap: m.Gap,
		}
		if !m.ExpiresAt.IsZero() {
			words[i].ExpiresAt = tidemark.Time(m.ExpiresAt.UnixNano())
		}
	}
	page := &pb.TailMessages{}
	if err := proto.Unmarshal(wire.AppendMessages(nil, wire.TailPageMessages, words), page); err != nil {
		return nil, err
	}
	if previous != (tidemark.Digest{}) {
		page.PreviousDigest = previous[:]
	}
	return page, nil
}

// Accepted returns the context for the call of a frame, with what the frame accepts. It marks an edit as whole,
// because a device has merged it already.
func Accepted(ctx context.Context, request *pb.DeviceFrame) context.Context {
	if request.GetRevise().GetContent() != nil {
		return wire.WithWholeEdit(ctx)
	}
	if !request.GetAcceptWithheld() {
		return ctx
	}
	return metadata.AppendToOutgoingContext(ctx, wire.AcceptKey, wire.AcceptWithheld)
}

// ErrUnreachable stands for a call that no node has answered in time.
var ErrUnreachable = fmt.Errorf("%w that the gateway can reach", tidemark.ErrNoLeader)

// nodeError is an answer of a node within an error of the SDK.
type nodeError interface {
	error
	GRPCStatus() *status.Status
}

// Told returns an error of the SDK without the addresses of nodes, which are not for devices.
func Told(err error) error {
	gaveUp := errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled) ||
		errors.Is(err, client.ErrClosed)
	answer, answered := errors.AsType[nodeError](err)
	switch {
	case err == nil:
		return nil
	case errors.Is(err, tidemark.ErrOutcomeUnknown):
		return tidemark.ErrOutcomeUnknown
	case gaveUp:
		for _, last := range []error{tidemark.ErrOverloaded, tidemark.ErrDiskFull} {
			if errors.Is(err, last) {
				return last
			}
		}
		return ErrUnreachable
	case !answered: // the SDK's own
		return err
	case len(answer.GRPCStatus().Details()) == 0 && errors.Unwrap(answer) != nil: // that of a subscription
		return errors.Unwrap(answer)
	}
	return answer.GRPCStatus().Err()
}
