package wirejson

import (
	"sync"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// layout is what a writer needs of a type of message.
type layout struct {
	descriptor protoreflect.MessageDescriptor
	timestamp  bool
	fields     []field
	// byTag leads from a number and a wire type to the field. It is nil for a type that protojson writes.
	byTag []*field
}

type field struct {
	index int
	tag   uint64
	kind  protoreflect.Kind
	// name has quotes and a colon. unset is the JSON of a field without a value, with a comma, or empty.
	name, unset     string
	repeated, isMap bool
	message         *layout
	values          protoreflect.EnumValueDescriptors
}

// layouts has a *layout by descriptor.
var layouts sync.Map

func layoutOf(d protoreflect.MessageDescriptor) *layout {
	l, known := layouts.Load(d)
	if !known {
		l, _ = layouts.LoadOrStore(d, newLayout(d, map[protoreflect.MessageDescriptor]*layout{}))
	}
	return l.(*layout)
}

// newLayout adds to begun, since a type may contain itself.
func newLayout(d protoreflect.MessageDescriptor, begun map[protoreflect.MessageDescriptor]*layout) *layout {
	if l := begun[d]; l != nil {
		return l
	}
	l := &layout{descriptor: d, timestamp: d.FullName() == "google.protobuf.Timestamp"}
	if begun[d] = l; d.ParentFile().Package() == "google.protobuf" { // these have forms of their own
		return l
	}
	l.fields = make([]field, d.Fields().Len())
	byTag := []*field{}
	for i := range l.fields {
		f, common := fieldOf(d.Fields().Get(i), begun)
		if !common {
			return l
		}
		l.fields[i] = f
		byTag = append(byTag, make([]*field, max(int(f.tag)+1-len(byTag), 0))...)
		byTag[f.tag] = &l.fields[i]
	}
	l.byTag = byTag
	return l
}

// fieldOf returns false for a kind of field that a writer does not know.
func fieldOf(d protoreflect.FieldDescriptor, begun map[protoreflect.MessageDescriptor]*layout) (field, bool) {
	const maxNumber = 255 // it bounds byTag
	f := field{
		index: d.Index(), kind: d.Kind(), name: `"` + d.TextName() + `":`,
		repeated: d.Cardinality() == protoreflect.Repeated, isMap: d.IsMap(),
	}
	wireType, zero := protowire.VarintType, ""
	switch f.kind {
	case protoreflect.MessageKind:
		wireType, f.message = protowire.BytesType, newLayout(d.Message(), begun)
	case protoreflect.StringKind, protoreflect.BytesKind:
		wireType, zero = protowire.BytesType, `""`
	case protoreflect.BoolKind:
		zero = "false"
	case protoreflect.Uint64Kind, protoreflect.Int64Kind:
		zero = `"0"`
	case protoreflect.Uint32Kind, protoreflect.Int32Kind:
		zero = "0"
	case protoreflect.EnumKind:
		f.values = d.Enum().Values()
		zero = `"` + string(f.values.Get(0).Name()) + `"`
	default:
		return f, false
	}
	switch {
	case f.isMap && (d.MapKey().Kind() != protoreflect.StringKind || d.MapValue().Kind() != protoreflect.StringKind):
		return f, false
	case f.isMap:
		zero = "{}"
	case f.repeated && wireType == protowire.VarintType: // its values are packed
		return f, false
	case f.repeated:
		zero = "[]"
	}
	if !d.HasPresence() {
		f.unset = f.name + zero + ","
	}
	f.tag = protowire.EncodeTag(d.Number(), wireType)
	return f, d.Number() <= maxNumber
}
