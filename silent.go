package tidemark

import "slices"

// SilentAttribute is the key of the attribute that makes a message silent, whatever its value.
//
// A silent message, such as a reaction or a notice, is delivered in order like any other. It is unread to nobody,
// and is neither the preview nor the latest activity of its conversation. An edit must keep the attribute, and cannot
// add it. After a redaction only Message.Silent tells.
const SilentAttribute = "tidemark.silent"

// Silent reports whether the attributes have SilentAttribute.
func (a Attributes) Silent() bool {
	return slices.ContainsFunc(a, func(one Attribute) bool { return one.Key == SilentAttribute })
}
