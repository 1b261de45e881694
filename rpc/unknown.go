package rpc

import (
	"fmt"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tidemark"
	"tidemark/rpc/tidemarkv1"
)

// refuseUnknownFields refuses a request that holds, at any depth, a field that this version does not
// know: a newer client's wish must not be ignored in silence. The decoder drops unknown fields of a map's
// entries, so those are not seen here. Items of a batch that is not atomic fail one by one, in parseBatch.
func refuseUnknownFields(req proto.Message) error {
	if err := refusalOfCodec(req); err != nil {
		return err
	}
	m := req.ProtoReflect()
	switch req := req.(type) {
	case *tidemarkv1.AppendRequest:
		if isPlain(req) {
			return nil
		}
	case *tidemarkv1.AckRequest:
		if !hasUnknown(req) && !slices.ContainsFunc(req.GetItems(), hasUnknown) {
			return nil
		}
	case *tidemarkv1.AppendBatchRequest:
		if len(m.GetUnknown()) == 0 {
			return nil
		}
	}
	if field := unknownField(m); field != "" {
		return unknownError(field)
	}
	return nil
}

func unknownError(field string) error {
	return tidemark.Invalid(field, "is not known to this version of the server")
}

// nameOfUnknown names a field by its number.
func nameOfUnknown(number int) string { return fmt.Sprint("field ", number) }

// isPlain reports, without reflection over the fields, that an append has no unknown field. False means
// that it may have one.
func isPlain(req *tidemarkv1.AppendRequest) bool {
	return req == nil ||
		!hasUnknown(req) && !hasUnknown(req.FanOut) && !hasUnknown(req.ClientTime) && !hasUnknown(req.ExpiresAt)
}

// hasUnknown looks only at the message itself, which may be nil.
func hasUnknown[M interface {
	comparable
	proto.Message
}](m M) bool {
	var none M
	return m != none && len(m.ProtoReflect().GetUnknown()) > 0
}

// unknownField returns the name of the first unknown field of m or of what it holds, or "".
func unknownField(m protoreflect.Message) string {
	if raw := m.GetUnknown(); len(raw) > 0 {
		number, _, _ := protowire.ConsumeTag(raw)
		return nameOfUnknown(int(number))
	}
	fields := m.Descriptor().Fields()
	for i := range fields.Len() {
		switch field := fields.Get(i); {
		case field.Message() == nil || field.IsMap() || !m.Has(field):
		case field.IsList():
			list := m.Get(field).List()
			for j := range list.Len() {
				if found := unknownField(list.Get(j).Message()); found != "" {
					return fmt.Sprintf("%s[%d].%s", field.Name(), j, found)
				}
			}
		default:
			if found := unknownField(m.Get(field).Message()); found != "" {
				return fmt.Sprintf("%s.%s", field.Name(), found)
			}
		}
	}
	return ""
}
