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
	// verdicts says of timelines whether the caller may read them.
	verdicts map[string]bool
	// all means that the caller may read everything, and listed that it may read nothing but what verdicts has. With
	// neither, the nodes are asked about each further timeline that has a hit.
	all, listed bool
}

// sightOf asks the nodes, with the token of ctx, about the timelines that a request covers.
func (s *Server) sightOf(ctx context.Context, r *pb.SearchRequest) (*sight, error) {
	v := &sight{cluster: s.cluster, verdicts: map[string]bool{}, all: !s.cluster.secure}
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
			v.verdicts[timeline.GetTimeline()] = true
		}
		list.PageToken = page.GetNextPageToken()
		v.listed = list.PageToken == ""
	}
	return v, nil
}

// ask gets the verdict on a timeline.
func (v *sight) ask(ctx context.Context, timeline string) error {
	verbs, err := v.cluster.callers.Access().Can(ctx, "", tidemark.TimelineID(timeline))
	v.verdicts[timeline] = verbs.Has(tidemark.VerbRead)
	return told(err)
}

// complete reports whether the verdict on every timeline is known.
func (v *sight) complete() bool { return v.all || v.listed }

// judge returns whether the caller may read a timeline. It is false while that is not known.
func (v *sight) judge(timeline string) (may, known bool) {
	may, known = v.verdicts[timeline]
	return may || v.all, known || v.complete()
}

// hides reports whether a timeline is known to be hidden from the caller.
func (v *sight) hides(timeline string) bool {
	may, known := v.judge(timeline)
	return known && !may
}
