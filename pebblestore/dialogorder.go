package pebblestore

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"tidemark"
	"tidemark/internal/query"
)

// ranking is a list in its order.
type ranking struct {
	// sorted ends with the top of the list, where most changes are.
	sorted   []query.DialogPlace
	byNumber map[uint64]query.DialogPlace
}

func comparePlaces(a, b query.DialogPlace) int {
	switch {
	case a.Pinned == b.Pinned:
		return compareActivity(a.Activity, b.Activity)
	case a.Pinned:
		return 1
	}
	return -1
}

// placer returns the place of the timeline with a number, or false if the list does not have it.
type placer func(number uint64) (query.DialogPlace, bool, error)

// movesBeforeSort is how many moves cost less than sorting the list anew.
const movesBeforeSort = 100

// update moves some timelines to their present places.
func (r *ranking) update(numbers []uint64, placeOf placer) error {
	if r.byNumber == nil {
		r.byNumber = make(map[uint64]query.DialogPlace, len(numbers))
	}
	moves := len(numbers) <= movesBeforeSort
	for _, number := range numbers {
		place, listed, err := placeOf(number)
		if err != nil {
			return err
		}
		if before, was := r.byNumber[number]; was && moves {
			at := r.search(before)
			r.sorted = slices.Delete(r.sorted, at, at+1)
		}
		if !listed {
			delete(r.byNumber, number)
			continue
		}
		r.byNumber[number] = place
		if moves {
			r.sorted = slices.Insert(r.sorted, r.search(place), place)
		}
	}
	if !moves {
		r.sorted = slices.SortedFunc(maps.Values(r.byNumber), comparePlaces)
	}
	return nil
}

func (r *ranking) search(place query.DialogPlace) int {
	at, _ := slices.BinarySearchFunc(r.sorted, place, comparePlaces)
	return at
}

// page returns up to limit places from the top down, after one (nil for the start).
func (r *ranking) page(after *query.DialogPlace, limit int) (places []query.DialogPlace, more bool) {
	end := len(r.sorted)
	if after != nil {
		end = r.search(*after)
	}
	places = slices.Clone(r.sorted[max(end-limit, 0):end])
	slices.Reverse(places)
	return places, end > limit
}

func (c *userCache) ranking(u *userView, key derivedKey, placeOf placer) (*ranking, error) {
	d, err := c.derive(u, key, func(d *derived, numbers []uint64) error { return d.ranking.update(numbers, placeOf) })
	return &d.ranking, err
}

func (c *userCache) dialogOrder(u *userView, scope *query.DialogScope, withHidden bool) (*ranking, error) {
	if u.journal.dialogs > tidemark.MaxConversations {
		return nil, tidemark.Invalid("user", "has more than %d dialogs, which is the limit of a list: use SyncDialogs",
			tidemark.MaxConversations)
	}
	key := derivedKey{ofDialogs, scope.Prefix, scope.Rights}
	if withHidden {
		key.kind = ofAllDialogs
	}
	return c.ranking(u, key, func(number uint64) (place query.DialogPlace, listed bool, err error) {
		s, shown, err := u.dialogIn(scope, number)
		if !shown {
			return place, false, err
		}
		if hidden, err := u.isHidden(&s); err != nil || hidden && !withHidden {
			return place, false, err
		}
		place.Pinned = s.cursor.Pinned
		place.Number = number
		place.Time, err = u.view.lastMessageTime(&s.head, scope.User)
		return place, true, err
	})
}

// cursorOrder returns the order of a reader's cursors, as the viewer sees their timelines.
func (v *view) cursorOrder(reader tidemark.ReaderID, cache *userCache) (*ranking, error) {
	placeOf := func(number uint64) (query.DialogPlace, bool, error) { return v.placeOfCursor(number, reader) }
	key := derivedKey{kind: ofCursors}
	if v.viewer != nil {
		key.rights = v.viewer.Rights
	}
	// The joins of another viewer change what it sees, and are not in the reader's journal.
	if isUser(reader) && (v.viewer == nil || key.rights != "" && string(v.viewer.User) == string(reader)) {
		u, err := v.openUser(tidemark.Principal(reader), cache.spills)
		if err == nil && u.journal.dialogs <= tidemark.MaxConversations {
			return cache.ranking(u, key, placeOf)
		}
		if err != nil && !errors.Is(err, tidemark.ErrUpgradeIncomplete) {
			return nil, err
		}
	}
	numbers, err := v.timelinesOf(reader, 1, tidemark.MaxConversations+1)
	if err != nil {
		return nil, err
	}
	if len(numbers) > tidemark.MaxConversations {
		return nil, tidemark.Invalid("order", "by activity is for readers of at most %d timelines",
			tidemark.MaxConversations)
	}
	order := &ranking{}
	return order, order.update(numbers, placeOf)
}

func (v *view) placeOfCursor(number uint64, reader tidemark.ReaderID) (place query.DialogPlace, _ bool, err error) {
	if _, found, err := v.cursor(number, reader); !found {
		return place, false, err
	}
	id, err := v.timelineID(number)
	if err != nil {
		return place, false, err
	}
	h, err := v.listedHead(id)
	if err != nil {
		return place, false, err
	}
	if _, err := v.narrowListed(&h); err != nil {
		return place, false, err
	}
	place.Number = number
	place.Time, err = v.lastMessageTime(&h, v.viewerIn(id))
	return place, true, err
}

// Conversations lists the cursors of a reader by activity: the timeline with the newest last message comes first.
// The page starts after a position from an earlier page (nil for the first page). A timeline with activity since
// then does not appear again, except on the next first page. A reader can have tidemark.MaxConversations.
// The order of a user is cached. That of a device costs five lookups for each of its timelines.
func (s sight) Conversations(
	reader tidemark.ReaderID, after *query.Activity, limit int,
) (page query.CursorPage, err error) {
	if err := validateLimit(limit); err != nil {
		return page, err
	}
	var from *query.DialogPlace
	if after != nil {
		from = &query.DialogPlace{Activity: *after}
	}
	cached := cacheReader{sight: s}
	defer cached.close()
	err = cached.with(tidemark.Principal(reader), func(v *view, cache *userCache) error {
		page.Applied = v.index
		order, err := v.cursorOrder(reader, cache)
		if err != nil {
			return err
		}
		var places []query.DialogPlace
		places, page.More = order.page(from, limit)
		for i := 0; i < len(places) && err == nil; i++ {
			err = v.addReaderCursor(&page, reader, places[i].Number)
		}
		return err
	})
	return page, err
}

func compareActivity(a, b query.Activity) int {
	return cmp.Or(cmp.Compare(a.Time, b.Time), cmp.Compare(a.Number, b.Number))
}
