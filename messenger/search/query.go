package search

import (
	"math"
	"slices"
	"unicode/utf8"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark"
	"tidemark/messenger/internal/searchrank"
	pb "tidemark/rpc/tidemarkv1"
)

// The limits of a request.
const (
	maxQueryBytes = 1024
	maxQueryTerms = 64
	maxAttributes = 16
	maxPageSize   = 100
	// maxWildcards is low because each takes time for hidden words too, and many would make that easy to measure.
	maxWildcards = 2
)

// query is a valid request in the terms of the index.
type query struct {
	// lifetimes and timers leave out the messages that have expired at now, in nanoseconds.
	lifetimes lifetimes
	now       int64
	phrases
	// respelled are other spellings of the query. A hit may match one of them instead.
	respelled []phrases
	tags      []string
	prefix    string
	// since and until are in nanoseconds; until is exclusive.
	since, until int64
	order        order
	size         int
	// after is the last hit of the page before; nil on the first page.
	after *rank
}

// parse returns an *tidemark.InvalidError that names the field and its limit unless the request is valid.
func parse(r *pb.SearchRequest) (q *query, err error) {
	if err := validate(r); err != nil {
		return nil, err
	}
	q = &query{prefix: r.GetPrefix(), tags: tagsOf(r), order: searchrank.OrderOf(r), size: searchrank.PageSizeOf(r)}
	if q.since, err = parseTime("since", r.GetSince(), math.MinInt64); err != nil {
		return nil, err
	}
	if q.until, err = parseTime("until", r.GetUntil(), math.MaxInt64); err != nil {
		return nil, err
	}
	if q.after, err = searchrank.ParseToken(r.GetPageToken()); err != nil {
		return nil, err
	}
	if q.phrases, err = parseText(r.GetQuery()); err != nil {
		return nil, err
	}
	q.respell(r.GetQuery())
	return q, nil
}

// respell adds the spellings that the text of the query may have in the index.
func (q *query) respell(text string) {
	add := func(spelling string, unwanted [][]string) {
		if spelling == text {
			return
		}
		if p, err := parseText(spelling); err == nil && len(p.wanted) > 0 {
			q.respelled = append(q.respelled, phrases{p.wanted, slices.Concat(p.unwanted, unwanted)})
		}
	}
	// The index has the escapes of JSON decoded. The query may be a part of a payload, or all of it.
	for _, decoded := range slices.Compact([]string{unescaped(text), readable(text)}) {
		add(decoded, nil)
	}
	// A phone corrects "dont" to "don't".
	add(withoutJoiners(text), q.unwanted)
}

// shown returns the phrases that a snippet marks.
func (q *query) shown() [][]string {
	shown := slices.Clone(q.wanted)
	for _, p := range q.respelled {
		shown = append(shown, p.wanted...)
	}
	return shown
}

func validate(r *pb.SearchRequest) error {
	for _, f := range []struct {
		name, value string
		limit       int
	}{
		{"query", r.GetQuery(), maxQueryBytes},
		{"prefix", r.GetPrefix(), tidemark.MaxTimelineIDBytes},
		{"timeline", r.GetTimeline(), tidemark.MaxTimelineIDBytes},
		{"sender", r.GetSender(), tidemark.MaxSenderBytes},
		{"type", r.GetType(), tidemark.MaxTypeBytes},
	} {
		if len(f.value) > f.limit {
			return tidemark.Invalid(f.name, "has %d bytes; limit is %d bytes", len(f.value), f.limit)
		}
		if !utf8.ValidString(f.value) {
			return tidemark.Invalid(f.name, "must be valid UTF-8")
		}
	}
	if reader := tidemark.ReaderID(r.GetReader()); reader != "" {
		if err := reader.Validate("reader"); err != nil {
			return err
		}
	}
	bytes := 0
	for key, value := range r.GetAttributes() {
		bytes += len(key) + len(value)
	}
	switch {
	case len(r.ProtoReflect().GetUnknown()) > 0: // it may be a condition
		return tidemark.Invalid("request", "has a field that this search server does not know; upgrade it")
	case len(r.GetAttributes()) > maxAttributes:
		return tidemark.Invalid("attributes", "has %d keys; limit is %d", len(r.GetAttributes()), maxAttributes)
	case bytes > tidemark.MaxAttributesBytes:
		return tidemark.Invalid("attributes", "has %d bytes; limit is %d bytes", bytes, tidemark.MaxAttributesBytes)
	case r.GetPageSize() > maxPageSize:
		return tidemark.Invalid("page_size", "is %d; limit is %d", r.GetPageSize(), maxPageSize)
	case pb.SearchOrder_name[int32(r.GetOrder())] == "":
		return tidemark.Invalid("order", "must be SEARCH_ORDER_NEWEST or SEARCH_ORDER_SCORE")
	case r.GetTimelines() && r.GetSender()+r.GetType() != "":
		return tidemark.Invalid("timelines", "must not be set with sender or type, which only messages have")
	case r.GetPrefix() != "":
		return tidemark.TimelineID(r.GetPrefix()).Validate("prefix")
	}
	return nil
}

func tagsOf(r *pb.SearchRequest) []string {
	tags := []string{tagMessages}
	if r.GetTimelines() {
		tags[0] = tagTimelines
	}
	if r.GetTimeline() != "" {
		tags = append(tags, tagTimeline(r.GetTimeline()))
	}
	if r.GetSender() != "" {
		tags = append(tags, tagSender(r.GetSender()))
	}
	if r.GetType() != "" {
		tags = append(tags, tagType(r.GetType()))
	}
	for key, value := range r.GetAttributes() {
		tags = append(tags, tagAttribute(key, value))
	}
	return tags
}

func parseTime(field string, t *timestamppb.Timestamp, absent int64) (int64, error) {
	if t == nil {
		return absent, nil
	}
	nanos, err := tidemark.TimeOf(field, t.AsTime())
	return int64(nanos), err
}
