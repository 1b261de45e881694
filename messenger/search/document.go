package search

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/blevesearch/bleve/v2/document"
	bleveapi "github.com/blevesearch/bleve_index_api"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark"
	"tidemark/client"
	"tidemark/messenger/internal/searchrank"
	pb "tidemark/rpc/tidemarkv1"
)

// The fields of a document.
const (
	fieldID   = "_id"
	fieldText = "text"
	// fieldTags has a term for each condition of a request that is met exactly.
	fieldTags = "tags"
	// fieldTime has the server time in nanoseconds, as a decimal number.
	fieldTime = "time"
	// fieldExpiry has the expiry of a timed message in the same form.
	fieldExpiry = "expiry"
	// fieldHit stores the document as a hit whose snippet is the whole text.
	fieldHit = "hit"
)

// The tags that tell the two kinds of documents apart.
const (
	tagMessages  = "messages"
	tagTimelines = "timelines"
)

func tagTimeline(id string) string          { return "in " + id }
func tagSender(sender string) string        { return "from " + sender }
func tagType(name string) string            { return "type " + name }
func tagAttribute(key, value string) string { return strconv.Quote(key) + value }

func documentID(timeline tidemark.TimelineID, seq tidemark.SeqID) string {
	return searchrank.DocumentID(timeline, seq)
}

func timelineOf(documentID string) string {
	timeline, _, _ := strings.Cut(documentID, "\x00")
	return timeline
}

// isOfTimeline reports whether a document is that of a timeline's attributes.
func isOfTimeline(id string) bool { return id == documentID(tidemark.TimelineID(timelineOf(id)), 0) }

func idOf(hit *pb.SearchHit) string {
	return documentID(tidemark.TimelineID(hit.GetTimeline()), tidemark.SeqID(hit.GetSeqId()))
}

// messageHit has no text if the payload is not UTF-8. The message is still found by its fields.
func messageHit(m *client.Message) *pb.SearchHit {
	hit := &pb.SearchHit{
		Timeline: string(m.Timeline), SeqId: uint64(m.SeqID), MessageId: string(m.ID), Sender: m.Sender, Type: m.Type,
		ServerTime: timestamppb.New(m.ServerTime), Attributes: m.Attributes, ThreadSeqId: uint64(m.Thread),
	}
	if !m.ExpiresAt.IsZero() {
		hit.ExpiresAt = timestamppb.New(m.ExpiresAt)
	}
	if utf8.Valid(m.Payload) {
		hit.Snippet = []*pb.SnippetPart{{Text: readable(string(m.Payload))}}
	}
	return hit
}

// timelineHit has the values of the attributes as its text. A lifetime, a timer or a priority is no text.
func timelineHit(t *client.Timeline) *pb.SearchHit {
	var values []string
	for _, key := range slices.Sorted(maps.Keys(t.Attributes)) {
		if key != tidemark.LifetimeAttribute && key != tidemark.TimerAttribute && key != tidemark.PriorityAttribute {
			values = append(values, t.Attributes[key])
		}
	}
	return &pb.SearchHit{
		Timeline: string(t.ID), ServerTime: timestamppb.New(t.CreatedTime), Attributes: t.Attributes,
		Snippet: []*pb.SnippetPart{{Text: strings.Join(values, " · ")}},
	}
}

// textOf returns the whole text of a hit that has no snippet yet.
func textOf(hit *pb.SearchHit) string {
	if len(hit.GetSnippet()) == 0 {
		return ""
	}
	return hit.GetSnippet()[0].GetText()
}

func documentOf(hit *pb.SearchHit) (*document.Document, error) {
	stored, err := proto.Marshal(hit)
	if err != nil {
		return nil, fmt.Errorf("encode %s %d: %w", hit.GetTimeline(), hit.GetSeqId(), err)
	}
	tags := []string{tagTimelines, tagTimeline(hit.GetTimeline())}
	if hit.GetSeqId() != 0 {
		tags = []string{tagMessages, tagTimeline(hit.GetTimeline()), tagSender(hit.GetSender()), tagType(hit.GetType())}
		if user := tidemark.UserOf(hit.GetSender()); user != hit.GetSender() { // a user finds all of its devices
			tags = append(tags, tagSender(user))
		}
	}
	for key, value := range hit.GetAttributes() {
		if key != tidemark.SaltAttribute { // it is random, and would add a term for each message
			tags = append(tags, tagAttribute(key, value))
		}
	}
	d := document.NewDocument(idOf(hit))
	add := func(name string, value []byte, options bleveapi.FieldIndexingOptions) {
		d.AddField(document.NewTextFieldWithIndexingOptions(name, nil, value, options))
	}
	for _, tag := range tags {
		add(fieldTags, []byte(tag), bleveapi.IndexField)
	}
	add(fieldTime, strconv.AppendInt(nil, nanosOf(hit), 10), bleveapi.IndexField|bleveapi.DocValues)
	if at := hit.GetExpiresAt(); at != nil {
		add(fieldExpiry, strconv.AppendInt(nil, at.AsTime().UnixNano(), 10), bleveapi.IndexField)
	}
	add(fieldHit, stored, bleveapi.StoreField)
	return d.AddField(document.NewTextFieldCustom(
		fieldText, nil, []byte(textOf(hit)), bleveapi.IndexField|bleveapi.IncludeTermVectors, analyzer{})), nil
}

func nanosOf(hit *pb.SearchHit) int64 { return hit.GetServerTime().AsTime().UnixNano() }

// load returns the hit that documentOf has stored.
func load(reader *snapshot, id string) (*pb.SearchHit, error) {
	d, err := reader.Document(id)
	if err != nil {
		return nil, err
	}
	if d == nil {
		return nil, fmt.Errorf("%w: the index lacks a document that it has found; rebuild it", tidemark.ErrCorrupt)
	}
	hit := &pb.SearchHit{}
	d.VisitFields(func(field bleveapi.Field) {
		if field.Name() == fieldHit {
			err = proto.Unmarshal(field.Value(), hit)
		}
	})
	if hit.GetSeqId() != 0 && hit.GetThreadSeqId() == 0 { // a stored document may have only the tag
		hit.ThreadSeqId = uint64(tidemark.TagsOf(hit.GetAttributes()).Thread)
	}
	return hit, err
}
