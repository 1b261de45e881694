package search

import (
	"cmp"
	"encoding/base64"
	"encoding/binary"
	"math"
	"slices"
	"strings"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// rank is what decides the place of a hit. All of it comes from the hit's own document. A page token is a rank, so it
// tells nothing that its page has not told, and it holds on every server and after a rebuild.
type rank struct {
	score float64
	nanos int64
	id    string
}

func rankOf(hit *pb.SearchHit) rank { return rank{hit.GetScore(), nanosOf(hit), idOf(hit)} }

// order sorts hits newest first, or by score and then newest first.
type order struct{ byScore bool }

func orderOf(r *pb.SearchRequest) order {
	return order{byScore: r.GetOrder() == pb.SearchOrder_SEARCH_ORDER_SCORE}
}

// compare is negative if a comes before b.
func (o order) compare(a, b rank) int {
	return cmp.Or(o.compareWithoutIDs(a, b), strings.Compare(b.id, a.id))
}

func (o order) compareWithoutIDs(a, b rank) int {
	if o.byScore && a.score != b.score {
		return cmp.Compare(b.score, a.score)
	}
	return cmp.Compare(b.nanos, a.nanos)
}

// selection keeps the first ranks of those that it is offered.
type selection struct {
	order
	size int
	// Only ranks between after and last count. Nil is no bound. last moves up as the selection fills.
	after, last *rank
	ranks       []rank
}

// mayTake reports whether a rank can be among the first, with any id.
func (s *selection) mayTake(r rank) bool {
	return (s.last == nil || s.compareWithoutIDs(r, *s.last) <= 0) &&
		(s.after == nil || s.compareWithoutIDs(*s.after, r) <= 0)
}

func (s *selection) offer(r rank) {
	if (s.last == nil || s.compare(r, *s.last) < 0) && (s.after == nil || s.compare(*s.after, r) < 0) {
		if s.ranks = append(s.ranks, r); len(s.ranks) == 2*s.size {
			s.last = new(s.sorted()[s.size-1])
		}
	}
}

// sorted drops all but the first ranks, and returns those.
func (s *selection) sorted() []rank {
	slices.SortFunc(s.ranks, s.compare)
	s.ranks = s.ranks[:min(s.size, len(s.ranks))]
	return s.ranks
}

func (r rank) token() string {
	b := binary.BigEndian.AppendUint64(nil, math.Float64bits(r.score))
	b = binary.BigEndian.AppendUint64(b, uint64(r.nanos))
	return base64.RawURLEncoding.EncodeToString(append(b, r.id...))
}

// parseToken returns nil for an empty token.
func parseToken(token string) (*rank, error) {
	if token == "" {
		return nil, nil
	}
	const numbers = 16
	b, err := base64.RawURLEncoding.DecodeString(token)
	if err != nil || len(b) <= numbers || len(b) > numbers+tidemark.MaxTimelineIDBytes+len(documentID("", 0)) {
		return nil, tidemark.Invalid("page_token", "is not the next_page_token of a search")
	}
	return &rank{
		math.Float64frombits(binary.BigEndian.Uint64(b)), int64(binary.BigEndian.Uint64(b[8:])), string(b[numbers:]),
	}, nil
}

// Merge returns one page from the answers of several servers to the same request. Its token continues on all of
// them. The prefixes of the servers must not overlap, or the total counts a hit twice.
// The narrowest window gives IndexedSince.
func Merge(request *pb.SearchRequest, answers ...*pb.SearchResponse) *pb.SearchResponse {
	if len(answers) == 1 {
		return answers[0]
	}
	merged, more := &pb.SearchResponse{Total: new(uint64(0))}, false
	for _, answer := range answers {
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
	order := orderOf(request)
	slices.SortFunc(merged.Hits, func(a, b *pb.SearchHit) int { return order.compare(rankOf(a), rankOf(b)) })
	if size := pageSizeOf(request); len(merged.Hits) > size {
		merged.Hits, more = merged.Hits[:size], true
	}
	if n := len(merged.Hits); more && n > 0 {
		merged.NextPageToken = rankOf(merged.Hits[n-1]).token()
	}
	return merged
}
