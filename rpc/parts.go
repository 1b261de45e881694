package rpc

import (
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tidemark"
)

// MaxRequestParts bounds the messages within one request. An empty one takes two bytes on the wire and some hundred
// in memory, so the limits of the API come too late: they are checked after decoding. The largest valid request, a
// TailRequest with all its digests, has half as many.
const MaxRequestParts = 1 << 17

// ErrTooManyParts refuses a request beyond MaxRequestParts.
var ErrTooManyParts = tidemark.Invalid("request", "has more than %d messages in it", MaxRequestParts)

// HasTooManyParts reports whether an encoded request of a type is beyond MaxRequestParts. It allocates nothing.
func HasTooManyParts(encoded []byte, of protoreflect.MessageDescriptor) bool {
	return len(encoded) > 2*MaxRequestParts && countParts(encoded, of) > MaxRequestParts
}

// countParts stops at what cannot be decoded. No type of the API contains itself, which bounds the recursion.
func countParts(encoded []byte, of protoreflect.MessageDescriptor) (parts int) {
	for len(encoded) > 0 {
		number, kind, size := protowire.ConsumeField(encoded)
		if size < 0 {
			break
		}
		field := of.Fields().ByNumber(number)
		if kind == protowire.BytesType && field != nil && field.Message() != nil && !field.IsMap() {
			_, _, tag := protowire.ConsumeTag(encoded)
			inner, _ := protowire.ConsumeBytes(encoded[tag:])
			parts += 1 + countParts(inner, field.Message())
		}
		encoded = encoded[size:]
	}
	return parts
}
