// Package wirejson writes protobuf messages as JSON, straight from their encoded form. The result is that of protojson
// with UseProtoNames and EmitDefaultValues, without its random spaces. protojson reflects on each field, which would
// take most of the time of a large answer. It only writes the types that have a rare kind of field.
package wirejson

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/go-json-experiment/json/jsontext"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"
)

// Marshal returns the JSON of a message. Its unknown fields are written too, if its type has their numbers.
func Marshal(m proto.Message) ([]byte, error) {
	encoded, err := proto.Marshal(m)
	if err != nil {
		return nil, err
	}
	w := writer{out: make([]byte, 0, 512+len(encoded)*9/4)}
	w.message(layoutOf(m.ProtoReflect().Descriptor()), encoded)
	return w.out, w.err
}

// writer keeps its first error, and writes no further message after it.
type writer struct {
	out []byte
	err error
	// found has an item for each field of each message that is open.
	found []found
	// pairs is memory for one map.
	pairs [][2][]byte
}

// found is what an encoded message has of one field.
type found struct {
	count int
	// number or bytes is the last value. Of a repeated field, bytes is the message from the first value on.
	number uint64
	bytes  []byte
}

func (w *writer) fail(err error) {
	if w.err == nil {
		w.err = err
	}
}

// next cuts the first field off a message. After an error nothing is left.
func (w *writer) next(encoded *[]byte) (tag, number uint64, value []byte) {
	n, kind, size := protowire.ConsumeTag(*encoded)
	if size >= 0 {
		switch *encoded = (*encoded)[size:]; kind {
		case protowire.VarintType:
			number, size = protowire.ConsumeVarint(*encoded)
		case protowire.BytesType:
			value, size = protowire.ConsumeBytes(*encoded)
		default:
			size = protowire.ConsumeFieldValue(n, kind, *encoded)
		}
	}
	if size < 0 {
		w.fail(protowire.ParseError(size))
		size = len(*encoded)
	}
	*encoded = (*encoded)[size:]
	return protowire.EncodeTag(n, kind), number, value
}

func (w *writer) message(l *layout, encoded []byte) {
	switch {
	case w.err != nil || (l.timestamp && w.timestamp(encoded)):
		return
	case l.byTag == nil:
		w.byLibrary(l.descriptor, encoded)
		return
	}
	base := len(w.found)
	w.found = append(w.found, make([]found, len(l.fields))...)
	w.find(l, encoded, w.found[base:])
	w.out = append(w.out, '{')
	for i := range l.fields {
		switch f, in := &l.fields[i], &w.found[base+i]; {
		case in.count == 0:
			w.out = append(w.out, f.unset...)
			continue
		case f.isMap:
			w.out = append(w.out, f.name...)
			w.textMap(f, *in)
		case f.repeated:
			w.out = append(w.out, f.name...)
			w.list(f, *in)
		default:
			w.out = append(w.out, f.name...)
			w.value(f, in.number, in.bytes)
		}
		w.out = append(w.out, ',')
	}
	w.found = w.found[:base]
	w.close('}')
}

// find notes where the fields of a message are. JSON has them in the order of their declaration.
func (w *writer) find(l *layout, encoded []byte, all []found) {
	for len(encoded) > 0 {
		from := encoded
		tag, number, value := w.next(&encoded)
		if tag >= uint64(len(l.byTag)) || l.byTag[tag] == nil {
			continue
		}
		f := l.byTag[tag]
		in := &all[f.index]
		switch in.count++; {
		case f.repeated && in.count == 1:
			in.bytes = from
		case f.repeated:
		case f.message != nil && in.count > 1: // protobuf merges them
			in.bytes = slices.Concat(in.bytes, value)
		default:
			in.number, in.bytes = number, value
		}
	}
}

// close ends an object or an array whose items each end in a comma.
func (w *writer) close(bracket byte) {
	if last := len(w.out) - 1; w.out[last] == ',' {
		w.out = w.out[:last]
	}
	w.out = append(w.out, bracket)
}

