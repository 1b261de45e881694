package search

import (
	"context"
	"strings"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// sight is what one caller may read, for one query. Only the nodes judge that: this package never sees a grant, and
// keeps no verdict beyond the query.
type sight struct {
	cluster *cluster
	// verdicts has for each timeline the first SeqID that the caller may read, or 0 if it may read nothing. A
	// participant may not read what came before its join.
	verdicts map[string]tidemark.SeqID
	// all means that the caller may read everything, and listed that it may read nothing but what verdicts has. With
	// neither, the nodes are asked about each further timeline that has a hit.
	all, listed bool
}

// sightOf asks the nodes, with the token of ctx, about the timelines that a request covers.
func (s *Server) sightOf(ctx context.Context, r *pb.SearchRequest) (*sight, error) {
	v := &sight{cluster: s.cluster, verdicts: map[string]tidemark.SeqID{}, all: !s.cluster.secure}
	if v.all {
		return v, nil
	}
	if id := r.GetTimeline(); id != "" {
		v.listed = true
		return v, v.ask(ctx, id)
	}
	list := &pb.ListTimelinesRequest{Prefix: r.GetPrefix(), PageSize: uint32(min(s.maxListed, tidemark.MaxListItems))}
	if strings.HasPrefix(s.options.Prefix, list.Prefix) {
		list.Prefix = s.options.Prefix
	}
	for !v.listed && len(v.verdicts) < s.maxListed {
		page := &pb.ListTimelinesResponse{}
		err := s.cluster.callers.Forward(ctx, pb.TimelineService_ListTimelines_FullMethodName, list, page)
		if err != nil {
			return nil, told(err)
		}
		for _, timeline := range page.GetTimelines() {
			v.verdicts[timeline.GetTimeline()] = tidemark.SeqID(timeline.GetFirstSeqId())
		}
		list.PageToken = page.GetNextPageToken()
		v.listed = list.PageToken == ""
	}
	return v, nil
}

// ask gets the verdict on a timeline.
func (v *sight) ask(ctx context.Context, timeline string) error {
	decision, err := v.cluster.callers.Access().Decide(ctx, "", tidemark.TimelineID(timeline))
	v.verdicts[timeline] = decision.First(tidemark.VerbRead)
	return told(err)
}

// complete reports whether the verdict on every timeline is known.
func (v *sight) complete() bool { return v.all || v.listed }

// judge returns the first SeqID of a timeline that the caller may read. It is 0 for none, and while that is not known.
func (v *sight) judge(timeline string) (first tidemark.SeqID, known bool) {
	if v.all {
		return 1, true
	}
	first, known = v.verdicts[timeline]
	return first, known || v.listed
}

// hides reports whether a document of a timeline is known to be hidden from the caller. It calls id only if a part of
// the timeline is.
func (v *sight) hides(timeline string, id func() string) bool {
	first, known := v.judge(timeline)
	if first <= 1 {
		return known && first == 0
	}
	document, of := id(), tidemark.TimelineID(timeline)
	return document < documentID(of, first) && document != documentID(of, 0)
}
