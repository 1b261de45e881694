package search

import (
	"context"
	"errors"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// sight is what one caller may read, for one query. Only the nodes judge that: this package never sees a grant, and
// keeps no verdict beyond the query.
type sight struct {
	cluster *cluster
	// user is the caller. It is empty in a search for timelines, which no floor hides.
	user tidemark.Principal
	// verdicts has for each timeline the first SeqID that the caller may read, or 0 if it may read nothing. A
	// participant may not read what came before its join, and no user finds what is before its floor.
	verdicts map[string]tidemark.SeqID
	// all means that the caller may read everything, and listed that it may read nothing but what verdicts has. With
	// neither, the nodes are asked about each further timeline that has a hit.
	all, listed bool
}

// sightOf asks the nodes, with the user's token in ctx, about the timelines that a request covers.
func (s *Server) sightOf(ctx context.Context, user tidemark.Principal, r *pb.SearchRequest) (*sight, error) {
	v := &sight{cluster: s.cluster, verdicts: map[string]tidemark.SeqID{}, all: !s.cluster.secure}
	if v.all {
		return v, nil
	}
	if !r.GetTimelines() {
		v.user = user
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
		var ids []tidemark.TimelineID
		for _, timeline := range page.GetTimelines() {
			v.verdicts[timeline.GetTimeline()] = tidemark.SeqID(timeline.GetFirstSeqId())
			ids = append(ids, tidemark.TimelineID(timeline.GetTimeline()))
		}
		if err := v.applyFloors(ctx, ids...); err != nil {
			return nil, err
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
	if err != nil || v.verdicts[timeline] == 0 {
		return told(err)
	}
	return v.applyFloors(ctx, tidemark.TimelineID(timeline))
}

// applyFloors raises the verdicts on some readable timelines past what the caller has deleted for itself.
func (v *sight) applyFloors(ctx context.Context, ids ...tidemark.TimelineID) error {
	if v.user == "" || len(ids) == 0 {
		return nil
	}
	asked := []tidemark.UnreadQuery{{User: v.user, Timelines: ids, WithoutTotals: true}}
	states, err := v.cluster.callers.GetUnread(ctx, asked)
	if errors.Is(err, tidemark.ErrUpgradeIncomplete) || status.Code(err) == codes.Unimplemented {
		return nil // the cluster has no dialogs
	}
	if err != nil {
		return told(err)
	}
	for _, in := range states[0].Timelines {
		id := string(in.Timeline)
		if v.verdicts[id] = max(v.verdicts[id], in.Visible); in.Missing {
			v.verdicts[id] = 0 // the caller has just lost it, so its floor is not known
		}
	}
	return nil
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
