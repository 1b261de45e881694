// Package coder writes and reads protobuf messages without generated code. A message has one function that lists its
// fields in ascending order, with the functions of this package. That function serves both directions, so a field
// cannot be written in one way and read in another.
//
// The Raft log is read with this package. A change to strict reading changes what replicas do with old entries.
package coder

import (
	"encoding/binary"
	"errors"
	"fmt"

	"google.golang.org/protobuf/encoding/protowire"

	"tidemark"
)

// Coder writes to Out, unless Read or ReadStrictly was called. What it reads shares memory with the encoded message.
type Coder struct {
	// Out has the bytes written so far.
	Out []byte

	reading, strict bool
	// in is the outermost message that is read.
	in []byte
	reader
	// name is that of the message that is read strictly, for errors.
	name string
	// err is the first error. No field follows it.
	err error
	// unknown is the number of the first field that no function has read, or 0.
	unknown protowire.Number
}

// reader is the message that a Coder reads. It has offsets into Coder.in instead of slices: they change with
// each field, and each write of a pointer would be work for the garbage collector.
type reader struct {
	// key has the number and the wire type of the next field. It is 0 at the end.
	key uint64
	// value is that of a varint or of a fixed64, or the length of a length-delimited field.
	value uint64
	// after is where the field ends, and end where the message ends.
	after, end int
	// visited is the value of after at the last call of More, or notVisited.
	visited int
}

const notVisited = -1

var errField = errors.New("a field is cut off or has an invalid number or length")

// Read begins to read a message as protobuf does: fields may stand in any order, the last value counts, and unknown
// fields are skipped. The caller visits its fields as long as More returns true.
func (c *Coder) Read(message []byte) {
	c.reading, c.in = true, message
	c.after, c.end, c.visited = 0, len(message), notVisited
	c.Advance(1)
}

// ReadStrictly is Read for a message that must have one meaning only. Fields stand in ascending order, each once
// unless it is repeated. An unknown field, or a value that its type cannot hold, is an error that wraps
// tidemark.ErrNewerFormat. Other errors wrap tidemark.ErrCorrupt.
func (c *Coder) ReadStrictly(name string, message []byte) {
	c.strict, c.name = true, name
	c.Read(message)
}

// Reading reports whether the Coder reads.
func (c *Coder) Reading() bool { return c.reading }

// Err returns the first error.
func (c *Coder) Err() error { return c.err }

// Unknown returns the number of the first field that was skipped, or 0.
func (c *Coder) Unknown() int { return int(c.unknown) }

// Fail ends reading. It keeps the first error.
func (c *Coder) Fail(err error) {
	if c.err == nil {
		c.err = err
	}
	c.key = 0
}

// Damaged is Fail for bytes that are no protobuf.
func (c *Coder) Damaged(err error) {
	if c.strict {
		err = fmt.Errorf("%w: %s cannot be decoded: %w", tidemark.ErrCorrupt, c.name, err)
	}
	c.Fail(err)
}

func keyOf(n protowire.Number, wire protowire.Type) uint64 { return uint64(n)<<3 | uint64(wire) }

// Is reports whether the next field to read has the number and the wire type.
func (c *Coder) Is(n protowire.Number, wire protowire.Type) bool { return c.key == keyOf(n, wire) }

// Next returns the number and the wire type of the next field to read. The number is 0 at the end.
func (c *Coder) Next() (protowire.Number, protowire.Type) {
	return protowire.Number(c.key >> 3), protowire.Type(c.key & 7)
}

// Value returns the value of the next field, which is a number.
func (c *Coder) Value() uint64 { return c.value }

// Bytes returns the value of the next field, which is length-delimited. An append to it copies it.
func (c *Coder) Bytes() []byte { return c.in[c.after-int(c.value) : c.after : c.after] }

// Left returns how many bytes of the message follow the next field.
func (c *Coder) Left() int { return c.end - c.after }

// More reports whether the caller must visit the fields again. A visit reads a run of fields in ascending order. If
// the last one read nothing, the next field is unknown. A strict Coder has exactly one visit of each message.
func (c *Coder) More() bool {
	if c.strict {
		return c.visitOnce()
	}
	if c.key != 0 && c.after == c.visited {
		c.Unread()
		c.Advance(1)
	}
	c.visited = c.after
	return c.key != 0
}

