// Package searchrank orders the hits of a search. Gateways merge answers by it, without the code of an index.
package searchrank

import (
	"cmp"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"math"
	"slices"
	"strings"
	"unicode/utf8"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

const defaultPageSize = 20

// PageSizeOf returns how many hits a request asks for.
func PageSizeOf(r *pb.SearchRequest) int { return int(cmp.Or(r.GetPageSize(), defaultPageSize)) }

// DocumentID never changes for a message, so indexing it again replaces its document. The ids of a timeline sort by
// SeqID with no other id between them: a timeline's id has no control character. SeqID 0 is the timeline itself.
func DocumentID(timeline tidemark.TimelineID, seq tidemark.SeqID) string {
	return fmt.Sprintf("%s\x00%016x", timeline, uint64(seq))
}

// Rank is what decides the place of a hit. All of it comes from the hit's own document. A page token is a rank, so it
// tells nothing that its page has not told, and it holds on every server and after a rebuild.
type Rank struct {
	Score float64
	Nanos int64
	ID    string
}

func rankOf(hit *pb.SearchHit) Rank {
	id := DocumentID(tidemark.TimelineID(hit.GetTimeline()), tidemark.SeqID(hit.GetSeqId()))
	return Rank{hit.GetScore(), hit.GetServerTime().AsTime().UnixNano(), id}
}

// Order sorts hits newest first, or by score and then newest first.
type Order struct{ ByScore bool }

// OrderOf returns that of a request.
func OrderOf(r *pb.SearchRequest) Order {
	return Order{ByScore: r.GetOrder() == pb.SearchOrder_SEARCH_ORDER_SCORE}
}

// Compare is negative if a comes before b.
func (o Order) Compare(a, b Rank) int {
	return cmp.Or(o.CompareWithoutIDs(a, b), strings.Compare(b.ID, a.ID))
}

// CompareWithoutIDs is 0 if only the ids decide.
func (o Order) CompareWithoutIDs(a, b Rank) int {
	if o.ByScore && a.Score != b.Score {
		return cmp.Compare(b.Score, a.Score)
	}
	return cmp.Compare(b.Nanos, a.Nanos)
}

// Token returns that of the page after the rank.
func (r Rank) Token() string {
	b := binary.BigEndian.AppendUint64(nil, math.Float64bits(r.Score))
	b = binary.BigEndian.AppendUint64(b, uint64(r.Nanos))
	return base64.RawURLEncoding.EncodeToString(append(b, r.ID...))
}

// ParseToken returns nil for an empty token.
func ParseToken(token string) (*Rank, error) {
	if token == "" {
		return nil, nil
	}
	const numbers = 16
	b, err := base64.RawURLEncoding.DecodeString(token)
	if err != nil || len(b) <= numbers || len(b) > numbers+tidemark.MaxTimelineIDBytes+len(DocumentID("", 0)) {
		return nil, tidemark.Invalid("page_token", "is not the next_page_token of a search")
	}
	return &Rank{
		math.Float64frombits(binary.BigEndian.Uint64(b)), int64(binary.BigEndian.Uint64(b[8:])), string(b[numbers:]),
	}, nil
}

// Merge is search.Merge.
func Merge(request *pb.SearchRequest, answers ...*pb.SearchResponse) *pb.SearchResponse {
	if len(answers) == 1 {
		return answers[0]
	}
	merged, more := &pb.SearchResponse{Total: new(uint64(0))}, false
	for i, answer := range answers {
		if i == 0 {
			merged.IndexedPrefix = answer.GetIndexedPrefix()
		}
		merged.IndexedPrefix = sharedPrefix(merged.IndexedPrefix, answer.GetIndexedPrefix())
		merged.Hits = append(merged.Hits, answer.GetHits()...)
		more = more || answer.GetNextPageToken() != ""
		merged.Rebuilding = merged.Rebuilding || answer.GetRebuilding()
		if answer.GetLag().AsDuration() >= merged.GetLag().AsDuration() {
			merged.Lag = answer.GetLag()
		}
		if answer.GetIndexedSince().AsTime().After(merged.GetIndexedSince().AsTime()) {
			merged.IndexedSince = answer.GetIndexedSince()
		}
		if answer.Total == nil {
			merged.Total = nil
		} else if merged.Total != nil {
			*merged.Total += answer.GetTotal()
		}
	}
	if merged.Rebuilding {
		merged.Lag = nil
	}
	order := OrderOf(request)
	slices.SortFunc(merged.Hits, func(a, b *pb.SearchHit) int { return order.Compare(rankOf(a), rankOf(b)) })
	if size := PageSizeOf(request); len(merged.Hits) > size {
		merged.Hits, more = merged.Hits[:size], true
	}
	if n := len(merged.Hits); more && n > 0 {
		merged.NextPageToken = rankOf(merged.Hits[n-1]).Token()
	}
	return merged
}

// sharedPrefix returns the characters with which both texts begin.
func sharedPrefix(a, b string) string {
	for !strings.HasPrefix(b, a) {
		_, size := utf8.DecodeLastRuneInString(a)
		a = a[:len(a)-size]
	}
	return a
}
