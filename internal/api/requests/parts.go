package requests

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

// MaxItemValues bounds the values in the lists and maps of a request, or of one item of it. MaxRequestValues bounds
// them in all items together. The attributes of one message, and of the largest batch, stay below these.
const (
	MaxItemValues    = 1 << 14
	MaxRequestValues = 1 << 20
)

// TooManyValues returns the error for a request that passes MaxItemValues or MaxRequestValues in a field.
func TooManyValues(field string) error {
	return tidemark.Invalid(field, "has too many values; limit is %d in a request or item, and %d in all items",
		MaxItemValues, MaxRequestValues)
}

// CheckParts returns an error that wraps tidemark.ErrInvalid if an encoded request of a type is beyond
// MaxRequestParts, MaxItemValues or MaxRequestValues. It decodes nothing, and allocates only the error.
func CheckParts(encoded []byte, of protoreflect.MessageDescriptor) error {
	if len(encoded) <= MaxItemValues {
		return nil
	}
	var c partCounter
	return c.count(encoded, of, new(int))
}

// MaxDepth is deeper than any valid request. A frame of a device could otherwise contain itself without end.
const MaxDepth = 16

// ErrTooDeep refuses a request beyond MaxDepth.
var ErrTooDeep = tidemark.Invalid("request", "is nested more than %d levels deep", MaxDepth)

type partCounter struct{ parts, values, depth int }

// count stops at what cannot be decoded. inItem has the values of the request or item that the message belongs to: the
// decoder merges a message that is given twice.
func (c *partCounter) count(encoded []byte, of protoreflect.MessageDescriptor, inItem *int) error {
	if c.depth++; c.depth > MaxDepth {
		return ErrTooDeep
	}
	defer func() { c.depth-- }()
	for len(encoded) > 0 {
		number, kind, size := protowire.ConsumeField(encoded)
		if size < 0 {
			break
		}
		var content []byte
		if kind == protowire.BytesType {
			_, _, tag := protowire.ConsumeTag(encoded)
			content, _ = protowire.ConsumeBytes(encoded[tag:])
		}
		encoded = encoded[size:]
		switch field := of.Fields().ByNumber(number); {
		case field == nil:
		case field.Message() != nil && !isMapLike(field):
			if c.parts++; c.parts > MaxRequestParts {
				return ErrTooManyParts
			}
			owner := inItem
			var own int
			if field.IsList() {
				owner = &own
			}
			if err := c.count(content, field.Message(), owner); err != nil {
				return err
			}
		case field.Cardinality() == protoreflect.Repeated:
			n := valuesIn(field, content)
			c.values += n
			if *inItem += n; *inItem > MaxItemValues || c.values > MaxRequestValues {
				return TooManyValues(string(field.Name()))
			}
		}
	}
	return nil
}

// isMapLike reports whether a field is a map, or the attributes of a frame, which are a map in a fixed order.
func isMapLike(field protoreflect.FieldDescriptor) bool {
	return field.IsMap() || field.Message() != nil && field.Message().Name() == "FramedAttribute"
}

// valuesIn returns how many values one occurrence of a list or map has. Lists of numbers may be packed, and all
// numbers of requests are varints.
func valuesIn(field protoreflect.FieldDescriptor, content []byte) int {
	if isMapLike(field) || field.Kind() == protoreflect.StringKind || field.Kind() == protoreflect.BytesKind {
		return 1
	}
	n := 0
	for _, b := range content {
		if b < 0x80 { // the last byte of a varint
			n++
		}
	}
	return max(n, 1)
}
