// Package requests has what every server checks of a request before it acts on it: its size, the number of its parts,
// and its class of overload.
package requests

import (
	"fmt"

	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/rpc/tidemarkv1"
)

// MaxBytes bounds one request as it is received: the largest batch, and for each of its messages
// the names and the encoding that MaxBatchBytes does not count.
const MaxBytes = tidemark.MaxBatchBytes + tidemark.MaxBatchMessages*(tidemark.MaxTimelineIDBytes+256) + 1<<20

// CheckSize refuses a request that is larger than a node receives by gRPC. A server that forwards requests calls it
// first, because the refusal of gRPC names no field and has the code of an overload. The error wraps
// tidemark.ErrInvalid, and names the payload if that is the cause.
func CheckSize(request proto.Message) error {
	size := proto.Size(request)
	if size <= MaxBytes {
		return nil
	}
	field, bytes, limit := "payload", 0, tidemark.MaxPayloadBytes
	switch request := request.(type) {
	case *tidemarkv1.AppendRequest:
		bytes = len(request.GetPayload())
	case *tidemarkv1.ReviseRequest:
		field = "content.payload"
		bytes = len(request.GetContent().GetPayload())
	case *tidemarkv1.SignalRequest:
		bytes = len(request.GetPayload())
		limit = tidemark.MaxSignalBytes
	case *tidemarkv1.AppendBatchRequest:
		for i, item := range request.GetItems() {
			if len(item.GetPayload()) > bytes {
				field = fmt.Sprintf("items[%d].payload", i)
				bytes = len(item.GetPayload())
			}
		}
	}
	if bytes > limit {
		return tidemark.Invalid(field, "has %d bytes; limit is %d bytes", bytes, limit)
	}
	return tidemark.Invalid("request", "has %d bytes; limit is %d bytes", size, MaxBytes)
}
