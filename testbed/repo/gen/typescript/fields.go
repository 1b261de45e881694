package main

import (
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"
)

const fieldsHeader = `
/** The types of the fields of all requests, for checks at run time. "[]" marks a list, and "{}" a map. */
export const requestFields: Record<string, Record<string, string>> = {
`

// requestFields writes a table of the fields of a message, and of all that it refers to.
func (w *writer) requestFields(root protoreflect.MessageDescriptor) {
	w.WriteString(fieldsHeader)
	messages := []protoreflect.MessageDescriptor{root}
	for i := 0; i < len(messages); i++ { // it grows meanwhile
		fmt.Fprintf(w, "  %s: {\n", w.name(messages[i]))
		for j := range messages[i].Fields().Len() {
			field := messages[i].Fields().Get(j)
			value, suffix := field, ""
			if field.IsMap() {
				value, suffix = field.MapValue(), "{}"
			} else if field.IsList() {
				suffix = "[]"
			}
			if m := value.Message(); m != nil && w.named[m.FullName()] && !slices.Contains(messages, m) {
				messages = append(messages, m)
			}
			fmt.Fprintf(w, "    %s: %q,\n", field.Name(), w.checkedType(value)+suffix)
		}
		w.WriteString("  },\n")
	}
	w.WriteString("};\n")
}

// checkedType returns the name of a message or a scalar, or the values of an enum.
func (w *writer) checkedType(f protoreflect.FieldDescriptor) string {
	switch f.Kind() {
	case protoreflect.MessageKind:
		if w.named[f.Message().FullName()] {
			return w.name(f.Message())
		}
		return string(f.Message().Name())
	case protoreflect.EnumKind:
		var names []string
		for i := range f.Enum().Values().Len() {
			names = append(names, string(f.Enum().Values().Get(i).Name()))
		}
		return strings.Join(names, "|")
	case protoreflect.BytesKind:
		return "base64"
	}
	return f.Kind().String()
}
