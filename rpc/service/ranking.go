package service

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"slices"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/internal/query/top"
)

// TimelineOrder is the order of a listing of timelines. The values are those of the API.
type TimelineOrder int

// All orders but ByID put the highest value first.
const (
	ByID TimelineOrder = iota
	ByMessages
	ByBytes
	ByActivity
)

// rank is the place of a timeline in an order.
type rank struct {
	value int64
	id    tidemark.TimelineID
}

func (o TimelineOrder) rank(t *query.TimelineInfo) rank {
	h := &t.Head
	switch o {
	case ByMessages:
		return rank{int64(h.Count()), h.Timeline}
	case ByBytes:
		return rank{int64(h.Bytes), h.Timeline}
	case ByActivity:
		return rank{int64(t.ActiveTime), h.Timeline}
	}
	return rank{0, h.Timeline}
}

func (r rank) compare(other rank) int {
	return cmp.Or(cmp.Compare(other.value, r.value), cmp.Compare(r.id, other.id))
}

// encode returns the end of a page token. By id it has no value.
func (o TimelineOrder) encode(r rank) []byte {
	if o == ByID {
		return []byte(r.id)
	}
	return append(binary.BigEndian.AppendUint64(nil, uint64(r.value)), r.id...)
}

// decode returns the zero rank for the first page.
func (o TimelineOrder) decode(end []byte) (r rank, err error) {
	if end == nil {
		return r, nil
	}
	if o != ByID {
		if len(end) < 8 {
			return r, errNoPageToken
		}
		r.value, end = int64(binary.BigEndian.Uint64(end)), end[8:]
	}
	r.id = tidemark.TimelineID(end)
	return r, r.id.Validate("page_token")
}

// ranked returns up to limit timelines after a rank, and the rank that each had when it was chosen. The store has no
// index for an order but ByID, so the others scan all heads.
func (v visibleTimelines) ranked(
	ctx context.Context, order TimelineOrder, after rank, limit int,
) (page query.TimelinePage, ranks []rank, err error) {
	if order == ByID {
		page, err = v.page(ctx, after.id, limit)
		for i := range page.Timelines {
			ranks = append(ranks, order.rank(&page.Timelines[i]))
		}
		return page, ranks, err
	}
	first, applied, err := v.first(ctx, order, after, limit+1)
	if err != nil {
		return page, nil, err
	}
	page.Applied, page.More = applied, len(first) > limit
	for _, r := range first[:min(limit, len(first))] {
		info, applied, err := v.sight.Describe(r.id)
		if isAbsent(err) {
			continue
		} else if err != nil {
			return page, nil, err
		}
		page.Timelines, page.Applied, ranks = append(page.Timelines, info), applied, append(ranks, r)
	}
	return page, ranks, nil
}

// boundsPerRank is how many heads are sorted at a time for each rank that is wanted.
const boundsPerRank = 64

// first returns the first n ranks after one.
//
// A bare head takes each entry for a message, so its count and its last time are only upper bounds. The exact values
// cost look-ups. With the highest bounds first, few timelines need them, also where the ids rise with the time.
func (v visibleTimelines) first(
	ctx context.Context, order TimelineOrder, after rank, n int,
) (_ []rank, applied uint64, err error) {
	best := top.New(n, rank.compare)
	var bounds []rank
	settle := func() error {
		slices.SortFunc(bounds, rank.compare)
		for _, r := range bounds {
			if !best.Admits(r) {
				break
			}
			if order != ByBytes {
				info, _, err := v.sight.Describe(r.id)
				if isAbsent(err) {
					continue
				} else if err != nil {
					return err
				}
				r = order.rank(&info)
			}
			if after.id == "" || after.compare(r) < 0 {
				best.Add(r)
			}
		}
		bounds = bounds[:0]
		return nil
	}
	var failed error
	applied, err = v.each(ctx, v.store.Heads, "", tidemark.MaxListItems, func(t *query.TimelineInfo) bool {
		t.ActiveTime = t.Head.LastTime
		if r := order.rank(t); best.Admits(r) {
			bounds = append(bounds, r)
		}
		if len(bounds) == n*boundsPerRank {
			failed = settle()
		}
		return failed == nil
	})
	if err = errors.Join(err, failed); err == nil {
		err = settle()
	}
	return best.Sorted(), applied, err
}
