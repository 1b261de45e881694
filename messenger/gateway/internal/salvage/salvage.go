// Package salvage decodes the frames of devices so that a request with a bad field fails alone.
package salvage

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"tidemark/internal/api/requests"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/rpc/web"
)

// Faults say why requests could not be decoded. A frame with the id and no request stands in the place of each.
type Faults map[*pb.DeviceFrame]error

// Format is an encoding of frames.
type Format struct {
	unmarshal func([]byte, proto.Message) error
	split     func([]byte) (pieces, bool)
}

// The formats.
var (
	JSON     = Format{web.FromJSON, splitJSON}
	Protobuf = Format{web.FromProtobuf, splitProtobuf}
)

// pieces are encoded frames. own is a frame without its parts, and bare has only the vital fields of that.
type pieces struct {
	own, bare []byte
	parts     [][]byte
}

// vital are the fields on which other requests depend. A fault in one of them is that of the whole frame.
var vital = []string{"id", "after", "hello", "report", "history"}

const partsField = "frames"

// Decode returns an error if a fault is not that of one request with an id, or the frame is beyond a limit.
func (f Format) Decode(message []byte) (*pb.DeviceFrame, Faults, error) {
	frame := &pb.DeviceFrame{}
	err := f.unmarshal(message, frame)
	if err == nil || errors.Is(err, requests.ErrTooDeep) || errors.Is(err, requests.ErrTooManyParts) {
		return frame, nil, err
	}
	faults := Faults{}
	if frame = f.salvage(message, faults, true); frame == nil || len(faults) == 0 {
		return nil, nil, err
	}
	return frame, faults, nil
}

// salvage returns nil if it cannot.
func (f Format) salvage(message []byte, faults Faults, outermost bool) *pb.DeviceFrame {
	p, ok := f.split(message)
	if !ok || !outermost && len(p.parts) > 0 {
		return nil
	}
	frame := &pb.DeviceFrame{}
	if err := f.unmarshal(p.own, frame); err != nil {
		if f.unmarshal(p.bare, frame) != nil || frame.GetId() == 0 || frame.GetHello() != nil {
			return nil
		}
		faults[frame] = err
	}
	for _, encoded := range p.parts {
		part := f.salvage(encoded, faults, false)
		if part == nil {
			return nil
		}
		frame.Frames = append(frame.Frames, part)
	}
	return frame
}

func splitProtobuf(message []byte) (p pieces, ok bool) {
	fields := (&pb.DeviceFrame{}).ProtoReflect().Descriptor().Fields()
	for len(message) > 0 {
		number, kind, size := protowire.ConsumeField(message)
		if size < 0 {
			return p, false
		}
		field, known := message[:size], fields.ByNumber(number)
		message = message[size:]
		if known != nil && known.Name() == partsField && kind == protowire.BytesType {
			_, _, tag := protowire.ConsumeTag(field)
			part, _ := protowire.ConsumeBytes(field[tag:])
			p.parts = append(p.parts, part)
			continue
		}
		p.own = append(p.own, field...)
		if known != nil && slices.Contains(vital, string(known.Name())) {
			p.bare = append(p.bare, field...)
		}
	}
	return p, true
}

// maxFields and maxParts are above what a valid frame has. They bound the work on one that is not.
const maxFields, maxParts = 64, 256

func splitJSON(message []byte) (p pieces, ok bool) {
	if !json.Valid(message) { // after this, no step of the decoder can fail
		return p, false
	}
	in := json.NewDecoder(bytes.NewReader(message))
	if first, _ := in.Token(); first != json.Delim('{') {
		return p, false
	}
	var own, bare [][]byte
	for fields := 0; in.More(); fields++ {
		from := in.InputOffset()
		name, _ := in.Token()
		switch {
		case fields == maxFields:
			return p, false
		case name == partsField:
			if !p.readParts(in) {
				return p, false
			}
			continue
		}
		nextValue(in)
		field := bytes.TrimLeft(message[from:in.InputOffset()], ", \t\r\n")
		own = append(own, field)
		if slices.Contains(vital, fmt.Sprint(name)) {
			bare = append(bare, field)
		}
	}
	p.own = objectOf(own)
	p.bare = objectOf(bare)
	return p, true
}

// readParts reports whether the next value was a list of at most maxParts.
func (p *pieces) readParts(in *json.Decoder) bool {
	if first, _ := in.Token(); first != json.Delim('[') {
		return false
	}
	for in.More() && len(p.parts) < maxParts {
		p.parts = append(p.parts, nextValue(in))
	}
	last, _ := in.Token()
	return last == json.Delim(']')
}

func nextValue(in *json.Decoder) (value json.RawMessage) {
	_ = in.Decode(&value) // the text is valid
	return value
}

func objectOf(fields [][]byte) []byte {
	return fmt.Appendf(nil, "{%s}", bytes.Join(fields, []byte(",")))
}
