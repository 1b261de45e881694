package wire

import (
	"encoding/binary"
	"errors"
	"iter"
	"math"
	"unicode/utf8"
	"unsafe"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"tidemark"
)

// coder writes or reads protobuf messages. A message has one function that lists its fields in
// ascending order, and the functions below write or read one field each.
//
// Reading follows protobuf: fields may stand in any order, the last value counts, and unknown
// fields are skipped. What is read shares memory with the encoded message.
type coder struct {
	// out has the bytes written so far.
	out []byte

	reading bool
	// in is the outermost message that is read.
	in []byte
	reader
	// err is the first error. No field follows it.
	err error
	// unknown is the number of the first field that no function has read, or 0.
	unknown protowire.Number
}

// reader is the message that a coder reads. It has offsets into coder.in instead of slices: they change with
// each field, and each write of a pointer would be work for the garbage collector.
type reader struct {
	// key has the number and the wire type of the next field. It is 0 at the end.
	key uint64
	// value is that of a varint or of a fixed64, or the length of a length-delimited field.
	value uint64
	// after is where the field ends, and end where the message ends.
	after, end int
	// visited is the value of after at the last call of more.
	visited int
}

var (
	errField   = errors.New("a field is cut off or has an invalid number or length")
	errNotUTF8 = errors.New("a text is not valid UTF-8")
	errTime    = errors.New("a time is before the year 1678 or after 2261")
)

// varint writes a number. Unlike protowire.AppendVarint it is inlined.
func (c *coder) varint(value uint64) {
	for ; value >= 0x80; value >>= 7 {
		c.out = append(c.out, byte(value)|0x80)
	}
	c.out = append(c.out, byte(value))
}

func keyOf(n protowire.Number, wire protowire.Type) uint64 { return uint64(n)<<3 | uint64(wire) }

// is reports whether the next field to read has the number and the wire type.
func (c *coder) is(n protowire.Number, wire protowire.Type) bool { return c.key == keyOf(n, wire) }

// read begins to read a message. The caller visits its fields as long as more returns true.
func (c *coder) read(message []byte) {
	c.reading, c.in = true, message
	c.after, c.end, c.visited = 0, len(message), -1
	c.advance()
}

// descend is read for the message in the next field. It returns the argument for leave.
func (c *coder) descend() (outerEnd int) {
	outerEnd = c.end
	c.after, c.end, c.visited = c.after-int(c.value), c.after, -1
	c.advance()
	return outerEnd
}

// bytes returns the value of the next field, which is length-delimited. An append to it copies it.
func (c *coder) bytes() []byte { return c.in[c.after-int(c.value) : c.after : c.after] }

// more reports whether there are fields to read. A visit reads a run of fields in ascending order. If
// the last one read nothing, the next field is unknown, and more skips it.
func (c *coder) more() bool {
	if c.key != 0 && c.after == c.visited {
		c.unread()
		c.advance()
	}
	c.visited = c.after
	return c.key != 0
}

// unread notes that no function reads the next field, if there is one.
func (c *coder) unread() {
	if c.unknown == 0 {
		c.unknown = protowire.Number(c.key >> 3)
	}
}

// leave returns to the message around the one that was read.
func (c *coder) leave(outerEnd int) {
	c.after, c.end, c.visited = c.end, outerEnd, -1
	c.advance()
}

func (c *coder) fail(err error) {
	if c.err == nil {
		c.err = err
	}
	c.key = 0
}

// advance moves on to the next field.
func (c *coder) advance() {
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
		c.fail(errField)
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
		c.fail(errField)
		return
	}
	if wire == protowire.BytesType {
		n += int(c.value)
	}
	c.after += keyBytes + n
}

// The functions below write or read field n. Zero values are not written unless a function says so.

