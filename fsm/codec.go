package fsm

import (
	"bytes"
	"fmt"
	"iter"
	"unsafe"

	"google.golang.org/protobuf/encoding/protowire"

	"tidemark"
)

// coder measures, writes or reads protobuf messages. Each message has one function that lists its
// fields (see fields.go), and that function serves all three modes. A field therefore cannot be
// written in one way and read in another.
//
// Reading is stricter than protobuf: fields stand in ascending order, each once unless it is
// repeated, and an unknown field is an error. Two protobuf libraries can therefore not read an
// entry in two ways.
type coder struct {
	mode mode
	size int    // measuring: the number of bytes so far
	out  []byte // writing: the bytes so far
	err  error  // reading: the first error, after which no field follows
	reader
}

type mode uint8

const (
	measuring mode = iota
	writing
	reading
)

// reader is the message that a coder reads.
type reader struct {
	message string // for errors
	next    field  // the field to read next; its number is 0 at the end
	rest    []byte // what follows next
}

// field is one field on the wire.
type field struct {
	number protowire.Number
	wire   protowire.Type
	value  uint64 // of a varint or fixed64
	bytes  []byte // of a length-delimited field; shares memory with the message
}

// read starts to read a message. The caller then visits its fields and calls end.
func (c *coder) read(message string, data []byte) {
	c.mode, c.message, c.rest = reading, message, data
	c.advance(1)
}

// end fails if a field is left that no function has read. Only a newer version writes such a field,
// and ignoring it would make this replica differ.
func (c *coder) end() {
	if f := c.next; f.number != 0 {
		c.fail(fmt.Errorf("%w: %s has the unknown field %d of wire type %d",
			tidemark.ErrNewerFormat, c.message, f.number, f.wire))
	}
}

// fail ends reading. It keeps the first error.
func (c *coder) fail(err error) {
	if c.err == nil {
		c.err = err
	}
	c.next.number = 0
}

func (c *coder) damaged(err error) {
	c.fail(fmt.Errorf("%w: %s cannot be decoded: %w", tidemark.ErrCorrupt, c.message, err))
}

// is reports whether the next field to read has the number and the wire type.
func (c *coder) is(n protowire.Number, wire protowire.Type) bool {
	return c.next.number == n && c.next.wire == wire
}

// advance moves on to the next field, whose number must be at least least. Errors wrap
// tidemark.ErrCorrupt.
func (c *coder) advance(least protowire.Number) {
	f := &c.next
	if len(c.rest) == 0 {
		f.number = 0
		return
	}
	number, wire, n := protowire.ConsumeTag(c.rest)
	if n < 0 {
		c.damaged(protowire.ParseError(n))
		return
	}
	if number < least {
		c.fail(fmt.Errorf("%w: field %d of %s stands twice or out of order", tidemark.ErrCorrupt, number, c.message))
		return
	}
	f.number, f.wire, c.rest = number, wire, c.rest[n:]
	switch wire {
	case protowire.VarintType:
		f.value, n = protowire.ConsumeVarint(c.rest)
	case protowire.Fixed64Type:
		f.value, n = protowire.ConsumeFixed64(c.rest)
	case protowire.BytesType:
		f.bytes, n = protowire.ConsumeBytes(c.rest)
	default:
		n = protowire.ConsumeFieldValue(number, wire, c.rest)
	}
	if n < 0 {
		c.damaged(protowire.ParseError(n))
		return
	}
	c.rest = c.rest[n:]
}

// putVarint measures or writes a field, as do putFixed64 and putBytes.
func (c *coder) putVarint(n protowire.Number, value uint64) {
	if c.mode == measuring {
		c.size += protowire.SizeTag(n) + protowire.SizeVarint(value)
		return
	}
	c.out = protowire.AppendVarint(protowire.AppendTag(c.out, n, protowire.VarintType), value)
}

func (c *coder) putFixed64(n protowire.Number, value uint64) {
	if c.mode == measuring {
		c.size += protowire.SizeTag(n) + protowire.SizeFixed64()
		return
	}
	c.out = protowire.AppendFixed64(protowire.AppendTag(c.out, n, protowire.Fixed64Type), value)
}

func putBytes[T ~string | ~[]byte](c *coder, n protowire.Number, value T) {
	if c.mode == measuring {
		c.size += protowire.SizeTag(n) + protowire.SizeBytes(len(value))
		return
	}
	c.out = protowire.AppendVarint(protowire.AppendTag(c.out, n, protowire.BytesType), uint64(len(value)))
	c.out = append(c.out, value...)
}

// The functions below measure, write or read field n. Zero values are not written unless a function
// says so. A value that a function refuses stays the next field, for end to report.

func text[T ~string](c *coder, n protowire.Number, value *T) {
	switch {
	case c.mode != reading:
		if *value != "" {
			putBytes(c, n, *value)
		}
	case c.is(n, protowire.BytesType):
		*value = shared[T](c.next.bytes)
		c.advance(n + 1)
	}
}

// shared returns a text that shares memory with the message that is read. Nobody changes the data of an
// entry.
func shared[T ~string](b []byte) T { return T(unsafe.String(unsafe.SliceData(b), len(b))) }

