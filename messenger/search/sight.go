package search

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// sight is what one caller may read, for one query. Only the nodes judge that: this package never sees a grant, and
// keeps no verdict beyond the query.
type sight struct {
	cluster *cluster
	// reader is the one that the request names, or empty. user is the reader's user, or else the caller.
	reader tidemark.ReaderID
	user   tidemark.Principal
	// verdicts has for each timeline the first SeqID that the caller may read, or 0 if it may read nothing. A
	// participant may not read what came before its join, and no user finds what is before its floor.
	verdicts map[string]tidemark.SeqID
	// unsure has the timelines whose verdicts the nodes must still confirm for the reader, because a listing names no
	// reader. matched has those of them in which the query has found something.
	unsure, matched map[string]bool
	// all means that the caller may read everything, and listed that it may read nothing but what verdicts has. With
	// neither, the nodes are asked about each further timeline that has a hit.
	all, listed bool
}

// sightOf asks the nodes, with the caller's token in ctx, about the timelines that a request covers.
func (s *Server) sightOf(ctx context.Context, caller tidemark.Principal, r *pb.SearchRequest) (*sight, error) {
	v := &sight{
		cluster: s.cluster, reader: tidemark.ReaderID(r.GetReader()),
		user:     cmp.Or(tidemark.Principal(tidemark.UserOf(r.GetReader())), caller),
		verdicts: map[string]tidemark.SeqID{}, unsure: map[string]bool{}, matched: map[string]bool{},
		all: !s.cluster.secure && r.GetReader() == "",
	}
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
		var ids []tidemark.TimelineID
		for _, timeline := range page.GetTimelines() {
			v.verdicts[timeline.GetTimeline()] = tidemark.SeqID(timeline.GetFirstSeqId())
			ids = append(ids, tidemark.TimelineID(timeline.GetTimeline()))
		}
		if err := v.sift(ctx, ids); err != nil {
			return nil, err
		}
		list.PageToken = page.GetNextPageToken()
		v.listed = list.PageToken == ""
	}
	return v, nil
}

// sift applies the user's floors to timelines that the caller may be able to read. That also excludes the
// conversations that a frontend can list, but in which the user takes no part.
func (v *sight) sift(ctx context.Context, ids []tidemark.TimelineID) error {
	err := v.applyFloors(ctx, ids...)
	for _, id := range ids {
		if v.reader != "" && v.verdicts[string(id)] != 0 {
			v.unsure[string(id)] = true
		}
	}
	return err
}

// prepare gets the reader's verdicts on the timelines of some candidates, and on all that are matched. A frontend's
// candidates are mostly in the conversations of other users, so one question for each would take too long. prepare
// reports whether a new verdict outdates the total.
func (v *sight) prepare(ctx context.Context, candidates []rank) (outdated bool, err error) {
	if v.reader == "" {
		return false, nil
	}
	var unknown []tidemark.TimelineID
	for _, r := range candidates {
		timeline := timelineOf(r.ID)
		if _, known := v.judge(timeline); !known {
			v.verdicts[timeline] = 1
			unknown = append(unknown, tidemark.TimelineID(timeline))
		}
	}
	for ids := range slices.Chunk(unknown, tidemark.MaxUnreadTimelines) {
		if err := v.sift(ctx, ids); err != nil {
			return false, err
		}
	}
	for _, id := range unknown {
		v.note(string(id))
	}
	ids := slices.Collect(maps.Keys(v.matched))
	clear(v.matched)
	firsts := make([]tidemark.SeqID, len(ids))
	checks, checking := errgroup.WithContext(ctx)
	checks.SetLimit(parallelChecks)
	for i, id := range ids {
		checks.Go(func() (err error) {
			firsts[i], err = v.firstOf(checking, id)
			return err
		})
	}
	err = checks.Wait()
	for i, id := range ids {
		delete(v.unsure, id)
		if v.verdicts[id] = max(v.verdicts[id], firsts[i]); firsts[i] == 0 {
			v.verdicts[id] = 0
		}
	}
	return len(ids) > 0 && v.complete(), err
}

// note records that the query has found something in a timeline.
func (v *sight) note(timeline string) {
	if v.unsure[timeline] {
		v.matched[timeline] = true
	}
}

// ask gets the verdict on a timeline.
func (v *sight) ask(ctx context.Context, timeline string) (err error) {
	if v.verdicts[timeline], err = v.firstOf(ctx, timeline); err != nil || v.verdicts[timeline] == 0 {
		return err
	}
	return v.applyFloors(ctx, tidemark.TimelineID(timeline))
}

// firstOf returns the first SeqID of a timeline that the grants and the user's participation show, or 0.
func (v *sight) firstOf(ctx context.Context, timeline string) (tidemark.SeqID, error) {
	decision, err := v.cluster.callers.Access().DecideAs(ctx, v.reader, "", tidemark.TimelineID(timeline))
	return decision.First(tidemark.VerbRead), told(err)
}

// applyFloors raises the verdicts on some timelines past what the user has deleted for itself.
func (v *sight) applyFloors(ctx context.Context, ids ...tidemark.TimelineID) error {
	if len(ids) == 0 {
		return nil
	}
	asked := []tidemark.UnreadQuery{{User: v.user, Timelines: ids, WithoutTotals: true}}
	states, err := v.cluster.callers.GetUnread(ctx, asked)
	if err != nil {
		return told(err)
	}
	for _, in := range states[0].Timelines {
		id := string(in.Timeline)
		if v.verdicts[id] = max(v.verdicts[id], in.Visible); in.Missing {
			v.verdicts[id] = 0 // the user is an outsider, or the caller has just lost the timeline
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
	v.note(timeline)
	first, known := v.judge(timeline)
	if first <= 1 {
		return known && first == 0
	}
	document, of := id(), tidemark.TimelineID(timeline)
	return document < documentID(of, first) && document != documentID(of, 0)
}