func text[T ~string](c *coder, n protowire.Number, value *T) {
	switch {
	case !c.reading:
		if *value != "" {
			putBytes(c, n, *value)
		}
	case c.is(n, protowire.BytesType):
		encoded := c.bytes()
		if !utf8.Valid(encoded) {
			c.fail(errNotUTF8)
			return
		}
		*value = T(unsafe.String(unsafe.SliceData(encoded), len(encoded)))
		c.advance()
	}
}

// texts is a repeated text. An empty one is written too.
func texts[T ~string](c *coder, n protowire.Number, values *[]T) {
	if !c.reading {
		for _, value := range *values {
			putBytes(c, n, value)
		}
		return
	}
	for c.is(n, protowire.BytesType) {
		var value T
		text(c, n, &value)
		*values = append(*values, value)
	}
}

func payload(c *coder, n protowire.Number, value *[]byte) {
	switch {
	case !c.reading:
		if len(*value) > 0 {
			putBytes(c, n, *value)
		}
	case c.is(n, protowire.BytesType):
		*value = c.bytes()
		c.advance()
	}
}

func putBytes[T ~string | ~[]byte](c *coder, n protowire.Number, value T) {
	c.varint(keyOf(n, protowire.BytesType))
	c.varint(uint64(len(value)))
	c.out = append(c.out, value...)
}

func number[T ~uint32 | ~uint64 | ~int](c *coder, n protowire.Number, value *T) {
	switch {
	case !c.reading:
		if *value != 0 {
			putVarint(c, n, uint64(*value))
		}
	case c.is(n, protowire.VarintType):
		*value = T(c.value)
		c.advance()
	}
}

// optional is a number that is written unless the pointer is nil.
func optional[T ~uint64](c *coder, n protowire.Number, value **T) {
	switch {
	case !c.reading:
		if *value != nil {
			putVarint(c, n, uint64(**value))
		}
	case c.is(n, protowire.VarintType):
		*value = new(T)
		number(c, n, *value)
	}
}

func flag(c *coder, n protowire.Number, value *bool) {
	switch {
	case !c.reading:
		if *value {
			putVarint(c, n, 1)
		}
	case c.is(n, protowire.VarintType):
		*value = c.value != 0
		c.advance()
	}
}

func putVarint(c *coder, n protowire.Number, value uint64) {
	c.varint(keyOf(n, protowire.VarintType))
	c.varint(value)
}

// instant is a time in nanoseconds. It is written unless it is absent.
func instant(c *coder, n protowire.Number, value *tidemark.Time, absent tidemark.Time) {
	switch {
	case !c.reading:
		if *value != absent {
			c.varint(keyOf(n, protowire.Fixed64Type))
			c.out = protowire.AppendFixed64(c.out, uint64(*value))
		}
	case c.is(n, protowire.Fixed64Type):
		*value = tidemark.Time(c.value)
		c.advance()
	}
}

func digest(c *coder, n protowire.Number, value *tidemark.Digest) {
	switch {
	case !c.reading:
		if *value != (tidemark.Digest{}) {
			putBytes(c, n, value[:])
		}
	case c.is(n, protowire.BytesType):
		copy(value[:], c.bytes())
		c.advance()
	}
}

// messages is a repeated message. The loop's body visits the fields of each.
func messages[M any](c *coder, n protowire.Number, values *[]M) iter.Seq[*M] {
	return func(yield func(*M) bool) {
		if !c.reading {
			size := 0 // most are about as long as the one before
			for i := range *values {
				start := c.enterLong(n, size)
				yield(&(*values)[i])
				size = len(c.out) - start.start
				c.close(start)
			}
		}
		for c.reading && c.is(n, protowire.BytesType) {
			*values = append(*values, *new(M))
			value, outer := &(*values)[len(*values)-1], c.descend()
			for c.more() {
				yield(value)
			}
			c.leave(outer)
		}
	}
}

