package search

import (
	"slices"

	"tidemark/messenger/internal/searchrank"
	pb "tidemark/rpc/tidemarkv1"
)

type (
	rank  = searchrank.Rank
	order = searchrank.Order
)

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
	return (s.last == nil || s.CompareWithoutIDs(r, *s.last) <= 0) &&
		(s.after == nil || s.CompareWithoutIDs(*s.after, r) <= 0)
}

func (s *selection) offer(r rank) {
	if (s.last == nil || s.Compare(r, *s.last) < 0) && (s.after == nil || s.Compare(*s.after, r) < 0) {
		if s.ranks = append(s.ranks, r); len(s.ranks) == 2*s.size {
			s.last = new(s.sorted()[s.size-1])
		}
	}
}

// sorted drops all but the first ranks, and returns those.
func (s *selection) sorted() []rank {
	slices.SortFunc(s.ranks, s.Compare)
	s.ranks = s.ranks[:min(s.size, len(s.ranks))]
	return s.ranks
}

// Merge returns one page from the answers of several servers to the same request. Its token continues on all of
// them. The prefixes of the servers must not overlap, or the total counts a hit twice.
// The narrowest window gives IndexedSince, and IndexedPrefix is what the prefixes of all servers begin with.
func Merge(request *pb.SearchRequest, answers ...*pb.SearchResponse) *pb.SearchResponse {
	return searchrank.Merge(request, answers...)
}
