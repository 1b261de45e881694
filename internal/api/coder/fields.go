package coder

import (
	"bytes"
	"errors"
	"iter"
	"unicode/utf8"
	"unsafe"

	"google.golang.org/protobuf/encoding/protowire"

	"tidemark"
)

// The functions of this file write or read field n. Zero values are not written unless a function says so. A value
// that a strict Coder refuses stays the next field, and is reported as unknown.

var errNotUTF8 = errors.New("a text is not valid UTF-8")

// PutBytes writes a length-delimited field, also an empty one.
func PutBytes[T ~string | ~[]byte](c *Coder, n protowire.Number, value T) {
	c.varint(keyOf(n, protowire.BytesType))
	c.varint(uint64(len(value)))
	c.Out = append(c.Out, value...)
}

func putVarint(c *Coder, n protowire.Number, value uint64) {
	c.varint(keyOf(n, protowire.VarintType))
	c.varint(value)
}

// text returns the next field as a text. A strict Coder takes any bytes, as the entries of all releases were read.
func (c *Coder) text() string {
	encoded := c.Bytes()
	if !c.strict && !utf8.Valid(encoded) {
		c.Fail(errNotUTF8)
		return ""
	}
	return unsafe.String(unsafe.SliceData(encoded), len(encoded))
}

// Text is a string.
func Text[T ~string](c *Coder, n protowire.Number, value *T) {
	switch {
	case !c.reading:
		if *value != "" {
			PutBytes(c, n, *value)
		}
	case c.Is(n, protowire.BytesType):
		*value = T(c.text())
		c.Advance(n + 1)
	}
}

// Texts is a repeated text. An empty one is written too.
func Texts[T ~string](c *Coder, n protowire.Number, values *[]T) {
	if !c.reading {
		for _, value := range *values {
			PutBytes(c, n, value)
		}
	}
	for c.Is(n, protowire.BytesType) {
		*values = append(*values, T(c.text()))
		c.Advance(n)
	}
}

// Payload is any bytes.
func Payload(c *Coder, n protowire.Number, value *[]byte) {
	switch {
	case !c.reading:
		if len(*value) > 0 {
			PutBytes(c, n, *value)
		}
	case c.Is(n, protowire.BytesType):
		*value = c.Bytes()
		c.Advance(n + 1)
	}
}

// Hash has as many bytes as value, at most 32.
func Hash(c *Coder, n protowire.Number, value []byte) {
	switch {
	case !c.reading:
		if zero := [32]byte{}; !bytes.Equal(value, zero[:len(value)]) {
			PutBytes(c, n, value)
		}
	case c.Is(n, protowire.BytesType) && (!c.strict || c.value == uint64(len(value))):
		copy(value, c.Bytes())
		c.Advance(n + 1)
	}
}

// Number is a varint.
func Number[T ~uint8 | ~uint32 | ~uint64 | ~int | ~int64](c *Coder, n protowire.Number, value *T) {
	switch {
	case !c.reading:
		if *value != 0 {
			putVarint(c, n, uint64(*value))
		}
	case c.Is(n, protowire.VarintType) && (!c.strict || T(c.value) >= 0 && uint64(T(c.value)) == c.value):
		*value = T(c.value)
		c.Advance(n + 1)
	}
}

// Optional is a number that is written unless the pointer is nil.
func Optional[T ~uint64](c *Coder, n protowire.Number, value **T) {
	switch {
	case !c.reading:
		if *value != nil {
			putVarint(c, n, uint64(**value))
		}
	case c.Is(n, protowire.VarintType):
		*value = new(T(c.value))
		c.Advance(n + 1)
	}
}

// Given is Optional for a number that has a flag in place of a pointer.
func Given(c *Coder, n protowire.Number, value *uint32, given *bool) {
	switch {
	case !c.reading:
		if *given {
			putVarint(c, n, uint64(*value))
		}
	case c.Is(n, protowire.VarintType) && uint64(uint32(c.value)) == c.value:
		*value, *given = uint32(c.value), true
		c.Advance(n + 1)
	}
}

// Flag is a bool.
func Flag(c *Coder, n protowire.Number, value *bool) {
	switch {
	case !c.reading:
		if *value {
			putVarint(c, n, 1)
		}
	case c.Is(n, protowire.VarintType) && (!c.strict || c.value == 1):
		*value = c.value != 0
		c.Advance(n + 1)
	}
}

// Choice is a flag that is written as 1 if on is set, or else as 0 if off is set.
func Choice(c *Coder, n protowire.Number, on, off *bool) {
	switch {
	case !c.reading:
		if *on || *off {
			putVarint(c, n, protowire.EncodeBool(*on))
		}
	case c.Is(n, protowire.VarintType) && (!c.strict || c.value <= 1):
		*on, *off = c.value != 0, c.value == 0
		c.Advance(n + 1)
	}
}

// Setting is a flag that is written, also as 0, unless the pointer is nil.
func Setting(c *Coder, n protowire.Number, value **bool) {
	switch {
	case !c.reading:
		if *value != nil {
			putVarint(c, n, protowire.EncodeBool(**value))
		}
	case c.Is(n, protowire.VarintType) && (!c.strict || c.value <= 1):
		*value = new(c.value != 0)
		c.Advance(n + 1)
	}
}

// Instant is a time in nanoseconds. It is written unless it is absent. A strict Coder reads a missing field as absent;
// another leaves the value, since it may visit the field again.
func Instant(c *Coder, n protowire.Number, value *tidemark.Time, absent tidemark.Time) {
	switch {
	case !c.reading:
		if *value != absent {
			c.varint(keyOf(n, protowire.Fixed64Type))
			c.Out = protowire.AppendFixed64(c.Out, uint64(*value))
		}
	case c.Is(n, protowire.Fixed64Type):
		*value = tidemark.Time(c.value)
		c.Advance(n + 1)
	case c.strict:
		*value = absent
	}
}

// Messages is a repeated message. The loop's body visits the fields of each. The name is for errors.
func Messages[M any](c *Coder, n protowire.Number, name string, values *[]M) iter.Seq[*M] {
	return func(yield func(*M) bool) {
		if !c.reading {
			size := 0 // most are about as long as the one before
			for i := range *values {
				mark := c.Enter(n, size)
				yield(&(*values)[i])
				size = len(c.Out) - mark.start
				c.Close(mark)
			}
		}
		for c.Is(n, protowire.BytesType) {
			*values = append(*values, *new(M))
			value, outer := &(*values)[len(*values)-1], c.Descend(name)
			for c.More() {
				yield(value)
			}
			c.Leave(outer, n)
		}
	}
}

// Message is written unless the pointer is nil. The loop's body visits its fields. The name is for errors.
func Message[M any](c *Coder, n protowire.Number, name string, value **M) iter.Seq[*M] {
	return func(yield func(*M) bool) {
		switch {
		case !c.reading:
			if *value != nil {
				mark := c.Enter(n, 0)
				yield(*value)
				c.Close(mark)
			}
		case c.Is(n, protowire.BytesType):
			if *value == nil {
				*value = new(M)
			}
			outer := c.Descend(name)
			for c.More() {
				yield(*value)
			}
			c.Leave(outer, n+1)
		}
	}
}