func (c *Coder) visitOnce() bool {
	if c.visited != notVisited {
		c.Unread()
		return false
	}
	c.visited = c.after
	return true
}

// Unread notes that no function reads the next field, if there is one. That is an error for a strict Coder: only a
// newer version writes such a field, and ignoring it would make this replica differ.
func (c *Coder) Unread() {
	switch n, wire := c.Next(); {
	case n == 0:
	case c.strict:
		c.Fail(fmt.Errorf("%w: %s has the unknown field %d of wire type %d", tidemark.ErrNewerFormat, c.name, n, wire))
	case c.unknown == 0:
		c.unknown = n
	}
}

// Outer is the message around the one that a Coder has descended into.
type Outer struct {
	end  int
	name string
}

// Descend begins to read the message in the next field. It returns the argument for Leave.
func (c *Coder) Descend(name string) Outer {
	outer := Outer{c.end, c.name}
	if c.strict {
		c.name = name
	}
	c.after, c.end, c.visited = c.after-int(c.value), c.after, notVisited
	c.Advance(1)
	return outer
}

// Leave returns to the message around the one that was read, and advances in it.
func (c *Coder) Leave(outer Outer, least protowire.Number) {
	if c.strict {
		c.name = outer.name
	}
	// The outer message has been visited, and this visit has read something.
	c.after, c.end, c.visited = c.end, outer.end, notVisited-1
	c.Advance(least)
}

// Advance moves on to the next field. A strict Coder refuses it if its number is below least.
func (c *Coder) Advance(least protowire.Number) {
	rest := c.in[c.after:c.end]
	if len(rest) == 0 || c.err != nil {
		c.key = 0
		return
	}
	key, keyBytes := uint64(rest[0]), 1
	if key >= 0x80 {
		key, keyBytes = protowire.ConsumeVarint(rest)
	}
	number := protowire.Number(key >> 3)
	if keyBytes < 0 || key>>3 > uint64(protowire.MaxValidNumber) || number < protowire.MinValidNumber {
		c.Damaged(errField)
		return
	}
	if number < least && c.strict {
		c.Fail(fmt.Errorf("%w: field %d of %s stands twice or out of order", tidemark.ErrCorrupt, number, c.name))
		return
	}
	c.key, rest = key, rest[keyBytes:]
	var n int
	wire := protowire.Type(key & 7)
	switch {
	case wire == protowire.Fixed64Type:
		c.value, n = protowire.ConsumeFixed64(rest)
	case wire != protowire.BytesType && wire != protowire.VarintType:
		n = protowire.ConsumeFieldValue(number, wire, rest)
	case len(rest) > 0 && rest[0] < 0x80:
		c.value, n = uint64(rest[0]), 1
	default:
		c.value, n = protowire.ConsumeVarint(rest)
	}
	if n < 0 || wire == protowire.BytesType && c.value > uint64(len(rest)-n) {
		c.Damaged(errField)
		return
	}
	if wire == protowire.BytesType {
		n += int(c.value)
	}
	c.after += keyBytes + n
}

// varint writes a number. Unlike protowire.AppendVarint it is inlined.
func (c *Coder) varint(value uint64) {
	for ; value >= 0x80; value >>= 7 {
		c.Out = append(c.Out, byte(value)|0x80)
	}
	c.Out = append(c.Out, byte(value))
}

// Mark is where a message starts in Out. Before it is room for the length.
type Mark struct{ start, room int }

// Enter begins to write a message in field n. If size is about its length, Close need not move it.
func (c *Coder) Enter(n protowire.Number, size int) Mark {
	c.varint(keyOf(n, protowire.BytesType))
	c.varint(uint64(size))
	return Mark{len(c.Out), protowire.SizeVarint(uint64(size))}
}

// Close writes the length of the message in front of it.
func (c *Coder) Close(m Mark) {
	length := len(c.Out) - m.start
	if shift := protowire.SizeVarint(uint64(length)) - m.room; shift != 0 {
		if shift > 0 {
			c.Out = append(c.Out, make([]byte, shift)...)
		}
		copy(c.Out[m.start+shift:], c.Out[m.start:m.start+length])
		c.Out = c.Out[:m.start+shift+length]
	}
	binary.AppendUvarint(c.Out[:m.start-m.room], uint64(length))
}
