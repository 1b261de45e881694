package service

import (
	"context"
	"fmt"

	"tidemark"
	"tidemark/internal/query"
)

// GetTimelineRequest asks for the head and the attributes of a timeline.
type GetTimelineRequest struct {
	Timeline    tidemark.TimelineID
	Consistency Consistency
	// WithoutContent is as in ReadRequest.
	WithoutContent bool
}

// Timeline is the answer to a GetTimelineRequest.
type Timeline struct {
	query.TimelineInfo
	Shown
}

// GetTimeline returns the head and the attributes of a timeline.
func (s *Service) GetTimeline(ctx context.Context, r GetTimelineRequest) (t Timeline, err error) {
	if err := r.Timeline.Validate("timeline"); err != nil {
		return t, err
	}
	p, age, err := s.guard.awaitAllowed(ctx, &r.Consistency, sees(r.Timeline, "", r.WithoutContent))
	if err != nil {
		return t, err
	}
	var applied uint64
	sight := s.guard.sight(ctx, p, either(tidemark.VerbRead, r.WithoutContent))
	if t.TimelineInfo, applied, err = sight.Describe(r.Timeline); err != nil {
		return t, s.guard.refusal(ctx, err)
	}
	if r.WithoutContent {
		t.Head = outlineOf(&t.Head)
	}
	t.Shown = s.gate.shown(&r.Consistency, applied, age)
	return t, nil
}

// ListTimelinesRequest asks for the timelines whose ids begin with a prefix; empty for all.
type ListTimelinesRequest struct {
	Prefix    string
	CountOnly bool
	Order     TimelineOrder
	// WithoutContent is as in ReadRequest.
	WithoutContent bool
	Listing
}

// TimelineList is the answer to a ListTimelinesRequest.
type TimelineList struct {
	Timelines []query.TimelineInfo
	// Count is the answer to CountOnly.
	Count         uint64
	NextPageToken string
	Shown
}

// name is what page tokens of the listing are bound to.
func (r *ListTimelinesRequest) name() string {
	if r.Order == ByID {
		return "timelines " + r.Prefix
	}
	return fmt.Sprintf("order %d of timelines %s", r.Order, r.Prefix)
}

// ListTimelines returns one page of the timelines that the caller may read.
// A page has fewer than PageSize if their attributes are large.
func (s *Service) ListTimelines(ctx context.Context, r *ListTimelinesRequest) (list TimelineList, err error) {
	if err := validateIfGiven("prefix", tidemark.TimelineID(r.Prefix)); err != nil {
		return list, err
	}
	if r.CountOnly && r.PageToken != "" {
		return list, tidemark.Invalid("page_token", "must be empty with count_only, which has one page")
	}
	if r.Order < ByID || r.Order > ByActivity {
		return list, tidemark.Invalid("order", "is %d; it must be one of 0 to %d", r.Order, ByActivity)
	}
	end, err := r.prepare(r.name(), "timelines")
	if err != nil {
		return list, err
	}
	after, err := r.Order.decode(end)
	if err != nil {
		return list, err
	}
	p, age, err := s.guard.awaitAllowed(ctx, &r.Consistency, anybody)
	if err != nil {
		return list, err
	}
	verbs := either(tidemark.VerbRead, r.WithoutContent)
	visible := visibleTimelines{s.store, s.guard.sight(ctx, p, verbs), p.ForUsers(), verbs, r.Prefix}
	var applied uint64
	if r.CountOnly {
		list.Count, applied, err = visible.count(ctx)
		list.Shown = s.gate.shown(&r.Consistency, applied, age)
		return list, err
	}
	page, ranks, err := visible.ranked(ctx, r.Order, after, r.PageSize)
	if err != nil {
		return list, err
	}
	list.Timelines = page.Timelines
	room := roomFor(tidemark.MaxPageBytes)
	for i := range list.Timelines {
		if r.WithoutContent {
			list.Timelines[i].Head = outlineOf(&list.Timelines[i].Head)
		}
		if room -= timelineBytes(&list.Timelines[i]); room < 0 {
			list.Timelines = list.Timelines[:i]
			break
		}
	}
	if n := len(list.Timelines); n > 0 && (page.More || n < len(page.Timelines)) {
		list.NextPageToken = s.gate.pageToken(r.name(), r.Order.encode(ranks[n-1]))
	}
	list.Shown = s.gate.shown(&r.Consistency, page.Applied, age)
	return list, nil
}
