package rpc

import (
	"bytes"
	"errors"
	"strings"

	"google.golang.org/grpc/mem"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tidemark"
	"tidemark/internal/api/requests"
	"tidemark/internal/api/wire"
)

// codec is that of requests. It is gRPC's own for protobuf, but a request of this API that cannot be decoded,
// such as one whose text is not UTF-8, reaches its handler: empty and marked as
// undecodable. The validation then refuses it like any other bad input. Without
// this gRPC answers INTERNAL by itself, past all interceptors.
type codec struct{ pooledCodec }

func newCodec() codec { return codec{newPooledCodec()} }

// undecodable and tooManyParts are the marks: unknown fields, because those are what a message can hold
// beside its own.
var undecodable, tooManyParts = markOf("undecodable"), markOf("too many parts")

// tooManyValues begins the text of a mark. The name of a field follows.
const tooManyValues = "too many values in "

func markOf(text string) []byte {
	return protowire.AppendString(protowire.AppendTag(nil, protowire.MaxValidNumber, protowire.BytesType), text)
}

func (c codec) Unmarshal(data mem.BufferSlice, v any) error {
	m, ok := v.(proto.Message)
	if !ok || !strings.HasPrefix(string(m.ProtoReflect().Descriptor().FullName()), "tidemark.") {
		return c.pooledCodec.Unmarshal(data, v)
	}
	whole := data.MaterializeToBuffer(wire.Buffers)
	defer whole.Free()
	err := requests.CheckParts(whole.ReadOnlyData(), m.ProtoReflect().Descriptor())
	if err == requests.ErrTooManyParts {
		m.ProtoReflect().SetUnknown(tooManyParts)
	} else if invalid, ok := errors.AsType[*tidemark.InvalidError](err); ok {
		m.ProtoReflect().SetUnknown(markOf(tooManyValues + invalid.Field))
	} else if proto.Unmarshal(whole.ReadOnlyData(), m) != nil {
		proto.Reset(m)
		m.ProtoReflect().SetUnknown(undecodable)
	}
	return nil
}

// refusalOfCodec returns why codec has marked a request, or nil.
func refusalOfCodec(req proto.Message) error {
	switch mark := req.ProtoReflect().GetUnknown(); {
	case bytes.Equal(mark, undecodable):
		return errUndecodable
	case bytes.Equal(mark, tooManyParts):
		return requests.ErrTooManyParts
	case len(mark) > 0:
		// A client may send such a mark itself, so only a valid name is repeated.
		_, field, _ := bytes.Cut(mark, []byte(tooManyValues))
		if protoreflect.Name(field).IsValid() && len(mark) < maxMarkBytes {
			return requests.TooManyValues(string(field))
		}
	}
	return nil
}

const maxMarkBytes = 100

var errUndecodable = tidemark.Invalid("request", "cannot be decoded; is it of this API, and all text UTF-8?")