func (w *writer) list(f *field, in found) {
	w.out = append(w.out, '[')
	for in.count > 0 {
		if tag, _, value := w.next(&in.bytes); tag == f.tag {
			w.value(f, 0, value)
			w.out = append(w.out, ',')
			in.count--
		}
	}
	w.close(']')
}

func (w *writer) textMap(f *field, in found) {
	w.pairs = w.pairs[:0]
	for len(w.pairs) < in.count {
		if tag, _, entry := w.next(&in.bytes); tag == f.tag {
			var pair [2][]byte
			for len(entry) > 0 {
				if tag, _, text := w.next(&entry); tag>>3 == 1 || tag>>3 == 2 {
					pair[tag>>3-1] = text
				}
			}
			w.pairs = append(w.pairs, pair)
		}
	}
	slices.SortFunc(w.pairs, func(a, b [2][]byte) int { return bytes.Compare(a[0], b[0]) })
	w.out = append(w.out, '{')
	for _, pair := range w.pairs {
		w.text(pair[0])
		w.out = append(w.out, ':')
		w.text(pair[1])
		w.out = append(w.out, ',')
	}
	w.close('}')
}

func (w *writer) value(f *field, number uint64, value []byte) {
	switch f.kind {
	case protoreflect.MessageKind:
		w.message(f.message, value)
	case protoreflect.StringKind:
		w.text(value)
	case protoreflect.BytesKind:
		w.out = append(base64.StdEncoding.AppendEncode(append(w.out, '"'), value), '"')
	case protoreflect.BoolKind:
		w.out = strconv.AppendBool(w.out, number != 0)
	case protoreflect.Uint64Kind:
		w.out = append(strconv.AppendUint(append(w.out, '"'), number, 10), '"')
	case protoreflect.Int64Kind:
		w.out = append(strconv.AppendInt(append(w.out, '"'), int64(number), 10), '"')
	case protoreflect.Uint32Kind:
		w.out = strconv.AppendUint(w.out, uint64(uint32(number)), 10)
	case protoreflect.EnumKind:
		if known := f.values.ByNumber(protoreflect.EnumNumber(number)); known != nil {
			w.out = append(append(append(w.out, '"'), known.Name()...), '"')
			return
		}
		fallthrough
	default:
		w.out = strconv.AppendInt(w.out, int64(int32(number)), 10)
	}
}

func (w *writer) text(value []byte) {
	var err error
	if w.out, err = jsontext.AppendQuote(w.out, value); err != nil {
		w.fail(fmt.Errorf("a text is not UTF-8: %w", err))
	}
}

// timestamp writes one with 0, 3, 6 or 9 decimals. It writes nothing and returns false if the time is not valid.
func (w *writer) timestamp(encoded []byte) bool {
	const firstSecond, lastSecond = -62135596800, 253402300799 // of the years 1 and 9999
	var seconds, nanos int64
	for len(encoded) > 0 {
		switch tag, number, _ := w.next(&encoded); tag {
		case 1 << 3:
			seconds = int64(number)
		case 2 << 3:
			nanos = int64(int32(number))
		}
	}
	if seconds < firstSecond || seconds > lastSecond || nanos < 0 || nanos >= 1e9 {
		return false
	}
	w.out = time.Unix(seconds, 0).UTC().AppendFormat(append(w.out, '"'), time.RFC3339)
	if zone := len(w.out) - 1; nanos != 0 {
		w.out = strconv.AppendInt(w.out[:zone], 1e9+nanos, 10)
		w.out[zone] = '.' // in place of the leading 1
		for ; nanos%1000 == 0; nanos /= 1000 {
			w.out = w.out[:len(w.out)-3]
		}
		w.out = append(w.out, 'Z')
	}
	w.out = append(w.out, '"')
	return true
}

func (w *writer) byLibrary(d protoreflect.MessageDescriptor, encoded []byte) {
	m := dynamicpb.NewMessage(d)
	w.fail(proto.Unmarshal(encoded, m))
	spaced, err := protojson.MarshalOptions{UseProtoNames: true, EmitDefaultValues: true}.Marshal(m)
	w.fail(err)
	compact := bytes.NewBuffer(w.out)
	w.fail(json.Compact(compact, spaced))
	w.out = compact.Bytes()
}
