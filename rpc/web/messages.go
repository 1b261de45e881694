package web

import (
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	// KeyHeader has the message id of an append (draft-ietf-httpapi-idempotency-key-header).
	KeyHeader = "Idempotency-Key"
	// positionHeader and lastSeqIDHeader have what a page leaves out of its body.
	positionHeader  = "Tidemark-Position"
	lastSeqIDHeader = "Tidemark-Last-Seq-Id"
)

// PayloadTypes are the content types of a body that is the payload itself.
var PayloadTypes = []string{"application/octet-stream", "text/plain"}

func (d *Door) serveAppend(x *exchange) error {
	request, reply := &pb.AppendRequest{}, &pb.AppendResponse{}
	// curl sends a form unless it is told otherwise. Such a body may be meant as either, so it is refused.
	switch x.contentType() {
	case jsonType:
		if err := FromJSON(x.body, request); err != nil {
			return err
		}
	case PayloadTypes[0], PayloadTypes[1]:
		request.Payload = x.body
	default:
		return unsupportedType(fmt.Sprintf("%s for an AppendRequest, or %s for the payload alone", jsonType,
			strings.Join(PayloadTypes, " or ")))
	}
	if err := SetMessageID(request, x.r.Header.Values(KeyHeader)); err != nil {
		return err
	}
	if err := d.call(x, request, reply); err != nil {
		return err
	}
	return AnswerAppend(x.w, x.r, request.GetTimeline(), reply)
}

// AnswerAppend answers the append that r has asked for, or writes nothing and returns why not.
func AnswerAppend(w http.ResponseWriter, r *http.Request, timeline string, reply *pb.AppendResponse) error {
	query := url.Values{"seq_id": {strconv.FormatUint(reply.GetSeqId(), 10)}}
	w.Header().Set("Location", linkTo(r, timeline, "message", query))
	if reply.GetDuplicate() {
		return writeJSON(w, http.StatusOK, jsonType, reply)
	}
	return writeJSON(w, http.StatusCreated, jsonType, reply)
}

// SetMessageID takes the message id from the values of KeyHeader, with or without the quotes that the draft asks for.
func SetMessageID(request *pb.AppendRequest, keys []string) error {
	switch {
	case len(keys) == 0 && request.GetMessageId() != "":
		return nil
	case len(keys) != 1:
		return tidemark.Invalid(KeyHeader, "must be given once: it is the message id, and makes a retry safe")
	}
	key := keys[0]
	if unquoted, err := strconv.Unquote(key); err == nil && key[0] == '"' {
		key = unquoted
	}
	if request.GetMessageId() != "" && request.GetMessageId() != key {
		return tidemark.Invalid(KeyHeader, "differs from message_id in the body")
	}
	request.MessageId = key
	return tidemark.MessageID(key).Validate(KeyHeader)
}

func (d *Door) servePage(x *exchange) error {
	request, reply := &pb.ReadRequest{}, &pb.ReadResponse{}
	if err := d.call(x, request, reply); err != nil {
		return err
	}
	body, err := ToJSON(&pb.MessagePage{
		Messages: reply.GetMessages(), FirstSeqId: reply.GetFirstSeqId(), LastSeqId: reply.GetLastSeqId(),
		HasMore: reply.GetHasMore(), PreviousDigest: reply.GetPreviousDigest(),
		Summaries: reply.GetSummaries(), NextSeqId: reply.GetNextSeqId(), OlderSeqId: reply.GetOlderSeqId(),
	})
	if err != nil {
		return err
	}
	header := x.w.Header()
	header.Set(positionHeader, base64.RawURLEncoding.EncodeToString(reply.GetPosition()))
	header.Set(lastSeqIDHeader, strconv.FormatUint(reply.GetTimeline().GetLastSeqId(), 10))
	header.Set("ETag", etagOf(reply, body))
	x.linkPages(request, reply)
	// The header is a list, and a proxy may have made our tag a weak one.
	if strings.Contains(x.r.Header.Get("If-None-Match"), header.Get("ETag")) {
		x.w.WriteHeader(http.StatusNotModified)
	} else {
		write(x.w, http.StatusOK, jsonType, append(body, '\n'))
	}
	return nil
}

// etagOf returns the digest of the page's last message, and a hash of the body. The digest alone would not do: it
// stays the same when a message is edited, redacted or trimmed.
func etagOf(page *pb.ReadResponse, body []byte) string {
	digest, hash := page.GetPreviousDigest(), sha256.Sum256(body)
	if messages := page.GetMessages(); len(messages) > 0 {
		digest = messages[len(messages)-1].GetDigest()
	}
	return fmt.Sprintf(`"%x.%x"`, digest, hash[:8])
}

func isBackward(request *pb.ReadRequest) bool {
	return request.GetBeforeSeqId() != 0 || request.GetNewest() ||
		request.GetDirection() == pb.Direction_DIRECTION_BACKWARD
}

// linkPages adds the address of the page after this one, in the direction of the read. A page around a message also
// gets that of the page before.
func (x *exchange) linkPages(request *pb.ReadRequest, page *pb.ReadResponse) {
	query := maps.Clone(x.query)
	for _, start := range []string{
		"from_seq_id", "before_seq_id", "newest", "from_time", "from_message_id", "around_message_id", "direction",
	} {
		query.Del(start)
	}
	if request.GetAroundMessageId() != "" && len(request.GetTags()) == 0 && !request.GetWithoutContent() {
		query.Set("messages_only", "true")
	}
	link := func(relation string, query url.Values, start string, seq uint64) {
		query = maps.Clone(query)
		query.Set(start, strconv.FormatUint(seq, 10))
		address := linkTo(x.r, request.GetTimeline(), "messages", query)
		x.w.Header().Add("Link", fmt.Sprintf(`<%s>; rel="%s"`, address, relation))
	}
	switch {
	case !page.GetHasMore():
	case isBackward(request):
		link("next", query, "before_seq_id", cmp.Or(page.GetNextSeqId(), page.GetFirstSeqId()-1)+1)
	default:
		link("next", query, "from_seq_id", cmp.Or(page.GetNextSeqId(), page.GetLastSeqId()+1))
	}
	if older := page.GetOlderSeqId(); older != 0 {
		link("prev", reversed(query), "before_seq_id", older+1)
	}
}

// reversed returns the query that selects the same messages in the other direction.
func reversed(query url.Values) url.Values {
	opposite := map[string]string{
		"from_client_time": "to_client_time", "to_client_time": "from_client_time",
		"exclude_from": "exclude_to", "exclude_to": "exclude_from",
	}
	other := url.Values{}
	for name, values := range query {
		other[cmp.Or(opposite[name], name)] = values
	}
	return other
}
