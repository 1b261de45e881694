package rpc

import (
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tidemark/internal/api/requests"
	"tidemark/internal/overload"
)

// MaxRequestParts bounds the messages within one request. MaxItemValues bounds the values in the lists and maps of a
// request, or of one item of it. MaxRequestValues bounds them in all items together.
const (
	MaxRequestParts  = requests.MaxRequestParts
	MaxItemValues    = requests.MaxItemValues
	MaxRequestValues = requests.MaxRequestValues
)

// ErrTooManyParts refuses a request beyond MaxRequestParts.
var ErrTooManyParts = requests.ErrTooManyParts

// TooManyValues returns the error for a request that passes MaxItemValues or MaxRequestValues in a field.
func TooManyValues(field string) error { return requests.TooManyValues(field) }

// HasTooManyParts reports whether CheckParts refuses a request.
func HasTooManyParts(encoded []byte, of protoreflect.MessageDescriptor) bool {
	return CheckParts(encoded, of) != nil
}

// CheckParts returns an error that wraps tidemark.ErrInvalid if an encoded request of a type is beyond
// MaxRequestParts, MaxItemValues or MaxRequestValues. It decodes nothing, and allocates only the error.
func CheckParts(encoded []byte, of protoreflect.MessageDescriptor) error {
	return requests.CheckParts(encoded, of)
}

// CheckSize refuses a request that is larger than a node receives by gRPC. The error wraps tidemark.ErrInvalid, and
// names the payload if that is the cause.
func CheckSize(request proto.Message) error { return requests.CheckSize(request) }

// ClassOf returns the class of a method, given as /PACKAGE.SERVICE/METHOD.
func ClassOf(fullMethod string) overload.Class { return requests.ClassOf(fullMethod) }
