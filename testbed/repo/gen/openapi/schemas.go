package main

import (
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
)

// schemas turns messages into JSON Schema, by the rules of https://protobuf.dev/programming-guides/json/.
type schemas struct {
	// files have the comments, which generated code lacks.
	files *protoregistry.Files
	// all are the schemas of the messages that were referred to, by name.
	all object
}

// comment returns the comment before a declaration, on one line.
func (s *schemas) comment(d protoreflect.Descriptor) string {
	declared, err := s.files.FindDescriptorByName(d.FullName())
	if err != nil {
		return ""
	}
	comment := declared.ParentFile().SourceLocations().ByDescriptor(declared).LeadingComments
	return strings.Join(strings.Fields(comment), " ")
}

func (s *schemas) described(schema object, d protoreflect.Descriptor) object {
	if comment := s.comment(d); comment != "" {
		schema["description"] = comment
	}
	return schema
}

// of returns a schema for a message.
func (s *schemas) of(m protoreflect.MessageDescriptor) object {
	switch m.FullName() {
	case "google.protobuf.Timestamp":
		return object{"type": "string", "format": "date-time"}
	case "google.protobuf.Duration":
		return object{"type": "string", "pattern": `^-?[0-9]+(\.[0-9]+)?s$`}
	}
	name := strings.TrimPrefix(string(m.FullName()), string(m.ParentFile().Package())+".")
	if s.all[name] == nil {
		properties := object{}
		s.all[name] = s.described(object{"type": "object", "properties": properties}, m)
		for i := range m.Fields().Len() {
			field := m.Fields().Get(i)
			properties[string(field.Name())] = s.described(s.field(field), field)
		}
	}
	return object{"$ref": "#/components/schemas/" + name}
}

func (s *schemas) field(f protoreflect.FieldDescriptor) object {
	switch {
	case f.IsMap():
		return object{"type": "object", "additionalProperties": s.value(f.MapValue())}
	case f.IsList():
		return object{"type": "array", "items": s.value(f)}
	}
	return s.value(f)
}

func (s *schemas) value(f protoreflect.FieldDescriptor) object {
	switch f.Kind() {
	case protoreflect.MessageKind:
		return s.of(f.Message())
	case protoreflect.EnumKind:
		var names []protoreflect.Name
		for i := range f.Enum().Values().Len() {
			names = append(names, f.Enum().Values().Get(i).Name())
		}
		return object{"type": "string", "enum": names}
	case protoreflect.BoolKind:
		return object{"type": "boolean"}
	case protoreflect.StringKind:
		return object{"type": "string"}
	case protoreflect.BytesKind:
		return object{"type": "string", "contentEncoding": "base64"}
	case protoreflect.Uint64Kind, protoreflect.Fixed64Kind:
		return object{"type": "string", "format": "uint64", "pattern": "^[0-9]+$"}
	case protoreflect.Int64Kind, protoreflect.Sint64Kind, protoreflect.Sfixed64Kind:
		return object{"type": "string", "format": "int64", "pattern": "^-?[0-9]+$"}
	case protoreflect.FloatKind, protoreflect.DoubleKind:
		return object{"type": "number"}
	}
	return object{"type": "integer"}
}
