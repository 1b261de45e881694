package fsm

import (
	"slices"

	"google.golang.org/protobuf/encoding/protowire"
)

// Removes reports whether the data of a log entry may take text or access away from somebody. A node must not go back
// behind such an entry after a crash, and pays a sync for that. Only the frequent commands are looked into: all others
// count as removals, so a new kind is safe without a line here.
func Removes(data []byte) bool {
	for len(data) > 0 {
		number, wire, n := protowire.ConsumeField(data)
		if n < 0 {
			return true
		}
		if number == commandsField && wire == protowire.BytesType {
			command, _ := protowire.ConsumeBytes(data[protowire.SizeTag(number):])
			if removes(command) {
				return true
			}
		}
		data = data[n:]
	}
	return false
}

func removes(encoded []byte) bool {
	switch kind, _, _ := protowire.ConsumeTag(encoded); kind {
	case kindAppend, kindAppendBatch, kindNoop:
		return false
	case kindAck, kindAcks, kindUpdateDialogs:
		c := spareCommands.Get().(*command)
		defer c.release()
		return decodeCommand(encoded, c) != nil || c.hides()
	}
	return true
}

// hides reports whether a frequent command can hide messages, or replace a text.
func (c *command) hides() bool {
	switch c.kind {
	case kindAck:
		return c.ack.hides()
	case kindAcks:
		return slices.ContainsFunc(c.acks.Acks, Ack.hides)
	}
	return c.featureHides()
}

func (a Ack) hides() bool {
	return slices.ContainsFunc(a.Items, func(item AckItem) bool { return item.Floor != nil })
}
