package web

import (
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// ReadParameters are the parameters that say what a read may show, with their descriptions.
var ReadParameters = map[string]string{
	"consistency": "consistency is linearizable or local. A local read returns what the answering node has, " +
		"which may be stale. Without this parameter and position, the read is linearizable.",
	"position": "position is the opaque position from an earlier response, in base64. The read then sees at least " +
		"every write up to that position. It must not be combined with consistency.",
	"max_staleness_millis": "max_staleness_millis is how old the node's data may be, in milliseconds. If the data " +
		"may be older, the read fails with STALE. The parameter needs consistency=local. Without it, any age is " +
		"accepted.",
}

// SessionParameters are the parameters of event streams that only Options.Events takes, with their descriptions.
var SessionParameters = map[string]string{
	"user": "user is the name of the user. In a cluster with certificates, it defaults to the token's principal, " +
		"and must not differ from it. In other clusters, it defaults to a random name.",
	"device": "device is the name of the device, at most 64 bytes. A new stream of the same user and device " +
		"replaces the old one. Without this parameter, the stream gets a random name.",
	"app_version": "app_version is an optional label for the stream in the gateway's delivery metrics. " +
		"The gateway keeps its first 32 bytes.",
	"presence": "presence names a user whose presence the stream sends as events. Repeat it for up to 1,024 users. " +
		"Without it, the stream has no presence events.",
	"receipts": "receipts names a timeline whose receipts the stream sends as events. Repeat it for up to 32 " +
		"timelines. Without it, the stream has only the receipts of the user's own read marks and floors.",
}

// parseQuery refuses parameters that the route does not have: a mistyped one must not be ignored in silence.
func (d *Door) parseQuery(route *Route, raw string) (url.Values, error) {
	query, err := url.ParseQuery(raw)
	if err != nil {
		return nil, tidemark.Invalid("query", "must be NAME=VALUE&…, with %%, ; and & escaped")
	}
	for name, values := range query {
		ofSession := d.options.Events != nil && route.Response == nil && SessionParameters[name] != ""
		if !ofSession && !slices.Contains(route.Query, name) && (!route.Reads || ReadParameters[name] == "") {
			return nil, tidemark.Invalid("query", "has %+.40q, which is no parameter of this route", name)
		}
		if slices.ContainsFunc(values, func(v string) bool { return !utf8.ValidString(v) }) {
			return nil, tidemark.Invalid(name, "must be UTF-8")
		}
	}
	return query, nil
}

// fill sets the fields of a request that the path and the query give.
func (x *exchange) fill(request protoreflect.Message) error {
	if x.timeline != "" {
		field := request.Descriptor().Fields().ByName("timeline")
		if request.Has(field) && request.Get(field).String() != x.timeline {
			return tidemark.Invalid("timeline", "differs between the path and the body")
		}
		request.Set(field, protoreflect.ValueOfString(x.timeline))
	}
	for _, name := range x.route.Query {
		for i, text := range x.query[name] {
			if err := setField(request, name, text, i > 0); err != nil {
				return err
			}
		}
	}
	if !x.route.Reads {
		return nil
	}
	consistency, err := parseConsistency(x.query)
	if consistency != nil {
		field := request.Descriptor().Fields().ByName("consistency")
		request.Set(field, protoreflect.ValueOfMessage(consistency.ProtoReflect()))
	}
	return err
}

// setField sets the field with a path, or adds to it if it is a list. again says that it was set before.
func setField(m protoreflect.Message, path, text string, again bool) error {
	names := strings.Split(path, ".")
	for _, name := range names[:len(names)-1] {
		m = m.Mutable(m.Descriptor().Fields().ByTextName(name)).Message()
	}
	field := m.Descriptor().Fields().ByTextName(names[len(names)-1])
	value, err := parseValue(field, path, text)
	switch oneof := field.ContainingOneof(); {
	case err != nil:
		return err
	case field.IsList():
		m.Mutable(field).List().Append(value)
	case again || m.Has(field):
		return tidemark.Invalid(path, "is given twice")
	case oneof != nil && m.WhichOneof(oneof) != nil:
		return tidemark.Invalid(path, "must not be given with %s", m.WhichOneof(oneof).Name())
	default:
		m.Set(field, value)
	}
	return nil
}

func parseValue(field protoreflect.FieldDescriptor, name, text string) (protoreflect.Value, error) {
	switch field.Kind() {
	case protoreflect.BoolKind:
		if text != "true" && text != "false" {
			return protoreflect.Value{}, tidemark.Invalid(name, "must be true or false")
		}
		return protoreflect.ValueOfBool(text == "true"), nil
	case protoreflect.Uint32Kind:
		n, err := parseNumber(name, text, 32)
		return protoreflect.ValueOfUint32(uint32(n)), err
	case protoreflect.Uint64Kind:
		n, err := parseNumber(name, text, 64)
		return protoreflect.ValueOfUint64(n), err
	case protoreflect.EnumKind:
		if value := field.Enum().Values().ByName(protoreflect.Name(text)); value != nil {
			return protoreflect.ValueOfEnum(value.Number()), nil
		}
		example := field.Enum().Values().Get(1).Name()
		return protoreflect.Value{}, tidemark.Invalid(name, "must be a name such as %s", example)
	case protoreflect.MessageKind: // the only messages among the parameters are times
		at, err := time.Parse(time.RFC3339Nano, text)
		if err != nil {
			return protoreflect.Value{}, tidemark.Invalid(name, "must be a time such as 2026-01-02T15:04:05Z")
		}
		return protoreflect.ValueOfMessage(timestamppb.New(at).ProtoReflect()), nil
	}
	return protoreflect.ValueOfString(text), nil
}

func parseNumber(name, text string, bits int) (uint64, error) {
	n, err := strconv.ParseUint(text, 10, bits)
	if err != nil {
		return 0, tidemark.Invalid(name, "must be a number from 0 to %d", ^uint64(0)>>(64-bits))
	}
	return n, nil
}

// parseConsistency returns nil for a linearizable read.
func parseConsistency(query url.Values) (*pb.Consistency, error) {
	for name := range ReadParameters {
		if len(query[name]) > 1 {
			return nil, tidemark.Invalid(name, "is given twice")
		}
	}
	switch level := query.Get("consistency"); {
	case query.Has("max_staleness_millis") && level != "local":
		return nil, tidemark.Invalid("max_staleness_millis", "needs consistency=local")
	case query.Has("position") && level != "":
		return nil, tidemark.Invalid("position", "must not be given with consistency")
	case query.Has("position"):
		position, err := parseBytes("position", query.Get("position"))
		session := &pb.Consistency_Session{Position: position}
		return &pb.Consistency{Level: &pb.Consistency_Session_{Session: session}}, err
	case level == "local":
		local := &pb.Consistency_Local{}
		if query.Has("max_staleness_millis") {
			millis, err := parseNumber("max_staleness_millis", query.Get("max_staleness_millis"), 64)
			if err != nil {
				return nil, err
			}
			local.MaxStalenessMillis = &millis
		}
		return &pb.Consistency{Level: &pb.Consistency_Local_{Local: local}}, nil
	case level != "" && level != "linearizable":
		return nil, tidemark.Invalid("consistency", "must be linearizable or local")
	}
	return nil, nil
}
