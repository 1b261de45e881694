package bridge

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"unicode/utf8"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/device"
	"tidemark/internal/api/requests"
)

// MaxRequestBytes has room for the largest frame of a gateway in base64.
const MaxRequestBytes = tidemark.MaxPageBytes * 3 / 2

type request struct {
	args
	id   int64
	name string
	size int
	// ctx ends when the request is cancelled or finished.
	ctx    context.Context
	cancel context.CancelCauseFunc
}

// args has the arguments of all calls. The signature of a call says which of them it takes.
type args struct {
	Options options

	Timeline, ID, User, Name, Key, Tag, Prefix string
	Priority, Level                            string
	Seq, Root, First, Last                     uint64
	UntilMillis                                int64
	TimeoutMillis                              uint32
	Online, Typing, Interleave                 bool
	Muted, Pinned, MarkedUnread                *bool
	Users, Presence, Receipts                  []string
	Attributes                                 map[string]string
	Value                                      []byte
	Content                                    device.Content
	View                                       device.View
	Operation                                  draft
	Request                                    json.RawMessage

	Of, Question, Socket   int64
	Token, Protocol, Error string
	Data                   []byte
}

// draft has the fields of a device.Operation that an app sets.
type draft struct {
	Kind                           device.Kind
	ID, Timeline, Type, ClientTime string
	Target                         uint64
	Payload                        []byte
	Attributes                     map[string]string
	ExpectedRevision               *uint64
	TimerSeconds                   *uint32
	Merge, Replace                 bool
}

// signature has the names of arguments, with spaces between them. An optional one ends in a question mark.
type signature string

func parse(text []byte) (*request, error) {
	if len(text) > MaxRequestBytes {
		return nil, tidemark.Invalid("request", "must have at most %d bytes", MaxRequestBytes)
	}
	if !utf8.Valid(text) { // the decoder would replace what it cannot read
		return nil, tidemark.Invalid("request", "must be UTF-8, which the strings of JNI are not")
	}
	if err := requests.CheckJSON(text); err != nil { // a decoded part takes a hundred times the bytes of an empty one
		return nil, err
	}
	envelope := struct {
		ID   int64
		Call string
		Args json.RawMessage
	}{Args: json.RawMessage("{}")}
	if err := decode("request", text, &envelope); err != nil {
		return nil, err
	}
	r := &request{id: envelope.ID, name: envelope.Call, size: len(text)}
	takes, err := r.signature()
	if err != nil {
		return nil, err
	}
	if err := takes.check(r.name, envelope.Args); err != nil {
		return nil, err
	}
	return r, decode("args", envelope.Args, &r.args)
}

func (r *request) signature() (signature, error) {
	if notice, ok := notices[r.name]; ok {
		if r.id != 0 {
			return "", tidemark.Invalid("id", "must be left out, since %s has no result", r.name)
		}
		return notice.signature, nil
	}
	call, ok := calls[r.name]
	if !ok {
		return "", tidemark.Invalid("call", "%.64q is unknown", r.name)
	}
	if r.id <= 0 {
		return "", tidemark.Invalid("id", "must be a positive number")
	}
	return call.signature, nil
}

func (s signature) check(call string, args []byte) error {
	var given map[string]json.RawMessage
	if err := decode("args", args, &given); err != nil {
		return err
	}
	names := strings.Fields(string(s))
	for name := range given {
		if !slices.Contains(names, name) && !slices.Contains(names, name+"?") {
			return tidemark.Invalid("args", "has %.64q; %s takes %v", name, call, names)
		}
	}
	for _, name := range names {
		if !strings.HasSuffix(name, "?") && (given[name] == nil || string(given[name]) == "null") {
			return tidemark.Invalid("args."+name, "is required")
		}
	}
	return nil
}

func decode(field string, text []byte, into any) error {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.DisallowUnknownFields()
	err := decoder.Decode(into)
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		for name := range strings.FieldsFuncSeq(wrong.Field, func(r rune) bool { return r == '.' }) {
			field += "." + jsonName(name)
		}
		if cause := errors.Unwrap(wrong); cause != nil { // such as bad base64
			return tidemark.Invalid(field, "cannot be this %.64s: %.200v", wrong.Value, cause)
		}
		return tidemark.Invalid(field, "cannot be this %.64s", wrong.Value)
	}
	if err != nil {
		return tidemark.Invalid(field, "is not the expected JSON: %.200v", err)
	}
	if len(bytes.TrimSpace(text[decoder.InputOffset():])) > 0 {
		return tidemark.Invalid(field, "has text after its JSON")
	}
	return nil
}

// protobuf reads the argument "request".
func (a *args) protobuf(into proto.Message) error {
	// The default depth would let a request take much of a phone's memory for the stack.
	if err := (protojson.UnmarshalOptions{RecursionLimit: 32}).Unmarshal(a.Request, into); err != nil {
		return tidemark.Invalid("args.request", "is not the expected JSON: %.200v", err)
	}
	return nil
}
