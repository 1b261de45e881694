package rpc

import (
	"google.golang.org/grpc/encoding"
	_ "google.golang.org/grpc/encoding/proto" // registers the codec that pooledCodec stands on
	"google.golang.org/grpc/mem"
	"google.golang.org/protobuf/proto"

	"tidemark/internal/api/wire"
)

// pooledCodec is gRPC's own for protobuf, on wire.Buffers.
type pooledCodec struct{ encoding.CodecV2 }

func newPooledCodec() pooledCodec { return pooledCodec{encoding.GetCodecV2("proto")} }

// outgoing is a message that encodes itself, and incoming one that decodes itself. incoming must not
// keep data without a reference.
type (
	outgoing interface {
		marshal(pooledCodec) (mem.BufferSlice, error)
	}
	incoming interface {
		unmarshal(data mem.BufferSlice) error
	}
)

func (c pooledCodec) Marshal(v any) (mem.BufferSlice, error) {
	if m, ok := v.(outgoing); ok {
		return m.marshal(c)
	}
	m, ok := v.(proto.Message)
	if !ok {
		return c.CodecV2.Marshal(v)
	}
	if raw := m.ProtoReflect().GetUnknown(); len(raw) > 0 {
		return c.marshalAround(m, raw)
	}
	size := proto.Size(m)
	if mem.IsBelowBufferPoolingThreshold(size) {
		return c.CodecV2.Marshal(v)
	}
	buffer := wire.Buffers.Get(size)
	// The size was computed just above, and nobody changes a message on its way out.
	encoded, err := proto.MarshalOptions{UseCachedSize: true}.MarshalAppend((*buffer)[:0], m)
	if err != nil {
		wire.Buffers.Put(buffer)
		return nil, err
	}
	*buffer = encoded
	return mem.BufferSlice{mem.NewBuffer(buffer, wire.Buffers)}, nil
}

// marshalAround puts a message's encoded fields (setMessages) behind the others, as they are.
// Nobody looks at a message on its way out, so that they can be taken out of it.
func (c pooledCodec) marshalAround(m proto.Message, raw []byte) (mem.BufferSlice, error) {
	m.ProtoReflect().SetUnknown(nil)
	others, err := c.Marshal(m)
	if err != nil {
		return nil, err
	}
	return append(others, mem.NewBuffer(&raw, wire.Buffers)), nil
}

func (c pooledCodec) Unmarshal(data mem.BufferSlice, v any) error {
	if m, ok := v.(incoming); ok {
		return m.unmarshal(data)
	}
	// One buffer is decoded where it stands; gRPC would gather several in its own.
	buffer := data.MaterializeToBuffer(wire.Buffers)
	defer buffer.Free()
	return c.CodecV2.Unmarshal(mem.BufferSlice{buffer}, v)
}