// message is written unless the pointer is nil. The loop's body visits its fields.
func message[M any](c *coder, n protowire.Number, value **M) iter.Seq[*M] {
	return func(yield func(*M) bool) {
		switch {
		case !c.reading:
			if *value != nil {
				start := c.enter(n)
				yield(*value)
				c.close(start)
			}
		case c.is(n, protowire.BytesType):
			if *value == nil {
				*value = new(M)
			}
			outer := c.descend()
			for c.more() {
				yield(*value)
			}
			c.leave(outer)
		}
	}
}

// second is the number of nanoseconds in a second.
const second = 1_000_000_000

// timestamp is a google.protobuf.Timestamp. It is written unless it is tidemark.NoTime.
func timestamp(c *coder, n protowire.Number, value *tidemark.Time) {
	if !c.reading {
		if *value != tidemark.NoTime {
			start := c.enter(n)
			seconds, nanos := split(*value)
			timestampFields(c, &seconds, &nanos)
			c.close(start)
		}
		return
	}
	if !c.is(n, protowire.BytesType) {
		return
	}
	var seconds, nanos uint64
	outer := c.descend()
	for c.more() {
		timestampFields(c, &seconds, &nanos)
	}
	const most = math.MaxInt64/second - 1
	if at := int64(seconds); at > most || at < -most {
		c.fail(errTime)
		return
	}
	*value = tidemark.Time(int64(seconds)*second + int64(int32(nanos)))
	c.leave(outer)
}

func timestampFields(c *coder, seconds, nanos *uint64) {
	number(c, 1, seconds)
	number(c, 2, nanos)
}

// split returns the parts of a time. Those before 1970 have negative seconds, and nanos that count
// forward.
func split(t tidemark.Time) (seconds, nanos uint64) {
	whole, rest := t/second, t%second
	if rest < 0 {
		whole, rest = whole-1, rest+second
	}
	return uint64(whole), uint64(rest)
}

// hash is written even if it is zero.
func hash(c *coder, n protowire.Number, value []byte) {
	switch {
	case !c.reading:
		putBytes(c, n, value)
	case c.is(n, protowire.BytesType):
		copy(value, c.bytes())
		c.advance()
	}
}

// mark is where a message starts in out. Before it is room for the length, in bytes.
type mark struct{ start, room int }

// enter begins to write a message.
func (c *coder) enter(n protowire.Number) mark { return c.enterLong(n, 0) }

// enterLong is enter for a message of about that many bytes, so that close need not move it.
func (c *coder) enterLong(n protowire.Number, size int) mark {
	c.varint(keyOf(n, protowire.BytesType))
	c.varint(uint64(size))
	return mark{len(c.out), protowire.SizeVarint(uint64(size))}
}

// close writes the length of the message in front of it.
func (c *coder) close(m mark) {
	length := len(c.out) - m.start
	if shift := protowire.SizeVarint(uint64(length)) - m.room; shift != 0 {
		if shift > 0 {
			c.out = append(c.out, make([]byte, shift)...)
		}
		copy(c.out[m.start+shift:], c.out[m.start:m.start+length])
		c.out = c.out[:m.start+shift+length]
	}
	binary.AppendUvarint(c.out[:m.start-m.room], uint64(length))
}

// generated is a message that few others have. The generated code writes and reads it.
func generated[M any, P interface {
	*M
	proto.Message
}](c *coder, n protowire.Number, value *P) {
	switch {
	case !c.reading:
		if *value == nil {
			return
		}
		start := c.enter(n)
		out, err := proto.MarshalOptions{}.MarshalAppend(c.out, *value)
		if err != nil {
			c.fail(err)
			return
		}
		c.out = out
		c.close(start)
	case c.is(n, protowire.BytesType):
		if *value == nil {
			*value = new(M)
		}
		if err := (proto.UnmarshalOptions{Merge: true}).Unmarshal(c.bytes(), *value); err != nil {
			c.fail(err)
			return
		}
		c.advance()
	}
}