// texts is a repeated text. An empty one is written too.
func texts[T ~string](c *coder, n protowire.Number, values *[]T) {
	if c.mode != reading {
		for _, value := range *values {
			putBytes(c, n, value)
		}
	}
	for c.is(n, protowire.BytesType) {
		*values = append(*values, shared[T](c.next.bytes))
		c.advance(n)
	}
}

// payload shares memory with the message that it is read from.
func payload(c *coder, n protowire.Number, value *[]byte) {
	switch {
	case c.mode != reading:
		if len(*value) > 0 {
			putBytes(c, n, *value)
		}
	case c.is(n, protowire.BytesType):
		*value = c.next.bytes
		c.advance(n + 1)
	}
}

// hash has as many bytes as value, at most 32.
func hash(c *coder, n protowire.Number, value []byte) {
	switch {
	case c.mode != reading:
		if zero := [32]byte{}; !bytes.Equal(value, zero[:len(value)]) {
			putBytes(c, n, value)
		}
	case c.is(n, protowire.BytesType) && len(c.next.bytes) == len(value):
		copy(value, c.next.bytes)
		c.advance(n + 1)
	}
}

// number refuses what T cannot hold.
func number[T ~uint8 | ~uint32 | ~uint64 | ~int64](c *coder, n protowire.Number, value *T) {
	switch {
	case c.mode != reading:
		if *value != 0 {
			c.putVarint(n, uint64(*value))
		}
	case c.is(n, protowire.VarintType) && T(c.next.value) >= 0 && uint64(T(c.next.value)) == c.next.value:
		*value = T(c.next.value)
		c.advance(n + 1)
	}
}

// optional is a number that is written unless the pointer is nil.
func optional[T ~uint64](c *coder, n protowire.Number, value **T) {
	switch {
	case c.mode != reading:
		if *value != nil {
			c.putVarint(n, uint64(**value))
		}
	case c.is(n, protowire.VarintType):
		*value = new(T)
		**value = T(c.next.value)
		c.advance(n + 1)
	}
}

func flag(c *coder, n protowire.Number, value *bool) {
	switch {
	case c.mode != reading:
		if *value {
			c.putVarint(n, 1)
		}
	case c.is(n, protowire.VarintType) && c.next.value == 1:
		*value = true
		c.advance(n + 1)
	}
}

// setting is a flag that is written, also as 0, unless the pointer is nil.
func setting(c *coder, n protowire.Number, value **bool) {
	switch {
	case c.mode != reading:
		if *value != nil {
			c.putVarint(n, protowire.EncodeBool(**value))
		}
	case c.is(n, protowire.VarintType) && c.next.value <= 1:
		*value = new(c.next.value == 1)
		c.advance(n + 1)
	}
}

// instant is written unless it is absent, which is also what a missing field is read as.
func instant(c *coder, n protowire.Number, value *tidemark.Time, absent tidemark.Time) {
	switch {
	case c.mode != reading:
		if *value != absent {
			c.putFixed64(n, uint64(*value))
		}
	case c.is(n, protowire.Fixed64Type):
		*value = tidemark.Time(c.next.value)
		c.advance(n + 1)
	default:
		*value = absent
	}
}

// messages is a repeated message. It yields each element, and the loop's body visits its fields.
func messages[T any](c *coder, n protowire.Number, name string, values *[]T) iter.Seq[*T] {
	return func(yield func(*T) bool) {
		for i := 0; ; i++ {
			if c.is(n, protowire.BytesType) {
				*values = append(*values, *new(T))
			}
			if i == len(*values) {
				return
			}
			o := c.enter(n, name)
			yield(&(*values)[i])
			c.leave(o, n)
		}
	}
}

// message yields a message unless the pointer is nil, and the loop's body visits its fields.
func message[T any](c *coder, n protowire.Number, name string, value **T) iter.Seq[*T] {
	return func(yield func(*T) bool) {
		if c.is(n, protowire.BytesType) {
			*value = new(T)
		}
		if *value != nil {
			o := c.enter(n, name)
			yield(*value)
			c.leave(o, n+1)
		}
	}
}

// outer is the message around the one that a coder has entered.
type outer struct {
	start int // of the inner message, in size or out
	reader
}

// enter begins the message in field n.
func (c *coder) enter(n protowire.Number, name string) (o outer) {
	switch c.mode {
	case measuring:
		c.size += protowire.SizeTag(n)
		o.start = c.size
	case writing:
		c.out = append(protowire.AppendTag(c.out, n, protowire.BytesType), 0) // one byte for the length
		o.start = len(c.out)
	case reading:
		o.reader = c.reader
		c.read(name, c.next.bytes)
	}
	return o
}

// leave ends the message and returns to the outer one, whose next field has at least the number
// least.
func (c *coder) leave(o outer, least protowire.Number) {
	switch c.mode {
	case measuring:
		c.size += protowire.SizeVarint(uint64(c.size - o.start))
	case writing:
		length := uint64(len(c.out) - o.start)
		if more := protowire.SizeVarint(length) - 1; more > 0 { // the length needs more than one byte
			c.out = append(c.out, make([]byte, more)...)
			copy(c.out[o.start+more:], c.out[o.start:])
		}
		protowire.AppendVarint(c.out[:o.start-1], length)
	case reading:
		if c.end(); c.err == nil {
			c.reader = o.reader
			c.advance(least)
		}
	}
}
