package web

import (
	"bytes"
	"encoding/base64"
	"strconv"
	"time"
	"unicode/utf8"

	"google.golang.org/protobuf/types/known/timestamppb"

	pb "tidemark/rpc/tidemarkv1"
)

// Appends are most of all requests, and protojson takes an eighth of the leader's time for them. This file has a
// shortcut for their common form. protojson decides everything else, and tests hold the shortcut against it.

// appendResponseJSON returns what ToJSON would. The response must have a valid server time.
func appendResponseJSON(r *pb.AppendResponse) []byte {
	const usualBytes = 256
	b := append(make([]byte, 0, usualBytes), `{"seq_id":"`...)
	b = append(strconv.AppendUint(b, r.GetSeqId(), 10), `","server_time":"`...)
	b = append(appendTime(b, r.GetServerTime().AsTime()), `","digest":"`...)
	b = append(base64.StdEncoding.AppendEncode(b, r.GetDigest()), `","duplicate":`...)
	b = append(strconv.AppendBool(b, r.GetDuplicate()), `,"position":"`...)
	b = append(base64.StdEncoding.AppendEncode(b, r.GetPosition()), `","inboxes":`...)
	b = append(strconv.AppendUint(b, uint64(r.GetInboxes()), 10), `,"recipients_version":"`...)
	return append(strconv.AppendUint(b, r.GetRecipientsVersion(), 10), `"}`...)
}

// appendTime writes 0, 3, 6 or 9 decimals, as the JSON mapping of protobuf does.
func appendTime(b []byte, t time.Time) []byte {
	b = t.AppendFormat(b, "2006-01-02T15:04:05.000000000")
	for range 3 {
		b = bytes.TrimSuffix(b, []byte("000"))
	}
	return append(bytes.TrimSuffix(b, []byte(".")), 'Z')
}

// scanAppendRequest decodes an append without escapes, nulls, a condition or a fan-out. For any other text, valid or
// not, it returns false, and leaves anything in r.
func scanAppendRequest(text []byte, r *pb.AppendRequest) bool {
	r.Reset()
	s, seen := &scanner{rest: text}, 0
	once := func(field int) {
		s.require(seen&(1<<field) == 0)
		seen |= 1 << field
	}
	s.object(func(name []byte) { once(s.appendField(name, r)) })
	s.skipSpace()
	return !s.failed && len(s.rest) == 0
}

// appendField reads the value of a field, and returns the field's number.
func (s *scanner) appendField(name []byte, r *pb.AppendRequest) int {
	switch string(name) {
	case "timeline":
		r.Timeline = string(s.text())
		return 1
	case "message_id", "messageId":
		r.MessageId = string(s.text())
		return 2
	case "sender":
		r.Sender = string(s.text())
		return 3
	case "type":
		r.Type = string(s.text())
		return 4
	case "payload":
		r.Payload = s.base64()
		return 5
	case "attributes":
		r.Attributes = s.texts()
		return 6
	case "client_time", "clientTime":
		r.ClientTime = s.timestamp()
		return 7
	case "advance_sender_cursor", "advanceSenderCursor":
		r.AdvanceSenderCursor = s.take("true")
		s.require(r.AdvanceSenderCursor || s.take("false"))
		return 10
	}
	s.require(false)
	return 0
}

// scanner reads plain JSON. After a failure its results mean nothing, and its loops end.
type scanner struct {
	rest   []byte
	failed bool
}

func (s *scanner) require(holds bool) { s.failed = s.failed || !holds }

func (s *scanner) skipSpace() {
	for len(s.rest) > 0 && (s.rest[0] == ' ' || s.rest[0] == '\n' || s.rest[0] == '\t' || s.rest[0] == '\r') {
		s.rest = s.rest[1:]
	}
}

// take passes a token if it comes next.
func (s *scanner) take(token string) (found bool) {
	s.skipSpace()
	s.rest, found = bytes.CutPrefix(s.rest, []byte(token))
	return found
}

// object calls value after each name, to read what follows it.
func (s *scanner) object(value func(name []byte)) {
	s.require(s.take("{"))
	for first := true; !s.failed && !s.take("}"); first = false {
		s.require(first || s.take(","))
		name := s.text()
		s.require(s.take(":"))
		value(name)
	}
}

// quoted returns what stands between two quotes.
func (s *scanner) quoted() (inner []byte) {
	opened, closed := s.take(`"`), false
	inner, s.rest, closed = bytes.Cut(s.rest, []byte(`"`))
	s.require(opened && closed)
	return inner
}

func (s *scanner) text() []byte {
	inner := s.quoted()
	s.require(utf8.Valid(inner) && !bytes.ContainsFunc(inner, func(r rune) bool { return r < ' ' || r == '\\' }))
	return inner
}

// fewAttributes leaves the judgement of more to the general way.
const fewAttributes = 64

func (s *scanner) texts() map[string]string {
	all := map[string]string{}
	s.object(func(name []byte) {
		before := len(all)
		all[string(name)] = string(s.text())
		s.require(len(all) > before && len(all) <= fewAttributes)
	})
	return all
}

func (s *scanner) base64() []byte {
	inner := s.quoted()
	decoded, err := base64.StdEncoding.AppendDecode(nil, inner)
	s.require(err == nil && base64.StdEncoding.EncodedLen(len(decoded)) == len(inner)) // the decoder skips line breaks
	return decoded
}

// timestamp takes a time in UTC, written as the JSON mapping of protobuf writes it.
func (s *scanner) timestamp() *timestamppb.Timestamp {
	inner := s.quoted()
	parsed, err := time.Parse(time.RFC3339Nano, string(inner))
	stamp := timestamppb.New(parsed)
	s.require(err == nil && stamp.IsValid() && bytes.Equal(appendTime(nil, parsed.UTC()), inner))
	return stamp
}
