package wire

import (
	"errors"
	"math"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/internal/api/coder"
)

// This file has the kinds of fields that only the API has.

var errTime = errors.New("a time is before the year 1678 or after 2261")

// second is the number of nanoseconds in a second.
const second = 1_000_000_000

// timestamp is a google.protobuf.Timestamp. It is written unless it is tidemark.NoTime.
func timestamp(c *coder.Coder, n protowire.Number, value *tidemark.Time) {
	if !c.Reading() {
		if *value != tidemark.NoTime {
			start := c.Enter(n, 0)
			seconds, nanos := split(*value)
			timestampFields(c, &seconds, &nanos)
			c.Close(start)
		}
		return
	}
	if !c.Is(n, protowire.BytesType) {
		return
	}
	var seconds, nanos uint64
	outer := c.Descend("")
	for c.More() {
		timestampFields(c, &seconds, &nanos)
	}
	const most = math.MaxInt64/second - 1
	if at := int64(seconds); at > most || at < -most {
		c.Fail(errTime)
		return
	}
	*value = tidemark.Time(int64(seconds)*second + int64(int32(nanos)))
	c.Leave(outer, 1)
}

// expiry is a timestamp that is written unless it is 0.
func expiry(c *coder.Coder, n protowire.Number, value *tidemark.Time) {
	if c.Reading() || *value != 0 {
		timestamp(c, n, value)
	}
}

// timerSeconds is an optional number. One that the timer cannot hold is read as the largest, which is invalid too.
func timerSeconds(c *coder.Coder, n protowire.Number, timer *tidemark.Timer) {
	switch {
	case !c.Reading():
		if timer.Given {
			c.Out = protowire.AppendTag(c.Out, n, protowire.VarintType)
			c.Out = protowire.AppendVarint(c.Out, uint64(timer.Seconds))
		}
	case c.Is(n, protowire.VarintType):
		timer.Given = true
		timer.Seconds = uint32(min(c.Value(), math.MaxUint32))
		c.Advance(1)
	}
}

func timestampFields(c *coder.Coder, seconds, nanos *uint64) {
	coder.Number(c, 1, seconds)
	coder.Number(c, 2, nanos)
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

// generated is a message that few others have. The generated code writes and reads it.
func generated[M any, P interface {
	*M
	proto.Message
}](c *coder.Coder, n protowire.Number, value *P) {
	switch {
	case !c.Reading():
		if *value == nil {
			return
		}
		start := c.Enter(n, 0)
		out, err := proto.MarshalOptions{}.MarshalAppend(c.Out, *value)
		if err != nil {
			c.Fail(err)
			return
		}
		c.Out = out
		c.Close(start)
	case c.Is(n, protowire.BytesType):
		if *value == nil {
			*value = new(M)
		}
		if err := (proto.UnmarshalOptions{Merge: true}).Unmarshal(c.Bytes(), *value); err != nil {
			c.Fail(err)
			return
		}
		c.Advance(1)
	}
}

// fullHash is written even if it is zero.
func fullHash(c *coder.Coder, n protowire.Number, value []byte) {
	if c.Reading() {
		coder.Hash(c, n, value)
	} else {
		coder.PutBytes(c, n, value)
	}
}
